/** Values of columns in tables: their defaults, their order, their differences, and their form on the wire. */
import {
  type Atom,
  type BaseType,
  type ColumnType,
  compareAtoms,
  Datum,
  encodeAtom,
  type Json,
  ZERO_UUID,
} from "@ovnha/client/core";

const EMPTY: Datum = new Datum([], undefined);
const EMPTY_PAIRS: Datum = new Datum([], []);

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
  return datum.keys.length === type.min && (type.min === 0 || datum.equals(defaultDatum(type)));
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

export function isScalar({ value, min, max }: ColumnType): boolean {
  return value === undefined && min === 1 && max === 1;
}

/** Whether differences are sent element by element: for sets and maps that can have more than one element. */
export function isComposite(type: ColumnType): boolean {
  return type.max > 1;
}

/** The number of atoms with which both begin. Adding one port to a switch must not do work for each of its ports. */
export function commonStart(a: readonly Atom[], b: readonly Atom[]): number {
  const most = Math.min(a.length, b.length);
  let count = 0;
  while (count < most && a[count] === b[count]) count++;
  return count;
}

/** The number of atoms with which both end, without the first `start` ones. */
export function commonEnd(a: readonly Atom[], b: readonly Atom[], start: number): number {
  const most = Math.min(a.length, b.length) - start;
  let count = 0;
  while (count < most && a[a.length - 1 - count] === b[b.length - 1 - count]) count++;
  return count;
}

/**
 * What turns `before` into `after` (ovsdb-server(7), `<row-update2>`): elements that only one of them has, and keys with another
 * value. The same function applies a difference: `difference(before, difference(before, after))` is `after`.
 */
export function difference(before: Datum, after: Datum, type: ColumnType): Datum {
  if (!isComposite(type)) return after;
  const keys: Atom[] = [];
  const values: Atom[] | undefined = type.value === undefined ? undefined : [];
  const take = (from: Datum, at: number): void => {
    keys.push(from.keys[at] as Atom);
    values?.push(from.values?.[at] as Atom);
  };
  // Pairs with the same key can still differ.
  const start = values === undefined ? commonStart(before.keys, after.keys) : 0;
  const end = values === undefined ? commonEnd(before.keys, after.keys, start) : 0;
  const beforeEnd = before.keys.length - end;
  const afterEnd = after.keys.length - end;
  let i = start;
  let j = start;
  while (i < beforeEnd || j < afterEnd) {
    const order =
      i >= beforeEnd
        ? 1
        : j >= afterEnd
          ? -1
          : before.keys[i] === after.keys[j]
            ? 0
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

/** The largest real with 15 digits. Those above it could be rounded to infinity, which JSON does not have. */
const REAL_MAX = 1.79769313486231e308;

/** Reals as the server prints them: with 15 digits. */
function atomToJson(type: BaseType["type"], atom: Atom): Json {
  if (type !== "real") return encodeAtom(type, atom);
  return Math.max(-REAL_MAX, Math.min(REAL_MAX, Number((atom as number).toPrecision(15))));
}

/** The value on the wire (RFC 7047 §5.1, `<value>`). */
export function datumToJson(
  { keys, values }: Datum,
  { key, value }: ColumnType,
  encode: (type: BaseType["type"], atom: Atom) => Json = atomToJson,
): Json {
  if (value !== undefined)
    return ["map", keys.map((atom, at): Json => [encode(key.type, atom), encode(value.type, values?.[at] as Atom)])];
  if (keys.length === 1) return encode(key.type, keys[0] as Atom);
  return ["set", keys.map((atom) => encode(key.type, atom))];
}

function atomToText(base: BaseType, atom: Atom): string {
  if (base.type === "uuid") return `["uuid","${atom}"]`;
  return base.type === "string" ? JSON.stringify(atom) : String(atomToJson(base.type, atom));
}

/** The text of {@link datumToJson}. Monitors send many rows, and this way needs no arrays for them. */
export function datumToText({ keys, values }: Datum, { key, value }: ColumnType): string {
  if (value === undefined && keys.length === 1) return atomToText(key, keys[0] as Atom);
  let text = value === undefined ? '["set",[' : '["map",[';
  for (let at = 0; at < keys.length; at++) {
    const element = atomToText(key, keys[at] as Atom);
    if (at > 0) text += ",";
    text += value === undefined ? element : `[${element},${atomToText(value, values?.[at] as Atom)}]`;
  }
  return `${text}]]`;
}
