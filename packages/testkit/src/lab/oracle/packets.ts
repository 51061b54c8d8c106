/** Reads from the output of ping which packets a path has lost. A late answer is no loss. */

export type PathState = {
  readonly name: string;
  /** Whether a packet that was sent during the measurement came back. */
  readonly isAlive: boolean;
  /** The number of the last packet before the measurement. The first packet has the number 1. */
  readonly sent: number;
  /** The numbers of those packets that got no answer, in order. */
  readonly lost: readonly number[];
};

/** A path that loses this many packets in a row, those of one second, has died, even if it comes back. */
export const DEAD_PACKETS = 10;

function numbersIn(output: string, pattern: RegExp): number[] {
  return [...output.matchAll(pattern)].map(([, number]) => Number(number));
}

/** Returns the number of the last packet that ping has reported, with or without an answer. */
export function lastSentIn(output: string): number {
  return numbersIn(output, /icmp_seq=(\d+)\s/g).reduce((a, b) => Math.max(a, b), 0);
}

/** A path keeps the order of its packets. So once a packet after `sent` is back, no earlier one is under way. */
export function pathOf(name: string, output: string, sent: number): PathState {
  const answered = new Set(numbersIn(output, /bytes from \S+ icmp_seq=(\d+) /g));
  return {
    name,
    sent,
    // The packet after `sent` may have left before the measurement began.
    isAlive: [...answered].some((number) => number > sent + 1),
    lost: Array.from({ length: sent }, (_none, index) => index + 1).filter((number) => !answered.has(number)),
  };
}

/** Returns the packets that a path has lost since an earlier measurement. */
export function lostSince(earlier: readonly PathState[], { name, lost }: PathState): number[] {
  const from = earlier.find((path) => path.name === name)?.sent ?? 0;
  return lost.filter((number) => number > from);
}

export function hasGap(lost: readonly number[]): boolean {
  return lost.some((number, index) => lost[index + DEAD_PACKETS - 1] === number + DEAD_PACKETS - 1);
}
