/** Chooses the log index at which a rebuilt cluster begins. */

export type KnownLog = {
  /** The highest log index of which anything is known. */
  readonly highestIndex: number;
  /** The current time, in ms since 1970. */
  readonly atMs: number;
};

/** More entries than any cluster has written since the newest file that is left of it. */
const UNSEEN_ENTRIES = 1e9;

/**
 * More than any cluster writes. Release 0.1.0 counted one for each ms, and added `UNSEEN_ENTRIES` at each further rebuild. Its
 * clusters may be weeks ahead of the time, but they are all far below this count.
 */
const ENTRIES_PER_MS = 100;

/**
 * Returns a log index above every one that a client has seen, also of clusters of which nothing is left. That holds as long as
 * no cluster begins ahead of the time, so a margin is added only if a clock is wrong.
 */
export function firstIndex({ highestIndex, atMs }: KnownLog): number {
  const byTime = Math.floor(atMs) * ENTRIES_PER_MS;
  return byTime > highestIndex ? byTime : highestIndex + UNSEEN_ENTRIES;
}
