/** Commits one run of an edit, together with the verification of its large values; see large-reads.ts. */
import { ConflictError } from "../../error/index.ts";
import type { TransactionBuilder } from "../builder.ts";
import { type LargeRead, selectVersions, stillHolds, waitsForValues, waitsForVersions } from "../large-reads.ts";
import type { Answered } from "../symbols.ts";
import type { Call } from "./call.ts";
import { BROKEN_CONNECTIONS_MAX } from "./request.ts";
import { commit } from "./transact.ts";

/** @throws ConflictError if something that the edit has read has changed. */
export async function commitEdit<T>(
  call: Call,
  builder: TransactionBuilder,
  value: T,
  reads: readonly LargeRead[],
): Promise<Answered<T>> {
  if (reads.length === 0) return commit(call, builder, value);
  const { host } = call;
  const { signal, whileDown, lock } = call.options;
  const params = [host.database, ...selectVersions(reads)];
  const triesMax = call.mode === "retry" ? BROKEN_CONNECTIONS_MAX : undefined;
  const release = call.holdTurn();
  try {
    const reply = await host.call("transact", params, call.leftMs, {
      signal,
      whileDown,
      holding: lock?.signal,
      triesMax,
    });
    if (!reads.every(stillHolds)) throw new ConflictError(1, "a value that the edit has read has changed");
    // A replica that is catching up may be older than these versions.
    const waits = reads.every(({ table }) => host.isLive(table)) ? waitsForVersions(reads, reply) : undefined;
    if (waits !== undefined) {
      try {
        return await commit(call, builder, value, waits);
      } catch (error) {
        // A version also changes with the other columns of its row, and differs between servers. Neither is a conflict.
        if (!(error instanceof ConflictError) || !reads.every(stillHolds) || call.isTooLate) throw error;
      }
    }
    return await commit(call, builder, value, waitsForValues(reads, host.encoder()));
  } finally {
    release();
  }
}
