/**
 * Applies the entries of a log by the rules of a commit (RFC 7047 §3.2). ovsdb-server checks each entry again when it applies
 * it. If one cannot be read, or breaks a reference, an index or a limit of rows, the server keeps nothing of it, and goes on.
 */
import { type AnyRow, type Json, type JsonObject, OvsdbError } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import { DbFileError } from "../error.ts";
import type { TransactionPlace } from "../record/file-record.ts";
import type { DatabaseContent } from "../rows/database-content.ts";
import type { RowBefore } from "../rows/table-rows.ts";
import type { Window } from "../scan/window.ts";
import { type Link, TableCounts, TURN_ITEMS, targetOf } from "./table-counts.ts";
import { Tally } from "./tally.ts";

/** A row, and what it was before a change. */
type Changed = { readonly table: TableCounts; readonly uuid: string; readonly before: RowBefore };

/** What is kept about a changed row until its entry is accepted. */
const CHANGE_BYTES = 250;

export class Committer {
  readonly content: DatabaseContent;
  /** The number of changes that the rules have made, or taken back. */
  corrections = 0;
  readonly #budget: Budget;
  readonly #isStrict: boolean;
  readonly #tables: ReadonlyMap<string, TableCounts>;
  /** The columns that refer to each table. */
  readonly #incoming = new Map<string, Link[]>();
  #isSwept = false;
  #work = 0;
  /** Of the present entry: its changes, the references that came or went, and the new values of indexes. */
  #changes: Changed[] = [];
  readonly #moved = new Map<Link, Tally>();
  #keys: (readonly [Changed, string])[] = [];

