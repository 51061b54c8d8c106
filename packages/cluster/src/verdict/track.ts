/** Adds observations to a history. */
import type { DatabaseObservation, Observation } from "../observe/types.ts";
import {
  type DatabaseHistory,
  EMPTY_DATABASE,
  emptyHistory,
  findingKey,
  findingKeys,
  type History,
  IDS_MAX,
  type MemberSample,
  type Sample,
  SAMPLES_MAX,
  type Seen,
  seenBefore,
  TIMES_MAX,
} from "../history/history.ts";
import { learn } from "../history/known.ts";
import { isCloned } from "../findings/identity.ts";
import { FINDINGS } from "../findings/index.ts";
import { assess, type AssessOptions } from "./assess.ts";
import { judgeTime, type Moment, momentOf } from "../observe/elapsed.ts";
import type { DatabaseVerdict, Verdict } from "./types.ts";
import { type DatabaseView, keyOf, linkState, viewDatabase } from "../quorum/view.ts";

/** Observations that are further apart do not count as "in a row". */
const GAP_MAX_MS = 600_000;

/** Judges an observation with its history, and returns the history for the next one. */
export function track(
  history: History | undefined,
  observation: Observation,
  options: Omit<AssessOptions, "history"> = {},
): { readonly history: History; readonly verdict: Verdict } {
  const before = history ?? emptyHistory();
  const verdict = assess(observation, { ...options, history: before });
  return { history: remember(before, observation, verdict), verdict };
}

/** Adds an observation and its verdict to a history. {@link track} does this too. */
export function remember(history: History, observation: Observation, verdict: Verdict): History {
  const databases: Record<string, DatabaseHistory> = { ...history.databases };
  for (const seen of observation.databases) {
    const judged = verdict.databases.find(({ database }) => database === seen.database);
    if (judged === undefined) continue;
    const now = momentOf(observation, verdict.atMs);
    databases[seen.database] = rememberDatabase(history.databases[seen.database] ?? EMPTY_DATABASE, seen, judged, now);
  }
  return { version: 1, databases };
}

function rememberDatabase(
  before: DatabaseHistory,
  seen: DatabaseObservation,
  judged: DatabaseVerdict,
  now: Moment,
): DatabaseHistory {
  const view = viewDatabase(seen, { ...before, clusterId: judged.clusterId });
  const last = before.samples.at(-1);
  const nowMs = judgeTime(last, now);
  const sample = {
    ...sampleOf(view, nowMs),
    ...defined({ wallMs: now.atMs, monotonicMs: now.monotonicMs, boot: now.boot }),
  };
  const isElected = judged.quorum.state !== "no";
  const rose = isElected && last?.term !== undefined && sample.term !== undefined && sample.term > last.term;
  const moved = rose && sample.leader !== last?.leader && sample.leaderReason === "leadership_transfer";
  const isRecent = last !== undefined && nowMs - last.atMs <= GAP_MAX_MS;
  const isReplaced = judged.findings.some(({ code }) => code === "content-lost" || code === "unexpected-cluster-id");
  return {
    ...learn(before, view, judged.quorum, isReplaced, now.atMs),
    findings: {
      ...hiddenJoins(before.findings, view, nowMs),
      ...rememberFindings(isRecent ? before.findings : {}, judged, nowMs),
    },
    serverIds: bounded(before.serverIds, { ...listedIds(before, view), ...idsOf(view) }),
    idOfMember: bounded(before.idOfMember, idsByMember(view)),
    reached: bounded(before.reached, dated(before.reached, rememberReached(before.reached, view), nowMs)),
    elections: rose ? [...before.elections, nowMs].slice(-TIMES_MAX) : before.elections,
    transfers: moved ? [...before.transfers, nowMs].slice(-TIMES_MAX) : before.transfers,
    samples: [...before.samples, sample].slice(-SAMPLES_MAX),
  };
}

function rememberFindings(
  before: Readonly<Record<string, Seen>>,
  judged: DatabaseVerdict,
  nowMs: number,
): Record<string, Seen> {
  const findings: Record<string, Seen> = {};
  for (const { code, members, sightings } of judged.findings) {
    const keys = findingKeys(code, members, FINDINGS[code].isBetweenMembers === true);
    const isRepeated = sightings === seenBefore(before, keys)?.sightings;
    for (const key of keys) {
      const past = before[key];
      findings[key] =
        isRepeated && past !== undefined
          ? past
          : { firstMs: past?.firstMs ?? nowMs, lastMs: nowMs, sightings: (past?.sightings ?? 0) + 1 };
    }
  }
  return findings;
}

/**
 * The joins whose witness has not answered in time. Such an observation shows no more than a missing one. If it ended them, a
 * join on a busy server would never be seen to last.
 */
function hiddenJoins(before: Readonly<Record<string, Seen>>, view: DatabaseView, nowMs: number): Record<string, Seen> {
  const late = view.members.filter(({ seen: { status } }) => status?.ok === false && status.error.code === "TIMEOUT");
  const isLeaderLate = late.length > 0 && view.leader?.status === undefined;
  const isHidden = (key: string): boolean =>
    (isLeaderLate && key.startsWith(findingKey("join-in-progress", []))) ||
    late.some(({ member }) => key === findingKey("joining", [member]));
  return Object.fromEntries(
    Object.entries(before).filter(([key, { lastMs }]) => isHidden(key) && nowMs - lastMs <= GAP_MAX_MS),
  );
}

