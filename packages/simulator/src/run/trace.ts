/** The result of a run: the verdict, and the events that led to it. */

/** `muted`: it runs, but sends and receives no Raft messages. `failed`: its Raft has stopped after an error. */
export type ProcessState = "running" | "down" | "frozen" | "muted" | "failed";

/** Microseconds since the start; negative while the cluster forms. `member` is a name such as m1. */
export type TraceEvent = { readonly atUs: number } & (
  | {
      readonly type: "start";
      readonly member: string;
      readonly sid: string;
      readonly cid: string;
      readonly how: string;
      /** What `how` says, as a stable code. `initial`: the server already runs when the scenario begins. */
      readonly origin?: "initial" | "same-file" | "new-cluster" | "join";
    }
  | { readonly type: "stop"; readonly member: string; readonly how: string }
  | { readonly type: "refused"; readonly member: string; readonly why: string }
  | {
      readonly type: "role";
      readonly member: string;
      readonly role: "follower" | "candidate" | "leader";
      readonly term: number;
    }
  | {
      readonly type: "election";
      readonly member: string;
      readonly term: number;
      readonly prevote: boolean;
      readonly transfer: boolean;
    }
  | { readonly type: "connected"; readonly member: string; readonly connected: boolean }
  | { readonly type: "joined" | "left" | "failed"; readonly member: string }
  | { readonly type: "servers"; readonly member: string; readonly servers: readonly string[] }
  | {
      /** What decides whether a member can vote. It is told at time 0, and whenever a part of it changes. */
      readonly type: "state";
      readonly member: string;
      /** The server id in its database file; undefined without a file. */
      readonly sid: string | undefined;
      readonly process: ProcessState;
      /** The server ids of its configuration; none while it is down. */
      readonly voters: readonly string[];
      /** The members that its messages do not reach. */
      readonly cutTo: readonly string[];
      /** Whether its release knows pre-votes; undefined while it is down. */
      readonly preVote?: boolean | undefined;
    }
  /** A writer has connected to a member, or has left it. */
  | { readonly type: "writer"; readonly client: string; readonly member: string; readonly up: boolean }
  | { readonly type: "timer"; readonly member: string; readonly ms: number }
  | { readonly type: "truncated"; readonly member: string; readonly from: number; readonly to: number }
  | {
      readonly type: "snapshot";
      readonly member: string;
      readonly what: "stored" | "sent" | "installed";
      readonly index: number;
    }
  | { readonly type: "commit"; readonly member: string; readonly index: number }
  | { readonly type: "suppressed"; readonly member: string; readonly from: string; readonly prevote: boolean }
  | {
      readonly type: "message";
      readonly from: string;
      readonly to: string;
      readonly message: string;
      readonly term: number;
      readonly delayUs: number;
    }
  | { readonly type: "session"; readonly from: string; readonly to: string; readonly up: boolean }
  | {
      readonly type: "fault";
      readonly text: string;
      readonly members: readonly string[];
      readonly line: number | undefined;
    }
  | { readonly type: "invoke"; readonly client: string; readonly op: number; readonly member: string }
  | {
      readonly type: "ack";
      readonly client: string;
      readonly op: number;
      readonly member: string;
      readonly index: number;
    }
  | { readonly type: "unknown"; readonly client: string; readonly op: number }
  | { readonly type: "violation"; readonly checker: string; readonly text: string }
  | { readonly type: "mark"; readonly text: string }
);

/** A time in which clients asked for writes and none was acknowledged. */
export type Outage = {
  readonly fromUs: number;
  readonly toUs: number;
  readonly healed: boolean;
  /** The last fault before it. `outageCauses` tells why that stopped the writes. */
  readonly cause: string;
};

export type Violation = { readonly atUs: number; readonly checker: string; readonly text: string };

/** The state of the cluster at an `expect` step. */
export type Checkpoint = {
  readonly atUs: number;
  readonly leader: string | undefined;
  readonly configured: number;
  readonly clusters: number;
  readonly alive: number;
  /** What differs from the expected state. */
  readonly failed: readonly string[];
  readonly line: number | undefined;
};

/** The result of a `write` step. */
export type SingleWrite = {
  readonly atUs: number;
  readonly member: string;
  /** `no answer`: the member still has the request at the end of the run. `unknown`: the session ended before an answer. */
  readonly outcome: "committed" | "refused" | "unknown" | "no answer" | "not running";
  /** From the request to the answer, or to the end of the session. */
  readonly tookUs: number | undefined;
};

export type MemberEnd = {
  readonly name: string;
  readonly up: boolean;
  readonly sid: string;
  readonly cid: string;
  /** As `cluster/status` prints it, such as "cluster member"; "not running" for a member that is down. */
  readonly status: string;
  readonly role: "follower" | "candidate" | "leader" | "down";
  readonly term: number;
  readonly connected: boolean;
  readonly joining: boolean;
  readonly failed: boolean;
  readonly commitIndex: number;
  readonly logEnd: number;
  /** Why ovsdb-server did not start. */
  readonly refusal: string | undefined;
};

/** Every result of one seed of a scenario. */
export type Run = {
  readonly scenario: string;
  readonly seed: number;
  readonly profile: string;
  readonly endUs: number;
  readonly events: number;
  /** 16 hex digits: the same for the same profile, scenario and seed, everywhere. */
  readonly traceHash: string;
  readonly trace: readonly TraceEvent[];
  /** The run had more events than the trace can hold. */
  readonly isTraceCut: boolean;
  readonly violations: readonly Violation[];
  readonly checkpoints: readonly Checkpoint[];
  readonly outages: readonly Outage[];
  readonly acked: number;
  readonly ackedLost: number;
  readonly unknown: number;
  /** Writes that ovsdb-server refused. */
  readonly refused: number;
  /** Acknowledgements of entries before they were synced: a defect of ovsdb-server (see truncationUnsyncs in @ovnha/raft). */
  readonly earlyAcks: number;
  /** The outcomes of `write` steps, in the order of the schedule. */
  readonly writes: readonly SingleWrite[];
  readonly staleReads: number;
  /** Writes that ovsdb-server applied twice because it retried them. */
  readonly duplicates: number;
  /** A condition of the schedule was not met in time, so that the rest was skipped. */
  readonly gaveUp: boolean;
  /** Clusters that take writes at the end. */
  readonly clusters: number;
  readonly elections: number;
  readonly leaderChanges: number;
  readonly verdict: {
    readonly word: "safe" | "brief" | "outage" | "permanent" | "violation";
    readonly text: string;
    /** What an operator has to do for the cluster to recover. */
    readonly recovery: string;
    /** False if the scenario has no writer. `safe` then means only that a member leads at the end. */
    readonly isJudged?: boolean | undefined;
    /** True if a member restarts at a fixed time after a wipe, and the scenario has no bandwidth: its joins take no time. */
    readonly guessesJoin?: boolean | undefined;
  };
  readonly quorum: {
    readonly configured: number;
    readonly needed: number;
    readonly alive: number;
    readonly ghosts: number;
  };
  readonly leader: string | undefined;
  /** The newest configuration on any disk. `member` is undefined for an id that no member has. */
  readonly configuration: readonly {
    readonly sid: string;
    readonly address: string;
    readonly member: string | undefined;
  }[];
  readonly members: readonly MemberEnd[];
  readonly longestOutageUs: number;
  readonly unavailableUs: number;
};

/** The `recovery` of a verdict if the operator has nothing to do. */
export const NO_RECOVERY = "none needed";
