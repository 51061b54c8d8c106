/** Parses and decodes the rows of one table, and applies differences to them. Its errors name the row. */
import {
  type AnyRow,
  type ColumnCodec,
  type Json,
  type JsonObject,
  OvsdbError,
  RowCodec,
  type TableSchema,
  type Value,
} from "@ovnha/client/core";
import { DbFileError } from "../error.ts";
import { type DeferredElements, parseInSlices } from "../scan/slices.ts";
import { isJsonObject, parseRow } from "../scan/text.ts";
import { diffInSlices } from "./elements.ts";
import { decodeInSlices, isLong } from "./long-values.ts";
import type { InColumn } from "./open-row.ts";

export class RowReader {
  readonly schema: TableSchema;
  readonly codec: RowCodec;

  constructor(schema: TableSchema) {
    this.schema = schema;
    this.codec = new RowCodec(schema, [...schema.columns.keys()], () => "auto");
  }

  get name(): string {
    return this.schema.name;
  }

  /** Returns the new values of the columns that a change names. Yields between slices of long values. */
  *newValues(uuid: string, old: JsonObject, change: Json, isDiff: boolean): Generator<undefined, JsonObject> {
    if (!isJsonObject(change)) throw this.error(uuid, "is neither an object nor null");
    if (!isDiff) return change;
    const values: Record<string, Json> = {};
    const inColumn = this.inColumn(uuid);
    for (const [name, diff] of Object.entries(change))
      values[name] = yield* inColumn(name, (codec) => diffInSlices(codec, old[name], diff));
    return values;
  }

  protected inColumn(uuid: string): InColumn {
    return (name, work) => this.#workOn(uuid, name, work);
  }

  *#workOn<Result>(
    uuid: string,
    name: string,
    work: (codec: ColumnCodec) => Generator<undefined, Result>,
  ): Generator<undefined, Result> {
    const codec = this.codec.codec(name);
    if (codec === undefined) throw this.error(uuid, `has no column ${JSON.stringify(name)}`);
    try {
      return yield* work(codec);
    } catch (cause) {
      throw this.#wrapped(uuid, cause, `column ${name}: `);
    }
  }

  /** Parses the JSON of a row of any length. Yields between slices. */
  *parseInSlices(uuid: string, bytes: Uint8Array, deferred?: DeferredElements): Generator<undefined, JsonObject> {
    try {
      return (yield* parseInSlices(bytes, undefined, undefined, deferred)) as JsonObject;
    } catch (cause) {
      throw this.#wrapped(uuid, cause);
    }
  }

  /** Decodes a row as {@link decode} does. Yields between slices of long values. */
  *decodeInSlices(uuid: string, json: JsonObject): Generator<undefined, AnyRow> {
    const [short, long]: [Record<string, Json>, Record<string, Value>] = [{}, {}];
    for (const [name, value] of Object.entries(json)) {
      const codec = isLong(value) ? this.codec.codec(name) : undefined;
      try {
        if (codec === undefined) short[name] = value;
        else long[name] = yield* decodeInSlices(codec, value);
      } catch (cause) {
        throw this.#wrapped(uuid, cause);
      }
    }
    return { ...this.decode(uuid, short), ...long };
  }

  protected decodeBytes(uuid: string, bytes: Uint8Array): AnyRow {
    return this.decode(uuid, this.parse(uuid, bytes));
  }

  protected parse(uuid: string, bytes: Uint8Array): JsonObject {
    try {
      return parseRow(bytes) as JsonObject;
    } catch (cause) {
      throw this.#wrapped(uuid, cause);
    }
  }

  /** Decodes the JSON of a row. @throws DbFileError `BAD_TRANSACTION` for an unknown column, or a value of another type. */
  decode(uuid: string, json: JsonObject): AnyRow {
    return this.#withColumns(uuid, json, () => this.codec.decodeFull(uuid, json));
  }

  /** Applies a difference to a decoded row, as a client does. @throws DbFileError as {@link decode} does. */
  modified(uuid: string, row: AnyRow, diff: JsonObject): AnyRow {
    return this.#withColumns(uuid, diff, () => {
      const after = this.codec.applyModify(row, diff);
      // Only the encoder checks ranges and lengths. Of a value without a size limit, the changed elements are enough.
      for (const [name, json] of Object.entries(diff)) {
        const codec = this.codec.codec(name) as ColumnCodec;
        const { min, max } = codec.column.type;
        codec.encode(min === 0 && max === Number.POSITIVE_INFINITY ? codec.decode(json) : after[name]);
      }
      return after;
    });
  }

  #withColumns(uuid: string, json: JsonObject, decode: () => AnyRow): AnyRow {
    for (const name in json)
      if (!this.schema.columns.has(name)) throw this.error(uuid, `has no column ${JSON.stringify(name)}`);
    try {
      return decode();
    } catch (cause) {
      throw this.#wrapped(uuid, cause);
    }
  }

  /** The same error with the row's name, if it is about a value. */
  #wrapped(uuid: string, cause: unknown, before = ""): unknown {
    if (cause instanceof OvsdbError) return this.error(uuid, `${before}${cause.message}`, cause);
    if (!(cause instanceof DbFileError)) return cause;
    const { code } = cause;
    const what = `row ${uuid} of table ${this.name} ${before}${cause.message}`;
    return new DbFileError(code === "BAD_RECORD" ? "BAD_TRANSACTION" : code, what, { cause });
  }

  protected error(uuid: string, what: string, cause?: unknown): DbFileError {
    return new DbFileError("BAD_TRANSACTION", `row ${uuid} of table ${this.name} ${what}`, { cause });
  }
}
