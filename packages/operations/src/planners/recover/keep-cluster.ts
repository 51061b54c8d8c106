/** The way out while a majority of the listed servers runs or can be started: the cluster keeps its id. */
import { hostOf, majorityOf } from "@ovnha/cluster/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { commandText } from "../../plan/text.ts";
import { connectionRemedy, hasFailed } from "./member-repair.ts";
import { ask, type MemberRepair } from "./repair.ts";
import { askAboutNeededVoter, hasOnlyWrongAddress } from "./needed-voter.ts";
import { isRiskyToGrow, releaseConflict } from "./new-voter.ts";
import { guardNewerFile } from "./newer-file.ts";
import { isLeaving, isListedAs, isWhole, type Listed, namesOf, newestFirst, type Server } from "../../survey/server.ts";
import { idsAt, isHeard, isListed, type Situation, strangersOf, voterOf } from "../../survey/situation.ts";
import { isOneWorkload } from "../../survey/clusters.ts";
import { isDeclaredStopped } from "../../survey/stopped.ts";
import type { Renewal, Decision } from "../../steps/decision.ts";

/** Whether the server runs and counts for the majority, even if it could not start again. */
export function isVoting(situation: Situation, { server, kind }: MemberRepair): boolean {
  return (
    kind !== "person" &&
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

export function keepCluster(situation: Situation, given: readonly MemberRepair[]): Partial<Decision> {
  const { leader, listed, judged } = situation;
  const needed = majorityOf(listed.length);
  // No member can join a cluster whose only server cannot listen.
  if (leader !== undefined && listed.length === 1 && hasOnlyWrongAddress(leader)) {
    const others = given.flatMap(({ question }) => question ?? []).filter(({ code }) => code !== "CUT_OFF");
    // The stop causes an outage, so whatever could block the rebuild is settled first.
    return { questions: others.length > 0 ? others : [askAboutNeededVoter(situation, leader, false)] };
  }
  const running = given.filter((repair) => isVoting(situation, repair)).map(({ server }) => server);
  // A majority that runs elects one of its own, whatever is started later.
  const candidates = running.length >= needed ? running : [...running, ...serversOf(given, "start")];
  const best = leader ?? [...candidates].sort(newestFirst)[0];
  if (best === undefined) throw new Error("unreachable: a repair without a member");
  const lastIndex = Math.max(best.log.index, (best.view.status?.log?.end ?? 0) - 1);
  const repairs = given
    .map((repair) => (repair.server.state === "answers" ? repair : guardNewerFile(situation, repair, lastIndex)))
    .map((repair) => guardRelease(situation, guardIds(situation, repair)));
  const questions = repairs.flatMap(({ question }) => question ?? []);
  // A member that is leaving must be restarted before any start brings a leader.
  const starts = serversOf(repairs, "start").sort(
    (a, b) => Number(isLeaving(b)) - Number(isLeaving(a)) || newestFirst(a, b),
  );
  // A leader that is cut off goes on appending entries. They were never acknowledged, and the others cannot wait for them.
  const isOlder = (server: Server): boolean =>
    running.includes(best) && isMissed(situation, best)
      ? server.log.index < best.committed
      : newestFirst(best, server) < 0;
  const first = leader === undefined ? electorsOf(isOlder, running, starts, needed) : [];
  if (leader === undefined) {
    const hidden = repairs.some(({ kind, server }) => kind === "person" && hasNewerLog(situation, server, lastIndex));
    if (hidden) return { questions };
    // Without another voter, waiting cannot bring an election about.
    if (first.length === 0 && judged.verdict.quorum.state === "no")
      return { questions: [...questions, brokenLinks(situation, running)] };
    if (starts.length === 0 && running.length < needed) return { questions };
  }
  const voters = [...new Set([...running, ...starts])];
  const { ghosts, unconfirmed } = ghostsOf(situation, repairs);
  const { renewals, refused } = renewalsOf(situation, repairs, voters, ghosts);
  const sure = voters.filter((server) => starts.includes(server) || !isMissed(situation, server));
  const missed = voters.filter((server) => !sure.includes(server));
  if (missed.length > 0) questions.push(brokenLinks(situation, missed));
  const proved = [...sure, ...renewals.map(({ server }) => server), ...serversOf(repairs, "wait")];
  return {
    problems:
      ghosts.length === 0
        ? []
        : [`stale server ${ghosts.length === 1 ? "ID" : "IDs"}: ${ghosts.map(({ id }) => id.slice(0, 4)).join(", ")}`],
    repair: { first, later: starts.filter((server) => !first.includes(server)), ghosts, renewals, voters },
    proved: [...new Set((proved.length > 0 ? proved : voters).map(({ name }) => name))],
    losses: [...new Set(repairs.flatMap(({ loss }) => loss ?? []))],
    questions: [...questions, ...unconfirmed, ...refused],
  };
}

function guardIds(situation: Situation, repair: MemberRepair): MemberRepair {
  if (repair.kind !== "renew" || idsAt(situation, repair.server).every(isWhole)) return repair;
  const remedy =
    "configure access to a member's database file in the site file, so that ovnha can read the full ID. " +
    "If no member has a file, take a backup and restore it";
  return ask(
    repair.server,
    "old server ID cannot be removed (only its first four digits are known)",
    "FULL_ID_UNKNOWN",
    remedy,
  );
}

/** A start can end the older members. Without a leader it is planned all the same, because there is no service to lose. */
function guardRelease(situation: Situation, repair: MemberRepair): MemberRepair {
  const isStart = repair.kind === "start" && situation.leader !== undefined;
  const question = isStart || repair.kind === "renew" ? releaseConflict(situation, repair.server, isStart) : undefined;
  return question === undefined ? repair : { ...repair, kind: "person", question };
}

function serversOf(repairs: readonly MemberRepair[], kind: MemberRepair["kind"]): Server[] {
  return repairs.filter((repair) => repair.kind === kind).map(({ server }) => server);
}

function hasNewerLog({ clusterId }: Situation, server: Server, lastIndex: number): boolean {
  return server.clusterId === clusterId && server.committed > lastIndex;
}

/** Without a leader, it is not known on which side of a broken link the majority will be. */
function isMissed(situation: Situation, server: Server): boolean {
  const line = situation.listed.find((other) => isListedAs(server, other));
  if (situation.leader !== undefined || line === undefined) return false;
  const silentTo = voterOf(situation, line)?.silentTo ?? [];
  return situation.servers.some((other) => silentTo.includes(other.name) && !hasFailed(situation, other));
}

/**
 * The members to start before the election. Those with older logs stay fewer than a majority: if a disk went back in time,
 * they could otherwise elect each other and overwrite acknowledged entries.
 */
function electorsOf(
  isOlder: (server: Server) => boolean,
  running: readonly Server[],
  starts: readonly Server[],
  needed: number,
): Server[] {
  const room = Math.max(0, needed - 1 - running.filter(isOlder).length);
  const held = starts.filter((server) => isOlder(server) && !running.includes(server)).slice(room);
  return starts.filter((server) => !held.includes(server));
}

function brokenLinks(situation: Situation, servers: readonly Server[]): PlanFinding {
  return {
    code: "CUT_OFF",
    text: `${namesOf(servers)}: running, but some Raft connections between the members are down`,
    remedy: connectionRemedy(situation, servers) ?? "check the network and the certificates between the members",
  };
}

/** An id is a ghost if the machine with its address has another id. About other addresses only the operator knows. */
function ghostsOf(
  situation: Situation,
  repairs: readonly MemberRepair[],
): { ghosts: Listed[]; unconfirmed: PlanFinding[] } {
  const replaced = repairs
    .filter(({ kind, server }) => kind === "wait" || isListed(situation, server))
    .flatMap(({ server }) => idsAt(situation, server).filter((line) => !isListedAs(server, line)));
  const isSilent = (line: Listed): boolean => !isHeard(situation, line);
  const strangers = strangersOf(situation).filter(isSilent);
  const isConfirmed = ({ address }: Listed): boolean => isDeclaredStopped(situation.options.stopped, address);
  const all = [...new Set([...replaced.filter(isSilent), ...strangers.filter(isConfirmed)])];
  const partial = all
    .filter((line) => !isWhole(line))
    .map(
      ({ id }): PlanFinding => ({
        code: "FULL_ID_UNKNOWN",
        text: `stale server ID ${id} cannot be removed, because only its first four digits are known`,
        remedy: "configure access to a member's database file in the site file, so that ovnha can read the full ID",
      }),
    );
  return {
    ghosts: all.filter(isWhole),
    unconfirmed: [
      ...strangers.filter((line) => !isConfirmed(line)).map((line) => askAboutStranger(situation, line)),
      ...partial,
    ],
  };
}

export function askAboutStranger({ servers }: Situation, { id, address }: Listed): PlanFinding {
  if (isOneWorkload(servers)) {
    const host = hostOf(address) ?? address;
    return {
      code: "ADDRESS",
      text: `the Raft configuration still lists a server at ${host}, which is no longer a member of the site`,
      remedy: `that node may have the newest data. Add --stopped ${host} only if it is powered off or deleted, and will not return`,
      flags: ["--stopped", host],
    };
  }
  return {
    code: "ADDRESS",
    text:
      `the Raft configuration lists server ${id.slice(0, 4)} at ${address}, ` +
      "but no member in the site file has that address",
    remedy:
      "add that host to the site file. If the host is permanently gone, " +
      `run the command with --stopped ${address} instead`,
    flags: ["--stopped", address],
  };
}

/** A leader that the site file omits cannot be queried, so no repair could be carried out or verified. */
export function askAboutUnlistedLeader(situation: Situation): PlanFinding | undefined {
  const { leader } = situation.judged.verdict;
  if (situation.leader !== undefined || isOneWorkload(situation.servers)) return undefined;
  const line = strangersOf(situation).find(({ id }) => leader?.short !== undefined && id.startsWith(leader.short));
  if (line === undefined || !isHeard(situation, line)) return undefined;
  return {
    code: "ADDRESS",
    text: `the cluster's leader is at ${line.address}, but no member in the site file has that address`,
    remedy: "add that host to the site file, or correct the address of the member that it should be",
  };
}

/** Members that do not vote come first. A member that votes is stopped only if the others are a majority by then. */
function renewalsOf(
  situation: Situation,
  repairs: readonly MemberRepair[],
  voters: readonly Server[],
  ghosts: readonly Listed[],
): { renewals: Renewal[]; refused: PlanFinding[] } {
  const [live, size] = [voters.length, situation.listed.length - ghosts.length];
  // A member with a full disk keeps the leader in office, but it cannot commit a change of the members.
  const hasFullDisk = repairs.some(({ question }) => question?.code === "SPACE");
  if (hasFullDisk && live < majorityOf(size)) return { renewals: [], refused: [] };
  const all = repairs
    .filter(({ kind }) => kind === "renew")
    .map((repair): Renewal => {
      const { server } = repair;
      const { id, address, isJoining, state } = server;
      const ids = idsAt(situation, server);
      // It may be added in the moment before it is stopped.
      const mayArrive = isJoining && state !== "stopped" && !isListed(situation, server);
      const own = mayArrive && id !== undefined && address !== undefined ? [{ id, address }] : [];
      return { server, ids: [...ids, ...own], isVoting: isVoting(situation, repair) };
    });
  const { idle, waiting } = besideTheDead(
    situation,
    all.filter((renewal) => !renewal.isVoting),
    voters,
    ghosts,
  );
  const voting = all.filter((renewal) => renewal.isVoting);
  const sizeThen = idle.reduce((sum, { server }) => sum + 1 - idsAt(situation, server).length, size);
  if (live + idle.length - 1 >= majorityOf(sizeThen)) return { renewals: [...idle, ...voting], refused: waiting };
  const hasAbsentMembers = live + idle.length < Math.max(sizeThen, situation.servers.length);
  const needed = voting.map(({ server }) => askAboutNeededVoter(situation, server, hasAbsentMembers));
  return { renewals: idle, refused: [...waiting, ...needed] };
}

/** Members that take the place of their own old ids come first. The others enlarge the cluster, which a dead voter can forbid. */
function besideTheDead(
  situation: Situation,
  renewals: readonly Renewal[],
  voters: readonly Server[],
  ghosts: readonly Listed[],
): { idle: Renewal[]; waiting: PlanFinding[] } {
  const returning = renewals.filter(({ server }) => idsAt(situation, server).length > 0);
  const added = renewals.filter((renewal) => !returning.includes(renewal));
  const removed = [...ghosts, ...returning.flatMap(({ ids }) => ids)];
  const kept = situation.listed.filter((line) => !removed.includes(line));
  const dead = kept.filter((line) => !isHeard(situation, line) && !voters.some((voter) => isListedAs(voter, line)));
  const size = kept.length + returning.length;
  const first = added.findIndex((_renewal, index) => isRiskyToGrow(size + index - dead.length, size + index));
  const waiting = first === -1 ? [] : added.splice(first);
  const address = dead[0]?.address ?? "";
  const detail =
    `cannot join safely while the server at ${address} is down, ` +
    "because a failed join would still count toward the quorum";
  const remedy =
    "first bring back the server that is down. If it is permanently gone, remove it: " +
    `\`${commandText(["ovnha", "kick", situation.key, address])}\``;
  return {
    idle: [...returning, ...added],
    waiting: waiting.flatMap(({ server }) => ask(server, detail, "QUORUM_AFTER", remedy).question ?? []),
  };
}
