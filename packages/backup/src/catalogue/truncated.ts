/** Compares a continuous file with its state file. */
import type { Inspection } from "@ovnha/dbfile/internal/core";
import type { StreamState } from "../store/stream-state.ts";
import { type ContinuousEntry, continuousEntry } from "./entry.ts";

/** Describes damage in the synced part of a file. A crash can leave anything after that part, which is not damage. */
export function syncedDamage(
  { sizeBytes, damage }: Pick<Inspection, "sizeBytes" | "damage">,
  { syncedBytes }: StreamState,
): string | undefined {
  if (sizeBytes < syncedBytes)
    return `the file is truncated to ${sizeBytes} of the ${syncedBytes} bytes that the continuous backup had written`;
  return damage !== undefined && damage.offset < syncedBytes ? damage.message : undefined;
}

/**
 * Describes a file that is shorter than its state file says, as a copy of a growing file usually is. The entry reaches only to the
 * last complete record. Without a complete snapshot, or with damage before its end, the file is unusable.
 */
export function truncatedEntry(entry: ContinuousEntry, found: Inspection): ContinuousEntry {
  const { path, state } = entry;
  const truncation = syncedDamage(found, state);
  const syncedBytes = found.damage?.offset ?? found.sizeBytes;
  if (found.format !== "standalone" || found.damage?.isTorn === false || syncedBytes < state.snapshotBytes)
    return { ...entry, covered: [], trust: "damaged", problem: truncation };

  // The first missing record can have the same date as the last complete one.
  const beforeLastMs = Math.min(state.currentMs, (found.lastDateMs ?? 0) - 1);
  const currentMs = Math.max(state.startMs, beforeLastMs);
  // Each record after the snapshot stands for at least one log entry.
  const index = Math.min(state.index, (state.snapshotIndex ?? 0) + found.transactions - 1);
  const [reached, claimed] = [currentMs, state.currentMs].map((ms) => new Date(ms).toISOString());
  return {
    ...continuousEntry({ path, state: { ...state, syncedBytes, currentMs, index } }),
    ...(beforeLastMs < state.startMs && { covered: [] }),
    problem: `${truncation}, so it ends at ${reached} instead of ${claimed}`,
  };
}
