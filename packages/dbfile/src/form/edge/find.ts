/** Finds the databases in a file without writing anything. */
import { DbFileError } from "../../error.ts";
import { describeHead, HEAD_BYTES } from "../form.ts";
import type { FoundDatabase } from "../found.ts";
import { walkTo } from "./archive.ts";
import { type Inside, isWithin, openOuterFile, type FormOptions } from "./walk.ts";

/** Does the work of `DbFile.find`. */
export async function findDatabases(path: string, options: FormOptions = {}): Promise<FoundDatabase[]> {
  using outer = openOuterFile(path);
  const found = new Map<string, FoundDatabase>();
  try {
    for await (const inside of walkTo(outer, path, options)) {
      const isOther = inside.bytes instanceof DbFileError && inside.bytes.found === "other";
      if (isWithin(inside.path, path) && !isOther) found.set(inside.path, await describe(inside));
    }
  } catch (error) {
    if (!(error instanceof DbFileError) || error.code !== "DAMAGED") throw error;
    if (!found.has(path))
      found.set(path, await describe({ path, layers: [], modifiedMs: outer.modifiedMs, bytes: error }));
  }
  return [...found.values()];
}

async function describe({ path, layers, modifiedMs, bytes }: Inside): Promise<FoundDatabase> {
  const place = { path, packing: layers.map(({ form }) => form), modifiedMs };
  if (!(bytes instanceof DbFileError))
    return { ...place, ...describeHead(await bytes.peek(HEAD_BYTES)), problem: undefined, isDamaged: false };
  const isDamaged = bytes.found !== "unopened";
  return { ...place, database: undefined, format: undefined, problem: bytes.message, isDamaged };
}
