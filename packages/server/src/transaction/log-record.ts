/** Transactions as they are stored in database files and sent between members of a cluster (ovsdb(5)). */
import { transactionAnnotations, transactionEnd } from "@ovnha/dbfile/internal/core";
import { type Datum, isUuid, type Json, type JsonObject } from "@ovnha/client/core";
import { syntaxError } from "../error.ts";
import { isObject } from "../operation/members.ts";
import { rowToJson } from "../operation/row.ts";
import type { Database } from "../table/database.ts";
import { type Row, UUID } from "../table/row.ts";
import type { Change, Column, Table } from "../table/table.ts";
import { checkSize } from "../value/constraints.ts";
import { datumToText, difference, isComposite, isDefault } from "../value/datum.ts";
import { parseDatum } from "../value/parse.ts";
import { Transaction } from "./transaction.ts";

/** The record of a transaction as JSON text; undefined if it changes nothing that is stored. */
export function recordText(transaction: Transaction, dateMs: number): string | undefined {
  const isDifference = !transaction.changes.some(changesLimitedSet);
  const tables = new Map<Table, string>();
  for (const change of transaction.changes) {
    const row = rowText(change, isDifference);
    if (row === undefined) continue;
    const others = tables.get(change.table);
    tables.set(change.table, `${others === undefined ? "" : `${others},`}"${change.uuid}":${row}`);
  }
  if (tables.size === 0) return undefined;
  let text = "{";
  for (const [{ schema }, rows] of tables) text += `"${schema.name}":{${rows}},`;
  return text + transactionEnd({ comment: transaction.comments.join("\n"), isDiff: isDifference, dateMs });
}

/**
 * ovsdb-server 3.1.0 refuses a difference with more or fewer elements than the column may have, and takes a difference to the
 * default value for the new value. A record with whole values means the same to all releases.
 */
function changesLimitedSet({ table, changed }: Change): boolean {
  if (changed === "all") return false;
  for (const position of changed) {
    const { type } = table.columns[position] as Column;
    if (isComposite(type) && (type.min > 0 || Number.isFinite(type.max))) return true;
  }
  return false;
}

/** `null` deletes the row. Undefined: nothing of it is stored. */
function rowText({ table, before, after, changed }: Change, isDifference: boolean): string | undefined {
  if (after === undefined) return before === undefined ? undefined : "null";
  let text = "";
  for (let at = 0; at < table.stored.length; at++) {
    const { name, position, type } = table.stored[at] as Column;
    const datum = after.fields[position] as Datum;
    if (changed === "all" ? isDefault(datum, type) : !changed.has(position)) continue;
    const stored =
      before === undefined || !isDifference ? datum : difference(before.fields[position] as Datum, datum, type);
    text += `${text === "" ? "" : ","}"${name}":${datumToText(stored, type)}`;
  }
  return text === "" && before !== undefined ? undefined : `{${text}}`;
}

/** All rows of a database as one record, as snapshots have it. */
export function contentOf(database: Database, dateMs: number, comment?: string): JsonObject {
  const tables: Record<string, JsonObject> = {};
  for (const [name, table] of database.tables) {
    if (table.rows.size === 0) continue;
    const rows: Record<string, Json> = {};
    for (const row of table.rows.values())
      rows[row.uuid] = rowToJson(
        row,
        table.stored.filter(({ position, type }) => !isDefault(row.fields[position] as Datum, type)),
      );
    tables[name] = rows;
  }
  return { ...tables, ...transactionAnnotations({ comment, isDiff: true, dateMs }) };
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
      if (!transaction.mayInsert(table, uuid)) throw syntaxError(undefined, `transaction names row ${uuid} twice`);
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
    if (column === undefined || column.position === UUID) {
      if (isConverting) continue;
      throw syntaxError(json, `No column ${name} in table ${table.schema.name}.`, "unknown column");
    }
    const { position, type } = column;
    const now = row.fields[position] as Datum;
    // A difference may have more or fewer elements than the column.
    const datum = parseDatum(value, isDifference ? { ...type, min: 0, max: Number.POSITIVE_INFINITY } : type);
    const result = isDifference ? difference(now, datum, type) : datum;
    checkSize(result, type);
    row.fields[position] = result;
  }
}
