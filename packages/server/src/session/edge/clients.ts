/** Carries the sessions of a server: connections in, replies out, and the time. */
import { isContinuityCheck, isKeyPreparation } from "@ovnha/client/internal";
import {
  type AcceptedConnection,
  type Clock,
  type ConnectionEvents,
  type JsonRpcMessage,
  systemClock,
} from "@ovnha/client/transport";
import type { Json } from "@ovnha/client/core";
import { CLIENTS_MAX } from "../../limits.ts";
import type { DatabaseServer } from "../server.ts";
import { createSession, post, type Session } from "../session.ts";
import { sortedJson } from "../../value/json-text.ts";
import { Output } from "./output.ts";

/** A client that is silent for this long is asked for a sign of life, and dropped after the same time again. In ms. */
const PROBE_MS = 5_000;
/**
 * Writing costs more than a transaction. After updates were written to so many clients, those of the next 5 ms are gathered into one
 * write for each client. They stay separate messages, and replies never wait.
 */
export const GATHER_CLIENTS = 16;
const GATHER_MS = 5;

/** What happens to the next `transact` request, for tests of clients. */
export type Fault =
  /** The connection ends before the server has seen the request. */
  | "lose request"
  /** The server commits the transaction, and the connection ends before the reply. */
  | "lose reply";

export interface ClientsOptions {
  /** 0: no probes. Default: 5,000, and no probes on Unix sockets, as in ovsdb-server. */
  readonly probeMs?: number | undefined;
  readonly clock?: Pick<Clock, "nowMs" | "after"> | undefined;
}

interface Client {
  readonly session: Session;
  readonly connection: AcceptedConnection;
  readonly output: Output;
  /** When the client is probed, or dropped if it has been probed. Infinity without probes. */
  dueMs: number;
  isProbed: boolean;
  readonly probeMs: number;
  /** The request whose reply is lost: once it is answered, the connection ends instead. */
  lostRequest: string | undefined;
  /** The connection ends already when that request has been proposed to the cluster. */
  isLostEarly?: boolean;
}

export class Clients implements Disposable {
  fault: Fault | "lose reply early" | undefined;
  /** Sends at most so many bytes at a time. */
  chunkBytes: number | undefined;
  readonly #server: DatabaseServer;
  readonly #clock: Pick<Clock, "nowMs" | "after">;
  readonly #probeMs: number | undefined;
  readonly #clients = new Set<Client>();
  #timer: { readonly atMs: number; readonly cancel: () => void } | undefined;
  #gathering: NodeJS.Timeout | undefined;
  #isPumpDue = false;
  #isPaused = false;

  constructor(server: DatabaseServer, { probeMs, clock = systemClock }: ClientsOptions = {}) {
    this.#server = server;
    this.#clock = clock;
    this.#probeMs = probeMs;
  }

  get count(): number {
    return this.#clients.size;
  }

