/** `@ovnha/operations/watch`: what runs without an operator. The policy of the keeper is in `/core`. */
export { Keeper, type KeeperBudget, type KeeperOptions, type KeeperResult } from "./keeper/edge/keeper.ts";
export { drill, type DrillOptions } from "./execute/drill/edge/drill.ts";
export { type DrillPlan, planDrill, type PlanDrillOptions } from "./planners/drill.ts";
export type { DrillPause, DrillRecord } from "./memory/drill-record.ts";
