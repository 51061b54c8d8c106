/**
 * A map from row uuid to the bytes of a row, in insertion order. An open-addressed hash table over typed arrays: a row needs
 * its bytes and about 40 more.
 */
import { Budget } from "../budget.ts";
import { DbFileError } from "../error.ts";
import { finish } from "../scan/slices.ts";
import { Arena } from "./arena.ts";
import { hashWords, readUuidText, uuidText } from "./uuid-bytes.ts";

const FIRST_SLOTS = 8;
/** Fewer unused bytes are not worth the work of moving the rest. */
const GARBAGE_BYTES_MIN = 4 << 20;
/**
 * Slots that a search may read. At most half of the index is used, so random uuids need a few; a file whose uuids are made to
 * share one hash would take hours.
 */
const PROBES_MAX = 2_000;
/** Value of `#pieces` for a slot whose row is gone. */
const GONE = 0xffffffff;
/** Words of a slot: uuid, piece, offset, length, turn, and two of the index. */
const SLOT_BYTES = 4 * 10;
/** Slots, and bytes of rows, that are moved in one step. */
const STEP_SLOTS = 1 << 14;
const STEP_BYTES = 1 << 22;

export class RowMap {
  readonly #budget: Budget;
  #arena: Arena;
  /** Four words for each slot. */
  #uuids = new Uint32Array(FIRST_SLOTS * 4);
  #pieces = new Uint32Array(FIRST_SLOTS);
  #offsets = new Uint32Array(FIRST_SLOTS);
  #lengths = new Uint32Array(FIRST_SLOTS);
  /** The turn in which each slot was set last. */
  #turns = new Uint32Array(FIRST_SLOTS);
  #turn = 1;
  /** Slot + 1 by hash, twice as long as there may be slots; 0 for none. */
  #index = new Int32Array(FIRST_SLOTS * 2);
  #slots = 0;
  #size = 0;
  #liveBytes = 0;
  readonly #key = new Uint32Array(4);

  constructor(budget: Budget = new Budget()) {
    this.#budget = budget;
    this.#arena = new Arena(budget);
    budget.take(FIRST_SLOTS * SLOT_BYTES, "the rows");
  }

  /** True if most bytes belong to rows that are gone; {@link reserve} drops them. */
  get isCrowded(): boolean {
    const garbage = this.#arena.totalBytes - this.#liveBytes;
    return garbage >= GARBAGE_BYTES_MIN && garbage >= this.#liveBytes;
  }

  get size(): number {
    return this.#size;
  }

  /** Of all rows together. */
  get bytes(): number {
    return this.#liveBytes;
  }

  get(uuid: Uint32Array): Uint8Array | undefined {
    const slot = this.#find(uuid);
    return slot === -1 ? undefined : this.#at(slot);
  }

