/** A load has a pace. This is for the gaps between its requests only: tests wait for events, with `waitFor`. */
import { setTimeout } from "node:timers/promises";

/** Resolves to true after the gap. */
export function pace(gapMs: number): Promise<boolean> {
  return setTimeout(gapMs, true);
}
