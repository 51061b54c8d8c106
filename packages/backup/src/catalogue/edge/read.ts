/** Reads the catalogue of one backup directory. */
import { basename, dirname, join } from "node:path";
import { listRows } from "@ovnha/dbfile";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { siteName, uncompressedName } from "../../store/names.ts";
import { STREAM_DIRECTORY } from "../../store/stream-state.ts";
import { type CatalogueEntry, manifestEntry } from "../entry.ts";
import { globalTableOf } from "../identity.ts";
import { byCluster, mostRecentFirst } from "../order.ts";
import type { BackupStore } from "../store.ts";
import { listBackups } from "./list.ts";
import { continuousEntriesIn } from "./streams.ts";

/**
 * Returns the periodic, emergency and continuous backups of a backup directory, in the order of `mostRecentFirst`.
 * @throws BackupError `NOT_FOUND`, `IO`, `LIMIT`
 */
export async function entriesIn(backups: string): Promise<CatalogueEntry[]> {
  return (await contentsOf(backups)).entries;
}

/** Like {@link entriesIn}. `resized` has the paths of the periodic backups that are no entries, because their size has changed. */
export async function contentsOf(backups: string): Promise<{ entries: CatalogueEntry[]; resized: readonly string[] }> {
  const { backups: periodic, resized = [] } = await listBackups(backups);
  const continuous = await continuousEntriesIn(join(backups, STREAM_DIRECTORY));
  return { entries: mostRecentFirst([...periodic.map(manifestEntry), ...continuous], Date.now()), resized };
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

/** Returns directories or archives as a store of the catalogue. */
export function directoryStore(directories: readonly string[]): BackupStore {
  return { list: (database) => readableEntries([...new Set(directories)], database), readSiteCopy };
}

/** Returns the text of the site file beside a backup, also if the backup was compressed later. */
export function readSiteCopy({ path }: Pick<CatalogueEntry, "path">): Promise<string | undefined> {
  return readSmallFile(siteName(path))
    .catch(() => readSmallFile(siteName(uncompressedName(path))))
    .catch(() => undefined);
}

/** Reads the global row from the last backup of each cluster whose manifests predate that key, except for one cluster. */
export async function withGlobalRows(
  entries: readonly CatalogueEntry[],
  exceptId: string,
  signal: AbortSignal | undefined,
): Promise<CatalogueEntry[]> {
  const lacking = byCluster(entries)
    .filter((own) => own.every(({ globalRow, clusterId }) => globalRow === undefined && clusterId !== exceptId))
    .map(([last]) => last);
  const complete = async (entry: CatalogueEntry): Promise<CatalogueEntry> => {
    const table = globalTableOf(Object.keys(entry.manifest?.rows ?? {}));
    if (table === undefined || !lacking.includes(entry)) return entry;
    for await (const { uuid } of listRows(entry.path, { table }, { signal })) return { ...entry, globalRow: uuid };
    return entry;
  };
  return await Promise.all(entries.map((entry) => complete(entry).catch(() => entry)));
}
