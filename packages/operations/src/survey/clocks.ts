/** Compares the time of a write with a time from another machine's clock. The leader dates a write, and any member may have led. */
import type { MemberObservation } from "@ovnha/cluster/core";
import { CLOCK_MARGIN_MS } from "@ovnha/cluster/internal";

/** How long a plan's stop commands or a backup can take, during which clients may still write. In ms. */
export const COMMAND_MS = 30_000;

/** Returns how much too late a write may be dated, in ms. A clock may have jumped since, so it excuses only a few minutes. */
export function aheadMs(members: readonly MemberObservation[]): number {
  return Math.min(Math.max(0, ...clocksOf(members).map(({ offsetMs }) => offsetMs)), CLOCK_MARGIN_MS);
}

/**
 * Returns whether a write is dated after a moment, or is recent by a clock that is far behind. A difference of a few minutes does not
 * count, because it can be the fault of this machine.
 *
 * For example, a member boots with its clock a year behind. A write that is dated almost a year ago may then be from just now.
 */
export function isWrittenAfter(
  writeMs: number | undefined,
  momentMs: number,
  members: readonly MemberObservation[],
): boolean {
  if (writeMs === undefined) return false;
  const isRecentBy = ({ atMs, offsetMs }: Clock): boolean =>
    offsetMs < -CLOCK_MARGIN_MS && momentMs < writeMs - offsetMs && writeMs - offsetMs <= atMs + CLOCK_MARGIN_MS;
  return writeMs > momentMs || clocksOf(members).some(isRecentBy);
}

/** `offsetMs` is how far the clock was ahead at `atMs`. */
type Clock = { readonly atMs: number; readonly offsetMs: number };

function clocksOf(members: readonly MemberObservation[]): Clock[] {
  return members.flatMap(({ disk }) =>
    disk?.ok === true ? { atMs: disk.atMs, offsetMs: disk.value.clockOffsetMs ?? 0 } : [],
  );
}
