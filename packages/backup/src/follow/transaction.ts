/** Converts a monitor's update into a transaction of a standalone database file. */
import { transactionAnnotations } from "@ovnha/dbfile/internal/core";
import type { Json, JsonObject } from "@ovnha/client/core";
import { BackupError } from "../error.ts";
import { isObject } from "../take/rows.ts";

/**
 * Returns the file transaction (ovsdb(5)) for the tables of an `update3` notification (ovsdb-server(7)). Both formats describe a
 * modified column as a difference from its old value, so no row has to be kept in memory.
 */
export function fileTransaction(tables: JsonObject, dateMs: number): JsonObject {
  const transaction: Record<string, Json> = { ...transactionAnnotations({ dateMs, isDiff: true }) };
  for (const [table, updates] of Object.entries(tables)) {
    if (!isObject(updates)) throw invalidUpdate(table);
    const rows = Object.entries(updates).map(([uuid, update]) => [uuid, fileRow(table, update)]);
    transaction[table] = Object.fromEntries(rows);
  }
  return transaction;
}

function fileRow(table: string, update: Json): JsonObject | null {
  if (!isObject(update)) throw invalidUpdate(table);
  if ("delete" in update) return null;
  const row = update["insert"] ?? update["modify"];
  if (!isObject(row)) throw invalidUpdate(table);
  return row;
}

function invalidUpdate(table: string): BackupError {
  return new BackupError("INCONSISTENT", `the server sent an invalid update of the table ${JSON.stringify(table)}`);
}
