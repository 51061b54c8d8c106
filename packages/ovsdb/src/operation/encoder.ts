/**
 * The operations of RFC 7047 §5.2 on the wire. Every argument is checked against the schema, so what comes out is what
 * ovsdb-server accepts; each method throws a {@link ValueError} that names table, column and reason.
 */

import { OutOfLimitsError } from "../error/local.ts";
import { defaultAtom } from "../value/atom.ts";
import { columnOf, encodeCondition } from "./condition.ts";
import { satisfies } from "../value/atom-encoder.ts";
import { columnCodec, valueEncoder } from "../value/column-codec.ts";
import { ProtocolError, ValueError } from "../error/index.ts";
import { isJsonObject, type Json, type JsonObject } from "../wire/json.ts";
import { encodeMutation, encodeMutations } from "./mutation.ts";
import {
  type ColumnKind,
  type ColumnSchema,
  columnKind,
  type DatabaseSchema,
  isId,
  type TableSchema,
} from "../schema/schema.ts";
import { checkScope } from "../value/scope.ts";
import { isUuid, type Uuid, ZERO_UUID } from "../value/uuid.ts";
import type { IntegerPolicy } from "../value/value.ts";
import { type Row, RowCodec } from "../value/row-codec.ts";

/** One operation, ready to be sent. */
export type Operation = JsonObject & { readonly op: OperationName; readonly table?: string };
export type OperationName =
  "insert" | "select" | "update" | "mutate" | "delete" | "wait" | "commit" | "abort" | "comment" | "assert";

type Encoders = ReadonlyMap<string, (value: unknown) => Json>;

/** Writes operations for one database. Also the pieces that a transaction builder puts together itself. */
export class OperationEncoder {
  readonly schema: DatabaseSchema;
  readonly #policy: (table: string, column: string) => IntegerPolicy;
  readonly #encoders = new Map<string, Encoders>();
  readonly #required = new Map<string, readonly string[]>();
  readonly #decoders = new Map<string, RowCodec>();
  readonly #ours: (() => DatabaseSchema | undefined) | undefined;

  /**
   * `policy` decides how integers of select results are given; without one they are "checked". `ours` gives the schema
   * of the program, which can have columns that the server lacks.
   */
  constructor(
    schema: DatabaseSchema,
    policy: (table: string, column: string) => IntegerPolicy = () => "checked",
    ours?: () => DatabaseSchema | undefined,
  ) {
    this.#ours = ours;
    this.schema = schema;
    this.#policy = policy;
  }

  // ---- whole operations --------------------------------------------------------------------------------------------

  /**
   * §5.2.1. `uuid` (or the row's `_uuid`) chooses the row's uuid, from 2.13 on; `uuidName` lets other operations refer
   * to it.
   */
  insert(
    table: string,
    row: object,
    options: { readonly uuid?: Uuid | undefined; readonly uuidName?: string | undefined } = {},
  ): Operation {
    const uuid = options.uuid ?? (row as { readonly _uuid?: unknown })._uuid;
    checkScope(uuid, table, "_uuid");
    if (uuid !== undefined && !isUuid(uuid))
      throw new ValueError(table, "_uuid", `${JSON.stringify(uuid)} is not a UUID; give 36 characters`);
    if (options.uuidName !== undefined && !isId(options.uuidName)) {
      throw new ValueError(
        table,
        undefined,
        `uuid-name ${JSON.stringify(options.uuidName)} is not a valid identifier; use a letter or _, then letters, digits and _`,
      );
    }
    const operation: Operation & Record<string, Json> = { op: "insert", table };
    if (uuid !== undefined) operation["uuid"] = uuid as string;
    if (options.uuidName !== undefined) operation["uuid-name"] = options.uuidName;
    operation["row"] = this.insertRow(table, row);
    return operation;
  }

  /**
   * §5.2.2. Without `columns` the server sends all; `sort` is an extension of ovsdb-server. Equal rows come only once.
   */
  select(
    table: string,
    options: {
      readonly where: unknown;
      readonly columns?: readonly string[] | undefined;
      readonly sort?: readonly string[] | undefined;
    },
  ): Operation {
    return {
      op: "select",
      table,
      where: this.where(table, options.where),
      ...(options.columns === undefined ? {} : { columns: this.columns(table, options.columns) }),
      ...(options.sort === undefined ? {} : { sort: this.columns(table, options.sort) }),
    };
  }

  /** §5.2.3 */
  update(table: string, options: { readonly where: unknown; readonly row: object }): Operation {
    return { op: "update", table, where: this.where(table, options.where), row: this.updateRow(table, options.row) };
  }

  /** §5.2.4 */
  mutate(table: string, options: { readonly where: unknown; readonly mutations: readonly unknown[] }): Operation {
    return {
      op: "mutate",
      table,
      where: this.where(table, options.where),
      mutations: encodeMutations(this.table(table), options.mutations),
    };
  }

