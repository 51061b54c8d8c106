/**
 * Rules for all rows together (RFC 7047 §3.2): strong references, indexes, and rows that must be referred to. If the only
 * transaction of a file breaks one of the first two, ovsdb-server starts without a message and without any row.
 */
import type { ColumnSchema, DatabaseSchema } from "@ovnha/client/core";
import { type ColumnReference, columnReferences, type ColumnValue, indexKey, referredUuids } from "./column-values.ts";
import { DbFileError } from "../error.ts";
import { ShardedMap } from "../rows/sharded-map.ts";

/** What ovsdb-server removes when it reads the file. */
export type LeftOut = {
  /** The number of rows in non-root tables that no row refers to. Rows that only these refer to are not counted. */
  readonly rows: number;
  /** The number of missing rows with weak references to them. */
  readonly weakReferences: number;
  /** Sentences about the first few, with table, row and column. */
  readonly examples: readonly string[];
};

const EXAMPLES_MAX = 10;
/** Rows and references that are checked between two yields. */
const TURN_ROWS = 4096;

type Referrer = { readonly table: string; readonly uuid: string; readonly column: string };

type Index = { readonly columns: readonly string[]; readonly seen: ShardedMap<string> };

type Table = {
  readonly name: string;
  readonly isRoot: boolean;
  readonly columns: ReadonlyMap<string, ColumnSchema>;
  readonly references: readonly ColumnReference[];
  readonly indexes: readonly Index[];
  readonly uuids: ShardedMap<true>;
  /** The first reference to each row, by the uuid of that row. */
  readonly strong: ShardedMap<Referrer>;
  readonly fatalWeak: ShardedMap<Referrer>;
  readonly weak: ShardedMap<Referrer>;
};

/** Checks rows one after the other. Memory: about 100 bytes for each row, index and reference. */
export class ContentRules {
  readonly #tables: ReadonlyMap<string, Table>;

  constructor(schema: DatabaseSchema) {
    this.#tables = new Map(
      [...schema.tables].map(([name, { isRoot, columns, indexes }]) => [
        name,
        {
          name,
          isRoot,
          columns,
          references: [...columns.values()].flatMap(columnReferences),
          indexes: indexes.map((of) => ({ columns: of, seen: new ShardedMap<string>() })),
          uuids: new ShardedMap<true>(),
          strong: new ShardedMap<Referrer>(),
          fatalWeak: new ShardedMap<Referrer>(),
          weak: new ShardedMap<Referrer>(),
        },
      ]),
    );
  }

  /**
   * Checks a row. `columnOf` returns the value of a column, or its default.
   *
   * @throws DbFileError `BAD_TRANSACTION` if the row appears twice, or another row has the same index.
   */
  take(tableName: string, uuid: string, columnOf: (column: string) => ColumnValue): void {
    const table = this.#table(tableName);
    if (table.uuids.has(uuid))
      throw new DbFileError("BAD_TRANSACTION", `row ${uuid} of table ${tableName} appears twice`);
    table.uuids.set(uuid, true);
    for (const { columns, seen } of table.indexes) {
      const key = indexKey(table.columns, columns, columnOf);
      const other = seen.get(key);
      if (other !== undefined)
        throw new DbFileError(
          "BAD_TRANSACTION",
          `row ${uuid} of table ${tableName}, column ${columns.join(", ")}: row ${other} has the same value, which violates a unique index`,
        );
      seen.set(key, uuid);
    }
    for (const reference of table.references) this.#refer(table, uuid, reference, columnOf(reference.column));
  }

  /**
   * Takes a slice of a long value, which {@link take} was not given. @throws DbFileError `LIMIT` if the column is in an
   * index.
   */
  refer(tableName: string, uuid: string, column: string, value: ColumnValue): void {
    const table = this.#table(tableName);
    if (table.indexes.some(({ columns }) => columns.includes(column))) throw tooLongForIndex(column);
    for (const reference of table.references)
      if (reference.column === column) this.#refer(table, uuid, reference, value);
  }

  #refer(
    from: Table,
    uuid: string,
    { column, place, target, isStrong, isFatal }: ColumnReference,
    value: ColumnValue,
  ): void {
    const into = this.#table(target);
    const list = isStrong ? into.strong : isFatal ? into.fatalWeak : into.weak;
    for (const to of referredUuids(value, place)) {
      // A reference of a row to itself does not keep the row.
      if (!list.has(to) && (to !== uuid || into !== from)) list.set(to, { table: from.name, uuid, column });
    }
  }

  /**
   * Checks the references after the last row. Yields now and then. @throws DbFileError `BAD_TRANSACTION` for a strong
   * reference to a missing row.
   */
  *finish(): Generator<undefined, LeftOut> {
    const examples: string[] = [];
    const addExample = (text: string): void => {
      if (examples.length < EXAMPLES_MAX) examples.push(text);
    };
    let [rows, weakReferences, count] = [0, 0, 0];
    for (const table of this.#tables.values()) {
      for (const list of [table.strong, table.fatalWeak])
        for (const [to, from] of list.entries()) {
          if (++count % TURN_ROWS === 0) yield undefined;
          if (!table.uuids.has(to)) throw new DbFileError("BAD_TRANSACTION", describeMissing(from, table.name, to));
        }
      for (const [to, from] of table.weak.entries()) {
        if (++count % TURN_ROWS === 0) yield undefined;
        if (table.uuids.has(to)) continue;
        weakReferences++;
        addExample(describeMissing(from, table.name, to));
      }
      if (table.isRoot) continue;
      for (const [uuid] of table.uuids.entries()) {
        if (++count % TURN_ROWS === 0) yield undefined;
        if (table.strong.has(uuid)) continue;
        rows++;
        addExample(`row ${uuid} of table ${table.name}: no row refers to it, and the table is not a root table`);
      }
    }
    return { rows, weakReferences, examples };
  }

  #table(name: string): Table {
    const table = this.#tables.get(name);
    if (table === undefined)
      throw new DbFileError("BAD_SCHEMA", `table ${name} does not exist, but another table refers to it`);
    return table;
  }
}

function describeMissing({ table, uuid, column }: Referrer, target: string, to: string): string {
  return `row ${uuid} of table ${table}, column ${column}: refers to row ${to} of table ${target}, which does not exist`;
}

export function tooLongForIndex(column: string): DbFileError {
  return new DbFileError("LIMIT", `column ${column} is part of an index and holds too many elements to be compared`);
}
