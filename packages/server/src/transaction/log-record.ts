/** Transactions as they are stored in database files and sent between members of a cluster (ovsdb(5)). */
import { type Datum, isUuid, type Json, type JsonObject } from "@ovnha/ovsdb/core";
import { syntaxError } from "../error.ts";
import { isObject } from "../operation/members.ts";
import type { Database } from "../table/database.ts";
import { type Row, UUID } from "../table/row.ts";
import type { Table } from "../table/table.ts";
import { datumToJson, difference, isDefault } from "../value/datum.ts";
import { parseDatum } from "../value/parse.ts";
import type { Change } from "../table/table.ts";
import { applyDifference } from "./difference.ts";
import { Transaction } from "./transaction.ts";

/** The record of a transaction; undefined if it changes nothing that is stored. */
export function recordOf(transaction: Transaction, dateMs: number): JsonObject | undefined {
  let record: Record<string, Json> | undefined;
  for (const change of transaction.changes) {
    const row = storedRow(change);
    if (row === undefined) continue;
    const { name } = change.table.schema;
    record ??= {};
    if (!Object.hasOwn(record, name)) record[name] = dictionary();
    (record[name] as Record<string, Json>)[change.uuid] = row;
  }
  if (record === undefined) return undefined;
  const comment = transaction.comments.join("\n");
  if (comment !== "") record["_comment"] = comment;
  record["_is_diff"] = true;
  record["_date"] = dateMs;
  return record;
}

/** Without a prototype, V8 makes a hash table at once, and not a new hidden class for each uuid. */
function dictionary(): Record<string, Json> {
  return Object.create(null) as Record<string, Json>;
}

/** `null` deletes the row. Undefined: nothing of it is stored. */
function storedRow({ table, before, after, changed }: Change): Json | undefined {
  if (after === undefined) return before === undefined ? undefined : null;
  const row: Record<string, Json> = {};
  let isEmpty = true;
  for (const { name, position, type, isPersistent } of table.columns) {
    if (position === UUID || !isPersistent) continue;
    const datum = after.fields[position] as Datum;
    if (before === undefined ? isDefault(datum, type) : changed !== "all" && !changed.has(position)) continue;
    row[name] = datumToJson(
      before === undefined ? datum : difference(before.fields[position] as Datum, datum, type),
      type,
    );
    isEmpty = false;
  }
  return isEmpty && before !== undefined ? undefined : row;
}

/** All rows of a database as one record, as snapshots have it. */
export function contentOf(database: Database, dateMs: number, comment?: string): JsonObject {
  const tables: Record<string, JsonObject> = {};
  for (const [name, table] of database.tables) {
    if (table.rows.size === 0) continue;
    const rows = dictionary();
    for (const row of table.rows.values())
      rows[row.uuid] =
        storedRow({ table, uuid: row.uuid, before: undefined, after: row, references: 0, changed: "all" }) ?? {};
    tables[name] = rows;
  }
  return { ...tables, ...(comment === undefined ? {} : { _comment: comment }), _is_diff: true, _date: dateMs };
}

/**
 * A record as a transaction that is not checked yet. `isConverting`: tables and columns that the schema lacks are ignored.
 * @throws OperationError if the record does not fit the database.
 */
export function readRecord(database: Database, record: Json, newUuid: () => string, isConverting = false): Transaction {
  if (!isObject(record)) throw syntaxError(record, "object expected");
  const transaction = new Transaction(database, newUuid);
  const isDifference = record["_is_diff"] === true;
  try {
    for (const [name, rows] of Object.entries(record)) {
      const table = database.tables.get(name);
      if (table !== undefined) readRows(transaction, table, rows, isDifference, isConverting);
      else if (!name.startsWith("_") && !isConverting)
        throw syntaxError(record, `No table named ${name}.`, "unknown table");
    }
  } catch (error) {
    transaction.abort();
    throw error;
  }
  return transaction;
}

function readRows(
  transaction: Transaction,
  table: Table,
  rows: Json,
  isDifference: boolean,
  isConverting: boolean,
): void {
  if (!isObject(rows)) throw syntaxError(rows, "object expected");
  for (const [key, json] of Object.entries(rows)) {
    if (!isUuid(key)) throw syntaxError(rows, `"${key}" is not a valid UUID`);
    const uuid = key.toLowerCase();
    const row = table.rows.get(uuid);
    if (json === null) {
      if (row === undefined) throw syntaxError(undefined, `transaction deletes row ${uuid} that does not exist`);
      transaction.delete(table, row);
    } else if (row === undefined) {
      const added = table.newRow(uuid);
      readColumns(added, table, json, false, isConverting);
      transaction.insert(table, added);
    } else readColumns(transaction.modify(table, row), table, json, isDifference, isConverting);
  }
}

function readColumns(row: Row, table: Table, json: Json, isDifference: boolean, isConverting: boolean): void {
  if (!isObject(json)) throw syntaxError(json, "row must be JSON object");
  for (const [name, value] of Object.entries(json)) {
    const column = table.byName.get(name);
    if (column === undefined) {
      if (isConverting) continue;
      throw syntaxError(json, `No column ${name} in table ${table.schema.name}.`, "unknown column");
    }
    const { position, type } = column;
    const now = row.fields[position] as Datum;
    // Sizes are checked when the transaction is made: a difference may have more elements than the column.
    const datum = parseDatum(value, isDifference ? { ...type, min: 0, max: Number.POSITIVE_INFINITY } : type);
    row.fields[position] = isDifference ? applyDifference(now, datum, type) : datum;
  }
}
