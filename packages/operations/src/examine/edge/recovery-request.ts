/** What `prepareRecovery` is asked, and what it returns. */
import type { Site } from "@ovnha/cluster/internal/core";
import type { PlanState } from "../../plan/progress.ts";
import type { RecoveryOptions, RecoveryPlan } from "../../planners/recover/plan.ts";
import type { RehearsePlanOptions } from "../../rehearse/edge/rehearse-plan.ts";
import type { OffsiteOptions } from "../../survey/edge/offsite-backups.ts";
import type { SiteSurveyOptions } from "../../survey/edge/survey-site.ts";
import type { Survey } from "../../survey/survey.ts";
import type { Examination } from "./examination.ts";

export type RecoveryRequest = Pick<SiteSurveyOptions, "databases" | "history" | "accepted" | "signal"> &
  Pick<RecoveryOptions, "stopped" | "accept" | "northboundFirst" | "resynchronized"> &
  Pick<OffsiteOptions, "env"> &
  Pick<RehearsePlanOptions, "variationsMax"> & {
    /** An absolute folder on this machine for the journals and the memory of this site. `stateFolder(site)` is that of `ovnha`. */
    readonly stateFolder: string;
    /** The `keep` of the answer that the operator has chosen from an earlier plan's `choice`. */
    readonly keep?: readonly string[] | undefined;
    /** Continues the last plan of this machine where that is safe. Default: a new plan, which also finishes an interrupted one. */
    readonly resume?: boolean | undefined;
    /** Takes back the last recovery, also one that another machine has begun. See `ExecuteOptions.undo`. */
    readonly undo?: boolean | "lose writes" | undefined;
    /** Called with what takes time, such as the wait for the claim of a machine that has died. */
    readonly onNote?: ((text: string) => void) | undefined;
  };

/** Pass `plan`, `site` and `undo` to `execute`. */
export interface PreparedRecovery {
  /** It is rehearsed. */
  readonly plan: RecoveryPlan;
  readonly site: Site;
  readonly undo: boolean | "lose writes";
  /** The clusters that `keep` has chosen, and that stay in service. Pass them to `acceptCluster` before you execute the plan. */
  readonly clustersToAccept: readonly string[];
  /** How far the plan has come, if it was begun before. */
  readonly state?: PlanState;
  readonly survey: Survey;
  /** The causes and the notices that the plan was made from. */
  readonly examination: Examination;
}