  /** §5.2.5 */
  delete(table: string, options: { readonly where: unknown }): Operation {
    return { op: "delete", table, where: this.where(table, options.where) };
  }

  /**
   * §5.2.6. `timeout` is in milliseconds and has no default here, because without it the server waits without a limit.
   * With 0, the transaction fails immediately if the rows differ. Without `columns`, those of the first row are
   * compared.
   */
  wait(
    table: string,
    options: {
      readonly where: unknown;
      readonly columns?: readonly string[] | undefined;
      readonly until: "==" | "!=";
      readonly rows: readonly object[];
      readonly timeout: number;
    },
  ): Operation {
    const { timeout, until, rows } = options;
    if (!Number.isSafeInteger(timeout) || timeout < 0) {
      throw new ValueError(
        table,
        undefined,
        `the wait timeout must be a non-negative integer in milliseconds, not ${timeout}`,
      );
    }
    if (until !== "==" && until !== "!=")
      throw new ValueError(table, undefined, `until must be "==" or "!=", not ${JSON.stringify(until)}`);
    return {
      op: "wait",
      table,
      timeout,
      where: this.where(table, options.where),
      columns: this.columns(table, options.columns ?? Object.keys(rows[0] ?? {})),
      until,
      rows: rows.map((row) => this.compareRow(table, row)),
    };
  }

  /** §5.2.7. With `durable` the reply waits for the disk; a cluster always does. */
  commit(durable: boolean): Operation {
    return { op: "commit", durable };
  }

  /** §5.2.8: the transaction fails with `AbortedError`. */
  abort(): Operation {
    return { op: "abort" };
  }

  /** §5.2.9: goes into the log of the database, beside the transaction. */
  comment(text: string): Operation {
    return {
      op: "comment",
      comment: valueEncoder({ table: undefined, column: "comment" }, { key: { type: "string" }, min: 1, max: 1 })(text),
    };
  }

  /** §5.2.10: the transaction fails with `NotOwnerError` unless this session holds the lock. */
  assert(lock: string): Operation {
    if (!isId(lock))
      throw new ValueError(
        undefined,
        undefined,
        `lock name ${JSON.stringify(lock)} is not a valid identifier; use a letter or _, then letters, digits and _`,
      );
    return { op: "assert", lock };
  }

  // ---- pieces ------------------------------------------------------------------------------------------------------

  /** @throws ValueError if the database has no such table. */
  table(name: string): TableSchema {
    const table = this.schema.tables.get(name);
    if (table === undefined)
      throw new ValueError(
        name,
        undefined,
        `is not a table of ${this.schema.name}; it has ${[...this.schema.tables.keys()].join(", ")}`,
      );
    return table;
  }

  /** The `row` of an insert. A column whose default the server would refuse must be given. `_uuid` is passed over. */
  insertRow(table: string, row: object): JsonObject {
    const json = this.#row(table, row, "insert");
    for (const column of this.#requiredColumns(this.table(table))) {
      if (json[column] === undefined)
        throw new OutOfLimitsError(table, column, "must be given: its default value is not allowed in this column");
    }
    return json;
  }

  /** The `row` of an update. Immutable columns are refused. */
  updateRow(table: string, row: object): JsonObject {
    return this.#row(table, row, "update");
  }

  /** A row to compare with in a wait; `_uuid` and `_version` may be there. */
  compareRow(table: string, row: object): JsonObject {
    return this.#row(table, row, "compare");
  }

  /** See `encodeCondition`. */
  where(table: string, where: unknown): Json[] {
    return encodeCondition(this.table(table), where);
  }

  mutation(table: string, column: string, mutator: string, value: unknown): Json {
    return encodeMutation(this.table(table), column, mutator, value);
  }

  /** Checked, distinct column names; all columns of the table if none are given. */
  columns(table: string, columns: readonly string[] | undefined): string[] {
    const schema = this.table(table);
    if (columns === undefined) return [...schema.columns.keys()];
    const names = columns.map((name) => columnOf(schema, name).name);
    if (new Set(names).size < names.length)
      throw new ValueError(table, undefined, `names a column twice: ${names.join(", ")}`);
    return names;
  }

