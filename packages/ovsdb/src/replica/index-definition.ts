/** What an index is over, and how a row's keys are read. */
import { ValueError } from "../error/index.ts";
import { findColumn, type TableSchema } from "../schema/schema.ts";
import { asCollection, type Collection, type Difference, differenceOf } from "../value/difference.ts";
import type { Row } from "../value/row-codec.ts";
import type { Value } from "../value/value.ts";
import { hashKey, isCompound, type Key, type KeyPart, keyPart } from "./key.ts";
import { sameValue } from "./same-value.ts";

export type IndexOptions = {
  /** `get` gives one row or undefined. Where several rows share a key nevertheless, it gives one of them. */
  readonly unique?: boolean;
  /** Keeps the keys in order, for `range` and `prefix`. */
  readonly ordered?: boolean;
  /** Leaves out rows without a key: the optional column empty, the map key absent, the function giving undefined. */
  readonly sparse?: boolean;
};

/**
 * - `column`: by value; a set or a map counts as a whole.
 * - `column` and `key`: by the value that a map column has under that key.
 * - `columns`: compound, in that order.
 * - `each`: by every member of a set column, or every key of a map column. A row is found under each of them, as in
 *   "which switch has this port?".
 * - `key`: by a function of the row; an array is a compound key. It must be pure: same row, same key.
 */
export type IndexDefinition<R = Row> = IndexOptions &
  (
    | { readonly column: keyof R & string }
    | { readonly column: keyof R & string; readonly key: KeyPart }
    | { readonly columns: readonly (keyof R & string)[] }
    | { readonly each: keyof R & string }
    | { readonly key: (row: R) => KeyPart | readonly KeyPart[] }
  );

/**
 * The client makes two more kinds of index for itself:
 *
 * - `references`: by every row that a column refers to, as a key or a value of a map too. It serves `referringTo`.
 * - `pairs`: by every `[key, value]` of a map column. It serves conditions with `includes`.
 */
export type StoreIndexDefinition =
  IndexDefinition | (IndexOptions & ({ readonly references: string } | { readonly pairs: string }));

/** How an index reads rows. */
export type KeyReader = {
  /** One key; undefined parts included. With `keysOf` this is unused. */
  readonly keyOf: (row: Row) => Key;
  /** Only for `each`, `references` and `pairs`: all keys of the row, without repeats. */
  readonly keysOf: ((row: Row) => readonly Key[]) | undefined;
  /** The keys to remove and then to add when a row changes. Without it, all keys are replaced. */
  readonly changedKeys?: (before: Row, after: Row) => Difference<Key>;
  /** True if both rows have the same keys, found without building them where that is cheap. */
  readonly sameKeys: (one: Row, other: Row) => boolean;
  readonly options: IndexOptions;
  /** The columns that are read. Undefined: a function may read any. */
  readonly columns: readonly string[] | undefined;
};

/**
 * Makes the reader of an index. `report` receives the errors of the program's key function. A row whose key function
 * throws has no key, so the replica continues.
 *
 * @throws ValueError if a column is unknown, or not of the kind that the definition needs.
 */
export function compileIndex(
  table: TableSchema,
  columns: readonly string[],
  definition: StoreIndexDefinition,
  report: (error: unknown) => void,
): KeyReader {
  const read: string[] = [];
  const common = { options: definition, columns: read };
  const checked = (column: string, need?: "map" | "many"): string => {
    const type = findColumn(table, column)?.type;
    if (type === undefined || (column !== "_uuid" && !columns.includes(column))) {
      throw new ValueError(table.name, column, "an index needs a column that is replicated; add it to the selection");
    }
    if (need === "map" && type.value === undefined)
      throw new ValueError(table.name, column, "an index by map key needs a map column");
    if (need === "many" && type.value === undefined && type.max <= 1) {
      throw new ValueError(table.name, column, "an index with the option `each` needs a set or map column");
    }
    read.push(column);
    return column;
  };
  if ("each" in definition) return { ...byEach(checked(definition.each, "many")), ...common };
  if ("pairs" in definition) return { ...byPairs(checked(definition.pairs, "map")), ...common };
  if ("references" in definition) return { ...byReferences(table, checked(definition.references)), ...common };
  if ("columns" in definition) {
    const [only, ...more] = definition.columns.map((column) => checked(column));
    if (only === undefined) throw new ValueError(table.name, undefined, "an index needs at least one column");
    return { ...(more.length === 0 ? byColumn(only) : byColumns([only, ...more])), ...common };
  }
  if ("column" in definition) {
    if (!("key" in definition)) return { ...byColumn(checked(definition.column)), ...common };
    return { ...byMapKey(checked(definition.column, "map"), definition.key), ...common };
  }
  if (typeof definition.key !== "function")
    throw new ValueError(
      table.name,
      undefined,
      'an index needs column, columns, each or a key function, as in index({ column: "name" })',
    );
  return { ...byFunction(definition.key, report), options: definition, columns: undefined };
}

