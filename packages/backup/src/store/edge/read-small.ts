/** Reads manifests and marks. Every user who can write to the folder of the backups can replace them. */
import { stat } from "node:fs/promises";
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { BackupError } from "../../error.ts";
import { ioError } from "./io-error.ts";
import { storedPieces } from "./stored.ts";

/** Far more than the manifest of a database with a thousand tables. */
const BYTES_MAX = 1024 * 1024;

/** Returns the text of a regular file of at most 1 MiB. @throws BackupError `MANIFEST` for anything else, `NOT_FOUND`, `IO` */
export async function readSmallFile(path: string): Promise<string> {
  const refuse = (what: string): never => {
    throw new BackupError("MANIFEST", `${path} ${what}, so it is not a manifest`, { path });
  };
  const about = await stat(path).catch((cause: NodeJS.ErrnoException) => {
    // A path into an archive fails with another code.
    if (cause.code === "ENOENT") throw ioError(cause, path);
  });
  if (about?.isFile() === false) refuse("is not a regular file");
  let bytes = Buffer.alloc(0);
  for await (const piece of storedPieces(path)) {
    bytes = Buffer.concat([bytes, piece]);
    if (bytes.length > BYTES_MAX) refuse(`is larger than ${formatBytes(BYTES_MAX)}`);
  }
  return bytes.toString();
}
