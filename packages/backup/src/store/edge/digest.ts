/** Hashes files. */
import { createHash } from "node:crypto";
import { channel } from "node:diagnostics_channel";
import { BackupError } from "../../error.ts";
import { aboutFile, storedPieces } from "./stored.ts";

export type Digest = { readonly bytes: number; readonly sha256: string };

/** Reports how far the work on a file has come; see docs/reference/commands.md#progress. */
const progress = channel("ovnha:progress");

/** Returns the size and the SHA-256 of a regular file. @throws BackupError `NOT_FOUND`, `IO`, `ABORTED` */
export async function digestFile(path: string, signal?: AbortSignal): Promise<Digest> {
  const hash = createHash("sha256");
  let bytes = 0;
  const totalBytes = (await aboutFile(path))?.sizeBytes;
  for await (const piece of storedPieces(path, signal)) {
    if (signal?.aborted === true) break;
    hash.update(piece);
    bytes += piece.length;
    progress.publish({ work: "hash", path, doneBytes: bytes, totalBytes });
  }
  if (signal?.aborted === true)
    throw new BackupError("ABORTED", `reading ${path} was canceled`, { path, cause: signal.reason });
  return { bytes, sha256: hash.digest("hex") };
}
