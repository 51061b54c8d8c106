/** Compares two large files. */
import { type DbFile, type DbFileOrPath, type OpenFileOptions, withDbFile } from "../../file/edge/db-file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { runPaced } from "../../file/edge/pace.ts";
import { withRows } from "../../replay/edge/read-rows.ts";
import { compareFileRows, type TableChanges } from "../compare-rows.ts";

/**
 * Counts for each table of `before` the rows that are missing, changed or new in `after`. It compares hashes, and needs the
 * memory of `countRows`. Columns that only one schema has are ignored. `diff` returns the rows themselves.
 *
 * @throws DbFileError as `replay` does.
 */
export async function compareRows(
  before: DbFileOrPath,
  after: DbFileOrPath,
  { signal }: OpenFileOptions = {},
): Promise<TableChanges[]> {
  const compare = (first: DbFile, second: DbFile): Promise<TableChanges[]> =>
    withRows(first, { signal }, (old) =>
      withRows(second, { signal }, (now) => runPaced(compareFileRows(old.rows, now.rows, newBudget), signal)),
    );
  return await withDbFile(before, (first) => withDbFile(after, (second) => compare(first, second), { signal }), {
    signal,
  });
}
