/** Counts votes: which configured servers are alive, and whether they are a majority (Raft thesis, §4.1). */
import { majority as majorityOf } from "@ovnha/raft/internal";
import {
  type ConfiguredServer,
  type DatabaseView,
  isObserversFailure,
  isSameId,
  lineOf,
  linkState,
  type MemberView,
  printsAges,
} from "./view.ts";
import { ofLastProcess, recentLines } from "../observe/log-lines.ts";
import { ownWords } from "../observe/quoted-text.ts";
import type { Liveness, Quorum, QuorumState, Voter } from "./types.ts";
import { judgeRows } from "./rows.ts";

export { majorityOf };

/** Returns how many more servers can fail while a majority stays alive. */
export function toleranceOf(live: number, configured: number): number {
  return Math.max(0, live - majorityOf(configured));
}

/** Returns whether a member hears a server. A leader hears all members, and a candidate hears those that vote. */
function hears(view: MemberView, server: ConfiguredServer, timerMs: number): Liveness {
  if (view.short === server.short && (view.address === undefined || view.address === server.address)) return "live";
  const line = lineOf(view, server);
  const link = linkState(view, server);
  if (line === undefined) return "unknown";
  if (link === "down") return "silent";
  const age = line.lastMessageMs;
  const role = view.status?.role;
  if (age !== undefined && age <= timerMs) return "live";
  if (role === "leader") {
    const wonAgoMs = view.status?.electionWon?.agoMs ?? Number.POSITIVE_INFINITY;
    // Followers send each other nothing, so the ages of a new leader are old until its first heartbeat is answered.
    if (age !== undefined) return wonAgoMs < timerMs / 3 ? "unknown" : "silent";
    if (!printsAges(view) || wonAgoMs < timerMs) return "unknown";
    return "silent";
  }
  // A live server answers the requests of a candidate. They are at most an election timer and a second apart.
  if (role === "candidate" && age !== undefined && age > 2 * timerMs + 1_000) return "silent";
  return "unknown";
}

/** Whether a member reports that it takes part in the cluster. */
function speaksForItself(view: MemberView | undefined): boolean {
  const state = view?.status?.state;
  return view?.status !== undefined && state !== "left cluster" && state !== "failed";
}

function voterOf(server: ConfiguredServer, view: DatabaseView): Voter {
  const others = view.voices.filter((voice) => voice !== server.view);
  const silentTo: string[] = [];
  const heardBy: string[] = [];
  for (const voice of others) {
    const heard = hears(voice, server, view.timerMs);
    if (heard === "silent") silentTo.push(voice.member);
    else if (heard === "live") heardBy.push(voice.member);
  }
  if (server.view?.isUnreachable === true && !isOnlyOutOfSight(server, others)) silentTo.push("observer");
  const tenant = tenantOf(server, view);
  if (tenant !== undefined) silentTo.push(tenant.member);
  return {
    key: server.key,
    short: server.short,
    address: server.address,
    ...(server.serverId === undefined ? {} : { serverId: server.serverId }),
    ...(server.view === undefined ? {} : { member: server.view.member }),
    liveness: tenant === undefined ? livenessOf(server, view, silentTo, heardBy) : "silent",
    isGhost: tenant !== undefined,
    silentTo: [...new Set(silentTo)],
    heardBy,
  };
}

/** Whether no question got as far as a server to which another member is connected. That shows nothing about the server. */
function isOnlyOutOfSight(server: ConfiguredServer, others: readonly MemberView[]): boolean {
  const { status, server: row } = server.view?.seen ?? {};
  const isUnasked = [status, row].every((answer) => answer === undefined || isObserversFailure(answer));
  return isUnasked && others.some((voice) => linkState(voice, server) === "up");
}

/**
 * Returns the member that has replaced a server: another id that is alive at the same address, where two processes cannot
 * listen. The other id must have answered or be heard by the leader. A server that the leader hears was not replaced.
 */
function tenantOf(server: ConfiguredServer, view: DatabaseView): MemberView | undefined {
  const { members, configured, leader, timerMs } = view;
  const isHeard = (one: ConfiguredServer): boolean =>
    leader !== undefined && leader !== one.view && hears(leader, one, timerMs) === "live";
  if (isHeard(server)) return undefined;
  const tenant = members.find(
    ({ address, short, hasAnswered }) =>
      hasAnswered && address === server.address && short !== undefined && short !== server.short,
  );
  if (tenant !== undefined) return tenant;
  // No observed member has the address, but another id of the list has it and is alive.
  return configured.find(
    (other) =>
      other !== server &&
      other.address === server.address &&
      other.view !== undefined &&
      (other.view.hasAnswered || isHeard(other)),
  )?.view;
}

