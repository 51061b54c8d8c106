/** Builds the plans for repairs that keep the cluster. They consist of the steps of `ovnha recover`, with the same checks. */
import { objectionsOf } from "../survey/accepted-warnings.ts";
import { type NorthdPlan, planNorthd } from "../northd/plan.ts";
import { northdSituation } from "../northd/state.ts";
import { makePlan, type Plan } from "../plan/plan.ts";
import { clusterFields, missingCommands } from "../planners/recover/plan.ts";
import { repairContext, repairSteps } from "../planners/recover/steps.ts";
import { summarize } from "../planners/recover/summary.ts";
import { connectedAfter, type Decision } from "../steps/decision.ts";
import { handOverBlockers, handOverStep } from "../steps/hand-over.ts";
import { proofSteps } from "../steps/proof.ts";
import { expectedBy, judge } from "../survey/conditions.ts";
import type { KeeperContext } from "./context.ts";
import { northdToStart } from "./northd.ts";
import type { RepairPart } from "./repair-parts.ts";
import type { Candidate } from "./types.ts";

/** Returns a plan of the kind `keeper` with these steps. */
export function keeperPlan(
  { facts }: KeeperContext,
  decisions: readonly Decision[],
  title: string,
  { steps, blockers = [], warnings = [], fields }: Pick<NorthdPlan, "steps"> & Partial<NorthdPlan>,
): Plan {
  const plan = makePlan(facts.observation, {
    kind: "keeper",
    title,
    databases: decisions.map(({ database }) => database),
    ...clusterFields(decisions),
    ...fields,
    steps,
    blockers,
    warnings,
  });
  return { ...plan, id: facts.hosts.id, workFolder: facts.hosts.workFolder };
}

/** Adds the plan to one part of a recovery. The plan ends with a test write to each database that it changes. */
export function proposeRepair(context: KeeperContext, part: RepairPart): Candidate {
  const { site, facts } = context;
  const { decisions } = part;
  const situation = northdSituation(site, facts, decisions);
  const planContext = repairContext(site, facts.hosts, decisions);
  const changes = repairSteps(planContext, facts.hosts, decisions);
  const repair = planNorthd(planContext, situation, changes, { start: northdToStart(context, situation, decisions) });
  const { steps } = repair;
  const changed = decisions.filter(({ database }) =>
    steps.some(({ effects }) => effects?.some((one) => one.database === database && !one.type.endsWith("northd"))),
  );
  const members = Object.fromEntries(changed.map((decision) => [decision.key, connectedAfter(decision)]));
  const proof = proofSteps(site, { members, databasesOnly: true });
  const blockers = [...missingCommands(site, decisions), ...repair.blockers];
  const title = summarize(decisions).actions.join("; ");
  return { ...part, plan: keeperPlan(context, decisions, title, { ...repair, steps: [...steps, ...proof], blockers }) };
}

/** Proposes a leadership transfer for each database whose only fault is a slow disk on its leader. */
export function proposeHandOvers(context: KeeperContext): Candidate[] {
  const { site, repairs: decisions } = context;
  const { observation, history } = context.facts;
  if (decisions.every(({ report }) => report.warnings.length === 0)) return [];
  const judged = judge(observation, expectedBy(site, { history }));
  return decisions.flatMap(({ key, database }): Candidate[] => {
    const own = judged.get(database);
    if (own === undefined) return [];
    const leader = own.view.leader?.member;
    const wrong = objectionsOf(own);
    const isOnlySlow = wrong.every(({ code, members }) => code === "slow-disk" && members.join() === leader);
    if (leader === undefined || wrong.length === 0 || !isOnlySlow || own.verdict.quorum.toleranceLeft < 1) return [];
    if (handOverBlockers(site, database, leader).length > 0) return [];
    const title = `[${key}] transfer leadership away from ${leader}, which has a slow disk`;
    const plan = keeperPlan(context, decisions, title, { steps: [handOverStep(site, database, leader)] });
    return [{ action: "hand-over", key: `hand-over ${key} ${leader}`, plan, decisions }];
  });
}
