/** Chooses the smallest change that brings all members of both databases back, and that endangers neither. */
import type { Observation } from "@ovnha/cluster/core";
import { type DatabaseKey, majorityOf, type Site } from "@ovnha/cluster/internal/core";
import { withObservedMembers } from "@ovnha/cluster/internal";
import { type Decision, isRebuilt, isSavedFile, type Outcome } from "../../steps/decision.ts";
import type { Copy } from "../../survey/copies.ts";
import { memberTimers, restoredTimerMs } from "../../survey/election-timer.ts";
import { unverifiedServers } from "../../survey/northbounds.ts";
import { isHeard, isInconsistent, situationsOf } from "../../survey/situation.ts";
import type { Evidence } from "../../survey/survey.ts";
import type { StageOptions } from "../northbound-first.ts";
import { withAnswers } from "./answers.ts";
import { orderDatabases, unlessPodsRejected, unlessSelfManaged } from "./between-databases.ts";
import { fitDamagedPods, isStuckOnDamagedPods } from "./damaged-pods.ts";
import { copiesOf } from "./left-behind.ts";
import { lostByStandalone } from "./lost-content.ts";
import { diagnose, type Diagnosis, isUnclustered, isUnidentified, refuse } from "./diagnosis.ts";
import { withEmptyTimers } from "./empty-timer.ts";
import { keepCluster, runningVoters } from "./keep-cluster.ts";
import { isVoting } from "./member-repair.ts";
import { unpermittedCopies } from "../../survey/permission.ts";
import { fitPods } from "./pods.ts";
import { rebuildCluster } from "./rebuild-cluster.ts";
import { questionsOf } from "./repair.ts";
import { askWhichCluster, criticalFindings, reportOf } from "./report.ts";
import { chooseSource } from "./source.ts";
import { askAboutUnlistedLeader, findStaleIds } from "./stale-ids.ts";
import { askAboutCopy, withoutWipeClaims } from "./unpermitted.ts";

/** Returns a decision for each of OVN's databases that was observed, Northbound first. `only`: those that may be changed. */
export function decide(
  given: Site,
  observation: Observation,
  evidence: Evidence & StageOptions = {},
  only?: readonly DatabaseKey[],
): Decision[] {
  const site = withObservedMembers(given, observation);
  // 1. Identify the site's cluster.
  const situations = situationsOf(site, observation, evidence);
  // 2. Classify each member.
  const diagnoses = situations.map((situation) => diagnose(site, situation));
  // 3. Decide for each database, and check that the decision leaves nothing behind that it may not.
  const separate = withAnswers(
    diagnoses,
    withEmptyTimers(site, diagnoses, decideEach(site, diagnoses, observation.endedMs)),
  );
  // 4. Apply the rules between the databases.
  const ordered = orderDatabases(separate, evidence, only);
  return unlessSelfManaged(site, unlessPodsRejected(site, fitPods(site, fitDamagedPods(site, ordered, separate))));
}

/** Returns the outcome for one database on its own. The first condition that holds decides. */
function chooseOutcome(diagnosis: Diagnosis): Outcome {
  const { leader, repairs, hasSecondCluster } = diagnosis;
  const unlistedLeader = askAboutUnlistedLeader(diagnosis);

  if (isUnclustered(diagnosis))
    return { kind: "not-clustered", questions: [...criticalFindings(diagnosis), ...lostByStandalone(diagnosis)] };
  if (isUnidentified(diagnosis)) return { kind: "undecided", questions: [askWhichCluster(diagnosis)] };
  // Starting the site's cluster would give clients two databases to write to.
  if (leader === undefined && hasSecondCluster) return { kind: "undecided", questions: questionsOf(repairs) };
  if (unlistedLeader !== undefined) return refuse(diagnosis, [...questionsOf(repairs), unlistedLeader]);
  if (diagnosis.options.kept?.[diagnosis.key]?.source !== undefined) return rebuildCluster(diagnosis);
  if (isHealthy(diagnosis))
    return { kind: "healthy", voters: runningVoters(diagnosis), questions: criticalFindings(diagnosis) };
  // A restore that is past its commit point is finished, even if the old cluster still has most of its files.
  if (leader === undefined && chooseSource(diagnosis).restore !== undefined) return rebuildCluster(diagnosis);
  if (!canReachQuorum(diagnosis) || isUnsafeToStart(diagnosis)) return rebuildCluster(diagnosis);
  const outcome = keepCluster(diagnosis);
  // An answer can give up the file of a member without which there is no quorum.
  const isAnswered = diagnosis.options.kept?.[diagnosis.key] !== undefined;
  return isAnswered && leader === undefined && outcome.kind !== "repair" ? rebuildCluster(diagnosis) : outcome;
}

function isHealthy(diagnosis: Diagnosis): boolean {
  const { leader, repairs, lostRows } = diagnosis;
  if (leader === undefined || lostRows.length > 0 || repairs.some(({ kind }) => kind !== "healthy")) return false;
  const { removable, questions } = findStaleIds(diagnosis);
  return removable.length + questions.length === 0;
}

