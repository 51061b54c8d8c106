/** Recognizes a file on which ovsdb-server starts without loading any of its rows. */
import { DbFileError } from "../error.ts";
import type { TransactionPlace } from "../record/file-record.ts";

/** Returns an error if ovsdb-server refuses an annotation of the snapshot, or of a standalone file's first transaction. */
export function unloadableError(snapshot: TransactionPlace | undefined): DbFileError | undefined {
  if (snapshot?.fault === undefined) return undefined;
  return new DbFileError(
    "BAD_TRANSACTION",
    `the snapshot cannot be loaded: ${snapshot.fault}. A server starts without these rows, so restore the database from a backup or another file`,
    { offset: snapshot.span.start },
  );
}
