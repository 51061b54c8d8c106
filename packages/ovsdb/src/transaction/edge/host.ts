/** The options of a transaction, and what a transaction needs of its client. */
import type { OperationEncoder } from "../../operation/encoder.ts";
import type { InnerOptions } from "../../session/edge/calls.ts";
import type { SentOn } from "../../session/edge/life-lock.ts";
import type { Lock } from "../../session/edge/locks.ts";
import type { Json } from "../../wire/json.ts";
import type { EditQueue } from "./edit-queue.ts";
import type { ResolveHost } from "./resolve.ts";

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
  /** Commits only while this lock is held, and rejects with `NotOwnerError` otherwise. The server checks it too. */
  readonly lock?: Lock | undefined;
  /**
   * Adds a guard, so that the transaction cannot be applied twice. ovsdb-server runs a request again when the cluster
   * is slow. With the guard, `OutcomeUnknownError.resolve` finds out what happened.
   *
   * Default: true for transactions that insert rows, where it costs nothing: the client chooses the new rows' uuids.
   * Servers before 2.13 refuse that; the transaction is then sent without a guard, and a warning is published. For
   * other transactions it is false by default, because it costs three calls before the write. If another writer changes
   * the rows between these calls and the write, the transaction runs again. The outcome of a change that depends on the
   * old value (`m.n.add(1)`, `edit`) is certain only while a `lock` is still held, or if it also inserts a row.
   */
  readonly once?: boolean | undefined;
  /**
   * Lets the write survive a failover. After a lost reply, the client finds out whether the write was committed, and sends it again
   * if it was not, all within `timeoutMs`. Default: the client's `retryWrites`. It implies `once`, and `once: false` turns it off.
   *
   * - The call still rejects with `OutcomeUnknownError` if the outcome cannot be known. Its `canAskAgain` is true if the server that
   *   has the request is still frozen or cut off. It is false if the rows cannot tell: another writer has overwritten the same
   *   column, or may have made the same relative change, as with a shared counter. A write that inserts a row has neither problem.
   * - In those two cases, an `edit` that sets a desired state runs again. The client recognizes it by running the function on its own
   *   result, where it must write nothing new and return the same value.
   * - If another writer undoes the write before the client has asked, it is sent again. That includes deleting the inserted rows,
   *   or subtracting what the write has added to a counter.
   * - If the lost attempt was committed, row counts are `NaN`, an upper bound of `expect` is not checked, and a call that returns
   *   selected rows rejects.
   * - Calls that you do not await one after another can commit in another order.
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
export interface TransactHost extends ResolveHost {
  readonly clientName: string;
  readonly database: string;
  /** Put into each transaction's `comment`, such as the program's name. */
  readonly comment: string | undefined;
  /** The default of the calls' option. */
  readonly retryWrites: boolean;
  readonly edits: EditQueue;
  encoder(): OperationEncoder;
  /** Rejects with `OutcomeUnknownError` when the reply is lost. */
  call(method: string, params: readonly Json[], timeoutMs: number, options: InnerOptions): Promise<Json>;
  /** The connection that the next call would be sent on. */
  sentOn(): SentOn | undefined;
}

/** Is called with the connection of each attempt, for traces. */
export type OnSent = InnerOptions["onSent"];
