import { ClosedError, LimitError, type OvsdbError, TimeoutError } from "../../error/index.ts";
import type { Json } from "../../wire/json.ts";
import type { Clock } from "../../runtime/edge/clock.ts";
import { publishLatency } from "../../runtime/edge/diagnostics.ts";
import { patientTimer } from "../../runtime/edge/wait.ts";
import { afterLoss, errorOfLostCall } from "../lost-call.ts";
import { followAbort, unfollowAbort } from "../../util/abort.ts";

export type CallOptions = {
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds for the whole call, including the wait for a server. Infinity removes the limit. */
  readonly timeoutMs?: number | undefined;
  /** While no server can be used: "wait" (default) within the limit, or "reject" immediately. */
  readonly whileDown?: "wait" | "reject" | undefined;
  /** Whether the call changes data. If its reply is lost, the outcome is unknown, and the call is not sent again. */
  readonly changes?: boolean | undefined;
};

/** The connection that a request was sent on. */
export type SentOn = {
  readonly endpoint: string;
  /** Undefined for a standalone server or a relay. */
  readonly clusterId: string | undefined;
  readonly isStandalone: boolean;
  /** The server refuses inserts with a chosen uuid, as those before 2.13 do. */
  refusesUuid?: boolean;
};

/** Options that only this package uses. */
export type InnerOptions = CallOptions & {
  /** Called with the connection each time the call is sent. */
  readonly onSent?: ((connection: SentOn | undefined) => void) | undefined;
  /**
   * How many connections may end while the call waits for its reply. If the request itself ends the server, each further
   * try costs the cluster another member. Default: 2 for calls that read. A call that changes data is never sent again.
   */
  readonly triesMax?: number | undefined;
  /** Aborts when the lock that the call needs is lost. The call is not sent after that. */
  readonly holding?: AbortSignal | undefined;
};

/** Sends requests to one server at a time. */
export interface CallCarrier {
  readonly clientName: string;
  isReady(): boolean;
  /** The reply is reported with {@link Calls.replied}. */
  send(token: number, method: string, params: readonly Json[]): void;
  /** The reply is no longer needed. */
  cancel(token: number, method: string): void;
  /** The error of a call that could not be sent. */
  unavailable(): OvsdbError;
  /** The connection that the next request is sent on. */
  sentOn(): SentOn | undefined;
}

const TRIES_MAX = 2;
/**
 * Most calls end within milliseconds, and a timer is a large part of their cost. So new calls share one timer of this
 * length. Only those that have not ended when it fires get timers of their own.
 */
const SHARED_TIMER_MS = 500;

type Outcome = { readonly result: Json } | { readonly error: unknown };
type Call = {
  readonly method: string;
  readonly params: readonly Json[];
  readonly changes: boolean;
  readonly onSent: InnerOptions["onSent"];
  readonly holding: InnerOptions["holding"];
  readonly settle: (outcome: Outcome) => void;
  readonly startedMs: number;
  readonly timeoutMs: number;
  /** Cancels the call's own timer; undefined while it has none. */
  disarm: (() => void) | undefined;
  isSent: boolean;
  sentMs: number;
  triesLeft: number;
};

/**
 * The calls of one client. Each ends exactly once: with a reply, or when its connection, its time, its signal or the client
 * ends. `openSession` and `openDatabase` both use this class.
 */
export class Calls {
  readonly #carrier: CallCarrier;
  readonly #clock: Clock;
  readonly #max: number;
  /** In the order in which they were started. */
  readonly #calls = new Map<number, Call>();
  #nextToken = 1;
  #closed: OvsdbError | undefined;
  #disarmShared: (() => void) | undefined;

  /** @param max calls that may wait for a reply. */
  constructor(carrier: CallCarrier, clock: Clock, max: number) {
    this.#carrier = carrier;
    this.#clock = clock;
    this.#max = max;
  }

  /** Calls that have not ended. */
  get pending(): number {
    return this.#calls.size;
  }

