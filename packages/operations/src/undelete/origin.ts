/** Checks that a deleted row comes from this site. Another site can have a row of the same name. */
import { describeDoubt, type SiteCatalogue } from "@ovnha/backup/internal";
import type { UndeleteChanges, UndeleteRisk } from "./plan.ts";

/**
 * Refuses a row of another site. Other data on the same members causes only a warning, because rows are copied from there after
 * a refilled cluster was kept. `clusterId` is undefined for the members' logs and for a file without a cluster.
 */
export function checkOrigin(
  catalogue: SiteCatalogue,
  clusterId: string | undefined,
  accept: readonly UndeleteRisk[] = [],
): Pick<UndeleteChanges, "blockers" | "warnings"> {
  const identity = catalogue.identifyBackup({ clusterId });
  if (clusterId === undefined || identity.answer === "yes") return { blockers: [], warnings: [] };
  if (identity.evidence !== "other-site" || accept.includes("SOURCE_CLUSTER"))
    return {
      blockers: [],
      warnings: [`the file belongs to cluster ${clusterId}, which may be a different OVN installation`],
    };
  const text = `the row was found only in a backup of cluster ${clusterId}, which ${describeDoubt(identity)}`;
  const remedy = "search this site's own backups. To copy the other site's row, add --accept source-cluster";
  return { blockers: [{ code: "SOURCE_CLUSTER", text, remedy }], warnings: [] };
}
