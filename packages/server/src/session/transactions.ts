/** Requests that change databases: executed, committed or proposed to the cluster, and tried again while they wait. */
import { type Json, parseJsonExact, parseSchema, SchemaError } from "@ovnha/client/core";
import { exhausted, OperationError, refusal, syntaxError } from "../error.ts";
import { execute } from "../operation/execute.ts";
import type { Database } from "../table/database.ts";
import type { Change } from "../table/table.ts";
import { checkTransaction } from "../transaction/check.ts";
import { convert } from "../transaction/convert.ts";
import { contentOf, recordText } from "../transaction/log-record.ts";
import type { Transaction } from "../transaction/transaction.ts";
import { sortedJson } from "../value/json-text.ts";
import { KEPT_BYTES_MAX, PENDING_MAX } from "../limits.ts";
import type { ClusterLog, Served, ServerOptions } from "./served.ts";
import { type Call, type PendingRequest, post, type Session } from "./session.ts";

/** The server, as far as transactions need it. */
export interface TransactionHost {
  readonly databases: ReadonlyMap<string, Served>;
  readonly sessions: ReadonlySet<Session>;
  hasLock(name: string, session: Session): boolean;
  /** Sends what the monitors of a session have gathered. */
  flush(session: Session): void;
  /** `bytes`: about the size of the rows in the result. */
  reply(session: Session, id: Json, result: Json, bytes?: number): void;
}

export class Transactions {
  readonly #host: TransactionHost;
  readonly #options: ServerOptions;
  readonly #waiting = new Set<PendingRequest>();
  #isRunning = false;
  #isRunDue = false;

  constructor(host: TransactionHost, options: ServerOptions) {
    this.#host = host;
    this.#options = options;
  }

  /** Forgets the requests of a session that ends. */
  forget(session: Session): void {
    for (const request of session.pending.values()) this.#finish(request);
  }

  /** When a `wait` of a transaction gives up; infinity if none waits. */
  get deadlineMs(): number {
    let earliest = Number.POSITIVE_INFINITY;
    for (const { deadlineMs } of this.#waiting) earliest = Math.min(earliest, deadlineMs);
    return earliest;
  }

  wake(nowMs: number): void {
    for (const request of this.#waiting) if (nowMs >= request.deadlineMs) this.#try(request, nowMs);
  }

  /** Takes a request of a client; its answer may come later. @throws OperationError if it is refused at once. */
  begin({ database }: Served, session: Session, call: Call, method: "transact" | "convert", nowMs: number): void {
    const { id, params, bytes = 0 } = call;
    const key = sortedJson(id);
    if (session.pending.has(key)) throw syntaxError(params as Json, `${method}: duplicate request ID`);
    if (session.pending.size >= PENDING_MAX || session.pendingBytes >= KEPT_BYTES_MAX)
      throw exhausted(
        `this session's pending requests have reached the limit (${PENDING_MAX} requests or ${KEPT_BYTES_MAX / 2 ** 20} MiB); wait for them to finish, or cancel them`,
      );
    const request: PendingRequest = {
      session,
      id,
      key,
      bytes,
      method,
      params,
      database,
      arrivedMs: nowMs,
      deadlineMs: Number.POSITIVE_INFINITY,
      isProposed: false,
    };
    session.pending.set(key, request);
    session.pendingBytes += bytes;
    this.#waiting.add(request);
    this.#try(request, nowMs);
  }

  #finish(request: PendingRequest): void {
    if (!this.#waiting.delete(request)) return;
    request.session.pending.delete(request.key);
    request.session.pendingBytes -= request.bytes;
  }

  #try(request: PendingRequest, nowMs: number): void {
    if (request.isProposed) return;
    // While the cluster cannot take it, its time limit must not wake the server again and again.
    request.deadlineMs = Number.POSITIVE_INFINITY;
    const served = this.#host.databases.get(request.database.name);
    if (served === undefined || request.session.isOverrun) return;
    if (request.method === "convert") this.#convert(request, served, nowMs);
    else this.#transact(request, served, nowMs);
  }

  /** Tries again what waits, after the cluster's log may take transactions again. */
  retry(nowMs: number): void {
    this.#runWaiting(nowMs);
  }

  #propose(request: PendingRequest, log: ClusterLog, schema: Json, record: Json, result: Json, bytes = 0): void {
    request.isProposed = true;
    log.propose(schema, record, (isCommitted) => {
      request.isProposed = false;
      // The session may have ended meanwhile.
      if (!isCommitted || !this.#waiting.has(request)) return;
      this.#finish(request);
      this.#host.reply(request.session, request.id, result, bytes);
    });
  }

  #transact(request: PendingRequest, served: Served, nowMs: number): void {
    const { session, id, params, arrivedMs } = request;
    if (served.log?.mayPropose() === false) return;
    const outcome = execute(served.database, params.slice(1), {
      isReadOnly: session.isReadOnly || served.isReadOnly === true,
      hasLock: (name) => this.#host.hasLock(name, session),
      elapsedMs: Math.floor(nowMs - arrivedMs),
      newUuid: this.#options.newUuid,
    });
    if (outcome.type === "waiting") {
      request.deadlineMs = arrivedMs + outcome.timeoutMs;
      return;
    }
    if (outcome.type === "ready" && served.log !== undefined) {
      const { transaction, results } = outcome;
      const record = this.#checkedRecord(transaction, results, nowMs);
      // Each member, this one too, makes the changes when it reads them in the log.
      transaction.abort();
      if (record !== undefined) return this.#propose(request, served.log, null, record, results, outcome.selectedBytes);
    }
    this.#finish(request);
    // An error may quote the request.
    if (outcome.type === "failed" || served.log !== undefined)
      return this.#host.reply(session, id, outcome.results, outcome.selectedBytes + request.bytes);
    const { transaction, results } = outcome;
    let changes: readonly Change[] = [];
    try {
      checkTransaction(transaction);
      served.store?.append(transaction, this.#dateMs(nowMs));
      changes = transaction.changes;
      transaction.complete();
    } catch (error) {
      transaction.abort();
      results.push(refusal(error).toJson());
    }
    this.#committed(served, changes);
    this.#host.reply(session, id, results, outcome.selectedBytes);
    if (changes.length > 0) this.#runWaiting(nowMs);
  }

  /** What the log gets; undefined if the transaction changes nothing or fails, which its results then say. */
  #checkedRecord(transaction: Transaction, results: Json[], nowMs: number): Json | undefined {
    try {
      checkTransaction(transaction);
      const text = recordText(transaction, this.#dateMs(nowMs));
      return text === undefined ? undefined : parseJsonExact(text);
    } catch (error) {
      results.push(refusal(error).toJson());
      return undefined;
    }
  }

  #dateMs(nowMs: number): number {
    return Math.round((this.#options.epochMs ?? 0) + nowMs);
  }

  /** Tells the monitors of all sessions, and remembers the transaction where there is a history. */
  #committed({ database, history, backlogs }: Served, changes: readonly Change[], transactionId?: string): void {
    if (transactionId !== undefined) history?.add(transactionId, changes, database);
    if (changes.length > 0) backlogs.add(changes);
  }

  /** Commits a transaction that does not come from a client, such as one of the cluster's log or of `_Server`. */
  apply(served: Served, transaction: Transaction, nowMs: number, transactionId?: string): void {
    try {
      checkTransaction(transaction);
    } catch (error) {
      transaction.abort();
      throw error;
    }
    const { changes } = transaction;
    transaction.complete();
    this.#committed(served, changes, transactionId);
    if (changes.length > 0) this.#runWaiting(nowMs);
  }

  /** A `wait` may be satisfied by any change, also by that of a transaction which has waited itself. */
  #runWaiting(nowMs: number): void {
    if (this.#waiting.size === 0) return;
    this.#isRunDue = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      while (this.#isRunDue) {
        this.#isRunDue = false;
        for (const request of this.#waiting) this.#try(request, nowMs);
      }
    } finally {
      this.#isRunning = false;
    }
  }

