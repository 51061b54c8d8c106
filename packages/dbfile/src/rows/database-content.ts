/** All rows of a database at one moment. */
import { type DatabaseSchema, type Json, type JsonObject, OvsdbError } from "@ovnha/client/core";
import { Budget } from "../budget.ts";
import { readSchema } from "../content/content.ts";
import { DbFileError } from "../error.ts";
import type { TransactionPlace } from "../record/file-record.ts";
import type { Readable, Window } from "../scan/window.ts";
import { FileBytes } from "./file-bytes.ts";
import { scanRows } from "./row-scanner.ts";
import { type RowBefore, TableRows, wordsText } from "./table-rows.ts";
import { readUuidText } from "./uuid-bytes.ts";

export class DatabaseContent {
  readonly schema: DatabaseSchema;
  /** The schema as the file has it. */
  readonly schemaJson: Json;
  /** Every table of the schema, in its order. */
  readonly tables: ReadonlyMap<string, TableRows>;
  readonly #budget: Budget;

  /** With `source`, the rows that {@link apply} inserts stay in that file. @throws DbFileError `BAD_SCHEMA` */
  constructor(schemaJson: Json, budget: Budget = new Budget(), source?: Readable) {
    const file = source === undefined ? undefined : new FileBytes(source);
    this.#budget = budget;
    this.schemaJson = schemaJson;
    this.schema = readSchema(schemaJson);
    this.tables = new Map([...this.schema.tables].map(([name, table]) => [name, new TableRows(table, budget, file)]));
  }

  /** The number of rows in all tables. */
  get size(): number {
    let size = 0;
    for (const table of this.tables.values()) size += table.size;
    return size;
  }

  /** Returns the number of rows in each table that has any. */
  counts(): Record<string, number> {
    return Object.fromEntries(
      [...this.tables].filter(([, table]) => table.size > 0).map(([name, { size }]) => [name, size]),
    );
  }

  /**
   * Applies a transaction of a file. Yields now and then. `onRow` is called for each row that changes.
   *
   * @throws DbFileError `BAD_TRANSACTION`; the content is then between two states.
   */
  *apply(
    transaction: TransactionPlace,
    window: Window,
    onRow?: (table: TableRows, uuid: string, before: RowBefore) => void,
  ): Generator<undefined, void> {
    if (transaction.fault !== undefined)
      throw new DbFileError("BAD_TRANSACTION", transaction.fault, { offset: transaction.span.start });
    for (const { name, span } of transaction.tables) {
      const table = this.tables.get(name);
      if (table === undefined)
        throw new DbFileError("BAD_TRANSACTION", `the schema has no table ${JSON.stringify(name)}`, {
          offset: span.start,
        });
      table.begin();
      yield* scanRows(window, name, span, {
        expect: (rows) => table.reserve(rows),
        take: (uuid, row, isOwned, offset) => {
          const onChange = onRow && ((before: RowBefore): void => onRow(table, wordsText(uuid), before));
          return table.apply(uuid, row, transaction.isDiff, isOwned, offset, onChange);
        },
      });
    }
  }

  /** Ends a run of transactions, so that reading the rows takes no long step, and no more memory than their bytes. */
  *close(): Generator<undefined, void> {
    for (const table of this.tables.values()) yield* table.close();
  }

  /**
   * Returns the content under another schema, converted as ovsdb-server does: removed tables and columns are dropped, values
   * are read again as JSON, and new columns get their default.
   *
   * @throws DbFileError `BAD_TRANSACTION` for a value that does not fit its new type.
   */
  *convert(schemaJson: Json): Generator<undefined, DatabaseContent> {
    yield* this.close();
    const converted = new DatabaseContent(schemaJson, this.#budget);
    const uuid = new Uint32Array(4);
    for (const [name, target] of converted.tables) {
      const source = this.tables.get(name);
      if (source === undefined) continue;
      yield* target.reserve(source.size);
      for (const [text, bytes] of source.entries()) {
        yield undefined;
        readUuidText(text, uuid);
        const row = yield* source.parseInSlices(text, bytes);
        yield* target.put(uuid, convertRow(text, row, source, target));
      }
    }
    return converted;
  }
}

/** One row under another schema of its table; see {@link DatabaseContent.convert}. */
export function convertRow(uuid: string, row: JsonObject, source: TableRows, target: TableRows): JsonObject {
  const columns: Record<string, Json> = {};
  for (const [name, column] of target.schema.columns) {
    const before = source.schema.columns.get(name);
    if (before === undefined) continue;
    const value = row[name];
    if (value !== undefined && sameType(before, column)) columns[name] = value;
    else if (!sameType(before, column)) columns[name] = convertValue(uuid, name, value, source, target);
  }
  return columns;
}

function convertValue(uuid: string, name: string, value: Json | undefined, source: TableRows, target: TableRows): Json {
  const from = source.codec.codec(name);
  const to = target.codec.codec(name);
  if (from === undefined || to === undefined) throw new DbFileError("NOT_FOUND", `no column ${name}`);
  try {
    return to.encode(to.decode(from.encode(value === undefined ? from.defaultValue : from.decode(value))));
  } catch (cause) {
    if (!(cause instanceof OvsdbError)) throw cause;
    const what = `row ${uuid} of table ${target.name}, column ${name} does not fit its new type: ${cause.message}`;
    throw new DbFileError("BAD_TRANSACTION", what, { cause });
  }
}

function sameType(a: { readonly type: unknown }, b: { readonly type: unknown }): boolean {
  return describeType(a.type) === describeType(b.type);
}

function describeType(type: unknown): string {
  return JSON.stringify(type, (_name, value) => {
    if (typeof value === "bigint") return value.toString();
    return value === Number.POSITIVE_INFINITY ? "unlimited" : value;
  });
}
