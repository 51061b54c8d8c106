/**
 * `@ovnha/operations`: diagnoses and changes clusters. Start with `examine`. Each change has a planner that changes nothing, and a
 * function that executes the plan. `/site`, `/watch` and `/core` have the lower-level parts.
 */
export { execute, type Result } from "./execute/edge/execute.ts";
export type { ExecuteOptions, Progress } from "./execute/edge/run.ts";
export type { FreshBackup } from "./execute/edge/context.ts";
export { type Operation, readOperation } from "./plan/edge/work-folder.ts";
export type { PlanState } from "./plan/progress.ts";
export { gate, type GateOptions, type GateVerdict } from "./execute/gate/gate.ts";
export { settleTimeOf } from "./survey/settle-time.ts";
export { operationsUnderWay, releaseClaims, type UnderWay } from "./execute/lock/edge/under-way.ts";
export { type Passage, passGate, type PassOptions } from "./execute/gate/edge/pass.ts";
export type { GateHold } from "./execute/lock/edge/hold.ts";
export type { Plan, PlanCode, PlanFinding, RestorePlan } from "./plan/plan.ts";
export { type RenderOptions, renderPlan } from "./plan/render.ts";
export type { Step } from "./plan/step.ts";
export { compareContent, type ContentResult } from "./execute/probe/edge/content.ts";
export { type ProbeResult, probeWrite } from "./execute/probe/edge/write.ts";
export type { ProbeTarget as NoOpTarget } from "./execute/probe/test-write.ts";
export { planKick } from "./planners/kick.ts";
export { planLeave } from "./planners/leave.ts";
export { planRestart } from "./planners/restart.ts";
export { planTimer } from "./planners/timer.ts";
export { surveyRecovery } from "./planners/recover/edge/survey-recovery.ts";
export { planRecovery, type RecoveryPlan } from "./planners/recover/plan.ts";
export { renderRunbook, runbook } from "./planners/recover/runbook.ts";
export { rehearsePlan } from "./rehearse/edge/rehearse-plan.ts";
export { planReplace } from "./planners/replace/plan.ts";
export { planRestore } from "./planners/restore/plan.ts";
export { readSource } from "./survey/edge/source.ts";
export { surveyRestore } from "./planners/restore/edge/survey-restore.ts";
export { examine, Examiner } from "./examine/edge/examine.ts";
export type { Examination, ExamineOptions } from "./examine/edge/examination.ts";
export { type PreparedRecovery, prepareRecovery, type RecoveryRequest } from "./examine/edge/prepare-recovery.ts";
export { SiteMemory } from "./memory/edge/site-memory.ts";
export { surveySite } from "./survey/edge/survey-site.ts";
export { readSourceAt, type SourceAt, type SourceAtOptions } from "./planners/restore/edge/source-at.ts";
export { planUndelete, undelete, type UndeletePlan, type UndeleteRequest } from "./undelete/edge/undelete.ts";
export { convertSchemas } from "./convert/edge/convert.ts";
export { type ConversionOptions, type ConversionPlan, planConversion } from "./convert/edge/plan.ts";
export { Keeper, type KeeperOptions } from "./keeper/edge/keeper.ts";
export type { KeeperEvent } from "./keeper/report.ts";
export { drill, type DrillOptions } from "./execute/drill/edge/drill.ts";
export { type DrillPlan, planDrill, type PlanDrillOptions } from "./planners/drill.ts";
export { planProtection, protect, type PlanProtectionOptions, type ProtectOptions } from "./protect/edge/protect.ts";
export type { ProtectionPlan } from "./protect/types.ts";
export { PlanError } from "./plan/error.ts";
