/** Durations as scenario files have them. */
import { parseDuration } from "@ovnha/client/util/quantities";

/** `90000` to `90s`, in the largest unit that leaves no fraction. */
export function formatDuration(ms: number): string {
  for (const [unit, size] of [
    ["h", 3_600_000],
    ["m", 60_000],
    ["s", 1000],
  ] as const)
    if (ms >= size && ms % size === 0) return `${ms / size}${unit}`;
  return Number.isInteger(ms) ? `${ms}ms` : `${Math.round(ms * 1000)}us`;
}

/** `"1.5s"` to 1500; undefined if it is not a duration. It is `parseDuration` of `@ovnha/cluster/core`. */
export function durationMs(text: string): number | undefined {
  return parseDuration(text);
}
