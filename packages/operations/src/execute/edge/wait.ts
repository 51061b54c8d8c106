/** Checks of a step: asked at hosts and servers, and judged by observations. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { setTimeout as pause } from "node:timers/promises";
import { type Check, isObserved, type Step } from "../../plan/step.ts";
import { firstFailure, type HostCheck } from "./checks.ts";
import type { Run } from "./run.ts";

/** How long to wait before a condition is checked again: a tenth of the time that has passed, within these limits in ms. */
const POLL_MS = { least: 20, most: 1_000 } as const;
/** When to check whether waiting is pointless, in ms. */
const PATIENCE_MS = 3_000;

/** A reason that lasts is reported again after this time, in ms. */
const REMIND_MS = 20_000;

/** How long to pause before the next try, in ms. */
export function pauseAfter(waitedMs: number): number {
  return Math.max(POLL_MS.least, Math.min(POLL_MS.most, waitedMs / 10));
}

export function isHostCheck(check: Check): check is HostCheck {
  return !isObserved(check);
}

/** Returns the reason why one of the checks does not hold now. Undefined: all hold. */
export async function firstMissing(checks: readonly Check[], { context, watcher }: Run): Promise<string | undefined> {
  const failure = await firstFailure(checks.filter(isHostCheck), context);
  const observed = checks.filter(isObserved);
  return failure ?? (observed.length === 0 ? undefined : await watcher.missing(observed));
}

/**
 * Waits until all checks hold. Returns a reason if the time of the step is over, or if waiting is pointless. `hasten` is called
 * after each try that has failed.
 */
export async function waitUntil(
  checks: readonly Check[],
  step: Pick<Step, "waitMs" | "during">,
  run: Run,
  onWaiting: (reason: string) => void,
  hasten?: () => Promise<unknown>,
): Promise<string | undefined> {
  const { signal } = run.context;
  const leastMs = checks.some(isObserved) ? (run.options.pollMs ?? 500) : POLL_MS.least;
  const startMs = performance.now();
  let told: string | undefined;
  let toldMs = 0;
  for (;;) {
    const reason = await firstMissing(checks, run);
    if (reason === undefined) return undefined;
    const waitedMs = performance.now() - startMs;
    const pointless = waitedMs < PATIENCE_MS ? undefined : await firstMissing(step.during, run);
    if (pointless !== undefined) return `${reason}; ${pointless}`;
    const failedStart = await run.starts.findFailure(checks);
    if (failedStart !== undefined) return failedStart;
    if (waitedMs > step.waitMs) return `${reason} (timed out after ${formatDuration(waitedMs)})`;
    if (reason !== told || waitedMs - toldMs > REMIND_MS) {
      onWaiting(reason);
      [told, toldMs] = [reason, waitedMs];
    }
    await hasten?.();
    const pauseMs = Math.max(leastMs, pauseAfter(waitedMs));
    await pause(pauseMs, undefined, signal === undefined ? {} : { signal });
  }
}
