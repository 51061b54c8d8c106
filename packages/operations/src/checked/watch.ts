/** The documented functions of `@ovnha/operations/watch`, with argument checks. */
import { checked } from "../arguments.ts";
import { drill as uncheckedDrill } from "../execute/drill/edge/drill.ts";
import { planDrill as uncheckedPlanDrill } from "../planners/drill.ts";
import { checkProtection as uncheckedCheckProtection } from "../protect/check/edge/check.ts";
import { summarizeOutage as uncheckedSummarizeOutage } from "../protect/check/edge/outage.ts";
import { planProtection as uncheckedPlanProtection, protect as uncheckedProtect } from "../protect/edge/protect.ts";
import { findUnprotected as uncheckedFindUnprotected } from "../protect/edge/unprotected.ts";
import * as signatures from "../signatures.ts";

export const checkProtection: typeof uncheckedCheckProtection = /* @__PURE__ */ checked(
  uncheckedCheckProtection,
  signatures.checkProtection,
);
export const drill: typeof uncheckedDrill = /* @__PURE__ */ checked(uncheckedDrill, signatures.drill);
export const findUnprotected: typeof uncheckedFindUnprotected = /* @__PURE__ */ checked(
  uncheckedFindUnprotected,
  signatures.findUnprotected,
);
export const planDrill: typeof uncheckedPlanDrill = /* @__PURE__ */ checked(uncheckedPlanDrill, signatures.planDrill);
export const planProtection: typeof uncheckedPlanProtection = /* @__PURE__ */ checked(
  uncheckedPlanProtection,
  signatures.planProtection,
);
export const protect: typeof uncheckedProtect = /* @__PURE__ */ checked(uncheckedProtect, signatures.protect);
export const summarizeOutage: typeof uncheckedSummarizeOutage = /* @__PURE__ */ checked(
  uncheckedSummarizeOutage,
  signatures.summarizeOutage,
);