function livenessOf(
  server: ConfiguredServer,
  view: DatabaseView,
  silentTo: readonly string[],
  heardBy: readonly string[],
): Liveness {
  // The leader decides: a server that it does not hear acknowledges nothing, whatever the server reports.
  const { leader } = view;
  if (leader !== undefined) {
    const heard = hears(leader, server, view.timerMs);
    if (heard !== "unknown") return heard;
  }
  const isCutOff = silentTo.length > 0 && heardBy.length === 0;
  if (speaksForItself(server.view)) {
    const others = view.configured.filter((other) => other.key !== server.key);
    const links = others.map((other) => (server.view === undefined ? "unknown" : linkState(server.view, other)));
    const isAlone = links.length > 0 && links.every((link) => link === "down");
    // Without a leader, a server counts if its vote can reach a candidate.
    return leader !== undefined && isCutOff && isAlone ? "silent" : "live";
  }
  if (heardBy.length > 0) return "live";
  if (isCutOff) return "silent";
  const isLinked = view.voices.some((voice) => linkState(voice, server) === "up");
  return leader === undefined && isLinked && server.view?.row?.connected === true ? "live" : "unknown";
}

/** The most votes that one member could get: its own and those of the servers that it has links with. */
function votesTogether(view: DatabaseView, voters: readonly Voter[]): { certain: number; possible: number } {
  let best = { certain: 0, possible: 0 };
  for (const voice of view.voices) {
    let certain = 0;
    let possible = 0;
    for (const [index, server] of view.configured.entries()) {
      const voter = voters[index];
      if (voter === undefined) continue;
      const isSelf = server.view === voice;
      const link = isSelf ? "up" : linkState(voice, server);
      const back = server.view === undefined ? "unknown" : linkBack(server.view, voice, view);
      if (voter.liveness === "silent" || (link === "down" && back !== "up")) continue;
      possible++;
      if (voter.liveness === "live" && (isSelf || link === "up" || back === "up" || link === "unknown")) certain++;
    }
    if (certain > best.certain || (certain === best.certain && possible > best.possible)) best = { certain, possible };
  }
  return best;
}

function linkBack(from: MemberView, to: MemberView, view: DatabaseView): "up" | "down" | "unknown" {
  const target = view.configured.find((server) => server.view === to);
  return target === undefined ? "unknown" : linkState(from, target);
}

/** Of two ids at one address, the silent one can never vote again while the other is alive. */
function markGhosts(voters: readonly Voter[]): Voter[] {
  return voters.map((voter) => {
    const isReplaced = voters.some(
      (other) => other !== voter && other.address === voter.address && other.liveness === "live",
    );
    return voter.liveness === "silent" && isReplaced ? { ...voter, isGhost: true } : voter;
  });
}

/** Counts the votes of one database. */
export function computeQuorum(
  view: DatabaseView,
  options: { readonly expectedMembers?: number | undefined } = {},
): Quorum {
  const voters = markGhosts(view.configured.map((server) => voterOf(server, view)));
  const configured = voters.length;
  const needed = majorityOf(configured);
  const live = voters.filter(({ liveness }) => liveness === "live").length;
  const state = stateOf(view, voters, needed, options);
  const shown = state === "yes" || state === "own" || state === "presumed" || state === "at-risk";
  // A follower does not hear the other followers, so servers that are not known to be silent count as alive.
  const counted =
    state === "presumed" || view.leader === undefined
      ? voters.filter(({ liveness }) => liveness !== "silent").length
      : live;
  return {
    state,
    voters,
    configured,
    needed,
    live,
    ghosts: voters.filter(({ isGhost }) => isGhost).length,
    toleranceLeft: shown ? toleranceOf(counted, configured) : 0,
  };
}

function stateOf(
  view: DatabaseView,
  voters: readonly Voter[],
  needed: number,
  { expectedMembers }: { readonly expectedMembers?: number | undefined },
): QuorumState {
  const { leader, authority } = view;
  if (authority === undefined) return stateWithoutVoices(view, expectedMembers);
  if (leader !== undefined) {
    if (looksLikeSecondCluster(view, expectedMembers)) return "own";
    return stateByLeader(view, leader, voters, needed);
  }
  const following = followedLeader(view);
  if (following !== undefined) return following;
  if (view.voices.every(({ status }) => status?.role === undefined)) return "unknown";
  const { certain, possible } = votesTogether(view, voters);
  if (possible < needed) return "no";
  return certain >= needed ? "at-risk" : "unknown";
}

function stateWithoutVoices(view: DatabaseView, expectedMembers: number | undefined): QuorumState {
  const { members } = view;
  if (members.length > 0 && members.every(({ isStandalone, hasAnswered }) => isStandalone && hasAnswered))
    return "not-applicable";
  const byRows = judgeRows(view, expectedMembers);
  const isJoining = members.some(({ status }) => status !== undefined);
  if (isJoining && !members.some(({ row }) => row?.connected === true)) return "no";
  if (byRows !== undefined) return byRows.state;
  const answered = members.filter(({ hasAnswered }) => hasAnswered);
  return answered.length > 0 ? "not-applicable" : "unknown";
}

