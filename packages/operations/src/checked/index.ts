/** The documented functions of `@ovnha/operations`, with argument checks. */
import { checked } from "../arguments.ts";
import { execute as uncheckedExecute } from "../execute/edge/execute.ts";
import { passGate as uncheckedPassGate } from "../execute/gate/edge/pass.ts";
import { gate as uncheckedGate } from "../execute/gate/gate.ts";
import { readOperation as uncheckedReadOperation } from "../plan/edge/work-folder.ts";
import { renderPlan as uncheckedRenderPlan } from "../plan/render.ts";
import { planKick as uncheckedPlanKick } from "../planners/kick.ts";
import { planLeave as uncheckedPlanLeave } from "../planners/leave.ts";
import { surveyRecovery as uncheckedSurveyRecovery } from "../planners/recover/edge/survey-recovery.ts";
import { planRecovery as uncheckedPlanRecovery } from "../planners/recover/plan.ts";
import { planReplace as uncheckedPlanReplace } from "../planners/replace/plan.ts";
import { planRestart as uncheckedPlanRestart } from "../planners/restart.ts";
import { surveyRestore as uncheckedSurveyRestore } from "../planners/restore/edge/survey-restore.ts";
import { planRestore as uncheckedPlanRestore } from "../planners/restore/plan.ts";
import { planTimer as uncheckedPlanTimer } from "../planners/timer.ts";
import { rehearsePlan as uncheckedRehearsePlan } from "../rehearse/edge/rehearse-plan.ts";
import { readSource as uncheckedReadSource } from "../survey/edge/source.ts";
import * as signatures from "../signatures.ts";

export const execute: typeof uncheckedExecute = /* @__PURE__ */ checked(uncheckedExecute, signatures.execute);
export const gate: typeof uncheckedGate = /* @__PURE__ */ checked(uncheckedGate, signatures.gate);
export const passGate: typeof uncheckedPassGate = /* @__PURE__ */ checked(uncheckedPassGate, signatures.passGate);
export const planKick: typeof uncheckedPlanKick = /* @__PURE__ */ checked(uncheckedPlanKick, signatures.planKick);
export const planLeave: typeof uncheckedPlanLeave = /* @__PURE__ */ checked(uncheckedPlanLeave, signatures.planLeave);
export const planRecovery: typeof uncheckedPlanRecovery = /* @__PURE__ */ checked(
  uncheckedPlanRecovery,
  signatures.planRecovery,
);
export const planReplace: typeof uncheckedPlanReplace = /* @__PURE__ */ checked(
  uncheckedPlanReplace,
  signatures.planReplace,
);
export const planRestart: typeof uncheckedPlanRestart = /* @__PURE__ */ checked(
  uncheckedPlanRestart,
  signatures.planRestart,
);
export const planRestore: typeof uncheckedPlanRestore = /* @__PURE__ */ checked(
  uncheckedPlanRestore,
  signatures.planRestore,
);
export const planTimer: typeof uncheckedPlanTimer = /* @__PURE__ */ checked(uncheckedPlanTimer, signatures.planTimer);
export const readOperation: typeof uncheckedReadOperation = /* @__PURE__ */ checked(
  uncheckedReadOperation,
  signatures.readOperation,
);
export const readSource: typeof uncheckedReadSource = /* @__PURE__ */ checked(
  uncheckedReadSource,
  signatures.readSource,
);
export const rehearsePlan: typeof uncheckedRehearsePlan = /* @__PURE__ */ checked(
  uncheckedRehearsePlan,
  signatures.rehearsePlan,
);
export const renderPlan: typeof uncheckedRenderPlan = /* @__PURE__ */ checked(
  uncheckedRenderPlan,
  signatures.renderPlan,
);
export const surveyRecovery: typeof uncheckedSurveyRecovery = /* @__PURE__ */ checked(
  uncheckedSurveyRecovery,
  signatures.surveyRecovery,
);
export const surveyRestore: typeof uncheckedSurveyRestore = /* @__PURE__ */ checked(
  uncheckedSurveyRestore,
  signatures.surveyRestore,
);
