/** Measures how long members take: for a sync, for a turn of their main loop, and for an acknowledgement. */
import { formatDuration } from "@ovnha/client/util/quantities";
import type { Line } from "../observe/log-lines.ts";
import { lineOf } from "../quorum/view.ts";
import type { Context } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { hasEnded } from "./expiry.ts";
import { quote } from "./logs.ts";
import { givenMs } from "./times.ts";
import type { Evidence } from "./types.ts";

export type Delay = { readonly member: string; readonly ms: number; readonly evidence: Evidence };

/** Each thread logs a turn that took a second or more. Only the main thread has no name in parentheses. */
const LONG_TURN = /\|\w{1,40}(?:\(([a-z_]{1,40})\d{0,10}\))?\|WARN\|Unreasonably long (\d{1,12})ms poll interval/;
/** How many of the last long turns give the length. Their median ignores a single freeze. */
const TURNS = 5;

/** Returns the length of the long turn that a line reports for a thread, or 0. The main thread has no name. */
export function longTurnMs({ text }: Line, thread: string | undefined): number {
  const [, name, ms = 0] = LONG_TURN.exec(text) ?? [];
  return name === thread ? Number(ms) : 0;
}

function longTurns(context: Context, thread: string | undefined, leastMs: number, least = 1): Delay[] {
  const msOf = (line: Line): number => longTurnMs(line, thread);
  return context.logs.flatMap(({ member, ofLastProcess }) => {
    const long = ofLastProcess.filter((line) => msOf(line) > leastMs);
    if (long.length < least || hasEnded(context, member, long, "while repeated")) return [];
    const last = long
      .slice(-TURNS)
      .map(msOf)
      .sort((one, other) => one - other);
    return [{ member, ms: last[(last.length - 1) >> 1] ?? 0, evidence: quote(member, long) }];
  });
}

/** Returns the members whose main loop pauses for longer than the election timer. */
export function pauses(context: Context): Delay[] {
  return longTurns(context, undefined, context.view.timerMs);
}

/** Returns the running members with a slow disk. An election needs two syncs in a row, so half a timer is too long. */
export function slowDisks(context: Context): Delay[] {
  const logged = longTurns(context, "log_fsync", context.view.timerMs / 2);
  return [...logged.filter(({ member }) => isRunning(context, member)), ...lateAcknowledgements(context, "disk")];
}

/** A busy host delays a sync now and then. This many slow syncs point to the disk. */
const SLOW_SYNCS_LEAST = 3;

/** Returns the running members that keep logging slow syncs, however long the election timer is. Each such sync delays a write. */
export function slowSyncs(context: Context): Delay[] {
  return longTurns(context, "log_fsync", 0, SLOW_SYNCS_LEAST).filter(({ member }) => isRunning(context, member));
}

function isRunning({ view }: Context, member: string): boolean {
  return view.members.some((one) => one.member === member && !one.isUnreachable);
}

/** Returns whether one of these members has a slow disk. */
export function hasSlowDisk(context: Context, members: readonly string[]): boolean {
  return slowDisks(context).some(({ member }) => members.includes(member));
}

/** The rate of writes is measured over this time, in ms. */
const RATE_MS = 10_000;
/** Shorter delays cannot be told from a busy processor, in ms. */
const LATE_LEAST_MS = 250;

/**
 * Returns the followers that acknowledge entries, but late. The delay is the time in which the leader wrote the entries that
 * are not acknowledged. A follower adds an entry to its log on arrival and acknowledges it after the sync. So its own log
 * shows whether the entries wait for the link or for the disk.
 */
export function lateAcknowledgements(context: Context, cause: "disk" | "link"): Delay[] {
  const { view, history, nowMs } = context;
  const { leader } = view;
  const samples = history?.samples.filter(({ term }) => term === leader?.status?.term) ?? [];
  const from = samples.find(({ atMs }) => nowMs - atMs <= RATE_MS) ?? samples.at(-1);
  if (leader?.status?.log === undefined || from?.leaderLastIndex === undefined) return [];
  const last = leader.status.log.end - 1;
  const leaderMs = givenMs(context, leader.seen.status);
  if (last <= from.leaderLastIndex || leaderMs <= from.atMs) return [];
  const entryMs = (leaderMs - from.atMs) / (last - from.leaderLastIndex);
  return view.configured.flatMap((server) => {
    const { view: own } = server;
    const matched = lineOf(leader, server)?.matchIndex ?? 0;
    if (own?.status?.log === undefined || own === leader || matched <= (from.matched[server.key] ?? matched)) return [];
    // The newest entries may have been written just now.
    const ms = Math.round((last - matched - 2) * entryMs);
    const unsureMs = Math.max(own.seen.status?.tookMs ?? 0, leader.seen.status?.tookMs ?? 0);
    if (ms < Math.max(LATE_LEAST_MS, view.timerMs / 4, 2 * unsureMs)) return [];
    const received = own.status.log.end - 1;
    const travelMs = (last - received) * entryMs + givenMs(context, own.seen.status) - leaderMs;
    if ((travelMs > ms / 4 ? "link" : "disk") !== cause) return [];
    const text = `${own.member} acknowledges writes about ${formatDuration(ms)} late (leader at entry ${last}, received up to ${received}, acknowledged up to ${matched})`;
    return [{ member: own.member, ms, evidence: inStatus(leader.member, text) }];
  });
}
