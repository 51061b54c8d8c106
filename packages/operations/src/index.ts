/**
 * `@ovnha/operations`: changes clusters. Planners return a `Plan`, and `execute` carries out any of them. `/core` has more detail of
 * plans, for programs that show them in their own way.
 */
export { execute, type Result } from "./execute/edge/execute.ts";
export type { ExecuteOptions, Progress } from "./execute/edge/run.ts";
export type { FreshBackup } from "./execute/edge/context.ts";
export { type Operation, readOperation } from "./execute/edge/work-folder.ts";
export type { PlanState } from "./execute/machine.ts";
export { gate, type GateOptions, type GateVerdict, settleTimeOf } from "./judge/gate.ts";
export { operationsUnderWay, releaseClaims, type UnderWay } from "./lock/edge/under-way.ts";
export { type Passage, passGate, type PassOptions } from "./judge/edge/pass.ts";
export type { GateHold } from "./lock/edge/hold.ts";
export type { Plan, PlanCode, PlanFinding, RestorePlan } from "./plan/plan.ts";
export { type RenderOptions, renderPlan } from "./plan/render.ts";
export type { Step } from "./plan/step.ts";
export { compareContent, type ContentResult } from "./probe/edge/content.ts";
export { type ProbeResult, probeWrite } from "./probe/edge/write.ts";
export type { NoOpTarget } from "./probe/no-op.ts";
export { planKick } from "./recipes/kick.ts";
export { planLeave } from "./recipes/leave.ts";
export { planRestart } from "./recipes/restart.ts";
export { planTimer } from "./recipes/timer.ts";
export { surveyRecovery } from "./recovery/edge/survey.ts";
export { planRecovery, type RecoveryPlan } from "./recovery/recovery.ts";
export { renderRunbook, runbook } from "./recovery/runbook.ts";
export { rehearsePlan } from "./rehearse/edge/rehearse-plan.ts";
export { planReplace } from "./restore/plan-replace.ts";
export { planRestore } from "./restore/plan-restore.ts";
export { readSource } from "./restore/edge/source.ts";
export { surveyRestore } from "./restore/edge/survey.ts";
