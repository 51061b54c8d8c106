/** Compares every value of two database files. */
import { compareRows } from "@ovnha/dbfile/internal";
import { plural } from "@ovnha/client/util/plural";
import type { RowCounts } from "../proof/restored-rows.ts";

type FileComparison = {
  readonly before: RowCounts;
  readonly after: RowCounts;
  /** A text for each table that differs. */
  readonly differences: readonly string[];
};

/** Returns the rows of both files, and how the second one differs from the first. */
export async function compareFiles(
  before: string,
  after: string,
  signal: AbortSignal | undefined,
): Promise<FileComparison> {
  const tables = await compareRows(before, after, { signal });
  return {
    before: Object.fromEntries(tables.map(({ table, rows }) => [table, rows])),
    after: Object.fromEntries(tables.map(({ table, rows, missing, added }) => [table, rows - missing + added])),
    differences: tables.flatMap(({ table, rows, missing, changed, added }) =>
      missing + changed + added === 0
        ? []
        : `${table} (${plural(rows, "row")}: ${missing} missing, ${changed} changed, ${added} added)`,
    ),
  };
}
