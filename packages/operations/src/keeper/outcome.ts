/** How an action that stopped early enters the ledger. */
import type { Plan } from "../plan/plan.ts";
import type { PlanState } from "../plan/progress.ts";
import { hasEffects } from "../rehearse/variation.ts";

/** Returns whether the plan has begun to change a server or a file. A pause of ovn-northd alone does not use up an attempt. */
export function hasChangedCluster({ steps }: Plan, state: PlanState): boolean {
  return steps.some((step) => step.id !== "pause" && hasEffects(step) && state.steps.get(step.id) !== "waiting");
}
