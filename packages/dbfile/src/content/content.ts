/** The content of a new file: a schema, and one transaction that inserts the rows. */
import {
  type ColumnSchema,
  type ColumnCodec,
  columnCodec,
  type DatabaseSchema,
  formatSchema,
  isUuid,
  type Json,
  type JsonObject,
  OvsdbError,
  parseJsonExact,
  parseSchema,
  stringifyJson,
  type TableSchema,
} from "@ovnha/client/core";
import { addAll, isLong, mayRepeat, repeated, slicesOf, valuePieces } from "../rows/long-values.ts";
import { type Atom, ShardedMap } from "../rows/sharded-map.ts";
import { ContentRules, type LeftOut } from "./content-rules.ts";
import { DbFileError } from "../error.ts";
import { transactionEnd } from "../record/annotations.ts";

/** One row. A missing column gets its default. */
export type FileRow = {
  readonly table: string;
  /** The row keeps this UUID. */
  readonly uuid: string;
  /** Values in the notation of RFC 7047 §5.1, such as `["set",[1,2]]`; `_uuid` and `_version` are ignored. */
  readonly columns: JsonObject;
};

/** Rows, grouped by table. */
export type RowSource = Iterable<FileRow> | AsyncIterable<FileRow>;

export type Content = {
  /** The schema as JSON, or parsed. */
  readonly schema: DatabaseSchema | Json;
  readonly rows?: RowSource | undefined;
  /** The comment of the transaction. */
  readonly comment?: string | undefined;
  /** The date of the transaction in milliseconds since 1970, which is rounded down. Default: now. */
  readonly dateMs?: number | undefined;
  readonly check?: ContentCheck | undefined;
};

/** Copies the rows from another file, with their UUIDs. */
export type FromFile = {
  /** A standalone or clustered file. */
  readonly source: string;
  /**
   * Also reads the entries behind the commit index. They may be acknowledged writes: a follower learns of a commit late, and
   * a crash may have lost the last commit index. Default: true.
   */
  readonly includeUncommitted?: boolean | undefined;
  /** The comment of the transaction. Default: `created from NAME`. */
  readonly comment?: string | undefined;
  /** The date of the transaction in milliseconds since 1970, which is rounded down. Default: now. */
  readonly dateMs?: number | undefined;
};

/**
 * How the rows are checked together, besides the type of each value. `server` (default) refuses what would make ovsdb-server
 * start without any row: a strong reference to a missing row, and two rows with the same index. Rows that ovsdb-server would
 * remove are counted. `strict` refuses those too. `none` checks nothing and needs no memory; use it for rows that come from
 * one read of a database.
 */
export type ContentCheck = "server" | "strict" | "none";

/** @throws DbFileError `BAD_SCHEMA` */
export function readSchema(schema: DatabaseSchema | Json): DatabaseSchema {
  try {
    return withValidEnums(isParsed(schema) ? schema : parseSchema(schema));
  } catch (cause) {
    if (!(cause instanceof OvsdbError)) throw cause;
    throw new DbFileError("BAD_SCHEMA", `the schema is not valid: ${cause.message}`, { cause });
  }
}

/** ovsdb-server refuses a schema that allows a string which no column can have. @throws DbFileError `BAD_SCHEMA` */
function withValidEnums(schema: DatabaseSchema): DatabaseSchema {
  for (const table of schema.tables.values())
    for (const { name, type } of table.columns.values()) {
      const allowed = [...(type.key.enum ?? []), ...(type.value?.enum ?? [])];
      if (!allowed.some((atom) => typeof atom === "string" && /\p{Surrogate}/u.test(atom))) continue;
      const what = `column ${name} of table ${table.name} allows a string with half a surrogate pair`;
      throw new DbFileError("BAD_SCHEMA", `the schema is not valid: ${what}`);
    }
  return schema;
}

