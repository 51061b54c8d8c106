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
    ...confirmationOf(cluster, all),
    isRejected: label === "rejected",
  };
}

export function isRebuilt({ index = 0 }: BackedUpCluster): boolean {
  return index >= REBUILT_INDEX_MIN;
}

/** Returns when the backups last showed a cluster to be the site's. Only a plan or the runbook creates a rebuilt cluster. */
function confirmationOf(
  cluster: BackedUpCluster,
  all: readonly BackedUpCluster[],
): Pick<ClusterEvidence, "confirmedMs" | "isOnlyFirst"> {
  const { label, firstMs, lastVerifiedMs: confirmedMs = firstMs, hasVerified } = cluster;
  if (label === "rejected") return {};
  if (label === "accepted" || isRebuilt(cluster)) return { confirmedMs };
  const earlier = all.findLast(
    (other) =>
      other.clusterId !== undefined &&
      other.hasVerified &&
      other.label !== "rejected" &&
      other.firstMs <= firstMs &&
      !hasSameData(other, cluster),
  );
  if (!hasVerified || (earlier !== undefined && !wasCompared(cluster, earlier))) return {};
  return { confirmedMs, isOnlyFirst: earlier === undefined };
}

/**
 * Returns whether the writer that verified a cluster's backups cannot have missed the earlier data. A writer with an empty directory
 * and no bucket verifies whichever cluster it finds. So a mark counts only in that data's directory, beside it, or a week later.
 */
function wasCompared(cluster: BackedUpCluster, earlier: BackedUpCluster): boolean {
  if (cluster.hasVerifiedLocally && earlier.hasVerifiedLocally) return true;
  return cluster.firstMs < earlier.lastSnapshotMs || cluster.lastMs - earlier.lastMs > YOUNG_MS;
}
