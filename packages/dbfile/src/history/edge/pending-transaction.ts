/** Reads the transaction at the end of a member's file whose outcome is unknown. */
import type { DbFile, OpenFileOptions } from "../../file/edge/db-file.ts";
import { runPaced } from "../../file/edge/pace.ts";
import { type PendingTransaction, pendingTransaction } from "../pending-transaction.ts";

/**
 * Returns the last transaction of a member's file, unless the file marks it as committed.
 * @throws DbFileError `BAD_TRANSACTION` if its rows cannot be read.
 */
export async function readPendingTransaction(
  file: DbFile,
  { signal }: OpenFileOptions = {},
): Promise<PendingTransaction | undefined> {
  const work = pendingTransaction(await file.survey({ signal }), (of) => file.reread(of));
  return await runPaced(work, signal);
}
