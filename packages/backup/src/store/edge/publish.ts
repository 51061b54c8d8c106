/** Gives finished files their names: all of them or none. A backup is never overwritten. */
import { rm } from "node:fs/promises";
import { dirname } from "node:path";
import { renameWithoutReplacing, replaceFile, syncDirectory, writeNewFile } from "@ovnha/client/util/edge/files";
import { BackupError } from "../../error.ts";
import { ioError } from "./io-error.ts";

export type Publication = { readonly partial: string; readonly path: string };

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
      await renameWithoutReplacing(partial, path);
      done.push(path);
    }
    for (const folder of new Set(publications.map(({ path }) => dirname(path)))) {
      at = folder;
      await syncDirectory(folder);
    }
  } catch (cause) {
    await Promise.all(done.map((path) => rm(path, { force: true })));
    throw ioError(cause, at);
  }
}

/** Writes a small file with a temporary name, and syncs it. @throws BackupError */
export async function writePartial(partial: string, text: string, mode = 0o640): Promise<void> {
  await writeNewFile(partial, text, { mode, ignoresUmask: true }).catch((cause: unknown) => {
    throw ioError(cause, partial);
  });
}

/** Creates or replaces a small file beside the backups, such as a mark. @throws BackupError */
export async function storeText(path: string, text: string, mode = 0o640): Promise<void> {
  await replaceFile(path, text, { mode, ignoresUmask: true }).catch((cause: unknown) => {
    throw ioError(cause, path);
  });
}

/** @throws BackupError `ABORTED` if the signal is aborted */
export function aborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw new BackupError("ABORTED", "the backup was canceled", { cause: signal.reason });
}
