/**
 * The parts of ovnha that run unattended, such as the keeper, which repairs a cluster automatically.
 * @module
 */
export { Keeper, type KeeperBudget, type KeeperOptions } from "./keeper/edge/keeper.ts";
export type { KeeperEvent } from "./keeper/report.ts";
export type { KeeperResult } from "./keeper/types.ts";
export {
  drill,
  planDrill,
  planProtection,
  protect,
  checkProtection,
  findUnprotected,
  summarizeOutage,
} from "./checked/watch.ts";
export type { DrillOptions } from "./execute/drill/edge/drill.ts";
export type { DrillPlan, PlanDrillOptions } from "./planners/drill.ts";
export type { DrillPause, DrillRecord } from "./memory/drill-record.ts";
export type { PlanProtectionOptions, ProtectOptions } from "./protect/edge/protect.ts";
export type { UnprotectedOptions } from "./protect/edge/unprotected.ts";
export type { ProtectionPlan, ProtectionStep, Unprotected } from "./protect/types.ts";
export type { CheckProtectionOptions } from "./protect/check/edge/check.ts";
export type { ProtectionCheck, ProtectionPart } from "./protect/check/types.ts";
export type { OutageSummary } from "./protect/check/edge/outage.ts";
export type { OutageCause, OutageRisk } from "./examine/outage.ts";
export type { KeeperForecast } from "./protect/check/forecast.ts";
export type { ProtectionFiles } from "./protect/units.ts";
