/** Reads the catalogue of one backup directory. */
import { basename, dirname, join } from "node:path";
import { STREAM_DIRECTORY } from "../../store/stream-state.ts";
import { type CatalogueEntry, manifestEntry } from "../entry.ts";
import { mostRecentFirst } from "../order.ts";
import { listBackups } from "./list.ts";
import { continuousEntriesIn } from "./streams.ts";

/**
 * Returns the periodic, emergency and continuous backups of a backup directory, in the order of `mostRecentFirst`.
 * @throws BackupError `NOT_FOUND`, `IO`, `LIMIT`
 */
export async function entriesIn(backups: string): Promise<CatalogueEntry[]> {
  const periodic = (await listBackups(backups)).backups.map(manifestEntry);
  return mostRecentFirst([...periodic, ...(await continuousEntriesIn(join(backups, STREAM_DIRECTORY)))], Date.now());
}

/** Like {@link entriesIn}, for one database in several directories. What cannot be read is left out, and hides nothing else. */
export async function readableEntries(directories: readonly string[], database: string): Promise<CatalogueEntry[]> {
  const lists = await Promise.allSettled(
    directories.flatMap((directory): Promise<CatalogueEntry[]>[] => [
      listBackups(directory).then(({ backups }) => backups.map(manifestEntry)),
      continuousEntriesIn(join(directory, STREAM_DIRECTORY)),
      // An operator may have copied continuous files without their subdirectory.
      continuousEntriesIn(directory),
    ]),
  );
  const entries = lists.flatMap((list) => (list.status === "fulfilled" ? list.value : []));
  return mostRecentFirst(
    entries.filter((entry) => entry.database === database),
    Date.now(),
  );
}

/** Returns the backup directory that holds a backup of any kind. */
export function backupDirectoryOf(path: string): string {
  const directory = dirname(path);
  return basename(directory) === STREAM_DIRECTORY ? dirname(directory) : directory;
}