  /** Takes a client. `connect` makes its connection from the events that it is given. `name` is `unix` on a Unix socket. */
  accept(name: string, isReadOnly: boolean, connect: (events: ConnectionEvents) => AcceptedConnection): void {
    const connection = connect({
      opened: () => {},
      bytes: () => {
        this.#heard(client);
        this.#count(client);
      },
      message: (message) => this.#take(client, message),
      closed: () => this.#end(client),
    });
    const session = createSession(name, isReadOnly);
    const output = new Output(connection, session.outbox, () => {
      // A client that reads a long reply is alive.
      this.#heard(client);
      this.#pumpSoon();
    });
    const probeMs = (this.#probeMs ?? (name === "unix" ? 0 : PROBE_MS)) || Number.POSITIVE_INFINITY;
    const client: Client = { session, connection, output, probeMs, dueMs: 0, isProbed: false, lostRequest: undefined };
    if (this.#clients.size >= CLIENTS_MAX) {
      connection.close();
      return;
    }
    this.#heard(client);
    this.#clients.add(client);
    this.#server.open(session);
    connection.hold(this.#isPaused);
    this.#wakeAt(client.dueMs);
  }

  #heard(client: Client): void {
    client.isProbed = false;
    client.dueMs = this.#clock.nowMs() + client.probeMs;
  }

  #count({ session, connection }: Client): void {
    session.connectionBytes = connection.messageMemory + connection.backlogBytes;
    if (this.#server.usage.count(session)) this.#pumpSoon();
  }

  #take(client: Client, message: JsonRpcMessage): void {
    // A reply can only be the one to an echo.
    if (!("method" in message) || client.session.isEnding || client.session.isOverrun) return;
    const { method } = message;
    const bytes = client.connection.messageMemory;
    const params = (message.params ?? []) as readonly Json[];
    const id = "id" in message ? (message.id as Json) : undefined;
    // The fault is meant for the program's write, and not for the requests with which the client prepares it.
    const fault =
      method === "transact" && !isKeyPreparation(params) && !isContinuityCheck(params) ? this.fault : undefined;
    if (fault !== undefined) {
      this.fault = undefined;
      // Earlier replies are not lost.
      this.pump();
      if (fault === "lose request") this.#end(client);
      else if (id !== undefined) client.lostRequest = sortedJson(id);
      client.isLostEarly = fault === "lose reply early";
    }
    if (this.#clients.has(client))
      this.#server.receive(client.session, { id, method, params, bytes }, this.#clock.nowMs());
    if (fault === undefined) this.#pumpSoon();
    else this.pump();
  }

  #end(client: Client): void {
    if (!this.#clients.delete(client)) return;
    this.#server.close(client.session);
    client.connection.close();
    this.#pumpSoon();
  }

  /** Requests that arrive together are answered in one write, and cause one update for each monitor. */
  #pumpSoon(): void {
    if (this.#isPumpDue) return;
    this.#isPumpDue = true;
    // `queueMicrotask` would make an async resource for each request.
    void Promise.resolve().then(() => {
      this.#isPumpDue = false;
      this.pump();
    });
  }

  /** Sends what is ready, and sets the timer for the next time limit. To be called after every change from elsewhere. */
  pump(): void {
    if (this.#isPaused) return;
    let served = 0;
    for (const client of this.#clients) {
      try {
        if (this.#serve(client)) served++;
      } catch (error) {
        // A reply or a row is longer than a string can be.
        if (!(error instanceof RangeError)) throw error;
        this.#end(client);
      }
    }
    // A clock that a test controls must not have to advance for an update.
    if (served >= GATHER_CLIENTS && this.#clock === systemClock)
      this.#gathering ??= setTimeout(() => {
        this.#gathering = undefined;
        this.pump();
      }, GATHER_MS);
    if (this.#clients.size === 0) this.#stopTimer();
    else this.#wakeAt(this.#server.transactions.deadlineMs);
  }

  /** Returns whether it has written to the connection. */
  #serve(client: Client): boolean {
    const { session, connection, output } = client;
    if (isLost(client) || session.isOverrun) {
      this.#end(client);
      return false;
    }
    const mayWait =
      this.#gathering !== undefined && this.chunkBytes === undefined && !output.isBehind && !session.isEnding;
    let hasWritten = output.isBehind && output.send(this.chunkBytes);
    if (!output.isBehind) this.#server.flush(session);
    if (session.isOverrun) this.#pumpSoon();
    if (mayWait) output.gather();
    else hasWritten = output.send(this.chunkBytes) || hasWritten;
    // As ovsdb-server does: a client that does not read its replies cannot ask for more.
    connection.hold(output.isBehind);
    this.#count(client);
    if (session.isEnding && output.hasEnded()) this.#end(client);
    return hasWritten;
  }

  #wakeAt(atMs: number): void {
    if (atMs >= (this.#timer?.atMs ?? Number.POSITIVE_INFINITY)) return;
    this.#stopTimer();
    this.#timer = { atMs, cancel: this.#clock.after(atMs - this.#clock.nowMs(), () => this.#wake()) };
  }

  #stopTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #wake(): void {
    this.#stopTimer();
    if (this.#isPaused) return;
    const nowMs = this.#clock.nowMs();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const client of this.#clients) {
      if (nowMs >= client.dueMs && client.isProbed) this.#end(client);
      else if (nowMs >= client.dueMs) {
        // From now, so that a client has time to answer after this process stood still.
        client.dueMs = nowMs + client.probeMs;
        client.isProbed = true;
        post(client.session, { type: "probe" });
      }
      if (this.#clients.has(client)) nextMs = Math.min(nextMs, client.dueMs);
    }
    this.#wakeAt(nextMs);
    this.#server.transactions.wake(nowMs);
    this.pump();
  }

  /** Answers nothing until {@link resume}, as a process that is stopped with SIGSTOP. Connections stay open. */
  pause(): void {
    this.#isPaused = true;
    for (const { connection } of this.#clients) connection.hold(true);
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    // What they have sent meanwhile has not been read yet.
    for (const client of this.#clients) this.#heard(client);
    this.#wake();
  }

  /** Closes all connections. */
  drop(): void {
    for (const client of this.#clients) this.#end(client);
  }

  [Symbol.dispose](): void {
    this.drop();
    this.#stopTimer();
    clearTimeout(this.#gathering);
  }
}

/** Whether the moment has come at which a fault ends the connection. */
function isLost({ session, lostRequest, isLostEarly }: Client): boolean {
  if (lostRequest === undefined) return false;
  const request = session.pending.get(lostRequest);
  return request === undefined || (isLostEarly === true && request.isProposed);
}
