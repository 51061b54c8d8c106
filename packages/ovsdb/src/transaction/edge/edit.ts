import { ConflictError, ConstraintError } from "../../error/index.ts";
import type { Freshness } from "../../replica/replica.ts";
import { synchronous } from "../../safety.ts";
import { followAbort, unfollowAbort } from "../../util/abort.ts";
import { EditBuilder } from "../edit-builder.ts";
import { type Answered, answered } from "../symbols.ts";
import { type Place, placesWritten } from "../written.ts";
import type { Call } from "./call.ts";
import { commitEdit } from "./commit-edit.ts";
import { Turn } from "./edit-queue.ts";
import type { TransactHost, TransactOptions } from "./host.ts";

export type EditOptions = TransactOptions & {
  /**
   * How often the edit may lose against other clients. Default: 8, and with `retryWrites` as often as `timeoutMs` allows,
   * unless a later write has waited for half of its own time. The function also runs again after this client's own edits of the
   * same rows, unless this is 1.
   */
  readonly attempts?: number | undefined;
};

/** What `edit` needs of the replica it reads. */
export interface EditedReplica {
  readonly freshness: Freshness;
  /** Resolves when the predicate returns true, now or after a change of the replica. Rejects when the signal aborts. */
  until(predicate: () => boolean, options: { readonly signal: AbortSignal }): Promise<void>;
}

const ATTEMPTS = 8;
/** How often a verification of whole tables may fail without need, before each condition is verified by itself. */
const COARSE_TRIES = 3;
const PAUSE_MS_MIN = 50;
const PAUSE_MS_MAX = 2_000;

type Change<T> = (tx: EditBuilder) => T;

/** Runs an edit, in turn with those of this client's edits that it would conflict with. */
export function edit<T>(call: Call, replica: EditedReplica, change: Change<T>): Promise<Answered<T>> {
  const { freshness } = replica;
  if (freshness !== "live" && freshness.ended !== undefined) throw freshness.ended;
  const run = async (): Promise<Answered<T>> => {
    const turn = new Turn();
    try {
      return await editUntilCommitted(call, replica, change, turn);
    } finally {
      call.host.edits.leave(turn);
    }
  };
  return call.options.dryRun === true ? run() : call.inTurn(run);
}

/**
 * Runs `change` on the replica's rows and commits on the condition that the server still has everything that was read.
 * After a conflict it waits until the replica shows a change, then runs `change` again. If the replica shows none, it
 * runs again after a pause that grows from 100 ms to 2 s. That happens if the replica has only some of the rows.
 */
async function editUntilCommitted<T>(
  call: Call,
  replica: EditedReplica,
  change: Change<T>,
  turn: Turn,
): Promise<Answered<T>> {
  const { host } = call;
  const options: EditOptions = call.options;
  const attempts = options.attempts ?? ATTEMPTS;
  // An edit that keeps losing must not use up the time of the writes behind it.
  const mayGoOn = (): boolean =>
    options.attempts === undefined && call.mode === "retry" && !host.writes.hasUrgent(host.clock.nowMs());
  // With one attempt, the caller relies on a single run. With `reject`, the call must not wait behind one that waits for a server.
  const takesTurns = attempts > 1 && options.whileDown !== "reject";
  let countOwnCommits: (() => number) | undefined;
  let coarseTries = 0;
  for (let attempt = 1; ; attempt++) {
    options.signal?.throwIfAborted();
    const builder = new EditBuilder(host.encoder());
    if (options.lock !== undefined) builder.assertLock(options.lock.name);
    const result = synchronous(change(builder), "edit");
    // Rows in the result are read here: what that throws, or adds to the verification, must come before the commit.
    const value = answered(result, (pending) => pending) as T;
    const waiting = takesTurns ? host.edits.take(turn, builder.contestedKeys()) : undefined;
    if (waiting !== undefined) {
      await call.waitFor(waiting, "edits of the same rows");
      attempt--;
      continue;
    }
    countOwnCommits ??= commitsFromNow(host, attempts > 1 ? builder.placesRead() : []);
    const largeReads = builder.verify(coarseTries < COARSE_TRIES, (table) => host.isLive(table));
    builder.close(value);
    try {
      const answer = await commitEdit(call, builder, value, largeReads);
      host.edits.noteCommit(placesWritten(builder.operations));
      return answer;
    } catch (error) {
      // The server sends its updates before the reply, so the replica shows what the transaction has met.
      const isBeaten = error instanceof ConflictError || (error instanceof ConstraintError && builder.hasLostKey());
      if (!isBeaten) throw error;
      if (builder.isCoarse && !builder.hasMoved() && !call.isTooLate) {
        coarseTries++;
        attempt--;
        continue;
      }
      // Each commit of this client's other edits may explain one conflict.
      const isExhausted = attempt - countOwnCommits() >= attempts && !mayGoOn();
      const isHoldingUp = call.mode !== "plain" && host.writes.hasWaiting;
      const pauseMs = Math.min(isHoldingUp ? PAUSE_MS_MIN : PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** attempt, call.leftMs);
      if (!isExhausted && !call.isTooLate) await moved(host, replica, builder, pauseMs, options.signal);
      const details = `the edit conflicted with another writer on every attempt (attempts: ${attempt}); make the edit smaller, or raise ${isExhausted ? "attempts" : "timeoutMs"}`;
      if (isExhausted || call.isTooLate) throw new ConflictError(attempt, details, { cause: error });
    }
  }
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