/** A rebuild numbers the entries from the time. No cluster writes that many. */
export const REBUILT_INDEX_MIN = 1e12;

/** Whether a server has created a cluster of its own: it is the only member, more are expected, and others connect to it. */
function looksLikeSecondCluster({ leader, configured }: DatabaseView, expectedMembers?: number): boolean {
  if (configured.length !== 1 || (expectedMembers ?? 3) <= 1) return false;
  // A server that has lost its file begins at index 1. This cluster was made on purpose, and the others have old files.
  if ((leader?.status?.log?.start ?? 0) >= REBUILT_INDEX_MIN) return false;
  const shorts = new Set(configured.map(({ nickname }) => nickname));
  return (
    leader?.status?.connections?.some(
      (link) => link.direction === "in" && link.isConnected && !shorts.has(link.nickname),
    ) === true
  );
}

function stateByLeader(view: DatabaseView, leader: MemberView, voters: readonly Voter[], needed: number): QuorumState {
  const live = voters.filter(({ liveness }) => liveness === "live").length;
  const unknown = voters.filter(({ liveness }) => liveness === "unknown").length;
  if (live + unknown < needed) return "no";
  if (live < needed) {
    const wonAgoMs = leader.status?.electionWon?.agoMs ?? Number.POSITIVE_INFINITY;
    return wonAgoMs < view.timerMs ? "yes" : "presumed";
  }
  return isReplicationStalled(view, leader, needed) ? "at-risk" : "yes";
}

/** Whether entries wait for a majority while too few servers have answered within a quarter of the election timer. */
export function isReplicationStalled(view: DatabaseView, leader: MemberView, needed: number): boolean {
  const { status } = leader;
  if ((status?.uncommitted ?? 0) === 0 || status?.log === undefined || !printsAges(leader)) return false;
  const last = status.log.end - 1;
  const prompt = view.configured.filter((server) => {
    const line = lineOf(leader, server);
    if (line === undefined) return false;
    if (line.isSelf) return true;
    const isFresh = (line.lastMessageMs ?? Number.POSITIVE_INFINITY) <= view.timerMs / 4;
    return (line.matchIndex ?? 0) >= last || isFresh;
  });
  return prompt.length < needed;
}

/** Returns whether a member names a leader that does not deny it. A member that is leaving or joining starts no election, so it never forgets one. */
export function followsLeader({ voices, timerMs }: DatabaseView, { status }: MemberView): boolean {
  if (status?.leader === undefined || status.leader === "unknown") return false;
  const named = voices.find((voice) => (voice.status?.nickname ?? voice.short) === status.leader)?.status;
  const ageMs = status.servers?.find(({ nickname }) => nickname === status.leader)?.lastMessageMs ?? 0;
  if (status.state === "leaving cluster" && ageMs > timerMs) return false;
  if (named?.role === undefined || named.role === "leader") return true;
  // A former leader stays in its term while its pre-vote fails.
  if (status.state === "joining cluster" || status.state === "leaving cluster") return false;
  // Its answer may be from just before its election.
  const ahead = (named.term ?? 0) - (status.term ?? 0);
  return ahead < 0 || (ahead === 0 && named.role === "candidate");
}

/** The quorum if no leader answered, but followers report one. */
function followedLeader(view: DatabaseView): QuorumState | undefined {
  const follow = view.voices.filter((voice) => voice.status?.role === "follower" && followsLeader(view, voice));
  let best: QuorumState | undefined;
  for (const follower of follow) {
    const named = follower.status?.servers?.find(({ nickname, short }) => {
      const name = follower.status?.leader;
      return nickname === name || (name !== undefined && isSameId(short, name));
    });
    const age = named?.lastMessageMs;
    if (hasWriteErrors(follower)) best ??= "unknown";
    else if (age !== undefined && age <= view.timerMs) return "yes";
    else best = "presumed";
  }
  return best;
}

/** A leader also logs that another member "reported I/O error". A torn record and a file that does not open are I/O errors too. */
export const WRITE_ERROR: RegExp =
  /write failed|(?<!reported )I\/O error(?!.{0,500}(?:error reading|failed to lock lockfile|: open failed))|past last synced index [1-9]|No space left on device/;

/** Whether the log of the last hour has failed writes. Such a member acknowledges nothing, whatever it reports. */
function hasWriteErrors({ seen }: MemberView): boolean {
  if (seen.logText === undefined) return false;
  const lines = ofLastProcess(ownWords(recentLines(seen.logText, seen.status?.atMs ?? 0)));
  return lines.some(({ text }) => WRITE_ERROR.test(text));
}

/** For how many election timers a cluster must have been healthy before a member may go down. */
export const SETTLE_TIMERS = 2;
