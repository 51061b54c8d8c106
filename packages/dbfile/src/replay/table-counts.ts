/**
 * Counts the references to each row, and the rows with each value of an index. A table is read only when a question needs it,
 * so the rows that no entry depends on cost neither time nor memory.
 */
import { type Json, type JsonObject, OvsdbError } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import { type ColumnReference, columnReferences, indexKey } from "../content/column-values.ts";
import { DbFileError } from "../error.ts";
import type { TableRows } from "../rows/table-rows.ts";
import { SLICE_BYTES } from "../scan/slices.ts";
import { KeyCounts } from "./key-counts.ts";
import { KEY_BYTES, Tally } from "./tally.ts";

/** Generators yield after this many rows or references. */
export const TURN_ITEMS = 2048;

/** A column that refers to rows. */
export type Link = ColumnReference & { readonly from: TableCounts };

/** The counts for the rows of one table. */
export class TableCounts {
  readonly rows: TableRows;
  readonly links: readonly Link[];
  readonly #budget: Budget;
  #references: Map<Link, KeyCounts> | undefined;
  #keys: KeyCounts | Tally | undefined;

  constructor(rows: TableRows, budget: Budget) {
    this.rows = rows;
    this.#budget = budget;
    this.links = [...rows.schema.columns.values()].flatMap(columnReferences).map((each) => ({ ...each, from: this }));
  }

  /** Returns how often a column of this table refers to a row. */
  *referencesTo(link: Link, target: string): Generator<undefined, number> {
    if (this.#references === undefined) {
      const tallies = new Map(this.links.map((each) => [each, new KeyCounts("uuid", this.#budget)]));
      this.#references = tallies;
      yield* this.eachRow((uuid, row) => this.#compare(uuid, undefined, row, () => undefined));
    }
    return this.#references.get(link)?.get(target) ?? 0;
  }

  /** Returns how many rows have a key of {@link keysOf}. */
  *rowsWith(key: string): Generator<undefined, number> {
    const keys = this.#keys ?? (yield* this.#countKeys(new KeyCounts("text", this.#budget)));
    const count = keys.get(key);
    if (count < 2 || keys instanceof Tally) return count;
    // Different keys can share a count. An entry is rarely skipped, and only then are the keys themselves needed.
    keys.drop();
    return (yield* this.#countKeys(new Tally(this.#budget))).get(key);
  }

  *#countKeys(keys: KeyCounts | Tally): Generator<undefined, KeyCounts | Tally> {
    this.#keys = keys;
    yield* this.eachRow((uuid, row) => {
      for (const each of this.keysOf(uuid, row)) keys.add(each, 1);
      return undefined;
    });
    return keys;
  }

  /** Returns one text for each index. Two rows have the same text only if they break that index. */
  keysOf(uuid: string, row: JsonObject | undefined): string[] {
    if (row === undefined) return [];
    const { schema, codec, name } = this.rows;
    const columnOf = (column: string): unknown => {
      const [of, json] = [codec.codec(column), row[column]];
      return json === undefined ? of?.defaultValue : of?.decode(json);
    };
    try {
      return schema.indexes.map((columns, at) => `${at}${indexKey(schema.columns, columns, columnOf)}`);
    } catch (cause) {
      if (!(cause instanceof OvsdbError)) throw cause;
      throw new DbFileError("BAD_TRANSACTION", `row ${uuid} of table ${name} ${cause.message}`, { cause });
    }
  }

  /** Follows the change of a row, and reports each reference that came (1) or went (-1). Returns the keys that came. */
  *follow(
    uuid: string,
    before: JsonObject | undefined,
    after: JsonObject | undefined,
    report: (link: Link, target: string, amount: number) => void,
  ): Generator<undefined, string[]> {
    yield* this.#compare(uuid, before, after, report);
    const [old, now] = [this.keysOf(uuid, before), this.keysOf(uuid, after)];
    for (const key of old) this.#keys?.add(key, -1);
    for (const key of now) this.#keys?.add(key, 1);
    return now.filter((key) => !old.includes(key));
  }

  *#compare(
    uuid: string,
    before: JsonObject | undefined,
    after: JsonObject | undefined,
    report: (link: Link, target: string, amount: number) => void,
  ): Generator<undefined, void> {
    for (const link of this.links) {
      // A change of an open row shares the values that it has not touched.
      if (before !== undefined && after !== undefined && before[link.column] === after[link.column]) continue;
      const [old, now] = [this.elementsOf(link, before), this.elementsOf(link, after)];
      const note = (target: string, amount: number): void => {
        // ovsdb-server does not count a strong reference of a row to itself.
        if (link.isStrong && target === uuid) return;
        this.#references?.get(link)?.add(target, amount);
        report(link, target, amount);
      };
      // A change keeps the order of the elements that stay, so these are passed in pairs.
      let next = 0;
      for (let at = 0; at < old.length; at++) {
        if (at % TURN_ITEMS === TURN_ITEMS - 1) yield undefined;
        const target = targetOf(link, old[at]);
        if (next < now.length && target === targetOf(link, now[next])) next++;
        else note(target, -1);
      }
      for (; next < now.length; next++) {
        if (next % TURN_ITEMS === TURN_ITEMS - 1) yield undefined;
        note(targetOf(link, now[next]), 1);
      }
    }
  }

  /** Returns the atoms of a set, or the pairs of a map. */
  elementsOf({ column }: Link, row: JsonObject | undefined): readonly Json[] {
    if (row === undefined) return [];
    const codec = this.rows.codec.codec(column);
    const value = row[column] ?? (codec?.column.type.min === 0 ? undefined : codec?.encode(codec.defaultValue));
    if (!Array.isArray(value)) return [];
    return value[0] === "uuid" ? [value] : Array.isArray(value[1]) ? value[1] : [];
  }

  *eachRow(
    visit: (uuid: string, row: JsonObject) => Generator<undefined, void> | undefined,
  ): Generator<undefined, void> {
    yield* this.rows.settle();
    let cost = 0;
    for (const [uuid, bytes] of this.rows.entries()) {
      const work = visit(uuid, yield* this.rows.parseInSlices(uuid, bytes));
      if (work !== undefined) yield* work;
      cost += bytes.length + KEY_BYTES;
      if (cost < SLICE_BYTES) continue;
      cost = 0;
      yield undefined;
    }
  }

  /** Returns the memory to the budget. */
  drop(): void {
    this.#keys?.drop();
    for (const tally of this.#references?.values() ?? []) tally.drop();
  }
}

/** Returns the uuid that an element of {@link TableCounts.elementsOf} refers to. */
export function targetOf({ place }: Link, element: Json | undefined): string {
  if (!Array.isArray(element)) return "";
  // An atom is ["uuid", "…"], and a pair has two atoms. The key of a pair may be the text "uuid".
  const atom = place === "value" ? element[1] : Array.isArray(element[0]) ? element[0] : element;
  return Array.isArray(atom) ? String(atom[1]).toLowerCase() : "";
}
