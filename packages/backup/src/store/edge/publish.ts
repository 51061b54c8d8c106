/** Gives finished files their names: all of them or none. A backup is never overwritten. */
import { randomBytes } from "node:crypto";
import { link, open, rename, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { BackupError } from "../../error.ts";
import { partialName } from "../names.ts";
import { ioError } from "./io-error.ts";

export type Publication = { readonly partial: string; readonly path: string };

/** Error codes of file systems without hard links. */
const NO_LINKS = new Set(["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS", "EXDEV", "EMLINK"]);

/**
 * Renames files in this order, so that a manifest appears after its backup. If one fails, it removes the ones before.
 * @throws BackupError `EXISTS`, `IO`
 */
export async function publish(publications: readonly Publication[]): Promise<void> {
  const done: string[] = [];
  let at = "";
  try {
    for (const { partial, path } of publications) {
      at = path;
      await giveName(partial, path);
      done.push(path);
    }
    for (const folder of new Set(publications.map(({ path }) => dirname(path)))) {
      at = folder;
      await syncFolder(folder);
    }
  } catch (cause) {
    await Promise.all(done.map((path) => rm(path, { force: true })));
    throw ioError(cause, at);
  }
}

async function giveName(partial: string, path: string): Promise<void> {
  try {
    // Unlike rename(2), link(2) never replaces a file.
    await link(partial, path);
  } catch (error) {
    if (!NO_LINKS.has(String((error as { code?: unknown }).code))) throw error;
    await (await open(path, "wx", 0o640)).close();
    try {
      await rename(partial, path);
    } catch (cause) {
      // This is the empty file from two lines above.
      await rm(path, { force: true });
      throw cause;
    }
    return;
  }
  await rm(partial);
}

/** Syncs a folder, so that new names in it survive a power failure. */
export async function syncFolder(folder: string): Promise<void> {
  const handle = await open(folder, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Writes a small file with a temporary name, and syncs it. */
export async function writePartial(partial: string, text: string, mode = 0o640): Promise<void> {
  try {
    const handle = await open(partial, "wx", mode);
    try {
      await handle.chmod(mode);
      await handle.writeFile(text);
      await handle.sync();
    } finally {
      await handle.close();
    }
  } catch (cause) {
    throw ioError(cause, partial);
  }
}

/** Returns a hidden, temporary name beside a file. */
export function draftPath(path: string): string {
  return join(dirname(path), partialName(basename(path), randomBytes(4).toString("hex")));
}

/** Creates or replaces a small file, so that a crash leaves either the old or the new text. */
export async function replaceFile(path: string, text: string, mode?: number): Promise<void> {
  const partial = draftPath(path);
  try {
    await writePartial(partial, text, mode);
    await rename(partial, path);
    await syncFolder(dirname(path));
  } catch (error) {
    await rm(partial, { force: true }).catch(() => {});
    throw error;
  }
}

/** @throws BackupError `ABORTED` if the signal is aborted */
export function aborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw new BackupError("ABORTED", "the backup was canceled", { cause: signal.reason });
}
