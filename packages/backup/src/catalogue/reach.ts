/** Answers which times a set of backups reaches. */
import { coveredPeriods } from "./coverage.ts";
import type { CatalogueEntry } from "./entry.ts";

/** All times are in ms since 1970. */
export type BackupReach = {
  readonly oldestMs: number;
  readonly newestMs: number;
  /** The start of the last period without a gap. Undefined without a continuous backup. */
  readonly continuousFromMs: number | undefined;
};

/** Returns the times that the backups of one database reach, or undefined if there are none. */
export function backupReachOf(entries: readonly CatalogueEntry[]): BackupReach | undefined {
  if (entries.length === 0) return undefined;
  return {
    oldestMs: Math.min(...entries.map(({ startMs }) => startMs)),
    newestMs: Math.max(...entries.map(({ endMs }) => endMs)),
    continuousFromMs: coveredPeriods(entries).at(-1)?.fromMs,
  };
}
