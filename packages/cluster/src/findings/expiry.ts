/** When evidence expires. A problem that has ended is not reported. */
import type { Line } from "../observe/log-lines.ts";
import { lineOf } from "../quorum/view.ts";
import type { Context, LogPattern } from "./definition.ts";

/** A problem that repeats has ended after this time without it, in ms. The server logs repeated errors once a minute. */
export const QUIET_MS = 75_000;

/** Returns whether events still repeat: the last one is recent, or they have a rhythm and the next one is not overdue. */
export function isRecurring(timesMs: readonly number[], nowMs: number): boolean {
  const gaps = timesMs.slice(1).map((atMs, index) => atMs - (timesMs[index] ?? atMs));
  const usualMs = gaps.length < 3 ? 0 : (gaps.sort((one, other) => one - other)[(gaps.length - 1) >> 1] ?? 0);
  return gaps.length > 0 && nowMs - (timesMs.at(-1) ?? 0) <= Math.max(QUIET_MS, 2 * usualMs);
}

/** Returns whether some lines of a log no longer repeat. Lines without a time may be current. */
export function hasFallenSilent(lines: readonly Line[], nowMs: number): boolean {
  const timesMs = lines.flatMap(({ atMs }) => atMs ?? []);
  return nowMs - (lines.at(-1)?.atMs ?? nowMs) > QUIET_MS && !isRecurring(timesMs, nowMs);
}

/** Returns whether the problem that these lines of a member's log describe has ended. */
export function hasEnded(
  context: Context,
  member: string,
  lines: readonly Line[],
  lasts?: LogPattern["lasts"],
): boolean {
  if (lines.length === 0) return true;
  const lastMs = lines.at(-1)?.atMs;
  if (lastMs === undefined || lasts === "until restarted") return false;
  const timesMs = lines.flatMap(({ atMs }) => atMs ?? []);
  if (lasts === "while repeated") {
    if (isRecurring(timesMs, context.wallMs)) return false;
    if (hasFallenSilent(lines, context.wallMs)) return true;
  }
  return lastMs < acknowledgedMs(context, member);
}

/** When a member last showed that it works (wall clock): it acknowledged the leader's entries, or it leads a majority. */
function acknowledgedMs({ view, quorum, history, wallMs }: Context, member: string): number {
  const never = Number.NEGATIVE_INFINITY;
  const { leader } = view;
  const server = view.configured.find((one) => one.view?.member === member);
  const status = server?.view?.status;
  if (server === undefined || status?.state !== "cluster member") return never;
  if (quorum.state !== "yes" && quorum.state !== "presumed") return never;
  // If the leader was not asked, a follower that still receives its heartbeats is the best evidence.
  if (leader === undefined) return status.role === "follower" && status.leader !== "unknown" ? wallMs : never;
  if (leader === server.view) return wallMs;
  const { matchIndex = 0, lastMessageMs = 0 } = lineOf(leader, server) ?? {};
  const committed = (leader.status?.log?.end ?? 0) - 1 - (leader.status?.uncommitted ?? 0);
  const before = history?.samples.at(-1)?.matched[server.key];
  const advances = before === undefined ? committed - matchIndex <= IN_FLIGHT_MAX : matchIndex > before;
  return matchIndex >= committed || advances ? wallMs - lastMessageMs : never;
}

/** Entries that a healthy follower of a busy leader may not have acknowledged yet. */
const IN_FLIGHT_MAX = 10;
