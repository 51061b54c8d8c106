/** Applies a desired state again and again, while this instance holds a lock. */
import { ClosedError, type Lock, TimeoutError, ValueError } from "@ovnha/client";
import { isId } from "@ovnha/client/core";
import { argumentError } from "@ovnha/client/internal";
import { followAbort, unfollowAbort } from "@ovnha/client/util/abort";
import { checkSafetyOptions } from "@ovnha/client/util/safety-options";
import type { DesiredState } from "../desired.ts";
import { Footprint } from "../footprint.ts";
import type { OtherParties, Reconciliation } from "../plan.ts";
import type { Planned } from "../planner.ts";
import type { Reconciler } from "./reconciler.ts";

export type KeepStateOptions = {
  /** The name of the lock that the instances of the program share: letters, digits and `_`. */
  readonly lock: string;
  /** Receives each failure. The loop tries again after a pause that grows to 5 s. Default: a warning of the process. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** Receives the changes of each round that has written something. */
  readonly onChange?: ((done: Reconciliation & OtherParties) => void) | undefined;
  /** Limits each call of the function. After that, `onError` is called and a standby gets the lock. Default: 60 s. */
  readonly timeoutMs?: number | undefined;
  /** Ends the loop. */
  readonly signal?: AbortSignal | undefined;
};

/** A running loop. It ends with `close`, with its signal, or with the database. */
export interface KeptState extends AsyncDisposable {
  /** Whether this instance holds the lock. Otherwise it is a standby. */
  readonly isActive: boolean;
  /** Starts another round. Call it when the desired state has changed. */
  refresh(): void;
  /** Ends the loop and releases the lock. The rows stay. */
  close(): Promise<void>;
}

/** The pause between two rounds, so that a busy database cannot make the loop use a whole core. */
const ROUND_MS = 50;
const PAUSE_MS_MAX = 5_000;
const SOURCE_MS = 60_000;

type Source = () => DesiredState | Promise<DesiredState>;

export class KeepLoop implements KeptState {
  readonly #reconciler: Reconciler;
  readonly #source: Source;
  readonly #options: KeepStateOptions;
  readonly #stop = new AbortController();
  readonly #ended: Promise<void>;
  /** Aborts when there is a reason for another round. */
  #wake = new AbortController();
  #lock: Lock | undefined;

  constructor(reconciler: Reconciler, source: Source, options: KeepStateOptions) {
    checkSafetyOptions("keep", options, { writes: true }, argumentError);
    if (typeof source !== "function")
      throw new ValueError(undefined, undefined, "keep needs a function that returns the desired state");
    if (!isId(options?.lock))
      throw new ValueError(
        undefined,
        undefined,
        "keep needs a valid lock name in the option lock; use a letter or _, then letters, digits and _",
      );
    const { timeoutMs = SOURCE_MS } = options;
    if (!(timeoutMs > 0 && timeoutMs < 2 ** 31))
      throw new ValueError(undefined, undefined, `timeoutMs is ${timeoutMs}; give 1 to ${2 ** 31 - 1}`);
    options.signal?.throwIfAborted();
    this.#reconciler = reconciler;
    this.#source = source;
    this.#options = options;
    const stop = (): void => void this.close();
    followAbort(options.signal, stop);
    this.#ended = this.#run().finally(() => unfollowAbort(options.signal, stop));
  }

  get isActive(): boolean {
    return this.#lock?.held === true;
  }

  refresh(): void {
    this.#wake.abort();
  }

  close(): Promise<void> {
    this.#stop.abort();
    this.#wake.abort();
    return this.#ended;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    for (let failures = 0; !signal.aborted;) {
      this.#wake = new AbortController();
      try {
        await this.#round();
        failures = 0;
      } catch (error) {
        if (signal.aborted || this.#reconciler.database.status.state === "closed") break;
        this.#report(error);
        failures++;
        await this.#reconciler.pause(Math.min(PAUSE_MS_MAX, ROUND_MS * 2 ** failures), this.#wake.signal);
      }
      await this.#reconciler.pause(ROUND_MS, signal);
    }
    // The release fails only without a connection, and then the server has released the lock.
    await this.#lock?.release().catch(() => {});
  }

  /** Applies the state once, and then waits for a reason to do so again. */
  async #round(): Promise<void> {
    const { signal } = this.#stop;
    // A standby has the rows too, so it takes over without loading them.
    const replica = await this.#reconciler.synced(() => ({ signal }));
    if (this.#lock?.held !== true) {
      await this.#lock?.release().catch(() => {});
      this.#lock = await this.#reconciler.database.lock(this.#options.lock, { signal });
      this.#lock.signal.addEventListener("abort", () => this.refresh());
    }
    const { missing } = replica;
    // The function may read a row that changes before the plan is made.
    const changed = new Set<string>();
    using stopNoting = replica.onBatch(({ changes }) => {
      for (const { uuid } of changes) changed.add(uuid);
    });
    const desired = await this.#desired();
    using footprints = new DisposableStack();
    let footprint: Footprint | undefined;
    const onPlan = (planned: Planned): void => {
      footprint = footprints.use(new Footprint(planned, changed));
    };
    const done = await this.#reconciler.apply({ desired, isPartial: false, onPlan }, { signal, lock: this.#lock });
    stopNoting();
    if (!done.isEmpty) this.#options.onChange?.(done);
    const wake = this.#wake.signal;
    // `missing` is a new array after each change of the server's schema.
    await replica
      .until(() => footprint?.isOutdated === true || replica.missing !== missing, { signal: wake })
      .catch((error: unknown) => {
        if (!wake.aborted) throw error;
      });
  }

  /** Calls the function. `close` must not wait for it, because it may itself wait for `close`. */
  #desired(): Promise<DesiredState> {
    const { signal } = this.#stop;
    const { timeoutMs = SOURCE_MS } = this.#options;
    let end = (): void => {};
    return new Promise<DesiredState>((resolve, reject) => {
      const abort = (): void => reject(new ClosedError("keep was closed"));
      const disarm = this.#reconciler.clock.after(timeoutMs, () => {
        const what = `the function passed to keep did not return within ${timeoutMs} ms, so the lock is being released`;
        reject(new TimeoutError(`${what}; check what the function is waiting for, or raise timeoutMs`));
        this.#lock?.release().catch(() => {});
      });
      end = () => {
        disarm();
        signal.removeEventListener("abort", abort);
      };
      signal.addEventListener("abort", abort);
      if (signal.aborted) abort();
      Promise.resolve(this.#source()).then(resolve, reject);
    }).finally(() => end());
  }

  #report(error: unknown): void {
    const warn = (failure: unknown): void =>
      process.emitWarning(`keep (lock ${this.#options.lock}) will retry after this error: ${String(failure)}`);
    try {
      (this.#options.onError ?? warn)(error);
    } catch (failure) {
      warn(failure);
    }
  }
}
