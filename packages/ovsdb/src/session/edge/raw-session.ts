/** One connection with raw calls. It has no replicas and no reconnection, and it does not choose a server; `openDatabase` does. */
import type { Connection, Dialer, OpenedInfo } from "../../connection/connection.ts";
import type { LinkLimits } from "../../connection/edge/link.ts";
import { socketDialer } from "../../connection/edge/socket.ts";
import type { TlsSource } from "../../connection/edge/tls.ts";
import { type Endpoint, formatEndpoint, parseRemotes } from "../../connection/remote.ts";
import {
  ClosedError,
  type EndpointReason,
  errorFromResult,
  type OvsdbError,
  ProtocolError,
  TransportError,
  UnavailableError,
} from "../../error/index.ts";
import { type Clock, systemClock } from "../../runtime/edge/clock.ts";
import { publishWarning } from "../../runtime/edge/diagnostics.ts";
import { EventQueue } from "../../runtime/event-queue.ts";
import { checkRequestOptions } from "../../safety.ts";
import { type Json, stringifyJson } from "../../wire/json.ts";
import {
  echoReply,
  ErrorObject,
  errorValue,
  failure,
  type JsonRpcMessage,
  notification,
  paramsOf,
  RequestObject,
  request,
  SuccessObject,
} from "../../wire/message.ts";
import { reasonOf } from "../links.ts";
import { Calls } from "./calls.ts";
import { followAbort, unfollowAbort } from "../../util/abort.ts";

export type RawSessionOptions = {
  /** For `ssl:` remotes; see `filesTls`. */
  readonly tls?: TlsSource | undefined;
  readonly limits?: LinkLimits | undefined;
  /** Milliseconds for the connection to one remote, including the TLS handshake. Default: 5,000. */
  readonly connectMs?: number | undefined;
  /** Milliseconds for one call. Default: 15,000. */
  readonly timeoutMs?: number | undefined;
  /** Calls that may wait for a reply. Default: 10,000. */
  readonly pendingCallsMax?: number | undefined;
  /** Notifications that may wait in one `notifications()`. Default: 10,000. */
  readonly notificationsMax?: number | undefined;
  /** The `client` field of this session's diagnostics events. Default: "session". */
  readonly clientName?: string | undefined;
  /** Closes the session. */
  readonly signal?: AbortSignal | undefined;
  /** Replaces sockets, for example in tests. */
  readonly transport?: Dialer | undefined;
  /** Replaces the system's clock, for example in tests. */
  readonly clock?: Clock | undefined;
};

export type RawCallOptions = {
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds. Infinity removes the limit. */
  readonly timeoutMs?: number | undefined;
};

export type Notification = { readonly method: string; readonly params: readonly Json[] };

/** Methods that can change data. */
const CHANGING = new Set(["transact", "convert"]);

/**
 * Opens a session with the first remote that answers, in the given order. Returns immediately: calls wait until the
 * connection is open.
 *
 * ```ts
 * await using session = openSession("unix:/run/ovn/ovnnb_db.sock");
 * await session.call("list_dbs", []);
 * ```
 *
 * @throws ValueError if a remote is not valid.
 */
export function openSession(remote: string | readonly string[], options: RawSessionOptions = {}): RawSession {
  return new RawSession(parseRemotes(remote).endpoints, options);
}

export class RawSession implements AsyncDisposable {
  readonly #options: RawSessionOptions;
  readonly #clientName: string;
  readonly #clock: Clock;
  readonly #dial: Dialer;
  readonly #calls: Calls;
  readonly #streams = new Set<EventQueue<Notification>>();
  readonly #ready = Promise.withResolvers<OpenedInfo>();
  readonly #closed = Promise.withResolvers<void>();
  #connection: Connection | undefined;
  #isOpen = false;
  #earlyNotifications: Notification[] = [];
  #error: OvsdbError | undefined;

