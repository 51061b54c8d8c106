/** Chooses the way out for one database: the smallest change that brings all members back. */
import { DATABASE_KEYS, majorityOf, type Observation, type Severity, type Site, weightOf } from "@ovnha/cluster/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { rebuildCluster } from "./rebuild-cluster.ts";
import { keepCluster, isVoting } from "./keep-cluster.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { type MemberRepair, chooseRepair } from "./member-repair.ts";
import { guardOldRows, lostContent } from "./lost-content.ts";
import { fitPods } from "./pods.ts";
import { namesOf, STANDALONE } from "../../survey/server.ts";
import { isHeard, type Situation, situationOf } from "../../survey/situation.ts";
import type { Decision, DecisionOptions } from "../../steps/decision.ts";

/** Returns the way out for each of OVN's databases that was observed. */
export function decide(site: Site, observation: Observation, options: DecisionOptions = {}): Decision[] {
  const decisions = DATABASE_KEYS.flatMap((key) => {
    const situation = situationOf(site, observation, key, options);
    return situation === undefined ? [] : [decideDatabase(situation)];
  });
  return fitPods(site, decisions);
}

function decideDatabase(situation: Situation): Decision {
  const { key, database, clusterId, servers, leader, listed, timerMs } = situation;
  const works = leader !== undefined;
  const decision = { key, database, clusterId, servers, works, timerMs, problems: [], losses: [], questions: [] };
  if (!situation.isKnown && servers.every(({ view }) => view.isStandalone)) return decision;
  if (clusterId === undefined && clustersOf(servers).size > 0)
    return { ...decision, problems: ["it is not known which cluster is yours"], questions: [whichCluster(situation)] };
  const lost = works ? lostContent(situation) : [];
  const repairs = servers.map((server) => chooseRepair(situation, server)).map((repair) => guardOldRows(lost, repair));
  const problems = [...(works ? [] : [outageOf(situation)]), ...problemsOf(repairs)];
  // A start of this cluster would give clients two databases to write to.
  if (!works && repairs.some(({ question }) => question?.code === "SECOND_CLUSTER"))
    return { ...decision, problems, questions: repairs.flatMap(({ question }) => question ?? []) };
  const able = repairs.filter((repair) => repair.kind === "start" || isVoting(situation, repair));
  const onlyHeard = listed.filter(
    (line) =>
      isHeard(situation, line) &&
      !servers.some(({ view }) => view.status !== undefined && view.serverId?.startsWith(line.id)),
  );
  const hasMajority = works || (able.length > 0 && able.length + onlyHeard.length >= majorityOf(listed.length));
  const chosen = hasMajority ? keepCluster(situation, repairs) : rebuildCluster(situation, repairs);
  const rows = situation.options.rows?.[key] ?? {};
  const empty = servers.filter(({ clusterId: id, file, isJoining }) =>
    id === undefined ? file === undefined || isJoining : id !== clusterId && rows[id] === 0,
  );
  const found = { ...decision, ...chosen, empty, problems: [...problems, ...(chosen.problems ?? [])] };
  if (found.problems.length + found.questions.length + lost.length > 0)
    return { ...found, questions: [...found.questions, ...lost] };
  return { ...found, questions: findingsOf(situation, "critical"), warnings: findingsOf(situation, "warning") };
}

/** What is wrong although all members are in, such as deleted rows or a slow disk. */
function findingsOf({ judged }: Situation, severity: Severity): PlanFinding[] {
  return judged.verdict.findings
    .filter((finding) => weightOf(finding) === severity)
    .map(({ members, title, remedy }) => ({
      code: "NOT_HEALTHY",
      text: members.length === 0 ? title : `${members.join(", ")}: ${title}`,
      remedy: remedy.text,
    }));
}

function outageOf({ servers, clusterId }: Situation): string {
  if (servers.some(({ state }) => state === "unknown")) return "no leader found";
  return clusterId !== undefined && clustersOf(servers).has(clusterId) ? "no quorum" : "content lost";
}

/** Such as `m1, m2: no file`. */
function problemsOf(repairs: readonly MemberRepair[]): string[] {
  return [...new Set(repairs.flatMap(({ problem }) => problem ?? []))].map(
    (problem) =>
      `${namesOf(repairs.filter((repair) => repair.problem === problem).map(({ server }) => server))}: ${problem}`,
  );
}

function whichCluster({ servers, database }: Situation): PlanFinding {
  const clusters = [...clustersOf(servers)];
  const found = clusters.map(([id, own]) => (id.startsWith(STANDALONE) ? id : `${id} on ${namesOf(own)}`));
  return {
    code: "AMBIGUOUS",
    text: `the members have these databases: ${found.join("; ")}`,
    remedy: clusters.every(([id]) => id.startsWith(STANDALONE))
      ? "start a standalone server by hand, or make a cluster from its file: ovnha restore FILE"
      : `write the id of yours as expected.clusterIds.${database} into the site file`,
  };
}
