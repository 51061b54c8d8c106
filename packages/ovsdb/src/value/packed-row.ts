/**
 * The rows of a large snapshot wait as checked bytes until they are first read. Making their strings, sets and maps takes most
 * of the time of a sync and half of its memory, and many programs read only a few rows.
 *
 * In a slab, a row is its length, its uuid, a list of cells, and `END`; it starts at its uuid. A cell is the number of its column, its length, and its atoms.
 */
import type { ByteCursor, Token } from "../wire/byte-cursor.ts";
import { type AsciiDecoder, LENGTH_BYTES, Slab } from "../wire/slab.ts";
import { SlabStore, type StoredBytes } from "../wire/slab-store.ts";
import { CellPacker } from "./cell-packer.ts";
import type { Row, RowCodec } from "./row-codec.ts";
import { UUID_LENGTH, type Uuid } from "./uuid.ts";
import type { ColumnCodec, Value } from "./value.ts";

const COLON = 0x3a;
const COMMA = 0x2c;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** No column has this number: further columns are left to the general parser. */
const END = 0xff;
const UUID_BYTES = LENGTH_BYTES + UUID_LENGTH;
const CELL_HEAD_BYTES = 1 + LENGTH_BYTES;
/** Larger rows are left to the general parser. */
const ROW_BYTES_MAX = 16 * 1024;
/** A slab is freed when its last row has been read. Each is twice as large as the one before, up to this size. */
const SLAB_BYTES_MAX = 256 * 1024;

/** A row as a table keeps it. Only unpacked rows reach the program. */
export type StoredRow = Row | PackedRow;

/** Returns the row itself: always the same object. */
export function unpacked(stored: StoredRow): Row {
  return stored instanceof PackedRow ? stored.row : stored;
}

/** A slab with rows of one table. When it is full, its bytes are the window of its store, which shows one row at a time. */
export class RowSlab extends Slab {
  readonly codec: RowCodec;
  readonly #cells: readonly CellPacker[];
  readonly #store: SlabStore;
  #stored: StoredBytes | undefined;
  #packedRows = 0;

  constructor(size: number, decode: AsciiDecoder, codec: RowCodec, cells: readonly CellPacker[], store: SlabStore) {
    super(size, decode, store.take(size));
    this.codec = codec;
    this.#cells = cells;
    this.#store = store;
  }

  /** For the packer: it has added a row. */
  added(): void {
    this.#packedRows++;
  }

  /** For the packer: it adds no more rows. */
  close(): void {
    this.#stored = this.#store.store(this.bytes, this.#packedRows > 0 ? this.end : 0);
    this.view = this.#store.window;
    this.bytes = new Uint8Array(this.view.buffer);
  }

