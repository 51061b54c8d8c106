/** `@ovnha/operations/watch`: what runs without an operator. The policy of the keeper is in `/core`. */
export { Keeper, type KeeperBudget, type KeeperOptions } from "./keeper/edge/keeper.ts";
export type { KeeperEvent } from "./keeper/report.ts";
export type { KeeperResult } from "./keeper/types.ts";
export { drill, type DrillOptions } from "./execute/drill/edge/drill.ts";
export { type DrillPlan, planDrill, type PlanDrillOptions } from "./planners/drill.ts";
export type { DrillPause, DrillRecord } from "./memory/drill-record.ts";
export { planProtection, protect, type PlanProtectionOptions, type ProtectOptions } from "./protect/edge/protect.ts";
export { findUnprotected, type Unprotected, type UnprotectedOptions } from "./protect/edge/unprotected.ts";
export type { ProtectionPlan, ProtectionStep } from "./protect/types.ts";
export type { ProtectionFiles } from "./protect/units.ts";
