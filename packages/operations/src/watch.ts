/** `@ovnha/operations/watch`: what runs without an operator. The policy of the keeper is in `/core`. */
export { Keeper, type KeeperBudget, type KeeperOptions, type KeeperResult } from "./keep/edge/keeper.ts";
export { drill, type DrillOptions } from "./drill/edge/drill.ts";
export { type DrillPlan, planDrill, type PlanDrillOptions } from "./drill/plan.ts";
export type { DrillPause, DrillRecord } from "./drill/record.ts";
