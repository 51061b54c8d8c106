/**
 * Diagnoses, restarts, repairs and restores clusters. Start with `examine`. Each operation has a planner that changes
 * nothing, and a function that executes the plan.
 * @module
 */
export {
  execute,
  readOperation,
  gate,
  passGate,
  renderPlan,
  planKick,
  planLeave,
  planRestart,
  planTimer,
  surveyRecovery,
  planRecovery,
  rehearsePlan,
  planReplace,
  planRestore,
  readSource,
  surveyRestore,
} from "./checked/index.ts";
export type { Result } from "./execute/edge/result.ts";
export type { ExecuteOptions, Progress } from "./execute/edge/run.ts";
export type { FreshBackup } from "./execute/edge/context.ts";
export type { Operation } from "./plan/edge/work-folder.ts";
export type { PlanState } from "./plan/progress.ts";
export type { GateOptions, GateVerdict } from "./execute/gate/gate.ts";
export { settleTimeOf } from "./survey/settle-time.ts";
export { operationsUnderWay, releaseClaims, type UnderWay } from "./execute/lock/edge/under-way.ts";
export type { Passage, PassOptions } from "./execute/gate/edge/pass.ts";
export type { GateHold } from "./execute/lock/edge/hold.ts";
export type { Plan, PlanCode, PlanFinding, RestorePlan } from "./plan/plan.ts";
export type { RenderOptions } from "./plan/render.ts";
export type { Step } from "./plan/step.ts";
export { compareContent, type ContentResult } from "./execute/probe/edge/content.ts";
export { type ProbeResult, probeWrite } from "./execute/probe/edge/write.ts";
export type { ProbeTarget as NoOpTarget } from "./execute/probe/test-write.ts";
export type { RecoveryPlan } from "./planners/recover/plan.ts";
export { renderRunbook, runbook } from "./planners/recover/runbook.ts";
export {
  examine,
  prepareRecovery,
  surveySite,
  readSourceAt,
  planUndelete,
  undelete,
  convertSchemas,
  planConversion,
} from "./checked/site.ts";
export { Examiner } from "./examine/edge/examine.ts";
export type { Examination, ExamineOptions } from "./examine/edge/examination.ts";
export type { PreparedRecovery, RecoveryRequest } from "./examine/edge/prepare-recovery.ts";
export { SiteMemory } from "./memory/edge/site-memory.ts";
export type { SourceAt, SourceAtOptions } from "./planners/restore/edge/source-at.ts";
export type { UndeletePlan, UndeleteRequest } from "./undelete/edge/undelete.ts";
export type { ConversionOptions, ConversionPlan } from "./convert/edge/plan.ts";
export { Keeper, type KeeperOptions } from "./keeper/edge/keeper.ts";
export type { KeeperEvent } from "./keeper/report.ts";
export { drill, planDrill, planProtection, protect } from "./checked/watch.ts";
export type { DrillOptions } from "./execute/drill/edge/drill.ts";
export type { DrillPlan, PlanDrillOptions } from "./planners/drill.ts";
export type { PlanProtectionOptions, ProtectOptions } from "./protect/edge/protect.ts";
export type { ProtectionPlan } from "./protect/types.ts";
export { PlanError } from "./plan/error.ts";
