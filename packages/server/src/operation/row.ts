/** Rows and lists of columns in requests. */
import type { Datum, Json, JsonObject } from "@ovnha/client/core";
import { syntaxError } from "../error.ts";
import type { Row } from "../table/row.ts";
import type { Column, Table } from "../table/table.ts";
import { datumToJson } from "../value/datum.ts";
import { parseDatum, type Symbols } from "../value/parse.ts";
import { isObject } from "./members.ts";

/** Writes the given columns into a row, and returns them. @throws OperationError */
export function readInto(row: Row, json: Json, table: Table, symbols?: Symbols): Column[] {
  if (!isObject(json)) throw syntaxError(json, "row must be JSON object");
  return Object.keys(json).map((name) => {
    const column = table.byName.get(name);
    if (column === undefined)
      throw syntaxError(json, `No column ${name} in table ${table.schema.name}.`, "unknown column");
    row.fields[column.position] = parseDatum(json[name] as Json, column.type, symbols);
    return column;
  });
}

/** @throws OperationError unless the names are distinct columns. Undefined: all columns. */
export function parseColumns(json: readonly Json[] | undefined, table: Table): readonly Column[] {
  if (json === undefined) return table.columns;
  const found = new Set<Column>();
  for (const name of json) {
    if (typeof name !== "string") throw syntaxError(json, "array of distinct column names expected");
    const column = table.byName.get(name);
    if (column === undefined) throw syntaxError(json, `${name} is not a valid column name`);
    if (found.has(column)) throw syntaxError(json, "array of distinct column names expected");
    found.add(column);
  }
  return [...found];
}

export function rowToJson(row: Row, columns: readonly Column[]): JsonObject {
  return Object.fromEntries(
    columns.map(({ name, position, type }) => [name, datumToJson(row.fields[position] as Datum, type)]),
  );
}

/** About the length of the text of {@link rowToJson}. */
export function sizeOf(row: Row, columns: readonly Column[]): number {
  let size = 64;
  for (const { name, position } of columns) {
    const { keys, values = [] } = row.fields[position] as Datum;
    size += name.length + 16;
    for (const atoms of [keys, values])
      for (const atom of atoms) size += 16 + (typeof atom === "string" ? atom.length : 0);
  }
  return size;
}
