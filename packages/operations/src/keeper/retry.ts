/** When the keeper may repeat an action. */
import type { Plan } from "../plan/plan.ts";
import { attemptsSinceSuccess, attemptsToday, isInterrupted } from "./attempts.ts";
import type { PastAction } from "./types.ts";

export interface RetryPolicy {
  /** For the manual. */
  readonly rule: string;
  /** Returns whether the action may not be repeated today. */
  readonly isExhausted: (key: string, actions: readonly PastAction[]) => boolean;
}

/** A wiped member starts its own cluster again at every boot, so a containment can be needed several times a day. */
const SUCCESSES_MAX = 3;

export const ONCE_A_DAY: RetryPolicy = {
  rule: "one attempt in 24 hours (not counting attempts that change nothing), and a second if the first was interrupted",
  isExhausted: (key, actions) =>
    attemptsToday(key, actions).some(({ outcome }) => outcome !== "refused") && !isInterrupted(key, actions),
};

/** A new cluster is verified before it counts as a success, so a later need for another one is a new fault, such as a second wipe. */
export const ONCE_PER_FAULT: RetryPolicy = {
  rule: "one attempt for each fault, and a second if the first was interrupted; none for 24 hours after a failure",
  isExhausted: (key, actions) => ONCE_A_DAY.isExhausted(key, attemptsSinceSuccess(key, actions)),
};

export const UNTIL_DONE: RetryPolicy = {
  rule: `until it succeeds, with at most ${SUCCESSES_MAX} successes in 24 hours`,
  isExhausted: (key, actions) =>
    attemptsToday(key, actions).filter(({ outcome }) => outcome === "done").length >= SUCCESSES_MAX,
};

/** The pause after an unsuccessful attempt doubles from `firstMs` to `mostMs`. From `alertAfter` such attempts, the keeper alerts. */
export const BACKOFF = { firstMs: 10_000, mostMs: 300_000, alertAfter: 3 } as const;

/** Returns the number of unsuccessful attempts since the last success, and whether the pause after the last one has passed. */
export function backoffOf(
  key: string,
  actions: readonly PastAction[],
): { readonly failures: number; readonly isDue: boolean } {
  const ages = attemptsSinceSuccess(key, actions)
    .filter(({ outcome }) => outcome !== "begun")
    .map(({ ageMs }) => ageMs);
  const pauseMs = Math.min(BACKOFF.mostMs, BACKOFF.firstMs * 2 ** (ages.length - 1));
  return { failures: ages.length, isDue: Math.min(...ages) >= pauseMs };
}

/**
 * Identifies a repair by what its steps and their undo do to the servers. A repair that failed the simulation is not simulated again,
 * because it might pass by chance. A different plan for the same fault must still get its own simulation.
 */
export function simulationKey({ key, plan }: { readonly key: string; readonly plan: Plan }): string {
  const effects = plan.steps.map((step) => [step.effects, step.undo.kind === "actions" ? step.undo.effects : []]);
  return JSON.stringify([key, effects]);
}
