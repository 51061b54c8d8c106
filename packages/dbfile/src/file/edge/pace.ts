/** Runs long work in slices, so that timers and sockets of the same process keep working. */
import { setImmediate } from "node:timers/promises";
import { DbFileError } from "../../error.ts";

/** Milliseconds of work before other work can run. */
const SLICE_MS = 8;

/** Measures slices of work. */
export class Pace {
  readonly #signal: AbortSignal | undefined;
  #sliceEndMs = performance.now() + SLICE_MS;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
    this.check();
  }

  /** True if it is time to wait for {@link rest}. */
  get isDue(): boolean {
    return performance.now() >= this.#sliceEndMs;
  }

  async rest(): Promise<void> {
    await setImmediate();
    this.check();
    this.#sliceEndMs = performance.now() + SLICE_MS;
  }

  /** @throws DbFileError `ABORTED` */
  check(): void {
    if (this.#signal?.aborted !== true) return;
    throw new DbFileError("ABORTED", "the file operation was canceled", { cause: this.#signal.reason });
  }
}

/** Runs a generator to its end. Other work can run between its steps. @throws DbFileError `ABORTED` */
export async function runPaced<T>(work: Generator<unknown, T>, signal?: AbortSignal): Promise<T> {
  const pace = new Pace(signal);
  for (;;) {
    const { done, value } = work.next();
    if (done === true) return value as T;
    if (pace.isDue) await pace.rest();
  }
}

/** Passes pieces on, and lets other work run between them. */
export async function* paced(
  pieces: Iterable<string> | AsyncIterable<string>,
  signal: AbortSignal | undefined,
): AsyncGenerator<string> {
  const pace = new Pace(signal);
  for await (const piece of pieces) {
    yield piece;
    if (pace.isDue) await pace.rest();
  }
}
