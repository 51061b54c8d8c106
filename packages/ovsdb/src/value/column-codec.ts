/**
 * Makes the codec of a column. Its functions are chosen once, so that decoding a row does not check the column type
 * again.
 */

import { OutOfLimitsError } from "../error/local.ts";
import { defaultAtom } from "./atom.ts";
import { type AtomDecoder, atomDecoder, type ElementsDecoder, elementsDecoder } from "./atom-decoder.ts";
import { type AtomEncoder, atomEncoder, type Place, refuse, show } from "./atom-encoder.ts";
import { ProtocolError, ValueError } from "../error/index.ts";
import { isJsonObject, type Json } from "../wire/json.ts";
import { type ColumnSchema, type ColumnType, columnKind } from "../schema/schema.ts";
import { EMPTY_MAP, EMPTY_SET, MAP_MARK_KEY, ValueMap, ValueSet, valueSetOf } from "./collections.ts";
import { toggleElements, togglePairs } from "./difference.ts";
import type { AtomValue, ColumnCodec, IntegerPolicy, Value } from "./value.ts";

type Set_ = ReadonlySet<AtomValue>;
type Map_ = ReadonlyMap<AtomValue, AtomValue>;
type Codec = Omit<ColumnCodec, "column" | "policy">;

/** Makes the codec of a column. `table` is only for messages. */
export function columnCodec(table: string, column: ColumnSchema, policy: IntegerPolicy): ColumnCodec {
  const place: Place = { table, column: column.name };
  const { type } = column;
  const decodeKey = atomDecoder(place, type.key, policy);
  const encode = valueEncoder(place, type);
  return { column, policy, ...codecOfKind(place, type, decodeKey, encode, policy) };
}

function codecOfKind(
  place: Place,
  type: ColumnType,
  decodeKey: AtomDecoder,
  encode: (value: unknown) => Json,
  policy: IntegerPolicy,
): Codec {
  const defaultKey = policy === "bigint" && type.key.type === "integer" ? 0n : defaultAtom(type.key.type);
  switch (columnKind(type)) {
    case "scalar": {
      const decode = (json: Json): Value =>
        decodeKey(Array.isArray(json) && json[0] === "set" ? only(place, json, 1) : json);
      return { defaultValue: defaultKey, decode, encode, applyDiff: (_old, diff) => decode(diff), equal: Object.is };
    }
    case "optional": {
      const decode = (json: Json): Value => {
        if (!Array.isArray(json) || json[0] !== "set") return decodeKey(json);
        const element = only(place, json, 0);
        return element === undefined ? undefined : decodeKey(element);
      };
      return { defaultValue: undefined, decode, encode, applyDiff: (_old, diff) => decode(diff), equal: Object.is };
    }
    case "set": {
      const elements = elementsDecoder(decodeKey);
      const defaultValue = type.min === 0 ? EMPTY_SET : valueSetOf([defaultKey]);
      const decode = (json: Json): Set_ => decodeSet(place, type, json, decodeKey, elements);
      const applyDiff = (old: Value, diff: Json): Value =>
        sized(place, type, toggleElements(old as Set_, decode(diff)));
      return { defaultValue, decode, encode, applyDiff, equal: (a, b) => equalSets(a as Set_, b as Set_) };
    }
    case "map": {
      const base = type.value as ColumnType["key"];
      const decodeValue = atomDecoder(place, base, policy);
      const defaultInner = policy === "bigint" && base.type === "integer" ? 0n : defaultAtom(base.type);
      const defaultValue =
        type.min === 0 ? EMPTY_MAP : new ValueMap<AtomValue, AtomValue>().put(defaultKey, defaultInner);
      const decode = (json: Json): Map_ => decodeMap(place, type, json, decodeKey, decodeValue);
      const applyDiff = (old: Value, diff: Json): Value =>
        type.max === 1 ? decode(diff) : sized(place, type, togglePairs(old as Map_, decode(diff)));
      return { defaultValue, decode, encode, applyDiff, equal: (a, b) => equalMaps(a as Map_, b as Map_) };
    }
  }
}

// ---- from the wire -------------------------------------------------------------------------------------------------

function bad(place: Place, json: Json, expected: string): never {
  const text = JSON.stringify(json, (_name, value) => (typeof value === "bigint" ? value.toString() : value));
  throw new ProtocolError(`${place.table}.${place.column}: found ${show(text)} where ${expected} was expected`, place);
}

/** The one element of `["set", [element]]`; undefined if there is none and `min` is 0. */
function only(place: Place, json: readonly Json[], min: 0 | 1): Json {
  const inner = json[1];
  if (json.length !== 2 || !Array.isArray(inner) || inner.length > 1 || inner.length < min)
    bad(place, json, min === 1 ? "one value" : "at most one value");
  return inner[0] as Json;
}

function decodeSet(
  place: Place,
  type: ColumnType,
  json: Json,
  decodeKey: AtomDecoder,
  elements: ElementsDecoder,
): Set_ {
  if (!Array.isArray(json) || json[0] !== "set") return new ValueSet<AtomValue>().put(decodeKey(json));
  const inner = json[1];
  if (json.length !== 2 || !Array.isArray(inner)) bad(place, json, '["set", [value, …]]');
  if (inner.length === 0) return EMPTY_SET;
  const set = elements(inner);
  if (set.size !== inner.length && !mayRepeat(type)) bad(place, json, "a set without duplicates");
  return set;
}

