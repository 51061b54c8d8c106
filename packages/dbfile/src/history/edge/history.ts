/** Reads the changes of one row, and compares two files. */
import { compared, counted, differences, type RowDifference, type TableDifference } from "../difference.ts";
import { type FindOptions, findRows as findRowsCore, type FoundRow, type RowName } from "../find-rows.ts";
import { history as historyCore, type RowChange, type RowPlace } from "../history.ts";
import type { Replayed, ReplayOptions } from "../../replay/replay.ts";
import {
  DbFile,
  type DbFileOrPath,
  openDbFile,
  type OpenFileOptions,
  placed,
  withDbFile,
} from "../../file/edge/db-file.ts";
import { Pace, runPaced } from "../../file/edge/pace.ts";
import { replay } from "../../replay/edge/replay.ts";

/**
 * Yields the changes of one row that are still in the file, oldest first, with time, comment and columns. All changes before
 * the last compaction are one change.
 *
 * @throws DbFileError `ARGUMENT` for an invalid UUID, `NOT_FOUND` for an unknown table, `JOINING`.
 */
export async function* history(
  target: DbFileOrPath,
  row: RowPlace,
  options: OpenFileOptions = {},
): AsyncGenerator<RowChange, void> {
  if (!(target instanceof DbFile)) {
    using file = await openDbFile(target, options);
    yield* history(file, row, options);
    return;
  }
  const survey = await target.survey(options);
  const pace = new Pace(options.signal);
  const changes = historyCore(survey, (of) => target.reread(of), row);
  for (;;) {
    const { done, value } = await placed(target.path, async () => changes.next());
    if (done === true) return;
    if (value !== undefined) yield value;
    if (pace.isDue) await pace.rest();
  }
}

/**
 * Returns the rows of a table that have a name, or else those whose uuids begin so. A row that the log has deleted counts with
 * its last name. At most 1,000 rows are returned.
 *
 * @throws DbFileError `NOT_FOUND` for an unknown table, `JOINING`.
 */
export async function findRows(
  target: DbFileOrPath,
  wanted: RowName,
  options: FindOptions & OpenFileOptions = {},
): Promise<FoundRow[]> {
  const { signal } = options;
  const find = async (file: DbFile): Promise<FoundRow[]> => {
    const work = findRowsCore(await file.survey({ signal }), (of) => file.reread(of), wanted, options);
    return await runPaced(work, signal);
  };
  return await withDbFile(target, find, { signal });
}

export type DiffOptions = OpenFileOptions & {
  /** The moment to compare in each file. Default: the end of the file. */
  readonly left?: ReplayOptions | undefined;
  readonly right?: ReplayOptions | undefined;
};

export type FileDifference = {
  readonly left: Replayed;
  readonly right: Replayed;
  /** True if both have the same tables with the same columns. */
  readonly isSameSchema: boolean;
  readonly tables: readonly TableDifference[];
  /** True if no row differs. */
  readonly isSame: boolean;
  /** Yields every difference. You can call it several times. */
  rows(): Generator<RowDifference, void>;
};

/**
 * Compares the rows of two files, or of one file at two moments. The files can have different formats. The rows of both are
 * in memory.
 */
export async function diff(
  left: DbFileOrPath,
  right: DbFileOrPath,
  options: DiffOptions = {},
): Promise<FileDifference> {
  const { signal } = options;
  const a = await replay(left, { ...options.left, signal });
  const b = await replay(right, { ...options.right, signal });
  const tables = await runPaced(counted(compared(a.content, b.content)), signal);
  return {
    left: a,
    right: b,
    isSameSchema: shapeOf(a) === shapeOf(b),
    tables,
    isSame: tables.length === 0,
    rows: () => differences(a.content, b.content),
  };
}

function shapeOf({ content }: Replayed): string {
  const tables = [...content.schema.tables.values()].map(
    ({ name, columns }) => [name, [...columns.values()].map((column) => [column.name, column.type]).sort()] as const,
  );
  return JSON.stringify(tables.sort(), (_name, value) => {
    if (value === Number.POSITIVE_INFINITY) return "unlimited";
    return typeof value === "bigint" ? value.toString() : value;
  });
}
