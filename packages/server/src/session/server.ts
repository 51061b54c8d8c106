/**
 * A database server without sockets and clocks: requests in, replies and updates in the outboxes of the sessions. The time
 * is passed in, in milliseconds.
 */
import { isId, type Json, stringifyJson } from "@ovnha/client/core";
import { exhausted, OperationError, syntaxError } from "../error.ts";
import { Backlogs } from "../monitor/backlog.ts";
import { Monitor } from "../monitor/monitor.ts";
import { parseConditions, parseMonitor } from "../monitor/parse.ts";
import type { Database } from "../table/database.ts";
import type { Change } from "../table/table.ts";
import { sortedJson } from "../value/json-text.ts";
import { History, NO_TRANSACTION } from "./history.ts";
import { KEPT_BYTES_MAX, LOCK_NAME_MAX, LOCKS_MAX, MONITORS_MAX } from "../limits.ts";
import { Locks } from "./locks.ts";
import type { ClusterLog, Served, ServerOptions } from "./served.ts";
import { type Call, post, type Reply, type Session, type SharedText } from "./session.ts";
import { type TransactionHost, Transactions } from "./transactions.ts";
import { Usage } from "./usage.ts";

export class DatabaseServer implements TransactionHost {
  readonly id: string;
  readonly databases: Map<string, Served> = new Map();
  /** Names of databases that have no schema yet, because their member is joining its cluster. */
  readonly joining: Set<string> = new Set();
  readonly sessions: Set<Session> = new Set();
  readonly usage: Usage = new Usage();
  readonly #locks = new Locks();
  readonly transactions: Transactions;

  constructor(options: ServerOptions) {
    this.id = options.newUuid();
    this.transactions = new Transactions(this, options);
  }

  /** Only databases of clusters have transaction ids, and with them a history. */
  serve(database: Database, log?: ClusterLog): Served {
    const served = { database, log, backlogs: new Backlogs(), history: log === undefined ? undefined : new History() };
    this.databases.set(database.name, served);
    this.joining.delete(database.name);
    return served;
  }

  open(session: Session): void {
    this.sessions.add(session);
    this.usage.open(session);
  }

  /** Ends a session: its locks pass on, and its requests are forgotten. */
  close(session: Session): void {
    this.sessions.delete(session);
    for (const name of session.locks) this.#unlock(name, session);
    this.transactions.forget(session);
    for (const monitor of session.monitors.values()) monitor[Symbol.dispose]();
    session.monitors.clear();
    this.usage.close(session);
  }

  receive(session: Session, call: Call<Json | undefined>, nowMs: number): void {
    const { id, method, params } = call;
    if (id === undefined) {
      if (method === "cancel" && params.length === 1) this.transactions.cancel(session, params[0] as Json);
      return;
    }
    try {
      const result = this.#call(session, call as Call, nowMs);
      if (result !== undefined) this.reply(session, id, result, method === "echo" ? call.bytes : 0);
    } catch (error) {
      if (!(error instanceof OperationError || error instanceof PlainError)) throw error;
      this.flush(session);
      // An error may quote the request.
      post(
        session,
        { type: "error", id, error: error instanceof PlainError ? error.message : error.toJson() },
        call.bytes,
      );
    }
  }

  hasLock(name: string, session: Session): boolean {
    return this.#locks.isOwner(name, session);
  }

  reply(session: Session, id: Json, result: Json, bytes = 0): void {
    // Updates go first, so that a client finds its own change in its replica when its transaction is answered.
    this.flush(session);
    post(session, { type: "result", id, result }, bytes);
    // One write can release the waiting requests of all sessions.
    if (bytes > 0) this.usage.count(session);
  }

  /** Sends what the monitors of a session have gathered. */
  flush(session: Session): void {
    for (const monitor of session.monitors.values()) {
      const update = session.isOverrun ? undefined : monitor.take();
      if (update === undefined) continue;
      try {
        // As text it has a size, and keeps no old rows alive.
        const pieces = [...update];
        this.#notify(session, monitor, pieces, this.usage.share(update, pieces));
      } catch (error) {
        // A row is longer than a string can be.
        if (!(error instanceof RangeError)) throw error;
        session.isOverrun = true;
      }
    }
  }

