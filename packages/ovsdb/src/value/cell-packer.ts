/**
 * Checks the value of a column in the bytes of a message and copies its atoms to a slab, and later makes the value from them.
 * The result is that of `ColumnCodec.decode`. If `pack` returns false, the bytes are unusual, wrong or incomplete, and `decode`
 * must decide. What `pack` has accepted, `unpack` can always read.
 *
 * A string or a uuid is stored with its length, a number as a double, and a boolean as one byte. A map is key, value, key, value.
 */
import { type AtomType, columnKind, type ColumnKind } from "../schema/schema.ts";
import { type ByteCursor, Token } from "../wire/byte-cursor.ts";
import { LENGTH_BYTES, type Slab } from "../wire/slab.ts";
import { EMPTY_MAP, EMPTY_SET, ValueMap, ValueSet } from "./collections.ts";
import { UUID_LENGTH } from "./uuid.ts";
import type { AtomValue, ColumnCodec, Value } from "./value.ts";

const COMMA = 0x2c;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const TRUE = new Token("true");
const FALSE = new Token("false");
const UUID = new Token('["uuid",');
const SET = new Token('["set",[');
const MAP = new Token('["map",[');
const NO_ELEMENTS = new Token('["set",[]]');
const NO_PAIRS = new Token('["map",[]]');
const NUMBER_BYTES = 8;

export class CellPacker {
  readonly name: string;
  /** The place of the column among those of its row. */
  readonly number: number;
  /** The name as it comes before the value. */
  readonly label: Token;
  /** The column that followed this one in the last row. A server keeps its order, so this is nearly always the next. */
  next: CellPacker = this;
  /** A `modify` has the new value of such a column, and not a difference. */
  readonly isSingle: boolean;
  readonly #kind: ColumnKind;
  readonly #key: AtomType;
  readonly #value: AtomType;
  readonly #wantsBigint: boolean;

  constructor({ column: { name, type }, policy }: ColumnCodec, number: number) {
    this.name = name;
    this.number = number;
    this.label = new Token(`${JSON.stringify(name)}:`);
    this.#kind = columnKind(type);
    this.isSingle = this.#kind === "scalar" || this.#kind === "optional";
    this.#key = type.key.type;
    this.#value = (type.value ?? type.key).type;
    this.#wantsBigint = policy === "bigint";
  }

  pack(cursor: ByteCursor, slab: Slab): boolean {
    switch (this.#kind) {
      case "scalar":
        return packAtom(cursor, slab, this.#key);
      case "optional":
        return cursor.skip(NO_ELEMENTS) || packAtom(cursor, slab, this.#key);
      case "set":
        if (cursor.skip(NO_ELEMENTS)) return true;
        return cursor.skip(SET) ? this.#packElements(cursor, slab, false) : packAtom(cursor, slab, this.#key);
      case "map":
        return cursor.skip(NO_PAIRS) || (cursor.skip(MAP) && this.#packElements(cursor, slab, true));
    }
  }

  /** A server sorts the keys. If each is above the one before, none is there twice, and nothing has to remember them. */
  #packElements(cursor: ByteCursor, slab: Slab, arePairs: boolean): boolean {
    let previous = -1;
    do {
      const key = slab.end;
      if (arePairs && !cursor.skipByte(OPEN_BRACKET)) return false;
      if (!packAtom(cursor, slab, this.#key)) return false;
      if (previous !== -1 && !isBefore(slab, this.#key, previous, key)) return false;
      previous = key;
      if (
        arePairs &&
        !(cursor.skipByte(COMMA) && packAtom(cursor, slab, this.#value) && cursor.skipByte(CLOSE_BRACKET))
      )
        return false;
    } while (cursor.skipByte(COMMA));
    return cursor.skipByte(CLOSE_BRACKET) && cursor.skipByte(CLOSE_BRACKET);
  }

  unpack(slab: Slab, start: number, end: number): Value {
    switch (this.#kind) {
      case "scalar":
      case "optional":
        return start === end ? undefined : this.#atom(slab, this.#key, start);
      case "set":
        return start === end ? EMPTY_SET : this.#set(slab, start, end);
      case "map":
        return start === end ? EMPTY_MAP : this.#map(slab, start, end);
    }
  }

  #set(slab: Slab, start: number, end: number): Value {
    const set = new ValueSet<AtomValue>();
    for (let at = start; at < end; at = after(slab, this.#key, at)) set.put(this.#atom(slab, this.#key, at));
    return set;
  }

  #map(slab: Slab, start: number, end: number): Value {
    const map = new ValueMap<AtomValue, AtomValue>();
    for (let key = start; key < end;) {
      const value = after(slab, this.#key, key);
      map.put(this.#atom(slab, this.#key, key), this.#atom(slab, this.#value, value));
      key = after(slab, this.#value, value);
    }
    return map;
  }

  #atom(slab: Slab, type: AtomType, at: number): AtomValue {
    if (type === "string" || type === "uuid") return slab.sharedString(at);
    if (type === "boolean") return slab.bytes[at] === 1;
    const number = slab.view.getFloat64(at, true);
    if (type === "integer" && this.#wantsBigint) return BigInt(number);
    // As a 32-bit integer, V8 keeps it in the row itself instead of in an object beside it.
    return (number | 0) === number ? number | 0 : number;
  }
}

function packAtom(cursor: ByteCursor, slab: Slab, type: AtomType): boolean {
  const at = slab.end;
  if (at >= slab.limit) return false;
  switch (type) {
    case "string":
      return cursor.copyString(slab);
    case "uuid":
      return (
        cursor.skip(UUID) &&
        cursor.copyString(slab) &&
        slab.lengthAt(at) === UUID_LENGTH &&
        cursor.skipByte(CLOSE_BRACKET)
      );
    case "boolean": {
      const isTrue = cursor.skip(TRUE);
      slab.bytes[slab.end++] = isTrue ? 1 : 0;
      return isTrue || cursor.skip(FALSE);
    }
    case "integer":
    case "real": {
      const integer = cursor.integer();
      if (integer === null) return false;
      slab.view.setFloat64(at, integer, true);
      slab.end += NUMBER_BYTES;
      return true;
    }
  }
}

/** Returns the index after an atom. */
function after(slab: Slab, type: AtomType, at: number): number {
  if (type === "string" || type === "uuid") return at + LENGTH_BYTES + slab.lengthAt(at);
  return at + (type === "boolean" ? 1 : NUMBER_BYTES);
}

function isBefore(slab: Slab, type: AtomType, one: number, other: number): boolean {
  if (type === "string" || type === "uuid") return slab.isBefore(one, other);
  if (type === "boolean") return (slab.bytes[one] as number) < (slab.bytes[other] as number);
  return slab.view.getFloat64(one, true) < slab.view.getFloat64(other, true);
}
