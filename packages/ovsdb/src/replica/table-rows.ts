/**
 * The rows of one table, by uuid. It behaves like a `Map`, but a row that arrived packed has a number instead of an entry, and
 * costs no object until it is read or listed.
 */
import { PackedRow, RowSlab, type StoredRow, unpacked } from "../value/packed-row.ts";
import type { Row } from "../value/row-codec.ts";
import { UUID_LENGTH, type Uuid } from "../value/uuid.ts";
import type { Value } from "../value/value.ts";
import { LENGTH_BYTES } from "../wire/slab.ts";
import { hashOfBytes, hashOfText, UuidHashes } from "./uuid-hashes.ts";

/** Names a row until it is deleted, also if it is replaced: its number if it has one, otherwise its uuid. */
export type RowRef = number | Uuid;

/** The hash belongs to a row that has no number. */
const NO_NUMBER = -1;

export class TableRows {
  /** By number. A slab: the row is still in it, and nothing refers to it. Undefined: it was deleted. */
  readonly #numbered: (RowSlab | StoredRow | undefined)[] = [];
  /** By number: where the row begins in its slab. */
  readonly #starts: number[] = [];
  readonly #hashes = new UuidHashes();
  readonly #others = new Map<Uuid, StoredRow>();
  #numberedCount = 0;

  get size(): number {
    return this.#numberedCount + this.#others.size;
  }

  /**
   * Adds a row of a snapshot, and returns its number. Returns -1 if a row has the same hash, or if there is no room for it; then
   * {@link add} must decide.
   */
  addPacked(slab: RowSlab, start: number): number {
    const number = this.#numbered.length;
    if (!this.#hashes.add(hashOfBytes(slab.view, start + LENGTH_BYTES), number)) return -1;
    this.#numbered.push(slab);
    this.#starts.push(start);
    this.#numberedCount++;
    return number;
  }

  /** Adds a row of a snapshot. Returns false if its uuid is there already. */
  add(uuid: Uuid, row: StoredRow): boolean {
    if (this.find(uuid) !== undefined) return false;
    if (uuid.length === UUID_LENGTH) this.#hashes.add(hashOfText(uuid), NO_NUMBER);
    this.#others.set(uuid, row);
    return true;
  }

  find(uuid: Uuid): RowRef | undefined {
    return this.#numberOf(uuid) ?? (this.#others.has(uuid) ? uuid : undefined);
  }

  get(uuid: Uuid): Row | undefined {
    return this.row(this.#numberOf(uuid) ?? uuid);
  }

  /** Names the row that the last row of a packer changes, and unpacks it. Only an unknown uuid becomes a string. */
  findPacked(slab: RowSlab, start: number): RowRef {
    const number = this.#hashes.get(hashOfBytes(slab.view, start + LENGTH_BYTES));
    const row = number === -1 ? undefined : this.row(number);
    return row !== undefined && slab.hasUuid(start, row._uuid) ? number : (slab.column(start, "_uuid") as Uuid);
  }

  #numberOf(uuid: Uuid): number | undefined {
    if (this.#numberedCount === 0 || typeof uuid !== "string" || uuid.length !== UUID_LENGTH) return undefined;
    const number = this.#hashes.get(hashOfText(uuid));
    if (number === -1 || this.#numbered[number] === undefined) return undefined;
    return this.#column(number, "_uuid") === uuid ? number : undefined;
  }

  /** Returns the row: always the same object. */
  row(ref: RowRef): Row | undefined {
    const entry = this.#entry(ref);
    if (entry === undefined) return undefined;
    if (typeof ref !== "number") return unpacked(entry as StoredRow);
    const row = entry instanceof RowSlab ? entry.unpack(this.#starts[ref] as number) : unpacked(entry);
    this.#numbered[ref] = row;
    return row;
  }

  /** Returns the row without unpacking it. */
  stored(ref: RowRef): StoredRow {
    if (typeof ref !== "number") return this.#others.get(ref) as StoredRow;
    const entry = this.#numbered[ref];
    const stored = entry instanceof RowSlab ? new PackedRow(entry, this.#starts[ref] as number) : (entry as StoredRow);
    this.#numbered[ref] = stored;
    return stored;
  }

  /** Returns an object with at least these columns of a row, so that the row can stay packed. It may be `scratch`, filled. */
  columns(ref: RowRef, names: readonly string[], scratch: Record<string, Value>): Row {
    const entry = this.#entry(ref);
    if (!(entry instanceof RowSlab || entry instanceof PackedRow)) return entry as Row;
    for (const name of names) scratch[name] = this.#column(ref, name);
    return scratch as Row;
  }

  #entry(ref: RowRef): RowSlab | StoredRow | undefined {
    return typeof ref === "number" ? this.#numbered[ref] : this.#others.get(ref);
  }

  #column(ref: RowRef, name: string): Value {
    const entry = this.#entry(ref);
    if (entry instanceof RowSlab) return entry.column(this.#starts[ref as number] as number, name);
    return entry instanceof PackedRow ? entry.column(name) : entry?.[name];
  }

  /** Replaces a row, or adds one that has no number. */
  set(ref: RowRef, row: StoredRow): void {
    if (typeof ref === "number") this.#numbered[ref] = row;
    else this.#others.set(ref, row);
  }

  delete(ref: RowRef): void {
    if (typeof ref !== "number") this.#others.delete(ref);
    else {
      this.#numbered[ref] = undefined;
      this.#numberedCount--;
    }
  }

  /** As with a `Map`, a row that is added or deleted meanwhile is visited or left out. */
  *refs(): Generator<RowRef> {
    for (let number = 0; number < this.#numbered.length; number++)
      if (this.#numbered[number] !== undefined) yield number;
    yield* this.#others.keys();
  }

  /** Unpacks each row when it is reached. */
  *values(): Generator<Row> {
    for (let number = 0; number < this.#numbered.length; number++)
      if (this.#numbered[number] !== undefined) yield this.row(number) as Row;
    for (const stored of this.#others.values()) yield unpacked(stored);
  }

  /** Returns the rows of this moment, without unpacking them. */
  list(): StoredRow[] {
    return this.#map(
      (number) => this.stored(number),
      (stored) => stored,
    );
  }

  /** Returns the rows of this moment. It is several times faster than spreading {@link values}. */
  rows(): Row[] {
    return this.#map((number) => this.row(number) as Row, unpacked);
  }

  #map<T>(numbered: (number: number) => T, other: (stored: StoredRow) => T): T[] {
    const found: T[] = [];
    for (let number = 0; number < this.#numbered.length; number++)
      if (this.#numbered[number] !== undefined) found.push(numbered(number));
    for (const stored of this.#others.values()) found.push(other(stored));
    return found;
  }
}
