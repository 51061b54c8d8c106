/** What a keeper does about a lost cluster that it knows only from the off-site copy, as after its pod has moved. */
import type { History, Observation } from "@ovnha/cluster/core";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { type ClusterDoubt, chooseSiteData, type DatabaseEvidence, doubtCode } from "@ovnha/cluster/internal";
import type { Decision } from "../steps/decision.ts";
import { clustersOf } from "../survey/clusters.ts";
import { observedClusters } from "../survey/shared-identity.ts";
import type { KeeperContext } from "./context.ts";
import { knownOf } from "./last-commit.ts";

/** Returns, by database, the cluster in the backups in whose place all the present ones were bootstrapped. */
export function replacedOriginals(
  { databases, endedMs }: Observation,
  history: History,
  doubts: readonly ClusterDoubt[],
): Map<string, string> {
  const rejections = doubts.filter((doubt) => doubtCode(doubt) === "data-replaced" && !doubt.isUnread);
  const evidenceOf = (key: DatabaseKey): DatabaseEvidence => {
    const database = DATABASE_NAMES[key];
    const own = rejections.filter((doubt) => doubt.database === database);
    const rememberedId = history.databases[database]?.clusterId;
    const named = [rememberedId, ...own.map(({ originalId }) => originalId)].filter((id) => id !== undefined);
    const clusters = [
      ...databases.filter((seen) => seen.database === database).flatMap(observedClusters),
      ...named.map((clusterId) => ({ clusterId })),
      ...own.map(({ clusterId = "" }) => ({ clusterId, isRejected: true })),
    ];
    return { clusters, rememberedId };
  };
  const choices = chooseSiteData({ nb: evidenceOf("nb"), sb: evidenceOf("sb") }, endedMs);
  const chosen = new Map<string, unknown>(DATABASE_KEYS.map((key) => [DATABASE_NAMES[key], choices[key].clusterId]));
  return new Map(
    rejections.flatMap(({ database, originalId }) =>
      originalId !== undefined && chosen.get(database) === originalId ? [[database, originalId]] : [],
    ),
  );
}

/** Returns whether no member has a database's cluster, and the bucket must stand in for the keeper's own observations of it. */
export function reliesOnBucket(decision: Decision, context: KeeperContext): boolean {
  if (context.site.offsite === undefined || clustersOf(decision.servers).has(decision.clusterId ?? "")) return false;
  const { clusterId, committed } = knownOf(decision, context);
  return committed === undefined || clusterId !== decision.clusterId;
}
