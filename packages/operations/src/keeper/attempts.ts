/** What the ledger says about earlier attempts at an action. */
import type { PastAction } from "./types.ts";

export const DAY_MS = 86_400_000;

/** Keys in the ledger. They are stored on the members, so they never change. The key of a containment ends with member names. */
export const KEYS = {
  contain: "contain",
  resume: "resume ovn-northd",
  closeRecords: "close records",
  /** Also the key of a restore. The two share their daily attempt, and either finishes an interrupted plan of the other. */
  rebuild: "rebuild",
} as const;

/** Returns the attempts of the last 24 hours that have this key. */
export function attemptsToday(key: string, actions: readonly PastAction[]): PastAction[] {
  return actions.filter((action) => action.key === key && action.ageMs < DAY_MS);
}

/** Returns whether an action was interrupted once. It then gets a second attempt, so that a restart leaves nothing half done. */
export function isInterrupted(key: string, actions: readonly PastAction[]): boolean {
  const [first, second] = attemptsToday(key, actions).filter(({ outcome }) => outcome !== "refused");
  return first?.outcome === "begun" && second === undefined;
}

/**
 * Returns the number of actions that count toward `actionsPerDay`: those that have changed the cluster. A containment is retried
 * until it succeeds, so only its success counts. Cleaning up after another action does not count.
 */
export function countActionsToday(actions: readonly PastAction[]): number {
  const counts = ({ key, outcome }: PastAction): boolean => {
    if (key === KEYS.resume || key === KEYS.closeRecords) return false;
    return key.startsWith(KEYS.contain) ? outcome === "done" : outcome !== "refused";
  };
  return actions.filter((action) => action.ageMs < DAY_MS && counts(action)).length;
}

/** Returns whether an action may have left ovn-northd paused or a plan unfinished. Only a survey of the hosts shows that. */
export function mayHaveLeftovers({ key, outcome }: PastAction): boolean {
  return outcome !== "done" || key === KEYS.rebuild || key.startsWith(KEYS.contain);
}
