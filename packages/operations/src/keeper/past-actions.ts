/** Applies the table of actions to the entries of the ledger. */
import { ACTIONS, type ActionRule } from "./actions.ts";
import { DAY_MS } from "./attempts.ts";
import type { PastAction } from "./types.ts";

/** Returns undefined for an entry that is unreadable, or that a later version has written. */
function ruleOf({ key }: PastAction): ActionRule | undefined {
  return Object.values(ACTIONS).find(({ ledgerKey }) => key === ledgerKey || key.startsWith(`${ledgerKey} `));
}

/** Returns whether the entry is of an action that creates a new cluster. */
export function replacedCluster(action: PastAction): boolean {
  return ruleOf(action)?.replacesCluster === true;
}

/** Returns the number of actions that count toward `actionsPerDay`. */
export function countActionsToday(actions: readonly PastAction[]): number {
  const counts = (action: PastAction): boolean => {
    const dailyLimit = ruleOf(action)?.dailyLimit ?? "limited";
    if (dailyLimit === "exempt") return false;
    return dailyLimit === "counted" ? action.outcome === "done" : action.outcome !== "refused";
  };
  return actions.filter((action) => action.ageMs < DAY_MS && counts(action)).length;
}

/** Returns whether an action may have left ovn-northd paused or a plan unfinished. Only a survey of the hosts shows that. */
export function mayHaveLeftovers(action: PastAction): boolean {
  return action.outcome !== "done" || ruleOf(action)?.mayLeavePause === true;
}
