/**
 * Reads the value of a column directly from the bytes of a message, without a JSON value in between. The result is that of
 * `ColumnCodec.decode`, or null: then the bytes are unusual, wrong or incomplete, and `decode` must decide.
 */
import { type AtomType, columnKind, type ColumnKind } from "../schema/schema.ts";
import { type ByteCursor, Token } from "../wire/byte-cursor.ts";
import { EMPTY_MAP, EMPTY_SET, ValueMap, ValueSet } from "./collections.ts";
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

export class CellReader {
  readonly name: string;
  /** The name as it comes before the value. */
  readonly label: Token;
  /** The column that followed this one in the last row. A server keeps its order, so this is nearly always the next. */
  next: CellReader = this;
  readonly #kind: ColumnKind;
  readonly #key: AtomType;
  readonly #value: AtomType;
  readonly #wantsBigint: boolean;

  constructor({ column: { name, type }, policy }: ColumnCodec) {
    this.name = name;
    this.label = new Token(`${JSON.stringify(name)}:`);
    this.#kind = columnKind(type);
    this.#key = type.key.type;
    this.#value = (type.value ?? type.key).type;
    this.#wantsBigint = policy === "bigint";
  }

  read(cursor: ByteCursor): Value | null {
    switch (this.#kind) {
      case "scalar":
        return this.#atom(cursor, this.#key);
      case "optional":
        return cursor.skip(NO_ELEMENTS) ? undefined : this.#atom(cursor, this.#key);
      case "set":
        return cursor.skip(NO_ELEMENTS) ? EMPTY_SET : this.#set(cursor);
      case "map":
        return cursor.skip(NO_PAIRS) ? EMPTY_MAP : this.#map(cursor);
    }
  }

  #set(cursor: ByteCursor): Value | null {
    const isBare = !cursor.skip(SET);
    const set = new ValueSet<AtomValue>();
    let count = 0;
    do {
      const element = this.#atom(cursor, this.#key);
      if (element === null || set.add(element).size !== ++count) return null;
    } while (!isBare && cursor.skipByte(COMMA));
    return isBare || closes(cursor) ? set : null;
  }

  #map(cursor: ByteCursor): Value | null {
    if (!cursor.skip(MAP)) return null;
    const map = new ValueMap<AtomValue, AtomValue>();
    let count = 0;
    do {
      const key = cursor.skipByte(OPEN_BRACKET) ? this.#atom(cursor, this.#key) : null;
      if (key === null || !cursor.skipByte(COMMA)) return null;
      const value = this.#atom(cursor, this.#value);
      if (value === null || !cursor.skipByte(CLOSE_BRACKET) || map.set(key, value).size !== ++count) return null;
    } while (cursor.skipByte(COMMA));
    return closes(cursor) ? map : null;
  }

  #atom(cursor: ByteCursor, type: AtomType): AtomValue | null {
    switch (type) {
      case "string":
        return cursor.sharedString();
      case "uuid": {
        const text = cursor.skip(UUID) ? cursor.sharedString() : null;
        return text?.length === 36 && cursor.skipByte(CLOSE_BRACKET) ? text : null;
      }
      case "integer": {
        const integer = cursor.integer();
        return this.#wantsBigint && integer !== null ? BigInt(integer) : integer;
      }
      case "real":
        return cursor.integer();
      case "boolean":
        return cursor.skip(TRUE) || (cursor.skip(FALSE) ? false : null);
    }
  }
}

/** Consumes the end of a set or a map. */
function closes(cursor: ByteCursor): boolean {
  return cursor.skipByte(CLOSE_BRACKET) && cursor.skipByte(CLOSE_BRACKET);
}
