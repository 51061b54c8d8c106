/** Finds the one uncommitted transaction that a new Southbound cluster must not inherit. */
import { type DbFile, DbFileError } from "@ovnha/dbfile";
import { readPendingTransaction } from "@ovnha/dbfile/internal";

/** A chassis removes a guest's flows as soon as one of these rows is gone. */
const BINDING_TABLES = ["Datapath_Binding", "Port_Binding"];

/**
 * Returns the log index of a final, uncommitted transaction that deletes datapaths or port bindings.
 *
 * When a majority fails, a standby ovn-northd can get the lock on the surviving leader. If its copy of Northbound is outdated, it
 * deletes ports that are in use. Without a quorum, only a rebuild would make that deletion take effect. If a deletion was
 * correct, and lacks only its commit mark, ovn-northd repeats it.
 */
export async function findPendingDeletion(file: DbFile, signal: AbortSignal | undefined): Promise<number | undefined> {
  try {
    const pending = await readPendingTransaction(file, { signal });
    return BINDING_TABLES.some((table) => pending?.deleted.has(table)) ? pending?.index : undefined;
  } catch (error) {
    // The conversion skips a malformed entry, and reports it.
    if (error instanceof DbFileError && error.code === "BAD_TRANSACTION") return undefined;
    throw error;
  }
}
