/** Rows that compare runs of our program with runs of its rival. */
import { type Usage, wallAndCpu } from "./programs.ts";
import { absent, median, type Row, verdict } from "./table.ts";

/** `theirs` is empty if the rival is not installed, or is {@link NO_RIVAL}. */
export type Contest = {
  readonly promise: string;
  readonly rival: string;
  readonly ours: readonly Usage[];
  readonly theirs: readonly Usage[];
};

export const NO_RIVAL = "—";

const wallMs = (runs: readonly Usage[]): number => median(runs.map((usage) => usage.wallMs));
const peakMegabytes = (runs: readonly Usage[]): number => Math.max(...runs.map(({ rssMiB }) => rssMiB * 1.048576));

/** Compares the median wall times. `holds` receives them in milliseconds. */
export function timeRow(
  { promise, rival, ours, theirs }: Contest,
  bar: string,
  holds: (oursMs: number, theirsMs: number) => boolean,
): Row {
  const isAlone = rival === NO_RIVAL;
  if (theirs.length === 0 && !isAlone) return absent(promise, rival, bar, wallAndCpu(ours));
  return {
    promise,
    rival,
    ours: wallAndCpu(ours),
    theirs: isAlone ? "" : wallAndCpu(theirs),
    ratio: isAlone ? "" : (wallMs(ours) / wallMs(theirs)).toFixed(2),
    bar,
    verdict: verdict(holds(wallMs(ours), wallMs(theirs))),
  };
}

/** Compares the highest peaks of resident memory. */
export function memoryRow({ promise, rival, ours, theirs }: Contest, megabytesMax: number): Row {
  const [mine, other] = [peakMegabytes(ours), peakMegabytes(theirs)];
  const missing = rival === NO_RIVAL ? "" : "not installed";
  return {
    promise: `${promise}: peak resident memory`,
    rival,
    ours: `${mine.toFixed(0)} MB`,
    theirs: theirs.length === 0 ? missing : `${other.toFixed(0)} MB`,
    ratio: theirs.length === 0 ? "" : (mine / other).toFixed(2),
    bar: `≤ ${megabytesMax} MB`,
    verdict: verdict(mine <= megabytesMax),
  };
}
