/**
 * A map from row uuid to the bytes of a row, in insertion order. An open-addressed hash table over typed arrays: a row needs
 * about 45 bytes, and its own unless they stay in the file.
 */
import { Budget } from "../budget.ts";
import { DbFileError } from "../error.ts";
import { finish } from "../scan/slices.ts";
import { Arena } from "./arena.ts";
import type { FileBytes } from "./file-bytes.ts";
import { hashWords, readUuidText, uuidText } from "./uuid-bytes.ts";

const FIRST_SLOTS = 8;
/** Fewer unused bytes are not worth the work of moving the rest. */
const GARBAGE_BYTES_MIN = 4 << 20;
/**
 * Slots that a search may read. At most half of the index is used, so random uuids need a few; a file whose uuids are made to
 * share one hash would take hours.
 */
const PROBES_MAX = 2_000;
/** The words of a slot behind the four of its uuid. `TURN` is the turn in which the slot was set last. */
const [PIECE, OFFSET, LENGTH, TURN] = [4, 5, 6, 7];
const SLOT_WORDS = 8;
/** The piece of a slot whose row is gone. */
const GONE = 0xffffffff;
/** Pieces from this one on are parts of the file, of 4 GiB each. */
const IN_FILE = 0x80000000;
const FILE_PIECE_BYTES = 2 ** 32;
/** A longer row is kept in memory, because reading it again in one step would stall the event loop. */
const IN_FILE_BYTES_MAX = 1 << 23;
/** A slot, and two words of the index. */
const SLOT_BYTES = 4 * (SLOT_WORDS + 2);
/** Slots are stored in pages, so that growing does not need their memory twice. */
const PAGE_BITS = 14;
const PAGE_SLOTS = 1 << PAGE_BITS;
/** Bytes of rows that are moved in one step. */
const STEP_BYTES = 1 << 22;

/** Returns the position of a slot's first word in its page. */
const firstWord = (slot: number): number => (slot & (PAGE_SLOTS - 1)) * SLOT_WORDS;

export class RowMap {
  readonly #budget: Budget;
  readonly #file: FileBytes | undefined;
  #arena: Arena;
  readonly #pages: Uint32Array[] = [new Uint32Array(FIRST_SLOTS * SLOT_WORDS)];
  #turn = 1;
  /** Slot + 1 by hash, twice as long as there may be slots; 0 for none. */
  #index = new Int32Array(FIRST_SLOTS * 2);
  #slots = 0;
  #size = 0;
  /** Of the rows that are not gone. */
  #arenaBytes = 0;
  #fileBytes = 0;
  readonly #key = new Uint32Array(4);

  /** With `file`, a row that is set with its offset is read from there when it is needed. */
  constructor(budget: Budget = new Budget(), file?: FileBytes) {
    this.#budget = budget;
    this.#file = file;
    this.#arena = new Arena(budget);
    budget.take(FIRST_SLOTS * SLOT_BYTES, "the rows");
  }

  /** True if most bytes in memory belong to rows that are gone; {@link reserve} drops them. */
  get isCrowded(): boolean {
    const garbage = this.#arena.totalBytes - this.#arenaBytes;
    return garbage >= GARBAGE_BYTES_MIN && garbage >= this.#arenaBytes;
  }

  get size(): number {
    return this.#size;
  }

  /** Of all rows together. */
  get bytes(): number {
    return this.#arenaBytes + this.#fileBytes;
  }

  get(uuid: Uint32Array): Uint8Array | undefined {
    const slot = this.#find(uuid);
    return slot === -1 ? undefined : this.#at(slot);
  }

