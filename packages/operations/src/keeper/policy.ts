/** What a keeper does next: one pure function. `ovnha keep` and the simulation in `npm run proof:keeper` both call it. */
import type { Site } from "@ovnha/cluster/core";
import { summarize } from "../planners/recover/summary.ts";
import { ACTIONS, ALWAYS } from "./actions.ts";
import { authorize, checkPreconditions, needOf } from "./authorize.ts";
import { contextOf, type KeeperContext } from "./context.ts";
import { collectEvidence, isConfirmed, type KeeperEvidence } from "./evidence.ts";
import { limitsOf, mayDo } from "./limits.ts";
import { firstViolation } from "./preconditions/precondition.ts";
import { REPAIRABLE } from "./preconditions/repair.ts";
import { propose } from "./propose.ts";
import type { Candidate, KeeperDecision, KeeperFacts, Refusal } from "./types.ts";

/** The keeper alerts if it is still waiting this long after the evidence time, in ms. A hold of the gate expires sooner. */
export const OVERDUE_MS: number = 20 * 60_000;

/** The name under which evidence is collected for a problem that the keeper cannot repair. */
const MANUAL_ACTION = "person";

/**
 * Decides what a keeper does after one observation, which needs the extras `disk` and `log`. The site has the wanted members and
 * the limits. `contain` and `rebuild` need all the facts of `surveyRecovery`. Returns the evidence for the next call too.
 */
export function decideKeeper(
  site: Site,
  facts: KeeperFacts,
  before?: KeeperEvidence,
): { readonly decision: KeeperDecision; readonly evidence: KeeperEvidence } {
  const context = contextOf(site, facts);
  const checked = propose(context).map((candidate) => ({ candidate, refusal: checkPreconditions(context, candidate) }));
  const passed = checked.flatMap(({ candidate, refusal }) => (refusal === undefined ? candidate : []));
  const isExhausted = ({ action, key }: Candidate): boolean => ACTIONS[action].retry.isExhausted(key, context.attempts);
  const repairs = passed.filter(({ action }) => ACTIONS[action].needsEvidence);
  const urgent = passed.filter((one) => !repairs.includes(one) && !isExhausted(one));
  const [refusal] = checked.flatMap((one) => (ACTIONS[one.candidate.action].needsEvidence ? (one.refusal ?? []) : []));
  const stillPaused = passed.some((one) => one.action === "resume" && isExhausted(one))
    ? { code: "already-tried", text: "ovn-northd is still paused after today's attempts" }
    : undefined;
  const problem = repairs.length > 0 ? undefined : problemOf(context, stillPaused ?? refusal);
  const needs = [...[...urgent, ...repairs].map(needOf), ...(problem === undefined ? [] : [MANUAL_ACTION])];
  const evidence = collectEvidence(before, facts.observation, needs, facts.otherOperation !== undefined);
  const { evidenceSeconds } = limitsOf(site);
  const conclude = (): KeeperDecision => {
    if (needs.length > 0 && facts.otherOperation !== undefined) return { state: "waiting", text: facts.otherOperation };
    const allowed = repairs.find(({ action }) => mayDo(site, ...ACTIONS[action].allowedBy));
    const next = urgent[0] ?? repairs.find(isExhausted) ?? allowed ?? repairs[0];
    if (next !== undefined) return authorize(context, next, evidence);
    if (problem === undefined) return { state: "idle", text: "nothing to repair" };
    return { ...problem, state: isConfirmed(evidence, MANUAL_ACTION, evidenceSeconds) ? "needs-person" : "waiting" };
  };
  const decision = conclude();
  if (decision.state !== "waiting" || evidence.wrongMs <= 1_000 * evidenceSeconds + OVERDUE_MS)
    return { decision, evidence };
  const text = `a problem persists, and the keeper is still waiting: ${decision.text}`;
  return { decision: { state: "needs-person", code: "overdue", text }, evidence };
}

function problemOf(context: KeeperContext, given: Refusal | undefined): Refusal | undefined {
  const refusal = given ?? firstViolation([...ALWAYS, ...REPAIRABLE], context, undefined);
  const wrong = summarize(context.repairs).problems.join("; ");
  if (refusal === undefined) return wrong === "" ? undefined : { code: "no-action", text: wrong };
  return { ...refusal, text: wrong.includes(refusal.text) ? wrong : [wrong, refusal.text].filter(Boolean).join("; ") };
}
