/** What operations write, as far as their text shows it. */
import type { Json, JsonObject } from "../wire/json.ts";
import type { LaidOperation } from "./layout.ts";
import { onlyRow } from "./references.ts";

/** One row, or without `uuid` any row of the table. */
export type Place = { readonly table: string; readonly uuid?: string | undefined };

/** Returns the places that the inserts, updates, mutations and deletes change. */
export function placesWritten(operations: readonly LaidOperation[]): Place[] {
  return operations.flatMap(({ op, table, json }) => {
    if (table === undefined || op === "select" || op === "wait") return [];
    return { table, uuid: onlyRow((json["where"] ?? []) as readonly Json[])?.[1] };
  });
}

/** Returns whether an update, mutation or delete changes the column. */
export function writesColumn({ op, row, mutations }: JsonObject, column: string): boolean {
  if (op === "update") return column in (row as JsonObject);
  return op === "delete" || (mutations as readonly (readonly Json[])[]).some(([name]) => name === column);
}
