/** What each member needs, judged alone. `choose.ts` decides what the cluster can afford. */
import { arrivalsOf, type Finding, folderOf, majorityOf } from "@ovnha/cluster/core";
import type { PlanCode, PlanFinding } from "../../plan/plan.ts";
import { ROOM_BYTES } from "../../steps/servers.ts";
import { judgeOther, lists } from "../../survey/clusters.ts";
import { isListedAs, isSameAddress, namesOf, ownerOf, type Server, STANDALONE } from "../../survey/server.ts";
import { hasFinding, idsAt, isHeard, isListed, type Situation, strangersOf, voterOf } from "../../survey/situation.ts";

export interface MemberRepair {
  readonly server: Server;
  /** `start` also stands for a restart. `renew`: a new file and a new id. `wait`: it is joining. */
  readonly kind: "nothing" | "start" | "renew" | "wait" | "person";
  /** In a few words. */
  readonly problem?: string;
  readonly question?: PlanFinding;
  readonly loss?: string;
}

export function chooseRepair(situation: Situation, server: Server): MemberRepair {
  const repair = findContradiction(situation, server) ?? repairByIdentity(situation, server);
  const isDoubtful = repair.question !== undefined && repair.question.code !== "CUT_OFF";
  const isFull = (server.disk?.freeBytes ?? ROOM_BYTES) < ROOM_BYTES;
  if (isDoubtful || !isFull) return repair;
  const folder = folderOf(server.member.databases[situation.key].file);
  return ask(server, "disk full", "SPACE", `free space in ${folder}, and do not restart its server before that`);
}

export function ask(
  server: Server,
  problem: string,
  code: PlanCode,
  remedy: string,
  detail: string = problem,
): MemberRepair {
  return { server, kind: "person", problem, question: { code, text: `${server.name}: ${detail}`, remedy } };
}

/** Nothing is done to a member about which the observations are incomplete or contradict each other. */
function findContradiction(situation: Situation, server: Server): MemberRepair | undefined {
  const { key, database, servers } = situation;
  const { name, state, disk, file, view, member } = server;
  if (file?.database !== undefined && file.database !== database)
    return ask(server, `file of ${file.database}`, "FILE_MISMATCH", "correct the paths of nb and sb in the site file");
  const twin = isSameAddress(member.addresses[key], view.address ?? file?.address)
    ? undefined
    : (ownerOf(server, servers, key) ??
      servers.find((other) => other !== server && other.id !== undefined && other.id === server.id));
  if (twin !== undefined) {
    const remedy = `check both hosts and addresses in the site file; only if they are right, ${member.databases[key].file} on ${name} is a copy: move it away`;
    return ask(server, `has the identity of ${twin.name}`, "AMBIGUOUS", remedy);
  }
  if (state === "unknown") {
    const reason = [view.seen.disk, view.seen.status].flatMap((answer) => (answer?.ok === false ? [answer.error] : []));
    const detail = `it is not known whether its server runs (${reason[0]?.message ?? "no access to its host"})`;
    const remedy = "bring the host back, or correct its ssh or pod entry and its paths in the site file";
    return ask(server, "cannot be reached", "MEMBER_UNREACHABLE", remedy, detail);
  }
  if (state !== "answers" && idsAt(situation, server).some((line) => isHeard(situation, line)))
    return ask(
      server,
      "no answer, but other members hear it",
      "NOT_SILENT",
      "wait for one election timer; if that does not help, correct its paths in the site file",
    );
  if (situation.leader === undefined && state === "hung" && disk?.isOpenFile === false) {
    const remedy = "copy the deleted file from /proc/PID/fd/ of that server back to its place, then kill the server";
    return ask(server, "only its hung server still has its file open", "NO_FILE", remedy);
  }
  if (disk !== undefined && file === undefined && disk.freeBytes === undefined) {
    const folder = folderOf(member.databases[key].file);
    const remedy = `mount the disk of ${folder}; if the data is lost, create the folder with its old owner`;
    return ask(server, "no database folder", "FOLDER", remedy);
  }
  return undefined;
}

function repairByIdentity(situation: Situation, server: Server): MemberRepair {
  const { clusterId, isJoining, flaw, state } = server;
  const isMember = isListed(situation, server);
  if (isJoining && !(isMember && state === "answers")) return repairOfJoiner(situation, server);
  if (clusterId === undefined) return renewWithoutData(situation, server, flaw ?? "not in the cluster");
  if (clusterId !== situation.clusterId) return repairOfOutsider(situation, server, clusterId);
  if (isMember && hasFailed(situation, server))
    return {
      server,
      kind: flaw === undefined && !missesWrites(situation, server) ? "start" : "renew",
      problem: "failed to write",
    };
  // A new server could not join through a broken link.
  if (flaw !== undefined) return cutOff(situation, server) ?? { server, kind: "renew", problem: flaw };
  if (isMember) return repairOfMember(situation, server);
  // The members answer at different moments, and this one may have joined in between.
  if (server.view.row?.connected === true && !hasFinding(situation, server, "removed-while-down", "not-a-member"))
    return { server, kind: "wait", problem: "not listed" };
  return { server, kind: "renew", problem: "removed from the cluster" };
}

