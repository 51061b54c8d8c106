/** Evaluates the conditions and mutations that this client has encoded, on the values of its own rows. */
import type { Atom, BaseType, ColumnType, TableSchema } from "../schema/schema.ts";
import { columnOf } from "../operation/condition.ts";
import { canonicalInteger, encodeAtom } from "../value/atom.ts";
import { holdsStrings } from "../value/collections.ts";
import { isUuid, uuidOfRow } from "../value/uuid.ts";
import type { Value } from "../value/value.ts";
import type { Json } from "../wire/json.ts";
import { Datum } from "./datum.ts";
import { applyMutation, type ClauseFunction, type MutatorName, meetsClause } from "./evaluate.ts";

/** Returns a test of whether a row meets all clauses. */
export function matcherOf(
  table: TableSchema,
  clauses: readonly Json[],
): (row: Readonly<Record<string, Value>>) => boolean {
  const tests = clauses.map((clause) => {
    if (typeof clause === "boolean") return () => clause;
    const [column, name, json] = clause as readonly [string, ClauseFunction, Json];
    const { type } = columnOf(table, column);
    const argument = fromJson(json, type);
    return (row: Readonly<Record<string, Value>>) => valueMeets(row[column], type, name, argument);
  });
  return (row) => tests.every((test) => test(row));
}

function valueMeets(value: Value, type: ColumnType, name: ClauseFunction, argument: Datum): boolean {
  const canLookUp = (value instanceof Set || value instanceof Map) && holdsStrings(value);
  if (!canLookUp || (name !== "includes" && name !== "excludes"))
    return meetsClause(fromValue(value, type), name, argument);
  // This avoids sorting the whole value.
  const has = (key: Atom, at: number): boolean =>
    value instanceof Map ? value.get(key) === argument.values?.[at] : value.has(key);
  return name === "includes" ? argument.keys.every(has) : !argument.keys.some(has);
}

/** Returns whether the encoded value of a column meets a clause on that column. */
export function meetsEncoded(table: TableSchema, json: Json, clause: readonly [string, string, Json]): boolean {
  const { type } = columnOf(table, clause[0]);
  return meetsClause(fromJson(json, type), clause[1] as ClauseFunction, fromJson(clause[2], type));
}

/** Returns an encoded value after these mutations of its column; undefined if the server will refuse one of them. */
export function afterMutations(json: Json, mutations: readonly Json[], type: ColumnType): Json | undefined {
  let datum = fromJson(json, type);
  for (const [, mutator, argument] of mutations as readonly (readonly [string, MutatorName, Json])[]) {
    const result = applyMutation(datum, mutator, fromJson(argument, type), type);
    if (typeof result === "string" || result.keys.length < type.min || result.keys.length > type.max) return undefined;
    datum = result;
  }
  const { keys, values } = datum;
  const { key, value } = type;
  if (value !== undefined)
    return ["map", keys.map((atom, at) => [toJson(atom, key), toJson(values?.[at] as Atom, value)])];
  return keys.length === 1 ? toJson(keys[0] as Atom, key) : ["set", keys.map((atom) => toJson(atom, key))];
}

function fromValue(value: Value, type: ColumnType): Datum {
  if (value instanceof Map) return datumOf([...value.keys()], [...value.values()], type);
  return datumOf(value instanceof Set ? [...value] : value === undefined ? [] : [value as Atom], undefined, type);
}

function fromJson(json: Json, type: ColumnType): Datum {
  const [tag, elements] = Array.isArray(json) ? (json as readonly Json[]) : [];
  if (tag !== "map") return datumOf(tag === "set" ? (elements as readonly Json[]) : [json], undefined, type);
  const pairs = elements as readonly (readonly [Json, Json])[];
  return datumOf(
    pairs.map(([key]) => key),
    pairs.map(([, value]) => value),
    type,
  );
}

function datumOf(keys: readonly Json[], values: readonly Json[] | undefined, type: ColumnType): Datum {
  // The encoder refuses duplicates, and sets and maps have none.
  return Datum.sorted(
    keys.map((key) => atomOf(key, type.key)),
    values?.map((value) => atomOf(value, type.value as BaseType)),
  ) as Datum;
}

/** The name of a row that the transaction inserts stands for its uuid. A name has no "-", so it equals no uuid. */
function atomOf(json: Json, { type }: BaseType): Atom {
  if (Array.isArray(json)) return json[0] === "uuid" ? (json[1] as string).toLowerCase() : (json[1] as string);
  // A view has rows in place of references.
  if (type === "uuid") return uuidOfRow(json) as Atom;
  if (type === "real") return Number(json);
  return type === "integer" ? canonicalInteger(json as number | bigint) : (json as Atom);
}

function toJson(atom: Atom, { type }: BaseType): Json {
  return type === "uuid" && !isUuid(atom) ? ["named-uuid", atom] : encodeAtom(type, atom);
}
