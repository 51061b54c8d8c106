/** Finds what a pattern describes in the logs of the members. */
import {
  type Line,
  linesOf,
  ofLastHour,
  ofLastProcess as lastRun,
  ofPresentServer,
  recentLines,
} from "../observe/log-lines.ts";
import { ownWords } from "../observe/quoted-text.ts";
import { advice, type Context, type FindingDefinition, type MemberLog, type Subject } from "./definition.ts";
import { leaderMissesSince } from "./log-evidence.ts";
import type { Evidence } from "./types.ts";
import { hasEnded } from "./expiry.ts";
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

/** Returns one occurrence for each member whose log has enough lines that match. */
export function findInLogs({ log, remedy }: FindingDefinition, context: Context): Subject[] {
  if (log === undefined) return [];
  const { pattern, least = 1, keep, isConfirmed = leaderMissesSince } = log;
  const isHint = log.causedBy !== "itself";
  const leader = context.view.leader?.member;
  return [...context.logs, ...(log.isOfOthers ? logsOfOthers(context) : [])].flatMap(
    ({ member, lines, wholeLines = lines, ofLastProcess }) => {
      // An earlier process may have had another file, so its lines justify nothing destructive.
      const own = remedy.untilConfirmed === undefined ? lines : ofLastProcess;
      const counted = isHint ? wholeLines : own;
      const all = counted.filter(({ text }) => pattern.test(text));
      const matching = keep === undefined ? all : keep(context, member, all, lines);
      if (matching.length < least || hasEnded(context, member, matching, log.lasts)) return [];
      const voter = context.quorum.voters.find((one) => one.member === member);
      const isWitness = leader !== undefined && leader !== member && isConfirmed(context, member, voter, matching);
      const specific = log.advise?.(context, member, matching);
      return [
        {
          members: [member],
          ...(voter === undefined ? {} : { servers: [voter.key] }),
          evidence: [quote(member, matching, pattern)],
          witnesses: isWitness ? [leader] : [],
          isHint,
          ...(specific === undefined ? {} : { remedy: advice(remedy.kind, specific) }),
        },
      ];
    },
  );
}

function logsOfOthers({ view, wallMs }: Context): MemberLog[] {
  return view.members.map(({ member, seen: { otherLogText = "" } }) => {
    const log = memberLog(member, recentLines(otherLogText, wallMs));
    return { ...log, ofLastProcess: log.lines };
  });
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
  if (text.length <= QUOTED_MAX || at < 100) return text.slice(0, QUOTED_MAX);
  return `${text.slice(0, text.indexOf("|"))} … ${text.slice(at, at + QUOTED_MAX)}`;
}
