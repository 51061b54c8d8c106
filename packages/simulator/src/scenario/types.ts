/** The values that scenarios are made of. Times are milliseconds of simulated time. */
import type { BehaviourName } from "@ovnha/raft/internal";

/** A distribution of milliseconds. */
export type Delay =
  | { readonly dist: "constant"; readonly ms: number }
  | { readonly dist: "uniform"; readonly fromMs: number; readonly toMs: number }
  | { readonly dist: "exponential"; readonly baseMs: number; readonly meanMs: number }
  | { readonly dist: "lognormal"; readonly p50Ms: number; readonly p99Ms: number };

export type ClusterSpec = {
  /** m1 creates the cluster, and the others join it, before time 0. */
  readonly members: number;
  readonly electionTimerMs: number;
  /** The release of Open vSwitch, such as "3.1.0". */
  readonly profile: string;
  /** Single behaviours that differ from the release. */
  readonly flags: Readonly<Partial<Record<BehaviourName, boolean>>>;
  /** Members with another release, by name. */
  readonly profiles: Readonly<Record<string, string>>;
  /** Restarts servers that it considers unhealthy (see world/watchdog.ts). */
  readonly watchdog: "none" | "kube-ovn";
};

export type ModelSpec = {
  /** From one host to another. */
  readonly latency: Delay;
  /** One fsync. */
  readonly fsync: Delay;
  /** Bytes per second from one host to another. Default: no limit. */
  readonly bandwidth: number;
  /** Size of the database before the run, for snapshots. Each write adds to it. */
  readonly databaseBytes: number;
  /** How long a snapshot blocks a server. */
  readonly snapshotMs: number;
};

/** Default size of the database: a small one. */
export const DATABASE_BYTES = 4096;

/**
 * The members that a step is for: a name such as `m1`, the role at that time (`leader`, `followers`, `others`, `all`,
 * `random`), or the name that an earlier step gave to its members (`as`).
 */
export type Target = string;

export type StopHow = "kill" | "terminate" | "exit" | "powerloss";
export type WipeWhat = "all" | "db-only";
/** What the start script of a host does without a database file (see world/boot.ts). */
export type BootPolicy = "same-disk" | "join" | "join-same-sid" | "bootstrap" | "kube-ovn";

/** A condition for `when` and `if`. */
export type Condition =
  | { readonly is: "connected"; readonly target: Target }
  | { readonly is: "joined"; readonly target: Target }
  | { readonly is: "leads"; readonly target: Target }
  | { readonly is: "leader" }
  | { readonly is: "no-leader" }
  | { readonly is: "caught-up" }
  /** All configured members are connected and caught up, and follow one leader. */
  | { readonly is: "healthy" };

export type ClientSpec = {
  readonly kind: "writer" | "reader";
  readonly name: string;
  /** Operations per second. They do not wait for each other. */
  readonly perSecond: number;
  /** "leader", as most clients of OVN; "any" connected member; or the name of one member. */
  readonly to: "leader" | "any" | string;
};

export type VerdictWord = "safe" | "brief" | "outage" | "permanent" | "violation";

/** The expected result of each seed. Absent properties are not checked. */
export type Expectation = {
  readonly verdict?: readonly VerdictWord[] | undefined;
  readonly ackedLost?: number | "some" | undefined;
  readonly leader?: boolean | undefined;
  /** Number of configured server ids at the end, with those that no server has any more (ghosts). */
  readonly configured?: number | undefined;
  readonly ghosts?: number | undefined;
  /** Limits for the longest time without an acknowledged write. `atMost` applies to this quantile of the seeds. */
  readonly outageMs?:
    | { readonly atMost?: number | undefined; readonly atLeast?: number | undefined; readonly quantile: number }
    | undefined;
  readonly clusters?: number | undefined;
};

/** One of several databases on the same hosts. Absent properties are those of the scenario. */
export type GroupSpec = {
  /** Such as nb or sb. Its members are called nb-m1 and so on. */
  readonly name: string;
  readonly electionTimerMs?: number | undefined;
  readonly profile?: string | undefined;
  /** How long a snapshot blocks a server. */
  readonly snapshotMs?: number | undefined;
  /** Operations per second of each client. */
  readonly perSecond?: number | undefined;
};

/** Everything of a scenario but its schedule. */
export type Setting = {
  readonly version: 1;
  readonly name: string;
  /** One sentence for lists. */
  readonly title: string;
  /** Why the scenario ends as it does. */
  readonly reason: string;
  readonly cluster: ClusterSpec;
  readonly models: ModelSpec;
  /** Several databases on the same hosts. Empty: one database. */
  readonly groups: readonly GroupSpec[];
  readonly clients: readonly ClientSpec[];
  readonly expect: Expectation;
  /** Length of a run. */
  readonly forMs: number;
  /** Number of seeds of a sweep. */
  readonly seeds: number;
};