/** Keeps the entries that were seen last. */
function bounded<T>(before: Readonly<Record<string, T>>, seen: Readonly<Record<string, T>>): Record<string, T> {
  const rest = Object.entries(before).filter(([key]) => !Object.hasOwn(seen, key));
  return Object.fromEntries([...rest, ...Object.entries(seen)].slice(-IDS_MAX));
}

/** The known ids of servers that are still listed. A kick of a silent server needs the whole id. */
function listedIds({ serverIds }: DatabaseHistory, { configured }: DatabaseView): Record<string, string> {
  return Object.fromEntries(
    configured.flatMap(({ key }) => {
      const id = Object.hasOwn(serverIds, key) ? serverIds[key] : undefined;
      return id === undefined ? [] : [[key, id]];
    }),
  );
}

function idsOf(view: DatabaseView): Record<string, string> {
  const ids: Record<string, string> = {};
  for (const { serverId, short, address } of view.members.filter((member) => !view.foreign.includes(member))) {
    if (serverId !== undefined && short !== undefined && address !== undefined)
      ids[keyOf({ short, address })] = serverId;
  }
  return ids;
}

function idsByMember(view: DatabaseView): Record<string, string> {
  return Object.fromEntries(
    view.members.flatMap(({ member, serverId }) => (serverId === undefined ? [] : [[member, serverId]])),
  );
}

/** The highest term and the last acknowledged entry of each server that is observed now. */
function rememberReached(known: DatabaseHistory["reached"], view: DatabaseView): DatabaseHistory["reached"] {
  const reached: Record<string, { readonly term: number; readonly acknowledged: number }> = {};
  const beforeOf = (serverId: string): { readonly term: number; readonly acknowledged: number } | undefined =>
    reached[serverId] ?? (Object.hasOwn(known, serverId) ? known[serverId] : undefined);
  for (const { serverId, status } of view.voices) {
    if (serverId === undefined || status?.term === undefined || isCloned(view, serverId)) continue;
    const past = beforeOf(serverId);
    reached[serverId] = { term: Math.max(past?.term ?? 0, status.term), acknowledged: past?.acknowledged ?? 0 };
  }
  // The leader's own line has entries, too, that no majority has.
  const { log, uncommitted = 0 } = view.leader?.status ?? {};
  const committed = (log?.end ?? 0) - 1 - uncommitted;
  for (const server of view.configured) {
    const line = view.leader?.status?.servers?.find(
      ({ short, address }) => short === server.short && address === server.address,
    );
    if (server.serverId === undefined || line?.matchIndex === undefined) continue;
    const past = beforeOf(server.serverId);
    const acknowledged = Math.max(past?.acknowledged ?? 0, Math.min(line.matchIndex, committed));
    reached[server.serverId] = { term: past?.term ?? 0, acknowledged };
  }
  return reached;
}

function dated(
  known: DatabaseHistory["reached"],
  reached: DatabaseHistory["reached"],
  atMs: number,
): DatabaseHistory["reached"] {
  return Object.fromEntries(
    Object.entries(reached).map(([id, now]) => {
      const past = known[id];
      return [id, past?.term === now.term && past.acknowledged === now.acknowledged ? past : { ...now, atMs }];
    }),
  );
}

function sampleOf(view: DatabaseView, atMs: number): Sample {
  const { leader } = view;
  const status = leader?.status;
  const own = status?.servers?.find(({ isSelf }) => isSelf);
  const members: Record<string, MemberSample> = {};
  for (const { member, serverId, status: one, row } of view.members) {
    members[member] = defined({
      serverId,
      term: one?.term,
      lastIndex: one?.log === undefined ? undefined : one.log.end - 1,
      applied: one?.log === undefined ? undefined : one.log.end - 1 - (one.unapplied ?? 0),
      disconnections: one?.disconnections,
      rowIndex: row?.index,
      isJoining: one?.state === "joining cluster" ? true : undefined,
    });
  }
  const matched: Record<string, number> = {};
  for (const line of status?.servers ?? []) if (line.matchIndex !== undefined) matched[keyOf(line)] = line.matchIndex;
  return {
    atMs,
    members,
    linked: view.configured
      .filter((server) => view.voices.some((voice) => voice !== server.view && linkState(voice, server) === "up"))
      .map(({ key }) => key),
    matched,
    ...defined({
      term: status?.term ?? view.authority?.status?.term,
      leader: own === undefined ? undefined : keyOf(own),
      leaderReason: view.authority?.status?.electionStarted?.reason,
      leaderLogStart: status?.log?.start,
      leaderLastIndex: status?.log === undefined ? undefined : status.log.end - 1,
    }),
  };
}

type Defined<T> = { [K in keyof T]?: Exclude<T[K], undefined> };

function defined<T extends object>(fields: T): Defined<T> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Defined<T>;
}
