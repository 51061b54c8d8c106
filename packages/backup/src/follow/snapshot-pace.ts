/** Spaces out the snapshots of a continuous backup, because each one keeps a server busy. All times are monotonic. */
import type { NewFileReason } from "./events.ts";

export type SnapshotAttempt = {
  readonly clusterId: string | undefined;
  readonly reason: NewFileReason;
  readonly endMs: number;
  readonly tookMs: number;
  /** How many attempts in a row have failed, including this one. */
  readonly failures: number;
  /** How many attempts for the same reason came just before this one, whether or not they succeeded. */
  readonly repeats: number;
};

const PAUSE_MIN_MS = 500;
const PAUSE_MAX_MS = 60_000;

/** Returns the last attempt if a new one would repeat it. Another cluster or another reason must not wait for its backoff. */
export function repeatedAttempt(
  last: SnapshotAttempt | undefined,
  { clusterId, reason }: Pick<SnapshotAttempt, "clusterId" | "reason">,
  nowMs: number,
): SnapshotAttempt | undefined {
  if (last === undefined || last.clusterId !== clusterId || last.reason !== reason) return undefined;
  return nowMs < nextAttemptMs(last) + PAUSE_MAX_MS ? last : undefined;
}

/** Returns when an attempt may be repeated. The pause grows with its cost, and doubles with each repetition. */
export function nextAttemptMs({ endMs, tookMs, failures, repeats }: SnapshotAttempt): number {
  // A failure may have been a long wait for a frozen member, and the next attempt uses another one.
  const pauseMs = failures > 0 ? PAUSE_MIN_MS * 2 ** failures : Math.max(PAUSE_MIN_MS, tookMs * 2 ** repeats);
  return endMs + Math.min(PAUSE_MAX_MS, pauseMs);
}

/**
 * Returns how long a source may stay silent, given the size of the previous snapshot. A server sends nothing while it builds its
 * reply, at 2 MB/s or more. Before the first snapshot, the database may have any size.
 */
export function silenceLimitMs(snapshotBytes: number | undefined, failures: number): number {
  const limitMs = snapshotBytes === undefined ? 120_000 : 15_000 + snapshotBytes / 2_000;
  return limitMs * 2 ** Math.min(failures, 4);
}
