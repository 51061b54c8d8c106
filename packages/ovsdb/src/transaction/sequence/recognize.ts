/** Recognizes write keys in stored rows and transactions. They are the clients' bookkeeping, and never a site's data. */
import { isJsonObject, type Json, type JsonObject } from "../../wire/json.ts";
import { KEY_ROW, KEY_ROW_NAME } from "./place.ts";
import { ENTRY_PREFIX } from "./sequence.ts";

/** Northbound has the key row in this table, and ovn-northd copies the row's name to the same table of Southbound. */
export const KEY_TABLE: string = "Address_Set";

/** Whether the JSON of a row is the key row of an OVN database. The name decides, because a copy has another UUID. */
export function isKeyRow(table: string, json: string): boolean {
  return table === KEY_TABLE && json.includes(KEY_ROW_NAME) && JSON.parse(json).name === KEY_ROW_NAME;
}

type RowCounts = Readonly<Record<string, number>>;

/** Returns the number of rows in each table, less the key rows that were counted with them. */
export function withoutKeyRows(counted: {
  readonly rows: RowCounts;
  readonly keyRows?: number | undefined;
}): RowCounts {
  const { rows, keyRows = 0 } = counted;
  if (keyRows === 0) return rows;
  const { [KEY_TABLE]: all = 0, ...others } = rows;
  return all > keyRows ? { ...rows, [KEY_TABLE]: all - keyRows } : others;
}

/** Returns the conditions that match all rows of a table in an OVN database, except the key row. */
export function dataRowsOf(table: string): Json[] {
  return table === KEY_TABLE ? [["name", "!=", KEY_ROW_NAME]] : [];
}

/** Whether a column's value, or its difference, is a map of nothing but write keys. */
export function isKeyMap(value: unknown): boolean {
  const [tag, pairs] = Array.isArray(value) ? value : [];
  const isKey = (pair: unknown): boolean => Array.isArray(pair) && String(pair[0]).startsWith(ENTRY_PREFIX);
  return tag === "map" && Array.isArray(pairs) && pairs.length > 0 && pairs.every(isKey);
}

/** Whether a transaction in a database file (ovsdb(5)) changes write keys, and nothing else. */
export function changesOnlyKeys(transaction: JsonObject): boolean {
  const changes = Object.entries(transaction)
    .filter(([table]) => !table.startsWith("_"))
    .flatMap(([table, rows]) =>
      Object.entries(Object(rows)).map(([uuid, row]) => isKeyChange(table, uuid, row as Json)),
    );
  return changes.length > 0 && changes.every(Boolean);
}

function isKeyChange(table: string, uuid: string, row: Json): boolean {
  if (uuid === KEY_ROW) return true;
  if (!isJsonObject(row)) return false;
  const values = Object.values(row);
  return (table === KEY_TABLE && row["name"] === KEY_ROW_NAME) || (values.length > 0 && values.every(isKeyMap));
}
