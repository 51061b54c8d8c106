/** Selects the backups of a remote store that are worth copying, because a restore could choose them. */
import { entriesCovering } from "./coverage.ts";
import { type CatalogueEntry, hasManifest, isContinuous, isVerified } from "./entry.ts";
import { byCluster, mostRecentFirst } from "./order.ts";

/** How many backups of a cluster are selected. The older ones are the fallback if the most recent one is damaged. */
const PER_CLUSTER = { periodic: 3, continuous: 2 };

/**
 * Returns each cluster's most recent backups of both kinds, its last verified backup, the rest of their sets, and the files that
 * cover the moment `atMs`. Every cluster is included, because the newest one may be an empty one that wiped members have bootstrapped.
 */
export function restoreCandidates<Entry extends CatalogueEntry>(
  entries: readonly Entry[],
  nowMs: number,
  atMs?: number,
): Entry[] {
  const sorted = mostRecentFirst(entries, nowMs);
  const chosen = byCluster(sorted).flatMap((cluster) => [
    ...cluster.filter(hasManifest).slice(0, PER_CLUSTER.periodic),
    ...cluster.filter(hasManifest).filter(isVerified).slice(0, 1),
    ...cluster.filter(isContinuous).slice(0, PER_CLUSTER.continuous),
    ...(atMs === undefined ? [] : entriesCovering(cluster, atMs)),
  ]);
  const setOf = ({ manifest, path }: Entry): string => manifest?.set.id ?? path;
  const sets = new Set(chosen.map(setOf));
  return sorted.filter((entry) => sets.has(setOf(entry)));
}
