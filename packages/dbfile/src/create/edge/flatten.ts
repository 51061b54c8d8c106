/** Writes the rows of any file as a standalone file with one transaction. */
import type { FileHandle } from "node:fs/promises";
import { type JsonObject, stringifyJson } from "@ovnha/client/core";
import type { FileRow } from "../../content/content.ts";
import { DbFileError } from "../../error.ts";
import { DbFile, type DbFileOrPath, type OpenFileOptions, withDbFile } from "../../file/edge/db-file.ts";
import { readableOf } from "../../file/edge/file.ts";
import { Pace } from "../../file/edge/pace.ts";
import { placeNew, refuseTaken } from "../../file/edge/place.ts";
import { quickCheck } from "../../quick-check/edge/quick-check.ts";
import { transactionEnd } from "../../record/annotations.ts";
import { RecordWriter } from "../../record/edge/record-writer.ts";
import { type CountedRows, withRows } from "../../replay/edge/read-rows.ts";
import type { FileRows } from "../../replay/file-rows.ts";
import type { RowsOptions } from "../../replay/replay-in-place.ts";
import { wordsText } from "../../rows/table-rows.ts";
import { parseInSlices } from "../../scan/slices.ts";
import { refuseLostSnapshot } from "../../survey/lost-snapshot.ts";
import type { LeftOut } from "../../content/content-rules.ts";
import { type Created, createStandalone } from "./create.ts";
import { whileSyncing } from "./while-syncing.ts";

export type FlattenOptions = Omit<RowsOptions, "includeUncommitted"> &
  OpenFileOptions & {
    /** Also copies the entries that are not marked as committed, which may be acknowledged writes. Default: true. */
    readonly includeUncommitted?: boolean | undefined;
    /** The comment of the transaction. */
    readonly comment?: string | undefined;
    /** Called before the new file is written. If it throws, there is none. */
    readonly accept?: ((end: Pick<CountedRows, "index" | "stoppedBy">) => void) | undefined;
  };

export type Flattened = Omit<CountedRows, "bytes"> & { readonly schemaVersion: string | undefined };

type WriteOptions = Pick<FlattenOptions, "comment" | "signal">;

const NOTHING_LEFT_OUT: LeftOut = { rows: 0, weakReferences: 0, examples: [] };
/** Rows are gathered into pieces of this size. */
const PIECE_BYTES = 1 << 20;

/**
 * Writes the rows of a file into a new standalone file with one transaction. The file appears only after its
 * values, references and indexes were checked. Memory is that of `countRows` and `quickCheck`; if the latter gives up, that of
 * `createStandalone`.
 *
 * @throws DbFileError as `replay` and `createStandalone` do. After an error there is no file.
 */
export async function flatten(source: DbFileOrPath, path: string, options: FlattenOptions = {}): Promise<Flattened> {
  const { signal, accept, includeUncommitted = true } = options;
  await refuseTaken(path);
  const write = (file: DbFile): Promise<Flattened> =>
    withRows(file, { ...options, includeUncommitted }, async ({ rows, index, dateMs, skipped, stoppedBy }) => {
      accept?.({ index, stoppedBy });
      refuseLostSnapshot(file.path, await file.survey({ signal }));
      const { schema } = rows;
      const { rows: counts } = await writeRows(rows, path, options);
      return { rows: Object.fromEntries(counts), schemaVersion: schema.version, index, dateMs, skipped, stoppedBy };
    });
  return await withDbFile(source, write, { signal });
}

/** Writes checked rows as a standalone file with one transaction. @throws DbFileError as `createStandalone` does. */
export async function writeRows(rows: FileRows, path: string, options: WriteOptions): Promise<Created> {
  const { comment, signal } = options;
  const copied = await copyRows(rows, path, options);
  return copied ?? createStandalone({ path, schema: rows.schema, rows: parsedRows(rows, signal), comment, signal });
}

/** Copies the bytes of the rows. Returns undefined, and leaves no file, if they cannot be proved sound quickly. */
async function copyRows(rows: FileRows, path: string, { comment, signal }: WriteOptions): Promise<Created | undefined> {
  const unproved = new DbFileError("BAD_TRANSACTION", "the rows need the full check");
  let counts: ReadonlyMap<string, number> | undefined;
  let sizeBytes = 0;
  const write = async (handle: FileHandle): Promise<void> => {
    const writer = new RecordWriter(handle, "JSON");
    await writer.write(stringifyJson(rows.schemaJson));
    await writer.write(transactionBytes(rows, transactionEnd({ comment, dateMs: Date.now() }), signal));
    sizeBytes = writer.sizeBytes;
    // The handle stays with its owner, so this file is not closed.
    const written = new DbFile(readableOf(handle.fd, { path, sizeBytes, modifiedMs: 0 }));
    counts = (await whileSyncing([{ path, handle }], () => quickCheck(written, { signal })))?.rows;
    if (counts === undefined) throw unproved;
  };
  const placed = await placeNew(path, write).catch((error: unknown) => {
    if (error !== unproved) throw error;
  });
  if (typeof placed !== "string") return undefined;
  const filled = new Map([...(counts ?? [])].filter(([, size]) => size > 0));
  return { path: placed, sizeBytes, rows: filled, leftOut: NOTHING_LEFT_OUT };
}

async function* transactionBytes(
  rows: FileRows,
  end: string,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array | string> {
  const pace = new Pace(signal);
  const full: Uint8Array[] = [];
  let piece = Buffer.allocUnsafe(PIECE_BYTES);
  let filled = 0;
  const add = (name: string, row?: Uint8Array): void => {
    const bytes = 3 * name.length + (row?.length ?? 0);
    if (filled + bytes > piece.length) {
      full.push(piece.subarray(0, filled));
      [piece, filled] = [Buffer.allocUnsafe(Math.max(PIECE_BYTES, bytes)), 0];
    }
    filled += piece.write(name, filled);
    if (row !== undefined) piece.set(row, filled);
    filled += row?.length ?? 0;
  };
  add("{");
  for (const table of rows.schema.tables.keys()) {
    let open = `${JSON.stringify(table)}:{`;
    const work = rows.each(table, (uuid, row) => {
      add(`${open}"${wordsText(uuid)}":`, row);
      open = ",";
      return undefined;
    });
    for (const _turn of work) {
      if (full.length > 0) yield* full.splice(0);
      if (pace.isDue) await pace.rest();
    }
    if (open === ",") add("},");
  }
  yield* [...full, piece.subarray(0, filled), end];
}

async function* parsedRows(rows: FileRows, signal: AbortSignal | undefined): AsyncGenerator<FileRow> {
  const pace = new Pace(signal);
  for (const table of rows.schema.tables.keys()) {
    const parsed: FileRow[] = [];
    const work = rows.each(table, function* (uuid, row) {
      parsed.push({ table, uuid: wordsText(uuid), columns: (yield* parseInSlices(row)) as JsonObject });
    });
    for (const _turn of work) {
      yield* parsed.splice(0);
      if (pace.isDue) await pace.rest();
    }
    yield* parsed;
  }
}
