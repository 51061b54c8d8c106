/** Weighs lines of a log against what was measured. */
import { BETWEEN_SIGHTINGS_MS } from "../history/history.ts";
import type { Context, LogPattern } from "./definition.ts";
import { compareSeverity, type Evidence, type Severity } from "./types.ts";
import type { DatabaseHistory } from "../history/history.ts";
import type { Voter } from "../quorum/types.ts";
import { type ConfiguredServer, type DatabaseView, isKnownByLogOnly, lineOf, nameOf } from "../quorum/view.ts";
import type { Line } from "../observe/log-lines.ts";

type Weighed = {
  readonly code: string;
  readonly severity: Severity;
  readonly members: readonly string[];
  readonly evidence: readonly Evidence[];
  readonly isConfirmed: boolean;
  readonly isHint?: true;
};

const UNMEASURED: Evidence = {
  source: "observer",
  text: "no other check confirms this; the peer may be a failing client of yours, or only a port scanner",
};

/** What a server logs about an incoming connection that does not speak its protocol, stays silent, or sends a bad request. */
const FROM_STRAY_PEER =
  /SSL_accept: (?!.{0,200}certificate expired)|received \S{1,10} data on |no response to inactivity probe|unknown column|No column /;

/** Returns whether a stray connection explains the evidence. Such connections also appear in `cluster/status` and its counters. */
function mayBeStray({ source, text }: Evidence): boolean {
  return source === "log" ? FROM_STRAY_PEER.test(text) : source !== "observer";
}

/**
 * The rule for lines that anyone can cause: a hint weighs at most as much as a measured finding that it explains, and without
 * one it is information. So it never changes the health, unless its pattern says that it stands alone.
 */
export function weighHint<T extends Weighed>(
  context: Context,
  hint: T,
  { explains = [], standsAlone }: Pick<LogPattern, "explains" | "standsAlone">,
  findings: readonly Weighed[],
): T {
  const { view } = context;
  const authors = view.members.filter(({ member }) => hint.members.includes(member));
  if (authors.some((author) => standsAlone?.(context, author))) return hint;
  const listed = view.configured.map(nameOf);
  // A log whose author is not identified can be that of any member.
  const isAnonymous = authors.some((author) => isKnownByLogOnly(author) && !listed.includes(author.member));
  const isOfAnother = (name: string): boolean =>
    !hint.members.includes(name) &&
    view.members.some((other) => other.member === name && (!isAnonymous || isKnownByLogOnly(other)));
  const [measured = "info"] = findings
    .filter(({ code, isHint, isConfirmed }) => isHint !== true && isConfirmed && explains.includes(code))
    .filter(({ members }) => members.length === 0 || !members.every(isOfAnother))
    .map(({ severity }) => severity)
    .sort(compareSeverity);
  if (measured === "info" && hint.evidence.some(mayBeStray))
    return { ...hint, severity: "info", evidence: [...hint.evidence, UNMEASURED] };
  return compareSeverity(hint.severity, measured) < 0 ? { ...hint, severity: measured } : hint;
}

/** How far the clocks of two machines may differ, in ms. */
export const SKEW_MAX_MS = 5_000;

/**
 * Returns whether the leader has missed the member since about the time of the last line: it does not hear it, or it gets no
 * acknowledgements. If the leader heard the member after the line was written, the line does not explain a silence of today.
 */
export function leaderMissesSince(
  context: Context,
  member: string,
  voter: Voter | undefined,
  lines: readonly Line[],
): boolean {
  const { view, history, nowMs, wallMs } = context;
  const { leader } = view;
  const atMs = lines.at(-1)?.atMs;
  const server = view.configured.find(({ key }) => key === voter?.key);
  if (leader === undefined || leader.member === member || voter === undefined || server === undefined) return false;
  // If the clock of the log is ahead, the order of events is unknown.
  if (atMs === undefined || atMs > wallMs + SKEW_MAX_MS) return false;
  const isSilent = voter.silentTo.includes(leader.member);
  const ageMs = lineOf(leader, server)?.lastMessageMs;
  if (isSilent && ageMs !== undefined) return atMs >= wallMs - ageMs - SKEW_MAX_MS;
  if (!isSilent && !standsStill(view, history, server, nowMs)) return false;
  return atMs >= lastAcknowledgedMs(history, server.key, wallMs) - SKEW_MAX_MS;
}

/** Returns until when the server may have acknowledged entries (wall clock): the last observation in which they grew, or the first. */
function lastAcknowledgedMs(history: DatabaseHistory | undefined, key: string, wallMs: number): number {
  const samples = history?.samples ?? [];
  const current = samples.at(-1)?.matched[key];
  const grew = samples.findLastIndex((sample) => sample.matched[key] !== current);
  const { wallMs: lookMs, atMs = wallMs } = samples[Math.max(0, grew)] ?? {};
  return lookMs ?? atMs;
}

/** Whether the server lacked entries some time ago and has acknowledged none in any observation since. */
function standsStill(
  { leader, timerMs }: DatabaseView,
  history: DatabaseHistory | undefined,
  server: ConfiguredServer,
  nowMs: number,
): boolean {
  const samples = history?.samples ?? [];
  const leastMs = Math.min(BETWEEN_SIGHTINGS_MS, timerMs);
  const from = samples.findLastIndex(({ atMs }) => nowMs - atMs >= leastMs);
  if (leader?.status?.log === undefined || from < 0) return false;
  const committed = leader.status.log.end - 1 - (leader.status.uncommitted ?? 0);
  const matched = lineOf(leader, server)?.matchIndex;
  const wasBehind = (samples[from]?.matched[server.key] ?? 0) < (samples[from]?.leaderLastIndex ?? 0);
  const isSame = samples.slice(from).every((sample) => sample.matched[server.key] === matched);
  return matched !== undefined && matched < committed && wasBehind && isSame;
}

/** Returns whether a member works. If it does, a log or a file that says it left is about another time. */
export function isWorkingMember({ view, quorum }: Context, member: string): boolean {
  const seen = view.members.find((one) => one.member === member);
  const isMember = seen?.status?.state === "cluster member";
  return isMember && quorum.voters.some((voter) => voter.member === member && voter.liveness === "live");
}

/** Returns whether one of the listed ids can belong to a member. Earlier observations may tell its id. */
export function mayBeListed({ view, history }: Context, member: string): boolean {
  const former = history?.idOfMember[member];
  return view.configured.some(({ view: own, short, serverId }) => {
    if (own !== undefined) return own.member === member;
    if (former === undefined) return true;
    return serverId === undefined ? former.startsWith(short) : former === serverId;
  });
}
