/** Creates new files. They appear when they are complete, and never replace a file. */
import { randomBytes } from "node:crypto";
import { type FileHandle, lstat, open, realpath, rm } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { renameWithoutReplacing, syncDirectory } from "@ovnha/client/util/edge/files";
import { DbFileError } from "../../error.ts";
import { hasCode, isMissing } from "./errno.ts";
import { lockState } from "./lock.ts";

/** The mode of every new file, as with ovsdb-tool. */
export const FILE_MODE = 0o640;

/**
 * Creates a file. `write` fills a temporary file in the same folder, which is then synced and linked to its name. Unlike
 * renaming, linking fails if the name was taken in the meantime. After an error, the temporary file is removed.
 *
 * @returns the file's path, with the folder's symbolic links resolved.
 * @throws DbFileError `EXISTS` if the name is taken, `LOCKED` if a server still runs on it, `IO` for what the system refuses.
 */
export async function placeNew(path: string, write: (file: FileHandle) => Promise<void>): Promise<string> {
  const folder = await io(path, () => realpath(dirname(resolve(path))));
  const target = join(folder, basename(resolve(path)));
  await refuseTaken(target);
  const temporary = join(folder, `.${basename(target)}.${randomBytes(6).toString("hex")}.tmp`);
  // Readable too: RecordWriter moves a long record within the file if its length has more digits than expected.
  const file = await io(temporary, () => open(temporary, "wx+", FILE_MODE));
  try {
    try {
      // The process's umask must not widen or narrow it.
      await io(temporary, () => file.chmod(FILE_MODE));
      await write(file);
      await io(temporary, () => file.sync());
    } finally {
      await file.close();
    }
    await renameWithoutReplacing(temporary, target).catch((error: unknown) => {
      throw hasCode(error, "EEXIST") ? existsError(target) : ioError(target, error);
    });
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  try {
    await syncDirectory(folder);
  } catch (error) {
    // Some file systems cannot sync a directory, and do not need it.
    if (hasCode(error, "EISDIR", "EPERM", "EACCES", "EINVAL", "ENOTSUP", "EOPNOTSUPP")) return target;
    // After a crash, the name could be missing.
    await rm(target, { force: true });
    throw ioError(folder, error);
  }
  return target;
}

/** @throws DbFileError `EXISTS` or `LOCKED` */
export async function refuseTaken(path: string): Promise<void> {
  const taken = await lstat(path).catch((error: unknown) => {
    if (isMissing(error)) return undefined;
    throw ioError(path, error);
  });
  if (taken !== undefined) throw existsError(path);
  await refuseLocked(path);
}

/** @throws DbFileError `LOCKED` if a running process has the lock of this database file. */
export async function refuseLocked(path: string): Promise<void> {
  const lock = await lockState(path);
  if (lock.state !== "held") return;
  const who = lock.pid === 0 ? "another process" : `process ${lock.pid}`;
  throw new DbFileError("LOCKED", `${path} is locked by ${who} (${lock.lockFile}); stop the server that uses it first`);
}

function existsError(path: string): DbFileError {
  return new DbFileError(
    "EXISTS",
    `${path} already exists and will not be overwritten. Choose another name, or move the existing file`,
  );
}

/** Describes a failed operation on a new file. */
export function ioError(path: string, error: unknown): DbFileError {
  return new DbFileError("IO", `${path}: ${(error as Error).message}`, { cause: error });
}

async function io<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw ioError(path, error);
  }
}
