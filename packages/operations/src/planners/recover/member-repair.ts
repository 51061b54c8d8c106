/** What each member needs. `decide.ts` decides what the cluster can afford. */
import { whyCannotStart } from "../cannot-start.ts";
import type { Finding } from "@ovnha/cluster/core";
import { arrivalsOf, folderOf, majorityOf } from "@ovnha/cluster/internal/core";
import { findContradiction } from "./contradictions.ts";
import { isOutdatedForGuard, requireGuard } from "./guarded-start.ts";
import { joinProtocolRemedy } from "./join-protocol.ts";
import { repairOfOutsider } from "./other-clusters.ts";
import { isDeclaredStopped } from "../../survey/stopped.ts";
import { ask, isBlockedBy, type MemberRepair } from "./repair.ts";
import { ROOM_BYTES } from "../../steps/disk-needs.ts";
import { isOneWorkload, lists } from "../../survey/clusters.ts";
import { isLeaving, isListedAs, isSameAddress, namesOf, type Server } from "../../survey/server.ts";
import {
  hasFinding,
  isHeard,
  isInconsistent,
  isListed,
  type Situation,
  strangersOf,
  voterOf,
} from "../../survey/situation.ts";
import { repairOfRejected } from "./rejected-file.ts";
import { connectionCause, joinSentences } from "@ovnha/cluster/internal";

export function chooseRepair(situation: Situation, server: Server): MemberRepair {
  const needed =
    findContradiction(situation, server) ?? repairOfRejected(situation, server) ?? repairByIdentity(situation, server);
  // A reinstalled host lacks its data directory too, which the installer must create.
  const needsStart = needed.kind === "start" || needed.kind === "rejoin" || isBlockedBy(needed, "FOLDER");
  const repair = requireGuard(situation, needsStart ? requireStart(situation, needed) : needed);
  const isDoubtful = repair.kind === "needs-operator" && repair.question.code !== "CUT_OFF";
  const isFull = (server.disk?.freeBytes ?? ROOM_BYTES) < ROOM_BYTES;
  if (isDoubtful || !isFull) return repair;
  const folder = folderOf(server.member.databases[situation.key].file);
  const full = ask(
    server,
    "disk full",
    "SPACE",
    `free up space in ${folder}. Do not restart the server until you have done so`,
  );
  return { ...full, discards: repair.discards && "other" };
}

/** Leaves a member to the operator if its start command would fail. A second cluster on it is still stopped. */
export function requireStart({ key, options, isSiteServing }: Situation, repair: MemberRepair): MemberRepair {
  const { server, discards } = repair;
  const obstacle = whyCannotStart(options.hosts, { member: server.member, key }, isSiteServing);
  if (obstacle === undefined) return repair;
  return { ...ask(server, "cannot be started", "CANNOT_START", obstacle.remedy, obstacle.reason), discards };
}

function repairByIdentity(situation: Situation, server: Server): MemberRepair {
  const { clusterId, isJoining, flaw, state } = server;
  const isMember = isListed(situation, server);
  if (isJoining && !(isMember && state === "answers")) return repairOfJoiner(situation, server);
  if (clusterId === undefined) return rejoinWithoutData(situation, server, flaw ?? "not in the cluster");
  if (clusterId !== situation.clusterId) return repairOfOutsider(situation, server, clusterId);
  // Its address is part of its file, and it cannot listen there any more.
  if (server.movedTo !== undefined) return { server, kind: "rejoin", problem: "address changed" };
  if (isMember && hasFailed(situation, server))
    return {
      server,
      kind: flaw === undefined && !missesWrites(situation, server) ? "start" : "rejoin",
      problem: "disk write failed",
    };
  // A new server could not join through a broken link.
  if (flaw !== undefined) return cutOff(situation, server) ?? { server, kind: "rejoin", problem: flaw };
  if (isMember) return repairOfMember(situation, server);
  // The members answer at different moments, and this one may have joined in between.
  if (server.view.row?.connected === true && !hasFinding(situation, server, "removed-while-down", "not-a-member"))
    return { server, kind: "wait", problem: "not yet in the Raft configuration" };
  return { server, kind: "rejoin", problem: "removed from the cluster" };
}

