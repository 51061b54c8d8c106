/** Finds what a pattern describes in the logs of the members. */
import {
  type Line,
  linesOf,
  ofLastHour,
  ofLastProcess as lastRun,
  ofPresentServer,
  recentLines,
} from "../observe/log-lines.ts";
import { describePeers, lookUpPeers, type Peer } from "../observe/look-ups/peers.ts";
import type { NameEvidence } from "./host-names.ts";
import { abridge } from "../input/abridge.ts";
import { ownWords } from "../observe/quoted-text.ts";
import {
  advice,
  type Context,
  type Explanation,
  type FindingDefinition,
  type MemberLog,
  type Subject,
} from "./definition.ts";
import { leaderMissesSince } from "./log-evidence.ts";
import type { Evidence } from "./types.ts";
import { hasEnded, isRecurring } from "./expiry.ts";
import { describeRate, timesOf } from "./rates.ts";
import type { MemberView } from "../quorum/view.ts";

/** Returns the log of a member as the checks read it. */
function memberLog(member: string, all: readonly Line[]): MemberLog {
  const lines = ownWords(all);
  return { member, lines, wholeLines: all.filter(({ isQuoted }) => isQuoted !== true), ofLastProcess: lastRun(lines) };
}

/** Returns the last hour of each server's log. */
export function recentLogs(servers: readonly MemberView[], wallMs: number): MemberLog[] {
  return servers.flatMap(({ member, seen: { logText } }) =>
    logText === undefined ? [] : [memberLog(member, ofLastHour(ofPresentServer(linesOf(logText)), wallMs))],
  );
}

type Matches = { readonly member: string; readonly matching: readonly Line[] };

/** Returns one occurrence for each member whose log has enough lines that match, or one for events of the whole cluster. */
export function findInLogs({ log, remedy }: FindingDefinition, context: Context): Subject[] {
  if (log === undefined) return [];
  const { pattern, least = 1, keep, eventKeys, isConfirmed = leaderMissesSince } = log;
  const isHint = log.causedBy !== "itself";
  const logs = [...context.logs, ...(log.isOfOthers ? logsOfOthers(context) : [])];
  const matches = logs.map(({ member, lines, wholeLines, ofLastProcess }): Matches => {
    // An earlier process may have had another file, so its lines justify nothing destructive.
    const own = remedy.untilConfirmed === undefined ? lines : ofLastProcess;
    const all = (isHint ? wholeLines : own).filter(({ text }) => pattern.test(text));
    return { member, matching: keep === undefined ? all : keep(context, member, all, lines) };
  });
  const explained = (subject: Subject, { member, matching }: Matches): Subject => {
    const { seen, remedy: lookedUp, ...overrides } = log.lookUp?.(context, member, matching) ?? {};
    const specific = lookedUp ?? log.advise?.(context, member, matching);
    return {
      ...subject,
      ...overrides,
      evidence: subject.evidence.map((one, index) =>
        seen && index === 0 ? { ...one, text: `${seen}; ${one.text}` } : one,
      ),
      isHint,
      ...(specific === undefined ? {} : { remedy: advice(remedy.kind, specific) }),
    };
  };
  const [first] = matches.filter(({ matching }) => matching.length > 0);
  if (first === undefined) return [];
  if (eventKeys !== undefined)
    return findClusterEvents(context, matches, eventKeys, least).map((subject) => explained(subject, first));
  const leader = context.view.leader?.member;
  return matches.flatMap(({ member, matching }) => {
    if (matching.length < least || hasEnded(context, member, matching, log.lasts)) return [];
    const voter = context.quorum.voters.find((one) => one.member === member);
    const isWitness = leader !== undefined && leader !== member && isConfirmed(context, member, voter, matching);
    const subject = {
      members: [member],
      ...(voter === undefined ? {} : { servers: [voter.key] }),
      evidence: [quote(member, matching, pattern)],
      witnesses: isWitness ? [leader] : [],
    };
    return [explained(subject, { member, matching })];
  });
}

/** Returns one occurrence if the logs together have enough distinct events, and these still repeat. */
function findClusterEvents(
  { wallMs }: Context,
  matches: readonly Matches[],
  eventKeys: (lines: readonly Line[]) => readonly string[],
  least: number,
): Subject[] {
  const involved = matches.filter(({ matching }) => matching.length > 0);
  const keyed = involved.flatMap(({ matching }) => {
    const keys = eventKeys(matching);
    return matching.map((line, index) => ({ key: keys[index], line }));
  });
  keyed.sort((one, other) => (one.line.atMs ?? 0) - (other.line.atMs ?? 0));
  const events = [...new Map(keyed.map(({ key, line }) => [key, line])).values()];
  const timesMs = timesOf(events);
  if (events.length < least || (timesMs.length > 0 && !isRecurring(timesMs, wallMs))) return [];
  const rate: Evidence = { source: "log", text: describeRate(events) };
  const quotes = involved.map(({ member, matching }) => quote(member, matching));
  return [{ members: involved.map(({ member }) => member), evidence: [rate, ...quotes] }];
}

function logsOfOthers({ view, wallMs }: Context): MemberLog[] {
  return view.members.map(({ member, seen: { otherLogText = "" } }) => {
    const log = memberLog(member, recentLines(otherLogText, wallMs));
    return { ...log, ofLastProcess: log.lines };
  });
}

/** Returns the peers that cause some lines of a member's log. */
export function peersOf({ logs }: Context, member: string, matching: readonly Line[]): Peer[] {
  return lookUpPeers(matching, logs.find((log) => log.member === member)?.wholeLines ?? []);
}

/** Returns a clause that names the peers, if any are known. */
export function causedBy(peers: readonly Peer[]): string | undefined {
  return peers.length === 0 ? undefined : `caused by ${describePeers(peers)}`;
}

/** The look-up of a finding whose lines are about connections. A single line names its peer itself. */
export function withPeers(context: Context, member: string, matching: readonly Line[]): Explanation {
  return matching.length < 2 ? {} : { seen: causedBy(peersOf(context, member, matching)) };
}

/** Returns what is known about the host names in a member's log. */
export function namesOf({ view, logs }: Context, member: string): NameEvidence {
  const lines = logs.find((log) => log.member === member)?.wholeLines ?? [];
  return { resolved: view.members.find((one) => one.member === member)?.seen.resolvedNames, log: lastRun(lines) };
}

const QUOTED_MAX = 300;

/** Returns the last of the lines as evidence, and how many there are. */
export function quote(member: string, matching: readonly Line[], pattern?: RegExp): Evidence {
  const last = shorten(matching.at(-1)?.text ?? "", pattern);
  return { source: "log", member, text: matching.length === 1 ? last : `${matching.length} times, last: ${last}` };
}

/** Of a line that is too long, returns its time and the part that matches. */
function shorten(text: string, pattern: RegExp | undefined): string {
  const at = pattern === undefined ? -1 : text.search(pattern);
  if (text.length <= QUOTED_MAX || at < 100) return abridge(text, QUOTED_MAX);
  return `${text.slice(0, text.indexOf("|"))} … ${abridge(text.slice(at), QUOTED_MAX)}`;
}
