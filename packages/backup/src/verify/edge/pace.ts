/** Runs long computations in slices, so that timers and sockets of the process keep working. */
import { setImmediate } from "node:timers/promises";
import { BackupError } from "../../error.ts";

const SLICE_MS = 10;

/** Runs a generator to its end, and lets other work run every 10 ms. @throws BackupError `ABORTED` */
export async function runPaced<T>(work: Generator<undefined, T>, signal?: AbortSignal): Promise<T> {
  let sinceMs = performance.now();
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    if (performance.now() - sinceMs < SLICE_MS) continue;
    if (signal?.aborted) throw new BackupError("ABORTED", "the verification was canceled", { cause: signal.reason });
    await setImmediate();
    sinceMs = performance.now();
  }
}
