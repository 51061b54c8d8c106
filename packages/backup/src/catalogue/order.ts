/**
 * Decides which of two backups is newer. Within one cluster the log index decides, because it only grows, whatever the clocks of
 * the hosts show. Time decides between clusters, and for standalone databases, which have no index.
 */
import {
  type CatalogueEntry,
  type ContinuousEntry,
  hasManifest,
  isContinuous,
  type ManifestEntry,
  type MarkedBackup,
  manifestEntry,
} from "./entry.ts";

export type Moment = {
  readonly database: string;
  /** By the clock of the host that took the backup, in ms since 1970. */
  readonly createdMs: number;
  /** Cluster id; undefined for a standalone database. */
  readonly cid?: string | undefined;
  readonly index?: number | undefined;
};

/** Clocks of healthy hosts differ by less. A backup with a later date was taken with a wrong clock. */
export const CLOCK_SLACK_MS = 3_600_000;

/** Allows for the clocks of two machines that write to one backup directory. */
export const WRITERS_SLACK_MS = 60_000;

/** Sorts backups by database, the most recent data first. Data that a cluster has abandoned comes last in that cluster. */
export function mostRecentFirst<Entry extends CatalogueEntry>(entries: readonly Entry[], nowMs: number): Entry[] {
  const streams = entries.filter(isContinuous);
  const positionOf = (entry: Entry): Moment => {
    const { database, endMs, clusterId, index } = entry;
    return { database, createdMs: endMs, cid: clusterId, index: wasRolledBack(entry, streams) ? 0 : index };
  };
  return newestFirst(entries, positionOf, nowMs);
}

/** Returns the continuous files, the most recent first. A later backup of another kind does not change their order. */
export function continuousFiles(entries: readonly CatalogueEntry[], nowMs: number): ContinuousEntry[] {
  return mostRecentFirst(entries.filter(isContinuous), nowMs);
}

/** Returns the periodic and emergency backups, the most recent first. */
export function periodicBackups(entries: readonly CatalogueEntry[], nowMs: number): ManifestEntry[] {
  return mostRecentFirst(entries.filter(hasManifest), nowMs);
}

/** Leaves out the backups of a history that their cluster has abandoned. */
export function withoutRolledBack(entries: readonly CatalogueEntry[]): CatalogueEntry[] {
  const streams = entries.filter(isContinuous);
  return entries.filter((entry) => !wasRolledBack(entry, streams));
}

/** Returns whether the cluster later worked with a lower index, as it does after all disks were restored from snapshots. */
function wasRolledBack(
  { kind, clusterId, index = 0, endMs }: CatalogueEntry,
  streams: readonly CatalogueEntry[],
): boolean {
  return streams.some((other) => {
    // The index of a truncated file is only a lower bound.
    if (other.clusterId !== clusterId || other.problem !== undefined || (other.index ?? 0) >= index) return false;
    if (kind === "continuous") return other.startMs > endMs && other.endMs > other.startMs;
    return other.endMs > endMs + WRITERS_SLACK_MS;
  });
}

/** Returns whether a backup began at a lower log index than an earlier one of its cluster had reached. Overlapping files do not count. */
export function beginsLower(later: CatalogueEntry, { kind, endMs, index = 0 }: CatalogueEntry): boolean {
  const { startMs, state } = later;
  if ((state?.snapshotIndex ?? later.index ?? index) >= index) return false;
  if (kind === "continuous" && state !== undefined) return startMs > endMs && state.gaps.length > 0;
  return startMs > endMs + WRITERS_SLACK_MS;
}

type Position = { readonly cid?: string | undefined; readonly index?: number | undefined; readonly takenMs: number };

/** Returns whether restoring `chosen` would discard changes that `other` has. After a rollback, each has some. */
export function hasLaterChanges(other: Position, chosen: Position): boolean {
  const isLater = other.takenMs > chosen.takenMs;
  if (other.cid !== chosen.cid || other.index === undefined || chosen.index === undefined) return isLater;
  return other.index > chosen.index || (other.index < chosen.index && isLater);
}

/** Groups backups by database and cluster, and keeps their order. */
export function byCluster<Entry extends CatalogueEntry>(entries: readonly Entry[]): Entry[][] {
  const keyOf = ({ database, clusterId }: Entry): string => lineageOf({ database, cid: clusterId, createdMs: 0 });
  return [...new Set(entries.map(keyOf))].map((key) => entries.filter((entry) => keyOf(entry) === key));
}

/** Sorts backups with manifests in the order of {@link mostRecentFirst}. */
export function sortedBackups<Backup extends MarkedBackup>(backups: readonly Backup[], nowMs: number): Backup[] {
  const entries = backups.map((backup) => ({ ...manifestEntry(backup), backup }));
  return mostRecentFirst(entries, nowMs).map(({ backup }) => backup);
}

export function isFromFuture({ createdMs }: Pick<Moment, "createdMs">, nowMs: number): boolean {
  return createdMs > nowMs + CLOCK_SLACK_MS;
}

/** Returns the same text for backups of the same database in the same cluster. */
export function lineageOf({ database, cid }: Moment): string {
  return `${database} ${cid ?? "standalone"}`;
}

/** Sorts backups by database, then by cluster, then by log index; the newest first. */
export function newestFirst<T>(backups: readonly T[], momentOf: (backup: T) => Moment, nowMs: number): T[] {
  const lineages = new Map<string, { newestMs: number; readonly members: { backup: T; moment: Moment }[] }>();
  for (const backup of backups) {
    const moment = momentOf(backup);
    const key = lineageOf(moment);
    const lineage = lineages.get(key) ?? { newestMs: Number.NEGATIVE_INFINITY, members: [] };
    lineages.set(key, lineage);
    lineage.members.push({ backup, moment });
    if (!isFromFuture(moment, nowMs)) lineage.newestMs = Math.max(lineage.newestMs, moment.createdMs);
  }
  const databaseOf = ({ members }: { members: readonly { moment: Moment }[] }): string =>
    members[0]?.moment.database ?? "";
  return [...lineages.values()]
    .sort((a, b) => compare(databaseOf(a), databaseOf(b)) || compare(b.newestMs, a.newestMs))
    .flatMap(({ members }) =>
      members
        .sort(
          ({ moment: a }, { moment: b }) => compare(b.index ?? 0, a.index ?? 0) || compare(b.createdMs, a.createdMs),
        )
        .map(({ backup }) => backup),
    );
}

function compare<T extends string | number>(a: T, b: T): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
