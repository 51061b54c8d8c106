/** Waits for a condition, and never for a fixed time. */
export type WaitOptions = {
  /** Limit in ms. Default: 60,000. */
  readonly deadlineMs?: number;
  /** The condition in words, for the error. */
  readonly what: string;
  /** For a costly condition: the pause before the next call in ms, from the time that has passed. */
  readonly pauseMs?: (waitedMs: number) => number;
};

/** Thrown by a condition that can no longer become true. The wait ends at once with this error. */
export class Hopeless extends Error {
  override readonly name = "Hopeless";
}

const LIMIT_MS = 60_000;
const usualPauseMs = (waitedMs: number): number => Math.min(200, 5 + waitedMs / 4);

/**
 * Calls `condition` until it returns something other than `undefined`, `null` and `false`: every 5 ms at first, and less often the
 * longer it waits. If it throws, it is called again, unless the error is {@link Hopeless}.
 */
export async function waitFor<T>(
  condition: () => T | Promise<T>,
  { deadlineMs = LIMIT_MS, what, pauseMs = usualPauseMs }: WaitOptions,
): Promise<NonNullable<T>> {
  const startMs = Date.now();
  let last: unknown;
  for (;;) {
    try {
      const answer = await condition();
      if (answer !== undefined && answer !== null && answer !== false) return answer as NonNullable<T>;
      last = answer;
    } catch (error) {
      if (error instanceof Hopeless) throw error;
      last = error;
    }
    const waitedMs = Date.now() - startMs;
    if (waitedMs > deadlineMs) throw new Error(`waited ${deadlineMs} ms for ${what}`, { cause: last });
    await new Promise((resolve) => setTimeout(resolve, pauseMs(waitedMs)));
  }
}
