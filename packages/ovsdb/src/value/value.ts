/**
 * Column values as plain JavaScript, and the codec that turns the wire form into them and back.
 *
 * | column type | value |
 * |---|---|
 * | scalar | `number`, `bigint`, `boolean`, `string` (a uuid is a string) |
 * | optional (min 0, max 1) | the same, or `undefined` |
 * | set | `ReadonlySet` |
 * | map | `ReadonlyMap` |
 *
 * A real keeps 15 significant digits on its way out of ovsdb-server (it prints `%.15g`), although it holds all 17 in memory:
 * a value such as 0.1 + 0.2 that was written may not compare equal with what is read back, so do not `wait` for one.
 *
 * `JSON.stringify` writes a set as an array and a map as an object. The methods that would change either throw.
 *
 * An integer is a number or a bigint by the column's {@link IntegerPolicy}; never rounded. The wire writes a set of one as
 * its bare element, so only the schema says what a value is (RFC 7047 §5.1).
 */
import type { Json } from "../wire/json.ts";
import type { ColumnSchema } from "../schema/schema.ts";

export type AtomValue = number | bigint | boolean | string;
export type Value = AtomValue | undefined | ReadonlySet<AtomValue> | ReadonlyMap<AtomValue, AtomValue>;

/**
 * What an integer column gives: `checked` a number, and an `IntegerRangeError` beyond ±(2^53-1); `bigint` always
 * a bigint; `auto` a number while that is exact, else a bigint. Writing accepts both under every policy. A replica
 * treats `checked` as `auto`, because one large value must not end the whole replica.
 */
export type IntegerPolicy = "checked" | "bigint" | "auto";

export interface ColumnCodec {
  readonly column: ColumnSchema;
  readonly policy: IntegerPolicy;
  /** What the column holds when an insert does not mention it. */
  readonly defaultValue: Value;
  /** @throws ProtocolError if the wire value is not of the column's type; IntegerRangeError by policy. */
  decode(json: Json): Value;
  /**
   * Checks a value against the schema and writes it. Sets are given as a set or an array, maps as a map or, with string
   * keys, a plain object; `undefined` clears an optional column. A `NamedUuid` can be used instead of the uuid of a row
   * that the transaction inserts.
   *
   * @throws ValueError naming table, column, value, reason and remedy.
   */
  encode(value: unknown): Json;
  /**
   * Applies the difference of a `modify` (update2, update3) or of a file record: a set takes what is in exactly one of
   * the two; a map loses the pairs that it already has, and gets the others; whatever holds at most one element is
   * replaced.
   *
   * @throws ProtocolError if the result has too few or too many elements.
   */
  applyDiff(old: Value, diff: Json): Value;
  /** Same content; the order inside sets and maps does not matter. */
  equal(a: Value, b: Value): boolean;
}
