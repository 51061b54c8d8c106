/** The documented functions of `@ovnha/operations/watch`, with argument checks. */
import { checked } from "../arguments.ts";
import { drill as uncheckedDrill } from "../execute/drill/edge/drill.ts";
import { planDrill as uncheckedPlanDrill } from "../planners/drill.ts";
import { planProtection as uncheckedPlanProtection, protect as uncheckedProtect } from "../protect/edge/protect.ts";
import { findUnprotected as uncheckedFindUnprotected } from "../protect/edge/unprotected.ts";
import * as signatures from "../signatures.ts";

export const drill: typeof uncheckedDrill = checked(uncheckedDrill, signatures.drill);
export const findUnprotected: typeof uncheckedFindUnprotected = checked(
  uncheckedFindUnprotected,
  signatures.findUnprotected,
);
export const planDrill: typeof uncheckedPlanDrill = checked(uncheckedPlanDrill, signatures.planDrill);
export const planProtection: typeof uncheckedPlanProtection = checked(
  uncheckedPlanProtection,
  signatures.planProtection,
);
export const protect: typeof uncheckedProtect = checked(uncheckedProtect, signatures.protect);
