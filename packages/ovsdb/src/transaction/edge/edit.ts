import { ConflictError, ConstraintError, ValueError } from "../../error/index.ts";
import { EditBuilder } from "../edit-builder.ts";
import { type Answered, answered } from "../symbols.ts";
import { commit } from "./transact.ts";
import type { OnSent, TransactHost, TransactOptions } from "./host.ts";
import { followAbort, unfollowAbort } from "../../runtime/abort.ts";

export type EditOptions = TransactOptions & {
  /** How often the function may run; default 8. */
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

/**
 * Runs `change` on the replica's rows and commits on the condition that the server still has everything that was read.
 * After a conflict it waits until the replica shows a change, then runs `change` again. If the replica shows none, it
 * runs again after a pause that grows from 100 ms to 2 s. That happens if the replica has only some of the rows.
 */
export async function edit<T>(
  host: TransactHost,
  replica: EditedReplica,
  change: (tx: EditBuilder) => T,
  options: EditOptions,
  onSent?: OnSent,
): Promise<Answered<T>> {
  const attempts = options.attempts ?? ATTEMPTS;
  const deadlineMs = host.clock.nowMs() + (options.timeoutMs ?? host.transactMs);
  let coarseTries = 0;
  for (let attempt = 1; ; attempt++) {
    options.signal?.throwIfAborted();
    const builder = new EditBuilder(host.encoder());
    if (options.lock !== undefined) builder.assertLock(options.lock.name);
    const result = change(builder);
    if (typeof (result as { then?: unknown } | undefined)?.then === "function") {
      throw new ValueError(
        undefined,
        undefined,
        "the function given to edit must not be async, because each attempt must see one consistent replica state; await what you need before calling edit",
      );
    }
    // Rows in the result are read here: what that throws, or adds to the verification, must come before the commit.
    const value = answered(result, (pending) => pending) as T;
    builder.verify(coarseTries < COARSE_TRIES);
    try {
      return await commit(host, builder, value, options, { deadlineMs, onSent });
    } catch (error) {
      // The server sends its updates before the reply, so the replica shows what the transaction has met.
      const isBeaten = error instanceof ConflictError || (error instanceof ConstraintError && builder.hasLostKey());
      if (!isBeaten) throw error;
      if (builder.isCoarse && !builder.hasMoved() && host.clock.nowMs() < deadlineMs) {
        coarseTries++;
        attempt--;
        continue;
      }
      const details = `the edit conflicted with another writer on every attempt (attempts: ${attempt}); make the edit smaller, or raise ${attempt >= attempts ? "attempts" : "timeoutMs"}`;
      if (attempt >= attempts || host.clock.nowMs() >= deadlineMs)
        throw new ConflictError(attempt, details, { cause: error });
      await moved(host, replica, builder, Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** attempt), options.signal);
    }
  }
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
