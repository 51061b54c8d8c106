/** Answers which backups hold the data of a running cluster, and which times they reach. */
import { coveredPeriods } from "./coverage.ts";
import type { CatalogueEntry } from "./entry.ts";
import { withPredecessors } from "./identity.ts";
import { WRITERS_SLACK_MS, withoutRolledBack } from "./order.ts";

/** All times are in ms since 1970. */
export type BackupReach = {
  readonly oldestMs: number;
  readonly newestMs: number;
  /** The start of the last period without a gap. Undefined without a continuous backup. */
  readonly continuousFromMs: number | undefined;
};

/**
 * Returns the verified backups of these clusters and their predecessors, among those of one database. Their dates must be those of
 * their data, which excludes a date in the future, a stale server, and a member's file.
 */
export function usableFor(
  clusterIds: readonly (string | undefined)[],
  entries: readonly CatalogueEntry[],
  nowMs: number,
): CatalogueEntry[] {
  const own = withPredecessors(new Set(clusterIds), entries);
  return withoutRolledBack(entries)
    .filter(({ clusterId, endMs }) => own.has(clusterId) && endMs <= nowMs + WRITERS_SLACK_MS)
    .filter(({ kind, trust }) => trust === "verified" && kind !== "emergency");
}

/** Returns the times that the backups of one database reach, or undefined if there are none. */
export function backupReachOf(entries: readonly CatalogueEntry[]): BackupReach | undefined {
  if (entries.length === 0) return undefined;
  return {
    oldestMs: Math.min(...entries.map(({ startMs }) => startMs)),
    newestMs: Math.max(...entries.map(({ endMs }) => endMs)),
    continuousFromMs: coveredPeriods(entries).at(-1)?.fromMs,
  };
}
