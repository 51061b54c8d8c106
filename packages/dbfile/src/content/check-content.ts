/** Checks that rows are what their schema asks for: types, ranges, sizes, references, indexes (RFC 7047 §3.2). */
import { type ColumnCodec, type Json, type JsonObject, OvsdbError, type Value } from "@ovnha/client/core";
import { Budget } from "../budget.ts";
import { DbFileError } from "../error.ts";
import { KeyCounts } from "../replay/key-counts.ts";
import type { DatabaseContent } from "../rows/database-content.ts";
import { isLong, mayRepeat, repeated, SLICE_ELEMENTS, type Slice, slicesOf } from "../rows/long-values.ts";
import type { TableRows } from "../rows/table-rows.ts";
import type { DeferredElements } from "../scan/slices.ts";
import { type ColumnReference, columnReferences, indexKey, referredUuids } from "./column-values.ts";
import { tooLongForIndex } from "./content-rules.ts";
import { RepeatFilter } from "./repeat-filter.ts";

export type ContentFault = {
  /**
   * `VALUE`: a value is not of its column's type, or out of its range. `REFERENCE`: a strong or required reference to a
   * missing row; ovsdb-server refuses the transaction. `WEAK_REFERENCE`: a weak one, which it clears. `INDEX`: two rows with the same index.
   * `ROWS`: more rows than the schema allows. `UNREFERENCED`: a row that ovsdb-server deletes, because nothing refers to it.
   */
  readonly code: "VALUE" | "REFERENCE" | "WEAK_REFERENCE" | "INDEX" | "ROWS" | "UNREFERENCED";
  readonly message: string;
  readonly table: string;
  readonly uuid?: string | undefined;
  readonly column?: string | undefined;
};

type Step = ContentFault | undefined;

/** Yields every fault, and undefined often, so that the caller can let other work run. */
export function* checkContent(content: DatabaseContent): Generator<Step, void> {
  const referred = new Map([...content.tables.keys()].map((name) => [name, new KeyCounts("uuid", new Budget())]));
  for (const table of content.tables.values()) yield* new TableCheck(content, table, referred).run();
  for (const table of content.tables.values()) {
    if (table.schema.isRoot) continue;
    for (const uuid of table.uuids()) {
      yield undefined;
      if (referred.get(table.name)?.get(uuid) === 1) continue;
      const message = `${table.name} ${uuid}: no row refers to it, and the table is not a root table`;
      yield { code: "UNREFERENCED", message, table: table.name, uuid };
    }
  }
}

type Index = { readonly columns: readonly string[]; readonly repeats: RepeatFilter };

class TableCheck {
  readonly #content: DatabaseContent;
  readonly #table: TableRows;
  readonly #referred: ReadonlyMap<string, KeyCounts>;
  readonly #references: readonly ColumnReference[];
  readonly #indexes: readonly Index[];
  /** Of the row that is being checked. */
  readonly #deferred: DeferredElements = { after: SLICE_ELEMENTS, slices: new Map() };

  constructor(content: DatabaseContent, table: TableRows, referred: ReadonlyMap<string, KeyCounts>) {
    this.#content = content;
    this.#table = table;
    this.#referred = referred;
    this.#references = [...table.schema.columns.values()].flatMap(columnReferences);
    this.#indexes = table.schema.indexes.map((columns) => ({ columns, repeats: new RepeatFilter() }));
  }

