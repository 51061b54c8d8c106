/** The listeners of a replica. Each batch reaches them synchronously, after the whole replica has changed. */
import type { Batch, TableChanges } from "./batch.ts";
import type { Breathe } from "./pull-stream.ts";

export type BatchListener = (batch: Batch) => void;
export type TableListener = (changes: TableChanges, batch: Batch) => void;
/**
 * Something that ends with the replica. `failure` has the reason; it is undefined if the program closed the replica.
 */
export type Closable = { finish(failure?: Error): void };

/** Unsubscribes when called, or at the end of its scope with `using`. */
export type Subscription = (() => void) & Disposable;

export type HubOptions = {
  /**
   * Receives the errors that listeners and the key functions of indexes throw. Default: the error becomes an uncaught
   * exception. The replica continues in both cases.
   */
  readonly onListenerError?: ((error: unknown) => void) | undefined;
  /** Lets the event loop run, as `setImmediate` does. Streams use it between parts of a long backlog. */
  readonly breathe?: Breathe | undefined;
  /** Calls `run` after so many milliseconds, unless the returned function is called before. `timeoutMs` needs it. */
  readonly after?: ((waitMs: number, run: () => void) => () => void) | undefined;
};

export class Hub {
  readonly #batchListeners = new Set<BatchListener>();
  readonly #tableListeners = new Map<string, Set<TableListener>>();
  readonly #open = new Set<Closable>();
  readonly #onListenerError: (error: unknown) => void;
  readonly breathe: Breathe | undefined;
  readonly after: HubOptions["after"];
  #end: { readonly failure: Error | undefined } | undefined;

  constructor(options: HubOptions) {
    this.#onListenerError = options.onListenerError ?? rethrow;
    this.breathe = options.breathe;
    this.after = options.after;
  }

  /** Reports an error that the program's own code threw. */
  readonly report = (error: unknown): void => {
    try {
      this.#onListenerError(error);
    } catch (second) {
      rethrow(second);
    }
  };

  onBatch(listener: BatchListener): Subscription {
    this.#batchListeners.add(listener);
    return subscription(() => this.#batchListeners.delete(listener));
  }

  onTable(table: string, listener: TableListener): Subscription {
    const listeners = this.#tableListeners.get(table) ?? new Set();
    this.#tableListeners.set(table, listeners.add(listener));
    return subscription(() => listeners.delete(listener));
  }

  /** Ends something when the replica closes, or immediately if it has closed. */
  hold(closable: Closable): void {
    if (this.#end !== undefined) closable.finish(this.#end.failure);
    else this.#open.add(closable);
  }

  drop(closable: Closable): void {
    this.#open.delete(closable);
  }

  /** A listener added during the delivery receives the next batch first; a removed one receives nothing more. */
  publish(batch: Batch): void {
    // A listener may keep the batch, so its rows are listed now.
    if (this.#tableListeners.size + this.#batchListeners.size > 0) for (const changes of batch.lists) changes.listNow();
    for (const changes of batch.lists) {
      const listeners = this.#tableListeners.get(changes.table);
      if (listeners === undefined) continue;
      for (const listener of [...listeners]) if (listeners.has(listener)) this.#call(() => listener(changes, batch));
    }
    for (const listener of [...this.#batchListeners])
      if (this.#batchListeners.has(listener)) this.#call(() => listener(batch));
  }

  close(failure: Error | undefined): void {
    if (this.#end !== undefined) return;
    this.#end = { failure };
    for (const closable of this.#open) closable.finish(failure);
    this.#open.clear();
    this.#batchListeners.clear();
    this.#tableListeners.clear();
  }

  #call(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.report(error);
    }
  }
}

function rethrow(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}

/** Makes a function that ends a subscription, also with `using`. */
export function subscription(end: () => void): Subscription {
  return Object.assign((): void => end(), { [Symbol.dispose]: (): void => end() });
}
