/** Lists the backups of a folder that have no manifest. Rotation does not know them, so it never removes one. */
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { DbFileError } from "@ovnha/dbfile";
import { DbFile } from "@ovnha/dbfile/internal";
import type { FoundDatabase } from "@ovnha/dbfile/internal/core";
import { BackupError } from "../../error.ts";
import { backupOfCompanion, manifestName } from "../../store/names.ts";
import { aboutFile, archiveAround, namesIn } from "../../store/edge/stored.ts";

/** Each file is opened, so a folder with more is not searched. */
const FILES_MAX = 10_000;

/**
 * Returns the databases in the files of a folder that have no manifest, whatever their names, the last modified first. Archives
 * are searched, and subfolders are not. An empty file, and one that cannot be opened, has a `problem`.
 *
 * @throws BackupError `NOT_FOUND`, `IO`, `LIMIT`, `ABORTED`
 */
export async function listHandMade(
  folder: string,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<FoundDatabase[]> {
  const names = await looseNames(folder, signal);
  if (names.length > FILES_MAX)
    throw new BackupError("LIMIT", `${folder} has more than ${FILES_MAX} files without a manifest`, {
      path: folder,
      remedy: "pass the paths of the files that you need",
    });
  const found: FoundDatabase[][] = [];
  for (const name of names) found.push(await databasesIn(join(folder, name), signal));
  return found.flat().sort((a, b) => b.modifiedMs - a.modifiedMs);
}

/** Returns the names that are neither hidden nor part of a backup with a manifest. */
export async function looseNames(folder: string, signal: AbortSignal | undefined): Promise<string[]> {
  const all = new Set(await namesIn(folder, signal));
  return [...all]
    .sort()
    .reverse()
    .filter((name) => !name.startsWith(".") && backupOfCompanion(name) === undefined && !all.has(manifestName(name)));
}

export async function databasesIn(path: string, signal: AbortSignal | undefined): Promise<FoundDatabase[]> {
  const about = await aboutFile(path).catch(() => undefined);
  const isFile = about !== undefined && (await stat(path).catch(() => undefined))?.isFile() !== false;
  if (!isFile && (await archiveAround(path, signal))?.inner.has(path) !== true) return [];
  const unread = (problem: string): FoundDatabase[] => [unreadFile(path, about?.modifiedMs ?? 0, problem)];
  if (about?.sizeBytes === 0) return unread(`${path} is empty; the command that wrote it has probably failed`);
  try {
    return await DbFile.find(path, { signal });
  } catch (cause) {
    if (!(cause instanceof DbFileError)) throw cause;
    if (cause.code === "ABORTED") throw new BackupError("ABORTED", "the search for backups was canceled", { cause });
    return unread(cause.message);
  }
}

export function unreadFile(path: string, modifiedMs: number, problem: string): FoundDatabase {
  return { path, packing: [], modifiedMs, database: undefined, format: undefined, problem, isDamaged: false };
}
