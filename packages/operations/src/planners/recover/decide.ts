/** Decides for both databases together: the smallest change that brings all members back, and none that endangers the other. */
import {
  type DatabaseKey,
  majorityOf,
  type Observation,
  type Severity,
  type Site,
  weightOf,
  layoutOf,
} from "@ovnha/cluster/core";
import { withObservedMembers } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import type { Decision, Question } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { memberTimers, restoredTimerMs } from "../../survey/election-timer.ts";
import { CONVERT_TO_CLUSTER, whyNoCluster } from "../../survey/unclustered.ts";
import { unverifiedServers } from "../../survey/northbounds.ts";
import { namesOf, STANDALONE } from "../../survey/server.ts";
import { isHeard, isInconsistent, type Situation, situationsOf } from "../../survey/situation.ts";
import type { Evidence } from "../../survey/survey.ts";
import { AWAITED, isAwaited, type StageOptions } from "../northbound-first.ts";
import { askAboutUnlistedLeader, isVoting, keepCluster } from "./keep-cluster.ts";
import { guardOldRows, lostContent } from "./lost-content.ts";
import { chooseRepair } from "./member-repair.ts";
import { comparisonOf, mayRival } from "./other-clusters.ts";
import {
  avoidLeaderChecker,
  followsRebuild,
  isUnsafeToStart,
  keepsOtherNorthbound,
  unlessPodsRejected,
} from "./obstacles.ts";
import { fitPods } from "./pods.ts";
import { rebuildCluster } from "./rebuild-cluster.ts";
import { type MemberRepair, aboutMembers, manualRemedy, withoutRecover } from "./repair.ts";
import { leaveRetired } from "./retired.ts";

/** Returns a decision for each of OVN's databases that was observed, Northbound first. `only`: those that may be changed. */
export function decide(
  given: Site,
  observation: Observation,
  evidence: Evidence & StageOptions = {},
  only?: readonly DatabaseKey[],
): Decision[] {
  const site = withObservedMembers(given, observation);
  const all = decideDatabases(site, situationsOf(site, observation, evidence));
  const north = all.find(({ key }) => key === "nb");
  const isWaiting = isAwaited(evidence.hosts?.records);
  // The end of that wait needs both databases, because it resumes ovn-northd.
  const isChanged = (key: DatabaseKey): boolean => isWaiting || only?.includes(key) !== false;
  const isOpen =
    north?.isOpen === true || keepsOtherNorthbound(all) || (!isChanged("nb") && (north?.givenUp?.length ?? 0) > 0);
  const isRebuilt = isChanged("nb") && north?.rebuild !== undefined;
  // A confirmation is about the Northbound that the operator has seen, and not about one that this plan makes or starts.
  const isHeld = isWaiting
    ? evidence.resynchronized !== true || isRebuilt || north?.works === false
    : evidence.northboundFirst === true && isRebuilt;
  const decisions = all
    .filter(({ key }) => isChanged(key) || (key === "sb" && isHeld))
    .map((decision) => {
      if (decision.key === "nb")
        return !isChanged("sb") && needsBothRepaired(all) ? postponed(decision, [REPAIR_BOTH]) : decision;
      if (isOpen) return leftAlone(decision, isChanged("nb"));
      return isHeld ? held(decision) : decision;
    });
  return unlessPodsRejected(site, fitPods(site, decisions));
}

/** The verdict on an accidental cluster stays, because the next plan no longer sees the Northbound that was born with it. */
function held(decision: Decision): Decision {
  const { accidental = [] } = decision;
  return { ...leftAlone(decision, true), isHeld: true, accidental, questions: [AWAITED] };
}

/** ovn-northd derives Southbound from whichever Northbound it reaches, so a Southbound that comes back could be erased. */
function leftAlone(decision: Decision, isNorthAsked: boolean): Decision {
  const question: PlanFinding = {
    code: "SECOND_CLUSTER",
    text: "the repair must wait, because ovn-northd could connect to the wrong Northbound cluster and erase Southbound",
    remedy: isNorthAsked ? "resolve the Northbound problem first" : "run the command without --db",
  };
  // These do not depend on Northbound. Answering them now lets one recovery repair both databases.
  const aboutHosts = decision.questions.filter(({ flags }) => flags?.[0] === "--stopped");
  return postponed(decision, decision.problems.length === 0 ? decision.questions : [...aboutHosts, question]);
}

/** Returns the decision without any change to the database. */
function postponed(decision: Decision, questions: readonly Question[]): Decision {
  const { repair: _repair, rebuild: _rebuild, proved: _proved, givenUp: _givenUp, ...rest } = decision;
  return { ...rest, isOpen: true, accidental: [], losses: [], questions };
}

/**
 * Returns whether both databases have a second cluster that serves clients, while the real Southbound works. Each Southbound then has
 * an active ovn-northd. With only one Northbound left, the two would overwrite each other's `up` column of every port without end.
 */
