/** What the earlier backups in a directory say about a new one. */
import { hasSameData, type Subject } from "./clusters.ts";
import { type CatalogueEntry, emptyAmong, hasManifest, isVerified } from "./entry.ts";

/**
 * Returns the backup to compare with: the newest verified full one that was taken until `atMs`. One of the same cluster comes first,
 * and then one with the same global row. The log index decides if no clock does.
 */
export function previousOf(
  served: Subject & { readonly atMs: number },
  backups: readonly CatalogueEntry[],
): CatalogueEntry | undefined {
  const verified = backups.filter(hasManifest).filter(isVerified);
  const earlier = verified.filter(({ endMs }) => endMs <= served.atMs).toSorted((a, b) => b.endMs - a.endMs);
  const isSameCluster = ({ clusterId }: CatalogueEntry): boolean => clusterId === served.clusterId;
  const byIndex = verified
    .filter((backup) => isSameCluster(backup) && (backup.index ?? Number.NaN) <= (served.index ?? Number.NaN))
    .toSorted((a, b) => (b.index ?? 0) - (a.index ?? 0));
  const sameData = earlier.filter((backup) => hasSameData(backup, served));
  const isEmpty = emptyAmong(backups);
  return earlier
    .filter(isSameCluster)
    .concat(byIndex, sameData, earlier)
    .find((backup) => !isEmpty(backup));
}

/** Returns the last election timer that was recorded for a cluster. `entries` has the most recent backup first. */
export function lastElectionTimerMs(entries: readonly CatalogueEntry[], clusterId: string): number | undefined {
  return entries.find((entry) => entry.clusterId === clusterId && entry.electionTimerMs !== undefined)?.electionTimerMs;
}
