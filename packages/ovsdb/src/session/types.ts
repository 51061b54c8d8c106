/** The types of the session machine: options, inputs, effects and state. All are plain data. */
import type { JsonRpcMessage } from "../wire/message.ts";
import type { EndpointReason, OvsdbError } from "../error/index.ts";
import type { Json } from "../wire/json.ts";
import type { Endpoint } from "../connection/remote.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import type { ServerChoice, ServerRow } from "./server-row.ts";

export type SessionOptions = {
  readonly database: string;
  readonly endpoints: readonly Endpoint[];
  /** Cluster id that the servers must have; the database is then found by it. */
  readonly cid?: string;
  readonly server: ServerChoice;
  /** Connections that can be opening or greeting at the same time. */
  readonly parallel: number;
  /** Milliseconds between two attempts to connect, if the first has not ended. */
  readonly staggerMs: number;
  /** Milliseconds of silence until `echo` is sent, and again until the link is given up; 0 never. */
  readonly probeMs: number;
  readonly backoff: { readonly minMs: number; readonly maxMs: number; readonly jitter: number };
  readonly limits: {
    readonly connectMs: number;
    readonly greetMs: number;
    readonly snapshotMs: number;
    readonly growth: number;
    readonly maxMs: number;
  };
  readonly dbChangeAware: boolean;
  readonly shuffle: boolean;
  /** Whether the driver looks up host names. A custom transport receives them unchanged. */
  readonly resolvesNames?: boolean;
  /** Start of the generator that draws jitter and order, below 2^32. */
  readonly seed: number;
};

/** Columns and condition of one table, as in `monitor_cond` (ovsdb-server(7) §4.1.12). */
export type MonitoredTable = { readonly columns: readonly string[]; readonly where?: readonly Json[] };
export type MonitoredTables = { readonly [table: string]: MonitoredTable };
/** `[]` means every row, as on the wire. */
export type Conditions = { readonly [table: string]: readonly Json[] };

/** The global row of an OVN database. `mac` is its `svc_monitor_mac` option, which survives a change of the UUID. */
export type GlobalRow = { readonly table: string; readonly uuid: string; readonly mac: string | undefined };

/** A row of a replica. `where` finds it under another UUID, and is empty if the row has no suitable values. */
export type SampledRow = {
  readonly table: string;
  readonly uuid: string;
  readonly where: readonly (readonly [column: string, operator: string, value: Json])[];
};

export type Input =
  | { readonly type: "start" }
  | { readonly type: "opened"; readonly link: number }
  /** Part of a message that may still be incomplete. */
  | { readonly type: "bytes"; readonly link: number; readonly count: number }
  | { readonly type: "message"; readonly link: number; readonly message: JsonRpcMessage }
  | { readonly type: "lost"; readonly link: number; readonly error?: OvsdbError | undefined }
  | { readonly type: "woke" }
  /** The caller has taken the schema. `monitors` are its monitors, adapted to the schema. */
  | { readonly type: "schemaTaken"; readonly monitors: ReadonlyMap<number, MonitoredTables> }
  /** The answer to `sampleWanted`. */
  | { readonly type: "sample"; readonly link: number; readonly rows: readonly SampledRow[] }
  | { readonly type: "monitor"; readonly monitor: number; readonly tables: MonitoredTables }
  | { readonly type: "conditions"; readonly monitor: number; readonly conditions: Conditions }
  | { readonly type: "unmonitor"; readonly monitor: number }
  | { readonly type: "inconsistent"; readonly monitor: number; readonly reason: string }
  | { readonly type: "call"; readonly token: number; readonly method: string; readonly params: readonly Json[] }
  | { readonly type: "notify"; readonly method: string; readonly params: readonly Json[] }
  | { readonly type: "cancel"; readonly token: number }
  | { readonly type: "lock"; readonly name: string; readonly steal: boolean }
  | { readonly type: "unlock"; readonly name: string }
  | { readonly type: "setEndpoints"; readonly endpoints: readonly Endpoint[]; readonly cid?: string | undefined }
  | { readonly type: "setServer"; readonly server: ServerChoice }
  | { readonly type: "reconnect"; readonly reason: string }
  | { readonly type: "close" };

export type ReloadReason =
  "initial" | "history-expired" | "inconsistent" | "condition-in-flight" | "schema-changed" | "cluster-changed";

/** What happens to the connection; see `lifecycle()`. */
export type LifecycleEvent =
  | { readonly type: "connected"; readonly endpoint: string }
  | {
      readonly type: "disconnected";
      readonly endpoint: string;
      readonly cause: string;
      readonly error?: OvsdbError | undefined;
    }
  | { readonly type: "resumed"; readonly monitor: number }
  | { readonly type: "reloaded"; readonly monitor: number; readonly reason: ReloadReason }
  /** A replica of these tables has ended: its content cannot be read, or the server refuses it. */
  | {
      readonly type: "replica-failed";
      readonly monitor: number;
      readonly tables: readonly string[];
      readonly error: OvsdbError;
    }
  | { readonly type: "cluster-changed"; readonly from: string; readonly to: string }
  | { readonly type: "schema-changed" }
  | { readonly type: "refused"; readonly reason: EndpointReason };

