/** One table: its columns by position, its rows, its indexes, and the rows that refer to it weakly. */
import { type BaseType, type ColumnType, type Datum, findColumn, type TableSchema } from "@ovnha/client/core";
import { defaultDatum, isScalar } from "../value/datum.ts";
import { Row, UUID, VERSION } from "./row.ts";

export interface Column {
  readonly name: string;
  readonly position: number;
  readonly type: ColumnType;
  readonly isMutable: boolean;
  /** Whether it is in the log. */
  readonly isPersistent: boolean;
}

/** A column whose keys or values refer to rows. */
export interface Reference {
  readonly column: Column;
  readonly part: "keys" | "values";
  readonly table: Table;
}

/** What a transaction does to one row. */
export interface Change {
  readonly table: Table;
  readonly uuid: string;
  /** The row before the transaction; undefined: it was inserted. */
  readonly before: Row | undefined;
  /** The row after it; undefined: it was deleted. */
  after: Row | undefined;
  /** Strong references from other rows, as far as they are counted. */
  references: number;
  /** Positions of the columns that changed; all of them if the row is new or gone. */
  changed: ReadonlySet<number> | "all";
}

export interface TableIndex {
  readonly columns: readonly Column[];
  readonly rows: Map<string, Row>;
}

export class Table {
  readonly schema: TableSchema;
  readonly columns: readonly Column[];
  /** The columns that are in the log. */
  readonly stored: readonly Column[];
  /** The columns of the schema that cannot be empty. */
  readonly required: readonly Column[];
  readonly byName: ReadonlyMap<string, Column>;
  readonly rows: Map<string, Row> = new Map();
  readonly indexes: readonly TableIndex[];
  /** Filled in by the database, which knows all tables. */
  readonly references: Readonly<Record<"strong" | "weak", Reference[]>> = { strong: [], weak: [] };
  /** By the uuid of a row here: rows elsewhere that refer to it weakly. */
  readonly weakReferrers: Map<string, Map<Table, Set<string>>> = new Map();
  /** What the transaction under way does to this table, by uuid. */
  changes: Map<string, Change> | undefined;
  readonly #defaults: readonly Datum[];

  constructor(schema: TableSchema) {
    this.schema = schema;
    const names = ["_uuid", "_version", ...schema.columns.keys()];
    this.columns = names.map((name, position) => {
      const { type, mutable, ephemeral } = findColumn(schema, name) as NonNullable<ReturnType<typeof findColumn>>;
      return { name, position, type, isMutable: mutable, isPersistent: !ephemeral };
    });
    this.stored = this.columns.filter(({ position, isPersistent }) => isPersistent && position !== UUID);
    this.required = this.columns.filter(({ position, type }) => position > VERSION && type.min > 0);
    this.#defaults = this.columns.map(({ type }) => defaultDatum(type));
    this.byName = new Map(this.columns.map((column) => [column.name, column]));
    this.indexes = schema.indexes.map((columns) => ({
      columns: columns.map((name) => this.byName.get(name) as Column),
      rows: new Map(),
    }));
  }

  /** A row in which each column has its default value. */
  newRow(uuid: string): Row {
    return new Row(uuid, this.#defaults.slice(), 0);
  }
}

/** The parts of a column's type that may refer to rows. */
export function partsOf({ key, value }: ColumnType): readonly (readonly ["keys" | "values", BaseType])[] {
  return value === undefined
    ? [["keys", key]]
    : [
        ["keys", key],
        ["values", value],
      ];
}

/** Indexed values as one text: equal exactly if all columns are equal. */
export function indexKey({ columns }: Pick<TableIndex, "columns">, row: Pick<Row, "fields">): string {
  if (columns.length === 1) {
    // A single name is its own key: it takes no more memory, and its hash is known.
    const { position, type } = columns[0] as Column;
    if (isScalar(type)) return String((row.fields[position] as Datum).keys[0]);
  }
  let text = "";
  for (const { position } of columns) {
    const { keys, values } = row.fields[position] as Datum;
    text += `${keys.length};`;
    for (const atom of keys) text += atomKey(atom);
    if (values !== undefined) for (const atom of values) text += atomKey(atom);
  }
  return text;
}

function atomKey(atom: unknown): string {
  const text = String(atom);
  return `${text.length}:${text}`;
}
