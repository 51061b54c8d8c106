/** What one execution is given, what it reports, and what all of its steps share. */
import type { Expected, History, Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import type { Plan } from "../../plan/plan.ts";
import type { Action, Check, Step } from "../../plan/step.ts";
import type { JournalEvent } from "../../plan/journal.ts";
import type { PlanState } from "../../plan/progress.ts";
import type { Context, FreshBackup } from "./context.ts";
import type { Runners } from "../../survey/edge/places.ts";
import type { StartWatch } from "./failed-start.ts";
import type { NorthdWatch } from "./northd-watch.ts";
import type { Watcher } from "./watcher.ts";

/** What happens, when it happens. */
export type Progress =
  | {
      readonly type: "step";
      readonly step: Step;
      readonly number: number;
      readonly of: number;
      readonly attempt: number;
    }
  /** One of its actions begins. */
  | { readonly type: "action"; readonly step: Step; readonly action: Action }
  /** The actions of the step are done. What they lead to has not been checked yet. */
  | { readonly type: "acted"; readonly step: Step }
  | { readonly type: "waiting"; readonly step: Step; readonly reason: string }
  /** `found`: the step had been done before. */
  | {
      readonly type: "done";
      readonly step: Step;
      readonly how: "acted" | "found";
      readonly notes: readonly string[];
      /** The `notes` of the result repeat these notes. */
      readonly isInResult?: boolean;
    }
  | { readonly type: "undo"; readonly step: Step; readonly attempt: number }
  | { readonly type: "undone"; readonly step: Step; readonly notes: readonly string[] }
  /** Something that the operator should know, such as an operation lock that not all members grant. */
  | { readonly type: "note"; readonly text: string };

export interface ExecuteOptions {
  /** The site that the plan was made for. */
  readonly site: Site;
  /** Asked before each step that changes something. Default: every step is done. */
  readonly confirm?: ((step: Step) => boolean | Promise<boolean>) | undefined;
  /**
   * Takes back what was done, the last step first. If new servers have served clients, this loses what clients have written
   * since, and needs `lose writes`.
   */
  readonly undo?: boolean | "lose writes" | undefined;
  /**
   * Undoes the plan at once if that loses nothing: if it fails right after the pause of ovn-northd, after the stop and before a file
   * is moved, or because a new cluster lacks the restored rows and no client has written yet.
   */
  readonly takesBack?: boolean | undefined;
  /** Whether success requires that the client addresses which worked before still work. Default: true. */
  readonly checksClients?: boolean | undefined;
  /** For the journal, so that a later process can resume or undo the plan. Default: that of the plan, if it has one. */
  readonly workFolder?: string | undefined;
  readonly freshBackup?: FreshBackup | undefined;
  /** Stops as soon as possible. A restart or a removal that is running is finished first. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** What earlier observations have shown. */
  readonly history?: History | undefined;
  /** Default: what the site expects. */
  readonly expected?: Expected | undefined;
  /** How long everything must have been healthy before a member goes down, in ms. Default: two election timers. */
  readonly settleMs?: number | undefined;
  /** Between two observations, in ms. Default: 500. */
  readonly pollMs?: number | undefined;
  /**
   * How long a step waits for ssh or the API server if they fail during the plan, in ms. It then checks its conditions again, and
   * goes on. With 0, the plan stops at once. Default: 5 minutes.
   */
  readonly outageMs?: number | undefined;
  /** Replaces the runners of the site. */
  readonly runners?: Runners | undefined;
  /** Replaces the observations of the site. */
  readonly observe?: (() => Promise<Observation>) | undefined;
  /** An operation lock that the caller holds. Default: `execute` acquires one. */
  readonly lock?: { readonly signal: AbortSignal } | undefined;
}

/** What the steps of one execution share. */
export interface Run {
  readonly plan: Plan;
  readonly options: ExecuteOptions;
  readonly context: Context;
  readonly watcher: Watcher;
  readonly northd: NorthdWatch;
  readonly starts: StartWatch;
  readonly record: (event: JournalEvent) => Promise<void>;
  readonly state: () => PlanState;
  /** Returns one text for each running server that the step restarts. It changes with each start. */
  readonly startsOf?: ((step: Step) => Promise<string[]>) | undefined;
  /** Whether the operation lock is still held. */
  readonly isLocked: () => Promise<boolean>;
  /** Throws if an outage may have kept a question or a command of this attempt from arriving. */
  readonly checkLinks: (step: Step) => Promise<void>;
  readonly notes: string[];
  /** The steps that resume or start ovn-northd, if an earlier process has run them. */
  readonly earlierActivations: readonly Step[];
  /** Conditions that held at the end of the step before. */
  readonly confirmed: Check[];
  /** The places and paths to which this process has moved files. */
  readonly placed: Set<string>;
  /** Why commands have failed that were to start the servers of a new cluster. */
  readonly failedStarts: string[];
}