export type SessionStatus = {
  /** "ready": serving. "resyncing": connected, the monitors are catching up. "waiting": no server can be used. */
  readonly state: "connecting" | "resyncing" | "ready" | "waiting" | "closed";
  readonly endpoint?: string;
  readonly serverId?: string;
  readonly clusterId?: string;
  /** The last log index that the server has reported. */
  readonly index?: number;
  /**
   * When this state began, by the session's own clock: milliseconds since the process started, as `performance.now()`
   * gives them, not since 1970.
   */
  readonly sinceMs: number;
  /** Why each other endpoint does not serve, as last seen. */
  readonly reasons: readonly EndpointReason[];
  /** Dials so far. */
  readonly attempts: number;
  /** Servers refused because they were behind what had been seen. */
  readonly staleRefusals: number;
};

export type Effect =
  | { readonly type: "dial"; readonly link: number; readonly endpoint: Endpoint }
  | { readonly type: "hangUp"; readonly link: number; readonly error?: OvsdbError | undefined }
  | { readonly type: "send"; readonly link: number; readonly message: JsonRpcMessage }
  | { readonly type: "status"; readonly status: SessionStatus }
  | { readonly type: "lifecycle"; readonly event: LifecycleEvent }
  | { readonly type: "schema"; readonly schema: DatabaseSchema; readonly changed: boolean }
  | {
      readonly type: "snapshot";
      readonly monitor: number;
      readonly requestId: number;
      readonly found: boolean;
      readonly lastId: string | undefined;
      readonly updates: Json;
      readonly version: 1 | 2 | 3;
    }
  | {
      readonly type: "update";
      readonly monitor: number;
      readonly version: 1 | 2 | 3;
      readonly updates: Json;
      readonly lastId: string | undefined;
      readonly cause: "update" | "condition";
    }
  | { readonly type: "sampleWanted"; readonly link: number }
  | { readonly type: "monitorFailed"; readonly monitor: number; readonly error: OvsdbError }
  | { readonly type: "conditionsAcked"; readonly monitor: number; readonly seqno: number }
  | { readonly type: "reply"; readonly token: number; readonly result: Json }
  | { readonly type: "replyError"; readonly token: number; readonly error: OvsdbError }
  | { readonly type: "callLost"; readonly token: number; readonly error: OvsdbError | undefined }
  | { readonly type: "notReady"; readonly token: number }
  /** "lost" and "stolen" end the lock. `error` is set if the server refused it. */
  | {
      readonly type: "lock";
      readonly name: string;
      readonly state: "owned" | "waiting" | "stolen" | "lost";
      readonly error?: OvsdbError;
    }
  | { readonly type: "notification"; readonly method: string; readonly params: Json };

/** The server's answer to a call. */
export type CallReply = Extract<Effect, { type: "reply" | "replyError" }>;

export type EndpointState = {
  readonly endpoint: Endpoint;
  readonly name: string;
  /** The last pause; 0 after success. */
  backoffMs: number;
  /** The client does not connect before this time. */
  retryMs: number;
  /** The order of the endpoints: the lowest is next. */
  turn: number;
  link: number | undefined;
  reason: EndpointReason | undefined;
};

/** What a request was for; the reply is handled by it. */
export type Pending =
  | { readonly kind: "server-monitor" }
  | { readonly kind: "legacy-schema" }
  | { readonly kind: "schema" }
  | { readonly kind: "global-row" }
  | { readonly kind: "global-check" }
  /** One row from any of the first `proofs` operations is enough. Each further one searches for a row of `tables`. */
  | { readonly kind: "sample-check"; readonly proofs: number; readonly tables: readonly string[] }
  /** Verifies that the schema has not changed. It is sent after the requests that depend on the schema. */
  | { readonly kind: "schema-check" }
  | { readonly kind: "monitor"; readonly monitor: number; readonly generation: number; readonly method: MonitorMethod }
  | { readonly kind: "conditions"; readonly monitor: number; readonly generation: number }
  | { readonly kind: "call"; readonly token: number }
  | { readonly kind: "lock"; readonly name: string; readonly generation: number }
  | { readonly kind: "probe" }
  | { readonly kind: "ignored" };

