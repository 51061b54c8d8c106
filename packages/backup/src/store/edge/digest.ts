/** Hashes files. */
import { createHash } from "node:crypto";
import { channel } from "node:diagnostics_channel";
import { constants } from "node:fs";
import { open } from "node:fs/promises";
import { BackupError } from "../../error.ts";
import { ioError } from "./io-error.ts";

export type Digest = { readonly bytes: number; readonly sha256: string };

const PIECE_BYTES = 1024 * 1024;
/** Reports how far the work on a file has come; see docs/reference/progress.md. */
const progress = channel("ovnha:progress");

/** Returns the size and the SHA-256 of a regular file. @throws BackupError `NOT_FOUND`, `IO`, `ABORTED` */
export async function digestFile(path: string, signal?: AbortSignal): Promise<Digest> {
  const hash = createHash("sha256");
  let bytes = 0;
  try {
    // Without O_NONBLOCK, opening a pipe without a writer never ends.
    await using file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const stat = await file.stat();
    if (!stat.isFile())
      throw new BackupError("IO", `${path} is not a regular file`, { path, remedy: "use the path of the backup file" });
    // A stream would allocate a buffer for each piece, which costs as much as the hash.
    const piece = Buffer.allocUnsafe(PIECE_BYTES);
    for (;;) {
      signal?.throwIfAborted();
      const { bytesRead } = await file.read(piece, 0, piece.length, bytes);
      if (bytesRead === 0) break;
      hash.update(piece.subarray(0, bytesRead));
      bytes += bytesRead;
      progress.publish({ work: "hash", path, doneBytes: bytes, totalBytes: stat.size });
    }
  } catch (cause) {
    if (signal?.aborted === true)
      throw new BackupError("ABORTED", `reading ${path} was canceled`, { path, cause: signal.reason });
    throw ioError(cause, path);
  }
  return { bytes, sha256: hash.digest("hex") };
}
