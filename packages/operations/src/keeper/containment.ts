/**
 * Builds the plans that end a split brain. A wiped member can bootstrap an empty cluster that accepts writes, and from which
 * ovn-northd erases the real Southbound database.
 */
import { planNorthd } from "../northd/plan.ts";
import { northdSituation } from "../northd/state.ts";
import { PATIENCE_MS } from "../plan/step.ts";
import { containedMembers, repairContext, repairSteps } from "../planners/recover/steps.ts";
import { type Decision, discardOf } from "../steps/decision.ts";
import type { Server } from "../survey/server.ts";
import { KEYS } from "./attempts.ts";
import type { KeeperContext } from "./context.ts";
import { isAccidental } from "./repair-parts.ts";
import { keeperPlan } from "./repair-plans.ts";
import type { Candidate } from "./types.ts";

/** Returns the running servers of the clusters that a recovery would discard. */
export function runningDiscarded(decision: Decision): Server[] {
  return discardOf(decision).servers.filter(({ state }) => state !== "stopped");
}

/** Proposes to stop the servers of newly bootstrapped clusters. No file is moved. */
export function proposeContainment(context: KeeperContext): Candidate[] {
  const { site, facts, containment } = context;
  if (containment.flatMap(runningDiscarded).length === 0) return [];
  const decisions = containment.map(onlyStopping);
  const planContext = repairContext(site, facts.hosts, decisions);
  const members = containedMembers(planContext).join(", ");
  if (members === "") return [];
  const stops = repairSteps(planContext, facts.hosts, decisions);
  const repair = planNorthd(planContext, northdSituation(site, facts, decisions), stops);
  // The keeper retries by itself, and cannot alert while a step waits for its conditions.
  const steps = repair.steps.map((step) => ({ ...step, patienceMs: PATIENCE_MS }));
  const plan = keeperPlan(context, decisions, `stop the newly bootstrapped cluster on ${members}`, {
    ...repair,
    steps,
  });
  return [{ action: "contain", key: `${KEYS.contain} ${members}`, plan, decisions }];
}

/** Returns the part of a decision that stops newly bootstrapped clusters. */
function onlyStopping(decision: Decision): Decision {
  const { outcome } = decision;
  if (!("discard" in outcome)) return decision;
  const { discard, questions } = outcome;
  // The files stay in place, so rows that clients write meanwhile are no reason to cancel the plan.
  const empty = discard.empty.filter(({ clusterId = "" }) => !discard.bootstrapped.includes(clusterId));
  const servers = discard.servers.filter((server) => isAccidental(decision, server));
  return { ...decision, outcome: { kind: "contain", discard: { ...discard, servers, empty }, questions } };
}
