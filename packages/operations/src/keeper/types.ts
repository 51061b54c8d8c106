/** The input and the output of the keeper's policy. */
import type { Verdict } from "@ovnha/cluster/core";
import type { KeeperRight } from "@ovnha/cluster/internal/core";
import type { RepairObstacles, SetAsideWrites } from "@ovnha/cluster/internal";
import type { ClusterDoubt } from "@ovnha/cluster/internal";
import type { Plan } from "../plan/plan.ts";
import type { RecoveryFacts } from "../planners/recover/plan.ts";
import type { Decision } from "../steps/decision.ts";
import type { ObservedClusters } from "./observed-clusters.ts";
import type { Volumes } from "./volumes.ts";

/** An action of any keeper of this cluster. `begun`: it runs, or was interrupted. `refused`: it changed no server and no file. */
export interface PastAction {
  /** The ID of the plan that this action executed. */
  readonly id?: string | undefined;
  readonly key: string;
  readonly outcome: "begun" | "done" | "failed" | "refused";
  readonly ageMs: number;
}

export type KeeperFacts = Omit<RecoveryFacts, "hosts"> & {
  /** From `surveyRecovery`. Without it, the plan of a decision can be read and simulated, but not executed. */
  readonly hosts?: RecoveryFacts["hosts"] | undefined;
  readonly actions: readonly PastAction[];
  /** The IDs of the actions after which a survey has found ovn-northd running. A later pause is an operator's. */
  readonly cleanedUp?: readonly string[] | undefined;
  /** The IDs of the actions after which every database has had a leader. A later stop is an operator's. */
  readonly endedStops?: readonly string[] | undefined;
  /** The simulation has refused a rebuild or restore during this outage. */
  readonly isRebuildUnsafe?: boolean | undefined;
  /** A description of whatever holds the operation lock or the gate. */
  readonly otherOperation?: string | undefined;
  /** Set if that operation was abandoned after it had moved files: how to finish or undo it. */
  readonly unfinishedRemedy?: string | undefined;
  /** That operation is a hold of the gate, and not a plan. */
  readonly isGateHeld?: boolean | undefined;
  /** The IDs of keeper plans that have moved files and still hold the operation lock. They do not count as another operation. */
  readonly halfDone?: readonly string[] | undefined;
  /** The file systems that held the members' files. Without them, an empty directory may be an unmounted disk, so the keeper does not rebuild. */
  readonly volumes?: Volumes | undefined;
  /** What earlier rounds have shown about the clusters, in addition to `history`. */
  readonly observed?: ObservedClusters | undefined;
  /** The running clusters that may not continue the data in the backups. The keeper is not idle while there is one. */
  readonly doubts?: readonly ClusterDoubt[] | undefined;
  /** The keeper began without state, and has not confirmed a cluster since. */
  readonly isNew?: boolean | undefined;
  /** The UID that the database workload had when the keeper last saw the original clusters working. */
  readonly workloadUid?: string | undefined;
  /** A reading of the Kube-OVN masters that is newer than the one in `site.platform`. */
  readonly kubernetes?: RepairObstacles | undefined;
  /**
   * From a keeper that runs in real time: how long it has paused since its last decision, in ms, and the time now. Such a keeper gets
   * `acting` for a new cluster shortly before the evidence time ends, so that it can prepare the files meanwhile.
   */
  readonly pace?: { readonly pausedMs: number; readonly nowMs: number } | undefined;
  /** From `examine`. The keeper is not idle while this verdict or one of the `notices` is critical. */
  readonly verdict?: Verdict | undefined;
};

export type KeeperDecision = {
  readonly text: string;
  /** Why the keeper does not act: the name of a precondition or a limit in docs/reference/keeper-rules.md. */
  readonly code?: string | undefined;
  /** For `needs-person` and `stopped`: the ovnha command that the operator should run next. */
  readonly nextCommand?: "doctor" | "recover" | "restore" | undefined;
  /** Why a recovery would be refused now, and what the operator must do before `nextCommand`. */
  readonly tasks?: Plan["blockers"] | undefined;
  /** `text` already describes the problem of the first task, so an alert adds only its remedy. */
  readonly isTaskInText?: boolean | undefined;
  /** For `restore`: the directory in which the keeper has found the backup. */
  readonly backups?: string | undefined;
  /** While the keeper collects evidence for an allowed action: when it will have enough, in ms since 1970. It changes nothing sooner. */
  readonly dueMs?: number | undefined;
  /** Clients can write to a second cluster, and the keeper does not stop it. */
  readonly isSplitBrain?: boolean | undefined;
  /** While the keeper is waiting: why no repair will follow, unless something changes. */
  readonly obstacle?: string | undefined;
} & (
  | { readonly state: "idle" | "waiting" | "stopped" | "needs-person" }
  | {
      readonly state: "proposing" | "acting";
      readonly right: KeeperRight;
      readonly key: string;
      readonly plan: Plan;
      /** The action's name in docs/reference/keeper-rules.md. */
      readonly action: ActionName;
      /** What the plan loses, apart from the rows that it sets aside. */
      readonly losses: readonly string[];
    }
);

export type ActingDecision = Extract<KeeperDecision, { readonly plan: unknown }>;

/** The end of an action. */
export type KeeperResult = {
  readonly outcome: "done" | "failed" | "refused";
  readonly text: string;
  /** The acknowledged writes that a successful action has taken out of service. */
  readonly setAside?: readonly SetAsideWrites[] | undefined;
};

export type ActionName =
  | "contain"
  | "hold"
  | "release"
  | "resume"
  | "close-records"
  | "rebuild"
  | "restore"
  | "start"
  | "remove-ids"
  | "remove-retired"
  | "rejoin"
  | "hand-over";

/** An action that the site needs. Whether the keeper may take it is decided later. */
export interface Candidate {
  readonly action: ActionName;
  /** Identifies repetitions in the ledger, such as `rejoin m2`. It contains no ID that the action changes. */
  readonly key: string;
  readonly plan: Plan;
  /** The part of the recovery that the plan carries out. */
  readonly decisions: readonly Decision[];
  readonly losses?: readonly string[];
}

/** Why the keeper does not act. */
export interface Refusal {
  readonly code: string;
  readonly text: string;
}
