/** Turns the summaries of backed-up clusters into evidence for `chooseSiteData`. */
import { type ClusterEvidence, YOUNG_MS } from "@ovnha/cluster/internal";
import { type BackedUpCluster, hasSameData } from "./clusters.ts";

/** A cluster that ovnha has rebuilt begins above this log index. A bootstrapped cluster begins at 1. */
export const REBUILT_INDEX_MIN = 1e9;

/** Stands for the cluster ID of a standalone database. */
export const NO_CLUSTER = "standalone";

/** Returns what the backups of a cluster show. `all` are the backed-up clusters of the site, the most recent last. */
export function backupEvidence(cluster: BackedUpCluster, all: readonly BackedUpCluster[]): ClusterEvidence {
  const { clusterId = NO_CLUSTER, globalRow, firstMs, lastServedMs, label } = cluster;
  return {
    clusterId,
    globalRow,
    beganWithRows: isRebuilt(cluster),
    firstMs,
    lastMs: lastServedMs,
    confirmedMs: confirmationOf(cluster, all),
    isRejected: label === "rejected",
  };
}

export function isRebuilt({ index = 0 }: BackedUpCluster): boolean {
  return index >= REBUILT_INDEX_MIN;
}

/** Returns when the backups last showed a cluster to be the site's. Only a plan or the runbook creates a rebuilt cluster. */
function confirmationOf(cluster: BackedUpCluster, all: readonly BackedUpCluster[]): number | undefined {
  const { label, firstMs, lastVerifiedMs = firstMs, hasVerified } = cluster;
  if (label === "rejected") return undefined;
  const isConfirmed = label === "accepted" || isRebuilt(cluster) || (hasVerified && wasCompared(cluster, all));
  return isConfirmed ? lastVerifiedMs : undefined;
}

/**
 * Returns whether the writer that verified a cluster's backups had no earlier data to miss. A writer with an empty directory and no
 * bucket verifies whichever cluster it finds. So after other data, a mark counts only in that data's directory, or a week later.
 */
function wasCompared(cluster: BackedUpCluster, all: readonly BackedUpCluster[]): boolean {
  const earlier = all.findLast(
    (other) =>
      other.clusterId !== undefined &&
      other.hasVerified &&
      other.label !== "rejected" &&
      other.firstMs <= cluster.firstMs &&
      !hasSameData(other, cluster),
  );
  if (earlier === undefined || (cluster.hasVerifiedLocally && earlier.hasVerifiedLocally)) return true;
  return cluster.firstMs < earlier.lastSnapshotMs || cluster.lastMs - earlier.lastMs > YOUNG_MS;
}