export type LinkState = {
  readonly id: number;
  readonly at: EndpointState;
  /** "watching": the server cannot be used now, but the connection stays open to learn when that changes. */
  phase: "dialing" | "greeting" | "watching" | "active";
  /** The end of the time for connecting or greeting. */
  deadlineMs: number;
  /** The last whole message, or {@link PROGRESS_BYTES} of one: a few bytes are not a sign of life. */
  heardMs: number;
  /** The last reply to any request. */
  answeredMs: number;
  /** The last {@link PROGRESS_BYTES} of a message that is not complete yet, or the last rows. */
  progressMs: number;
  /** Bytes of an incomplete message that have not counted as progress yet. */
  openBytes: number;
  /** Requests that every server answers immediately, with the time when each was sent, oldest first. */
  readonly owed: Map<number, number>;
  probeSentMs: number | undefined;
  /** An `echo` was sent because a call has waited for {@link ECHO_AFTER_MS}. */
  isQuestioned: boolean;
  /** Factor on {@link ECHO_AFTER_MS} and {@link SILENT_AFTER_MS}: 1, or more for a leader that is slow. */
  patience: number;
  /** When the server last answered after such an `echo`. */
  slowMs: number;
  /**
   * The server was silent for {@link SILENT_AFTER_MS} although a reply is due, so the client connects to the other
   * members.
   */
  isSilent: boolean;
  /** Since when the server has been behind the highest log index that was seen. */
  behindSinceMs: number | undefined;
  /** The progress of the check that the server continues the known data. */
  continuity: "unchecked" | "checking" | "passed";
  /** All rows of `_Server`. `row` is the one of this database. */
  readonly rows: Map<string, ServerRow>;
  row: ServerRow | undefined;
  /** The schema text of `row` that has been looked at. */
  rowSchema: string | undefined;
  /** The server is too old to have a `_Server` database. */
  legacy: boolean;
  activeSinceMs: number;
  /** Every monitor that was there at the start has its first reply. */
  synced: boolean;
  /**
   * The server has not confirmed the schema of its `_Server` row. After a conversion, a standalone server has the old
   * one there.
   */
  unconfirmed: boolean;
  /** The caller has not taken the schema yet. */
  schemaPending: boolean;
  readonly pending: Map<number, Pending>;
};

export type PendingCall = {
  readonly link: number;
  readonly request: number;
  readonly method: string;
  sentMs: number;
};

export type MonitorMethod = "monitor_cond_since" | "monitor_cond" | "monitor";

export type MonitorState = {
  readonly id: number;
  tables: MonitoredTables;
  /** The conditions that the server has applied, as far as known. */
  acked: Conditions;
  /** Sent and not answered. */
  requested: Conditions | undefined;
  wanted: Conditions;
  /** Counts condition changes; `wanted` is in force once this number is acknowledged. */
  seqno: number;
  requestedSeqno: number;
  lastId: string;
  phase: "idle" | "requested" | "live" | "failed";
  requestedMs: number;
  method: MonitorMethod;
  /** Part of the id on the wire, new with each request, so that an old monitor is never taken for a new one. */
  generation: number;
  reloadReason: ReloadReason;
  limitMs: number;
  /** The server's refusal, until it is known whether the schema that the request rested on is still the one. */
  doubt: OvsdbError | undefined;
  /** When the server last contradicted itself, and the pause before all rows are requested again. */
  contradictedMs: number;
  pauseMs: number;
  /** The end of that pause; Infinity if none is under way. */
  retryMs: number;
  /** Updates that overtook the reply; at most {@link HELD_MAX}. */
  readonly held: { readonly method: string; readonly params: readonly Json[] }[];
};

export type LockEntry = {
  readonly name: string;
  readonly steal: boolean;
  generation: number;
  phase: "idle" | "requested" | "owned" | "waiting";
};

export type SessionState = {
  options: SessionOptions;
  /** The time of the present step, without {@link sleptMs}. All times in this state are on this clock. */
  nowMs: number;
  /** How long the process has not been running. This time does not count against servers. */
  sleptMs: number;
  random: number;
  nextLink: number;
  nextRequest: number;
  nextTurn: number;
  nextDialMs: number;
  attempts: number;
  staleRefusals: number;
  closed: boolean;
  started: boolean;
  endpoints: EndpointState[];
  readonly links: Map<number, LinkState>;
  active: number | undefined;
  /** The cluster as last accepted, and the highest index seen in it. */
  cluster: { cid: string; minIndex: number } | undefined;
  /** The global row as last seen on a server in use. */
  globalRow: GlobalRow | undefined;
  schemaText: string | undefined;
  readonly monitors: Map<number, MonitorState>;
  readonly locks: Map<string, LockEntry>;
  readonly calls: Map<number, PendingCall>;
  /** Replies that arrived while a replica was loaded again; at most one per call. */
  readonly heldReplies: CallReply[];
  /** The present step may have changed which links there are, or which one serves. */
  linksTouched: boolean;
  status: SessionStatus;
  statusKey: string;
  /** Effects of the present step. */
  out: Effect[];
};

export const ZERO_ID = "00000000-0000-0000-0000-000000000000";
export const HELD_MAX = 10_000;
/** This many bytes of an incomplete message count as a sign of life. */
export const PROGRESS_BYTES = 16_384;
/** A leader that leaves a call unanswered for this long receives an `echo`. */
export const ECHO_AFTER_MS = 500;
/** A leader that stays silent for this long, with a reply due, may have been replaced. */
export const SILENT_AFTER_MS = 1_000;
