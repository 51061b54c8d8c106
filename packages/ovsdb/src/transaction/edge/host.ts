/** The options of a transaction, and what a transaction needs of its client. */
import type { UnavailableError } from "../../error/index.ts";
import type { OperationEncoder } from "../../operation/encoder.ts";
import type { Clock } from "../../runtime/edge/clock.ts";
import type { InnerOptions, SentOn } from "../../session/edge/calls.ts";
import type { Lock } from "../../session/edge/locks.ts";
import type { Json } from "../../wire/json.ts";
import type { KeyPlace } from "../sequence/place.ts";
import type { EditQueue } from "./edit-queue.ts";
import type { WriteKey } from "./write-key.ts";
import type { WriteQueue } from "./write-queue.ts";

export type TransactOptions = {
  /** Ends the wait. A transaction that was already sent may still be committed. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Milliseconds for the whole call, including the wait for a server. Default: `limits.transactMs`; Infinity removes
   * the limit. ovsdb-server retries a waiting write only when its database changes, so after a short loss of the
   * majority the write of a lone client can wait until this limit.
   */
  readonly timeoutMs?: number | undefined;
  /** While no server can be used: "wait" (default) within the limit, or "reject" immediately. */
  readonly whileDown?: "wait" | "reject" | undefined;
  /**
   * Commits only while this lock is held, and rejects with `NotOwnerError` otherwise. The server checks it too. `undefined`, which
   * `tryLock` returns, is a lock that is not held.
   */
  readonly lock?: Lock;
  /**
   * Like `retryWrites`, but by itself it does not send the write again. After a lost reply, `OutcomeUnknownError.resolve` says for
   * certain whether it was committed. The call is refused if the database has no place for a write key.
   *
   * By default, only a transaction that inserts rows cannot be applied twice, because the client chooses the rows' uuids.
   * `false` turns that off, and `retryWrites` too.
   */
  readonly once?: boolean | undefined;
  /**
   * Commits the write exactly once, also through a failover, and after this client's earlier writes. Each such write also
   * advances a key that only this client changes; see `OpenOptions.writeKeys`. Default: the client's `retryWrites`.
   *
   * - The call rejects with `OutcomeUnknownError` if no majority answers within `timeoutMs`, or if the key is lost meanwhile.
   * - If the lost request was committed, inserted rows have their uuids, and row counts are `NaN`. A call that returns selected
   *   rows rejects with an `OutcomeUnknownError` that resolves to `true`.
   * - Later writes overtake a transaction while its `waitUntil` waits.
   */
  readonly retryWrites?: boolean | undefined;
  /**
   * Runs the operations and commits nothing. The server checks indexes, references and `maxRows` only at a commit, so the
   * client checks them with up to two more calls. It leaves out weak references, references in maps, indexes that an
   * update sets in part or a mutation changes, indexes and `maxRows` of a non-root table that may lose rows, and all
   * checks after the first 100 that read a whole table.
   */
  readonly dryRun?: boolean | undefined;
  /** Text for the database's log, beside the client's own `comment`. */
  readonly comment?: string | undefined;
};

/** What a transaction needs of the client that sends it. */
export interface TransactHost {
  readonly clock: Clock;
  readonly transactMs: number;
  /** Aborts when the database is closed. */
  readonly closing: AbortSignal;
  readonly clientName: string;
  readonly database: string;
  /** Put into each transaction's `comment`, such as the program's name. */
  readonly comment: string | undefined;
  /** The default of the calls' option. */
  readonly retryWrites: boolean;
  readonly edits: EditQueue;
  readonly writes: WriteQueue;
  readonly key: WriteKey;
  encoder(): OperationEncoder;
  keyPlace(): KeyPlace | undefined;
  /** Why no server can be used now; undefined if one can. */
  unavailable(): UnavailableError | undefined;
  /** Whether this is a table of one of this client's replicas, and follows the server now. */
  isLive(table: { readonly name: string }): boolean;
  /** Whether this client uses only the leader. */
  usesLeader(): boolean;
  /** Whether the server in use reports that it is the leader. */
  isOnLeader(): boolean;
  /** Runs `ask` with a client of the leader: this one if possible. */
  withLeader<T>(signal: AbortSignal, ask: (leader: TransactHost) => Promise<T>): Promise<T>;
  /** Rejects with `OutcomeUnknownError` when the reply is lost. */
  call(method: string, params: readonly Json[], timeoutMs: number, options: InnerOptions): Promise<Json>;
  /** The connection that the next call would be sent on. */
  sentOn(): SentOn | undefined;
}

/** Is called with the connection of each attempt, for traces. */
export type OnSent = InnerOptions["onSent"];
