/** What the server knows of one client. */
import type { Json } from "@ovnha/client/core";
import { OUTBOX_BYTES_MAX, OUTBOX_MAX } from "../limits.ts";
import type { Monitor } from "../monitor/monitor.ts";
import type { Database } from "../table/database.ts";

export type Reply =
  | { readonly type: "result"; readonly id: Json; readonly result: Json }
  | { readonly type: "error"; readonly id: Json; readonly error: Json }
  | { readonly type: "notification"; readonly method: string; readonly params: readonly Json[] }
  /** A whole message with the rows of a monitor, as pieces of text. They can be read once. */
  | { readonly type: "text"; readonly pieces: Iterator<string> }
  /** The `echo` request with which the server asks a silent client for a sign of life. */
  | { readonly type: "probe" };

/** A request or a notification of a client. */
export interface Call<Id = Json> {
  /** Undefined in a notification. */
  readonly id: Id;
  readonly method: string;
  readonly params: readonly Json[];
  /** Its estimated memory. */
  readonly bytes?: number;
}

/** A `transact` or `convert` without an answer yet. */
export interface PendingRequest {
  readonly session: Session;
  readonly id: Json;
  /** The id as text. */
  readonly key: string;
  /** Its estimated memory. */
  readonly bytes: number;
  readonly method: "transact" | "convert";
  readonly params: readonly Json[];
  readonly database: Database;
  readonly arrivedMs: number;
  /** When a `wait` gives up; infinity without one. */
  deadlineMs: number;
  /** Waits for the cluster; it is not executed again meanwhile. */
  isProposed: boolean;
}

/** The text of an update, which is in memory once for all outboxes that hold it. */
export interface SharedText {
  readonly bytes: number;
  holders: number;
}

export interface Session {
  readonly name: string;
  readonly isReadOnly: boolean;
  /** Replies and updates in their order. {@link post} adds them, and the carrier of the session takes them out. */
  readonly outbox: Reply[];
  /** The size of each message that was in the outbox after the last {@link post}, and their sum. */
  readonly sizes: { readonly bytes: number; readonly shared: SharedText }[];
  outboxBytes: number;
  /** The bytes of all sessions of its server. */
  total: { bytes: number };
  /** What its connection holds of a request that arrives, and of messages that leave. */
  connectionBytes: number;
  /** It needs more memory than a limit allows. Nothing more is done for the client, and its connection is to be closed. */
  isOverrun: boolean;
  readonly monitors: Map<string, Monitor>;
  readonly pending: Map<string, PendingRequest>;
  /** The size of all pending requests. */
  pendingBytes: number;
  /** The names of the locks that it has asked for and has not unlocked. */
  readonly locks: Set<string>;
  /** The size of these names. */
  lockBytes: number;
  /** Whether the client follows `_Server`, so that it can stay connected when a database changes its schema. */
  isChangeAware: boolean;
  /** The connection is to be closed once the outbox is empty. */
  isEnding: boolean;
}

export function createSession(name: string, isReadOnly = false): Session {
  return {
    name,
    isReadOnly,
    outbox: [],
    sizes: [],
    outboxBytes: 0,
    total: { bytes: 0 },
    connectionBytes: 0,
    isOverrun: false,
    monitors: new Map(),
    pending: new Map(),
    pendingBytes: 0,
    locks: new Set(),
    lockBytes: 0,
    isChangeAware: false,
    isEnding: false,
  };
}

/** Adds a message to the outbox, unless that is full. `bytes`: about its size without the shared text, if it can be large. */
export function post(session: Session, reply: Reply, bytes = 0, shared: SharedText = { bytes: 0, holders: 0 }): void {
  const { outbox, sizes } = session;
  forgetSent(session);
  const oldestBytes = sizes[0] === undefined ? 0 : sizes[0].bytes + sizes[0].shared.bytes;
  session.isOverrun ||= outbox.length >= OUTBOX_MAX || session.outboxBytes - oldestBytes >= OUTBOX_BYTES_MAX;
  if (session.isOverrun) return;
  outbox.push(reply);
  sizes.push({ bytes, shared });
  session.outboxBytes += bytes + shared.bytes;
  session.total.bytes += bytes + (shared.holders++ === 0 ? shared.bytes : 0);
}

/** Stops counting the messages that have left the outbox. */
export function forgetSent(session: Session): void {
  const { outbox, sizes } = session;
  if (sizes.length <= outbox.length) return;
  for (const { bytes, shared } of sizes.splice(0, sizes.length - outbox.length)) {
    session.outboxBytes -= bytes + shared.bytes;
    session.total.bytes -= bytes + (--shared.holders === 0 ? shared.bytes : 0);
  }
}
