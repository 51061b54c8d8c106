/** A plan: what may be done to a cluster, why it must not be done now, and what to know before it is done. Plain data. */
import type { Advice, Observation } from "@ovnha/cluster/core";
import type { ClientReset, DatabaseKey } from "@ovnha/cluster/internal/core";
import type { Step } from "./step.ts";

/** Raised when an older program would misread a stored plan. */
export const PLAN_VERSION = 3;

export type PlanKind = "restart" | "drill" | "kick" | "leave" | "timer" | "recovery" | "restore" | "replace" | "keeper";

/** A reason against a plan, or something to know before it is executed. */
export interface PlanFinding {
  /** Stable; programs can rely on it. */
  readonly code: PlanCode;
  readonly text: string;
  /** What the operator can do about it. */
  readonly remedy?: string | undefined;
  /** The parts of `remedy`, if any of them has a command or a condition. */
  readonly advice?: readonly Advice[] | undefined;
  /** The words to add to the command, if the operator agrees to what the remedy offers. */
  readonly flags?: readonly string[] | undefined;
  /** For the code `REHEARSAL`: what the simulation has found. */
  readonly harm?:
    | {
        /** Stable. `OTHER_CLUSTER_HARMED`: a working cluster that is not the site's would lose `member`. */
        readonly code:
          | "QUORUM_LOST"
          | "WRITES_LOST"
          | "MEMBER_LOST"
          | "SPLIT_BRAIN"
          | "OTHER_CLUSTER_HARMED"
          | "SOUTHBOUND_ERASED";
        /** The schema name of the harmed database. */
        readonly database: string;
        /** The member that would be lost, or whose ovn-northd would erase Southbound. */
        readonly member?: string | undefined;
      }
    | undefined;
}

export interface Plan {
  readonly format: "ovnha-plan";
  readonly formatVersion: typeof PLAN_VERSION;
  /** 8 hexadecimal digits; part of the names of files that are moved away. */
  readonly id: string;
  /** Milliseconds since 1970. */
  readonly createdMs: number;
  readonly kind: PlanKind;
  readonly title: string;
  /** Schema names, such as `OVN_Northbound`. */
  readonly databases: readonly string[];
  /** The clusters that it is about, by schema name. Members can run others too. */
  readonly clusterIds?: Readonly<Record<string, string>>;
  /** The clusters that it gives up on purpose, by schema name. Their files are kept. */
  readonly givesUp?: Readonly<Record<string, readonly string[]>>;
  /** Beside each entry of `givesUp`: the last log index that was committed in the cluster that it keeps. */
  readonly keptIndexes?: Readonly<Record<string, number>>;
  /** The ids of the given-up clusters that were found to be born from wiped disks, and small. */
  readonly accidental?: readonly string[];
  /** The databases that get what the operator has chosen, as in a restore: a file instead of the others of its cluster, or no rows. */
  readonly chosen?: readonly string[];
  /** Northbound was refilled with new rows, so ovn-northd recreates every port binding. */
  readonly recreatesBindings?: boolean;
  /** The schema names of the databases that it restores as standalone. */
  readonly standalone?: readonly string[];
  /** The schema version that each new database should have, by schema name. `Result.oldSchemas` lists those that do not. */
  readonly schemaVersions?: Readonly<Record<string, string>>;
  /** The ids of unfinished plans whose work it takes over. Those can then be neither resumed nor undone. */
  readonly supersedes?: readonly string[];
  /** The id of the plan that it takes back, from what the members remember of it. */
  readonly undoes?: string;
  /** The members whose ovn-northd it leaves paused, because resuming could erase Southbound. */
  readonly leftPaused?: readonly string[];
  /** Nothing is left to do: the cluster is already in the state that the plan leads to. */
  readonly isDone: boolean;
  /** Reasons why the plan must not be executed. Empty: it may be. */
  readonly blockers: readonly PlanFinding[];
  readonly warnings: readonly PlanFinding[];
  readonly steps: readonly Step[];
  /** The sources that agree that a member is dead or unusable; for plans that take something away. */
  readonly witnesses: readonly string[];
  /** In how many variations `rehearsePlan` has run it on simulated servers. `reason`: why these are too few. */
  readonly rehearsal?: { readonly variations: number; readonly reason?: string };
  /**
   * Of a rolling restart: the expected order, members that lead nothing first. `execute` chooses the next member again
   * after each restart, because leaders move.
   */
  readonly order?: readonly { readonly member: string; readonly leads: readonly string[] }[];
  /** Absolute folder on the operator's machine for the journal and for files that the plan makes. */
  readonly workFolder?: string;
  readonly members?: readonly PlannedMember[];
  readonly clients?: readonly ClientReset[];
  /** Of a plan that was stored in an earlier format and translated: the SHA-256 by which its journal knows it. */
  readonly storedSha256?: string;
}

export interface PlannedMember {
  readonly name: string;
  /** How the member is reached, for people. */
  readonly where: string;
  readonly addresses: Readonly<Partial<Record<DatabaseKey, string>>>;
  /** Its start script creates the cluster, which the others join. False for all members if each gets a finished file. */
  readonly bootstraps: boolean;
  /** Whether there are old files to keep and to go back to. True if the member cannot be reached. */
  readonly hadFiles: boolean;
}

export interface PlannedSource {
  readonly database: DatabaseKey;
  readonly at: string;
  readonly path: string;
  /** What it is and when it was taken, in words. */
  readonly what: string;
  readonly sha256: string | undefined;
}

