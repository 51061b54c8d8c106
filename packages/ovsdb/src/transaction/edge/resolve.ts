/** Finds out what became of a transaction whose reply was lost; transaction/outcome.ts has the rules. */
import type { OutcomeResolution, Resolve, ResolveOptions } from "../../error/index.ts";
import type { Json, JsonObject } from "../../wire/json.ts";
import { askGuard, type Guard, judgeGuard } from "../once.ts";
import { type Evidence, NO_EVIDENCE, nextStep, withLeader } from "../outcome.ts";
import type { CallOptions } from "../../session/edge/calls.ts";
import type { Clock } from "../../runtime/edge/clock.ts";
import type { SentOn } from "../../session/edge/life-lock.ts";
import { followAbort, unfollowAbort } from "../../util/abort.ts";

/** What finding out needs of the client. */
export interface ResolveHost {
  readonly clock: Clock;
  readonly transactMs: number;
  /** Aborts when the database is closed. */
  readonly closing: AbortSignal;
  /** Sends a transaction that only reads to the leader, even if this client uses another server. */
  askLeader(operations: readonly JsonObject[], options: CallOptions): Promise<readonly Json[]>;
  /** Whether the server has finished with everything that was sent on this connection. */
  hasEnded(sentOn: SentOn, signal: AbortSignal): Promise<boolean>;
}

/** The pause before a question that got no answer is asked again: it doubles each time, up to the maximum. */
const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 4_000;

/** Decides by the present rows of the leader. `alone`: a lock has excluded other writers since then. */
export async function readGuard(
  host: ResolveHost,
  guard: Guard,
  alone: boolean,
  options: CallOptions,
): Promise<OutcomeResolution> {
  return judgeGuard(guard, await host.askLeader(askGuard(guard), options), alone);
}

type Question = { readonly guard: Guard; readonly on: SentOn; readonly isAlone: () => boolean };

/** Returns the `resolve` of an `OutcomeUnknownError`. */
export function resolverOf(host: ResolveHost, question: Question): Resolve {
  let isCommitted = false;
  // A commit that was seen stays a fact when its rows are deleted later.
  return async (given = {}) => {
    const outcome = isCommitted ? undefined : await resolveOutcome(host, question, given);
    isCommitted ||= outcome?.committed === true;
    return outcome === undefined || isCommitted ? { committed: true } : outcome;
  };
}

/**
 * Answers "unknown" when the time is up. Rejects when the caller's signal aborts, or when the database is closed
 * meanwhile; after that, it can be called again.
 */
export async function resolveOutcome(
  host: ResolveHost,
  sent: Question,
  { timeoutMs = host.transactMs, signal }: ResolveOptions,
): Promise<OutcomeResolution> {
  signal?.throwIfAborted();
  const closing = host.closing.aborted ? undefined : host.closing;
  const stop = new AbortController();
  const onAbort = (): void => stop.abort();
  followAbort(closing, onAbort);
  const withinLimit: CallOptions = { timeoutMs, signal: stop.signal };
  followAbort(signal, onAbort);
  const disarm = timeoutMs === Number.POSITIVE_INFINITY ? () => {} : host.clock.after(timeoutMs, onAbort);
  let evidence: Evidence = NO_EVIDENCE;
  let why = `no leader answered within ${timeoutMs} ms`;
  let retryMs = RETRY_MS_MIN;
  try {
    while (!stop.signal.aborted) {
      const next = nextStep(evidence);
      if ("result" in next) return next.result;
      if (next.afterMs > 0) await pause(host.clock, next.afterMs, stop.signal);
      try {
        if (next.ask === "leader") {
          evidence = withLeader(evidence, await readGuard(host, sent.guard, sent.isAlone(), withinLimit));
          continue;
        }
        if (await host.hasEnded(sent.on, stop.signal)) {
          evidence = { ...evidence, hasEnded: true };
          continue;
        }
        why = `the transaction's changes are not in the database, but ${sent.on.endpoint} received the transaction, is not responding, and may still commit it`;
      } catch (error) {
        if (!stop.signal.aborted) why = `the leader could not be queried: ${(error as Error).message}`;
      }
      await pause(host.clock, retryMs, stop.signal);
      retryMs = Math.min(RETRY_MS_MAX, 2 * retryMs);
    }
  } finally {
    disarm();
    unfollowAbort(signal, onAbort);
    unfollowAbort(closing, onAbort);
  }
  signal?.throwIfAborted();
  closing?.throwIfAborted();
  return { committed: "unknown", why: `${why}; call resolve() again later`, canAskAgain: true };
}

/** Ends early when the signal aborts. */
function pause(clock: Clock, waitMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      disarm();
      unfollowAbort(signal, end);
      resolve();
    };
    const disarm = clock.after(waitMs, end);
    followAbort(signal, end);
    if (signal.aborted) end();
  });
}