function repairOfMember(situation: Situation, server: Server): MemberRepair {
  const { leader } = situation;
  const { state, file } = server;
  const has = (...codes: readonly string[]): boolean => hasFinding(situation, server, ...codes);
  const sound = situation.servers.filter(
    (other) =>
      other.state !== "unknown" &&
      other.flaw === undefined &&
      isListed(situation, other) &&
      !hasFinding(situation, other, "state-went-backwards"),
  );
  const quorumSurvivesWithout = leader !== undefined || sound.length >= majorityOf(situation.listed.length);
  // Otherwise its vote is needed, and the order of the starts keeps it from winning.
  if (state === "stopped" && quorumSurvivesWithout && file?.isTorn !== true && has("state-went-backwards"))
    return { server, kind: "rejoin", problem: "outdated database file" };
  if (isOutdatedForGuard(situation, server)) return { server, kind: "rejoin", problem: "outdated database file" };
  // The server would refuse such a file at every start.
  const isUnlisted = file?.serverId !== undefined && file.servers !== undefined && !(file.serverId in file.servers);
  if (state === "stopped" && isUnlisted)
    return { server, kind: "rejoin", problem: "missing from the Raft configuration in its own file" };
  if (state !== "answers") return { server, kind: "start", problem: state === "hung" ? "hung" : "down" };
  // Before 3.6 it starts no election, and later versions resign after each one that they win. A restart cancels the request.
  if (isLeaving(server) && leader === undefined) return { server, kind: "start", problem: "stuck leaving the cluster" };
  if (
    isInconsistent(server) ||
    (has("storage-inconsistent") && leader?.view.seen.storage?.ok === true && leader.view.seen.storage.value.ok)
  )
    return { server, kind: "rejoin", problem: "cannot apply Raft log entries" };
  if (has("leader-while-joining", "stuck-candidate") && !has("slow-disk") && file?.format === "clustered")
    return { server, kind: "start", problem: "stuck" };
  return cutOff(situation, server) ?? { server, kind: "healthy" };
}

/** After a failed write, a server may acknowledge nothing more, even when its disk has room again. */
export function hasFailed(situation: Situation, server: Server): boolean {
  const { status, isUnknownCluster } = server.view;
  // After some failed writes it closes the database, and the process runs on.
  if (status === undefined) return isUnknownCluster;
  if (status.state === "failed") return true;
  // A gap in its file shows that it has written again, so an election may need its vote.
  const isMissed = situation.leader === undefined ? server.flaw === undefined : cutOff(situation, server) !== undefined;
  return missesWrites(situation, server) || (isMissed && hasFinding(situation, server, "write-errors"));
}

/** Its log and the leader agree that it has lost entries. Its next write leaves a gap in its file. */
function missesWrites({ judged, leader }: Situation, { name }: Server): boolean {
  const isAgreed = ({ code, members, remedy }: Finding): boolean =>
    code === "write-errors" && members.includes(name) && remedy.isDestructive;
  return leader !== undefined && judged.verdict.findings.some(isAgreed);
}

/** Returns the remedy for the error with which the connections of these servers fail, if that error is known. */
export function connectionRemedy({ judged }: Situation, servers: readonly Server[]): string | undefined {
  const own = judged.verdict.findings.filter(({ members }) => servers.some(({ name }) => members.includes(name)));
  return connectionCause(own)?.remedy.text;
}

function cutOff(situation: Situation, server: Server): MemberRepair | undefined {
  const { leader, listed, servers } = situation;
  const line = listed.find((other) => isListedAs(server, other));
  if (leader === undefined || line === undefined || server.view.status === undefined) return undefined;
  if (voterOf(situation, line)?.liveness !== "silent") return undefined;
  const others = namesOf(servers.filter((other) => other !== server));
  const remedy =
    connectionRemedy(situation, [server]) ??
    `check this member's disk, and the network and certificates between this member and ${others}`;
  return ask(
    server,
    "cut off from the leader",
    "CUT_OFF",
    remedy,
    "the server is running, but the leader is receiving no messages from it",
  );
}