  start(method: string, params: readonly Json[], timeoutMs: number, options: InnerOptions): Promise<Json> {
    const { signal, holding, onSent, triesMax = TRIES_MAX } = options;
    if (this.#closed !== undefined) return Promise.reject(this.#closed);
    if (signal?.aborted) return Promise.reject(signal.reason);
    if (holding?.aborted) return Promise.reject(holding.reason);
    if (this.pending >= this.#max) {
      const remedy = "wait for pending calls to finish, or raise pendingCallsMax";
      return Promise.reject(
        new LimitError(
          "pendingCallsMax",
          `too many calls are waiting for a reply (the limit is ${this.#max}); ${remedy}`,
        ),
      );
    }
    if (options.whileDown === "reject" && !this.#carrier.isReady()) return Promise.reject(this.#carrier.unavailable());
    const token = this.#nextToken++;
    return new Promise<Json>((resolve, reject) => {
      const onAbort = (): void => this.#giveUp(token, "it was aborted", signal?.reason);
      followAbort(signal, onAbort);
      const settle = (outcome: Outcome): void => {
        call.disarm?.();
        unfollowAbort(signal, onAbort);
        this.#calls.delete(token);
        if ("error" in outcome) reject(outcome.error);
        else resolve(outcome.result);
      };
      const call: Call = {
        method,
        params,
        changes: options.changes === true,
        onSent,
        holding,
        settle,
        startedMs: this.#clock.nowMs(),
        timeoutMs,
        disarm: undefined,
        isSent: false,
        sentMs: 0,
        triesLeft: triesMax,
      };
      this.#calls.set(token, call);
      if (timeoutMs > SHARED_TIMER_MS) this.#disarmShared ??= this.#clock.after(SHARED_TIMER_MS, () => this.#armAll());
      else this.#arm(token, call);
      if (this.#carrier.isReady()) this.#send(token, call);
    });
  }

  #armAll(): void {
    this.#disarmShared = undefined;
    for (const [token, call] of this.#calls) this.#arm(token, call);
  }

  #arm(token: number, call: Call): void {
    const leftMs = call.timeoutMs - (this.#clock.nowMs() - call.startedMs);
    call.disarm ??= patientTimer(this.#clock, leftMs, () => this.#expire(token, call.timeoutMs));
  }

  /** A server can be used: sends the calls that wait, oldest first. */
  ready(): void {
    for (const [token, call] of [...this.#calls]) {
      if (!this.#carrier.isReady()) return;
      if (!call.isSent && this.#calls.has(token)) this.#send(token, call);
    }
  }

  #send(token: number, call: Call): void {
    if (call.holding?.aborted) return call.settle({ error: call.holding.reason });
    call.isSent = true;
    call.sentMs = this.#clock.nowMs();
    call.onSent?.(this.#carrier.sentOn());
    this.#carrier.send(token, call.method, call.params);
  }

  /** The call was not sent after all, because no server could be used. */
  notReady(token: number): void {
    const call = this.#calls.get(token);
    if (call !== undefined) call.isSent = false;
  }

  /** Whether a call had this token. Its reply may come after the call was given up. */
  hasStarted(token: unknown): token is number {
    return Number.isInteger(token) && (token as number) > 0 && (token as number) < this.#nextToken;
  }

  replied(token: number, outcome: { readonly result: Json } | { readonly error: OvsdbError }): void {
    const call = this.#calls.get(token);
    if (call === undefined || !call.isSent) return;
    publishLatency(this.#carrier.clientName, call.method, this.#clock.nowMs() - call.sentMs);
    // A server that exits or replaces the database cancels the requests that it has begun. The cluster may still commit them.
    if ("error" in outcome && outcome.error.code === "CANCELED") this.lost(token, outcome.error);
    else call.settle(outcome);
  }

  /** The reply cannot arrive any more: the connection ended, or the server canceled the call. */
  lost(token: number, cause: OvsdbError | undefined): void {
    const call = this.#calls.get(token);
    if (call === undefined || !call.isSent) return;
    const next = afterLoss(call, cause);
    if ("error" in next) return call.settle(next);
    call.triesLeft = next.triesLeft;
    call.isSent = false;
    if (this.#carrier.isReady()) this.#send(token, call);
  }

  /** Ends all calls. `why` completes the sentence "transact was sent, but …". */
  close(why: string, error: OvsdbError = new ClosedError(why)): void {
    this.#closed ??= error;
    this.#disarmShared?.();
    for (const call of [...this.#calls.values()]) call.settle({ error: errorOfLostCall(call, why, error) });
  }

  #expire(token: number, timeoutMs: number): void {
    const call = this.#calls.get(token);
    if (call === undefined) return;
    if (!call.isSent) return call.settle({ error: this.#carrier.unavailable() });
    const error = new TimeoutError(`${call.method}: no reply came within ${timeoutMs} ms`);
    this.#giveUp(token, `no reply came within ${timeoutMs} ms`, error);
  }

  #giveUp(token: number, why: string, cause: unknown): void {
    const call = this.#calls.get(token);
    if (call === undefined) return;
    if (call.isSent) this.#carrier.cancel(token, call.method);
    call.settle({ error: errorOfLostCall(call, why, cause) });
  }
}
