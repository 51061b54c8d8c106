/** Reads the rows of a file in little memory. */
import type { DatabaseSchema, Json } from "@ovnha/client/core";
import { DbFileError } from "../../error.ts";
import { type DbFile, type DbFileOrPath, type OpenFileOptions, withDbFile } from "../../file/edge/db-file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { runPaced } from "../../file/edge/pace.ts";
import { wordsText } from "../../rows/table-rows.ts";
import { lostSnapshotError } from "../../survey/lost-snapshot.ts";
import { FileRows } from "../file-rows.ts";
import { indexAt, refuseJoining, type Replayed, type Reread } from "../replay.ts";
import { replayInPlace, type ReplayedRows, type RowsOptions } from "../replay-in-place.ts";
import { replay } from "./replay.ts";

/**
 * Calls `use` with the rows of a file. If it throws `BAD_TRANSACTION` for a snapshot that was not read, it is called
 * again with those of `replay`, which names the fault or stops before it.
 */
export async function withRows<T>(
  file: DbFile,
  options: RowsOptions & OpenFileOptions,
  use: (replayed: ReplayedRows) => Promise<T>,
): Promise<T> {
  const { includeUncommitted, untilBad, signal } = options;
  const survey = await file.survey({ signal });
  refuseJoining(survey);
  const lost = lostSnapshotError(file.path, survey);
  if (lost !== undefined && untilBad !== true) throw lost;
  const reread: Reread = (of) => file.reread(of);
  const index = await runPaced(indexAt(survey, reread, options), signal);
  try {
    const work = replayInPlace(survey, reread, { index, includeUncommitted }, newBudget());
    const replayed = await runPaced(work, signal);
    if (replayed !== undefined) return await use({ ...replayed, stoppedBy: lost ?? replayed.stoppedBy });
  } catch (error) {
    if (!(error instanceof DbFileError) || !["BAD_TRANSACTION", "BAD_SCHEMA"].includes(error.code)) throw error;
  }
  const { content, ...rest } = await replay(file, { index, includeUncommitted, untilBad, rowsInFile: true, signal });
  return await use({ ...rest, stoppedBy: lost ?? rest.stoppedBy, rows: new FileRows(content) });
}

export type CountRowsOptions = RowsOptions &
  OpenFileOptions & {
    /** Called before the first row, and again if the rows of a faulty file start over. */
    readonly onSchema?: ((schema: DatabaseSchema, json: Json) => void) | undefined;
    /** Receives the JSON of each row, which is valid until the call returns. Rows of a faulty file can come twice. */
    readonly onRow?: ((table: string, uuid: string, row: Uint8Array) => void) | undefined;
  };

export type CountedRows = Pick<Replayed, "index" | "dateMs" | "skipped" | "stoppedBy"> & {
  /** The number of rows in each table that has any. */
  readonly rows: Readonly<Record<string, number>>;
  /** The size of all rows as JSON. */
  readonly bytes: number;
};

/**
 * Counts the rows that `replay` would return. It keeps only the rows that the log behind the snapshot changes or depends on. It
 * needs the memory of `replay` with `rowsInFile` if the log is larger than the snapshot, has a schema, or has an entry that ovsdb-server skips.
 *
 * @throws DbFileError as `replay` does, and `DAMAGED` if the first transaction of a standalone file cannot be read.
 * With `untilBad`, that error is returned as `stoppedBy`.
 */
export async function countRows(target: DbFileOrPath, options: CountRowsOptions = {}): Promise<CountedRows> {
  const { signal, onRow } = options;
  const count = async ({ rows, index, dateMs, skipped, stoppedBy }: ReplayedRows): Promise<CountedRows> => {
    options.onSchema?.(rows.schema, rows.schemaJson);
    const counts: [string, number][] = [];
    let bytes = 0;
    for (const table of rows.schema.tables.keys()) {
      let size = 0;
      const work = rows.each(table, (uuid, row) => {
        size++;
        bytes += row.length;
        onRow?.(table, wordsText(uuid), row);
        return undefined;
      });
      await runPaced(work, signal);
      if (size > 0) counts.push([table, size]);
    }
    return { rows: Object.fromEntries(counts), bytes, index, dateMs, skipped, stoppedBy };
  };
  return await withDbFile(target, (file) => withRows(file, options, count), { signal });
}
