/** Takes the backup at the end of a restore or a replacement, and decides whether it is marked as verified. */
import { verifyBackup } from "@ovnha/backup";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import type { Action } from "../../plan/step.ts";
import { countIn, findRowLoss } from "../proof/restored-rows.ts";
import { MissingRowsError } from "../step-errors.ts";
import type { Context } from "./context.ts";
import { compareFiles } from "./row-differences.ts";

const TAKE_ONE = "To take one now, run `ovnha backup take`";

/**
 * Returns the notes of the step. A backup that cannot be taken or checked is only a note, because the cluster is up and clients
 * use it.
 *
 * @throws MissingRowsError if a restored database is empty
 */
export async function takeFreshBackup(
  { databases, remotes, sources }: Extract<Action, { readonly kind: "backup" }>,
  context: Context,
): Promise<string[]> {
  const { signal, freshBackup } = context;
  if (freshBackup === undefined) return [`no new backup was taken. ${TAKE_ONE}`];
  const taken = await freshBackup(remotes, signal).catch((error: Error) => error);
  signal?.throwIfAborted();
  if (taken instanceof Error) {
    context.suspectLinks?.();
    return [`the new backup failed: ${taken.message}. ${TAKE_ONE}`];
  }
  const notes: string[] = [];
  for (const key of databases) {
    const backup = taken[key];
    if (backup === undefined) continue;
    const checked = await checkBackup(key, backup, sources[key], signal).catch((error: Error) => {
      signal?.throwIfAborted();
      if (error instanceof MissingRowsError) throw error;
      return [`cannot check the new backup ${backup}, so it is not marked as verified: ${error.message}`];
    });
    notes.push(`new backup: ${backup}`, ...checked);
  }
  return notes;
}

/**
 * Marks a backup as verified, if it deserves that.
 *
 * A verified backup becomes the default source of the next restore, and lets rotation delete older ones. A backup with far fewer
 * rows than the previous one is therefore normally not verified. The only exception is a backup that has the rows of the `source`,
 * because the operator has chosen those rows, however few they are. For example, after a restore of 10 switches over 500, a backup
 * with 10 switches is verified, one with 2 switches is not, and one without any row stops the restore.
 */
async function checkBackup(
  key: DatabaseKey,
  backup: string,
  source: string | undefined,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const { note, hasRows } =
    source === undefined ? {} : await compareWithSource(DATABASE_NAMES[key], source, backup, signal);
  const notes = note === undefined ? [] : [note];
  if (hasRows === false) return notes;
  const { problems } = await verifyBackup(backup, { record: true, acceptLoss: hasRows === true, signal });
  const error = problems.find(({ severity }) => severity === "error");
  return error === undefined ? notes : [...notes, `${backup} is not marked as verified: ${error.message}`];
}

async function compareWithSource(
  database: string,
  source: string,
  backup: string,
  signal: AbortSignal | undefined,
): Promise<{ readonly note: string; readonly hasRows: boolean }> {
  const { before, after, differences } = await compareFiles(source, backup, signal);
  const loss = findRowLoss(database, before, after);
  if (loss !== undefined) {
    const note = `the new backup ${backup} ${loss.text}, so it is not marked as verified`;
    if (loss.extent === "all") throw new MissingRowsError(note, []);
    // ovn-northd may have adapted Southbound to a smaller Northbound. The last steps decide, once all services run again.
    return { note, hasRows: false };
  }
  const note =
    differences.length === 0
      ? `${database}: the new backup matches the restored data (${plural(countIn(before), "row")}, all values compared)`
      : `${database}: the new backup differs from the restored data in ${differences.join(", ")}. Clients may have written since the restore`;
  return { note, hasRows: true };
}
