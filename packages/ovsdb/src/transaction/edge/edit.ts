import { ConflictError, ConstraintError, TimeoutError, ValueError } from "../../error/index.ts";
import { within } from "../../runtime/edge/wait.ts";
import { setsDesiredState, writesSameRows } from "../desired-state.ts";
import { EditBuilder } from "../edit-builder.ts";
import type { LaidOperation } from "../layout.ts";
import { type Answered, answered } from "../symbols.ts";
import { type Place, placesWritten } from "../written.ts";
import { type CallContext, commit } from "./transact.ts";
import { Turn } from "./edit-queue.ts";
import { retriesFor } from "./retry.ts";
import type { OnSent, TransactHost, TransactOptions } from "./host.ts";
import { followAbort, unfollowAbort } from "../../util/abort.ts";

export type EditOptions = TransactOptions & {
  /**
   * How often the edit may lose against other clients. Default: 8, and with `retryWrites` as often as `timeoutMs` allows. The
   * function also runs again after this client's own edits of the same rows, unless this is 1.
   */
  readonly attempts?: number | undefined;
};

/** What `edit` needs of the replica it reads. */
export interface EditedReplica {
  /** Resolves when the predicate returns true, now or after a change of the replica. Rejects when the signal aborts. */
  until(predicate: () => boolean, options: { readonly signal: AbortSignal }): Promise<void>;
}

const ATTEMPTS = 8;
/** How often a verification of whole tables may fail without need, before each condition is verified by itself. */
const COARSE_TRIES = 3;
const PAUSE_MS_MIN = 50;
const PAUSE_MS_MAX = 2_000;
const LATE =
  "timed out waiting for this client's earlier edits of the same rows, so nothing was committed; raise timeoutMs";

type Change<T> = (tx: EditBuilder) => T;

/** Runs an edit, in turn with those of this client's edits that it would conflict with. */
export async function edit<T>(
  host: TransactHost,
  replica: EditedReplica,
  change: Change<T>,
  options: EditOptions,
  onSent?: OnSent,
): Promise<Answered<T>> {
  const deadlineMs = host.clock.nowMs() + (options.timeoutMs ?? host.transactMs);
  const retries = retriesFor(host, options, deadlineMs);
  const turn = new Turn();
  try {
    return await editUntilCommitted(host, replica, change, options, { deadlineMs, onSent, retries, turn });
  } catch (error) {
    throw retries?.errorFor(error) ?? error;
  } finally {
    host.edits.leave(turn);
  }
}

/**
 * Runs `change` on the replica's rows and commits on the condition that the server still has everything that was read.
 * After a conflict it waits until the replica shows a change, then runs `change` again. If the replica shows none, it
 * runs again after a pause that grows from 100 ms to 2 s. That happens if the replica has only some of the rows.
 */
async function editUntilCommitted<T>(
  host: TransactHost,
  replica: EditedReplica,
  change: Change<T>,
  options: EditOptions,
  context: CallContext & { readonly turn: Turn },
): Promise<Answered<T>> {
  const { deadlineMs, retries, turn } = context;
  const attempts = options.attempts ?? (retries === undefined ? ATTEMPTS : Number.POSITIVE_INFINITY);
  // With one attempt, the caller relies on a single run. With `reject`, the call must not wait behind one that waits for a server.
  const takesTurns = attempts > 1 && options.whileDown !== "reject";
  let countOwnCommits: (() => number) | undefined;
  let coarseTries = 0;
  let sent: readonly LaidOperation[] = [];
  for (let attempt = 1; ; attempt++) {
    options.signal?.throwIfAborted();
    if (retries?.isInDoubt === true) checkRepetition(host, change, sent);
    const builder = new EditBuilder(host.encoder());
    if (options.lock !== undefined) builder.assertLock(options.lock.name);
    const result = runChange(builder, change);
    // Rows in the result are read here: what that throws, or adds to the verification, must come before the commit.
    const value = answered(result, (pending) => pending) as T;
    const waiting = takesTurns ? host.edits.take(turn, builder.contestedKeys()) : undefined;
    if (waiting !== undefined) {
      const timeoutMs = deadlineMs - host.clock.nowMs();
      await within(host.clock, waiting, { signal: options.signal, timeoutMs }, () => new TimeoutError(LATE));
      attempt--;
      continue;
    }
    countOwnCommits ??= commitsFromNow(host, attempts > 1 ? builder.placesRead() : []);
    if (retries !== undefined) retries.isRepeatable = () => setsDesiredState(builder, value, change);
    if (retries?.isInDoubt === false) sent = builder.operations;
    builder.verify(coarseTries < COARSE_TRIES);
    try {
      const answer = await commit(host, builder, value, options, context);
      host.edits.noteCommit(placesWritten(builder.operations));
      return answer;
    } catch (error) {
      // The server sends its updates before the reply, so the replica shows what the transaction has met.
      const isBeaten = error instanceof ConflictError || (error instanceof ConstraintError && builder.hasLostKey());
      if (!isBeaten) throw error;
      if (builder.isCoarse && !builder.hasMoved() && host.clock.nowMs() < deadlineMs) {
        coarseTries++;
        attempt--;
        continue;
      }
      // Each commit of this client's other edits may explain one conflict.
      const isExhausted = attempt - countOwnCommits() >= attempts;
      const details = `the edit conflicted with another writer on every attempt (attempts: ${attempt}); make the edit smaller, or raise ${isExhausted ? "attempts" : "timeoutMs"}`;
      if (isExhausted || host.clock.nowMs() >= deadlineMs) throw new ConflictError(attempt, details, { cause: error });
      await moved(host, replica, builder, Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** attempt), options.signal);
    }
  }
}

function runChange<T>(builder: EditBuilder, change: Change<T>): T {
  try {
    const result = change(builder);
    if (typeof (result as { then?: unknown } | undefined)?.then !== "function") return result;
    throw new ValueError(
      undefined,
      undefined,
      "the function given to edit must not be async, because each attempt must see one consistent replica state; await what you need before calling edit",
    );
  } finally {
    builder.unmarkMaps();
  }
}

/**
 * Ends an edit that may have been committed, unless it sets a desired state on the present rows too. For example, an edit that
 * counts down to zero looks like a desired state when the counter is at one.
 */
function checkRepetition<T>(host: TransactHost, change: Change<T>, sent: readonly LaidOperation[]): void {
  const trial = new EditBuilder(host.encoder());
  const value = answered(runChange(trial, change), (pending) => pending);
  if (!writesSameRows(sent, trial.operations) || !setsDesiredState(trial, value, change))
    throw new ConflictError(1, "the edit cannot be repeated");
}

/** Returns a function that counts this client's later edits of these places. */
function commitsFromNow({ edits }: TransactHost, places: readonly Place[]): () => number {
  const count = edits.commitCounter(places);
  const before = count();
  return () => count() - before;
}

async function moved(
  host: TransactHost,
  replica: EditedReplica,
  builder: EditBuilder,
  pauseMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const stop = new AbortController();
  const disarm = host.clock.after(pauseMs, () => stop.abort());
  const onAbort = (): void => stop.abort();
  followAbort(signal, onAbort);
  try {
    await replica.until(() => builder.hasMoved(), { signal: stop.signal });
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  } finally {
    disarm();
    unfollowAbort(signal, onAbort);
  }
}
