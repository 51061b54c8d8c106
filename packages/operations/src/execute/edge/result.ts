/** How the execution of a plan has ended. */
import type { PlanFinding } from "../../plan/plan.ts";
import type { PlanState } from "../../plan/progress.ts";
import type { Withdrawn } from "./failed-join.ts";

export type Result = {
  readonly state: PlanState;
  readonly notes: readonly string[];
  /** What is wrong even if every step has run: an ovn-northd is still paused or stopped, or Southbound was erased meanwhile. */
  readonly shortfalls?: readonly PlanFinding[];
  /** The databases that a finished plan has brought back with an older schema. `convertSchemas` upgrades them. */
  readonly oldSchemas?: readonly OldSchema[];
} & (
  | { readonly outcome: "done" | "undone"; readonly canUndo: CanUndo }
  /** The operator did not agree to this step. Nothing after it was begun. */
  | { readonly outcome: "declined"; readonly step: string }
  /** This step failed, and nothing after it was begun. */
  | {
      readonly outcome: "stopped";
      readonly step: string;
      readonly reason: string;
      /** `reason` without the title of the step. */
      readonly detail?: string;
      readonly remedy: string;
      /** `remedy` without the advice to resume, for a caller that makes a new plan. Absent if no repair is known. */
      readonly repair?: string | undefined;
      /** A member's data has changed since the plan was made, so a new plan may succeed without any repair. */
      readonly isOutdated?: boolean;
      readonly canResume: boolean;
      readonly canUndo: CanUndo;
      /** The plan was undone at once, see `ExecuteOptions.takesBack`. */
      readonly isTakenBack?: boolean;
      /** These servers died while they joined. They were stopped, and their new ids were removed again. */
      readonly withdrawn?: Withdrawn;
    }
);

/** A database whose schema `version` is older than the one that the site had, or has installed. */
export type OldSchema = { readonly database: string; readonly version: string; readonly expected: string };

/** Whether the plan can be taken back; "lose writes": only without what clients have written since. */
export type CanUndo = boolean | "lose writes";
