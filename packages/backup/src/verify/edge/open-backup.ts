/** Opens a backup for its check. Why it cannot be opened is a problem of the report, and is not thrown. */
import { createHash } from "node:crypto";
import { basename } from "node:path";
import { type DbFile, DbFileError, openDbFile } from "@ovnha/dbfile";
import type { Digest } from "../../store/edge/digest.ts";
import type { Manifest } from "../../store/manifest.ts";
import { fromDbFile } from "../../store/edge/file-error.ts";
import type { Problems } from "../problem.ts";

type Options = {
  readonly bytesMax: number;
  readonly scratch: string | undefined;
  readonly signal: AbortSignal | undefined;
};

/** More than the manifest says is never unpacked. @throws BackupError `ARGUMENT`, `NOT_FOUND`, `LIMIT`, `IO`, `ABORTED` */
export async function openBackup(
  path: string,
  manifest: Manifest | undefined,
  problems: Problems,
  options: Options,
): Promise<DbFile | undefined> {
  const expected = manifest?.file.contentBytes ?? Number.POSITIVE_INFINITY;
  try {
    const file = await openDbFile(path, { ...options, bytesMax: Math.min(options.bytesMax, expected) });
    if (manifest !== undefined && file.sizeBytes !== expected)
      problems.add("MANIFEST", `the unpacked database has ${file.sizeBytes} bytes, but the manifest says ${expected}`);
    return file;
  } catch (error) {
    if (!(error instanceof DbFileError)) throw error;
    const { code, found } = error;
    const message = error.message.replace(`${path} `, () => `${basename(path)} `);
    if (code === "LIMIT" && expected <= options.bytesMax)
      problems.add("COMPRESSION", `${basename(path)} unpacks to more than the ${expected} bytes in its manifest`);
    else if (code === "DAMAGED") problems.add("COMPRESSION", message);
    else if (code !== "FORMAT") throw fromDbFile(error, path);
    else if (found === "unopened") problems.add("UNOPENED", message);
    // A manifest proves that the file was a database.
    else problems.add(found === "other" && manifest === undefined ? "NOT_DATABASE" : "STRUCTURE", message);
    return undefined;
  }
}

/** Returns the size and the SHA-256 of the unpacked database. @throws DbFileError `IO`, `ABORTED` */
export async function digestContent(file: DbFile, signal: AbortSignal | undefined): Promise<Digest> {
  const hash = createHash("sha256");
  for await (const piece of file.pieces({ signal })) hash.update(piece);
  return { bytes: file.sizeBytes, sha256: hash.digest("hex") };
}
