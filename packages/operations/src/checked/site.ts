/** The documented functions of `@ovnha/operations/site`, with argument checks. */
import { checked } from "../arguments.ts";
import { convertSchemas as uncheckedConvertSchemas } from "../convert/edge/convert.ts";
import { planConversion as uncheckedPlanConversion } from "../convert/edge/plan.ts";
import { adviseNextStep as uncheckedAdviseNextStep } from "../examine/edge/advise.ts";
import { examine as uncheckedExamine } from "../examine/edge/examine.ts";
import { prepareRecovery as uncheckedPrepareRecovery } from "../examine/edge/prepare-recovery.ts";
import { rehearseInSurvey as uncheckedRehearseInSurvey } from "../execute/edge/rehearse-survey.ts";
import { podDangers as uncheckedPodDangers } from "../execute/gate/edge/hosts.ts";
import { withChartBackups as uncheckedWithChartBackups } from "../memory/edge/chart-backups.ts";
import { withOffsiteBackups as uncheckedWithOffsiteBackups } from "../memory/edge/offsite.ts";
import { withRescuedBackups as uncheckedWithRescuedBackups } from "../memory/edge/rescued.ts";
import {
  stateFolder as uncheckedStateFolder,
  writeHistory as uncheckedWriteHistory,
} from "../memory/edge/state-files.ts";
import { isSiteCluster as uncheckedIsSiteCluster } from "../memory/edge/unaccepted-clusters.ts";
import { parseHistory as uncheckedParseHistory } from "../memory/formats.ts";
import { readSourceAt as uncheckedReadSourceAt } from "../planners/restore/edge/source-at.ts";
import { surveySite as uncheckedSurveySite } from "../survey/edge/survey-site.ts";
import { planUndelete as uncheckedPlanUndelete, undelete as uncheckedUndelete } from "../undelete/edge/undelete.ts";
import * as signatures from "../signatures.ts";

export const adviseNextStep: typeof uncheckedAdviseNextStep = /* @__PURE__ */ checked(
  uncheckedAdviseNextStep,
  signatures.adviseNextStep,
);
export const convertSchemas: typeof uncheckedConvertSchemas = /* @__PURE__ */ checked(
  uncheckedConvertSchemas,
  signatures.convertSchemas,
);
export const examine: typeof uncheckedExamine = /* @__PURE__ */ checked(uncheckedExamine, signatures.examine);
export const isSiteCluster: typeof uncheckedIsSiteCluster = /* @__PURE__ */ checked(
  uncheckedIsSiteCluster,
  signatures.isSiteCluster,
);
export const parseHistory: typeof uncheckedParseHistory = /* @__PURE__ */ checked(
  uncheckedParseHistory,
  signatures.parseHistory,
);
export const planConversion: typeof uncheckedPlanConversion = /* @__PURE__ */ checked(
  uncheckedPlanConversion,
  signatures.planConversion,
);
export const planUndelete: typeof uncheckedPlanUndelete = /* @__PURE__ */ checked(
  uncheckedPlanUndelete,
  signatures.planUndelete,
);
export const podDangers: typeof uncheckedPodDangers = /* @__PURE__ */ checked(
  uncheckedPodDangers,
  signatures.podDangers,
);
export const prepareRecovery: typeof uncheckedPrepareRecovery = /* @__PURE__ */ checked(
  uncheckedPrepareRecovery,
  signatures.prepareRecovery,
);
export const readSourceAt: typeof uncheckedReadSourceAt = /* @__PURE__ */ checked(
  uncheckedReadSourceAt,
  signatures.readSourceAt,
);
export const rehearseInSurvey: typeof uncheckedRehearseInSurvey = /* @__PURE__ */ checked(
  uncheckedRehearseInSurvey,
  signatures.rehearseInSurvey,
);
export const stateFolder: typeof uncheckedStateFolder = /* @__PURE__ */ checked(
  uncheckedStateFolder,
  signatures.stateFolder,
);
export const surveySite: typeof uncheckedSurveySite = /* @__PURE__ */ checked(
  uncheckedSurveySite,
  signatures.surveySite,
);
export const undelete: typeof uncheckedUndelete = /* @__PURE__ */ checked(uncheckedUndelete, signatures.undelete);
export const withChartBackups: typeof uncheckedWithChartBackups = /* @__PURE__ */ checked(
  uncheckedWithChartBackups,
  signatures.withChartBackups,
);
export const withOffsiteBackups: typeof uncheckedWithOffsiteBackups = /* @__PURE__ */ checked(
  uncheckedWithOffsiteBackups,
  signatures.withOffsiteBackups,
);
export const withRescuedBackups: typeof uncheckedWithRescuedBackups = /* @__PURE__ */ checked(
  uncheckedWithRescuedBackups,
  signatures.withRescuedBackups,
);
export const writeHistory: typeof uncheckedWriteHistory = /* @__PURE__ */ checked(
  uncheckedWriteHistory,
  signatures.writeHistory,
);