type Reading = Omit<KeyReader, "options" | "columns">;

function byColumn(column: string): Reading {
  const keyOf = (row: Row): Key => keyPart(row[column]);
  return {
    keyOf,
    keysOf: undefined,
    sameKeys: (one, other) => one[column] === other[column] || keyOf(one) === keyOf(other),
  };
}

function byColumns(columns: readonly string[]): Reading {
  const sameKeys = (one: Row, other: Row): boolean =>
    columns.every((column) => one[column] === other[column] || keyPart(one[column]) === keyPart(other[column]));
  return { keyOf: (row) => columns.map((column) => keyPart(row[column])), keysOf: undefined, sameKeys };
}

function byMapKey(column: string, key: KeyPart): Reading {
  const keyOf = (row: Row): Key => keyPart((row[column] as ReadonlyMap<KeyPart, Value> | undefined)?.get(key));
  return {
    keyOf,
    keysOf: undefined,
    sameKeys: (one, other) => one[column] === other[column] || keyOf(one) === keyOf(other),
  };
}

function byEach(column: string): Reading {
  return byMembers(column, keyPart);
}

function byPairs(column: string): Reading {
  return byMembers(column, (key, map) => [keyPart(key), keyPart((map as ReadonlyMap<Value, Value>).get(key))]);
}

/** Reads one key for each element of a set, or each key of a map. */
function byMembers(column: string, keyOfMember: (member: Value, members: Collection<Value>) => Key): Reading {
  const membersOf = (row: Row): Collection<Value> => asCollection(row[column]);
  const keysIn = (members: Collection<Value>, chosen: Iterable<Value>): Key[] =>
    Array.from(chosen, (member) => keyOfMember(member, members));
  return {
    keyOf: () => undefined,
    keysOf: (row) => keysIn(membersOf(row), membersOf(row).keys()),
    sameKeys: (one, other) => one[column] === other[column],
    changedKeys(before, after) {
      const { removed, added } = differenceOf(membersOf(before), membersOf(after));
      return { removed: keysIn(membersOf(before), removed), added: keysIn(membersOf(after), added) };
    },
  };
}

function byReferences(table: TableSchema, column: string): Reading {
  const type = findColumn(table, column)?.type;
  const [inKeys, inValues] = [type?.key.refTable !== undefined, type?.value?.refTable !== undefined];
  if (!inKeys && !inValues)
    throw new ValueError(table.name, column, "is not a reference; choose a column that refers to other rows");
  if (!inValues && type?.max !== 1) return byEach(column);
  // Several values of a map can refer to one row, so a removed pair does not show that the reference is gone.
  const keysOf = (row: Row): Key[] => {
    const value = row[column];
    if (value instanceof Set) return Array.from(value, keyPart);
    if (!(value instanceof Map)) return value === undefined ? [] : [keyPart(value)];
    return [...new Set([...(inKeys ? value.keys() : []), ...(inValues ? value.values() : [])].map(keyPart))];
  };
  return { keyOf: () => undefined, keysOf, sameKeys: (one, other) => sameValue(one[column], other[column]) };
}

function byFunction(key: (row: Row) => Key, report: (error: unknown) => void): Reading {
  const part = (value: KeyPart): KeyPart => (Number.isNaN(value) ? undefined : keyPart(value));
  const keyOf = (row: Row): Key => {
    try {
      const found = key(row);
      if (!isCompound(found)) return part(found);
      return found.length === 1 ? part(found[0]) : found.map(part);
    } catch (error) {
      report(error);
      return undefined;
    }
  };
  return { keyOf, keysOf: undefined, sameKeys: (one, other) => hashKey(keyOf(one)) === hashKey(keyOf(other)) };
}

/** Returns whether a sparse index leaves this key out: no part of it has a value. */
export function isAbsent(key: Key): boolean {
  return isCompound(key) ? key.every((part) => part === undefined) : key === undefined;
}

/** True if both definitions read the same keys the same way, so that one index can serve both. */
export function sameDefinition(one: StoreIndexDefinition, other: StoreIndexDefinition): boolean {
  const names = new Set([...Object.keys(one), ...Object.keys(other)]);
  const member = (definition: StoreIndexDefinition, name: string): unknown =>
    (definition as Record<string, unknown>)[name];
  for (const name of names) {
    const [a, b] = [member(one, name), member(other, name)];
    if (
      a === b ||
      (Array.isArray(a) && Array.isArray(b) && a.length === b.length && a.every((column, index) => column === b[index]))
    )
      continue;
    return false;
  }
  return true;
}
