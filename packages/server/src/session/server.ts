/**
 * A database server without sockets and clocks: requests in, replies and updates in the outboxes of the sessions. The time
 * is passed in, in milliseconds.
 */
import { isId, type Json } from "@ovnha/ovsdb/core";
import { OperationError, syntaxError } from "../error.ts";
import { changeConditions, initialUpdate, type Monitor, remember, takeUpdate } from "../monitor/monitor.ts";
import { followConditions, parseConditions, parseMonitor } from "../monitor/parse.ts";
import type { Database } from "../table/database.ts";
import type { Change } from "../table/table.ts";
import { sortedJson } from "../value/json-text.ts";
import { History, NO_TRANSACTION } from "./history.ts";
import { Locks } from "./locks.ts";
import type { ClusterLog, Served, ServerOptions } from "./served.ts";
import type { Session } from "./session.ts";
import { type TransactionHost, Transactions } from "./transactions.ts";

export class DatabaseServer implements TransactionHost {
  readonly id: string;
  readonly databases: Map<string, Served> = new Map();
  /** Names of databases that have no schema yet, because their member is joining its cluster. */
  readonly joining: Set<string> = new Set();
  readonly sessions: Set<Session> = new Set();
  readonly #locks = new Locks();
  readonly transactions: Transactions;

  constructor(options: ServerOptions) {
    this.id = options.newUuid();
    this.transactions = new Transactions(this, options);
  }

  /** Only databases of clusters have transaction ids, and with them a history. */
  serve(database: Database, log?: ClusterLog): Served {
    const served = { database, log, history: log === undefined ? undefined : new History() };
    this.databases.set(database.name, served);
    this.joining.delete(database.name);
    return served;
  }

  open(session: Session): void {
    this.sessions.add(session);
  }

  /** Ends a session: its locks pass on, and its requests are forgotten. */
  close(session: Session): void {
    this.sessions.delete(session);
    for (const name of this.#locks.namesOf(session)) this.#unlock(name, session);
    this.transactions.forget(session);
    session.monitors.clear();
  }

  /** A request with an id, or a notification with `undefined`. */
  receive(session: Session, id: Json | undefined, method: string, params: readonly Json[], nowMs: number): void {
    if (id === undefined) {
      if (method === "cancel" && params.length === 1) this.transactions.cancel(session, params[0] as Json);
      return;
    }
    try {
      const result = this.#call(session, id, method, params, nowMs);
      if (result !== undefined) this.reply(session, id, result);
    } catch (error) {
      if (!(error instanceof OperationError || error instanceof PlainError)) throw error;
      this.flush(session);
      session.outbox.push({ type: "error", id, error: error instanceof PlainError ? error.message : error.toJson() });
    }
  }

  hasLock(name: string, session: Session): boolean {
    return this.#locks.isOwner(name, session);
  }

  reply(session: Session, id: Json, result: Json): void {
    // Updates go first, so that a client finds its own change in its replica when its transaction is answered.
    this.flush(session);
    session.outbox.push({ type: "result", id, result });
  }

  /** Sends what the monitors of a session have gathered. */
  flush(session: Session): void {
    for (const monitor of session.monitors.values()) {
      const update = takeUpdate(monitor);
      if (update !== undefined) this.#notify(session, monitor, update);
    }
  }

  #notify(session: Session, monitor: Monitor, update: Json): void {
    const params = monitor.version === 3 ? [monitor.id, this.#lastTransaction(monitor), update] : [monitor.id, update];
    const method = monitor.version === 1 ? "update" : monitor.version === 2 ? "update2" : "update3";
    session.outbox.push({ type: "notification", method, params });
  }

  #lastTransaction({ database }: Monitor): string {
    return this.databases.get(database.name)?.history?.last ?? NO_TRANSACTION;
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

  /** Undefined: the answer comes later. */
  #call(session: Session, id: Json, method: string, params: readonly Json[], nowMs: number): Json | undefined {
    switch (method) {
      case "transact":
      case "convert":
        this.transactions.begin(this.#served(method, params), session, id, method, params, nowMs);
        return undefined;
      case "monitor":
        return this.#monitor(session, method, params, 1);
      case "monitor_cond":
        return this.#monitor(session, method, params, 2);
      case "monitor_cond_since":
        return this.#monitor(session, method, params, 3);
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
        if (!this.#locks.isKnown(name, session))
          throw syntaxError(params as Json, 'unlock: "unlock" without "lock" or "steal"');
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

  #monitor(session: Session, method: string, params: readonly Json[], version: 1 | 2 | 3): Json {
    const { database, history } = this.#served(method, params);
    if (params.length < 3 || (version > 1 && params.length !== version + 1))
      throw syntaxError(params as Json, "invalid parameters");
    const [, id = null, requests = null, since] = params;
    const key = sortedJson(id);
    if (session.monitors.has(key)) throw syntaxError(id, "duplicate monitor ID");
    const monitor = parseMonitor(id, requests, database, version);
    const known = version === 3 ? changesSince(history, since as Json) : undefined;
    if (known !== undefined) for (const changes of known) remember(monitor, changes);
    const update = known === undefined ? initialUpdate(monitor) : (takeUpdate(monitor) ?? {});
    session.monitors.set(key, monitor);
    return version === 3 ? [known !== undefined, this.#lastTransaction(monitor), update] : update;
  }

  #changeMonitor(session: Session, params: readonly Json[]): Json {
    const [id = null, newId = null, requests = null, ...more] = params;
    if (params.length < 3 || more.length > 0) throw syntaxError(params as Json, "invalid parameters");
    const [key, newKey] = [sortedJson(id), sortedJson(newId)];
    const monitor = session.monitors.get(key);
    if (monitor === undefined) throw syntaxError(id, "unknown monitor session");
    if (newKey !== key && session.monitors.has(newKey)) throw syntaxError(newId, "duplicate monitor ID");
    const conditions = parseConditions(monitor, requests);
    this.flush(session);
    session.monitors.delete(key);
    monitor.id = newId;
    session.monitors.set(newKey, monitor);
    const update = changeConditions(monitor, conditions);
    followConditions(conditions);
    if (update !== undefined) this.#notify(session, monitor, update);
    return {};
  }

  #lock(session: Session, method: "lock" | "steal", params: readonly Json[]): Json {
    const name = lockName(session, method, params);
    if (this.#locks.isKnown(name, session))
      throw syntaxError(params as Json, `must issue "unlock" before new "${method}"`);
    const robbed = this.#locks.request(name, session, method === "steal");
    if (robbed !== undefined) this.#tell(robbed, "stolen", name);
    return { locked: this.#locks.isOwner(name, session) };
  }

  #unlock(name: string, session: Session): void {
    const next = this.#locks.release(name, session);
    if (next !== undefined) this.#tell(next, "locked", name);
  }

  #tell(session: Session, method: string, name: string): void {
    this.flush(session);
    session.outbox.push({ type: "notification", method, params: [name] });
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

function cancelMonitor(session: Session, params: readonly Json[]): Json {
  const [id, ...more] = params;
  if (id === undefined || more.length > 0) throw new PlainError("invalid parameters");
  if (!session.monitors.delete(sortedJson(id))) throw new PlainError("unknown monitor");
  return {};
}

function changesSince(history: History | undefined, since: Json): (readonly Change[])[] | undefined {
  if (typeof since !== "string") throw syntaxError(since, "last-txn-id must be string");
  if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(since))
    throw syntaxError(since, "last-txn-id must be UUID format.");
  return history?.since(since.toLowerCase());
}