function repairOfMember(situation: Situation, server: Server): MemberRepair {
  const { leader } = situation;
  const { state, view, file } = server;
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
    return { server, kind: "renew", problem: "old file" };
  if (state !== "answers") return { server, kind: "start", problem: state === "hung" ? "hung" : "down" };
  // Before 3.6 it starts no election, and it leaves as soon as there is a leader. A restart cancels the request.
  if (view.status?.state === "leaving cluster" && leader === undefined)
    return { server, kind: "start", problem: "cannot leave" };
  if (has("storage-inconsistent") && leader?.view.seen.storage?.ok === true && leader.view.seen.storage.value.ok)
    return { server, kind: "renew", problem: "cannot apply entries" };
  if (has("leader-while-joining", "stuck-candidate") && !has("slow-disk") && file?.format === "clustered")
    return { server, kind: "start", problem: "stuck" };
  return cutOff(situation, server) ?? { server, kind: "nothing" };
}

/** After a failed write, a server may acknowledge nothing more, even when its disk has room again. */
export function hasFailed(situation: Situation, server: Server): boolean {
  const { status } = server.view;
  if (status === undefined || status.state === "failed") return status !== undefined;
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

function cutOff(situation: Situation, server: Server): MemberRepair | undefined {
  const { leader, listed, servers } = situation;
  const line = listed.find((other) => isListedAs(server, other));
  if (leader === undefined || line === undefined || server.view.status === undefined) return undefined;
  if (voterOf(situation, line)?.liveness !== "silent") return undefined;
  const others = namesOf(servers.filter((other) => other !== server));
  const remedy = `check its disk, and the network and certificates between it and ${others}`;
  return ask(server, "cut off", "CUT_OFF", remedy, "its server runs, but the leader does not hear it");
}

/** A server that joins is never restarted: on 3.1.0 it may then refuse its own file. It has no data, so it can get a new one. */
function repairOfJoiner(situation: Situation, server: Server): MemberRepair {
  const { servers, judged, clusterId } = situation;
  const has = (...codes: readonly string[]): boolean => hasFinding(situation, server, ...codes);
  if (server.state !== "answers") return renewWithoutData(situation, server, "only a join file");
  const isAdded = [...arrivalsOf(judged.view.voices).values()].some(({ short }) => server.id?.startsWith(short));
  const members = servers.filter((other) => isListed(situation, other));
  const asksMember = (server.view.status?.remotesForJoining ?? []).some(
    // A host name may stand for any address.
    (remote) => !/^\w+:[\d.[]/.test(remote) || members.some(({ address }) => isSameAddress(address, remote)),
  );
  const isMisled = !isAdded && (!asksMember || (server.clusterId ?? clusterId) !== clusterId);
  if (isMisled || (has("catchup-stuck") && !has("slow-disk")))
    return renewWithoutData(situation, server, "cannot join");
  if (situation.leader !== undefined && has("remotes-unreachable") && !asksReturning(situation, server))
    return ask(server, "cannot join", "CUT_OFF", "check the network and certificates between it and the members");
  return { server, kind: "wait", problem: "joining" };
}

/** Whether a joining server asks a member that is down, and that this recovery brings back. */
function asksReturning(situation: Situation, { view }: Server): boolean {
  return situation.servers.some(
    (other) =>
      other.state !== "answers" &&
      view.status?.remotesForJoining?.some((remote) => isSameAddress(other.address, remote)) === true &&
      chooseRepair(situation, other).kind !== "person",
  );
}

/** A member without data joins, unless there are signs that the site file does not describe this cluster. */
function renewWithoutData(situation: Situation, server: Server, problem: string): MemberRepair {
  // The recovery removes an id that the operator has given up before any member joins.
  const strangers = strangersOf(situation)
    .filter((line) => isHeard(situation, line) || situation.options.stopped?.includes(line.address) !== true)
    .map(({ address }) => address);
  if (server.address !== undefined && (strangers.length === 0 || lists(situation.listed, server.address)))
    return { server, kind: "renew", problem };
  const hint = strangers.length === 0 ? "" : `; the cluster lists ${[...new Set(strangers)].join(", ")}`;
  const detail = `${problem}, and the site file does not have a Raft address of this cluster for it`;
  return ask(server, problem, "ADDRESS", `give its address in the site file${hint}`, detail);
}

function repairOfOutsider(situation: Situation, server: Server, clusterId: string): MemberRepair {
  const { servers, listed, options, key, database } = situation;
  const rows = options.rows?.[key] ?? {};
  const kind = judgeOther(server, servers, listed, rows);
  const isStandalone = clusterId.startsWith(STANDALONE);
  const what = isStandalone ? "a standalone database" : `cluster ${clusterId}`;
  if (kind === "foreign") {
    const remedy = "remove it from the site file, or correct its entry";
    return ask(server, "another cluster", "NOT_THE_MEMBER", remedy, `it belongs to ${what}, not to this one`);
  }
  if (kind === "empty") return { server, kind: "renew", problem: "empty new database" };
  // Even a single file of a cluster that has ended can have the newest rows: what this machine remembers may be out of date.
  const content = `${rows[clusterId] ?? "the"} rows`;
  if (options.accept?.includes("SECOND_CLUSTER") === true)
    return { server, kind: "renew", problem: "second cluster", loss: `${content} of ${what}` };
  const keep = isStandalone
    ? "restore its file with ovnha restore"
    : `write that id as expected.clusterIds.${database} into the site file`;
  return ask(
    server,
    "second cluster",
    "SECOND_CLUSTER",
    `to keep those rows instead of the rows of cluster ${situation.clusterId}, ${keep}; to give them up, add --accept second-cluster`,
    `it has ${content} of ${what}, and two databases cannot be merged`,
  );
}
