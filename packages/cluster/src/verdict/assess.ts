/** The verdict about all databases, from one observation and what was observed before. */
import type { Context, ExpectedDatabase } from "../findings/definition.ts";
import { recentLogs } from "../findings/logs.ts";
import { areAllStopped } from "../findings/outage.ts";
import type { History } from "../history/history.ts";
import { judgeTime, type Moment, momentOf } from "../observe/elapsed.ts";
import type { DatabaseObservation, Observation } from "../observe/types.ts";
import type { Expected } from "../site/site.ts";
import { isSourceUnseen, layoutOf } from "../quorum/layout.ts";
import { computeQuorum, followsLeader } from "../quorum/quorum.ts";
import type { Quorum } from "../quorum/types.ts";
import { type DatabaseView, isSameId, viewDatabase } from "../quorum/view.ts";
import { withExplainedSplit } from "./explained-split.ts";
import { findAll, weightOf } from "./to-findings.ts";
import {
  type DatabaseVerdict,
  type Finding,
  type Health,
  type KnownLeader,
  type Verdict,
  worstHealth,
} from "./types.ts";
import { askedMs } from "../findings/times.ts";

export type AssessOptions = {
  /** What the operator expects of the cluster. */
  readonly expected?: Expected | undefined;
  /** What {@link track} returned the last time. Without it, everything counts that is seen once. */
  readonly history?: History | undefined;
  /** The wall clock (Unix time, ms). Default: the end of the observation. */
  readonly nowMs?: number | undefined;
};

/**
 * Judges an observation: health, quorum, leader and findings of each database. It never throws, whatever the observation
 * lacks. It proposes to remove a member, move a file aside or stop a server only if two independent sources agree.
 *
 *     const { health, databases } = assess(await observe(site));
 */
export function assess(observation: Observation, options: AssessOptions = {}): Verdict {
  const nowMs = options.nowMs ?? observation.endedMs;
  const now = momentOf(observation, nowMs);
  const databases = observation.databases.map((database) => assessDatabase(database, observation, now, options));
  return { atMs: nowMs, health: worstHealth(databases.map(({ health }) => health)), databases };
}

function assessDatabase(
  seen: DatabaseObservation,
  span: Context["span"],
  now: Moment,
  options: AssessOptions,
): DatabaseVerdict {
  const expected = expectedFor(options.expected, seen.database);
  const past = options.history?.databases[seen.database];
  // Without a sample, a history only names the valid cluster.
  const history = past?.samples.length === 0 ? undefined : past;
  const clusterId = expected.clusterId ?? past?.clusterId;
  const view = viewDatabase(seen, { ...past, clusterId, timerMs: expected.electionTimerMs });
  const quorum = rememberIds(computeQuorum(view, { expectedMembers: expected.members }), past?.serverIds);
  const nowMs = judgeTime(history?.samples.at(-1), now);
  const wallMs = now.atMs;
  const logs = recentLogs(view.members, wallMs);
  const context: Context = withoutLater({
    view,
    quorum,
    expected,
    known: past ?? {},
    history,
    nowMs,
    wallMs,
    span,
    logs,
  });
  const shiftMs = wallMs - nowMs;
  const findings = withExplainedSplit(findAll(context)).map((finding) => ({
    ...finding,
    sinceMs: finding.sinceMs + shiftMs,
  }));
  return {
    database: seen.database,
    health: healthOf(view, findings),
    quorum,
    layout: layoutOf(view),
    leader: leaderOf(view),
    clusterId: view.clusterId,
    term: view.leader?.status?.term ?? view.authority?.status?.term,
    electionTimerMs: view.authority?.status?.electionTimer?.ms,
    answered: view.members.filter(({ hasAnswered }) => hasAnswered).length,
    asked: view.members.length,
    ...(areAllStopped(context) && { isStopped: true }),
    findings,
  };
}

/** Leaves out what a server has reached after it was asked, so that its old answer does not look like lost state. */
function withoutLater(context: Context): Context {
  const { view, history } = context;
  if (history === undefined) return context;
  const earlier = Object.entries(history.reached).filter(([id, { atMs = 0 }]) =>
    view.voices.every(({ serverId, seen }) => serverId !== id || askedMs(context, seen.status) >= atMs),
  );
  return { ...context, history: { ...history, reached: Object.fromEntries(earlier) } };
}

function expectedFor(expected: Expected | undefined, database: string): ExpectedDatabase {
  const members = expected?.members;
  const timer = expected?.electionTimerMs;
  const addresses = expected?.addresses?.[database];
  const count = typeof members === "number" ? members : members?.[database];
  return {
    members: count ?? addresses?.length,
    addresses,
    clusterId: expected?.clusterIds?.[database],
    electionTimerMs: typeof timer === "number" ? timer : timer?.[database],
  };
}

function rememberIds(quorum: Quorum, serverIds: Readonly<Record<string, string>> = {}): Quorum {
  const voters = quorum.voters.map((voter) => {
    const serverId = voter.serverId ?? serverIds[voter.key];
    return serverId === undefined ? voter : { ...voter, serverId };
  });
  return { ...quorum, voters };
}

function healthOf(view: DatabaseView, findings: readonly Finding[]): Health {
  if (findings.some(({ code }) => code === "content-lost" || code === "guard-blocked")) return "critical";
  if (view.members.every(({ hasAnswered }) => !hasAnswered)) return "unknown";
  const weights = findings.map(weightOf);
  if (weights.includes("critical")) return "critical";
  if (findings.some(({ code }) => code === "partial-view")) return "unknown";
  if (weights.includes("warning")) return "warning";
  if (isSourceUnseen(view)) return "unknown";
  return view.members.every(({ isStandalone, hasAnswered }) => isStandalone || !hasAnswered) ? "not-applicable" : "ok";
}

function leaderOf(view: DatabaseView): KnownLeader | undefined {
  const { leader } = view;
  if (leader !== undefined) {
    const { member, short, status } = leader;
    return {
      member,
      ...(short === undefined ? {} : { short }),
      ...(status?.term === undefined ? {} : { term: status.term }),
    };
  }
  for (const { status } of view.voices.filter((voice) => followsLeader(view, voice))) {
    const named = status?.leader;
    if (named === undefined || named === "unknown" || named === "self") continue;
    const server = view.configured.find(({ nickname, short }) => nickname === named || isSameId(short, named));
    const term = status?.term === undefined ? {} : { term: status.term };
    return {
      ...(server?.view === undefined ? {} : { member: server.view.member }),
      short: server?.short ?? named,
      ...term,
    };
  }
  const row = view.members.find(
    (one) =>
      one.row?.leader === true && one.row.connected && one.row.model === "clustered" && !view.foreign.includes(one),
  );
  return row === undefined
    ? undefined
    : { member: row.member, ...(row.short === undefined ? {} : { short: row.short }) };
}