  #convert(request: PendingRequest, served: Served, nowMs: number): void {
    const { session, id, params } = request;
    if (served.log?.mayPropose() === false) return;
    let converted: Database;
    try {
      if (params.length !== 2) throw syntaxError(params as Json, "array expected");
      if (session.isReadOnly || served.isReadOnly === true || served.database.name.startsWith("_"))
        throw new OperationError(
          "not allowed",
          `database ${served.database.name} is read-only and cannot be converted`,
        );
      converted = convert(served.database, readSchema(params[1] as Json), this.#options.newUuid);
      served.store?.replace(converted, this.#dateMs(nowMs));
    } catch (error) {
      this.#finish(request);
      if (!(error instanceof OperationError)) throw error;
      this.#host.flush(session);
      post(session, { type: "error", id, error: error.toJson() });
      return;
    }
    if (served.log !== undefined) {
      const content = contentOf(converted, this.#dateMs(nowMs), "converted by ovsdb-server");
      return this.#propose(request, served.log, params[1] as Json, content, {});
    }
    this.#finish(request);
    this.replace(served, converted, nowMs);
    this.#host.reply(session, id, {});
  }

  /** Puts another database of the same name in place. Its monitors end, and waiting transactions are canceled. */
  replace(served: Served, database: Database, nowMs: number): void {
    const old = served.database;
    served.database = database;
    served.history?.clear();
    for (const session of this.#host.sessions) {
      for (const [key, monitor] of session.monitors) {
        if (monitor.database !== old.name) continue;
        monitor[Symbol.dispose]();
        session.monitors.delete(key);
        if (session.isChangeAware)
          post(session, { type: "notification", method: "monitor_canceled", params: [monitor.id] });
      }
      for (const request of [...session.pending.values()]) {
        // A conversion goes on: it is what has replaced the database.
        if (request.database !== old || request.method === "convert") continue;
        this.#finish(request);
        post(session, { type: "error", id: request.id, error: "canceled" });
      }
    }
    this.#options.onConverted?.(served, nowMs);
    for (const session of this.#host.sessions) if (!session.isChangeAware) session.isEnding = true;
  }

  /** Only clients that follow `_Server` get an answer; to others the request stays unanswered, as on the real server. */
  cancel(session: Session, id: Json): void {
    const request = session.pending.get(sortedJson(id));
    if (request === undefined) return;
    this.#finish(request);
    if (session.isChangeAware) post(session, { type: "error", id, error: "canceled" });
  }
}

function readSchema(json: Json): ReturnType<typeof parseSchema> {
  try {
    return parseSchema(json);
  } catch (error) {
    if (error instanceof SchemaError) throw syntaxError(json, error.message);
    throw error;
  }
}
