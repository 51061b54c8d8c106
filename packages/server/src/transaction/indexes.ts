/** Unique indexes of tables (RFC 7047 §3.2, `indexes`). */
import type { Atom, ColumnType, Datum } from "@ovnha/client/core";
import { atomText } from "@ovnha/client/internal";
import { constraintViolation } from "../error.ts";
import { type Row, VERSION } from "../table/row.ts";
import { type Change, type Column, indexKey, type Table, type TableIndex } from "../table/table.ts";
import { compareDatums } from "../value/datum.ts";

export function addTo(index: TableIndex, row: Row): void {
  index.rows.set(indexKey(index, row), row);
}

export function removeFrom(index: TableIndex, row: Row): void {
  const key = indexKey(index, row);
  if (index.rows.get(key) === row) index.rows.delete(key);
}

/**
 * Compares the rows as they are at the end of the transaction, so that two rows may exchange an indexed value.
 * @throws OperationError "constraint violation" naming both rows.
 */
export function checkIndexes(changes: readonly Change[]): void {
  let taken: Map<TableIndex, Map<string, Row>> | undefined;
  for (const { table, after } of changes) {
    if (after === undefined) continue;
    for (const index of table.indexes) {
      const key = indexKey(index, after);
      const before = index.rows.get(key);
      const other =
        taken?.get(index)?.get(key) ??
        (before !== undefined && table.changes?.has(before.uuid) !== true ? before : undefined);
      if (other !== undefined) throw duplicate(table, index, other, after);
      if (table.changes?.size === 1) continue;
      taken ??= new Map();
      taken.set(index, (taken.get(index) ?? new Map<string, Row>()).set(key, after));
    }
  }
}

function duplicate(table: Table, { columns }: TableIndex, one: Row, other: Row): Error {
  // The random uuids decide last, so that the same transaction gets the same message.
  const order = [...table.columns.slice(VERSION + 1), ...table.columns].map(({ position }) =>
    compareDatums(one.fields[position] as Datum, other.fields[position] as Datum),
  );
  const [first, second] = (order.find((each) => each !== 0) ?? 0) < 0 ? [other, one] : [one, other];
  const list = `column${columns.length > 1 ? "s" : ""} ${inEnglish(columns.map(({ name }) => `"${name}"`))}`;
  return constraintViolation(
    `Transaction causes multiple rows in "${table.schema.name}" table to have identical values (${valuesOf(first, columns)}) for index on ${list}.  ${historyOf("First", table, first, columns)}  ${historyOf("Second", table, second, columns)}`,
  );
}

function valuesOf(row: Row, columns: readonly Column[]): string {
  return inEnglish(columns.map(({ position, type }) => datumText(row.fields[position] as Datum, type)));
}

function inEnglish(items: readonly string[]): string {
  return items.length < 3 ? items.join(" and ") : `${items.slice(0, -1).join(", ")}, and ${items.at(-1)}`;
}

function historyOf(title: string, table: Table, row: Row, columns: readonly Column[]): string {
  const change = table.changes?.get(row.uuid);
  const start = `${title} row, with UUID ${row.uuid}, `;
  if (change === undefined || (change.changed !== "all" && change.changed.size === 0))
    return `${start}existed in the database before this transaction and was not modified by the transaction.`;
  const { before } = change;
  if (before === undefined) return `${start}was inserted by this transaction.`;
  if (columns.every(({ position }) => (before.fields[position] as Datum).equals(row.fields[position] as Datum)))
    return `${start}existed in the database before this transaction, which modified some of the row's columns but not any columns in this index.`;
  return `${start}had the following index values before the transaction: ${valuesOf(before, columns)}.`;
}

function datumText({ keys, values }: Datum, { key, value, max }: ColumnType): string {
  const text = (atom: Atom, at: number): string =>
    atomText(key.type, atom) + (value === undefined ? "" : `=${atomText(value.type, values?.[at] as Atom)}`);
  const all = keys.map(text).join(", ");
  if (value !== undefined) return `{${all}}`;
  return max > 1 || keys.length === 0 ? `[${all}]` : all;
}
