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
