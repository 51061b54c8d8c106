/** Strong references: a row that is referred to cannot go, and a row of a non-root table goes when nothing refers to it. */
import type { Atom } from "@ovnha/ovsdb/core";
import { OperationError } from "../error.ts";
import type { Row } from "../table/row.ts";
import type { Change, Reference } from "../table/table.ts";
import type { Transaction } from "./transaction.ts";

function violation(details: string): OperationError {
  return new OperationError("referential integrity violation", details);
}

function targets(row: Row | undefined, { column, part }: Reference): readonly Atom[] {
  return row?.fields[column.position]?.[part] ?? [];
}

function isChanged({ changed }: Change, { column }: Reference): boolean {
  return changed === "all" || changed.has(column.position);
}

/** @throws OperationError "referential integrity violation" */
export function checkStrongReferences(transaction: Transaction): void {
  // References can pull further rows in, at the end of the list; those have no changes of their own.
  for (let i = 0; i < transaction.changes.length; i++) {
    const change = transaction.changes[i] as Change;
    for (const reference of change.table.references) {
      if (!reference.isStrong || !isChanged(change, reference)) continue;
      const [gone, added] = withoutCommon(targets(change.before, reference), targets(change.after, reference));
      for (const atom of gone) count(transaction, change, reference, atom as string, -1);
      for (const atom of added) count(transaction, change, reference, atom as string, 1);
    }
  }
  for (const { table, uuid, after, references } of transaction.changes)
    if (after === undefined && references > 0)
      throw violation(`cannot delete ${table.schema.name} row ${uuid} because of ${references} remaining reference(s)`);
}

/** Removes the atoms with which both begin and end: adding one port to a switch must not visit all its ports. */
function withoutCommon(a: readonly Atom[], b: readonly Atom[]): readonly [readonly Atom[], readonly Atom[]] {
  const shorter = Math.min(a.length, b.length);
  let start = 0;
  while (start < shorter && a[start] === b[start]) start++;
  let end = 0;
  while (start + end < shorter && a[a.length - 1 - end] === b[b.length - 1 - end]) end++;
  return [a.slice(start, a.length - end), b.slice(start, b.length - end)];
}

function count(transaction: Transaction, { table, uuid }: Change, reference: Reference, to: string, by: 1 | -1): void {
  // A row's reference to itself does not count.
  if (to === uuid) return;
  const target = transaction.changeOf(reference.table, to);
  if (target !== undefined) target.references += by;
  else if (by > 0)
    throw violation(
      `Table ${table.schema.name} column ${reference.column.name} row ${uuid} references nonexistent row ${to} in table ${reference.table.schema.name}.`,
    );
}

/** Deletes rows of non-root tables that nothing refers to, and what only they referred to. */
export function collectGarbage(transaction: Transaction): void {
  const waiting = transaction.changes.filter(isGarbage);
  for (let change = waiting.pop(); change !== undefined; change = waiting.pop()) {
    const { table, after } = change;
    if (after === undefined) continue;
    change.after = undefined;
    change.changed = "all";
    table.rows.delete(change.uuid);
    for (const reference of table.references) {
      if (!reference.isStrong) continue;
      for (const atom of targets(after, reference)) {
        const target = atom === change.uuid ? undefined : transaction.changeOf(reference.table, atom as string);
        if (target === undefined) continue;
        target.references--;
        if (isGarbage(target)) waiting.push(target);
      }
    }
  }
}

function isGarbage({ table, after, references }: Change): boolean {
  return after !== undefined && references === 0 && !table.schema.isRoot;
}
