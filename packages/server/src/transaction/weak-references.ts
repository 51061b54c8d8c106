/** Weak references: they vanish with the row that they refer to. */
import { type Datum, ZERO_UUID } from "@ovnha/client/core";
import { constraintViolation } from "../error.ts";
import type { Row } from "../table/row.ts";
import type { Change, Column, Reference } from "../table/table.ts";
import type { Transaction } from "./transaction.ts";

/**
 * Removes references to rows that do not exist, here and in the rows that referred to rows which this transaction deletes.
 * @throws OperationError "constraint violation" if a column then has fewer elements than it needs.
 */
export function dropWeakReferences(transaction: Transaction): void {
  for (let i = 0; i < transaction.changes.length; i++) {
    const { table, uuid, after } = transaction.changes[i] as Change;
    if (after !== undefined) continue;
    for (const [referring, uuids] of table.weakReferrers.get(uuid) ?? [])
      for (const each of uuids) transaction.changeOf(referring, each);
  }
  for (const change of transaction.changes) if (change.after !== undefined) dropFrom(change, change.after);
}

function dropFrom(change: Change, row: Row): void {
  const { table } = change;
  for (const { column } of table.references.weak) {
    const datum = row.fields[column.position] as Datum;
    if (datum.keys.length === 0) continue;
    const references = table.references.weak.filter((each) => each.column === column);
    const left = datum.filter((at) =>
      references.every((each) => each.table.rows.has(datum[each.part]?.[at] as string)),
    );
    if (left === datum) continue;
    row.fields[column.position] = left;
    if (change.changed !== "all") change.changed = new Set([...change.changed, column.position]);
    if (left.keys.length < column.type.min) throw tooFew(change, column, datum, left, references);
  }
}

function tooFew(
  { table, uuid, before }: Change,
  { name }: Column,
  datum: Datum,
  left: Datum,
  references: readonly Reference[],
): Error {
  const isZero = references.some(({ part }) => datum[part]?.includes(ZERO_UUID));
  if (isZero && before === undefined)
    return constraintViolation(
      `Weak reference column "${name}" in "${table.schema.name}" row ${uuid} (inserted within this transaction) contained all-zeros UUID (probably as the default value for this column) but deleting this value caused a constraint volation because this column is not allowed to be empty.`,
    );
  const count = datum.keys.length - left.keys.length;
  return constraintViolation(
    `Deletion of ${count} weak reference(s) to deleted (or never-existing) rows from column "${name}" in "${table.schema.name}" row ${uuid} ${before === undefined ? "(inserted within this transaction) " : ""}caused this column to become empty, but constraints on this column disallow an empty column.`,
  );
}
