/** Rows in the replies of a monitor, as far as a backup needs to read them. */
import {
  type DatabaseSchema,
  type Json,
  type JsonObject,
  parseJsonExact,
  stringifyJson,
  ZERO_UUID,
} from "@ovnha/client/core";

export function isObject(json: unknown): json is JsonObject {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}

/** Returns the columns of each table that a database file holds. Ephemeral columns are never in a file (RFC 7047 §3.2). */
export function persistentColumns(schema: DatabaseSchema): Map<string, string[]> {
  return new Map(
    [...schema.tables.values()].map((table) => [
      table.name,
      [...table.columns.values()].filter(({ ephemeral }) => !ephemeral).map(({ name }) => name),
    ]),
  );
}

/** Returns the row in `{"initial": row}` (update2) or `{"new": row}` (update); undefined for any other update. */
export function initialRow(update: Json): JsonObject | undefined {
  if (!isObject(update)) return undefined;
  const row = update["initial"] ?? update["new"];
  return isObject(row) ? row : undefined;
}

/** How ovsdb-server starts an update: without spaces. */
const INITIAL = '{"initial":{';

/** Returns the text of the row in the text of an update. Parses the update only if it does not have the usual form. */
export function initialText(update: string): string | undefined {
  if (update.startsWith(INITIAL) && update.endsWith("}}")) {
    // Only a second member of the update could follow the row. Monitors that ask for initial rows alone send none.
    const text = update.slice(INITIAL.length - 1, -1);
    if (!text.includes('},"')) return text;
  }
  return textOf(initialRow(parseJsonExact(update)));
}

export function textOf(row: JsonObject | undefined): string | undefined {
  return row === undefined ? undefined : stringifyJson(row);
}

/** Removes the columns that have their default value (RFC 7047 §5.2.1), as a monitor's initial reply does. */
export function withoutDefaults(schema: DatabaseSchema, table: string, row: JsonObject): JsonObject {
  const columns = schema.tables.get(table)?.columns;
  const entries = Object.entries(row).filter(([name, value]) => {
    const isCollection = Array.isArray(value) && value[0] !== "uuid";
    const items: readonly Json[] = isCollection ? value[1] : [value];
    return items.length !== columns?.get(name)?.type.min || !items.every(isDefaultItem);
  });
  return Object.fromEntries(entries);
}

/** An item is an atom, or the key and value of a map entry. */
function isDefaultItem(item: Json): boolean {
  if (!Array.isArray(item)) return item === "" || item === 0 || item === false;
  return item[0] === "uuid" ? item[1] === ZERO_UUID : item.every(isDefaultItem);
}
