/** Overlaps the verification of new files with their way to the disk. */
import type { FileHandle } from "node:fs/promises";
import { ioError } from "../../file/edge/place.ts";

type NewFile = { readonly path: string; readonly handle: FileHandle };

/**
 * Syncs the files while `verify` reads them, so that the final sync has nothing left to write. A failed sync must be thrown here,
 * because Linux reports a write error only once.
 */
export async function whileSyncing<T>(files: readonly NewFile[], verify: () => Promise<T>): Promise<T> {
  const syncs = files.map(({ path, handle }) =>
    handle.sync().catch((error: unknown) => Promise.reject(ioError(path, error))),
  );
  const verified = verify();
  // The caller closes the files after an error, so all work has to end first.
  await Promise.allSettled([verified, ...syncs]);
  await Promise.all(syncs);
  return await verified;
}
