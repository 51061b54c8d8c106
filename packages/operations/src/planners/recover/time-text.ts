/** Times in the summary of a recovery. */

/** Such as `2026-12-25 09:14:07 UTC`. */
export function timeText(ms: number): string {
  return new Date(ms).toJSON()?.replace(/T(.{8}).*/, " $1 UTC") ?? "an unknown time";
}
