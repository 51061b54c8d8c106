/** Compares the time of a write, which a member's clock has given it, with a time from another machine's clock. */
import { CLOCK_MARGIN_MS } from "@ovnha/cluster/internal";

/** How long a plan's stop commands or a backup can take, during which clients may still write. In ms. */
export const COMMAND_MS = 30_000;

type Clock = { readonly clockOffsetMs?: number | undefined } | undefined;

/**
 * Returns how much later than their true time the members' writes may be dated, in ms. The leader dates a write, and any member may
 * have been the leader. A clock may also have jumped since, so one that is ahead excuses only a few minutes.
 *
 * The result is negative only if all clocks are far behind, because a small difference can be the fault of this machine. For example,
 * the members boot with their clocks a year behind. A write that they date almost a year ago is then from just now.
 */
export function aheadMs(clocks: readonly Clock[]): number {
  const offsets = clocks.filter((clock) => clock !== undefined).map(({ clockOffsetMs = 0 }) => clockOffsetMs);
  const offsetMs = offsets.length === 0 ? 0 : Math.max(...offsets);
  return offsetMs < -CLOCK_MARGIN_MS ? offsetMs : Math.min(Math.max(0, offsetMs), CLOCK_MARGIN_MS);
}
