/** One column's value: sorted, distinct atoms, with a value beside each key if it is a map. Never changed once made. */
import {
  type Atom,
  type BaseType,
  type ColumnType,
  compareAtoms,
  encodeAtom,
  type Json,
  ZERO_UUID,
} from "@ovnha/ovsdb/core";

export class Datum {
  readonly keys: readonly Atom[];
  /** Beside the keys; undefined for a set or a scalar. */
  readonly values: readonly Atom[] | undefined;

  constructor(keys: readonly Atom[], values: readonly Atom[] | undefined) {
    this.keys = keys;
    this.values = values;
  }
}

export const EMPTY: Datum = new Datum([], undefined);
export const EMPTY_PAIRS: Datum = new Datum([], []);

function defaultAtom({ type }: BaseType): Atom {
  if (type === "string") return "";
  if (type === "boolean") return false;
  return type === "uuid" ? ZERO_UUID : 0;
}

const defaults = new WeakMap<ColumnType, Datum>();

/** The value of a column that an insert does not mention (RFC 7047 §5.2.1). */
export function defaultDatum(type: ColumnType): Datum {
  if (type.min === 0) return type.value === undefined ? EMPTY : EMPTY_PAIRS;
  let datum = defaults.get(type);
  if (datum === undefined) {
    datum = new Datum([defaultAtom(type.key)], type.value === undefined ? undefined : [defaultAtom(type.value)]);
    defaults.set(type, datum);
  }
  return datum;
}

export function isDefault(datum: Datum, type: ColumnType): boolean {
  return datum.keys.length === type.min && areEqual(datum, defaultDatum(type));
}

function sameAtoms(a: readonly Atom[], b: readonly Atom[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

export function areEqual(a: Datum, b: Datum): boolean {
  if (a === b) return true;
  return sameAtoms(a.keys, b.keys) && (a.values === undefined || sameAtoms(a.values, b.values ?? []));
}

/** Order of ovsdb-server: the shorter first, then by keys, then by values. */
export function compareDatums(a: Datum, b: Datum): number {
  if (a.keys.length !== b.keys.length) return a.keys.length - b.keys.length;
  const pairs: readonly (readonly [readonly Atom[], readonly Atom[]])[] = [
    [a.keys, b.keys],
    [a.values ?? [], b.values ?? []],
  ];
  for (const [left, right] of pairs)
    for (let i = 0; i < left.length; i++) {
      const order = compareAtoms(left[i] as Atom, right[i] as Atom);
      if (order !== 0) return order;
    }
  return 0;
}

/** The position of a key, or -1 minus the position where it belongs. */
export function findKey(datum: Datum, key: Atom): number {
  let low = 0;
  let high = datum.keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const order = compareAtoms(key, datum.keys[middle] as Atom);
    if (order === 0) return middle;
    if (order < 0) high = middle;
    else low = middle + 1;
  }
  return -1 - low;
}

function has(datum: Datum, of: Datum, at: number): boolean {
  const found = findKey(datum, of.keys[at] as Atom);
  return found >= 0 && (of.values === undefined || datum.values === undefined || datum.values[found] === of.values[at]);
}

/** Whether `datum` has every element of `part`; without values in `part`, only keys are compared. */
export function includesAll(datum: Datum, part: Datum): boolean {
  return part.keys.length <= datum.keys.length && part.keys.every((_, at) => has(datum, part, at));
}

export function excludesAll(datum: Datum, part: Datum): boolean {
  return part.keys.every((_, at) => !has(datum, part, at));
}

/** Sorts the atoms. Returns undefined if a key is there twice. */
export function sorted(keys: readonly Atom[], values: readonly Atom[] | undefined): Datum | undefined {
  if (keys.length < 2) return new Datum(keys, values);
  let isSorted = true;
  for (let i = 1; i < keys.length && isSorted; i++) isSorted = compareAtoms(keys[i - 1] as Atom, keys[i] as Atom) < 0;
  if (isSorted) return new Datum(keys, values);
  const order = keys.map((_, at) => at).sort((a, b) => compareAtoms(keys[a] as Atom, keys[b] as Atom));
  const found = order.map((at) => keys[at] as Atom);
  for (let i = 1; i < found.length; i++) if (found[i - 1] === found[i]) return undefined;
  return new Datum(found, values === undefined ? undefined : order.map((at) => values[at] as Atom));
}

/** Adds the elements whose keys are new: the mutator `insert` never replaces the value of a key. */
export function union(datum: Datum, more: Datum): Datum {
  const added = more.keys.flatMap((key, at) => (findKey(datum, key) < 0 ? [at] : []));
  if (added.length === 0) return datum;
  const keys = [...datum.keys, ...added.map((at) => more.keys[at] as Atom)];
  const values =
    datum.values === undefined ? undefined : [...datum.values, ...added.map((at) => more.values?.[at] as Atom)];
  return sorted(keys, values) ?? datum;
}

/** Removes the elements of `part`; without values in `part`, by their keys alone. */
export function subtract(datum: Datum, part: Datum): Datum {
  return filtered(datum, (at) => !has(part, datum, at));
}

/** The elements that `keep` accepts; the same object if it accepts all. */
export function filtered(datum: Datum, keep: (at: number) => boolean): Datum {
  const kept = datum.keys.flatMap((_, at) => (keep(at) ? [at] : []));
  if (kept.length === datum.keys.length) return datum;
  return new Datum(
    kept.map((at) => datum.keys[at] as Atom),
    datum.values === undefined ? undefined : kept.map((at) => datum.values?.[at] as Atom),
  );
}

/** Whether differences are sent element by element: for sets and maps that can have more than one element. */
export function isComposite(type: ColumnType): boolean {
  return type.max > 1;
}

/** What turns `before` into `after` and back (ovsdb-server(7), `<row-update2>`): elements that only one of them has. */
export function difference(before: Datum, after: Datum, type: ColumnType): Datum {
  if (!isComposite(type)) return after;
  const keys: Atom[] = [];
  const values: Atom[] | undefined = type.value === undefined ? undefined : [];
  const take = (from: Datum, at: number): void => {
    keys.push(from.keys[at] as Atom);
    values?.push(from.values?.[at] as Atom);
  };
  let [i, j] = [0, 0];
  while (i < before.keys.length || j < after.keys.length) {
    const order =
      i >= before.keys.length
        ? 1
        : j >= after.keys.length
          ? -1
          : compareAtoms(before.keys[i] as Atom, after.keys[j] as Atom);
    if (order < 0) take(before, i++);
    else if (order > 0) take(after, j++);
    else {
      if (values !== undefined && before.values?.[i] !== after.values?.[j]) take(after, j);
      i++;
      j++;
    }
  }
  return new Datum(keys, values);
}

/** Reals as the server prints them: with 15 digits. */
function atomToJson({ type }: BaseType, atom: Atom): Json {
  return type === "real" ? Number((atom as number).toPrecision(15)) : encodeAtom(type, atom);
}

/** The value on the wire (RFC 7047 §5.1, `<value>`). */
export function datumToJson({ keys, values }: Datum, { key, value }: ColumnType): Json {
  if (value !== undefined)
    return ["map", keys.map((atom, at): Json => [atomToJson(key, atom), atomToJson(value, values?.[at] as Atom)])];
  if (keys.length === 1) return atomToJson(key, keys[0] as Atom);
  return ["set", keys.map((atom) => atomToJson(key, atom))];
}
