/** Builds the evidence about one database's clusters. The choice and the permission both judge from it. */
import type { DatabaseObservation, KnownCluster } from "@ovnha/cluster/core";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import type { ClusterEvidence, DatabaseEvidence } from "@ovnha/cluster/internal";
import type { PlanRecord } from "../plan/record.ts";
import { clustersOf, hasLeader } from "./clusters.ts";
import { fileEvidence } from "./file-evidence.ts";
import { standaloneAcceptedMs } from "./identity-records.ts";
import type { Lineage } from "./lineage.ts";
import { ownRowsOf } from "./own-rows.ts";
import { recordedEvidence } from "./recorded-evidence.ts";
import type { Server } from "./server.ts";
import type { Evidence } from "./survey.ts";

/** What a survey has found of one database. */
export interface FoundDatabase {
  readonly key: DatabaseKey;
  readonly seen: DatabaseObservation;
  readonly servers: readonly Server[];
  readonly lineage: Lineage;
  readonly options: Evidence;
  readonly abandoned: readonly PlanRecord[];
}

/** Returns what the files, the backups, the records and the comparison of rows say. */
export function evidenceOf({ key, seen, servers, lineage, options, abandoned }: FoundDatabase): DatabaseEvidence {
  // An operator has chosen the standalone database over every cluster that the backups and records know.
  if (standaloneAcceptedMs(seen) !== undefined) return { clusters: [] };
  const { expected, history, hosts, accepted = [] } = options;
  const present = new Set(clustersOf(servers).keys());
  const known: KnownCluster = history?.databases[DATABASE_NAMES[key]] ?? {};
  // The survey itself has just seen a cluster with a leader working, so only its files can show when it was last used.
  const isWorking = hasLeader(servers.filter(({ clusterId }) => clusterId === known.clusterId));
  const saved = isWorking ? { clusterId: known.clusterId, ancestors: known.ancestors } : known;
  const recorded = recordedEvidence(key, seen, { saved, plans: hosts?.records ?? [], abandoned, accepted });
  const pinned = expected?.clusterIds?.[DATABASE_NAMES[key]];
  const pinnedId = options.kept?.[key]?.clusterId ?? (pinned && lineage.follow(pinned, present));

  // An undo is the operator's decision against the cluster that the plan had made, whose backups remain.
  const inFiles = fileEvidence(key, servers, options).filter(
    ({ clusterId }) => present.has(clusterId) || !lineage.wasUndone(clusterId),
  );
  const named = [...recorded.clusters, ...(recorded.decisions ?? [])].map(({ clusterId }) => clusterId);
  // A record is about this site, so its cluster has run on these members, unless a file shows where it has.
  const placed = [...named, ...(pinnedId === undefined ? [] : [pinnedId])]
    .filter((id) => !inFiles.some(({ clusterId, places }) => clusterId === id && places !== undefined))
    .map((clusterId): ClusterEvidence => ({ clusterId, places: servers.map(({ name }) => name) }));
  const clusters = [...recorded.clusters, ...inFiles, ...placed].map((cluster) => {
    const { clusterId, ancestors = [], firstMs } = cluster;
    const isAccepted = accepted.includes(clusterId) && present.has(clusterId) && firstMs !== undefined;
    return {
      ...cluster,
      ancestors: [...ancestors, ...lineage.ancestorsOf(clusterId)],
      contains: containedIn(key, clusterId, options),
      ...(isAccepted && { confirmedMs: Math.max(firstMs, cluster.confirmedMs ?? firstMs), isOnlyFirst: false }),
    };
  });
  return { ...recorded, clusters, pinnedId };
}

/** Returns the sides that have no row that this cluster lacks. */
function containedIn(key: DatabaseKey, clusterId: string, evidence: Evidence): string[] {
  return Object.keys(evidence.uniqueRows ?? {}).filter((id) => ownRowsOf(key, evidence, id, clusterId) === 0);
}
