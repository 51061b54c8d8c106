/** What the ledger says about earlier attempts at an action. */
import type { PastAction } from "./types.ts";

export const DAY_MS = 86_400_000;

/** Keys in the ledger. They are stored on the members, so they never change. Those of `contain` and `hold` end with member names. */
export const KEYS = {
  contain: "contain",
  hold: "hold",
  release: "release",
  resume: "resume ovn-northd",
  closeRecords: "close records",
  /** Also the key of a restore. The two share their attempts, and either finishes an interrupted plan of the other. */
  rebuild: "rebuild",
} as const;

/** Returns the attempts of the last 24 hours that have this key. */
export function attemptsToday(key: string, actions: readonly PastAction[]): PastAction[] {
  return actions.filter((action) => action.key === key && action.ageMs < DAY_MS);
}

/** Returns those of today's attempts that came after the last success. */
export function attemptsSinceSuccess(key: string, actions: readonly PastAction[]): PastAction[] {
  const attempts = attemptsToday(key, actions);
  const successMs = Math.min(...attempts.filter(({ outcome }) => outcome === "done").map(({ ageMs }) => ageMs));
  return attempts.filter(({ ageMs }) => ageMs < successMs);
}

/** Returns whether an action was interrupted once. It then gets a second attempt, so that a restart leaves nothing half done. */
export function isInterrupted(key: string, actions: readonly PastAction[]): boolean {
  const [first, second] = attemptsSinceSuccess(key, actions).filter(({ outcome }) => outcome !== "refused");
  return first?.outcome === "begun" && second === undefined;
}
