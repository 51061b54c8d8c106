/**
 * `@ovnha/operations`: changes clusters. Planners return a `Plan`, and `execute` carries out any of them. `/core` has more detail of
 * plans, for programs that show them in their own way.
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
