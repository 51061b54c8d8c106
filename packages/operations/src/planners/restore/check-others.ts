/** The members have lost the site's own cluster, and their start scripts have made others. */
import { DATABASE_NAMES } from "@ovnha/cluster/core";
import type { PlanCode } from "../../plan/plan.ts";
import { type Check, observed } from "../../plan/step.ts";
import { hostFacts, type RestoreFacts, type SourceFacts } from "../../survey/facts.ts";
import { Lineage } from "../../survey/lineage.ts";
import type { Findings } from "../findings.ts";
import { clustersOnHosts } from "./check-origin.ts";

/**
 * Judges those clusters as a recovery does, if the source is of the cluster `known`. Returns what must still hold when they are
 * stopped. Undefined: the site is in another situation, so the general checks apply.
 */
export function checkOthers(
  facts: RestoreFacts,
  findings: Findings,
  { database: key, cid, isOwn }: SourceFacts,
  known: string | undefined,
  accept: readonly PlanCode[],
): Check[] | undefined {
  const database = DATABASE_NAMES[key];
  const present = clustersOnHosts(facts, key);
  const family = known === undefined ? [] : new Lineage(facts.records, key).generations(known);
  const isOfKnown = family.includes(cid ?? known ?? "") || (known !== undefined && isOwn === true);
  if (present.length === 0 || !isOfKnown || present.some((id) => family.includes(id))) return undefined;
  const others = `${database} cluster ${present.join(", ")}`;
  if (present.every((id) => facts.accidental?.includes(id)))
    findings.warn(
      "SECOND_CLUSTER",
      `wiped members have bootstrapped ${others}. ` +
        "The restore discards that cluster and everything that clients write to it",
      "no action is needed. The discarded cluster's database files stay on the members",
    );
  // The flags for a source from another cluster, and for one that works, accept this loss too.
  else if (!accept.includes("SECOND_CLUSTER") && (cid === undefined || accept.includes("SOURCE_CLUSTER")))
    return undefined;
  else
    findings.refuse(
      "SECOND_CLUSTER",
      `the members are in ${others} instead of the expected cluster ${known}. The restore discards their current data`,
      "if the current cluster holds your data, for example after a manual rebuild, " +
        "keep it by running `ovnha doctor --accept content-lost`",
    );
  return facts.members.flatMap(({ name: member }) => {
    const clusterId = hostFacts(facts, member, key)?.fileCid;
    return clusterId === undefined ? [] : observed({ type: "same-cluster", database, member, clusterId });
  });
}
