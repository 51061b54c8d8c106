/** The file of a standalone database: a schema, and one record for each transaction (ovsdb(5)). ovsdb-server can open it. */
import {
  closeSync,
  existsSync,
  fdatasyncSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
} from "node:fs";
import { dirname } from "node:path";
import { createStandalone, DbFileError, type FileRow, openDbFile } from "@ovnha/dbfile";
import { type JsonObject, stringifyJson } from "@ovnha/client/core";
import { OperationError } from "../../error.ts";
import type { Store } from "../../session/served.ts";
import type { Database } from "../../table/database.ts";
import { contentOf, recordText } from "../../transaction/log-record.ts";
import type { Transaction } from "../../transaction/transaction.ts";
import { type InitialContent, loadDatabase, readDatabase } from "./load.ts";
import { lockFile } from "./lock.ts";
import { createAnew, syncFolder, warnTorn, writeRecord } from "./record.ts";

/** A file is compacted when it has this size, and has doubled since it was opened or compacted. */
export const COMPACT_BYTES: number = 10 * 1024 * 1024;

/**
 * Opens the file, or creates it from `source`. A last record that is incomplete stays until the first write, as with ovsdb-server.
 *
 * @throws DbFileError
 */
export async function openStandalone(
  path: string,
  source: InitialContent,
): Promise<{ readonly database: Database; readonly file: StandaloneFile }> {
  if (!existsSync(path)) {
    if ((source.schema ?? source.from) === undefined)
      throw new DbFileError(
        "NOT_FOUND",
        `${path} does not exist; correct the path, or give \`schema\` to create the file`,
        { path },
      );
    const database = await loadDatabase(source);
    const { sizeBytes } = await createStandalone({
      path,
      schema: database.schema,
      rows: rowsOf(database),
      check: "none",
    });
    return { database, file: new StandaloneFile(path, sizeBytes, await lockFile(path)) };
  }
  const lock = await lockFile(path);
  try {
    return await openLocked(path, lock);
  } catch (error) {
    lock[Symbol.dispose]();
    throw error;
  }
}

async function openLocked(path: string, lock: Disposable): ReturnType<typeof openStandalone> {
  using stored = await openDbFile(path, { unpack: false });
  const { format, endOffset, damage } = await stored.survey();
  if (format !== "standalone")
    throw new DbFileError(
      "WRONG_FORMAT",
      `${path} is a clustered database file; pass it as \`from\` to copy its rows`,
      { path },
    );
  const database = await readDatabase(stored);
  if (damage !== undefined) warnTorn(path, damage.lostBytes);
  return { database, file: new StandaloneFile(path, endOffset, lock) };
}

function* rowsOf(database: Database): Generator<FileRow> {
  for (const [table, rows] of Object.entries(contentOf(database, 0)))
    if (database.tables.has(table))
      for (const [uuid, columns] of Object.entries(rows as Record<string, JsonObject>)) yield { table, uuid, columns };
}

export class StandaloneFile implements Store, Disposable {
  readonly #path: string;
  readonly #lock: Disposable;
  #file: number | undefined;
  #end: number;
  #compactAt: number;
  /** Whether an incomplete record may follow `#end`. */
  #mayBeTorn = true;

  /** `end`: the bytes of the file that count. */
  constructor(path: string, end: number, lock: Disposable) {
    this.#path = realpathSync(path);
    this.#lock = lock;
    this.#file = openSync(this.#path, "r+");
    this.#end = end;
    this.#compactAt = Math.max(COMPACT_BYTES, 2 * end);
  }

  append(transaction: Transaction, dateMs: number): void {
    const record = recordText(transaction, dateMs);
    if (this.#end >= this.#compactAt && record !== undefined) {
      this.#compactAt = 2 * this.#end;
      // The tables already have the changes of the transaction.
      if (this.#rewrite(transaction.database, dateMs) === undefined) return;
    }
    const file = this.#file as number;
    try {
      if (record !== undefined && this.#mayBeTorn) {
        ftruncateSync(file, this.#end);
        this.#mayBeTorn = false;
      }
      const end = record === undefined ? this.#end : writeRecord(file, "JSON", record, this.#end);
      if (transaction.isDurable) fdatasyncSync(file);
      this.#end = end;
    } catch (error) {
      if (record !== undefined) this.#mayBeTorn = attempt(() => ftruncateSync(file, this.#end)) !== undefined;
      throw this.#ioError(error);
    }
  }

  replace(database: Database, dateMs: number): void {
    const error = this.#rewrite(database, dateMs);
    if (error !== undefined) throw this.#ioError(error);
  }

  /** Writes a new file, which takes the name of the old one. Returns the error if that fails. */
  #rewrite(database: Database, dateMs: number): unknown {
    const temporary = `${this.#path}.tmp`;
    let file: number | undefined;
    const error = attempt(() => {
      file = createAnew(temporary);
      const start = writeRecord(file, "JSON", stringifyJson(database.schemaJson), 0);
      const end = writeRecord(file, "JSON", stringifyJson(contentOf(database, dateMs)), start);
      fsyncSync(file);
      renameSync(temporary, this.#path);
      [file, this.#file, this.#end] = [this.#file, file, end];
      this.#compactAt = Math.max(COMPACT_BYTES, 2 * end);
    });
    if (file !== undefined) closeSync(file);
    // The new file is in place also if its folder cannot be synced.
    attempt(() => (error === undefined ? syncFolder(dirname(this.#path)) : rmSync(temporary, { force: true })));
    return error;
  }

  #ioError(error: unknown): OperationError {
    return new OperationError("I/O error", `${this.#path}: write failed (${(error as Error).message})`);
  }

  [Symbol.dispose](): void {
    if (this.#file === undefined) return;
    closeSync(this.#file);
    this.#file = undefined;
    this.#lock[Symbol.dispose]();
  }
}

/** Returns what `work` throws. */
function attempt(work: () => void): unknown {
  try {
    work();
    return undefined;
  } catch (error) {
    return error;
  }
}