  /** With `isStrict`, ranges are checked too, and an entry that the server would skip is a `BAD_TRANSACTION` error. */
  constructor(content: DatabaseContent, budget: Budget, isStrict: boolean = false) {
    this.#isStrict = isStrict;
    this.content = content;
    this.#budget = budget;
    this.#tables = new Map([...content.tables].map(([name, rows]) => [name, new TableCounts(rows, budget)]));
    for (const name of this.#tables.keys()) this.#incoming.set(name, []);
    for (const { links } of this.#tables.values())
      for (const link of links) this.#incoming.get(link.target)?.push(link);
  }

  /** Applies an entry, or nothing of it. Returns why ovsdb-server skips it, or undefined. */
  *commit(transaction: TransactionPlace, window: Window): Generator<undefined, string | undefined> {
    const unreadable = yield* this.#apply(transaction, window);
    if (unreadable !== undefined && this.#isStrict) throw new DbFileError("BAD_TRANSACTION", unreadable);
    if (unreadable === undefined) for (const change of this.#changes) yield* this.#follow(change);
    const reason = unreadable ?? (yield* this.#check());
    for (const { table, uuid, before } of reason === undefined ? [] : this.#changes.toReversed()) {
      const row = yield* table.rows.columnsBefore(uuid, before);
      // The counts have not followed an entry that could not be read.
      yield* unreadable === undefined ? this.#put(table, uuid, row) : table.rows.replace(uuid, row);
    }
    this.#forget();
    if (reason !== undefined && this.#isSwept && this.#isStrict) throw new DbFileError("BAD_TRANSACTION", reason);
    if (reason === undefined || this.#isSwept) return reason;
    // A snapshot may have rows that nothing refers to. The server dropped them when it started, so they break no rule.
    yield* this.sweep();
    return yield* this.commit(transaction, window);
  }

  /** Drops unreferenced rows and weak references to missing rows, as the server does when it loads a snapshot. */
  *sweep(): Generator<undefined, void> {
    this.#isSwept = true;
    for (const table of this.#tables.values())
      if (!table.rows.schema.isRoot) yield* this.#collect([...table.rows.uuids()].map((uuid) => [table, uuid]));
    yield* this.#clearWeak();
    this.#forget();
  }

  /** Returns the memory to the budget. */
  drop(): void {
    for (const table of this.#tables.values()) table.drop();
  }

  /** Changes the rows. Returns why the entry cannot be read; the rows are then between two states. */
  *#apply(transaction: TransactionPlace, window: Window): Generator<undefined, string | undefined> {
    try {
      yield* this.content.apply(transaction, window, ({ name }, uuid, before) => {
        this.#record(this.#table(name), uuid, before);
      });
      for (const change of this.#changes) {
        if (this.#isDue()) yield undefined;
        const { table, uuid, before } = change;
        // Applying a difference has checked its values.
        if (before !== undefined && transaction.isDiff) continue;
        const row = yield* table.rows.columnsOf(uuid);
        if (row === undefined) continue;
        const values = yield* table.rows.decodeInSlices(uuid, row);
        if (this.#isStrict) checkRanges(table, uuid, values, Object.keys(row));
      }
      return undefined;
    } catch (error) {
      if (error instanceof DbFileError && error.code === "BAD_TRANSACTION") return error.message;
      throw error;
    }
  }

  /** The order is the server's: a row that is about to be collected still holds its references. */
  *#check(): Generator<undefined, string | undefined> {
    const broken = yield* this.#brokenReference();
    if (broken !== undefined) return broken;
    yield* this.#collect(yield* this.#unheld());
    for (const { table, before } of this.#changes) {
      const { name, size, schema } = table.rows;
      if (before === undefined && size > schema.maxRows)
        return `table ${name} would have ${size} rows, but the schema allows at most ${schema.maxRows}`;
    }
    return (yield* this.#clearWeak()) ?? (yield* this.#brokenIndex());
  }

  *#brokenReference(): Generator<undefined, string | undefined> {
    for (const [{ from, column, target }, uuid] of yield* this.#dangling(true))
      return `column ${column} of table ${from.rows.name} would refer to row ${uuid} of table ${target}, which would not exist`;
    return undefined;
  }

  /** Returns the missing rows that the entry has left strong or weak references to. */
  *#dangling(isStrong: boolean): Generator<undefined, (readonly [Link, string])[]> {
    const found: (readonly [Link, string])[] = [];
    for (const [link, moved] of this.#moved) {
      if (link.isStrong !== isStrong) continue;
      for (const [uuid, amount] of moved.entries()) {
        if (this.#isDue()) yield undefined;
        if (amount > 0 && !this.#table(link.target).rows.has(uuid)) found.push([link, uuid]);
      }
    }
    for (const { table, uuid } of this.#changes) {
      if (this.#isDue()) yield undefined;
      if (table.rows.has(uuid)) continue;
      for (const link of this.#incoming.get(table.rows.name) ?? [])
        if (link.isStrong === isStrong && (yield* link.from.referencesTo(link, uuid)) > 0) found.push([link, uuid]);
    }
    return found;
  }

  /** Returns the rows that may have no reference: new ones, and those that have lost one. */
  *#unheld(): Generator<undefined, (readonly [TableCounts, string])[]> {
    const rows: (readonly [TableCounts, string])[] = [];
    for (const { table, uuid, before } of this.#changes)
      if (before === undefined && !table.rows.schema.isRoot) rows.push([table, uuid]);
    for (const [link, moved] of this.#moved)
      for (const [uuid, amount] of link.isStrong ? moved.entries() : []) {
        if (this.#isDue()) yield undefined;
        if (amount < 0) rows.push([this.#table(link.target), uuid]);
      }
    return rows;
  }

  /** Deletes those of the rows that need a reference and have none, and the rows that only they have held. */
  *#collect(rows: (readonly [TableCounts, string])[]): Generator<undefined, void> {
    for (const [table, uuid] of rows) {
      if (this.#isDue()) yield undefined;
      if (table.rows.schema.isRoot || !table.rows.has(uuid) || (yield* this.#isHeld(table, uuid))) continue;
      const row = yield* table.rows.columnsOf(uuid);
      for (const link of table.links.filter((each) => each.isStrong))
        for (const element of table.elementsOf(link, row))
          rows.push([this.#table(link.target), targetOf(link, element)]);
      yield* this.#put(table, uuid, undefined);
    }
  }

  *#isHeld(table: TableCounts, uuid: string): Generator<undefined, boolean> {
    const links = (this.#incoming.get(table.rows.name) ?? []).filter((link) => link.isStrong);
    // A reference that the entry has added spares reading whole tables.
    if (links.some((link) => (this.#moved.get(link)?.get(uuid) ?? 0) > 0)) return true;
    for (const link of links) if ((yield* link.from.referencesTo(link, uuid)) > 0) return true;
    return false;
  }

  /** Removes weak references to missing rows. A server has done so before it wrote its entry, so this is rare. */
  *#clearWeak(): Generator<undefined, string | undefined> {
    for (const link of new Set((yield* this.#dangling(false)).map(([each]) => each))) {
      const { from, column, target } = link;
      const type = from.rows.schema.columns.get(column)?.type;
      const cleared: (readonly [string, JsonObject, readonly Json[]])[] = [];
      yield* from.eachRow((uuid, row) => {
        const elements = from.elementsOf(link, row);
        const kept = elements.filter((element) => this.#table(target).rows.has(targetOf(link, element)));
        if (kept.length < elements.length) cleared.push([uuid, row, kept]);
        return undefined;
      });
      for (const [uuid, row, kept] of cleared) {
        if (kept.length < (type?.min ?? 0))
          return `column ${column} of row ${uuid} of table ${from.rows.name} would lose a required reference to table ${target}`;
        yield* this.#put(from, uuid, { ...row, [column]: [type?.value === undefined ? "set" : "map", kept] });
      }
    }
    return undefined;
  }

  *#brokenIndex(): Generator<undefined, string | undefined> {
    for (const [{ table, uuid }, key] of this.#keys) {
      if (this.#isDue()) yield undefined;
      if ((yield* table.rowsWith(key)) < 2) continue;
      const columns = table.rows.schema.indexes[Number.parseInt(key, 10)]?.join(", ");
      return `row ${uuid} of table ${table.rows.name} would have the same ${columns} as another row`;
    }
    return undefined;
  }

  *#put(table: TableCounts, uuid: string, row: JsonObject | undefined): Generator<undefined, void> {
    this.corrections++;
    const change = this.#record(table, uuid, table.rows.bytesOf(uuid));
    yield* table.rows.replace(uuid, row);
    yield* this.#follow(change);
  }

  #record(table: TableCounts, uuid: string, before: RowBefore): Changed {
    this.#budget.take(CHANGE_BYTES, "the changes of one entry");
    const change = { table, uuid, before };
    this.#changes.push(change);
    return change;
  }

  /** Brings the counts up to date with a row. */
  *#follow(change: Changed): Generator<undefined, void> {
    const { table, uuid, before } = change;
    if (this.#isDue()) yield undefined;
    if (table.links.length === 0 && table.rows.schema.indexes.length === 0) return;
    const [old, now] = yield* table.rows.sidesOf(uuid, before);
    const keys = yield* table.follow(uuid, old, now, (link, target, amount) => {
      const moved = this.#moved.get(link) ?? new Tally(this.#budget);
      this.#moved.set(link, moved);
      moved.add(target, amount);
    });
    for (const key of keys) this.#keys.push([change, key]);
  }

  #forget(): void {
    this.#budget.give(this.#changes.length * CHANGE_BYTES);
    for (const moved of this.#moved.values()) moved.drop();
    this.#moved.clear();
    this.#changes = [];
    this.#keys = [];
  }

  #isDue(): boolean {
    return ++this.#work % TURN_ITEMS === 0;
  }

  /** A schema names only tables that it has. */
  #table(name: string): TableCounts {
    return this.#tables.get(name) as TableCounts;
  }
}

/** Checks the ranges and lengths of decoded values, which only the encoder does. @throws DbFileError `BAD_TRANSACTION` */
function checkRanges({ rows }: TableCounts, uuid: string, values: AnyRow, columns: readonly string[]): void {
  try {
    for (const column of columns) rows.codec.codec(column)?.encode(values[column]);
  } catch (cause) {
    if (!(cause instanceof OvsdbError)) throw cause;
    throw new DbFileError("BAD_TRANSACTION", `row ${uuid} of table ${rows.name}: ${cause.message}`, { cause });
  }
}
