/** What a keeper does about a lost cluster that it knows only from the off-site copy, as after its pod has moved. */
import { DATABASE_NAMES, type History, type Observation } from "@ovnha/cluster/core";
import type { ClusterDoubt } from "@ovnha/cluster/internal";
import type { Decision } from "../steps/decision.ts";
import { clustersOf } from "../survey/clusters.ts";
import { presentClusters } from "../survey/shared-identity.ts";
import type { KeeperContext } from "./context.ts";
import { knownOf } from "./last-commit.ts";

/** Returns, by database, the cluster in the backups in whose place all the present ones were bootstrapped. */
export function replacedOriginals(
  { databases }: Observation,
  history: History,
  doubts: readonly ClusterDoubt[],
): Map<string, string> {
  const originals = new Map<string, string>();
  let isNorthboundLost = false;
  for (const seen of databases) {
    const { database } = seen;
    const present = presentClusters(seen);
    const rejected = doubts.filter((doubt) => doubt.database === database && doubt.answer === "no" && !doubt.isUnread);
    const originalId = rejected.length === present.length ? rejected[0]?.originalId : undefined;
    if (originalId !== undefined) originals.set(database, originalId);
    const ownId = originalId ?? history.databases[database]?.clusterId;
    if (database === DATABASE_NAMES.nb) isNorthboundLost = ownId !== undefined && !present.includes(ownId);
  }
  // An operator may let ovn-northd fill a new Southbound, so only Northbound shows a wipe.
  return isNorthboundLost ? originals : new Map();
}

/** Returns whether no member has a database's cluster, and the bucket must stand in for the keeper's own observations of it. */
export function reliesOnBucket(decision: Decision, context: KeeperContext): boolean {
  if (context.site.offsite === undefined || clustersOf(decision.servers).has(decision.clusterId ?? "")) return false;
  const { clusterId, committed } = knownOf(decision, context);
  return committed === undefined || clusterId !== decision.clusterId;
}