function decodeMap(place: Place, type: ColumnType, json: Json, decodeKey: AtomDecoder, decodeValue: AtomDecoder): Map_ {
  const inner = Array.isArray(json) && json.length === 2 && json[0] === "map" ? json[1] : undefined;
  if (!Array.isArray(inner)) bad(place, json, '["map", [[key, value], …]]');
  if (inner.length === 0) return EMPTY_MAP;
  const map = new ValueMap<AtomValue, AtomValue>();
  for (let index = 0; index < inner.length; index++) {
    const pair = inner[index] as Json;
    if (!Array.isArray(pair) || pair.length !== 2) bad(place, json, "[key, value]");
    map.put(decodeKey(pair[0] as Json), decodeValue(pair[1] as Json));
  }
  if (map.size !== inner.length && !mayRepeat(type)) bad(place, json, "a map without duplicate keys");
  return map;
}

/** The server prints reals with 15 digits, so two different ones can look equal. Here they are one element. */
function mayRepeat(type: ColumnType): boolean {
  return type.key.type === "real";
}

// ---- differences ---------------------------------------------------------------------------------------------------

function sized(place: Place, type: ColumnType, collection: Set_ | Map_): Set_ | Map_ {
  const { size } = collection;
  if (size < type.min || size > type.max) {
    throw new ProtocolError(
      `${place.table}.${place.column}: an update from the server leaves an element count of ${size}, but the column allows ${type.min} to ${type.max}`,
      place,
    );
  }
  return collection;
}

function equalSets(a: Set_, b: Set_): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const element of a) if (!b.has(element)) return false;
  return true;
}

function equalMaps(a: Map_, b: Map_): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [key, value] of a) if (b.get(key) !== value) return false;
  return true;
}

// ---- to the wire ---------------------------------------------------------------------------------------------------

/** Checks a whole value against a column type and writes it; see {@link ColumnCodec.encode}. */
export function valueEncoder(place: Place, type: ColumnType): (value: unknown) => Json {
  const encodeKey = atomEncoder(place, type.key);
  switch (columnKind(type)) {
    case "scalar":
      return (value) => {
        if (value === undefined)
          refuse(place, value, "clears only optional columns", "give a value, or leave the column out");
        return encodeKey(value);
      };
    case "optional":
      return (value) => (value === undefined ? ["set", []] : encodeKey(value));
    case "set":
      return (value) => encodeSet(place, type, encodeKey, value);
    case "map": {
      const encodeValue = atomEncoder(place, type.value as ColumnType["key"]);
      return (value) => encodeMap(place, type, encodeKey, encodeValue, value);
    }
  }
}

function encodeSet(place: Place, type: ColumnType, encodeKey: AtomEncoder, value: unknown): Json {
  if (!(value instanceof Set) && !Array.isArray(value)) {
    const example = typeof value === "object" ? `, as in [...row.${place.column}, element]` : "";
    refuse(place, value, "is not a set", `give a Set or an array${example}; an empty one clears the column`);
  }
  const seen = new Set<unknown>();
  const atoms: Json[] = [];
  for (const element of value as Iterable<unknown>) {
    rejectMark(place, element);
    const atom = encodeKey(element);
    const identity = identityOf(atom);
    if (seen.has(identity)) refuse(place, element, "is in the set twice", "give each element once");
    seen.add(identity);
    atoms.push(atom);
  }
  checkSize(place, type, atoms.length);
  return atoms.length === 1 ? (atoms[0] as Json) : ["set", atoms];
}

function encodeMap(
  place: Place,
  type: ColumnType,
  encodeKey: AtomEncoder,
  encodeValue: AtomEncoder,
  value: unknown,
): Json {
  const entries = mapEntries(place, type, value);
  const seen = new Set<unknown>();
  const pairs: Json[] = [];
  for (const [key, inner] of entries) {
    rejectMark(place, key);
    const atom = encodeKey(key);
    const identity = identityOf(atom);
    if (seen.has(identity)) refuse(place, key, "is a key of the map twice", "give each key once");
    seen.add(identity);
    pairs.push([atom, encodeValue(inner)]);
  }
  checkSize(place, type, pairs.length);
  return ["map", pairs];
}

function identityOf(atom: Json): unknown {
  if (!Array.isArray(atom)) return atom;
  return atom[0] === "named-uuid" ? `@${atom[1]}` : atom[1];
}

function mapEntries(place: Place, type: ColumnType, value: unknown): Iterable<[unknown, unknown]> {
  if (value instanceof Map) {
    // A program's own subclass may have fields.
    if (value.constructor === Map)
      for (const name in value)
        if (name !== MAP_MARK_KEY && Object.hasOwn(value, name))
          throw usedAsObject(place, `${show(name)} was assigned as a property of the Map, which adds no entry`);
    return value;
  }
  if (type.key.type === "string" && isJsonObject(value) && isPlain(value)) return Object.entries(value);
  const remedy = type.key.type === "string" ? "give a Map or a plain object" : "give a Map";
  return refuse(place, value, "is not a map", `${remedy}; an empty one clears the column`);
}

function rejectMark(place: Place, key: unknown): void {
  if (key === MAP_MARK_KEY)
    throw usedAsObject(
      place,
      "an object spread, Object.assign, Object.keys and Object.entries omit the entries of a Map",
    );
}

function usedAsObject({ table, column }: Place, problem: string): ValueError {
  const forms = `new Map(row.${column}).set(key, value), or { ...Object.fromEntries(row.${column}), key: value }`;
  return new ValueError(table, column, `${problem}; write ${forms}`);
}

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || prototype === Object.prototype || Object.getPrototypeOf(prototype) === null;
}

function checkSize(place: Place, type: ColumnType, size: number): void {
  const fail = (reason: string): never => {
    throw new OutOfLimitsError(place.table, place.column, `${size} elements are ${reason}`);
  };
  if (size < type.min) fail(`too few; the column holds at least ${type.min}`);
  if (size > type.max) fail(`too many; the column holds at most ${type.max}`);
}
