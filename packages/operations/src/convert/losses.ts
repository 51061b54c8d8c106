/** What a conversion deletes. ovsdb-server does that without a word. */
import type { DatabaseSchema, Json, JsonObject } from "@ovnha/client/core";

/** A table, or `TABLE.COLUMN`, with an operation that times out if it has data. */
export type Dropped = { readonly name: string; readonly isEmpty: JsonObject };

/** Returns the tables and columns whose data the new schema does not keep. */
export function droppedBy(served: DatabaseSchema, installed: DatabaseSchema): Dropped[] {
  return [...served.tables].flatMap(([table, { columns, isRoot }]) => {
    const dropped = (name: string, where: Json[]): Dropped => ({
      name,
      isEmpty: { op: "wait", table, where, columns: ["_uuid"], until: "==", rows: [], timeout: 0 },
    });
    const kept = installed.tables.get(table);
    // A table that is no longer a root loses the rows that no other row refers to.
    if (kept === undefined || (isRoot && !kept.isRoot)) return dropped(table, []);
    return [...columns.values()]
      .filter(({ name }) => !kept.columns.has(name))
      .map(({ name, type }) => {
        const empty = [type.value === undefined ? "set" : "map", []];
        return dropped(`${table}.${name}`, type.min === 0 ? [[name, "!=", empty]] : []);
      });
  });
}
