/** Repairs a cluster in which a majority of the listed servers is running or can be started. The cluster keeps its ID. */
import { majorityOf } from "@ovnha/cluster/internal/core";
import type { Sentences } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import type { Outcome } from "../../steps/decision.ts";
import { isLeaving, isListedAs, isWhole, lastIndexOf, namesOf, newestFirst, type Server } from "../../survey/server.ts";
import { idsAt, type Situation, voterOf } from "../../survey/situation.ts";
import { type Diagnosis, refuse } from "./diagnosis.ts";
import { connectionRemedy, hasFailed, isVoting } from "./member-repair.ts";
import { askAboutNeededVoter, hasOnlyWrongAddress, REWRITE_FILES } from "./needed-voter.ts";
import { releaseConflict } from "./new-voter.ts";
import { guardNewerFile } from "./newer-file.ts";
import { chooseRejoins, limitRemovals } from "./rejoins.ts";
import { ask, type MemberRepair, questionsOf, serversOf } from "./repair.ts";
import { findStaleIds } from "./stale-ids.ts";
import { findUnreadEntries } from "./unread-entries.ts";

export function keepCluster(diagnosis: Diagnosis): Outcome {
  const { leader, listed } = diagnosis;
  // No member can join a cluster whose only server cannot listen.
  if (leader !== undefined && listed.length === 1 && hasOnlyWrongAddress(leader)) {
    const others = questionsOf(diagnosis.repairs).filter(({ code }) => code !== "CUT_OFF");
    // Stopping that server causes an outage, so whatever could block the rebuild is settled first.
    return refuse(diagnosis, others.length > 0 ? others : [askAboutNeededVoter(diagnosis, leader, false)]);
  }
  if (leader !== undefined) return repairMembers(diagnosis, checkRepairs(diagnosis, leader), []);
  return restoreQuorum(diagnosis);
}

/** Returns the members that count toward the quorum before anything is started. */
export function runningVoters(diagnosis: Diagnosis): Server[] {
  return diagnosis.repairs.filter((repair) => isVoting(diagnosis, repair)).map(({ server }) => server);
}

/** Plans an election that the newest log wins, or refuses if there can be no such election. */
function restoreQuorum(diagnosis: Diagnosis): Outcome {
  const { listed, clusterId, judged } = diagnosis;
  const running = runningVoters(diagnosis);
  const isMajorityRunning = running.length >= majorityOf(listed.length);
  // A running majority elects one of its own, whatever is started later.
  const [winner] = [...running, ...(isMajorityRunning ? [] : serversOf(diagnosis.repairs, "start"))].sort(newestFirst);
  if (winner === undefined) throw new Error("unreachable: a repair without a member");

  const repairs = checkRepairs(diagnosis, winner);
  const questions = questionsOf(repairs);
  const losesCommits = serversOf(repairs, "needs-operator").some(
    (server) => server.clusterId === clusterId && server.committed > lastIndexOf(winner),
  );
  if (losesCommits) return refuse(diagnosis, questions);

  // A running majority overwrites such entries whether or not anything is started. A leader that only its followers can reach
  // keeps committing, so a backup may be ahead of what they have reported.
  const hasHiddenLeader = running.length > 0 && ["yes", "presumed"].includes(judged.verdict.quorum.state);
  const unread = isMajorityRunning || hasHiddenLeader ? undefined : findUnreadEntries(diagnosis, winner);
  if (unread !== undefined && !unread.isAccepted) return refuse(diagnosis, [...questions, unread.question]);

  const starts = startsInOrder(repairs);
  const startFirst = startsBeforeElection(diagnosis, winner, starts);
  // Without another voter, waiting cannot lead to an election.
  if (startFirst.length === 0 && (judged.verdict.quorum.state === "no" || !mayMeet(diagnosis, running)))
    return refuse(diagnosis, [...questions, brokenLinks(diagnosis, running)]);
  if (starts.length === 0 && !isMajorityRunning) return refuse(diagnosis, questions);
  const outcome = repairMembers(diagnosis, repairs, startFirst);
  return unread === undefined ? outcome : { ...outcome, losses: [...outcome.losses, unread.loss] };
}

/** Plans the changes to a cluster that has a leader, or that gets one by starting `startFirst`. */
function repairMembers(
  diagnosis: Diagnosis,
  repairs: readonly MemberRepair[],
  startFirst: readonly Server[],
): Extract<Outcome, { readonly kind: "repair" }> {
  const starts = startsInOrder(repairs);
  const voters = [...new Set([...runningVoters(diagnosis), ...starts])];
  const stale = findStaleIds(diagnosis);
  const wanted = chooseRejoins(diagnosis, repairs, voters, stale.removable);
  const allowed = limitRemovals(diagnosis, stale.removable, wanted.rejoins);

  const partitioned = voters.filter((server) => !starts.includes(server) && hasBrokenLink(diagnosis, server));
  const skipped = wanted.rejoins.filter((rejoin) => !allowed.rejoins.includes(rejoin)).map(({ server }) => server);
  const expected = new Set([
    ...voters.filter((server) => !partitioned.includes(server)),
    ...wanted.rejoins.map(({ server }) => server),
    ...serversOf(repairs, "wait"),
  ]);
  // If every voter has a broken link, the plan verifies all of them instead of none.
  const connected = (expected.size > 0 ? [...expected] : voters).filter((server) => !skipped.includes(server));
  return {
    kind: "repair",
    startFirst,
    startLater: starts.filter((server) => !startFirst.includes(server)),
    staleIds: allowed.staleIds,
    rejoins: allowed.rejoins,
    voters,
    connected: connected.map(({ name }) => name),
    discard: diagnosis.discard,
    losses: [...new Set(repairs.flatMap(({ loss }) => loss ?? []))],
    questions: [
      ...allowed.questions,
      ...questionsOf(repairs),
      ...(partitioned.length > 0 ? [brokenLinks(diagnosis, partitioned)] : []),
      ...stale.questions,
      ...wanted.questions,
      ...diagnosis.lostRows,
    ],
  };
}

