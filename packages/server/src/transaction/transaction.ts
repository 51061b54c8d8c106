/** A transaction under way. It works on the tables themselves and can take everything back. */
import { Datum } from "@ovnha/client/core";
import type { Database } from "../table/database.ts";
import { atomsOf, Row, UUID, VERSION } from "../table/row.ts";
import type { Change, Table } from "../table/table.ts";
import { addTo, removeFrom } from "./indexes.ts";
import { updateWeakReferrers } from "./weak-referrers.ts";

const NONE: ReadonlySet<number> = new Set();

export class Transaction {
  readonly database: Database;
  /** Grows while the checks of a commit run, since they pull in rows that the transaction did not touch. */
  readonly changes: Change[] = [];
  readonly comments: string[] = [];
  readonly #newUuid: () => string;
  /** Whether the client has asked that it is on the disk before the reply (RFC 7047 §5.2.7). */
  isDurable = false;

  constructor(database: Database, newUuid: () => string) {
    this.database = database;
    this.#newUuid = newUuid;
  }

  #add(change: Change): Change {
    change.table.changes ??= new Map();
    change.table.changes.set(change.uuid, change);
    this.changes.push(change);
    return change;
  }

  /** Whether a row with this uuid may be inserted: none exists, and the transaction has deleted none. */
  mayInsert(table: Table, uuid: string): boolean {
    return !table.rows.has(uuid) && table.changes?.has(uuid) !== true;
  }

  /** A value for `_version`. */
  newVersion(): Datum {
    // `randomUUID` joins 20 strings, which take ten times the memory until an operation such as this one makes them flat.
    return new Datum([this.#newUuid().toLowerCase()], undefined);
  }

  insert(table: Table, row: Row): void {
    row.fields[UUID] = new Datum([row.uuid], undefined);
    row.fields[VERSION] = this.newVersion();
    table.rows.set(row.uuid, row);
    this.#add({ table, uuid: row.uuid, before: undefined, after: row, references: 0, changed: "all" });
  }

  /** The row that the transaction may write into: a copy, from the first change on. */
  modify(table: Table, row: Row): Row {
    if (table.changes?.get(row.uuid) !== undefined) return row;
    const copy = new Row(row.uuid, row.fields.slice(), row.references);
    table.rows.set(row.uuid, copy);
    const { uuid, references } = row;
    this.#add({ table, uuid, before: row, after: copy, references, changed: NONE });
    return copy;
  }

  delete(table: Table, row: Row): void {
    table.rows.delete(row.uuid);
    const change = table.changes?.get(row.uuid);
    if (change === undefined) {
      const { uuid, references } = row;
      this.#add({ table, uuid, before: row, after: undefined, references, changed: "all" });
      return;
    }
    change.after = undefined;
    // The uuid of a row that the transaction has inserted is free again. `dropUnchanged` removes the change from the list.
    if (change.before === undefined) table.changes?.delete(row.uuid);
  }

  /** The change of a row, made if the transaction has not touched the row yet; undefined if there is no such row. */
  changeOf(table: Table, uuid: string): Change | undefined {
    const change = table.changes?.get(uuid);
    if (change !== undefined) return change;
    const row = table.rows.get(uuid);
    if (row === undefined) return undefined;
    this.modify(table, row);
    return table.changes?.get(uuid);
  }

  /** Removes changes that change nothing, and puts the rows back as they were. */
  dropUnchanged(): void {
    let kept = 0;
    for (const change of this.changes) {
      const { table, uuid, before, after, changed } = change;
      if (before === undefined && after === undefined) continue;
      if (changed === "all" || changed.size > 0) this.changes[kept++] = change;
      else {
        table.changes?.delete(uuid);
        if (before !== undefined) table.rows.set(uuid, before);
      }
    }
    if (kept < this.changes.length) this.changes.length = kept;
  }

  /** Takes everything back. */
  abort(): void {
    for (const { table, uuid, before } of this.changes) {
      if (before === undefined) table.rows.delete(uuid);
      else table.rows.set(uuid, before);
    }
    this.#end();
  }

  #end(): void {
    for (const { table } of this.changes) table.changes = undefined;
  }

  /** Makes the changes final: reference counts, indexes and weak references follow. */
  complete(): void {
    for (const change of this.changes) {
      const { table, before, after, references } = change;
      if (before !== undefined) for (const index of table.indexes) removeFrom(index, before);
      if (after !== undefined) after.references = references;
      this.database.atoms += atomsOf(after) - atomsOf(before);
      updateWeakReferrers(change);
    }
    // After all removals: two rows may have exchanged their values.
    for (const { table, after } of this.changes)
      if (after !== undefined) for (const index of table.indexes) addTo(index, after);
    this.#end();
  }
}