  *run(): Generator<Step, void> {
    const { name, size, schema } = this.#table;
    if (size > schema.maxRows) {
      const message = `${name} has ${size} rows, but the schema allows at most ${schema.maxRows}`;
      yield { code: "ROWS", message, table: name };
    }
    for (const [uuid, bytes] of this.#table.entries()) {
      yield undefined;
      try {
        yield* this.#checkRow(uuid, yield* this.#table.parseInSlices(uuid, bytes, this.#deferred));
      } catch (error) {
        if (!(error instanceof DbFileError)) throw error;
        yield this.#fault("VALUE", uuid, error.message);
      }
      if (this.#deferred.slices.size > 0) this.#deferred.slices.clear();
    }
    for (const index of this.#indexes) if (index.repeats.needsSecondPass) yield* this.#checkIndex(index);
  }

  #fault(code: ContentFault["code"], uuid: string, message: string, column?: string): ContentFault {
    return { code, message, table: this.#table.name, uuid, column };
  }

  *#checkRow(uuid: string, json: JsonObject): Generator<Step, void> {
    const short: Record<string, Json> = {};
    const long: (readonly [ColumnCodec, Json])[] = [];
    for (const [name, value] of Object.entries(json)) {
      const codec = isLong(value) ? this.#table.codec.codec(name) : undefined;
      if (codec === undefined) short[name] = value;
      else long.push([codec, value]);
    }
    const row = this.#table.decode(uuid, short);
    // A missing column has its default, which may be out of the column's own range: servers accept it.
    for (const name in short) yield* this.#checkRange(uuid, name, row[name]);
    for (const reference of this.#references) {
      const value = row[reference.column];
      const isFatal = reference.isStrong || (!isLong(json[reference.column]) && this.#wouldBeEmptied(reference, value));
      yield* this.#checkReference(uuid, reference, value, isFatal);
    }
    for (const [codec, value] of long) yield* this.#checkLong(uuid, codec, value);
    for (const index of this.#indexes) {
      const tooLong = long.find(([{ column }]) => index.columns.includes(column.name))?.[0].column.name;
      if (tooLong !== undefined) yield this.#fault("INDEX", uuid, tooLongForIndex(tooLong).message, tooLong);
      else index.repeats.note(this.#keyOf(row, index));
    }
  }

  *#checkLong(uuid: string, codec: ColumnCodec, json: Json): Generator<Step, void> {
    if (!isLong(json)) return;
    const { name, type } = codec.column;
    const repeats = new RepeatFilter();
    const [kind, first] = json;
    const parts = [() => first, ...(this.#deferred.slices.get(first) ?? [])];
    let count = 0;
    function* slices(): Generator<Slice, void> {
      count = 0;
      for (const parse of parts) {
        const part = parse();
        count += part.length;
        yield* slicesOf(codec, [kind, part]);
      }
    }
    try {
      for (const { value } of slices()) {
        yield undefined;
        if (!mayRepeat(codec)) for (const key of keysOf(value)) repeats.note(String(key));
        yield* this.#checkRange(uuid, name, value);
        for (const reference of this.#references)
          if (reference.column === name) yield* this.#checkReference(uuid, reference, value);
      }
      for (const { value } of repeats.needsSecondPass ? slices() : []) {
        yield undefined;
        for (const key of keysOf(value)) if (repeats.confirm(String(key), uuid) !== undefined) throw repeated(codec);
      }
    } catch (error) {
      if (!(error instanceof DbFileError || error instanceof OvsdbError)) throw error;
      yield this.#fault("VALUE", uuid, `row ${uuid} of table ${this.#table.name} ${error.message}`, name);
      return;
    }
    if (count <= type.max) return;
    const message = `${this.#table.name} ${uuid}: ${name} has ${count} elements, but the schema allows at most ${type.max}`;
    yield this.#fault("VALUE", uuid, message, name);
  }

  *#checkRange(uuid: string, column: string, value: Value): Generator<Step, void> {
    try {
      this.#table.codec.codec(column)?.encode(value);
    } catch (error) {
      if (!(error instanceof OvsdbError)) throw error;
      yield this.#fault("VALUE", uuid, `${this.#table.name} ${uuid}: ${error.message}`, column);
    }
  }

  /** Returns true if a column that must not be empty refers only to missing rows. */
  #wouldBeEmptied({ column, place, target }: ColumnReference, value: Value): boolean {
    if (this.#table.schema.columns.get(column)?.type.min === 0) return false;
    return ![...referredUuids(value, place)].some((to) => this.#content.tables.get(target)?.has(to));
  }

  *#checkReference(
    uuid: string,
    reference: ColumnReference,
    value: Value,
    isFatal: boolean = reference.isStrong,
  ): Generator<Step, void> {
    const { column, place, target, isStrong } = reference;
    for (const to of referredUuids(value, place)) {
      if (this.#content.tables.get(target)?.has(to) === true) {
        // A reference of a row to itself does not keep the row. ovsdb-server compares only the UUIDs.
        const referred = isStrong && to !== uuid ? this.#referred.get(target) : undefined;
        if (referred?.get(to) === 0) referred.add(to, 1);
        continue;
      }
      const message = `${this.#table.name} ${uuid}: ${column} refers to ${target} ${to}, which does not exist`;
      yield this.#fault(isFatal ? "REFERENCE" : "WEAK_REFERENCE", uuid, message, column);
    }
  }

  #keyOf(row: { readonly [column: string]: Value }, { columns }: Index): string {
    return indexKey(this.#table.schema.columns, columns, (name) => row[name]);
  }

  /** The second pass over the rows. It leaves out those whose faults the first one has reported. */
  *#checkIndex(index: Index): Generator<Step, void> {
    const { columns, repeats } = index;
    for (const [uuid, bytes] of this.#table.entries()) {
      yield undefined;
      try {
        const json = yield* this.#table.parseInSlices(uuid, bytes, { after: SLICE_ELEMENTS, slices: new Map() });
        if (columns.some((name) => isLong(json[name]))) continue;
        const short = Object.fromEntries(Object.entries(json).filter(([, value]) => !isLong(value)));
        const other = repeats.confirm(this.#keyOf(this.#table.decode(uuid, short), index), uuid);
        if (other !== undefined)
          yield this.#fault(
            "INDEX",
            uuid,
            `${this.#table.name} ${uuid} and ${other} have the same ${columns.join(", ")}, which must be unique`,
          );
      } catch (error) {
        if (!(error instanceof DbFileError)) throw error;
      }
    }
  }
}

/** Returns the elements of a decoded set, or the keys of a map. */
function keysOf(value: Value): Iterable<unknown> {
  return (value as ReadonlySet<unknown>).keys();
}
