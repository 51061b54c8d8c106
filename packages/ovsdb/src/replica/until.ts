/** Waits until the replica's content meets a predicate. Each change of the replica asks again; nothing polls. */
import { ClosedError, TimeoutError, ValueError } from "../error/index.ts";
import type { Closable, Hub, Subscription } from "./hub.ts";
import { followAbort, unfollowAbort } from "../util/abort.ts";

export type UntilOptions = {
  /** Gives up; the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds after which the promise rejects with a `TimeoutError`. Default: no limit. */
  readonly timeoutMs?: number | undefined;
};

/**
 * Resolves as soon as `look` finds something, now or after a change.
 *
 * @throws ClosedError if the program closes the replica first; the replica's failure if it ends with one; TimeoutError;
 * the signal's reason; whatever `look` throws.
 */
export function until<T>(
  hub: Hub,
  now: () => T | undefined,
  subscribe: (settle: (look: () => T | undefined) => void) => Subscription,
  { signal, timeoutMs }: UntilOptions,
): Promise<T> {
  return new Promise<T>((resolve, reject) => {
    signal?.throwIfAborted();
    const found = now();
    if (found !== undefined) return resolve(found);
    const hasLimit = timeoutMs !== undefined && timeoutMs !== Number.POSITIVE_INFINITY;
    if (hasLimit && hub.after === undefined)
      throw new ValueError(undefined, undefined, "timeoutMs needs a clock; make the replica with the option `after`");
    const closable: Closable = { finish: (failure) => settle(() => reject(failure ?? closed())) };
    const onAbort = (): void => settle(() => reject(signal?.reason));
    const settle = (finish: () => void): void => {
      unsubscribe();
      disarm?.();
      hub.drop(closable);
      unfollowAbort(signal, onAbort);
      finish();
    };
    const unsubscribe = subscribe((look) => {
      try {
        const value = look();
        if (value !== undefined) settle(() => resolve(value));
      } catch (error) {
        settle(() => reject(error));
      }
    });
    const late = (): void =>
      settle(() => reject(new TimeoutError(`until: the condition was not met within ${timeoutMs} ms`)));
    const disarm = hasLimit ? hub.after?.(timeoutMs, late) : undefined;
    followAbort(signal, onAbort);
    hub.hold(closable);
  });
}

function closed(): ClosedError {
  return new ClosedError("the replica was closed while a call was waiting on it");
}