  #notify(session: Session, monitor: Monitor, update: Iterable<string> | undefined, shared?: SharedText): void {
    if (update === undefined) return;
    const { version, id } = monitor;
    const head = `{"id":null,"method":"update${version === 1 ? "" : version}","params":[${stringifyJson(id)},`;
    post(
      session,
      textReply(version === 3 ? `${head}"${this.#lastTransaction(monitor)}",` : head, update, "]}"),
      head.length,
      shared,
    );
  }

  #lastTransaction({ database }: Monitor): string {
    return this.databases.get(database)?.history?.last ?? NO_TRANSACTION;
  }

  #served(method: string, params: readonly Json[]): Served {
    const [name] = params;
    if (typeof name !== "string")
      throw syntaxError(params as Json, `${method} request params must begin with <db-name>`);
    const served = this.databases.get(name);
    if (served !== undefined) return served;
    if (this.joining.has(name))
      throw new OperationError(
        "database not available",
        `${method} request specifies database ${name} which is not yet available because it has not completed joining its cluster`,
      );
    throw syntaxError(params as Json, `${method} request specifies unknown database ${name}`, "unknown database");
  }

  /** Undefined: the answer is sent elsewhere. */
  #call(session: Session, call: Call, nowMs: number): Json | undefined {
    const { method, params } = call;
    switch (method) {
      case "transact":
      case "convert":
        this.transactions.begin(this.#served(method, params), session, call, method, nowMs);
        return undefined;
      case "monitor":
        return this.#monitor(session, call, 1);
      case "monitor_cond":
        return this.#monitor(session, call, 2);
      case "monitor_cond_since":
        return this.#monitor(session, call, 3);
      case "monitor_cond_change":
        return this.#changeMonitor(session, params);
      case "monitor_cancel":
        return cancelMonitor(session, params);
      case "get_schema":
        return this.#served(method, params).database.schemaJson;
      case "list_dbs":
        return [...this.databases.keys(), ...this.joining];
      case "get_server_id":
        return this.id;
      case "lock":
      case "steal":
        return this.#lock(session, method, params);
      case "unlock": {
        const name = lockName(session, method, params);
        if (!session.locks.has(name)) throw syntaxError(params as Json, 'unlock: "unlock" without "lock" or "steal"');
        this.#unlock(name, session);
        return {};
      }
      case "set_db_change_aware": {
        const [isAware, ...more] = params;
        if (typeof isAware !== "boolean" || more.length > 0)
          throw syntaxError(params as Json, "set_db_change_aware: true or false parameter expected");
        session.isChangeAware = isAware;
        return {};
      }
      case "echo":
        return params as Json;
      default:
        throw new PlainError("unknown method");
    }
  }

  #monitor(session: Session, call: Call, version: 1 | 2 | 3): undefined {
    const { method, params } = call;
    const served = this.#served(method, params);
    if (params.length < 3 || (version > 1 && params.length !== version + 1))
      throw syntaxError(params as Json, "invalid parameters");
    const [, id = null, requests = null, since] = params;
    const key = sortedJson(id);
    if (session.monitors.has(key)) throw syntaxError(id, "duplicate monitor ID");
    if (session.monitors.size >= MONITORS_MAX)
      throw exhausted(`this session has reached the limit of ${MONITORS_MAX} monitors; cancel one`);
    checkMonitorBytes(session, undefined);
    const tables = parseMonitor(requests, served.database, version);
    const known = version === 3 ? changesSince(served.history, since as Json) : undefined;
    this.flush(session);
    const monitor = new Monitor(id, version, tables, served);
    session.monitors.set(key, monitor);
    const [open, close] =
      version === 3 ? [`[${known !== undefined},"${this.#lastTransaction(monitor)}",`, "]"] : ["", ""];
    const rows = known === undefined ? monitor.initial() : monitor.since(known);
    post(session, textReply(`{"id":${stringifyJson(call.id)},"result":${open}`, rows, `${close},"error":null}`));
  }

  #changeMonitor(session: Session, params: readonly Json[]): Json {
    const [id = null, newId = null, requests = null, ...more] = params;
    if (params.length < 3 || more.length > 0) throw syntaxError(params as Json, "invalid parameters");
    const [key, newKey] = [sortedJson(id), sortedJson(newId)];
    const monitor = session.monitors.get(key);
    if (monitor === undefined) throw syntaxError(id, "unknown monitor session");
    if (newKey !== key && session.monitors.has(newKey)) throw syntaxError(newId, "duplicate monitor ID");
    checkMonitorBytes(session, monitor);
    const conditions = parseConditions(requests, this.#served("monitor", [monitor.database]).database, monitor);
    this.flush(session);
    session.monitors.delete(key);
    monitor.id = newId;
    session.monitors.set(newKey, monitor);
    this.#notify(session, monitor, monitor.change(conditions));
    return {};
  }

  #lock(session: Session, method: "lock" | "steal", params: readonly Json[]): Json {
    const name = lockName(session, method, params);
    if (session.locks.has(name)) throw syntaxError(params as Json, `must issue "unlock" before new "${method}"`);
    if (session.locks.size >= LOCKS_MAX)
      throw exhausted(`this session has reached the limit of ${LOCKS_MAX} locks; unlock one`);
    if (name.length > LOCK_NAME_MAX)
      throw exhausted(`the name of a lock has more than ${LOCK_NAME_MAX} characters; choose a shorter one`);
    session.lockBytes += name.length;
    const robbed = this.#locks.request(name, session, method === "steal");
    if (robbed !== undefined) this.#tell(robbed, "stolen", name);
    return { locked: this.#locks.isOwner(name, session) };
  }

  #unlock(name: string, session: Session): void {
    session.lockBytes -= name.length;
    const next = this.#locks.release(name, session);
    if (next !== undefined) this.#tell(next, "locked", name);
  }

  #tell(session: Session, method: string, name: string): void {
    this.flush(session);
    post(session, { type: "notification", method, params: [name] });
  }
}

