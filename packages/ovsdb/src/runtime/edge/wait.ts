import type { Clock } from "./clock.ts";
import { followAbort, unfollowAbort } from "../../util/abort.ts";

/** How long a call may wait. */
export type WaitOptions = {
  /** Ends the wait. The call rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds. Infinity removes the limit. */
  readonly timeoutMs?: number | undefined;
};

/** If a timer fires this late, the process was not running, and replies may wait unread in its sockets. */
const LATENESS_MS_MAX = 100;
/** Time to read those replies. */
const GRACE_MS = 1_000;

/**
 * Calls `run` after `waitMs` milliseconds; never for Infinity. A process that was suspended gets time to read its sockets
 * first. Returns a function that cancels the timer.
 */
export function patientTimer(clock: Clock, waitMs: number, run: () => void): () => void {
  if (waitMs === Number.POSITIVE_INFINITY) return () => {};
  const deadlineMs = clock.nowMs() + waitMs;
  const check = (): void => {
    const lateMs = clock.nowMs() - deadlineMs;
    // A timer of Node.js can fire up to 1 ms early, and much earlier if it cannot wait for that long.
    if (lateMs < -1) disarm = clock.after(-lateMs, check);
    else if (lateMs > LATENESS_MS_MAX) disarm = clock.after(GRACE_MS, run);
    else run();
  };
  let disarm = clock.after(waitMs, check);
  return () => disarm();
}

/**
 * Settles as the promise does. Rejects with the signal's reason if the signal aborts first, and with `late()` if the time
 * is over first.
 */
export function within<T>(
  clock: Clock,
  promise: Promise<T>,
  { signal, timeoutMs = Number.POSITIVE_INFINITY }: WaitOptions,
  late: (timeoutMs: number) => unknown,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const settle = (run: () => void): void => {
      disarm();
      unfollowAbort(signal, onAbort);
      run();
    };
    const onAbort = (): void => settle(() => reject(signal?.reason));
    const disarm = patientTimer(clock, timeoutMs, () => settle(() => reject(late(timeoutMs))));
    if (signal?.aborted) return onAbort();
    followAbort(signal, onAbort);
    promise.then(
      (value) => settle(() => resolve(value)),
      (error: unknown) => settle(() => reject(error)),
    );
  });
}

/** Resolves after `waitMs` milliseconds. Rejects with the signal's reason if the signal aborts first. */
export function pause(clock: Clock, waitMs: number, signal: AbortSignal | undefined): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const disarm = clock.after(waitMs, resolve);
  return within(clock, promise, { signal }, () => undefined).finally(disarm);
}
