/** What a keeper does next: one pure function. `ovnha keep` and the simulation in `npm run proof:keeper` both call it. */
import type { Site } from "@ovnha/cluster/internal/core";
import { ACTIONS } from "./actions.ts";
import { authorize, checkPreconditions, needOf, silencesOf } from "./authorize.ts";
import { chooseContext } from "./choose-context.ts";
import type { KeeperContext } from "./context.ts";
import { collectEvidence, isConfirmed, type KeeperEvidence } from "./evidence.ts";
import { limitsOf, mayDo } from "./limits.ts";
import { describeLeftPause } from "./northd.ts";
import { adviceFor, findProblem, type Problem } from "./problem.ts";
import { propose } from "./propose.ts";
import { describeSecondCluster } from "./second-cluster.ts";
import type { Candidate, KeeperDecision, KeeperFacts, Refusal } from "./types.ts";

/** The keeper alerts if it is still waiting this long after the evidence time, in ms. A hold of the gate expires sooner. */
export const OVERDUE_MS: number = 20 * 60_000;

/** The evidence name of a danger that the keeper may not stop. It needs a few sightings, because a booting host is briefly unreadable. */
export const DANGER = "danger";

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
  const names = [
    ...[...needs.urgent, ...needs.repairs].map(needOf),
    ...(needs.problem ? [manualActionOf(context)] : []),
    ...(needs.danger ? [DANGER] : []),
  ];
  const isSuspended = facts.otherOperation !== undefined;
  const { observation, pace } = facts;
  const evidence = collectEvidence(before, observation, names, isSuspended, silencesOf(context), pace?.pausedMs);
  const decision = choose(context, needs, evidence);

  const isOverdue = evidence.wrongMs > 1_000 * limitsOf(site).evidenceSeconds + OVERDUE_MS;
  if (decision.state !== "waiting" || !isOverdue) return { decision, evidence };
  const text = `a problem persists, and the keeper is still waiting: ${decision.text}`;
  return { decision: { state: "needs-person", code: "overdue", text, nextCommand: "doctor" }, evidence };
}

/**
 * Returns the name under which evidence is collected for a problem that the keeper cannot repair. Waiting for the next step of a
 * master's replacement is timed separately, so that the restarts of the rollout that follows get the full evidence time.
 */
function manualActionOf({ replacement }: KeeperContext): string {
  return replacement?.isOnlyFault === true ? `replacement ${replacement.stage}` : "person";
}

interface Needs {
  /** The candidates that have passed their preconditions: those that are not queued, and the others. */
  readonly urgent: readonly Candidate[];
  readonly repairs: readonly Candidate[];
  /** What is wrong, if no repair has passed. */
  readonly problem: Problem | undefined;
  /** Why an action that would stop continuing damage is refused. */
  readonly danger: Problem | undefined;
}

function findNeeds(context: KeeperContext): Needs {
  const isRepair = ({ action }: Candidate): boolean => ACTIONS[action].isQueued;
  const checked = propose(context).map((candidate) => ({ candidate, refusal: checkPreconditions(context, candidate) }));
  const passed = checked.filter(({ refusal }) => refusal === undefined).map(({ candidate }) => candidate);
  const repairs = passed.filter(isRepair);
  const refused = checked.filter(({ candidate }) => !passed.some(({ action }) => action === candidate.action));
  const { refusal } = refused.find(({ candidate }) => isRepair(candidate)) ?? refused[0] ?? {};
  const problem = repairs.length > 0 ? undefined : findProblem(context, refusal);
  const [danger = splitBrain(context, passed, problem) ?? leftPause(context, passed, problem)] = refused.flatMap(
    (one) => dangerOf(context, one.candidate, one.refusal),
  );
  return {
    urgent: passed.filter((candidate) => !isRepair(candidate)),
    repairs,
    problem,
    danger,
  };
}