  /** Makes a row readable until the next one is opened, and returns its index in `bytes`. */
  #open(start: number): number {
    const stored = this.#stored;
    if (stored === undefined) return start;
    const length = (stored[start - LENGTH_BYTES] as number) | ((stored[start - 1] as number) << 8);
    this.bytes.set(new Uint8Array(stored.buffer, start, length));
    return 0;
  }

  /** Makes a row. Its bytes must not be read afterwards. */
  unpack(start: number): Row {
    const first = this.#open(start);
    const row = this.codec.blank(this.string(first));
    for (let at = first + UUID_BYTES; this.bytes[at] !== END; at = this.#after(at)) {
      const cell = this.#cellAt(at);
      row[cell.name] = cell.unpack(this, at + CELL_HEAD_BYTES, this.#after(at));
    }
    if (--this.#packedRows === 0) this.#stored?.buffer.resize(0);
    return row as Row;
  }

  /**
   * Reads the cells as a `modify`, and returns the new row, or `before` if nothing changes. Returns undefined if a cell is the
   * difference of a set or a map, or changes a column again; then `RowCodec.applyModify` must decide.
   */
  modify(start: number, before: Row): Row | undefined {
    const row: Record<string, Value> = { ...before };
    let differs = false;
    this.#packedRows--;
    for (let at = this.#open(start) + UUID_BYTES; this.bytes[at] !== END; at = this.#after(at)) {
      const cell = this.#cellAt(at);
      if (!cell.isSingle || (differs && row[cell.name] !== before[cell.name])) return undefined;
      const value = cell.unpack(this, at + CELL_HEAD_BYTES, this.#after(at));
      differs ||= value !== before[cell.name];
      row[cell.name] = value;
    }
    return differs ? (row as Row) : before;
  }

  /** Returns the value of one column, and makes no other. */
  column(start: number, name: string): Value {
    const first = this.#open(start);
    if (name === "_uuid") return this.string(first);
    let found = -1;
    for (let at = first + UUID_BYTES; this.bytes[at] !== END; at = this.#after(at))
      if (this.#cellAt(at).name === name) found = at;
    if (found === -1) return this.codec.codec(name)?.defaultValue;
    return this.#cellAt(found).unpack(this, found + CELL_HEAD_BYTES, this.#after(found));
  }

  /** Returns whether a row has this uuid, without making a string. */
  hasUuid(start: number, uuid: Uuid): boolean {
    const first = this.#open(start) + LENGTH_BYTES;
    for (let at = 0; at < UUID_LENGTH; at++) if (this.bytes[first + at] !== uuid.charCodeAt(at)) return false;
    return true;
  }

  /** Returns whether two rows have the same bytes. It is false for rows of one store, whose window shows only one of them. */
  hasBytes(start: number, other: RowSlab, otherStart: number): boolean {
    if (this.#store === other.#store) return false;
    const first = this.#open(start);
    const shift = other.#open(otherStart) - first;
    let at = first + UUID_BYTES;
    while (this.bytes[at] !== END) at = this.#after(at);
    for (; at >= first; at--) if (this.bytes[at] !== other.bytes[at + shift]) return false;
    return true;
  }

  #cellAt(at: number): CellPacker {
    return this.#cells[this.bytes[at] as number] as CellPacker;
  }

  #after(at: number): number {
    return at + CELL_HEAD_BYTES + this.lengthAt(at + 1);
  }
}

/** Refers to a row that may still be packed, so that a list and its table give the same object for it. */
export class PackedRow {
  #content: RowSlab | Row;
  readonly #start: number;

  constructor(slab: RowSlab, start: number) {
    this.#content = slab;
    this.#start = start;
  }

  get _uuid(): Uuid {
    return this.column("_uuid") as Uuid;
  }

  get row(): Row {
    if (this.#content instanceof RowSlab) this.#content = this.#content.unpack(this.#start);
    return this.#content;
  }

  /** Returns the value of one column. The row stays packed. */
  column(name: string): Value {
    return this.#content instanceof RowSlab ? this.#content.column(this.#start, name) : this.#content[name];
  }

  /** True if both are still packed, and equal. False does not mean that the rows differ. */
  hasBytesOf(other: PackedRow): boolean {
    const own = this.#content;
    const theirs = other.#content;
    if (!(own instanceof RowSlab && theirs instanceof RowSlab) || own.codec !== theirs.codec) return false;
    return own.hasBytes(this.#start, theirs, other.#start);
  }
}

/** Packs the rows of one table and one snapshot. */
export class RowPacker {
  readonly #codec: RowCodec;
  readonly #cells: readonly CellPacker[];
  readonly #named: ReadonlyMap<string, CellPacker>;
  /** The column with which the last row began. */
  #first: CellPacker | undefined;
  #slabBytes = ROW_BYTES_MAX;
  readonly #store = new SlabStore(ROW_BYTES_MAX);
  /** Has the last row. */
  slab: RowSlab | undefined;

  constructor(codec: RowCodec) {
    this.#codec = codec;
    this.#cells = codec.columns.slice(0, END).map((name, at) => new CellPacker(codec.codec(name) as ColumnCodec, at));
    this.#named = new Map(this.#cells.map((cell) => [cell.name, cell]));
  }

  /**
   * Takes `"<uuid>"`, `between`, a JSON object with the columns, and `}`. Returns where the row starts in {@link slab}; it equals
   * that of `RowCodec.decodeFull`. Returns -1 if the bytes are unusual, wrong or incomplete; then `decodeFull` must decide.
   */
  pack(cursor: ByteCursor, between: Token): number {
    if (this.slab === undefined || this.slab.end + ROW_BYTES_MAX > this.#slabBytes) {
      this.#slabBytes = Math.min(2 * this.#slabBytes, SLAB_BYTES_MAX);
      this.slab?.close();
      this.slab = new RowSlab(this.#slabBytes, cursor.decode, this.#codec, this.#cells, this.#store);
    }
    const { slab } = this;
    const start = slab.end + LENGTH_BYTES;
    slab.limit = slab.end + ROW_BYTES_MAX;
    slab.end = start;
    const hasUuid = cursor.copyString(slab) && slab.end === start + UUID_BYTES;
    if (hasUuid && cursor.skip(between) && this.#packCells(cursor, slab) && cursor.skipByte(CLOSE_BRACE)) {
      slab.bytes[slab.end++] = END;
      slab.view.setUint16(start - LENGTH_BYTES, slab.end - start, true);
      slab.added();
      return start;
    }
    slab.end = start - LENGTH_BYTES;
    return -1;
  }

  #packCells(cursor: ByteCursor, slab: Slab): boolean {
    if (!cursor.skipByte(OPEN_BRACE)) return false;
    if (cursor.skipByte(CLOSE_BRACE)) return true;
    let previous: CellPacker | undefined;
    do {
      const head = slab.end;
      if (head >= slab.limit) return false;
      let cell = previous === undefined ? this.#first : previous.next;
      if (cell === undefined || !cursor.skip(cell.label)) {
        cell = cursor.copyString(slab) && cursor.skipByte(COLON) ? this.#named.get(slab.sharedString(head)) : undefined;
        if (cell === undefined) return false;
        if (previous === undefined) this.#first = cell;
        else previous.next = cell;
      }
      slab.end = head + CELL_HEAD_BYTES;
      if (!cell.pack(cursor, slab)) return false;
      slab.bytes[head] = cell.number;
      slab.view.setUint16(head + 1, slab.end - head - CELL_HEAD_BYTES, true);
      previous = cell;
    } while (cursor.skipByte(COMMA));
    return cursor.skipByte(CLOSE_BRACE);
  }
}
