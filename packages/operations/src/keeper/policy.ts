/** What a keeper does next: one pure function. `ovnha keep` and the simulation in `npm run proof:keeper` both call it. */
import type { Site } from "@ovnha/cluster/core";
import { ACTIONS } from "./actions.ts";
import { authorize, checkPreconditions, needOf } from "./authorize.ts";
import { chooseContext } from "./choose-context.ts";
import type { KeeperContext } from "./context.ts";
import { collectEvidence, isConfirmed, type KeeperEvidence } from "./evidence.ts";
import { limitsOf, mayDo } from "./limits.ts";
import { findProblem, type Problem } from "./problem.ts";
import { propose } from "./propose.ts";
import type { Candidate, KeeperDecision, KeeperFacts } from "./types.ts";

/** The keeper alerts if it is still waiting this long after the evidence time, in ms. A hold of the gate expires sooner. */
export const OVERDUE_MS: number = 20 * 60_000;

/** The name under which evidence is collected for a problem that the keeper cannot repair. */
const MANUAL_ACTION = "person";

/**
 * Decides what a keeper does after one observation, which needs the extras `disk` and `log`. The site has the wanted members and
 * the limits. `contain`, `rebuild` and `restore` need all the facts of `surveyRecovery`. Returns the evidence for the next call too.
 */
export function decideKeeper(
  site: Site,
  facts: KeeperFacts,
  before?: KeeperEvidence,
): { readonly decision: KeeperDecision; readonly evidence: KeeperEvidence } {
  const context = chooseContext(site, facts);
  const needs = findNeeds(context);
  const names = [...[...needs.urgent, ...needs.repairs].map(needOf), ...(needs.problem ? [MANUAL_ACTION] : [])];
  const evidence = collectEvidence(before, facts.observation, names, facts.otherOperation !== undefined);
  const decision = choose(context, needs, evidence);

  const isOverdue = evidence.wrongMs > 1_000 * limitsOf(site).evidenceSeconds + OVERDUE_MS;
  if (decision.state !== "waiting" || !isOverdue) return { decision, evidence };
  const text = `a problem persists, and the keeper is still waiting: ${decision.text}`;
  return { decision: { state: "needs-person", code: "overdue", text, nextCommand: "doctor" }, evidence };
}

interface Needs {
  /** The candidates that have passed their preconditions: those that need no evidence, and the others. */
  readonly urgent: readonly Candidate[];
  readonly repairs: readonly Candidate[];
  /** What is wrong, if no repair has passed. */
  readonly problem: Problem | undefined;
}

function findNeeds(context: KeeperContext): Needs {
  const isRepair = ({ action }: Candidate): boolean => ACTIONS[action].needsEvidence;
  const checked = propose(context).map((candidate) => ({ candidate, refusal: checkPreconditions(context, candidate) }));
  const passed = checked.filter(({ refusal }) => refusal === undefined).map(({ candidate }) => candidate);
  const repairs = passed.filter(isRepair);
  const refusal = checked.find(({ candidate }) => isRepair(candidate))?.refusal;
  return {
    urgent: passed.filter((candidate) => !isRepair(candidate)),
    repairs,
    problem: repairs.length > 0 ? undefined : findProblem(context, refusal),
  };
}

/** A round has one decision. Acting comes before alerting, and alerting before waiting. */
const PRECEDENCE: readonly KeeperDecision["state"][] = ["acting", "stopped", "needs-person", "proposing", "waiting"];

function choose(context: KeeperContext, { urgent, repairs, problem }: Needs, evidence: KeeperEvidence): KeeperDecision {
  const { otherOperation, isGateHeld } = context.facts;
  const decisions = [...urgent, ...nextRepair(context, repairs)].map((candidate) =>
    authorize(context, candidate, evidence),
  );
  if (problem !== undefined) {
    const hasLasted = isConfirmed(evidence, MANUAL_ACTION, limitsOf(context.site).evidenceSeconds);
    decisions.push(
      hasLasted ? { state: "needs-person", ...problem } : { state: "waiting", code: problem.code, text: problem.text },
    );
  }
  const [first] = PRECEDENCE.flatMap((state) => decisions.filter((decision) => decision.state === state));
  if (first === undefined) return { state: "idle", text: "nothing to repair" };
  if (otherOperation === undefined) return first;

  if (isGateHeld === true && urgent.some(({ action }) => action === "contain")) {
    const text = `a newly bootstrapped cluster is accepting writes, and the keeper cannot stop it while ${otherOperation}. Cancel the reservation with \`ovnha gate --release\``;
    return { state: "needs-person", code: "other-operation", text, nextCommand: "doctor" };
  }
  return { state: "waiting", code: "other-operation", text: otherOperation };
}

/** Picks one repair. If an earlier repair did not help, the cause is unknown, so that repair comes first and stops the others. */
function nextRepair({ site, attempts }: KeeperContext, repairs: readonly Candidate[]): Candidate[] {
  const alreadyTried = repairs.filter(({ action, key }) => ACTIONS[action].retry.isExhausted(key, attempts));
  const allowed = repairs.filter(({ action }) => mayDo(site, ...ACTIONS[action].allowedBy));
  return [...alreadyTried, ...allowed, ...repairs].slice(0, 1);
}
