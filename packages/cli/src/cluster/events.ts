/** What happened between two observations of a cluster, one event for each thing that an operator would tell. */
import type { DatabaseObservation, DatabaseVerdict, Finding, Health, Observation, Verdict } from "@ovnha/cluster/core";
import { type FindingCause, groupByCause, statusOf } from "@ovnha/cluster/internal/core";
import { count, duration } from "../terminal/text.ts";
import { type Notice, noticeLine } from "../report/notices.ts";
import { HEALTH_WORDS } from "../report/render.ts";
import { stateOf } from "../report/state.ts";

type About = { readonly atMs: number; readonly database: string };

export type ClusterEvent = About &
  (
    | {
        readonly type: "start";
        readonly health: Health;
        readonly leader?: string;
        readonly live: number;
        readonly configured: number;
      }
    /** `withoutLeaderMs`: how long no member led, as far as the observations show. */
    | { readonly type: "leader"; readonly from?: string; readonly to: string; readonly withoutLeaderMs: number }
    | { readonly type: "no leader"; readonly from: string }
    /** `afterMs`: how long the member was in the state `from`. */
    | {
        readonly type: "member";
        readonly member: string;
        readonly from: string;
        readonly to: string;
        readonly afterMs: number;
      }
    /** `cause`: the code of the finding that explains this one. */
    | {
        readonly type: "finding" | "finding over";
        readonly finding: Finding;
        readonly cause?: string;
        readonly afterMs?: number;
      }
    | { readonly type: "notice" | "notice over"; readonly notice: Notice; readonly afterMs?: number }
  );

type MemberState = { readonly state: string; readonly sinceMs: number };
type DatabaseState = {
  /** The last leader, which may have gone. */
  readonly leader: string | undefined;
  readonly withoutLeaderSinceMs: number | undefined;
  readonly members: Readonly<Record<string, MemberState>>;
  readonly findings: Readonly<Record<string, { readonly finding: Finding; readonly sinceMs: number }>>;
};

/** By database. Plain data. */
export type EventState = Readonly<Record<string, DatabaseState>>;

/** Returns the next state, and what happened since the last observation. The first observation gives one event for each database. */
export function nextEvents(
  state: EventState,
  observation: Observation,
  verdict: Verdict,
): [EventState, ClusterEvent[]] {
  const next: Record<string, DatabaseState> = {};
  const events: ClusterEvent[] = [];
  for (const seen of observation.databases) {
    const judged = verdict.databases.find(({ database }) => database === seen.database);
    if (judged === undefined) continue;
    const before = state[seen.database];
    const after = stateAfter(before, seen, judged, observation.endedMs);
    next[seen.database] = after;
    const about = { atMs: observation.endedMs, database: seen.database };
    if (before === undefined) events.push({ ...about, type: "start", ...startOf(judged, leaderOf(judged)) });
    else events.push(...leaderEvents(before, after, about), ...memberEvents(before, after, about));
    events.push(...findingEvents(before, after, about, groupByCause(judged.findings)));
  }
  return [next, events];
}

function startOf(
  { health, quorum }: DatabaseVerdict,
  leader: string | undefined,
): { health: Health; live: number; configured: number; leader?: string } {
  return { health, ...(leader === undefined ? {} : { leader }), live: quorum.live, configured: quorum.configured };
}

function leaderOf({ leader }: DatabaseVerdict): string | undefined {
  return leader?.member ?? leader?.short;
}

function stateAfter(
  before: DatabaseState | undefined,
  seen: DatabaseObservation,
  judged: DatabaseVerdict,
  nowMs: number,
): DatabaseState {
  const leader = leaderOf(judged);
  const members = seen.members.map((member): [string, MemberState] => {
    const state = stateOf(member, statusOf(member));
    const old = before?.members[member.member];
    return [member.member, old?.state === state ? old : { state, sinceMs: nowMs }];
  });
  const findings = judged.findings
    .filter(({ isConfirmed }) => isConfirmed)
    .map((finding) => {
      const key = JSON.stringify([finding.code, finding.members]);
      return [key, { finding, sinceMs: before?.findings[key]?.sinceMs ?? nowMs }] as const;
    });
  return {
    leader: leader ?? before?.leader,
    withoutLeaderSinceMs: leader === undefined ? (before?.withoutLeaderSinceMs ?? nowMs) : undefined,
    members: Object.fromEntries(members),
    findings: Object.fromEntries(findings),
  };
}