  /**
   * Whether only the program's schema has this column, and the value is its default. A replica of an older server shows
   * that value, so writing it changes nothing.
   *
   * @throws ValueError if the server lacks the column and the value is another one.
   */
  isAbsentDefault(table: string, name: string, value: unknown): boolean {
    if (this.table(table).columns.has(name)) return false;
    const column = this.#ours?.()?.tables.get(table)?.columns.get(name);
    if (column === undefined) return false;
    const codec = columnCodec(table, column, this.#policy(table, name));
    if (value === undefined || value === codec.defaultValue) return true;
    if (codec.equal(codec.decode(codec.encode(value)), codec.defaultValue)) return true;
    const version = this.schema.version === undefined ? "" : ` ${this.schema.version}`;
    throw new ValueError(
      table,
      name,
      `is not a column of this table in the server's schema${version}; leave it at its default, or upgrade the database`,
    );
  }

  /** The columns that only the program's schema has, each with its default value, as a replica shows them. */
  absentDefaults(table: string): Record<string, unknown> {
    const { columns } = this.table(table);
    const absent = [...(this.#ours?.()?.tables.get(table)?.columns.values() ?? [])].filter(
      ({ name }) => !columns.has(name),
    );
    const defaultOf = (column: ColumnSchema): unknown =>
      columnCodec(table, column, this.#policy(table, column.name)).defaultValue;
    return Object.fromEntries(absent.map((column) => [column.name, defaultOf(column)]));
  }

  isRoot(table: string): boolean {
    return this.table(table).isRoot;
  }

  columnKind(table: string, column: string): ColumnKind {
    return columnKind(columnOf(this.table(table), column).type);
  }

  /** A row as an insert without columns makes it. Its `_uuid` is all zero. */
  defaultRow(table: string): Row {
    return this.#decoder(table).decodeFull(ZERO_UUID, {});
  }

  /** A row of a select result as plain values: just the columns that are there. */
  decodeRow(table: string, row: JsonObject): Row {
    const codec = this.#decoder(table);
    if (!isJsonObject(row)) throw new ProtocolError(`the server sent a row of ${table} that is not an object`);
    const values: Record<string, unknown> = {};
    for (const [name, json] of Object.entries(row)) {
      if (name !== "_uuid") values[name] = codec.codec(name)?.decode(json);
      else if (Array.isArray(json) && isUuid(json[1])) values[name] = json[1] as Uuid;
      else throw new ProtocolError(`the server sent a row of ${table} whose _uuid is not a UUID`);
    }
    return values as Row;
  }

  #decoder(table: string): RowCodec {
    let codec = this.#decoders.get(table);
    if (codec === undefined) {
      const schema = this.table(table);
      codec = new RowCodec(schema, ["_version", ...schema.columns.keys()], (column) => this.#policy(table, column));
      this.#decoders.set(table, codec);
    }
    return codec;
  }

  #row(table: string, row: object, use: "insert" | "update" | "compare"): JsonObject {
    const schema = this.table(table);
    const encoders = this.#encodersOf(schema);
    const json: Record<string, Json> = {};
    for (const name of Object.keys(row)) {
      if (name === "_uuid" && use === "insert") continue;
      const value = (row as Record<string, unknown>)[name];
      const encode = encoders.get(name);
      if (encode === undefined && use !== "compare" && this.isAbsentDefault(table, name, value)) continue;
      const column = columnOf(schema, name);
      if (use !== "compare") checkWritable(schema, column, use);
      json[name] = (encode as (value: unknown) => Json)(value);
    }
    return json;
  }

  #encodersOf(table: TableSchema): Encoders {
    let encoders = this.#encoders.get(table.name);
    if (encoders === undefined) {
      const columns = ["_uuid", "_version", ...table.columns.keys()].map((name) => columnOf(table, name));
      encoders = new Map(
        columns.map((column) => [column.name, valueEncoder({ table: table.name, column: column.name }, column.type)]),
      );
      this.#encoders.set(table.name, encoders);
    }
    return encoders;
  }

  #requiredColumns(table: TableSchema): readonly string[] {
    let required = this.#required.get(table.name);
    if (required === undefined) {
      const ours = this.#ours?.()?.tables.get(table.name)?.columns;
      // The program means the empty set, but a server that needs one element would store a default element instead.
      const cannotBeEmpty = ({ name, type }: ColumnSchema): boolean =>
        type.min === 1 && type.max > 1 && ours?.get(name)?.type.min === 0;
      required = [...table.columns.values()]
        .filter((column) => !defaultIsAllowed(column) || cannotBeEmpty(column))
        .map((column) => column.name);
      this.#required.set(table.name, required);
    }
    return required;
  }
}

function checkWritable(table: TableSchema, column: ColumnSchema, use: "insert" | "update"): void {
  if (column.name === "_uuid" || column.name === "_version")
    throw new ValueError(table.name, column.name, "is read-only, because the server sets it; leave it out");
  if (use === "update" && !column.mutable)
    throw new ValueError(table.name, column.name, "is immutable and can only be set on insert; leave it out");
}

/** The server checks the defaults of columns that an insert leaves out, and no row has the zero uuid to refer to. */
function defaultIsAllowed(column: ColumnSchema): boolean {
  const { key, value, min } = column.type;
  if (min === 0) return true;
  const allowed = (base: typeof key): boolean => base.refTable === undefined && satisfies(base, defaultAtom(base.type));
  return allowed(key) && (value === undefined || allowed(value));
}
