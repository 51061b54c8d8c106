/** The plans of a keeper. They consist of the steps of a recovery, with the same checks. */
import type { KeeperRight, Observation, Site } from "@ovnha/cluster/core";
import { expectedBy, judge } from "../survey/conditions.ts";
import { makePlan, type Plan, type PlanFinding } from "../plan/plan.ts";
import { isByHand, type Step } from "../plan/step.ts";
import { proofSteps } from "../steps/proof.ts";
import { handOverBlockers, handOverStep } from "../steps/hand-over.ts";
import { NO_NORTHD_NEEDS } from "../planners/recover/northd.ts";
import { pictureOf } from "../planners/recover/picture.ts";
import { clusterFields, missingCommands, type RecoveryFacts, stepsOf } from "../planners/recover/plan.ts";
import { summarize } from "../planners/recover/summary.ts";
import type { Decision } from "../steps/decision.ts";
import { type RestoreFacts, uuidsFor } from "../survey/facts.ts";
import type { Wanted } from "./wanted.ts";

export interface Proposal extends Pick<Wanted, "right" | "key"> {
  /** Its blockers say why only a person can carry it out. */
  readonly plan: Plan;
}

/** `whole`: the recovery that the action is a part of. */
export function proposeRepair(site: Site, facts: RecoveryFacts, whole: readonly Decision[], wanted: Wanted): Proposal {
  const { observation, hosts } = facts;
  const { right, key, decisions } = wanted;
  const summary = summarize(decisions);
  // An interrupted rebuild is for a person to finish.
  const steps = stepsOf(pictureOf(site, { ...hosts, records: [] }, decisions, { northd: NO_NORTHD_NEEDS }));
  const changed = decisions.filter(({ database }) =>
    steps.some(({ effects }) => effects?.some((one) => one.database === database && !one.type.endsWith("northd"))),
  );
  const members = Object.fromEntries(changed.map(({ key: of, proved = [] }) => [of, proved]));
  const proof = proofSteps(site, { members, databasesOnly: true });
  const blockers = [
    ...missingCommands(site, decisions),
    ...steps.flatMap((step) => overreach(site, whole, wanted, step)),
  ];
  const plan = planOf(observation, decisions, summary.actions.join("; "), [...steps, ...proof]);
  return { right, key, plan: { ...plan, id: hosts.id, workFolder: hosts.workFolder, blockers } };
}

export function planOf(
  observation: Observation,
  decisions: readonly Decision[],
  title: string,
  steps: readonly Step[],
): Plan {
  return makePlan(observation, {
    kind: "keeper",
    title,
    databases: decisions.map(({ database }) => database),
    ...clusterFields(decisions),
    steps,
  });
}

/** One command may stop or start both servers of a member. A keeper never stops a server with data, or starts one unasked. */
function overreach(site: Site, whole: readonly Decision[], { right, decisions }: Wanted, step: Step): PlanFinding[] {
  if (isByHand(step)) return [{ code: "NO_COMMANDS", text: `the site file has no command for this: ${step.title}` }];
  const effects = (step.effects ?? []).filter(({ type }) => type === "start" || type === "stop" || type === "restart");
  const text = maintenanceOf(
    site,
    effects.map(({ member }) => member),
  );
  if (text !== undefined) return [{ code: "NO_COMMANDS", text }];
  return effects.flatMap(({ type, database, member }): PlanFinding[] => {
    const repairOf = (all: readonly Decision[]): Decision["repair"] =>
      all.find((decision) => decision.database === database)?.repair;
    if (repairOf(decisions)?.renewals.some(({ server }) => server.name === member) === true) return [];
    const server = repairOf(whole)?.voters.find(({ name }) => name === member);
    const isHarmless =
      server?.state === "answers"
        ? type === "start"
        : server !== undefined && type !== "stop" && (right === "start" || mayDo(site, "start"));
    return isHarmless ? [] : [{ code: "ALSO_DOWN", text: `the same command would ${type} ${database} on ${member}` }];
  });
}

/** A person may have taken pods away on purpose, and the keeper has no right to take that back. Default: all members. */
export function maintenanceOf({ platform }: Site, members?: readonly string[]): string | undefined {
  if ((platform?.scaleUp.length ?? 0) > 0) return "the Deployment of the databases is scaled to 0";
  const member = platform?.unlabelled?.find((name) => members?.includes(name) !== false);
  return member && `${member} has no database pod, and its node may lack the label for one`;
}

export function mayDo({ keeper }: Site, right: KeeperRight): boolean {
  return keeper?.may?.includes(right) === true;
}

/** Proposes that a leader with a slow disk hands over, if nothing else is wrong. Any other member may be its successor. */
export function proposeHandOvers(
  site: Site,
  { observation, history, hosts }: RecoveryFacts,
  decisions: readonly Decision[],
): Proposal[] {
  if (decisions.every(({ warnings = [] }) => warnings.length === 0)) return [];
  const judged = judge(observation, expectedBy(site, { history }));
  return decisions.flatMap(({ key, database }): Proposal[] => {
    const { view, verdict } = judged.get(database) ?? {};
    const leader = view?.leader?.member;
    const wrong = verdict?.findings.filter(({ severity }) => severity !== "info") ?? [];
    const isOnlySlow = wrong.every(({ code, members }) => code === "slow-disk" && members.join() === leader);
    if (leader === undefined || wrong.length === 0 || !isOnlySlow || (verdict?.quorum.toleranceLeft ?? 0) < 1)
      return [];
    if (handOverBlockers(site, database, leader).length > 0) return [];
    const title = `[${key}] hand the leadership away from the slow disk of ${leader}`;
    const plan = planOf(observation, decisions, title, [handOverStep(site, database, leader)]);
    return [{ right: "hand-over", key: `hand-over ${key} ${leader}`, plan: { ...plan, id: hosts.id } }];
  });
}

/** Stands in for a survey of the hosts. Plans that are made with it have the right steps, but made-up ids and folders. */
export function unsurveyed(site: Site): RestoreFacts {
  const uuids = Array.from({ length: uuidsFor(site) }, () => "00000000-0000-0000-0000-000000000000");
  return {
    id: "00000000",
    atMs: 0,
    uuids,
    workFolder: "/nonexistent",
    databases: [],
    members: [],
    sources: [],
    workFreeBytes: 0,
  };
}
