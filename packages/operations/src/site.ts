/** `@ovnha/operations/site`: one picture of the whole site, and the whole of `ovnha recover` for programs. */
export { type PreparedRecovery, prepareRecovery, type RecoveryRequest } from "./examine/edge/prepare-recovery.ts";
export { rehearseInSurvey } from "./execute/edge/rehearse-survey.ts";
export { kubeOvnBlocker } from "./execute/edge/obstacles.ts";
export { podDangers } from "./execute/gate/edge/hosts.ts";
export { followClusters } from "./survey/edge/records.ts";
export { surveySite } from "./survey/edge/survey-site.ts";
export type { Survey } from "./survey/survey.ts";
export { type ChartBackupOptions, withChartBackups } from "./memory/edge/chart-backups.ts";
export { SiteMemory } from "./memory/edge/site-memory.ts";
export { stateFolder, writeHistory } from "./memory/edge/state-files.ts";
export { findUnacceptedClusters } from "./memory/edge/unaccepted-clusters.ts";
export { parseHistory } from "./memory/formats.ts";
export { examine, Examiner } from "./examine/edge/examine.ts";
export type { Examination, ExamineOptions } from "./examine/edge/examination.ts";
export { readSourceAt, type SourceAt, type SourceAtOptions } from "./planners/restore/edge/source-at.ts";
export { planUndelete, undelete, type UndeletePlan, type UndeleteRequest } from "./undelete/edge/undelete.ts";
export { convertSchemas } from "./convert/edge/convert.ts";
export { type ConversionOptions, type ConversionPlan, planConversion } from "./convert/edge/plan.ts";
