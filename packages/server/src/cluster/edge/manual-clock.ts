/** Time that passes only when a test lets it. */
import { type Clock, systemClock } from "@ovnha/client/transport";

/** Turns of the event loop between two timers. A client that writes without a break cannot stop the time. */
const TURNS_MAX = 200;
const UNTIL_MS = 600_000;

interface Timer {
  readonly atMs: number;
  readonly run: () => void;
}

/**
 * A clock for `startCluster` and `openDatabase`. Messages still travel while it stands still. It does not wait for sockets or
 * files, so connect through `cluster.transport`.
 */
export class ManualClock implements Clock {
  readonly #startMs = systemClock.wallMs();
  /** In the order of creation, which decides between timers of the same time. */
  readonly #timers = new Set<Timer>();
  #nowMs = 0;

  /** Milliseconds since the clock was created. */
  nowMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return this.#startMs + this.#nowMs;
  }

  after(waitMs: number, run: () => void): () => void {
    const timer = { atMs: this.#nowMs + Math.max(0, Math.ceil(waitMs)), run };
    this.#timers.add(timer);
    return () => void this.#timers.delete(timer);
  }

  seed(): number {
    return systemClock.seed();
  }

  randomUuid(): string {
    return systemClock.randomUuid();
  }

  /** Lets `ms` pass. Timers run in their order, and all messages arrive between them. */
  async advance(ms: number): Promise<void> {
    if (!(ms >= 0 && Number.isFinite(ms))) throw new RangeError(`cannot advance by ${ms} ms; use 0 or more`);
    await this.#run(this.#nowMs + ms, () => false);
  }

  /** Lets time pass until `promise` settles, and returns its result. @throws Error after `limitMs`; default: 10 minutes. */
  async until<T>(promise: PromiseLike<T>, limitMs: number = UNTIL_MS): Promise<T> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    promise.then(settle, settle);
    await this.#run(this.#nowMs + limitMs, () => isSettled);
    if (isSettled) return promise;
    throw new Error(
      `the promise is still pending after ${limitMs} ms on the manual clock; pass the clock and cluster.transport to every client`,
    );
  }

  async #run(endMs: number, isDone: () => boolean): Promise<void> {
    for (await idle(); !isDone(); await idle()) {
      let next: Timer | undefined;
      for (const timer of this.#timers) if (next === undefined || timer.atMs < next.atMs) next = timer;
      this.#nowMs = Math.max(this.#nowMs, Math.min(next?.atMs ?? endMs, endMs));
      if (next === undefined || next.atMs > endMs) return;
      this.#timers.delete(next);
      next.run();
    }
  }
}

/** Resolves when no message is on its way. Without sockets, each one is an immediate of the event loop. */
async function idle(): Promise<void> {
  for (let turns = 0; turns < TURNS_MAX; turns++) {
    await new Promise((resolve) => setImmediate(resolve));
    if (!process.getActiveResourcesInfo().includes("Immediate")) return;
  }
}
