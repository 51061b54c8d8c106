/** What the server knows of one client. */
import type { Json } from "@ovnha/ovsdb/core";
import type { Monitor } from "../monitor/monitor.ts";
import type { Database } from "../table/database.ts";

export type Reply =
  | { readonly type: "result"; readonly id: Json; readonly result: Json }
  | { readonly type: "error"; readonly id: Json; readonly error: Json }
  | { readonly type: "notification"; readonly method: string; readonly params: readonly Json[] }
  /** The `echo` request with which the server asks a silent client for a sign of life. */
  | { readonly type: "probe" };

/** A `transact` or `convert` without an answer yet. */
export interface PendingRequest {
  readonly session: Session;
  readonly id: Json;
  readonly method: "transact" | "convert";
  readonly params: readonly Json[];
  readonly database: Database;
  readonly arrivedMs: number;
  /** When a `wait` gives up; infinity without one. */
  deadlineMs: number;
  /** Waits for the cluster; it is not executed again meanwhile. */
  isProposed: boolean;
}

export interface Session {
  readonly name: string;
  readonly isReadOnly: boolean;
  /** Replies and updates in their order; the carrier of the session takes them out. */
  readonly outbox: Reply[];
  readonly monitors: Map<string, Monitor>;
  readonly pending: Map<string, PendingRequest>;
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
    monitors: new Map(),
    pending: new Map(),
    isChangeAware: false,
    isEnding: false,
  };
}
