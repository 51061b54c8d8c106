/** Keeps a continuous backup from filling its disk. */
import { readdir, rm, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { BackupError } from "../../error.ts";
import { backupOfCompanion, isPartialName, siteName, streamStateName } from "../../store/names.ts";
import { expiredFiles } from "../../catalogue/retention.ts";
import { STREAM_DIRECTORY } from "../../store/stream-state.ts";
import { listStreams } from "../../catalogue/edge/streams.ts";

/** A temporary file that has not changed for this long was left by a killed process. */
const ABANDONED_MS = 5 * 60_000;

export async function freeBytesIn(directory: string): Promise<number> {
  const { bavail, bsize } = await statfs(directory);
  return bavail * bsize;
}

export function lowSpaceError(directory: string, freeBytes: number): BackupError {
  const free = `${Math.floor(freeBytes / 2 ** 20)} MiB`;
  return new BackupError(
    "IO",
    `the continuous backup needs more disk space: ${directory} has only ${free} free, which is reserved for other processes`,
    {
      path: directory,
      remedy: "free some space, or move the backups to a larger disk",
    },
  );
}

/** Deletes the expired files of a database and all abandoned temporary files. Returns the paths of the expired files. */
export async function rotateStreams(
  backups: string,
  database: string,
  keepBytes: number,
  currentPath: string | undefined,
): Promise<string[]> {
  const directory = join(backups, STREAM_DIRECTORY);
  await removeAbandoned(directory);
  // The current file comes first even if the clock was set back.
  const files = (await listStreams(backups))
    .filter(({ state }) => state.database === database)
    .sort((a, b) => Number(b.path === currentPath) - Number(a.path === currentPath));
  const expired = expiredFiles(files, keepBytes, await freeBytesIn(directory)).map(({ path }) => path);
  for (const path of expired)
    for (const part of [path, streamStateName(path), siteName(path)]) await rm(part, { force: true });
  return expired;
}

async function removeAbandoned(directory: string): Promise<void> {
  const names = new Set(await readdir(directory));
  for (const name of names) {
    const isOrphan = !names.has(backupOfCompanion(name) ?? name);
    if (!isOrphan && !isPartialName(name)) continue;
    const path = join(directory, name);
    const found = await stat(path).catch(() => undefined);
    if (found !== undefined && Date.now() - found.mtimeMs > ABANDONED_MS) await rm(path, { force: true });
  }
}
