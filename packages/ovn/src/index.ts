/**
 * Typed clients for OVN's Northbound and Southbound databases, and a reconciler. Start with `openNorthbound` or
 * `openSouthbound`. This library is not a part of the OVN project.
 * @module
 */
export { fakeNorthd, type FakeNorthd, type FakeNorthdOptions } from "./edge/fake-northd.ts";
export {
  type NorthboundDatabase,
  openNorthbound,
  openSouthbound,
  type OvnDatabase,
  type OvnOptions,
  type Release,
  type SouthboundDatabase,
} from "./edge/open.ts";
export { checkAddress, checkMatch, type CheckMatchOptions } from "./expressions/check.ts";
export { type DesiredRow, type DesiredState, DesiredStateError } from "./reconcile/desired.ts";
export type { KeepStateOptions, KeptState } from "./reconcile/edge/keep.ts";
export {
  type NorthboundPlan,
  type OtherParties,
  type PlannedChange,
  type PlannedEffect,
  type ReconcileOptions,
  type Reconciliation,
  StalePlanError,
  type Stranger,
} from "./reconcile/plan.ts";
export { Northbound } from "./schema/northbound.ts";
export type { UnlistedValue } from "./schema/releases.ts";
export { Southbound } from "./schema/southbound.ts";
export type { OvnVerbs } from "./verbs/verbs.ts";