/** Returns the members' repairs, with a question in place of each that is unsafe if the cluster continues with the leader's log. */
function checkRepairs(diagnosis: Diagnosis, leader: Server): MemberRepair[] {
  return diagnosis.repairs
    .map((repair) =>
      repair.server.state === "answers" ? repair : guardNewerFile(diagnosis, repair, lastIndexOf(leader)),
    )
    .map((repair) => guardIds(diagnosis, repair))
    .map((repair) => guardVersion(diagnosis, repair));
}

function guardIds(situation: Situation, repair: MemberRepair): MemberRepair {
  if (repair.kind !== "rejoin" || idsAt(situation, repair.server).every(isWhole)) return repair;
  const remedy: Sentences = [
    {
      text: "configure access to a member's database file in the site file, so that ovnha can read the full ID.",
      needs: "site-file",
    },
    "If no member has a file, replace the cluster.",
    REWRITE_FILES,
  ];
  return ask(
    repair.server,
    "old server ID cannot be removed (only its first four digits are known)",
    "FULL_ID_UNKNOWN",
    remedy,
  );
}

/** Starting a newer version can crash the older members. Without a leader, the start is allowed, because there is no service to lose. */
function guardVersion(situation: Situation, repair: MemberRepair): MemberRepair {
  const isStart = repair.kind === "start" && situation.leader !== undefined;
  if (!isStart && repair.kind !== "rejoin") return repair;
  const question = releaseConflict(situation, repair.server, isStart);
  return question === undefined ? repair : { ...repair, kind: "needs-operator", question };
}

/** Returns the servers to start, the newest log first. A member that is leaving must be restarted before any start brings a leader. */
function startsInOrder(repairs: readonly MemberRepair[]): Server[] {
  return serversOf(repairs, "start").sort((a, b) => Number(isLeaving(b)) - Number(isLeaving(a)) || newestFirst(a, b));
}

/**
 * Returns the servers to start before the election. Those with older logs than the winner's stay fewer than a majority. If a disk
 * was rolled back, they could otherwise elect each other and overwrite acknowledged entries.
 */
function startsBeforeElection(diagnosis: Diagnosis, winner: Server, starts: readonly Server[]): Server[] {
  const running = runningVoters(diagnosis);
  // A leader that is cut off goes on appending entries. They were never acknowledged, and the others cannot wait for them.
  const isCutOff = running.includes(winner) && hasBrokenLink(diagnosis, winner);
  const isOlder = (server: Server): boolean =>
    isCutOff ? server.log.index < winner.committed : newestFirst(winner, server) < 0;
  const olderAllowed = Math.max(0, majorityOf(diagnosis.listed.length) - 1 - running.filter(isOlder).length);
  const delayed = starts.filter((server) => isOlder(server) && !running.includes(server)).slice(olderAllowed);
  return starts.filter((server) => !delayed.includes(server));
}

/** Returns whether another member of a leaderless cluster cannot hear this one. Either side of the link may get the majority. */
function hasBrokenLink(situation: Situation, server: Server): boolean {
  const line = situation.listed.find((other) => isListedAs(server, other));
  if (situation.leader !== undefined || line === undefined) return false;
  const silentTo = voterOf(situation, line)?.silentTo ?? [];
  return situation.servers.some((other) => silentTo.includes(other.name) && !hasFailed(situation, other));
}

/**
 * Returns whether one of the running voters may have links to a majority of the listed servers. The quorum's state does not tell,
 * because it also counts on servers that cannot lead: a joining one, or one whose removal is already in the newest log.
 */
function mayMeet(situation: Situation, running: readonly Server[]): boolean {
  const { listed } = situation;
  const isSilentTo = (server: Server, { name }: Server): boolean =>
    listed.some((line) => isListedAs(server, line) && voterOf(situation, line)?.silentTo.includes(name));
  const ghosts = listed.filter((line) => voterOf(situation, line)?.isGhost);
  return running.some((candidate) => {
    const apart = running.filter((other) => isSilentTo(other, candidate) && isSilentTo(candidate, other));
    return !candidate.isJoining && listed.length - ghosts.length - apart.length >= majorityOf(listed.length);
  });
}

function brokenLinks(situation: Situation, servers: readonly Server[]): PlanFinding {
  return {
    code: "CUT_OFF",
    text: `${namesOf(servers)}: running, but some Raft connections between the members are down`,
    remedy: connectionRemedy(situation, servers) ?? "check the network and the certificates between the members",
  };
}
