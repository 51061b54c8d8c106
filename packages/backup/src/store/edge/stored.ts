/** Reads files and folders alike, whether they are on a disk or in an archive. */
import { constants } from "node:fs";
import { open, readdir, stat } from "node:fs/promises";
import { basename, normalize } from "node:path";
import { type Archive, archiveOf } from "@ovnha/dbfile/internal";
import { BackupError } from "../../error.ts";
import { fromDbFile } from "./file-error.ts";
import { ioError } from "./io-error.ts";

const PIECE_BYTES = 1024 * 1024;

/** Returns the archive that a path leads into. @throws BackupError `IO`, `LIMIT`, `ABORTED` */
export function archiveAround(path: string, signal?: AbortSignal): Promise<Archive | undefined> {
  return archiveOf(path, signal).catch((cause: unknown) => {
    throw fromDbFile(cause, path);
  });
}

/** Returns undefined if there is no such file. @throws BackupError `IO`, `LIMIT` */
export async function aboutFile(path: string): Promise<{ sizeBytes: number; modifiedMs: number } | undefined> {
  try {
    const { size, mtimeMs } = await stat(path);
    return { sizeBytes: size, modifiedMs: mtimeMs };
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code !== "ENOENT" && code !== "ENOTDIR") throw ioError(cause, path);
    return code === "ENOENT" ? undefined : (await archiveAround(path))?.entries.get(normalize(path));
  }
}

/** Yields the bytes of a regular file as they are stored. A piece is valid until the next is asked for. @throws BackupError */
export async function* storedPieces(path: string, signal?: AbortSignal): AsyncGenerator<Uint8Array, void> {
  try {
    const archive = await archiveOf(path, signal);
    const entry = archive?.entries.get(normalize(path));
    if (archive !== undefined && entry !== undefined) return yield* archive.pieces(entry, { signal });
    // Without O_NONBLOCK, opening a pipe without a writer never ends.
    await using file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const found = await file.stat();
    if (!found.isFile())
      throw new BackupError("IO", `${path} is not a regular file`, { path, remedy: "use the path of the backup file" });
    // A stream would allocate a buffer for each piece, which costs as much as a hash.
    const piece = Buffer.allocUnsafe(Math.min(PIECE_BYTES, found.size + 1));
    for (let read = await file.read(piece); read.bytesRead > 0; read = await file.read(piece))
      yield piece.subarray(0, read.bytesRead);
  } catch (cause) {
    throw fromDbFile(cause, path);
  }
}

/** Returns the names in a folder, an archive, or a folder in an archive. @throws BackupError `NOT_FOUND`, `IO`, `LIMIT`, `ABORTED` */
export async function namesIn(folder: string, signal?: AbortSignal): Promise<string[]> {
  const archive = await archiveAround(`${folder}/`, signal);
  const paths = archive?.folders.get(normalize(`${folder}/`).slice(0, -1));
  if (paths !== undefined) return [...paths].map((path) => basename(path));
  return readdir(folder).catch((cause: unknown) => {
    throw ioError(cause, folder, "pass the directory that contains the backups");
  });
}

/** Whether a path has files in it, as a folder or an archive has. */
export async function isFolder(path: string, signal?: AbortSignal): Promise<boolean> {
  const about = await stat(path).catch(() => undefined);
  if (about?.isFile() === false) return about.isDirectory();
  return (await archiveAround(`${path}/`, signal))?.folders.has(normalize(`${path}/`).slice(0, -1)) === true;
}
