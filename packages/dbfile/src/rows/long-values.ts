/** Sets and maps with so many elements that they have to be read in several steps. */
import { type ColumnCodec, type Json, stringifyJson, type Value } from "@ovnha/client/core";
import { DbFileError } from "../error.ts";
import type { Atom, ShardedMap } from "./sharded-map.ts";

/** Elements that one step takes. */
export const SLICE_ELEMENTS = 4096;

/** The JSON of a set or map (RFC 7047 §5.1). */
type LongJson = readonly [kind: "set" | "map", elements: readonly Json[]];

/** Returns true for the JSON of a set or map that is too long for one step. */
export function isLong(json: Json | undefined): json is LongJson {
  if (!Array.isArray(json) || json.length !== 2 || (json[0] !== "set" && json[0] !== "map")) return false;
  return Array.isArray(json[1]) && json[1].length > SLICE_ELEMENTS;
}

/** Some elements of a long value, decoded and as JSON. */
export type Slice = { readonly value: Value; readonly elements: readonly Json[] };

/** Decodes a long value in slices. @throws OvsdbError for an element of another type. */
export function* slicesOf(codec: ColumnCodec, [kind, elements]: LongJson): Generator<Slice, void> {
  for (let at = 0; at < elements.length; at += SLICE_ELEMENTS) {
    const part = elements.slice(at, at + SLICE_ELEMENTS);
    const value = codec.decode([kind, part]) as ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>;
    if (value.size === part.length) yield { value: value as Value, elements: part };
    else if (mayRepeat(codec)) yield { value: value as Value, elements: elementsOf(kind, codec.encode(value))[1] };
    else throw repeated(codec);
  }
}

/**
 * Decodes a value of any length. Yields between slices.
 *
 * @throws OvsdbError as the codec does; DbFileError `BAD_TRANSACTION` for an element that is there twice.
 */
export function* decodeInSlices(codec: ColumnCodec, json: Json): Generator<undefined, Value> {
  if (!isLong(json)) return codec.decode(json);
  let whole: Set<unknown> | Map<unknown, unknown> | undefined;
  for (const { value } of slicesOf(codec, json)) {
    // The methods of a decoded value refuse changes. Nothing else has seen the first slice yet, so it can grow.
    if (whole === undefined) whole = value as unknown as Set<unknown>;
    else if (whole instanceof Map)
      for (const [key, inner] of value as ReadonlyMap<unknown, unknown>) Map.prototype.set.call(whole, key, inner);
    else for (const element of value as ReadonlySet<unknown>) Set.prototype.add.call(whole, element);
    yield undefined;
  }
  if (whole?.size !== json[1].length && !mayRepeat(codec)) throw repeated(codec);
  return whole as unknown as Value;
}

/** The server prints reals with 15 digits, so that two different ones can look equal. */
export function mayRepeat({ column }: ColumnCodec): boolean {
  return column.type.key.type === "real";
}

export function repeated({ column }: ColumnCodec): DbFileError {
  return new DbFileError("BAD_TRANSACTION", `column ${column.name} has a duplicate element`);
}

/** Keys and values of a slice. In a set, the value is the element. */
export function* pairsOf({ value, elements }: Slice): Generator<readonly [key: never, value: unknown, json: Json]> {
  let at = 0;
  if (value instanceof Map) for (const [key, inner] of value) yield [key as never, inner, elements[at++] as Json];
  else for (const element of value as ReadonlySet<unknown>) yield [element as never, element, elements[at++] as Json];
}

/** A set of one element is written as that element. */
export function elementsOf(kind: "set" | "map", json: Json): LongJson {
  const isCollection = Array.isArray(json) && json[0] === kind && Array.isArray(json[1]);
  return isCollection ? (json as unknown as LongJson) : [kind, [json]];
}

/** Returns true if two values of one column are equal. Values of different kinds are not. Yields now and then. */
export function* sameValue(codec: ColumnCodec, a: Value, b: Value): Generator<undefined, boolean> {
  const kindOf = (value: Value): string =>
    value instanceof Set ? "set" : value instanceof Map ? "map" : value === undefined ? "none" : "atom";
  if (a === b) return true;
  if (kindOf(a) !== kindOf(b)) return false;
  const isShort = !(a instanceof Set || a instanceof Map) || a.size <= SLICE_ELEMENTS;
  if (isShort || a.size !== (b as ReadonlySet<unknown>).size) return codec.equal(a, b);
  let count = 0;
  for (const key of a.keys()) {
    if (++count % SLICE_ELEMENTS === 0) yield undefined;
    const isSame =
      a instanceof Map ? a.get(key) === (b as Map<unknown, unknown>).get(key) : (b as Set<unknown>).has(key);
    if (!isSame) return false;
  }
  return true;
}

/** The text of a row in pieces, of which a long value has many. */
export function* rowPieces(row: { readonly [column: string]: Json }): Generator<string, void> {
  let text = "{";
  for (const [name, value] of Object.entries(row)) {
    text += `${text === "{" ? "" : ","}${JSON.stringify(name)}:`;
    if (isLong(value)) {
      for (const piece of valuePieces(value)) {
        yield text + piece;
        text = "";
      }
      continue;
    }
    text += stringifyJson(value);
  }
  yield `${text}}`;
}

/** The text of a long value in pieces. */
export function* valuePieces([kind, elements]: LongJson): Generator<string, void> {
  for (let at = 0; at < elements.length; at += SLICE_ELEMENTS) {
    const part = stringifyJson(elements.slice(at, at + SLICE_ELEMENTS)).slice(1, -1);
    yield `${at === 0 ? `["${kind}",[` : ","}${part}`;
  }
  yield "]]";
}

/** Adds the elements of a set, or the keys of a map. Returns how many are new. */
export function addAll(seen: ShardedMap<true, Atom>, value: Value): number {
  let added = 0;
  for (const key of (value as ReadonlySet<never>).keys()) {
    if (seen.has(key)) continue;
    seen.set(key, true);
    added++;
  }
  return added;
}
