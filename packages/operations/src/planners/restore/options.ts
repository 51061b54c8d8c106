/** Options of restores. */
import type { PlanCode } from "../../plan/plan.ts";
import type { Survey } from "../../survey/survey.ts";
import type { StageOptions } from "../northbound-first.ts";

export interface ReplaceOptions {
  /** Refusals that the operator accepts, by code. */
  readonly accept?: readonly PlanCode[] | undefined;
  /** How long one member may take to be connected, in ms. Default: 180,000, and 1,000 for each MB that is restored. */
  readonly connectMs?: number | undefined;
  /** Only adds the member: the plan is refused if the cluster has a server at its address. */
  readonly isNew?: boolean | undefined;
  /** The survey that the observation and the facts come from. Without it, a cluster that was born by accident is not recognized. */
  readonly survey?: Partial<Survey> | undefined;
}

export interface RestoreOptions extends Omit<ReplaceOptions, "isNew" | "survey">, StageOptions {
  /** The clusters that the site is known to have had, by schema name. Default: those of the survey and of the site file. */
  readonly clusterIds?: Readonly<Record<string, string | undefined>> | undefined;
  /** A source that is older is refused, in ms. Default: 24 hours. */
  readonly sourceAgeMsMax?: number | undefined;
  /** Of the new cluster, in ms. Default: the timer that each database had, or 1,000 if that is unknown. */
  readonly electionTimerMs?: number | undefined;
  /** Stops the controllers of the layout profile during the restore. Default: true. */
  readonly freeze?: boolean | undefined;
  /**
   * Includes entries of a member's file that it does not mark as committed. Default: true. A crash loses the mark more
   * easily than the entry, so clients may have been told that these changes are committed.
   */
  readonly includeUncommitted?: boolean | undefined;
  /** Moves the southbound database away without a backup of it, so that the platform and ovn-northd make a new one. */
  readonly rebuildSouthbound?: boolean | undefined;
}
