/** The third stage of a round: applies the table in actions.ts to one candidate. */
import { estimateMs } from "../planners/recover/summary.ts";
import { timeText } from "../planners/recover/time-text.ts";
import { ACTIONS } from "./actions.ts";
import { isInterrupted } from "./attempts.ts";
import type { KeeperContext } from "./context.ts";
import { isConfirmed, type KeeperEvidence, SIGHTINGS_MIN } from "./evidence.ts";
import { limitsOf, mayDo } from "./limits.ts";
import { countActionsToday } from "./past-actions.ts";
import { unreadServers } from "./preconditions/absent-hosts.ts";
import { firstViolation } from "./preconditions/precondition.ts";
import { isProvenWipe } from "./proven-wipe.ts";
import { BACKOFF, backoffOf, ONCE_PER_FAULT } from "./retry.ts";
import type { ActionName, Candidate, KeeperDecision, Refusal } from "./types.ts";

export const NOT_ALLOWED = "keeper.may does not allow the repair";

/** For the pause before the next round, the last survey and the plan's simulation. */
const SURVEY_SECONDS = 10;

/** Returns the first precondition that the candidate fails. */
export function checkPreconditions(context: KeeperContext, candidate: Candidate): Refusal | undefined {
  return firstViolation(ACTIONS[candidate.action].preconditions, context, candidate);
}

/** Returns the name under which evidence for a candidate is collected. The title adds the affected databases to the key. */
export function needOf({ key, plan }: Candidate): string {
  return `${key}: ${plan.title}`;
}

/** Returns the names under which the silence of the unreadable members is timed. */
export function silencesOf({ repairs }: KeeperContext): string[] {
  return [...new Set(repairs.flatMap(unreadServers).map(({ name }) => `${name} is down`))];
}

/** Applies the evidence time, the retry policy and the site file to a candidate that has passed its preconditions. */
export function authorize(context: KeeperContext, candidate: Candidate, evidence: KeeperEvidence): KeeperDecision {
  const { site, attempts } = context;
  const { action, key, plan, losses = [] } = candidate;
  const { allowedBy, evidenceSecondsMax, silenceSecondsMax = 0, dailyLimit, retry } = ACTIONS[action];
  const { evidenceSeconds, actionsPerDay } = limitsOf(site);
  const { title } = plan;
  const { failures, isDue } = backoffOf(key, attempts);
  const wait = (text: string): KeeperDecision => failureAlert(failures, title) ?? { state: "waiting", text };
  const right = allowedBy.find((entry) => mayDo(site, entry));
  const isProven = isProvenWipe(context, candidate);
  // A member that its guard finds wiped again after a successful repair has a new fault, and not the same one.
  const isExhausted = (isProven ? ONCE_PER_FAULT : retry).isExhausted(key, attempts);
  const isAtLimit =
    dailyLimit === "limited" && countActionsToday(attempts) >= actionsPerDay && !isInterrupted(key, attempts);

  const seconds = isProven ? 0 : Math.min(evidenceSeconds, evidenceSecondsMax);
  const { sinceMs, forMs = 0 } = evidence.seen.get(needOf(candidate)) ?? {};
  const hasLasted = (lasting: number): boolean => seconds === 0 || isConfirmed(evidence, needOf(candidate), lasting);
  const dueMs = sinceMs === undefined || hasLasted(seconds) ? undefined : sinceMs + 1_000 * seconds;
  const mayPrepare = right !== undefined && !isExhausted && !isAtLimit && isDue;
  if (!hasLasted(seconds - (mayPrepare ? preparationSeconds(context, candidate, seconds) : 0))) {
    const text = `confirming that the fault persists before this repair: ${title}`;
    if (isExhausted) return { ...wait(text), obstacle: "it has already tried the repair in the last 24 hours" };
    if (right === undefined) return { ...wait(text), obstacle: NOT_ALLOWED };
    if (isAtLimit) return { ...wait(text), obstacle: "it has reached keeper.actionsPerDay" };
    if (dueMs === undefined) return wait(text);
    // Slow hosts can take longer than the evidence time for the checks that it needs.
    if (dueMs <= (context.facts.pace?.nowMs ?? context.facts.observation.endedMs))
      return { ...wait(`${text}. The repair follows as soon as ${SIGHTINGS_MIN} checks have shown the fault`), dueMs };
    return { ...wait(`${text}. The repair is due at ${timeText(dueMs)}`), dueMs };
  }

  const silenceSeconds = Math.min(evidenceSeconds, silenceSecondsMax);
  const recent = silencesOf(context).find((silence) => !isConfirmed(evidence, silence, silenceSeconds));
  if (silenceSeconds > 0 && recent !== undefined) return wait(`confirming that ${recent} before this repair: ${title}`);

  if (isExhausted) {
    const text = `the keeper already tried this repair in the last 24 hours, and will not repeat it although it is needed again: ${title}`;
    return { state: "stopped", code: "already-tried", text, nextCommand: "doctor" };
  }

  if (right === undefined) return { state: "proposing", right: allowedBy[0], action, key, plan, losses, text: title };

  if (isAtLimit) {
    const text = `the keeper has reached its daily limit (keeper.actionsPerDay is ${actionsPerDay}), and will not run this repair: ${title}`;
    return { state: "stopped", code: "daily-limit", text, nextCommand: "doctor" };
  }

  if (!isDue) return wait(`the last attempt did not succeed, and the keeper will retry after a delay: ${title}`);
  // Unlike the announced time, this one follows a clock that was set meanwhile.
  const readyMs = dueMs === undefined ? undefined : context.facts.observation.endedMs + 1_000 * seconds - forMs;
  return { state: "acting", right, action, key, plan, losses, text: title, dueMs: readyMs };
}

/** Returns how much of the evidence time goes into preparing a new cluster's files. The keeper holds the operation lock meanwhile. */
function preparationSeconds({ facts }: KeeperContext, { action, decisions }: Candidate, seconds: number): number {
  if (facts.pace === undefined || ACTIONS[action].replacesCluster !== true) return 0;
  return Math.min(seconds / 2, SURVEY_SECONDS + estimateMs(decisions) / 1_000);
}

/** Returns whether the limits leave room for an action, after `before` others that count toward `actionsPerDay`. */
export function isWithinLimits({ site, attempts }: KeeperContext, action: ActionName, before: number): boolean {
  const { ledgerKey, retry } = ACTIONS[action];
  if (retry.isExhausted(ledgerKey, attempts) || backoffOf(ledgerKey, attempts).failures >= BACKOFF.alertAfter)
    return false;
  return countActionsToday(attempts) + before < limitsOf(site).actionsPerDay;
}

/** Returns the alert for an action that has failed this many times in a row, or undefined if that is too few. */
export function failureAlert(failures: number, description: string): KeeperDecision | undefined {
  if (failures < BACKOFF.alertAfter) return undefined;
  const text = `this repair has failed ${failures} times in a row: ${description}`;
  return { state: "needs-person", code: "keeps-failing", text, nextCommand: "doctor" };
}
