/**
 * Diagnoses, restarts, repairs and restores clusters. Start with `examine`. Each operation has a planner that changes
 * nothing, and a function that executes the plan.
 * @module
 */
export { convertSchemas } from "./convert/edge/convert.ts";
export { type ConversionOptions, type ConversionPlan, planConversion } from "./convert/edge/plan.ts";
export type { AcceptancePlan } from "./examine/acceptance-plan.ts";
export type { AdmissionPlan } from "./examine/admission-plan.ts";
export {
  type AdmitOptions,
  type AdmitResult,
  admitBootstrap,
  withdrawAdmission,
} from "./examine/edge/admit-bootstrap.ts";
export { type AcceptOptions, type AcceptResult, acceptCluster } from "./examine/edge/accept-cluster.ts";
export { type AdvisedExamination, adviseNextStep, type AdviseOptions } from "./examine/edge/advise.ts";
export { recentChanges } from "./examine/edge/changes.ts";
export type { Examination, ExamineOptions } from "./examine/edge/examination.ts";
export { examine, Examiner } from "./examine/edge/examine.ts";
export { prepareRecovery } from "./examine/edge/prepare-recovery.ts";
export type { PreparedRecovery, RecoveryRequest } from "./examine/edge/recovery-request.ts";
export type { NextStep } from "./examine/next-step.ts";
export type { OutageCause, OutageRisk } from "./examine/outage.ts";
export type { Unchecked } from "./examine/unchecked.ts";
export { drill, type DrillOptions } from "./execute/drill/edge/drill.ts";
export type { FreshBackup } from "./execute/edge/context.ts";
export { execute } from "./execute/edge/execute.ts";
export { rehearseInSurvey } from "./execute/edge/rehearse-survey.ts";
export type { OldSchema, Result } from "./execute/edge/result.ts";
export type { ExecuteOptions, Progress } from "./execute/edge/run.ts";
export { podDangers } from "./execute/gate/edge/hosts.ts";
export { type Passage, passGate, type PassOptions } from "./execute/gate/edge/pass.ts";
export type { GateOptions, GateVerdict } from "./execute/gate/gate.ts";
export type { GateHold } from "./execute/lock/edge/hold.ts";
export type { UnderWay } from "./execute/lock/edge/under-way.ts";
export type { ContentResult } from "./execute/probe/edge/content.ts";
export type { ProbeResult } from "./execute/probe/edge/write.ts";
export type { ProbeTarget as NoOpTarget } from "./execute/probe/test-write.ts";
export { Keeper, type KeeperBudget, type KeeperOptions } from "./keeper/edge/keeper.ts";
export type { KeeperEvent } from "./keeper/report.ts";
export type { KeeperDecision, KeeperResult } from "./keeper/types.ts";
export type { DrillPause, DrillRecord } from "./memory/drill-record.ts";
export { type ChartBackupOptions, withChartBackups } from "./memory/edge/chart-backups.ts";
export { withOffsiteBackups } from "./memory/edge/offsite.ts";
export { withRescuedBackups } from "./memory/edge/rescued.ts";
export { SiteMemory } from "./memory/edge/site-memory.ts";
export { stateFolder } from "./memory/edge/state-files.ts";
export { isSiteCluster } from "./memory/edge/unaccepted-clusters.ts";
export { type Operation, readOperation } from "./plan/edge/work-folder.ts";
export { PlanError } from "./plan/error.ts";
export type { Plan, PlanCode, PlanFinding, RestorePlan } from "./plan/plan.ts";
export type { PlanState } from "./plan/progress.ts";
export { type RenderFormat, type RenderOptions, renderPlan } from "./plan/render.ts";
export type { Action, Check, Step, Undo } from "./plan/step.ts";
export { type DrillPlan, planDrill, type PlanDrillOptions } from "./planners/drill.ts";
export { type KickPlan, planKick } from "./planners/kick.ts";
export { planLeave } from "./planners/leave.ts";
export { surveyRecovery } from "./planners/recover/edge/survey-recovery.ts";
export { planRecovery, type RecoveryFacts, type RecoveryOptions, type RecoveryPlan } from "./planners/recover/plan.ts";
export { renderRunbook, runbook, type Runbook } from "./planners/recover/runbook.ts";
export type { RecoverySummary } from "./planners/recover/summary.ts";
export type { DataAnswer, DataChoice } from "./steps/decision.ts";
export type { RemoveOptions } from "./planners/removal.ts";
export { planReplace } from "./planners/replace/plan.ts";
export { planRestart, type RestartOptions, type RestartPlan } from "./planners/restart.ts";
export type { SourceAt } from "./planners/restore/edge/cut-at.ts";
export { readSourceAt, type SourceAtOptions } from "./planners/restore/edge/source-at.ts";
export { surveyRestore } from "./planners/restore/edge/survey-restore.ts";
export type { ReplaceOptions, RestoreOptions } from "./planners/restore/options.ts";
export { planRestore } from "./planners/restore/plan.ts";
export { planTimer, type TimerOptions } from "./planners/timer.ts";
export { checkProtection, type CheckProtectionOptions } from "./protect/check/edge/check.ts";
export { type OutageSummary, summarizeOutage } from "./protect/check/edge/outage.ts";
export type { KeeperForecast } from "./protect/check/forecast.ts";
export type { ProtectionCheck, ProtectionPart } from "./protect/check/types.ts";
export { planProtection, type PlanProtectionOptions, protect, type ProtectOptions } from "./protect/edge/protect.ts";
export { findUnprotected, type UnprotectedOptions } from "./protect/edge/unprotected.ts";
export type { ProtectionPlan, ProtectionStep, Unprotected } from "./protect/types.ts";
export type { ProtectionFiles } from "./protect/units.ts";
export { rehearsePlan, type RehearsePlanOptions } from "./rehearse/edge/rehearse-plan.ts";
export type { SurveyOptions } from "./survey/edge/hosts.ts";
export type { OffsiteOptions } from "./survey/edge/offsite-backups.ts";
export { readSource, type SourceOptions } from "./survey/edge/source.ts";
export { type SiteSurveyOptions, surveySite } from "./survey/edge/survey-site.ts";
export type { RestoreFacts, SourceFacts } from "./survey/facts.ts";
export type { Survey } from "./survey/survey.ts";
export type { UndeletePlan, UndeleteRequest } from "./undelete/edge/request.ts";
export { planUndelete, undelete } from "./undelete/edge/undelete.ts";
