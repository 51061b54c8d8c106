/** What the earlier backups in a directory say about a new one. */
import type { Manifest } from "../store/manifest.ts";
import type { CatalogueEntry } from "./entry.ts";

export type Described = Pick<Manifest, "database" | "createdAt" | "cluster" | "rows" | "keyRows"> & {
  readonly file: Pick<Manifest["file"], "name">;
};

/**
 * Returns the backup to compare with: the newest verified one that was taken earlier, of the same cluster if there is one.
 * The log index decides if no clock does.
 */
export function previousOf<T extends Described>(backup: Described, verified: readonly T[]): T | undefined {
  const others = verified.filter(
    ({ database, file }) => database === backup.database && file.name !== backup.file.name,
  );
  const same = others.filter(({ cluster }) => cluster?.cid === backup.cluster?.cid);
  const newest = (list: readonly T[]): T | undefined =>
    list
      .filter(({ createdAt }) => Date.parse(createdAt) <= Date.parse(backup.createdAt))
      .sort((a, b) => Date.parse(b.createdAt) - Date.parse(a.createdAt))[0];
  const lastIndex = backup.cluster?.indexMax ?? backup.cluster?.index ?? 0;
  const indexOf = ({ cluster }: T): number => cluster?.index ?? 0;
  const byIndex = same
    .filter((other) => backup.cluster !== undefined && indexOf(other) <= lastIndex)
    .sort((a, b) => indexOf(b) - indexOf(a));
  return newest(same) ?? byIndex[0] ?? newest(others);
}

/** Returns the last election timer that was recorded for a cluster. `entries` has the most recent backup first. */
export function lastElectionTimerMs(entries: readonly CatalogueEntry[], clusterId: string): number | undefined {
  return entries.find((entry) => entry.clusterId === clusterId && entry.electionTimerMs !== undefined)?.electionTimerMs;
}
