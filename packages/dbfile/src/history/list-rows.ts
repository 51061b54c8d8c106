/** Lists rows with their names: those of one table, or those that differ between two files. */
import type { Value } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import type { FileRows } from "../replay/file-rows.ts";
import { TableRows, wordsText } from "../rows/table-rows.ts";
import { compareFileRows, type RowChanges } from "./compare-rows.ts";
import { unknownTable } from "./history.ts";
import { nameOf, namesFor } from "./row-names.ts";

/** All rows of a table, or the one with `uuid`. */
export type RowSelection = { readonly table: string; readonly uuid?: string | undefined };

export type ListedRow = {
  readonly uuid: string;
  /** Its name. A row without one, such as an ACL, gets a name that is made of its main columns. */
  readonly name: string | undefined;
  /** Every column of the table. */
  readonly columns: { readonly [column: string]: Value };
  /** The names of the rows that its table can refer to, by uuid; at most 100,000. */
  readonly names: ReadonlyMap<string, string>;
};

/** Passes each row to `report`. @throws DbFileError `NOT_FOUND` for an unknown table, `BAD_TRANSACTION` */
export function* listFileRows(
  from: FileRows,
  { table, uuid: only }: RowSelection,
  report: (row: ListedRow) => void,
): Generator<undefined, void> {
  const schema = from.schema.tables.get(table);
  if (schema === undefined) throw unknownTable(table, [...from.schema.tables.keys()]);
  const rows = new TableRows(schema);
  const names = yield* namesFor(from, schema);
  function* decode(uuid: string, bytes: Uint8Array): Generator<undefined, void> {
    const json = yield* rows.parseInSlices(uuid, bytes);
    const { _uuid, ...columns } = yield* rows.decodeInSlices(uuid, json);
    report({ uuid, name: nameOf(rows.schema, json), columns, names });
    yield undefined;
  }
  yield* from.each(table, (words, bytes) => {
    const uuid = wordsText(words);
    return only === undefined || uuid === only.toLowerCase() ? decode(uuid, bytes) : undefined;
  });
}

/** A renamed row has its new name. */
export type ChangedRow = RowChanges & Pick<ListedRow, "name" | "names">;

/** Passes each row that differs to `report`, table by table. */
export function* changedFileRows(
  before: FileRows,
  after: FileRows,
  newBudget: () => Budget,
  report: (row: ChangedRow) => void,
): Generator<undefined, void> {
  let table: string | undefined;
  let names = new Map<string, string>();
  yield* compareFileRows(before, after, newBudget, undefined, function* (row, old, now) {
    if (table !== row.table)
      names = new Map([...(yield* namesFor(before, old.schema)), ...(yield* namesFor(after, now.schema))]);
    table = row.table;
    report({ ...row, name: nameOf(now.schema, now.json(row.uuid) ?? old.json(row.uuid) ?? {}), names });
  });
}
