/** Checks the values of one column: type, size and repeated elements. It notes their references. */
import type { ColumnSchema } from "@ovnha/client/core";
import type { Budget } from "../budget.ts";
import { type ColumnReference, columnReferences } from "../content/column-values.ts";
import { SLICE_ELEMENTS } from "../rows/long-values.ts";
import { SLICE_BYTES } from "../scan/slices.ts";
import { type AtomReader, AtomRule } from "./atoms.ts";
import { bytesOf, type Cursor } from "./cursor.ts";
import { Fingerprint, type Repeats } from "./fingerprint.ts";
import { KeyMarks } from "./key-marks.ts";
import type { TableKeys } from "./table-keys.ts";

const COMMA = 0x2c;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const [SET_BEGIN, MAP_BEGIN] = [bytesOf('["set",['), bytesOf('["map",[')];

/** What the readers of one file share. */
export type Shared = {
  readonly cursor: Cursor;
  readonly atoms: AtomReader;
  readonly seen: Repeats;
  /** Of the row that is being read. */
  readonly rowUuid: Uint32Array;
  readonly tables: ReadonlyMap<string, TableKeys>;
};

/** The keys or the values of a column. */
type Side = { readonly rule: AtomRule; readonly target: TableKeys | undefined; readonly isStrong: boolean };

export class ColumnReader {
  /** The name as a row has it, with its colon. */
  readonly label: Uint8Array;
  /** True if the default is a reference, which is to a row that does not exist. */
  readonly isRequired: boolean;
  /** Of the last value, if the column is in an index. It is zero for the default. */
  readonly fingerprint: Fingerprint = new Fingerprint();
  readonly #cursor: Cursor;
  readonly #atoms: AtomReader;
  readonly #key: Side;
  readonly #value: Side | undefined;
  readonly #min: number;
  readonly #max: number;
  readonly #isIndexed: boolean;
  readonly #element = new Fingerprint();
  readonly #seen: Repeats;
  readonly #rowUuid: Uint32Array;

  constructor(column: ColumnSchema, isIndexed: boolean, { cursor, atoms, seen, rowUuid, tables }: Shared) {
    const { key, value, min, max } = column.type;
    const references = columnReferences(column);
    const side = (base: typeof key, place: ColumnReference["place"]): Side => {
      const reference = references.find((each) => each.place === place);
      const target = reference === undefined ? undefined : tables.get(reference.target);
      return { rule: new AtomRule(base), target, isStrong: reference?.isStrong === true };
    };
    this.label = bytesOf(`"${column.name}":`);
    this.isRequired = min > 0 && references.length > 0;
    this.#cursor = cursor;
    this.#atoms = atoms;
    this.#seen = seen;
    this.#rowUuid = rowUuid;
    this.#key = side(key, "key");
    this.#value = value === undefined ? undefined : side(value, "value");
    this.#min = min;
    this.#max = isIndexed ? Math.min(max, SLICE_ELEMENTS) : max;
    this.#isIndexed = isIndexed;
  }

  /** Passes a value (RFC 7047 §5.1), if it is valid. */
  read(): boolean {
    const cursor = this.#cursor;
    this.fingerprint.clear();
    if (!cursor.skipAll(this.#value === undefined ? SET_BEGIN : MAP_BEGIN))
      return this.#value === undefined && this.#readElement(false);
    this.#seen.clear();
    let count = 0;
    for (; !cursor.skip(CLOSE_ARRAY); count++)
      if ((count > 0 && !cursor.skip(COMMA)) || !this.#readElement(true)) return false;
    return cursor.skip(CLOSE_ARRAY) && count >= this.#min && count <= this.#max && !this.#seen.hasRepeat();
  }

  /** Passes a value as {@link read} does, also one that is longer than the window. Yields whenever it moves the window. */
  *readInSteps(budget: Budget): Generator<undefined, boolean> {
    const cursor = this.#cursor;
    if (this.#isIndexed || !cursor.skipAll(this.#value === undefined ? SET_BEGIN : MAP_BEGIN)) return this.read();
    const seen = new KeyMarks(2, budget);
    const key = new Uint32Array(2);
    let count = 0;
    for (; !cursor.skip(CLOSE_ARRAY); count++) {
      this.#seen.clear();
      if ((count > 0 && !cursor.skip(COMMA)) || !this.#readElement(true)) return false;
      this.#seen.copyLast(key);
      if (seen.mark(key, 1) !== 0) return false;
      if (cursor.at < SLICE_BYTES) continue;
      yield undefined;
      cursor.moveTo(cursor.offset);
    }
    seen.drop();
    return cursor.skip(CLOSE_ARRAY) && count >= this.#min && count <= this.#max;
  }

  /** Passes an element of a set, or a pair of a map. */
  #readElement(isOfMany: boolean): boolean {
    const cursor = this.#cursor;
    const value = this.#value;
    const isIndexed = this.#isIndexed;
    const { fingerprint } = this.#atoms;
    const element = this.#element;
    if (value !== undefined && !cursor.skip(OPEN_ARRAY)) return false;
    if (!this.#readAtom(this.#key, isOfMany || isIndexed)) return false;
    if (isOfMany) this.#seen.add(fingerprint);
    if (isIndexed) {
      element.clear();
      element.append(fingerprint);
    }
    if (value !== undefined) {
      if (!cursor.skip(COMMA) || !this.#readAtom(value, isIndexed) || !cursor.skip(CLOSE_ARRAY)) return false;
      if (isIndexed) element.append(fingerprint);
    }
    if (isIndexed) this.fingerprint.include(element);
    return true;
  }

  #readAtom({ rule, target, isStrong }: Side, withFingerprint: boolean): boolean {
    if (!this.#atoms.read(rule, withFingerprint)) return false;
    const { uuid } = this.#atoms;
    // A reference of a row to itself does not keep the row.
    target?.refer(uuid, isStrong && !isSameUuid(uuid, this.#rowUuid));
    return true;
  }
}

function isSameUuid(a: Uint32Array, b: Uint32Array): boolean {
  return a[0] === b[0] && a[1] === b[1] && a[2] === b[2] && a[3] === b[3];
}
