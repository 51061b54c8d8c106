/** Checks the rows of one table: their UUIDs, columns and indexes. */
import type { TableSchema } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import { ColumnReader, type Shared } from "./column-reader.ts";
import { Fingerprint } from "./fingerprint.ts";
import { KeyMarks } from "./key-marks.ts";
import type { TableKeys } from "./table-keys.ts";

const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

type Column = {
  readonly reader: ColumnReader;
  /** The last attempt that has read this column. */
  attempt: number;
  /** The column that came next the last time. Most rows of a table have the same order. */
  next: Column | undefined;
};

type Index = { readonly columns: readonly Column[]; readonly seen: KeyMarks };

export class RowReader {
  readonly #shared: Shared;
  readonly #budget: Budget;
  readonly #keys: TableKeys;
  readonly #columns: readonly Column[];
  readonly #required: readonly Column[];
  readonly #indexes: readonly Index[];
  readonly #begin: Pick<Column, "next"> = { next: undefined };
  readonly #fingerprint = new Fingerprint();
  readonly #indexKey = new Uint32Array(2);
  #attempt = 0;

  constructor(schema: TableSchema, shared: Shared, budget: Budget) {
    const indexed = new Set(schema.indexes.flat());
    const columns = new Map<string, Column>();
    for (const [name, column] of schema.columns)
      columns.set(name, { reader: new ColumnReader(column, indexed.has(name), shared), attempt: 0, next: undefined });
    this.#shared = shared;
    this.#budget = budget;
    this.#keys = shared.tables.get(schema.name) as TableKeys;
    this.#columns = [...columns.values()];
    this.#required = this.#columns.filter(({ reader }) => reader.isRequired);
    this.#indexes = schema.indexes.map((names) => ({
      columns: names.flatMap((name) => columns.get(name) ?? []),
      seen: new KeyMarks(2, budget),
    }));
  }

  /** Passes `"uuid":{…}`, if its columns are valid. It may be called again for the same row. */
  read(): boolean {
    const { cursor } = this.#shared;
    if (!this.#open()) return false;
    const attempt = this.#attempt;
    let before = this.#begin;
    while (!cursor.skip(CLOSE_OBJECT)) {
      if (before !== this.#begin && !cursor.skip(COMMA)) return false;
      let column = before.next;
      if (column === undefined || !cursor.skipAll(column.reader.label))
        column = this.#columns.find(({ reader }) => cursor.skipAll(reader.label));
      if (column === undefined || column.attempt === attempt || !column.reader.read()) return false;
      column.attempt = attempt;
      before.next = column;
      before = column;
    }
    return this.#hasRequired();
  }

  /** Passes a row as {@link read} does, also one that is longer than the window. Yields whenever it moves the window. */
  *readInSteps(): Generator<undefined, boolean> {
    const { cursor } = this.#shared;
    if (!this.#open()) return false;
    for (let isFirst = true; !cursor.skip(CLOSE_OBJECT); isFirst = false) {
      if (!isFirst && !cursor.skip(COMMA)) return false;
      const column = this.#columns.find(({ reader }) => cursor.skipAll(reader.label));
      if (column === undefined || column.attempt === this.#attempt) return false;
      if (!(yield* column.reader.readInSteps(this.#budget))) return false;
      column.attempt = this.#attempt;
      yield undefined;
      cursor.moveTo(cursor.offset);
    }
    return this.#hasRequired();
  }

  /** Begins an attempt, and passes `"uuid":{`. */
  #open(): boolean {
    const { cursor, atoms, rowUuid } = this.#shared;
    this.#attempt++;
    if (!atoms.readUuid() || !cursor.skip(COLON) || !cursor.skip(OPEN_OBJECT)) return false;
    for (let word = 0; word < 4; word++) rowUuid[word] = atoms.uuid[word] as number;
    return true;
  }

  #hasRequired(): boolean {
    for (const column of this.#required) if (column.attempt !== this.#attempt) return false;
    return true;
  }

  /** Adds the row that was read. Returns false if another row has its UUID, or may have the same values in an index. */
  add(): boolean {
    const fingerprint = this.#fingerprint;
    for (const { columns, seen } of this.#indexes) {
      fingerprint.clear();
      for (const { reader, attempt } of columns) {
        if (attempt !== this.#attempt) reader.fingerprint.clear();
        fingerprint.append(reader.fingerprint);
      }
      this.#indexKey[0] = fingerprint.high;
      this.#indexKey[1] = fingerprint.low;
      if (seen.mark(this.#indexKey, 1) !== 0) return false;
    }
    return this.#keys.add(this.#shared.rowUuid);
  }
}