  /** @internal Use {@link openSession}. */
  constructor(endpoints: readonly Endpoint[], options: RawSessionOptions) {
    this.#options = options;
    this.#clientName = options.clientName ?? "session";
    this.#clock = options.clock ?? systemClock;
    this.#dial = options.transport ?? socketDialer({ tls: options.tls, limits: options.limits });
    this.#calls = new Calls(
      {
        clientName: this.#clientName,
        isReady: () => this.#isOpen,
        send: (token, method, params) => this.#connection?.send(request(token, method, params)),
        cancel: (token, method) => {
          if (method === "transact") this.notify("cancel", [token]);
        },
        unavailable: () => new UnavailableError("the connection is not open yet", []),
        sentOn: () => undefined,
      },
      this.#clock,
      options.pendingCallsMax ?? 10_000,
    );
    // If the caller never awaits `ready()`, its first call reports the failure.
    this.#ready.promise.catch(() => {});
    const { signal } = options;
    if (signal !== undefined) {
      const onAbort = (): void => void this.close();
      followAbort(signal, onAbort);
      void this.#closed.promise.then(() => unfollowAbort(signal, onAbort));
    }
    this.#tryNext(endpoints, []);
    if (signal?.aborted) void this.close();
  }

  /** The remote in use; undefined until the connection is open. */
  get endpoint(): Endpoint | undefined {
    return this.#isOpen ? this.#connection?.endpoint : undefined;
  }

  /** Calls that wait for a reply. */
  get pendingCalls(): number {
    return this.#calls.pending;
  }

  /**
   * Resolves when the connection is open.
   *
   * @throws UnavailableError with one reason per remote if none can be reached.
   */
  ready(): Promise<OpenedInfo> {
    return this.#ready.promise;
  }

  /** Resolves when the connection is closed, by either side. {@link failure} has the reason. */
  get closed(): Promise<void> {
    return this.#closed.promise;
  }

  /** Why the session ended; undefined while it is open and after `close()`. */
  get failure(): OvsdbError | undefined {
    return this.#error instanceof ClosedError ? undefined : this.#error;
  }

  /**
   * Calls a method and resolves with its result, as JSON. A `transact` resolves even if an operation failed: the results
   * have the error (RFC 7047 §4.1.3). When a `transact` is given up, the session also sends `cancel` (RFC 7047 §4.1.4),
   * which may arrive too late.
   *
   * @throws the typed error for an error reply; OutcomeUnknownError if a `transact` or `convert` was sent and its reply is
   * lost; TransportError or TimeoutError for other methods; UnavailableError if nothing was sent in time; LimitError if too
   * many calls wait; ClosedError after `close()`.
   */
  async call(method: string, params: readonly Json[], options: RawCallOptions = {}): Promise<Json> {
    checkRequestOptions(method, params, options);
    const timeoutMs = options.timeoutMs ?? this.#options.timeoutMs ?? 15_000;
    // There is no other server to try.
    const inner = { signal: options.signal, changes: CHANGING.has(method), triesMax: 0 };
    return await this.#calls.start(method, params, timeoutMs, inner);
  }

  /** Sends a notification, which has no reply. It is dropped after the session has ended. */
  notify(method: string, params: readonly Json[]): void {
    if (this.#isOpen) this.#connection?.send(notification(method, params));
    else this.#earlyNotifications.push({ method, params });
  }

  /**
   * Notifications that the server sends from now on (`update3`, `locked`, `monitor_canceled`, …). Ends with the session. If
   * more than `notificationsMax` wait to be read, the stream ends with a LimitError after those.
   */
  notifications(): EventQueue<Notification> {
    const stream: EventQueue<Notification> = new EventQueue(
      "notificationsMax",
      this.#options.notificationsMax ?? 10_000,
      () => this.#streams.delete(stream),
    );
    if (this.#error === undefined) this.#streams.add(stream);
    else stream.end(this.failure);
    return stream;
  }

  /** Ends the session; resolves when the socket is closed. Calls that wait for a reply reject. */
  async close(): Promise<void> {
    this.#end("the session was closed", new ClosedError("the session was closed"));
    this.#connection?.close();
    await this.#closed.promise;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #tryNext(endpoints: readonly Endpoint[], reasons: readonly EndpointReason[]): void {
    const [endpoint, ...others] = endpoints;
    if (endpoint === undefined) {
      const [first] = reasons;
      const error = reasons.length === 1 ? first?.error : undefined;
      this.#end("no remote can be reached", error ?? new UnavailableError("no remote can be reached", reasons));
      this.#closed.resolve();
      return;
    }
    const connectMs = this.#options.connectMs ?? 5_000;
    const place = formatEndpoint(endpoint);
    const disarm = this.#clock.after(connectMs, () =>
      connection.close(new TransportError(`${place}: no connection within ${connectMs} ms`, { reason: "ETIMEDOUT" })),
    );
    const connection = this.#dial(endpoint, {
      clientName: this.#clientName,
      opened: (info) => {
        disarm();
        this.#opened(info);
      },
      bytes: () => {},
      message: (message) => this.#take(message),
      closed: (error) => {
        disarm();
        if (!this.#isOpen && this.#error === undefined && error !== undefined) {
          const reason = { endpoint: place, reason: reasonOf(error), detail: error.message, error };
          return this.#tryNext(others, [...reasons, reason]);
        }
        this.#end("the connection ended", error ?? new ClosedError("the session was closed"));
        this.#closed.resolve();
      },
    });
    this.#connection = connection;
  }

  #opened(info: OpenedInfo): void {
    this.#isOpen = true;
    for (const { method, params } of this.#earlyNotifications.splice(0)) this.notify(method, params);
    this.#calls.ready();
    this.#ready.resolve(info);
  }

  #take(message: JsonRpcMessage): void {
    if (message instanceof SuccessObject || message instanceof ErrorObject) this.#takeReply(message);
    else if (message instanceof RequestObject) {
      this.#connection?.send(echoReply(message) ?? failure(message.id as Json, "unknown method"));
    } else {
      const { method } = message;
      for (const stream of [...this.#streams]) stream.push({ method, params: paramsOf(message) });
    }
  }

  #takeReply(message: SuccessObject | ErrorObject): void {
    const id = message.id as Json;
    if (this.#calls.hasStarted(id)) {
      const isSuccess = message instanceof SuccessObject;
      this.#calls.replied(
        id,
        isSuccess ? { result: message.result as Json } : { error: errorFromResult(errorValue(message)) },
      );
      return;
    }
    const error = new ProtocolError(
      `the server sent a reply to a request that was never sent, id ${stringifyJson(id).slice(0, 60)}`,
    );
    publishWarning(error.message, error, this.#clientName);
    this.#connection?.close(error);
  }

  #end(why: string, error: OvsdbError): void {
    if (this.#error !== undefined) return;
    this.#error = error;
    this.#calls.close(why, error);
    for (const stream of [...this.#streams]) stream.end(this.failure);
    this.#ready.reject(error);
  }
}
