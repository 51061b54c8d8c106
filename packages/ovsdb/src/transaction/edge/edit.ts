import { ConflictError, ConstraintError, TimeoutError, ValueError } from "../../error/index.ts";
import { within } from "../../runtime/edge/wait.ts";
import { changesData } from "../decision.ts";
import { setsDesiredState } from "../desired-state.ts";
import { EditBuilder } from "../edit-builder.ts";
import type { LaidOperation } from "../layout.ts";
import { type Answered, answered } from "../symbols.ts";
import { type CallContext, commit } from "./transact.ts";
import { Turn } from "./edit-queue.ts";
import { retriesFor } from "./retry.ts";
import type { OnSent, TransactHost, TransactOptions } from "./host.ts";
import { followAbort, unfollowAbort } from "../../runtime/abort.ts";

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
  const takesTurns = attempts > 1 && (options.whileDown !== "reject" || host.sentOn() !== undefined);
  let countOwnCommits: (() => number) | undefined;
  let coarseTries = 0;
  for (let attempt = 1; ; attempt++) {
    options.signal?.throwIfAborted();
    const builder = new EditBuilder(host.encoder());
    if (options.lock !== undefined) builder.assertLock(options.lock.name);
    const result = change(builder);
    builder.unmarkMaps();
    if (typeof (result as { then?: unknown } | undefined)?.then === "function") {
      throw new ValueError(
        undefined,
        undefined,
        "the function given to edit must not be async, because each attempt must see one consistent replica state; await what you need before calling edit",
      );
    }
    // Rows in the result are read here: what that throws, or adds to the verification, must come before the commit.
    const value = answered(result, (pending) => pending) as T;
    const waiting = takesTurns ? host.edits.take(turn, builder.contestedKeys()) : undefined;
    if (waiting !== undefined) {
      const timeoutMs = deadlineMs - host.clock.nowMs();
      await within(host.clock, waiting, { signal: options.signal, timeoutMs }, () => new TimeoutError(LATE));
      attempt--;
      continue;
    }
    countOwnCommits ??= commitsFromNow(host, takesTurns ? builder.tablesRead() : []);
    if (retries !== undefined) retries.isRepeatable = () => setsDesiredState(builder, value, change);
    builder.verify(coarseTries < COARSE_TRIES);
    try {
      const answer = await commit(host, builder, value, options, context);
      host.edits.noteCommit(tablesWritten(builder.operations));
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

/** Returns a function that counts this client's later edits of these tables. */
function commitsFromNow({ edits }: TransactHost, tables: Iterable<string>): () => number {
  const before = edits.countCommits(tables);
  return () => edits.countCommits(tables) - before;
}

function tablesWritten(operations: readonly LaidOperation[]): Set<string> {
  return new Set(operations.flatMap((operation) => (changesData([operation]) ? (operation.table ?? []) : [])));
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
