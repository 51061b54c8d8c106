/** The checks of a commit, in the order of ovsdb-server; the first failure is the answer. */
import type { Datum } from "@ovnha/client/core";
import { constraintViolation } from "../error.ts";
import { VERSION } from "../table/row.ts";
import type { Change } from "../table/table.ts";
import { checkIndexes } from "./indexes.ts";
import { checkStrongReferences, collectGarbage } from "./strong-references.ts";
import type { Transaction } from "./transaction.ts";
import { dropWeakReferences } from "./weak-references.ts";

/** @throws OperationError; the caller then aborts the transaction. */
export function checkTransaction(transaction: Transaction): void {
  for (const change of transaction.changes) change.changed = changedColumns(change);
  transaction.dropUnchanged();
  if (transaction.changes.length === 0) return;
  checkStrongReferences(transaction);
  collectGarbage(transaction);
  checkRowCounts(transaction);
  dropWeakReferences(transaction);
  checkIndexes(transaction.changes);
  for (const { before, after, changed } of transaction.changes)
    if (before !== undefined && after !== undefined && changed !== "all" && changed.size > 0)
      after.fields[VERSION] = transaction.newVersion();
}

function changedColumns({ before, after }: Change): ReadonlySet<number> | "all" {
  if (before === undefined || after === undefined) return "all";
  const changed = new Set<number>();
  for (let i = 0; i < before.fields.length; i++)
    if (before.fields[i] !== after.fields[i] && !(before.fields[i] as Datum).equals(after.fields[i] as Datum))
      changed.add(i);
  return changed;
}

function checkRowCounts({ changes }: Transaction): void {
  for (const { table } of changes) {
    const { name, maxRows } = table.schema;
    if (table.rows.size > maxRows)
      throw constraintViolation(
        `transaction causes "${name}" table to contain ${table.rows.size} rows, greater than the schema-defined limit of ${maxRows} row(s)`,
      );
  }
}