  getText(uuid: string): Uint8Array | undefined {
    return readUuidText(uuid, this.#key) ? this.get(this.#key) : undefined;
  }

  /** Begins a turn, in which each row is set once. */
  nextTurn(): void {
    this.#turn++;
  }

  /**
   * Makes room for more rows, and drops the bytes of rows that are gone. Yields now and then; `set` without it does the same in
   * one step, which takes long for a million rows.
   */
  *reserve(rows: number): Generator<undefined, void> {
    yield* this.#collect();
    if (this.#slots + rows <= this.#pieces.length) return;
    let slots = FIRST_SLOTS;
    while (slots < 1.25 * (this.#size + rows)) slots *= 2;
    yield* this.#resize(slots);
  }

  /**
   * Keeps the bytes of a row, as a copy unless `isOwned`. Returns true if the row was set in this turn for the first time.
   *
   * @throws DbFileError `LIMIT`
   */
  set(uuid: Uint32Array, bytes: Uint8Array, isOwned = false): boolean {
    let slot = this.#find(uuid);
    if (slot === -1) slot = this.#append(uuid);
    else this.#liveBytes -= this.#lengths[slot] as number;
    this.#store(slot, bytes, isOwned);
    const isFirst = this.#turns[slot] !== this.#turn;
    this.#turns[slot] = this.#turn;
    return isFirst;
  }

  /** Whether the row was set in this turn. */
  isSetNow(uuid: Uint32Array): boolean {
    const slot = this.#find(uuid);
    return slot !== -1 && this.#turns[slot] === this.#turn;
  }

  delete(uuid: Uint32Array): boolean {
    const slot = this.#find(uuid);
    if (slot === -1) return false;
    this.#liveBytes -= this.#lengths[slot] as number;
    this.#pieces[slot] = GONE;
    this.#size--;
    return true;
  }

  /** The bytes are views into memory that stays as it is until rows are set or deleted. */
  *entries(): Generator<readonly [string, Uint8Array]> {
    for (let slot = 0; slot < this.#slots; slot++)
      if (this.#pieces[slot] !== GONE) yield [this.#text(slot), this.#at(slot)];
  }

  *keys(): Generator<string> {
    for (let slot = 0; slot < this.#slots; slot++) if (this.#pieces[slot] !== GONE) yield this.#text(slot);
  }

  #text(slot: number): string {
    const u = this.#uuids;
    const at = slot * 4;
    return uuidText(u[at] as number, u[at + 1] as number, u[at + 2] as number, u[at + 3] as number);
  }

  #at(slot: number): Uint8Array {
    return this.#arena.at(this.#pieces[slot] as number, this.#offsets[slot] as number, this.#lengths[slot] as number);
  }

  #store(slot: number, bytes: Uint8Array, isOwned = false): void {
    const { piece, offset } = this.#arena.add(bytes, isOwned);
    this.#pieces[slot] = piece;
    this.#offsets[slot] = offset;
    this.#lengths[slot] = bytes.length;
    this.#liveBytes += bytes.length;
  }

  /** Returns the slot of a row, or -1. */
  #find(uuid: Uint32Array): number {
    const mask = this.#index.length - 1;
    let probes = 0;
    for (let at = hashWords(uuid, 0, 4) & mask; ; at = (at + 1) & mask) {
      const slot = (this.#index[at] as number) - 1;
      if (slot === -1) return -1;
      // Deleted rows do not count: inserting and deleting one row many times is not an attack.
      if (this.#pieces[slot] === GONE) continue;
      if (this.#isSame(slot, uuid)) return slot;
      if (++probes > PROBES_MAX)
        throw new DbFileError("LIMIT", "too many row uuids have the same hash; the file was made to slow down readers");
    }
  }

  #isSame(slot: number, uuid: Uint32Array): boolean {
    const u = this.#uuids;
    const at = slot * 4;
    return u[at] === uuid[0] && u[at + 1] === uuid[1] && u[at + 2] === uuid[2] && u[at + 3] === uuid[3];
  }

  #append(uuid: Uint32Array): number {
    if (this.#slots === this.#pieces.length) finish(this.reserve(1));
    const slot = this.#slots++;
    this.#uuids.set(uuid, slot * 4);
    this.#insert(slot);
    this.#size++;
    return slot;
  }

  #insert(slot: number): void {
    const mask = this.#index.length - 1;
    let at = hashWords(this.#uuids, slot * 4, 4) & mask;
    while (this.#index[at] !== 0) at = (at + 1) & mask;
    this.#index[at] = slot + 1;
  }

  /** Makes room and closes the gaps of rows that are gone; the order stays. */
  *#resize(slots: number): Generator<undefined, void> {
    this.#budget.take(slots * SLOT_BYTES, "the rows");
    const [uuids, pieces, offsets, lengths, turns, before] = [
      this.#uuids,
      this.#pieces,
      this.#offsets,
      this.#lengths,
      this.#turns,
      this.#slots,
    ];
    this.#uuids = new Uint32Array(slots * 4);
    this.#pieces = new Uint32Array(slots);
    this.#offsets = new Uint32Array(slots);
    this.#lengths = new Uint32Array(slots);
    this.#turns = new Uint32Array(slots);
    this.#index = new Int32Array(slots * 2);
    this.#slots = 0;
    for (let old = 0; old < before; old++) {
      if (old % STEP_SLOTS === STEP_SLOTS - 1) yield undefined;
      if (pieces[old] === GONE) continue;
      const slot = this.#slots++;
      this.#uuids.set(uuids.subarray(old * 4, old * 4 + 4), slot * 4);
      this.#pieces[slot] = pieces[old] as number;
      this.#offsets[slot] = offsets[old] as number;
      this.#lengths[slot] = lengths[old] as number;
      this.#turns[slot] = turns[old] as number;
      this.#insert(slot);
    }
    this.#budget.give(pieces.length * SLOT_BYTES);
  }

  /** Copies the rows together when more than half of the bytes belong to none. */
  *#collect(): Generator<undefined, void> {
    if (!this.isCrowded) return;
    const old = this.#arena;
    this.#arena = new Arena(this.#budget);
    this.#liveBytes = 0;
    let moved = 0;
    for (let slot = 0; slot < this.#slots; slot++) {
      const length = this.#lengths[slot] as number;
      moved += length + SLOT_BYTES;
      if (moved > STEP_BYTES) {
        moved = 0;
        yield undefined;
      }
      if (this.#pieces[slot] !== GONE)
        this.#store(slot, old.at(this.#pieces[slot] as number, this.#offsets[slot] as number, length));
    }
    old.drop();
  }
}
