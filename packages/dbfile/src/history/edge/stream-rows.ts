/** Yields the rows of a large file, or those that differ between two. */
import { type DbFile, type DbFileOrPath, openDbFile, type OpenFileOptions, placed } from "../../file/edge/db-file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { Pace } from "../../file/edge/pace.ts";
import { withRows } from "../../replay/edge/read-rows.ts";
import type { FileRows } from "../../replay/file-rows.ts";
import type { RowsOptions } from "../../replay/replay-in-place.ts";
import { type ChangedRow, changedFileRows, type ListedRow, listFileRows, type RowSelection } from "../list-rows.ts";

/**
 * Yields the rows of a table, at the end of the file or at an earlier moment, in the memory of `countRows`.
 * @throws DbFileError as `replay` does; `NOT_FOUND` for an unknown table.
 */
export async function* listRows(
  target: DbFileOrPath,
  selection: RowSelection,
  options: RowsOptions & OpenFileOptions = {},
): AsyncGenerator<ListedRow, void> {
  using opened = typeof target === "string" ? await openDbFile(target, { signal: options.signal }) : undefined;
  const rows = await rowsOf(opened ?? (target as DbFile), options);
  yield* reported<ListedRow>((report) => listFileRows(rows, selection, report), options.signal);
}

/**
 * Yields the rows that differ between two files, table by table. It works as `compareRows` does, and needs the same memory.
 * @throws DbFileError as `replay` does.
 */
export async function* changedRows(
  before: DbFileOrPath,
  after: DbFileOrPath,
  { signal }: OpenFileOptions = {},
): AsyncGenerator<ChangedRow, void> {
  using first = typeof before === "string" ? await openDbFile(before, { signal }) : undefined;
  using second = typeof after === "string" ? await openDbFile(after, { signal }) : undefined;
  const old = await rowsOf(first ?? (before as DbFile), { signal });
  const now = await rowsOf(second ?? (after as DbFile), { signal });
  yield* reported<ChangedRow>((report) => changedFileRows(old, now, newBudget, report), signal);
}

/** The rows are used outside of `withRows`, which would start over after a faulty row, and so repeat rows. */
function rowsOf(file: DbFile, options: RowsOptions & OpenFileOptions): Promise<FileRows> {
  return placed(file.path, () => withRows(file, options, async ({ rows }) => rows));
}

/** Runs work in slices, and yields what it reports. */
async function* reported<T>(
  start: (report: (item: T) => void) => Generator<undefined, void>,
  signal: AbortSignal | undefined,
): AsyncGenerator<T, void> {
  const pace = new Pace(signal);
  const items: T[] = [];
  for (const _step of start((item) => items.push(item))) {
    if (items.length > 0) yield* items.splice(0);
    if (pace.isDue) await pace.rest();
  }
  yield* items;
}