/** Returns the alert for a refused action, if the table names a danger for it. */
function dangerOf(context: KeeperContext, { action }: Candidate, refusal: Refusal | undefined): Problem[] {
  const { danger } = ACTIONS[action];
  if (danger === undefined || refusal === undefined) return [];
  return [{ code: refusal.code, text: `${danger}, but ${refusal.text}`, ...adviceFor(context) }];
}

/** Returns the alert for a second cluster that the keeper is not about to stop. Every write to it is lost, so it cannot wait. */
function splitBrain(
  context: KeeperContext,
  passed: readonly Candidate[],
  problem: Problem | undefined,
): Problem | undefined {
  const text = passed.some(({ action }) => action === "contain") ? undefined : describeSecondCluster(context);
  if (text === undefined) return undefined;
  if (problem === undefined) return { code: "second-cluster", text, isSplitBrain: true, ...adviceFor(context) };
  return { ...problem, text: `${text}; ${problem.text}`, isSplitBrain: true };
}

/** Returns the alert for a paused ovn-northd that the keeper is not about to resume. That is an outage, so it needs no evidence time. */
function leftPause(
  context: KeeperContext,
  passed: readonly Candidate[],
  problem: Problem | undefined,
): Problem | undefined {
  const text = passed.some(({ action }) => ACTIONS[action].needsNorthd) ? undefined : describeLeftPause(context);
  if (text === undefined) return undefined;
  if (problem === undefined) return { code: "plan-unfinished", text, nextCommand: "recover" };
  return { ...problem, text: [...new Set([text, problem.text])].join("; ") };
}

/** A round has one decision. Acting comes before alerting, and alerting before waiting. */
const PRECEDENCE: readonly KeeperDecision["state"][] = ["acting", "stopped", "needs-person", "proposing", "waiting"];

function choose(context: KeeperContext, needs: Needs, evidence: KeeperEvidence): KeeperDecision {
  const { urgent, repairs, problem, danger } = needs;
  const { otherOperation, unfinishedRemedy, isGateHeld } = context.facts;
  const decisions = [...urgent, ...nextRepair(context, repairs)].map((candidate) =>
    authorize(context, candidate, evidence),
  );
  if (danger !== undefined && isConfirmed(evidence, DANGER, 0)) decisions.push({ state: "needs-person", ...danger });
  if (problem !== undefined) {
    const hasLasted = isConfirmed(evidence, manualActionOf(context), limitsOf(context.site).evidenceSeconds);
    decisions.push(
      hasLasted
        ? { state: "needs-person", ...problem }
        : { state: "waiting", code: problem.code, text: problem.text, obstacle: problem.text },
    );
  }
  const [first] = PRECEDENCE.flatMap((state) => decisions.filter((decision) => decision.state === state));
  if (first === undefined) return { state: "idle", text: "nothing to repair" };
  if (otherOperation === undefined) return first;

  const [blocked] = urgent.flatMap(({ action }) => ACTIONS[action].danger ?? []);
  if (isGateHeld === true && blocked !== undefined) {
    const text = `${blocked}, and the keeper cannot stop it while ${otherOperation}. Cancel the reservation with \`ovnha gate --release\``;
    return { state: "needs-person", code: "other-operation", text, nextCommand: "doctor" };
  }
  const waiting = { state: "waiting", obstacle: otherOperation } as const;
  return unfinishedRemedy === undefined
    ? { ...waiting, code: "other-operation", text: otherOperation }
    : { ...waiting, code: "plan-unfinished", text: `${otherOperation}; ${unfinishedRemedy}` };
}

/** Picks one repair. If an earlier repair did not help, the cause is unknown, so that repair comes first and stops the others. */
function nextRepair({ site, attempts }: KeeperContext, repairs: readonly Candidate[]): Candidate[] {
  const alreadyTried = repairs.filter(({ action, key }) => ACTIONS[action].retry.isExhausted(key, attempts));
  const allowed = repairs.filter(({ action }) => mayDo(site, ...ACTIONS[action].allowedBy));
  return [...alreadyTried, ...allowed, ...repairs].slice(0, 1);
}
