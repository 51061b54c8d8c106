/** Checks that a deleted row comes from this site. Another site can have a row of the same name. */
import { describeDoubt, type Identity, type SiteCatalogue } from "@ovnha/backup/internal";
import type { UndeleteRisk } from "./draft.ts";
import type { UndeleteChanges } from "./plan.ts";

type Findings = Pick<UndeleteChanges, "blockers" | "warnings">;

/**
 * Refuses a row of another site, and any row for a cluster that has replaced the site's own. Other data on the same members causes
 * only a warning, because rows are copied from there after a refilled cluster was accepted. `clusterId` is that of the row's file.
 * It is undefined for the members' logs and for a file without a cluster.
 */
export function checkOrigin(
  catalogue: SiteCatalogue,
  running: Identity,
  clusterId: string | undefined,
  accept: readonly UndeleteRisk[] = [],
): Findings {
  if (clusterId === undefined) return { blockers: [], warnings: [] };
  const identity = catalogue.identifyBackup({ clusterId });
  const refuse = (text: string, remedy: string): Findings =>
    accept.includes("SOURCE_CLUSTER")
      ? { blockers: [], warnings: [text] }
      : {
          blockers: [
            { code: "SOURCE_CLUSTER", text, remedy: `${remedy}. To copy the row anyway, add --accept source-cluster` },
          ],
          warnings: [],
        };

  if (running.answer === "no")
    return refuse(`the running cluster ${describeDoubt(running)}`, "if the members were wiped, run `ovnha recover`");
  if (identity.evidence === "other-site")
    return refuse(
      `the row was found only in a backup of cluster ${clusterId}, which ${describeDoubt(identity)}`,
      "search this site's own backups",
    );
  const warning = `the file belongs to cluster ${clusterId}, which may be a different OVN installation`;
  return { blockers: [], warnings: identity.answer === "yes" ? [] : [warning] };
}
