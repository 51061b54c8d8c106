/** The database files that the arguments of a command name. */
import { backupOf, isFolder } from "@ovnha/backup/internal";
import { searchBackups } from "@ovnha/backup";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** `database` is known only for a file that was found in a folder or an archive. */
export type NamedFile = { readonly path: string; readonly database?: string | undefined };

/** Replaces each folder and archive by the databases in it. @throws UsageError if one has none */
export async function databaseFiles(paths: readonly string[], terminal: Terminal): Promise<NamedFile[]> {
  const files: NamedFile[] = [];
  for (const given of paths) {
    const path = await backupOf(given);
    if (path !== given && paths.includes(path)) continue;
    files.push(...((await isFolder(path, terminal.signal)) ? await inFolder(path, terminal) : [{ path }]));
  }
  return files;
}

async function inFolder(folder: string, { signal, err }: Terminal): Promise<NamedFile[]> {
  const { backups, broken, handMade, continuous = [] } = await searchBackups(folder, { signal });
  for (const { path, problem } of broken) err(`warning: skipping an unusable backup: ${path}: ${problem}\n`);
  const files = [
    ...backups.map(({ path, manifest }) => ({ path, database: manifest.database })),
    ...continuous.map(({ path, state }) => ({ path, database: state.database })),
    ...handMade,
  ];
  if (files.length === 0)
    throw new UsageError(`no database files found in ${folder}. Check the directory, or pass the files' paths`);
  return files.toSorted((a, b) => a.path.localeCompare(b.path));
}