/** Returns whether a majority of the listed servers can commit writes with their own files, now or after a start. */
function canReachQuorum(diagnosis: Diagnosis): boolean {
  const { leader, listed, servers, repairs } = diagnosis;
  const needed = majorityOf(listed.length);
  // Such a leader refuses every write, and would send its own rows to a member that joins.
  const isBeyondRepair = listed.length - servers.filter(isInconsistent).length < needed;
  if (leader !== undefined) return !(isInconsistent(leader) && isBeyondRepair);
  const able = repairs.filter((repair) => repair.kind === "start" || isVoting(diagnosis, repair));
  const onlyHeard = listed.filter(
    (line) =>
      isHeard(diagnosis, line) &&
      !servers.some(({ view }) => view.status !== undefined && view.serverId?.startsWith(line.id)),
  );
  return able.length > 0 && able.length + onlyHeard.length >= needed;
}

/**
 * Returns whether a cluster without a leader lists too few servers for the leader checker. Starting it would elect a leader, whose
 * file would be deleted before another member can join. A rebuild is safe, because its files list all members from the start.
 */
function isUnsafeToStart({ leader, listed, leaderChecker }: Diagnosis): boolean {
  return leader === undefined && listed.length < (leaderChecker?.serversMin ?? 0);
}

/** Returns each database's own outcome, or a rebuild where the pods that both databases share prevent its repair. */
function chooseOutcomes(site: Site, diagnoses: readonly Diagnosis[]): { diagnosis: Diagnosis; outcome: Outcome }[] {
  const own = diagnoses.map((diagnosis) => ({
    diagnosis,
    decision: decisionOf(site, diagnosis, chooseOutcome(diagnosis)),
  }));
  const decisions = own.map(({ decision }) => decision);
  const stuck = decisions.filter((decision) => isStuckOnDamagedPods(site, decisions, decision));
  const rebuildsPods = site.platform !== undefined && (stuck.length > 0 || decisions.some(isRebuilt));
  return own.map(({ diagnosis, decision }) => {
    const needsRebuild = stuck.includes(decision) || (rebuildsPods && followsRebuild(diagnosis, decision.outcome));
    return { diagnosis, outcome: needsRebuild ? rebuildCluster(diagnosis) : decision.outcome };
  });
}

function decideEach(site: Site, diagnoses: readonly Diagnosis[], nowMs: number): Decision[] {
  const chosen = chooseOutcomes(site, diagnoses);
  // Northbound comes first, and a wipe that it shows also explains a refilled Southbound.
  let northbound: readonly Copy[] = [];
  const checked = chosen.map(({ diagnosis, outcome }) => {
    const copies = copiesOf(diagnosis, outcome, nowMs, diagnosis.key === "sb" ? northbound : undefined);
    northbound = copies.leftBehind;
    return { diagnosis, outcome, copies, unpermitted: unpermittedCopies(copies) };
  });
  return checked.map(({ diagnosis, outcome, copies, unpermitted }) => {
    // One answer settles every question about the site's data, so the outcome keeps them all.
    const others = outcome.questions.filter(({ rivals }) => rivals !== undefined);
    // Even a repair's test write would move a cluster that was rolled back further from the file with its lost writes.
    const isRolledBack = outcome.kind === "repair" && others.some(({ code }) => code !== "SECOND_CLUSTER");
    if (unpermitted.length === 0 && !isRolledBack) return decisionOf(site, diagnosis, outcome);
    const questions = [...others, ...unpermitted.map((copy) => askAboutCopy(diagnosis, copies, copy))];
    return decisionOf(site, withoutWipeClaims(diagnosis, unpermitted), { kind: "undecided", questions });
  });
}

/**
 * Returns whether a database without a leader should be rebuilt together with the other one, although it has enough files. Its
 * own repair is either refused, or would start the pod of a removed member. That member's outdated file of the other database
 * could then win an election, because Kube-OVN lets a member without a file rejoin under its old ID.
 */
function followsRebuild({ leader, listed, servers }: Diagnosis, { kind, questions }: Outcome): boolean {
  if (leader !== undefined || kind !== "repair") return false;
  return listed.length < servers.length || questions.some(({ code }) => code === "LEADER_CHECKER");
}

function decisionOf(site: Site, diagnosis: Diagnosis, outcome: Outcome): Decision {
  const { key, database, clusterId, servers, leader, hasSecondCluster, lostRows } = diagnosis;
  return {
    key,
    database,
    clusterId,
    servers,
    unverified: unverifiedServers(diagnosis),
    works: leader !== undefined,
    isContested: hasSecondCluster || lostRows.length > 0,
    timerMs: electionTimerAfter(site, diagnosis, outcome),
    outcome,
    report: reportOf(diagnosis, outcome),
  };
}

/** A cluster that is created from a backup gets the backup's election timer, and the plan's waits have to match it. */
function electionTimerAfter(site: Site, diagnosis: Diagnosis, outcome: Outcome): number {
  const { options, accidental, timerMs } = diagnosis;
  if (outcome.kind !== "rebuild" || !isSavedFile(outcome.source)) return timerMs;
  const facts = { records: options.hosts?.records, timers: memberTimers(diagnosis), accidental };
  return restoredTimerMs(site, facts, outcome.source) ?? timerMs;
}
