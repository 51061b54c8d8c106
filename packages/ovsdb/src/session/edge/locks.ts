import { NotOwnerError, type OvsdbError, TimeoutError, type UnavailableError, ValueError } from "../../error/index.ts";
import type { Effect } from "../index.ts";
import type { Clock } from "../../runtime/edge/clock.ts";
import type { SessionDriver } from "./driver.ts";
import { type WaitOptions, within } from "../../runtime/edge/wait.ts";

type LockEffect = Extract<Effect, { type: "lock" }>;

/**
 * A lock on the server (RFC 7047 §4.1.8). It ends when it is released or stolen, or when the connection is lost. Call
 * `db.lock(name)` for a new one. Each server has its own locks, so in a cluster all clients must use the leader.
 */
export interface Lock extends AsyncDisposable {
  readonly name: string;
  /** Whether the lock is held. Once false, it stays false. */
  readonly held: boolean;
  /** Aborts when the lock ends. The reason is an error. */
  readonly signal: AbortSignal;
  /** Gives the lock back, after the writes with `retryWrites` or `once` that were already called. */
  release(): Promise<void>;
}

class Holding implements Lock {
  readonly name: string;
  readonly #onRelease: () => Promise<void>;
  readonly #end = new AbortController();
  /** Set by the first call of `release`. */
  releasing: Promise<void> | undefined;

  constructor(name: string, onRelease: () => Promise<void>) {
    this.name = name;
    this.#onRelease = onRelease;
  }

  get held(): boolean {
    return !this.signal.aborted && this.releasing === undefined;
  }

  get signal(): AbortSignal {
    return this.#end.signal;
  }

  end(reason: Error): void {
    this.#end.abort(reason);
  }

  async release(): Promise<void> {
    if (this.held) this.releasing = this.#onRelease();
    await this.releasing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}

type Request = {
  readonly lock: Holding;
  /** Whether the call ends if another client has the lock. */
  readonly isTry: boolean;
  readonly answer: (isGranted: boolean) => void;
  readonly refuse: (error: Error) => void;
};

export interface LocksHost {
  readonly clock: Clock;
  /** Default limit of `tryLock`. */
  readonly transactMs: number;
  driver(): SessionDriver;
  readonly writes: { afterQueued(action: () => void): Promise<void> };
  /** Why no server serves now; undefined if one does. */
  unavailable(): UnavailableError | undefined;
}

/** The locks of one client. It can have each name once, as on the server. */
export class Locks {
  readonly #host: LocksHost;
  readonly #requests = new Map<string, Request>();
  #closed: Error | undefined;

  constructor(host: LocksHost) {
    this.#host = host;
  }

  onState({ name, state, error }: LockEffect): void {
    const request = this.#requests.get(name);
    if (request === undefined) return;
    if (state === "owned") return request.answer(true);
    if (state === "waiting") return request.isTry ? request.answer(false) : undefined;
    const why = state === "stolen" ? "was stolen by another client" : "was lost with the connection to its server";
    this.#end(name, error ?? new NotOwnerError(`the lock "${name}" ${why}; acquire it again with db.lock`));
  }

  /** Without a limit by default: another client may hold the lock for as long as it runs. */
  lock(name: string, options: WaitOptions = {}): Promise<Lock> {
    return this.#ask(name, { steal: false, isTry: false }, options) as Promise<Lock>;
  }

  steal(name: string, options: WaitOptions = {}): Promise<Lock> {
    return this.#ask(name, { steal: true, isTry: false }, this.#limited(options)) as Promise<Lock>;
  }

  tryLock(name: string, options: WaitOptions = {}): Promise<Lock | undefined> {
    return this.#ask(name, { steal: false, isTry: true }, this.#limited(options));
  }

  close(error: Error): void {
    this.#closed = error;
    for (const name of [...this.#requests.keys()]) this.#end(name, error);
  }

  #limited(options: WaitOptions): WaitOptions {
    return { signal: options.signal, timeoutMs: options.timeoutMs ?? this.#host.transactMs };
  }

  async #ask(
    name: string,
    { steal, isTry }: { steal: boolean; isTry: boolean },
    options: WaitOptions,
  ): Promise<Lock | undefined> {
    options.signal?.throwIfAborted();
    if (typeof name !== "string" || !/^[A-Za-z_][A-Za-z0-9_]*$/.test(name)) {
      const reason = "is not a lock name; use a letter or _, then letters, digits and _";
      throw new ValueError(undefined, undefined, `${JSON.stringify(name) ?? String(name)} ${reason}`);
    }
    const late = (timeoutMs: number): OvsdbError =>
      this.#host.unavailable() ?? new TimeoutError(`the lock "${name}" was not granted within ${timeoutMs} ms`);
    const releasing = this.#requests.get(name)?.lock.releasing;
    const startMs = this.#host.clock.nowMs();
    if (releasing !== undefined) await within(this.#host.clock, releasing, options, late);
    const spentMs = releasing === undefined ? 0 : Math.floor(this.#host.clock.nowMs() - startMs);
    const timeoutMs = options.timeoutMs && Math.max(1, options.timeoutMs - spentMs);
    if (this.#closed !== undefined) throw this.#closed;
    if (this.#requests.has(name)) {
      const reason = "release it first, or share the Lock object";
      throw new ValueError(
        undefined,
        undefined,
        `this client already holds or is waiting for the lock "${name}"; ${reason}`,
      );
    }
    const giveBack = (): void => {
      if (lock.signal.aborted) return;
      this.#end(name, new NotOwnerError(`the lock "${name}" was released`));
      this.#host.driver().feed({ type: "unlock", name });
    };
    const lock: Holding = new Holding(name, () => {
      const released = this.#host.writes.afterQueued(giveBack);
      // The wait also ends if the lock is lost.
      return within(this.#host.clock, released, { signal: lock.signal }, () => undefined).catch(() => {});
    });
    const answered = new Promise<boolean>((answer, refuse) => {
      this.#requests.set(name, { lock, isTry, answer, refuse });
    });
    this.#host.driver().feed({ type: "lock", name, steal });
    try {
      if (await within(this.#host.clock, answered, { signal: options.signal, timeoutMs }, late)) return lock;
    } catch (error) {
      giveBack();
      throw error;
    }
    giveBack();
    return undefined;
  }

  #end(name: string, reason: Error): void {
    const request = this.#requests.get(name);
    if (request === undefined) return;
    this.#requests.delete(name);
    request.lock.end(reason);
    request.refuse(reason);
  }
}
