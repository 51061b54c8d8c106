/** Rows from rounds in which our program and its rival do the same work. */
import { absent, median, type Row, verdict } from "./table.ts";

export const ROUNDS = 5;

export type Goal = { readonly bar: string; readonly holds: (ratio: number) => boolean };

export const atMost = (limit: number): Goal => ({ bar: `≤ ${limit.toFixed(2)}`, holds: (ratio) => ratio <= limit });
export const atLeast = (limit: number): Goal => ({ bar: `≥ ${limit.toFixed(2)}`, holds: (ratio) => ratio >= limit });
export const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

export type Rounds = {
  readonly promise: string;
  readonly rival: string;
  /** One figure for each round. */
  readonly ours: readonly number[];
  /** Empty if the rival is not installed. */
  readonly theirs: readonly number[];
  readonly show: (figure: number) => string;
  readonly goal?: Goal;
};

/** The speed of a machine drifts, so the ratio is the median of the ratios of the rounds. */
export function roundsRow({ promise, rival, ours, theirs, show, goal }: Rounds): Row {
  const bar = goal?.bar ?? "";
  if (theirs.length === 0) return absent(promise, rival, bar, show(median(ours)));
  const ratio = median(ours.map((figure, round) => figure / (theirs[round] ?? Number.NaN)));
  return {
    promise,
    rival,
    ours: show(median(ours)),
    theirs: show(median(theirs)),
    ratio: ratio.toFixed(2),
    bar,
    verdict: goal === undefined ? "measured" : verdict(goal.holds(ratio)),
  };
}
