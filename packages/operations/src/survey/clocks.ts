/** Compares the time of a write, which a member's clock has given it, with a time from another machine's clock. */
import { CLOCK_MARGIN_MS } from "@ovnha/cluster/internal";

/** How long a plan's stop commands or a backup can take, during which clients may still write. In ms. */
export const COMMAND_MS = 30_000;

/**
 * Returns whether a write may have been made after a moment. `offsetMs` is how far the member's clock is ahead now. That clock may
 * have jumped before or after the write, so an offset excuses only a few minutes, and counts in full against the write.
 *
 * For example, a member boots with its clock a year behind. A write that it dates eleven months ago may be from just now.
 */
export function isWrittenAfter(writeMs: number | undefined, momentMs: number, offsetMs = 0): boolean {
  return writeMs !== undefined && writeMs - Math.min(offsetMs, CLOCK_MARGIN_MS) > momentMs;
}
