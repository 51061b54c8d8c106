import {
  ClosedError,
  NotOwnerError,
  type OvsdbError,
  TimeoutError,
  type UnavailableError,
  ValueError,
} from "../../error/index.ts";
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
  /** Whether the lock is held. Once false, it stays false, unless `acquired` is called. */
  readonly held: boolean;
  /** Aborts when the lock ends. The reason is an error. */
  readonly signal: AbortSignal;
  /** Gives the lock back. */
  release(): Promise<void>;
  /**
   * Resolves at once if the lock is held. If it was lost or stolen, asks for it again, and resolves when it is held, with a new
   * `signal`. Rejects with `ClosedError` after `release`.
   * @deprecated Call `db.lock(name)` for a new lock.
   * @hidden
   */
  acquired?(options?: WaitOptions): Promise<void>;
}

/** A lock as the client returns it. */
export type GrantedLock = Lock & Required<Pick<Lock, "acquired">>;

class Holding implements GrantedLock {
  readonly name: string;
  readonly #onRelease: () => void;
  readonly #again: (signal: AbortSignal) => Promise<Lock>;
  readonly #clock: Clock;
  readonly #end = new AbortController();
  readonly #released = new AbortController();
  /** The request that `acquired` has made, and the lock that it was granted last. */
  #asking: Promise<void> | undefined;
  #successor: Lock | undefined;

  constructor(name: string, clock: Clock, onRelease: () => void, again: (signal: AbortSignal) => Promise<Lock>) {
    this.name = name;
    this.#clock = clock;
    this.#onRelease = onRelease;
    this.#again = again;
  }

  get held(): boolean {
    return !this.signal.aborted;
  }

  get signal(): AbortSignal {
    return this.#successor?.signal ?? this.#end.signal;
  }

  async acquired(options: WaitOptions = {}): Promise<void> {
    if (this.held) return;
    this.#released.signal.throwIfAborted();
    options.signal?.throwIfAborted();
    // Callers share one request. It outlasts a caller that gives up, and ends with `release`.
    this.#asking ??= this.#askAgain().finally(() => {
      this.#asking = undefined;
    });
    this.#asking.catch(() => {});
    await within(this.#clock, this.#asking, options, (timeoutMs) => lateLock(this.name, timeoutMs));
  }

  async #askAgain(): Promise<void> {
    this.#successor = await this.#again(this.#released.signal);
    if (this.#released.signal.aborted) await this.#successor.release();
    this.#released.signal.throwIfAborted();
  }

  end(reason: Error): void {
    this.#end.abort(reason);
  }

  async release(): Promise<void> {
    this.#released.abort(new ClosedError(`the lock "${this.name}" was released`));
    if (!this.#end.signal.aborted) this.#onRelease();
    await this.#successor?.release();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}

function lateLock(name: string, timeoutMs: number): TimeoutError {
  return new TimeoutError(`the lock "${name}" was not granted within ${timeoutMs} ms`);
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
  lock(name: string, options: WaitOptions = {}): Promise<GrantedLock> {
    return this.#ask(name, { steal: false, isTry: false }, options) as Promise<GrantedLock>;
  }

  steal(name: string, options: WaitOptions = {}): Promise<GrantedLock> {
    return this.#ask(name, { steal: true, isTry: false }, this.#limited(options)) as Promise<GrantedLock>;
  }

  tryLock(name: string, options: WaitOptions = {}): Promise<GrantedLock | undefined> {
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
  ): Promise<GrantedLock | undefined> {
    options.signal?.throwIfAborted();
    if (this.#closed !== undefined) throw this.#closed;
    if (typeof name !== "string" || !/^[A-Za-z_][A-Za-z0-9_]*$/.test(name)) {
      const reason = "is not a lock name; use a letter or _, then letters, digits and _";
      throw new ValueError(undefined, undefined, `${JSON.stringify(name) ?? String(name)} ${reason}`);
    }
    if (this.#requests.has(name)) {
      const reason = "release it first, or share the Lock object";
      throw new ValueError(
        undefined,
        undefined,
        `this client already holds or is waiting for the lock "${name}"; ${reason}`,
      );
    }
    const onRelease = (): void => {
      this.#end(name, new NotOwnerError(`the lock "${name}" was released`));
      this.#host.driver().feed({ type: "unlock", name });
    };
    const lock = new Holding(name, this.#host.clock, onRelease, (signal) => this.lock(name, { signal }));
    const answered = new Promise<boolean>((answer, refuse) => {
      this.#requests.set(name, { lock, isTry, answer, refuse });
    });
    this.#host.driver().feed({ type: "lock", name, steal });
    const late = (timeoutMs: number): OvsdbError => this.#host.unavailable() ?? lateLock(name, timeoutMs);
    try {
      if (await within(this.#host.clock, answered, options, late)) return lock;
    } catch (error) {
      await lock.release();
      throw error;
    }
    await lock.release();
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
