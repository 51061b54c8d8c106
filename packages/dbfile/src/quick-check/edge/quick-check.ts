/** Checks a large standalone file in little memory. */
import type { DatabaseSchema } from "@ovnha/client/core";
import { readSchema } from "../../content/content.ts";
import { DbFileError } from "../../error.ts";
import { type DbFileOrPath, type OpenFileOptions, withDbFile } from "../../file/edge/db-file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { runPaced } from "../../file/edge/pace.ts";
import { HEADER_LINE_BYTES_MAX, parseRecordHeader } from "../../record/record.ts";
import type { Span } from "../../scan/window.ts";
import { countSoundRows } from "../quick-check.ts";

/** The number of rows in each table, and the places of the tables that the transaction names. */
type Tables = { readonly rows: ReadonlyMap<string, number>; readonly spans: ReadonlyMap<string, Span> };

export type Proved = Tables & { readonly schema: DatabaseSchema };

const PROVED_MAX = 4;

/**
 * The tables of the files that were proved last, by the lengths and hashes of their two records. A restore verifies a backup, or
 * converts a member's file, and then creates a cluster from the same bytes.
 */
const proved = new Map<string, Tables>();

/**
 * Tries to prove that a standalone file with one transaction, such as a backup, has no damage and no fault that `checkContent`
 * would report. It does not keep the rows: memory is about 30 bytes for each row, and 15 more for each index.
 *
 * Returns the schema and the number of rows in each table. Returns undefined if the file has a fault, several transactions, a
 * string of more than 384 KiB, a real number, a schema far larger than those of OVN, or JSON that servers do not write. Then use
 * `replay` and `checkContent`.
 *
 * @throws DbFileError `NOT_FOUND`, `IO`, `ABORTED`
 */
export async function quickCheck(
  target: DbFileOrPath,
  options: OpenFileOptions = {},
): Promise<{ readonly schema: DatabaseSchema; readonly rows: ReadonlyMap<string, number> } | undefined> {
  const found = await proveSound(target, options);
  return found && { schema: found.schema, rows: new Map(found.rows) };
}

/** As `quickCheck`, with the places of the tables. */
export async function proveSound(target: DbFileOrPath, options: OpenFileOptions): Promise<Proved | undefined> {
  try {
    return await withDbFile(target, async (file) => {
      // This checks the hashes. The syntax of the rows is checked with their values.
      const { format, records, damage, refusal, place, endOffset } = await file.skim(options);
      if (format !== "standalone" || records !== 2 || damage !== undefined || refusal !== undefined) return undefined;
      // The syntax of a long schema was skipped too, and `JSON.parse` accepts more than ovsdb-server does.
      if ((await runPaced(file.reader().next(), options.signal)).type !== "record") return undefined;
      const schema = readSchema(file.json({ start: place.bodyOffset, end: place.endOffset }));
      // ovsdb-server reserves these names, which the full check reports.
      if (schema.name.startsWith("_")) return undefined;
      const start = place.endOffset;
      const header = parseRecordHeader(file.bytes({ start, end: Math.min(start + HEADER_LINE_BYTES_MAX, endOffset) }));
      if (header === undefined) return undefined;
      const body = { start: start + header.headerBytes, end: endOffset };
      const name = `${file.bytes({ start: 0, end: place.bodyOffset })} ${body.start} ${body.end} ${header.sha1}`;
      const known = proved.get(name);
      if (known !== undefined) return { schema, ...known };
      const spans = new Map<string, Span>();
      const work = countSoundRows(schema, file.file, body, newBudget(), undefined, spans);
      const rows = await runPaced(work, options.signal);
      if (rows === undefined) return undefined;
      proved.set(name, { rows, spans });
      for (const old of [...proved.keys()].slice(0, -PROVED_MAX)) proved.delete(old);
      return { schema, rows, spans };
    });
  } catch (error) {
    if (error instanceof DbFileError && !["NOT_FOUND", "IO", "ABORTED"].includes(error.code)) return undefined;
    throw error;
  }
}