  getText(uuid: string): Uint8Array | undefined {
    return readUuidText(uuid, this.#key) ? this.get(this.#key) : undefined;
  }

  hasText(uuid: string): boolean {
    return readUuidText(uuid, this.#key) && this.#find(this.#key) !== -1;
  }

  /** Begins a turn, in which each row is set or marked once. */
  nextTurn(): void {
    this.#turn++;
  }

  /** Marks a row for this turn. Returns false if it does not exist, or was set or marked before. */
  markText(uuid: string): boolean {
    const slot = readUuidText(uuid, this.#key) ? this.#find(this.#key) : -1;
    return slot !== -1 && this.#mark(slot);
  }

  /**
   * Makes room for more rows, and drops the bytes of rows that are gone. Yields now and then; `set` without it does the same in
   * one step, which takes long for a million rows.
   */
  *reserve(rows: number): Generator<undefined, void> {
    yield* this.#collect();
    if (this.#slots + rows <= this.#index.length / 2) return;
    let slots = FIRST_SLOTS;
    while (slots < 1.25 * (this.#size + rows)) slots *= 2;
    yield* this.#resize(slots);
  }

  /**
   * Keeps the bytes of a row, as a copy unless `isOwned`. `offset`: where they are in the file. Returns true if the row was set
   * in this turn for the first time.
   *
   * @throws DbFileError `LIMIT`
   */
  set(uuid: Uint32Array, bytes: Uint8Array, isOwned = false, offset?: number): boolean {
    let slot = this.#find(uuid);
    if (slot === -1) slot = this.#append(uuid);
    else this.#release(slot);
    if (offset === undefined || this.#file === undefined || bytes.length > IN_FILE_BYTES_MAX)
      this.#store(slot, bytes, isOwned);
    else {
      this.#place(slot, IN_FILE + Math.floor(offset / FILE_PIECE_BYTES), offset % FILE_PIECE_BYTES, bytes.length);
      this.#fileBytes += bytes.length;
    }
    return this.#mark(slot);
  }

  /** Replaces the bytes of a row that exists, and keeps them. That does not count as setting it in this turn. */
  rewrite(uuid: string, bytes: Uint8Array): void {
    readUuidText(uuid, this.#key);
    const slot = this.#find(this.#key);
    this.#release(slot);
    this.#store(slot, bytes, true);
  }

  /** Whether the row was set in this turn. */
  isSetNow(uuid: Uint32Array): boolean {
    const slot = this.#find(uuid);
    return slot !== -1 && this.#word(slot, TURN) === this.#turn;
  }

  delete(uuid: Uint32Array): boolean {
    const slot = this.#find(uuid);
    if (slot === -1) return false;
    this.#release(slot);
    this.#place(slot, GONE, 0, 0);
    this.#size--;
    return true;
  }

  /** The bytes are views into memory that stays as it is until rows are set or deleted. */
  *entries(): Generator<readonly [string, Uint8Array]> {
    for (let slot = 0; slot < this.#slots; slot++)
      if (this.#word(slot, PIECE) !== GONE) yield [this.#text(slot), this.#at(slot)];
  }

  *keys(): Generator<string> {
    for (let slot = 0; slot < this.#slots; slot++) if (this.#word(slot, PIECE) !== GONE) yield this.#text(slot);
  }

  #page(slot: number): Uint32Array {
    return this.#pages[slot >>> PAGE_BITS] as Uint32Array;
  }

  #word(slot: number, word: number): number {
    return this.#page(slot)[firstWord(slot) + word] as number;
  }

  #text(slot: number): string {
    return uuidText(this.#word(slot, 0), this.#word(slot, 1), this.#word(slot, 2), this.#word(slot, 3));
  }

  #at(slot: number): Uint8Array {
    const piece = this.#word(slot, PIECE);
    const offset = this.#word(slot, OFFSET);
    const length = this.#word(slot, LENGTH);
    if (piece < IN_FILE) return this.#arena.at(piece, offset, length);
    return (this.#file as FileBytes).at((piece - IN_FILE) * FILE_PIECE_BYTES + offset, length);
  }

  #mark(slot: number): boolean {
    const isFirst = this.#word(slot, TURN) !== this.#turn;
    this.#page(slot)[firstWord(slot) + TURN] = this.#turn;
    return isFirst;
  }

  #store(slot: number, bytes: Uint8Array, isOwned = false): void {
    const { piece, offset } = this.#arena.add(bytes, isOwned);
    this.#place(slot, piece, offset, bytes.length);
    this.#arenaBytes += bytes.length;
  }

  #place(slot: number, piece: number, offset: number, length: number): void {
    const page = this.#page(slot);
    const at = firstWord(slot);
    page[at + PIECE] = piece;
    page[at + OFFSET] = offset;
    page[at + LENGTH] = length;
  }

  #release(slot: number): void {
    if (this.#word(slot, PIECE) < IN_FILE) this.#arenaBytes -= this.#word(slot, LENGTH);
    else this.#fileBytes -= this.#word(slot, LENGTH);
  }

  /** Returns the slot of a row, or -1. */
  #find(uuid: Uint32Array): number {
    const mask = this.#index.length - 1;
    let probes = 0;
    for (let at = hashWords(uuid, 0, 4) & mask; ; at = (at + 1) & mask) {
      const slot = (this.#index[at] as number) - 1;
      if (slot === -1) return -1;
      const page = this.#page(slot);
      const first = firstWord(slot);
      // Deleted rows do not count: inserting and deleting one row many times is not an attack.
      if (page[first + PIECE] === GONE) continue;
      let word = 0;
      while (word < 4 && page[first + word] === uuid[word]) word++;
      if (word === 4) return slot;
      if (++probes > PROBES_MAX)
        throw new DbFileError(
          "LIMIT",
          "too many row UUIDs have the same hash. The file may have been crafted to slow down readers",
        );
    }
  }

  #append(uuid: Uint32Array): number {
    if (this.#slots === this.#index.length / 2) finish(this.reserve(1));
    const slot = this.#slots++;
    if (slot >>> PAGE_BITS === this.#pages.length) this.#pages.push(new Uint32Array(PAGE_SLOTS * SLOT_WORDS));
    const page = this.#page(slot);
    page.set(uuid, firstWord(slot));
    page[firstWord(slot) + TURN] = 0;
    this.#insert(slot);
    this.#size++;
    return slot;
  }

  #insert(slot: number): void {
    const mask = this.#index.length - 1;
    let at = hashWords(this.#page(slot), firstWord(slot), 4) & mask;
    while (this.#index[at] !== 0) at = (at + 1) & mask;
    this.#index[at] = slot + 1;
  }

  /** Makes room and closes the gaps of rows that are gone; the order stays. */
  *#resize(slots: number): Generator<undefined, void> {
    this.#budget.take((slots - this.#index.length / 2) * SLOT_BYTES, "the rows");
    const firstWords = Math.min(slots, PAGE_SLOTS) * SLOT_WORDS;
    if (this.#page(0).length < firstWords) {
      const longer = new Uint32Array(firstWords);
      longer.set(this.#page(0));
      this.#pages[0] = longer;
    }
    const before = this.#slots;
    this.#index = new Int32Array(slots * 2);
    this.#slots = 0;
    for (let old = 0; old < before; old++) {
      if (old % PAGE_SLOTS === PAGE_SLOTS - 1) yield undefined;
      if (this.#word(old, PIECE) === GONE) continue;
      const slot = this.#slots++;
      if (slot < old)
        for (let word = 0; word < SLOT_WORDS; word++) this.#page(slot)[firstWord(slot) + word] = this.#word(old, word);
      this.#insert(slot);
    }
    this.#pages.length = Math.max(1, Math.ceil(this.#slots / PAGE_SLOTS));
  }

  /** Copies the rows together when more than half of the bytes belong to none. */
  *#collect(): Generator<undefined, void> {
    if (!this.isCrowded) return;
    const old = this.#arena;
    this.#arena = new Arena(this.#budget);
    this.#arenaBytes = 0;
    let moved = 0;
    for (let slot = 0; slot < this.#slots; slot++) {
      const piece = this.#word(slot, PIECE);
      const length = piece < IN_FILE ? this.#word(slot, LENGTH) : 0;
      moved += length + SLOT_BYTES;
      if (moved > STEP_BYTES) {
        moved = 0;
        yield undefined;
      }
      if (piece < IN_FILE) this.#store(slot, old.at(piece, this.#word(slot, OFFSET), length));
    }
    old.drop();
  }
}