/** The plan of a restore, or of the replacement of one member. */
export interface RestorePlan extends Plan {
  /** The layout profile. */
  readonly profile: string;
  readonly workFolder: string;
  readonly members: readonly PlannedMember[];
  readonly sources: readonly PlannedSource[];
  readonly clients: readonly ClientReset[];
  /** What the plan costs, in words. */
  readonly losses?: readonly string[];
  /** What the operator does after a first stage. Its `flags` are all arguments of the command for the second one. */
  readonly next?: PlanFinding;
}

export type PlanCode =
  // Why a change of the membership, the timer or a member's process is refused.
  | "NO_LEADER"
  | "NO_QUORUM"
  | "REHEARSAL"
  | "NOT_FOUND"
  | "AMBIGUOUS"
  | "FULL_ID_UNKNOWN"
  | "NOT_SILENT"
  | "ONE_WITNESS"
  | "QUORUM_AFTER"
  | "CHANGE_UNDER_WAY"
  | "LAST_MEMBER"
  | "OUT_OF_RANGE"
  | "NOT_HEALTHY"
  | "NOT_CLUSTERED"
  | "NO_FILE"
  | "SECOND_CLUSTER"
  | "NEWER_FILE"
  | "EMPTY_DATABASE"
  | "CUT_OFF"
  | "SHARED_PROCESS"
  | "VERSION"
  | "CANNOT_COME_BACK"
  | "LEADER_CHECKER"
  | "PODS_REJECTED"
  | "SELF_MANAGED"
  // What to know before it is done.
  | "ID_FROM_LOG"
  | "NO_TOLERANCE"
  | "SHORT_TIMER"
  | "EXTRA_ELECTIONS"
  | "ALSO_DOWN"
  | "LEFT_OUT"
  | "AFTER_JOIN"
  | "NEEDS_FENCE"
  | "NORTHD_ELSEWHERE"
  | "NORTHBOUND_UNVERIFIED"
  // What a plan leaves wrong with ovn-northd and Southbound.
  | "NORTHD_DOWN"
  | "SOUTHBOUND_ERASED"
  // Of restores.
  | "SOURCE_UNVERIFIED"
  | "SOURCE_DAMAGED"
  | "SOURCE_OLD"
  | "SOURCE_MISMATCH"
  | "SOURCE_LEFT"
  | "SOURCE_CLUSTER"
  | "SOURCE_UNCOMMITTED"
  | "SOURCE_BEHIND"
  | "SOURCE_ENDS_EARLY"
  | "SOURCE_CONTINUOUS"
  | "SOURCE_SMALLER"
  | "PAIR_APART"
  | "PAIR_INCOMPLETE"
  | "SCHEMA_OLD"
  | "SCHEMA_NEW"
  | "SOURCE_LARGE"
  | "MEMBER_UNREACHABLE"
  | "MEMBER_COUNT"
  | "ADDRESS"
  | "SPACE"
  | "FOLDER"
  | "FILE_MISMATCH"
  | "OWNER_UNKNOWN"
  | "LOCK_UNKNOWN"
  | "CANNOT_START"
  | "VLAN_TAGS"
  | "STILL_ALIVE"
  | "NOT_RESYNCHRONIZED"
  | "NEUTRON_SYNC"
  | "SETTINGS_KEPT"
  | "TIMER_UNKNOWN"
  | "NOT_THE_MEMBER"
  | "NO_COMMANDS"
  | "TOOL_MISSING"
  | "POINT_OF_NO_RETURN";

type Fields = Pick<Plan, "kind" | "title" | "databases"> & Partial<Plan>;

/** Makes a plan from one observation. Two steps with the same id get different ones. */
export function makePlan({ endedMs }: Observation, fields: Fields): Plan {
  const isDone = fields.isDone === true;
  return {
    format: "ovnha-plan",
    formatVersion: PLAN_VERSION,
    id: idOf(endedMs),
    createdMs: endedMs,
    isDone,
    blockers: [],
    warnings: [],
    witnesses: [],
    ...fields,
    steps: isDone ? [] : withUniqueIds(fields.steps ?? []),
  };
}

/** Makes one plan of several that were made from the same observation, each for another database. */
export function combinePlans(observation: Observation, plans: readonly [Plan, ...Plan[]]): Plan {
  if (plans.length === 1) return plans[0];
  const named = (part: "blockers" | "warnings"): PlanFinding[] =>
    plans.flatMap((plan) => plan[part].map((found) => ({ ...found, text: `${plan.databases.join()}: ${found.text}` })));
  return makePlan(observation, {
    kind: plans[0].kind,
    title: plans.map(({ title }) => title).join(". "),
    databases: plans.flatMap(({ databases }) => databases),
    isDone: plans.every(({ isDone }) => isDone),
    blockers: named("blockers"),
    warnings: named("warnings"),
    steps: plans.flatMap(({ steps }) => steps),
    witnesses: [...new Set(plans.flatMap(({ witnesses }) => witnesses))],
  });
}

/** The last 8 hexadecimal digits of a time: two plans of one cluster are never made in the same millisecond. */
export function idOf(atMs: number): string {
  return (Math.floor(atMs) >>> 0).toString(16).padStart(8, "0");
}

function withUniqueIds(steps: readonly Step[]): Step[] {
  const count = new Map<string, number>();
  return steps.map((step) => {
    const number = (count.get(step.id) ?? 0) + 1;
    count.set(step.id, number);
    return number === 1 ? step : { ...step, id: `${step.id}.${number}` };
  });
}
