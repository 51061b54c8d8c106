/** Something that an examination reads besides the members. It may be slow, hang or fail, and must never hold up the rest. */
import { formatDuration } from "@ovnha/client/util/quantities";

export type Reading<T> = { readonly isUp: boolean; readonly value?: T; readonly error?: string };

/** A read that takes longer counts as failed, and the value before it is no longer reported. */
const READ_MS_MAX = 30_000;
/** A read that failed is repeated after this time at the latest. */
const AFTER_FAILURE_MS = 10_000;

export class Source<T> {
  readonly #everyMs: number;
  readonly #onFailure: (reason: string) => void;
  #last: Reading<T> = { isUp: false };
  #dueMs = 0;
  /** At most one read is under way, because one that hangs may occupy a thread or a process. */
  #current: { readonly startedMs: number; readonly ended: Promise<void> } | undefined;

  /** `everyMs`: the least pause between two reads. `onFailure` is called once for each new reason. */
  constructor(everyMs: number, onFailure: (reason: string) => void) {
    this.#everyMs = everyMs;
    this.#onFailure = onFailure;
  }

  /** Starts `read` if it is due, and waits at most `patienceMs` for it. Returns the result of the last read that has ended. */
  async get(read: () => Promise<T>, patienceMs: number): Promise<Reading<T>> {
    const startedMs = performance.now();
    if (this.#current === undefined && startedMs >= this.#dueMs) {
      const ended = this.#read(read, startedMs);
      this.#current = { startedMs, ended };
      await within(patienceMs, ended);
    } else if (this.#current !== undefined && startedMs - this.#current.startedMs > READ_MS_MAX)
      this.#fail(`no response within ${formatDuration(READ_MS_MAX)}`);
    return this.#last;
  }

  async #read(read: () => Promise<T>, startedMs: number): Promise<void> {
    let pauseMs = this.#everyMs;
    try {
      this.#last = { isUp: true, value: await Promise.resolve().then(read) };
    } catch (error) {
      this.#fail((error as Error).message);
      pauseMs = Math.min(pauseMs, AFTER_FAILURE_MS);
    }
    const endedMs = performance.now();
    // A huge source is read for at most half of the time.
    this.#dueMs = endedMs + Math.max(pauseMs, Math.min(endedMs - startedMs, READ_MS_MAX));
    this.#current = undefined;
  }

  #fail(reason: string): void {
    const isNew = reason !== this.#last.error;
    this.#last = { isUp: false, error: reason };
    if (isNew) this.#onFailure(reason);
  }
}

/** Returns the result of `work`, or undefined after `limitMs`. */
export async function within<T>(limitMs: number, work: Promise<T>): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), limitMs);
  });
  return Promise.race([work, late]).finally(() => clearTimeout(timer));
}
