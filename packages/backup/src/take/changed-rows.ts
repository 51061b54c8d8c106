/** Remembers what rows looked like before they changed, so that rows read at different times form one snapshot. */
import { type Json, type JsonObject, stringifyJson } from "@ovnha/client/core";
import { isObject } from "./rows.ts";

/** The approximate memory that one map entry with its UUID takes, in bytes. */
const ENTRY_BYTES = 100;

/** The changes since the snapshot's transaction, taken from the `update` notifications of a monitor (RFC 7047 §4.1.6). */
export class ChangedRows {
  /** The original rows by table and UUID. Undefined for a row that was inserted after the snapshot. */
  readonly #originals: Map<string, Map<string, JsonObject | undefined>> = new Map();
  readonly #growth: Map<string, number> = new Map();
  #bytes: number = 0;

  /** The approximate size of the remembered rows. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Records the table updates of one notification. */
  add(tables: JsonObject): void {
    for (const [table, rows] of Object.entries(tables))
      for (const [uuid, update] of Object.entries(isObject(rows) ? rows : {}))
        if (isObject(update)) this.#addRow(table, uuid, update["old"], update["new"]);
  }

  /** Returns a row as it was in the snapshot, given its current state. Undefined means that the row does not exist. */
  originalRow(table: string, uuid: string, current: JsonObject | undefined): JsonObject | undefined {
    const originals = this.#originals.get(table);
    return originals?.has(uuid) === true ? originals.get(uuid) : current;
  }

  /** Returns the UUIDs that a table had in the snapshot, given its current UUIDs. */
  *originalUuids(table: string, current: Iterable<string>): Generator<string> {
    const originals = this.#originals.get(table);
    for (const uuid of current) if (originals?.has(uuid) !== true) yield uuid;
    for (const [uuid, row] of originals ?? []) if (row !== undefined) yield uuid;
  }

  /** Returns the number of rows that a table had in the snapshot, given its current number. */
  originalCount(table: string, current: number): number {
    return current - (this.#growth.get(table) ?? 0);
  }

  #addRow(table: string, uuid: string, before: Json | undefined, after: Json | undefined): void {
    const growth = Number(isObject(after)) - Number(isObject(before));
    this.#growth.set(table, (this.#growth.get(table) ?? 0) + growth);
    const originals = this.#originals.get(table) ?? new Map<string, JsonObject | undefined>();
    this.#originals.set(table, originals);
    if (originals.has(uuid)) return;
    // For a modified row, "old" has only the changed columns, and "new" has all columns.
    const original = isObject(before) ? { ...(isObject(after) ? after : {}), ...before } : undefined;
    originals.set(uuid, original);
    this.#bytes += ENTRY_BYTES + stringifyJson(original ?? null).length;
  }
}
