/** What the ledger says about earlier attempts at an action. */
import type { PastAction } from "./types.ts";

export const DAY_MS = 86_400_000;

/** Keys in the ledger. They are stored on the members, so they never change. The key of a containment ends with member names. */
export const KEYS = { contain: "contain", resume: "resume ovn-northd", rebuild: "rebuild" } as const;

/** The most attempts at an interrupted action, including refused ones. */
const INTERRUPTED_ATTEMPTS_MAX = 4;

/** Returns the attempts of the last 24 hours that have this key. */
export function attemptsToday(key: string, actions: readonly PastAction[]): PastAction[] {
  return actions.filter((action) => action.key === key && action.ageMs < DAY_MS);
}

/** Returns whether an action was interrupted once. It then gets a second attempt, so that a restart leaves nothing half done. */
export function isInterrupted(key: string, actions: readonly PastAction[]): boolean {
  const attempts = attemptsToday(key, actions);
  const [first, second] = attempts.filter(({ outcome }) => outcome !== "refused");
  return first?.outcome === "begun" && second === undefined && attempts.length < INTERRUPTED_ATTEMPTS_MAX;
}

/** Returns the number of actions that count toward `actionsPerDay`. */
export function countActionsToday(actions: readonly PastAction[]): number {
  return actions.filter(({ ageMs }) => ageMs < DAY_MS).length;
}