function leaderEvents(before: DatabaseState, after: DatabaseState, about: About): ClusterEvent[] {
  const { leader: from, withoutLeaderSinceMs: lostMs } = before;
  if (after.withoutLeaderSinceMs !== undefined)
    return lostMs === undefined && from !== undefined ? [{ ...about, type: "no leader", from }] : [];
  const to = after.leader;
  if (to === undefined || (to === from && lostMs === undefined)) return [];
  const withoutLeaderMs = lostMs === undefined ? 0 : about.atMs - lostMs;
  return [{ ...about, type: "leader", ...(from === undefined ? {} : { from }), to, withoutLeaderMs }];
}

function memberEvents(before: DatabaseState, after: DatabaseState, about: About): ClusterEvent[] {
  return Object.entries(after.members).flatMap(([member, { state }]): ClusterEvent[] => {
    const old = before.members[member];
    if (old === undefined || old.state === state) return [];
    return [{ ...about, type: "member", member, from: old.state, to: state, afterMs: about.atMs - old.sinceMs }];
  });
}

function findingEvents(
  before: DatabaseState | undefined,
  after: DatabaseState,
  about: About,
  causes: readonly FindingCause[],
): ClusterEvent[] {
  const old = before?.findings ?? {};
  const began = Object.entries(after.findings).filter(([key]) => !Object.hasOwn(old, key));
  const ended = Object.entries(old).filter(([key]) => !Object.hasOwn(after.findings, key));
  return [
    ...began.map(([, { finding }]): ClusterEvent => {
      const cause = causes.find(({ consequences }) => consequences.some(({ code }) => code === finding.code));
      return { ...about, type: "finding", finding, ...(cause && { cause: cause.finding.code }) };
    }),
    ...ended.map(([, { finding, sinceMs }]): ClusterEvent => {
      return { ...about, type: "finding over", finding, afterMs: about.atMs - sinceMs };
    }),
  ];
}

/** By severity and code. */
export type Noticed = ReadonlyMap<string, { readonly notice: Notice; readonly sinceMs: number }>;

/** Like {@link nextEvents}, for the notices. They concern no single database, so their events have the database `site`. */
export function noticeEvents(before: Noticed, notices: readonly Notice[], atMs: number): [Noticed, ClusterEvent[]] {
  const about = { atMs, database: "site" };
  const keyOf = ({ severity, code }: Notice): string => `${severity} ${code}`;
  const after = new Map(
    notices.map((notice) => [keyOf(notice), before.get(keyOf(notice)) ?? { notice, sinceMs: atMs }]),
  );
  const events: ClusterEvent[] = [];
  for (const [key, { notice }] of after) if (!before.has(key)) events.push({ ...about, type: "notice", notice });
  for (const [key, { notice, sinceMs }] of before)
    if (!after.has(key)) events.push({ ...about, type: "notice over", notice, afterMs: atMs - sinceMs });
  return [after, events];
}

/** States in which a member takes part. */
const GOOD_STATES: ReadonlySet<string> = new Set(["member", "connected"]);

/** One event in words, without time and database. */
export function eventText(event: ClusterEvent): string {
  switch (event.type) {
    case "start":
      if (event.configured === 0) return HEALTH_WORDS[event.health];
      return `${HEALTH_WORDS[event.health]}, ${event.leader === undefined ? "no leader" : `leader ${event.leader}`}, ${event.live} of ${count(event.configured, "member")} up`;
    case "leader": {
      const { from, to, withoutLeaderMs } = event;
      const pause = withoutLeaderMs === 0 ? "" : `, ${duration(withoutLeaderMs)} without writes`;
      return `leader ${from === undefined || from === to ? to : `${from} → ${to}`}${pause}`;
    }
    case "no leader":
      return `no leader (was ${event.from}), writes are blocked until one is elected`;
    case "member": {
      const { member, from, to, afterMs } = event;
      return GOOD_STATES.has(to) ? `${member} is back after ${duration(afterMs)}` : `${member} state: ${from} → ${to}`;
    }
    case "finding":
    case "finding over": {
      const { code, title, members } = event.finding;
      const who = members.length === 0 ? "" : ` (${members.join(", ")})`;
      const over = event.afterMs === undefined ? "" : `, resolved after ${duration(event.afterMs)}`;
      const cause = event.cause === undefined ? "" : `, because of ${event.cause}`;
      return `${event.finding.severity} ${code}: ${title}${who}${cause}${over}`;
    }
    case "notice":
      return noticeLine(event.notice);
    case "notice over":
      return `${event.notice.severity} ${event.notice.code}, resolved after ${duration(event.afterMs ?? 0)}`;
  }
}