function needsBothRepaired(decisions: readonly Decision[]): boolean {
  return (
    decisions.some(({ key, works }) => key === "sb" && works) &&
    decisions.every(({ givenUp = [] }) => givenUp.some(({ view }) => view.row?.connected === true))
  );
}

const REPAIR_BOTH: PlanFinding = {
  code: "SECOND_CLUSTER",
  text: "Southbound also has a second cluster. If only Northbound were repaired, ovn-northd would keep marking every port as down",
  remedy: "run the command without --db",
};

function decideDatabases(site: Site, situations: readonly Situation[]): Decision[] {
  const separate = situations.map((situation) => ({
    situation,
    own: decideDatabase(site, situation, isUnsafeToStart(site, situation)),
  }));
  const hasRebuild = separate.some(({ own }) => own.rebuild !== undefined);
  return separate.map(({ situation, own }) => {
    const decision = hasRebuild && followsRebuild(site, situation, own) ? decideDatabase(site, situation, true) : own;
    return withRestoredTimer(site, situation, decision);
  });
}

/** A cluster that is created from a backup gets the backup's election timer, and the plan's waits have to match it. */
function withRestoredTimer(site: Site, situation: Situation, decision: Decision): Decision {
  const source = decision.rebuild?.source;
  if (source === undefined || !("takenMs" in source)) return decision;
  const { options, accidental } = situation;
  const facts = { records: options.hosts?.records, timers: memberTimers(situation), accidental };
  return { ...decision, timerMs: restoredTimerMs(site, facts, source) ?? decision.timerMs };
}

function decideDatabase(site: Site, situation: Situation, mustRebuild: boolean): Decision {
  const { key, database, clusterId, servers, leader, timerMs } = situation;
  const works = leader !== undefined;
  const comparison = comparisonOf(situation);
  const decision = {
    key,
    database,
    clusterId,
    servers,
    works,
    timerMs,
    comparison,
    unverified: unverifiedServers(situation),
    problems: [],
    losses: [],
    questions: [],
  };
  const isPair = layoutOf(situation.judged.view).kind === "active-standby";
  if (!situation.isKnown && (isPair || servers.every(({ view }) => view.isStandalone))) {
    const text = `${whyNoCluster(situation.judged) ?? `${database} is not a cluster`}, so the recovery skips it`;
    const warnings = [
      { code: "NOT_CLUSTERED", text, remedy: CONVERT_TO_CLUSTER } as const,
      ...findingsOf(situation, "warning"),
    ];
    return { ...decision, ...criticalOf(situation), warnings };
  }
  if (clusterId === undefined && clustersOf(servers).size > 0)
    return {
      ...decision,
      isOpen: true,
      problems: [
        hasOnlyStandalone(situation)
          ? "the database is standalone, not a cluster"
          : "cannot determine which cluster holds your data",
      ],
      questions: [whichCluster(situation)],
    };
  const lost = works ? lostContent(situation) : [];
  const repairs = servers
    .map((server) => chooseRepair(situation, server))
    .map((repair) => leaveRetired(site, situation, repair))
    .map((repair) => guardOldRows(situation, lost, repair));
  const problems = [...(works ? [] : [outageOf(situation)]), ...problemsOf(repairs), ...crashesOf(situation, repairs)];
  const hasRival = repairs.some((repair) => mayRival(situation, repair));
  // A start of this cluster would give clients two databases to write to.
  if (!works && hasRival)
    return { ...decision, isOpen: true, problems, questions: repairs.flatMap(({ question }) => question ?? []) };
  const unlisted = askAboutUnlistedLeader(situation);
  if (unlisted !== undefined)
    return {
      ...decision,
      isOpen: repairs.some(({ isGivenUp }) => isGivenUp === true),
      problems: ["the leader is not a member of the site", ...problemsOf(repairs)],
      questions: [...repairs.flatMap(({ question }) => question ?? []), unlisted],
    };
  const isKept = !mustRebuild && canKeep(situation, repairs);
  const wanted = isKept ? keepCluster(situation, repairs) : rebuildCluster(situation, repairs);
  const chosen = avoidLeaderChecker(site, situation, wanted);
  const rows = situation.options.rows?.[key] ?? {};
  const empty = servers.filter(({ clusterId: id, file, isJoining }) =>
    id === undefined ? file === undefined || isJoining : id !== clusterId && rows[id] === 0,
  );
  const givenUp = repairs.filter(({ isGivenUp }) => isGivenUp === true).map(({ server }) => server);
  const comesBack = works || chosen.proved !== undefined;
  const isLost = givenUp.length > 0 || chosen.questions?.some(({ code }) => code === "NO_FILE") === true;
  const accidental = situation.accidental.filter(
    (id) => comesBack && givenUp.some((server) => server.clusterId === id),
  );
  const found = {
    ...decision,
    ...chosen,
    empty,
    givenUp: comesBack ? givenUp : [],
    superseded: repairs.filter(({ isSuperseded }) => isSuperseded).map(({ server }) => server),
    accidental,
    accidentalLosses: repairs
      .filter(({ server }) => accidental.includes(server.clusterId ?? ""))
      .flatMap(({ loss }) => loss ?? []),
    isOpen: hasRival || lost.length > 0 || (!comesBack && isLost),
    problems: [...problems, ...(chosen.problems ?? [])],
  };
  if (found.problems.length + found.questions.length + lost.length > 0)
    return { ...found, questions: [...found.questions, ...lost] };
  return { ...found, ...criticalOf(situation), warnings: findingsOf(situation, "warning") };
}