function isParsed(schema: DatabaseSchema | Json): schema is DatabaseSchema {
  return typeof schema === "object" && schema !== null && (schema as DatabaseSchema).tables instanceof Map;
}

/** Returns the schema without ephemeral columns, which a cluster cannot have (ovsdb(7), "Clustered Database"). */
export function withoutEphemeral(schema: DatabaseSchema): DatabaseSchema {
  const tables = [...schema.tables].map(([name, table]): [string, TableSchema] => {
    const columns = [...table.columns].map(([column, of]): [string, ColumnSchema] => [
      column,
      { ...of, ephemeral: false },
    ]);
    return [name, { ...table, columns: new Map(columns) }];
  });
  return { ...schema, tables: new Map(tables) };
}

/** Returns the JSON of a new file's schema. @throws DbFileError `BAD_SCHEMA` if ovsdb-server cannot parse it */
export function schemaText(schema: DatabaseSchema): string {
  const text = stringifyJson(formatSchema(schema));
  try {
    parseJsonExact(text);
  } catch (cause) {
    throw new DbFileError("BAD_SCHEMA", `the schema is not valid: ${(cause as Error).message}`, { cause });
  }
  return text;
}

/** The number of rows in each table. */
export class RowCounts extends Map<string, number> {
  /** What ovsdb-server will remove; undefined if the rows were not checked. */
  leftOut: LeftOut | undefined;
}

export type Annotations = { readonly comment: string | undefined; readonly dateMs: number };

/**
 * Yields the text of the transaction that inserts all rows. Values and the number of rows are checked against the schema.
 * Columns with their default value and ephemeral columns are left out, as ovsdb-server does. `counts` receives the number of
 * rows.
 * @throws DbFileError `BAD_TRANSACTION` naming row and column.
 */
export async function* transactionText(
  schema: DatabaseSchema,
  rows: RowSource,
  { comment, dateMs }: Annotations,
  counts: RowCounts,
  check: ContentCheck = "server",
): AsyncGenerator<string> {
  const end = transactionEnd({ comment, dateMs });
  const rules = check === "none" ? undefined : new ContentRules(schema);
  let table: TableWriter | undefined;
  let open = "{";
  // The uuids of a source in memory can be kept in memory too; a stream may have too many.
  const seen = rules === undefined && Symbol.iterator in rows ? new Set<string>() : undefined;
  for await (const row of rows) {
    if (table?.name !== row.table) {
      if (table !== undefined) yield "}";
      if (counts.has(row.table))
        throw new DbFileError("ARGUMENT", `the rows of table ${row.table} are not together; group rows by table`);
      table = new TableWriter(schema, row.table, rules);
      yield `${open}${JSON.stringify(row.table)}:{`;
      open = ",";
    }
    const written = counts.get(row.table) ?? 0;
    // Two tables can have a row with the same uuid.
    const key = `${row.table} ${row.uuid.toLowerCase()}`;
    if (seen?.has(key) === true)
      throw new DbFileError("BAD_TRANSACTION", `row ${row.uuid} of table ${row.table} appears twice`);
    seen?.add(key);
    if (written >= table.maxRows)
      throw new DbFileError(
        "BAD_TRANSACTION",
        `row ${row.uuid} exceeds the schema's row limit of ${table.maxRows} for table ${row.table}`,
      );
    for (const piece of table.pieces(row, written === 0 ? "" : ",")) yield piece;
    counts.set(row.table, written + 1);
  }
  if (table !== undefined) yield "}";
  if (rules !== undefined) {
    const work = rules.finish();
    let step = work.next();
    for (; step.done !== true; step = work.next()) yield "";
    counts.leftOut = step.value;
  }
  const [example] = counts.leftOut?.examples ?? [];
  if (check === "strict" && example !== undefined)
    throw new DbFileError("BAD_TRANSACTION", `${example}; ovsdb-server would remove it`);
  yield `${open}${end}`;
}

