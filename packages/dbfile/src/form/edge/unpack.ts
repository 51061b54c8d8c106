/** Opens a database in whatever form it is stored. The stored file is never changed. */
import { tmpdir } from "node:os";
import { DbFileError } from "../../error.ts";
import type { ReadableFile } from "../../file/edge/file.ts";
import { HEAD_BYTES, isPlainDatabase, recognize } from "../form.ts";
import { walkTo } from "./archive.ts";
import { copyOf, type ScratchOptions } from "./scratch.ts";
import { isWithin, openOuterFile } from "./walk.ts";

export type UnpackOptions = ScratchOptions & {
  /** False for a file that a server uses, because a server reads only plain files. Default: true. */
  readonly unpack?: boolean | undefined;
};

const NAMES_SHOWN_MAX = 20;

/**
 * Opens the file itself if it is a plain database, and otherwise an unpacked copy.
 * @throws DbFileError `FORMAT`, `DAMAGED`, `ARGUMENT` if an archive has several databases, `NOT_FOUND`, `LIMIT`, `IO`, `ABORTED`
 */
export async function openUnpacked(path: string, options: UnpackOptions): Promise<ReadableFile> {
  const outer = openOuterFile(path);
  let isKept = false;
  try {
    isKept = outer.path === path && isPlainDatabase(headOf(outer, 128));
    if (isKept) return outer;
    if (options.unpack === false && ["compressed", "tar", "zip"].includes(recognize(headOf(outer, HEAD_BYTES)).kind))
      throw packed(path);
    const copy = await unpack(outer, path, options);
    if (options.unpack !== false) return copy;
    copy.close();
    throw packed(path);
  } finally {
    if (!isKept) outer.close();
  }
}

function packed(path: string): DbFileError {
  const message = `${path} is compressed or in an archive, but ovsdb-server reads only plain files. Unpack it first`;
  return new DbFileError("FORMAT", message, { path, offset: 0, found: "unopened" });
}

function headOf(file: ReadableFile, length: number): Uint8Array {
  const head = new Uint8Array(length);
  return head.subarray(0, file.readAt(0, head));
}

async function unpack(outer: ReadableFile, path: string, options: UnpackOptions): Promise<ReadableFile> {
  const databases = new Set<string>();
  let copy: ReadableFile | undefined;
  let refusal: DbFileError | undefined;
  let isEmpty = true;
  try {
    for await (const inside of walkTo(outer, path, options)) {
      const { bytes } = inside;
      if (!isWithin(inside.path, path)) continue;
      isEmpty = false;
      // As in tar, a later entry replaces an earlier one of the same name.
      const isNamed = inside.path === path;
      if (bytes instanceof DbFileError) {
        if (isNamed) throw bytes;
        if (bytes.found !== "other" && refusal?.code !== "DAMAGED") refusal = bytes;
      } else if (databases.add(inside.path).size === 1) {
        copy?.close();
        copy = undefined;
        copy = await copyOf(path, inside, bytes, options.scratch ?? tmpdir());
      }
    }
    if (refusal !== undefined && (copy === undefined || refusal.found !== "unopened")) throw refusal;
    if (databases.size > 1) throw several(path, [...databases]);
    if (copy !== undefined) return copy;
    if (isEmpty && path !== outer.path)
      throw new DbFileError("NOT_FOUND", `${path} does not exist; ${outer.path} has no such entry`, { path });
    throw new DbFileError("FORMAT", `${path} is an archive that contains no database file`, { path, found: "other" });
  } catch (error) {
    // An entry that was named and read to its end is usable, although the archive is damaged behind it.
    const isBehind = error instanceof DbFileError && error.code === "DAMAGED" && error.path !== path;
    if (copy !== undefined && isBehind && databases.has(path)) return copy;
    copy?.close();
    throw error;
  }
}

function several(path: string, names: readonly string[]): DbFileError {
  const shown = names.slice(0, NAMES_SHOWN_MAX).map((name) => `\n  ${name}`);
  return new DbFileError(
    "ARGUMENT",
    `${path} contains ${names.length} databases. Pass one of these paths:${shown.join("")}`,
    { path },
  );
}