/** Whether a majority of the listed servers can commit writes with their own files, now or after a start. */
function canKeep(situation: Situation, repairs: readonly MemberRepair[]): boolean {
  const { leader, listed, servers } = situation;
  const needed = majorityOf(listed.length);
  // Such a leader refuses every write, and would send its own rows to a member that joins.
  const isBeyondRepair = listed.length - servers.filter(isInconsistent).length < needed;
  if (leader !== undefined) return !(isInconsistent(leader) && isBeyondRepair);
  const able = repairs.filter((repair) => repair.kind === "start" || isVoting(situation, repair));
  const onlyHeard = listed.filter(
    (line) =>
      isHeard(situation, line) &&
      !servers.some(({ view }) => view.status !== undefined && view.serverId?.startsWith(line.id)),
  );
  return able.length > 0 && able.length + onlyHeard.length >= needed;
}

function criticalOf(situation: Situation): Pick<Decision, "questions" | "clientOutages"> {
  return {
    questions: findingsOf(situation, "critical", (code) => code !== "client-port-silent"),
    clientOutages: findingsOf(situation, "critical", (code) => code === "client-port-silent"),
  };
}

/** What is wrong although all members are in, such as deleted rows or a slow disk. */
function findingsOf(
  { judged }: Situation,
  severity: Severity,
  isWanted: (code: string) => boolean = () => true,
): Question[] {
  return judged.verdict.findings
    .filter((finding) => weightOf(finding) === severity && isWanted(finding.code))
    .map((finding) => ({
      code: "NOT_HEALTHY",
      ...aboutMembers(finding.members, finding.title),
      remedy: manualRemedy(finding),
    }));
}

function outageOf({ key, servers, clusterId, options }: Situation): string {
  if (servers.some(({ state }) => state === "unknown")) return "no leader found";
  if (clusterId !== undefined && clustersOf(servers).has(clusterId)) return "no quorum";
  const isAside = options.setAside?.some(({ database, cid }) => database === key && cid === clusterId) === true;
  return isAside ? "database files were moved away" : "data lost";
}

/** Such as `m1, m2: no file`. */
function problemsOf(repairs: readonly MemberRepair[]): string[] {
  return [...new Set(repairs.flatMap(({ problem }) => problem ?? []))].map(
    (problem) =>
      `${namesOf(repairs.filter((repair) => repair.problem === problem).map(({ server }) => server))}: ${problem}`,
  );
}

/** The start is planned in spite of the log, because the log does not show whether the cause was removed since. */
function crashesOf({ judged }: Situation, repairs: readonly MemberRepair[]): string[] {
  const started = repairs.flatMap(({ kind, server }) => (kind === "start" ? server.name : []));
  const crashes = judged.verdict.findings.filter(
    ({ code, members: [member = ""] }) => ["server-crashed", "crash-loop"].includes(code) && started.includes(member),
  );
  if (crashes.length === 0) return [];
  const remedies = new Set(crashes.map(({ remedy }) => withoutRecover(remedy.text)));
  return [
    ...crashes.map(({ members, evidence }) => `${members.join(", ")}: ${evidence[0]?.text.replace(/^.*\|/, "")}`),
    `the server will crash again unless the cause has been fixed. ${[...remedies].join(" ")}`.replace(/\.\s*$/, ""),
  ];
}

function hasOnlyStandalone({ servers }: Situation): boolean {
  return [...clustersOf(servers).keys()].every((id) => id.startsWith(STANDALONE));
}

function whichCluster(situation: Situation): PlanFinding {
  const { servers, database } = situation;
  const clusters = [...clustersOf(servers)];
  const found = clusters.map(([id, own]) => (id.startsWith(STANDALONE) ? id : `${id} on ${namesOf(own)}`));
  return {
    code: "AMBIGUOUS",
    text: `ovnha cannot choose a cluster to keep. The members have these databases: ${found.join("; ")}`,
    remedy: hasOnlyStandalone(situation)
      ? `to stay standalone, start the server manually if it is down. Otherwise, ${CONVERT_TO_CLUSTER}`
      : `set expected.clusterIds.${database} in the site file to the ID of the cluster that holds your data`,
  };
}