class TableWriter {
  readonly name: string;
  readonly maxRows: number;
  readonly #codecs: ReadonlyMap<string, ColumnCodec>;
  readonly #rules: ContentRules | undefined;
  /** The decoded values of the current row. */
  readonly #values = new Map<string, unknown>();

  constructor(schema: DatabaseSchema, name: string, rules: ContentRules | undefined) {
    this.#rules = rules;
    const table = schema.tables.get(name);
    if (table === undefined) throw new DbFileError("BAD_TRANSACTION", `${schema.name} has no table ${name}`);
    this.name = name;
    this.maxRows = table.maxRows ?? Number.POSITIVE_INFINITY;
    const codecs = [...table.columns.values()].map(
      (column) => [column.name, columnCodec(name, column, "auto")] as const,
    );
    this.#codecs = new Map(codecs);
  }

  /** The text `"uuid":{…}`, behind a separator. A long value comes in many pieces. */
  *pieces(row: FileRow, separator: string): Generator<string, void> {
    if (!isUuid(row.uuid))
      throw new DbFileError("BAD_TRANSACTION", `table ${this.name}: ${JSON.stringify(row.uuid)} is not a valid UUID`);
    const uuid = row.uuid.toLowerCase();
    const long: [ColumnCodec, Json][] = [];
    let text = `${separator}"${uuid}":{`;
    let comma = "";
    this.#values.clear();
    for (const [name, value] of Object.entries(row.columns)) {
      if (name === "_uuid" || name === "_version") continue;
      const codec = this.#codecs.get(name);
      if (codec === undefined) throw this.#error(row, name, "is not a column of the table");
      if (codec.column.ephemeral) continue;
      const isShort = !isLong(value);
      if (isShort && this.#isDefault(codec, row, value)) continue;
      text += `${comma}${JSON.stringify(name)}:`;
      comma = ",";
      if (isShort) text += stringifyJson(value);
      else {
        long.push([codec, value]);
        yield text;
        yield* valuePieces(value);
        text = "";
      }
    }
    this.#rules?.take(this.name, uuid, (column) =>
      this.#values.has(column) ? this.#values.get(column) : this.#codecs.get(column)?.defaultValue,
    );
    for (const [codec, value] of long) yield* this.#checkLong(codec, row, value);
    yield `${text}}`;
  }

  /** Yields empty pieces, so that other work can run between two slices. */
  *#checkLong(codec: ColumnCodec, row: FileRow, value: Json): Generator<"", void> {
    const { name } = codec.column;
    if (!isLong(value)) return;
    try {
      const seen = new ShardedMap<true, Atom>();
      for (const slice of slicesOf(codec, value)) {
        if (addAll(seen, slice.value) < slice.elements.length && !mayRepeat(codec)) throw repeated(codec);
        this.#rules?.refer(this.name, row.uuid.toLowerCase(), name, slice.value);
        yield "";
      }
    } catch (cause) {
      if (!(cause instanceof OvsdbError || cause instanceof DbFileError)) throw cause;
      throw this.#error(row, name, cause.message, cause);
    }
  }

  #isDefault(codec: ColumnCodec, row: FileRow, value: Json): boolean {
    try {
      const decoded = codec.decode(value);
      if (this.#rules !== undefined) this.#values.set(codec.column.name, decoded);
      if (codec.equal(decoded, codec.defaultValue)) return true;
      // Decoding checks only the type. Encoding checks ranges, lengths and characters.
      codec.encode(decoded);
      return false;
    } catch (cause) {
      if (!(cause instanceof OvsdbError)) throw cause;
      throw this.#error(row, codec.column.name, cause.message, cause);
    }
  }

  #error(row: FileRow, column: string, what: string, cause?: unknown): DbFileError {
    return new DbFileError("BAD_TRANSACTION", `row ${row.uuid} of table ${this.name}, column ${column}: ${what}`, {
      cause,
    });
  }
}