/** A server that joins is never restarted: on 3.1.0 it may then refuse its own file. It has no data, so it can get a new one. */
function repairOfJoiner(situation: Situation, server: Server): MemberRepair {
  const { servers, judged, clusterId } = situation;
  const has = (...codes: readonly string[]): boolean => hasFinding(situation, server, ...codes);
  if (server.state !== "answers") return rejoinWithoutData(situation, server, "never finished joining");
  const isAdded = [...arrivalsOf(judged.view.voices).values()].some(({ short }) => server.id?.startsWith(short));
  const members = servers.filter((other) => isListed(situation, other));
  const asksMember = (server.view.status?.remotesForJoining ?? []).some(
    // A host name may stand for any address.
    (remote) => !/^\w+:[\d.[]/.test(remote) || members.some(({ address }) => isSameAddress(address, remote)),
  );
  const isMisled = !isAdded && (!asksMember || (server.clusterId ?? clusterId) !== clusterId);
  if (isMisled || (has("catchup-stuck") && !has("slow-disk")))
    return rejoinWithoutData(situation, server, "cannot join the cluster");
  const isCutOff = has("remotes-unreachable") || (!isAdded && missesLeader(situation, server));
  if (situation.leader !== undefined && isCutOff && !asksReturning(situation, server))
    return ask(
      server,
      "cannot join the cluster",
      "CUT_OFF",
      joinProtocolRemedy(server, members) ??
        connectionRemedy(situation, [server]) ??
        "check the network and certificates between this member and the others",
    );
  return { server, kind: "wait", problem: "joining" };
}

/**
 * Whether some links of a joining server are down, and none is known to lead to the leader, which alone can add it. Real servers
 * often call these links 0000, so the caller must also check that the leader is not adding the server.
 */
function missesLeader({ leader }: Situation, { view }: Server): boolean {
  const links = view.status?.connections ?? [];
  const working = links.filter(({ isConnected }) => isConnected);
  const reachesLeader = working.some(({ nickname }) => leader?.id?.startsWith(nickname));
  return working.length > 0 && working.length < links.length && !reachesLeader;
}

/** Whether a joining server asks a member that is down, and that this recovery brings back. */
function asksReturning(situation: Situation, { view }: Server): boolean {
  return situation.servers.some(
    (other) =>
      other.state !== "answers" &&
      view.status?.remotesForJoining?.some((remote) => isSameAddress(other.address, remote)) === true &&
      chooseRepair(situation, other).kind !== "needs-operator",
  );
}

/** A member without data joins, unless there are signs that the site file does not describe this cluster. */
function rejoinWithoutData(situation: Situation, server: Server, problem: string): MemberRepair {
  // The recovery removes an id that the operator has given up before any member joins.
  const strangers = strangersOf(situation)
    .filter((line) => isHeard(situation, line) || !isDeclaredStopped(situation.options.stopped, line.address))
    .map(({ address }) => address);
  if (server.address !== undefined && (strangers.length === 0 || lists(situation.listed, server.address)))
    return { server, kind: "rejoin", problem };
  if (strangers.length > 0 && isOneWorkload(situation.servers))
    return ask(server, problem, "ADDRESS", "it joins the cluster once the servers of former members have been removed");
  const hint = strangers.length === 0 ? "" : `The Raft configuration lists ${[...new Set(strangers)].join(", ")}`;
  const detail = `${problem}, and the site file gives this member no Raft address that the cluster knows`;
  return ask(
    server,
    problem,
    "ADDRESS",
    joinSentences(
      { text: "set the member's Raft address in the site file", needs: "site-file" },
      'If it is a relay, set "relay: true" instead',
      hint,
    ),
    detail,
  );
}

/** Returns whether the server is running and counts toward the quorum, even if it could not start again. */
export function isVoting(situation: Situation, { server, kind }: MemberRepair): boolean {
  return (
    kind !== "needs-operator" &&
    server.view.status !== undefined &&
    isListed(situation, server) &&
    !hasFailed(situation, server) &&
    (server.movedTo === undefined || isHeardByLeader(situation, server))
  );
}

/** A server at a new address cannot listen, but it can still connect to the others. */
function isHeardByLeader(situation: Situation, server: Server): boolean {
  const line = situation.listed.find((other) => isListedAs(server, other));
  return situation.leader !== undefined && line !== undefined && voterOf(situation, line)?.liveness === "live";
}