/** An error that is a bare string on the wire. */
class PlainError extends Error {}

function lockName(session: Session, method: string, params: readonly Json[]): string {
  if (session.isReadOnly) throw new PlainError("lock and unlock methods not allowed, DB server is read only.");
  const [name, ...more] = params;
  if (!isId(name) || more.length > 0) throw syntaxError(params as Json, `${method} request params must be <id>`);
  return name;
}

/** @throws OperationError if the monitors of a session, without the one that changes, are too large. */
function checkMonitorBytes(session: Session, changing: Monitor | undefined): void {
  let bytes = 0;
  for (const [key, monitor] of session.monitors) if (monitor !== changing) bytes += key.length + monitor.size;
  if (bytes >= KEPT_BYTES_MAX)
    throw exhausted(
      `this session's monitor requests have reached the limit of ${KEPT_BYTES_MAX / 2 ** 20} MiB; cancel a monitor`,
    );
}

function textReply(head: string, body: Iterable<string>, tail: string): Reply {
  return { type: "text", pieces: around(head, body, tail) };
}

function* around(head: string, body: Iterable<string>, tail: string): Generator<string> {
  yield head;
  yield* body;
  yield tail;
}

function cancelMonitor(session: Session, params: readonly Json[]): Json {
  const [id, ...more] = params;
  if (id === undefined || more.length > 0) throw new PlainError("invalid parameters");
  const monitor = session.monitors.get(sortedJson(id));
  if (monitor === undefined) throw new PlainError("unknown monitor");
  monitor[Symbol.dispose]();
  session.monitors.delete(sortedJson(id));
  return {};
}

function changesSince(history: History | undefined, since: Json): (readonly Change[])[] | undefined {
  if (typeof since !== "string") throw syntaxError(since, "last-txn-id must be string");
  if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(since))
    throw syntaxError(since, "last-txn-id must be UUID format.");
  return history?.since(since.toLowerCase());
}
