/**
 * Finds the backups with the writes that a cluster has lost in a rollback, as when a majority returns to disk snapshots. The cluster
 * keeps its ID and uses the same log indexes again, so an index alone does not show on which side of the rollback a backup is.
 */
import type { CatalogueEntry } from "@ovnha/backup";
import { beginsLower } from "@ovnha/backup/internal";
import { aheadMs, COMMAND_MS, isWrittenAfter } from "./clocks.ts";
import type { SourceFacts } from "./facts.ts";
import { sharedUntil } from "./file-conditions.ts";
import { lastIndexOf, type Server } from "./server.ts";
import { mayNeedSource, type Situation } from "./situation.ts";

export type Rollback = {
  /** The entries after this log index were lost. */
  readonly cutTo: number;
  /** The last time at which the cluster is known to have had them, in ms since 1970. */
  readonly intactMs: number;
};

/** Returns what the saved state and the members' files show of a rollback of a working cluster. Undefined if there was none. */
export function rollbackOf({ options, database, clusterId, leader, servers }: Situation): Rollback | undefined {
  if (leader === undefined) return undefined;
  const { cutTo, atMs = 0 } = options.history?.databases[database]?.committed ?? {};
  const copiedMs = servers.map(({ disk }) => disk?.copy?.madeMs ?? 0);
  const saved = cutTo === undefined ? [] : [{ cutTo, intactMs: Math.max(atMs, ...copiedMs) }];
  const inFiles = servers
    .filter((server) => server.clusterId === clusterId && server.state !== "answers")
    .flatMap(({ committed, log, file }) => {
      const shared = sharedUntil(leader.view.status, log.term, lastIndexOf(leader));
      return committed > shared ? [{ cutTo: shared, intactMs: file?.lastWriteMs ?? 0 }] : [];
    });
  const all = [...saved, ...inFiles];
  if (all.length === 0) return undefined;
  return { cutTo: Math.min(...all.map((one) => one.cutTo)), intactMs: Math.max(...all.map((one) => one.intactMs)) };
}

/**
 * Returns the backups of one cluster that are known to be from before a rollback, those with the most entries first. A continuous
 * file never spans a rollback that it has seen, because it can only be continued after its own last transaction.
 */
export function backupsBefore<Entry extends CatalogueEntry>(entries: readonly Entry[], intactMs: number): Entry[] {
  const untilMs = Math.max(intactMs, lastDropMs(entries) ?? 0);
  const isBefore = ({ endMs, covered }: Entry): boolean =>
    endMs <= untilMs || covered.some(({ fromMs, toMs }) => fromMs <= untilMs && untilMs <= toMs);
  return entries
    .filter((entry) => entry.trust !== "damaged" && isBefore(entry))
    .sort((a, b) => (b.index ?? 0) - (a.index ?? 0) || a.endMs - b.endMs);
}

/**
 * Returns the end of the last backup of one cluster after which another began at a lower log index, in ms since 1970. Overlapping
 * files, and copies of a member that may have been lagging, do not count.
 */
export function lastDropMs(entries: readonly CatalogueEntry[]): number | undefined {
  const current = entries.filter(({ kind, trust }) => kind !== "emergency" && trust !== "stale" && trust !== "damaged");
  return current
    .toSorted((a, b) => b.endMs - a.endMs)
    .find((earlier) => current.some((later) => beginsLower(later, earlier)))?.endMs;
}

/** Returns the backup with lost entries that the survey has read and found intact. */
export function backupWithLostEntries(situation: Situation): SourceFacts | undefined {
  const rollback = rollbackOf(situation);
  if (rollback === undefined) return undefined;
  const { options, key, clusterId } = situation;
  // A survey that looks for the source of a rebuild reads the newest backups instead, which can be from after the rollback.
  const untilMs = mayNeedSource(situation) ? rollback.intactMs : Number.POSITIVE_INFINITY;
  return (options.backups ?? [])
    .filter(({ database, cid, problems }) => database === key && cid === clusterId && problems.length === 0)
    .filter(({ index = 0, takenMs, startMs = takenMs }) => index > rollback.cutTo && startMs <= untilMs)
    .sort((one, other) => one.takenMs - other.takenMs)[0];
}

/**
 * Returns the members that have a later write than a saved file of their cluster, but not a longer log. For example, a backup ends at log
 * index 90. The members return to snapshots at 60, and clients write until 70.
 *
 * A member that merely lags can have a write from while the backup ran. That is ruled out if its log ends in a later term.
 */
export function writtenSince(saved: SourceFacts, servers: readonly Server[]): Server[] {
  const { cid, kind, takenMs, lastChangeMs = takenMs, index = 0, term = Number.NaN } = saved;
  const members = servers.map(({ view }) => view.seen);
  const endMs = Math.max(takenMs, lastChangeMs) + aheadMs(members);
  const isLater = ({ file, log }: Server): boolean => {
    const hasLaterTerm = kind === "backup" && log.index < index && (log.term ?? 0) > term;
    return isWrittenAfter(file?.lastWriteMs, hasLaterTerm ? endMs : endMs + COMMAND_MS, members);
  };
  return servers.filter((server) => server.clusterId === cid && server.log.index <= index && isLater(server));
}
