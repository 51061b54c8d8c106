/** Strong references: a row that is referred to cannot go, and a row of a non-root table goes when nothing refers to it. */
import type { Atom } from "@ovnha/client/core";
import { OperationError } from "../error.ts";
import type { Row } from "../table/row.ts";
import type { Change, Reference } from "../table/table.ts";
import { commonEnd, commonStart } from "../value/datum.ts";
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
    for (const reference of change.table.references.strong) {
      if (!isChanged(change, reference)) continue;
      const old = targets(change.before, reference);
      const now = targets(change.after, reference);
      const start = commonStart(old, now);
      const end = commonEnd(old, now, start);
      for (let at = start; at < old.length - end; at++) count(transaction, change, reference, old[at] as string, -1);
      for (let at = start; at < now.length - end; at++) count(transaction, change, reference, now[at] as string, 1);
    }
  }
  for (const { table, uuid, after, references } of transaction.changes)
    if (after === undefined && references > 0)
      throw violation(`cannot delete ${table.schema.name} row ${uuid} because of ${references} remaining reference(s)`);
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
    for (const reference of table.references.strong) {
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
