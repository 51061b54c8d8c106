/** `@ovnha/operations/core`: what programs need that show plans in their own way. Everything here is pure. */
export { checkCondition } from "./judge/conditions.ts";
export {
  decideKeeper,
  type KeeperDecision,
  type KeeperEvidence,
  type KeeperFacts,
  type PastAction,
} from "./keep/policy.ts";
export { rehearsalText } from "./plan/render.ts";
export { combinePlans } from "./plan/plan.ts";
export { type Action, type Check, isByHand, type Undo } from "./plan/step.ts";
export { isHalfDone } from "./lock/unfinished.ts";
export { outlineRecovery } from "./recovery/recovery.ts";
export type { RecoverySummary } from "./recovery/summary.ts";
export { ACCEPTABLE } from "./restore/findings.ts";
