/** Marks for millions of short keys, in about one and a half times the bytes of the keys. */
import type { Budget } from "../budget.ts";
import { DbFileError } from "../error.ts";
import { hashWords } from "../rows/uuid-bytes.ts";

/** Small hash tables grow one at a time. A single one would stop the process, and need its memory twice meanwhile. */
const SHARD_BITS = 8;
const FIRST_SLOTS = 8;
const LOAD_MAX = 0.8;
const GROWTH = 1.4;
/** Slots that a search may read. Only keys that were made to share a hash need more. */
const PROBES_MAX = 2_000;
/** A shard may have this many keys, and this part of all keys. Only keys that were made to share a shard need more. */
const SHARD_KEYS_MAX = 1_000;
const SHARD_PART_MAX = 1 / 16;
const ALL_MARKS = 0xff;

/** A slot without marks is free. */
type Shard = { readonly keys: Uint32Array; readonly marks: Uint8Array; size: number };

export class KeyMarks {
  readonly #words: number;
  readonly #budget: Budget;
  readonly #shards: (Shard | undefined)[] = new Array(1 << SHARD_BITS).fill(undefined);
  #size = 0;

  /** `words`: the length of each key. */
  constructor(words: number, budget: Budget) {
    this.#words = words;
    this.#budget = budget;
  }

  /** Adds marks, which are bits of a byte, to a key. Returns the marks that it had before. @throws DbFileError `LIMIT` */
  mark(key: Uint32Array, marks: number): number {
    return this.#change(key, marks, ALL_MARKS);
  }

  /** Replaces the marks of a key. `marks` must not be zero. @throws DbFileError `LIMIT` */
  set(key: Uint32Array, marks: number): void {
    this.#change(key, marks, 0);
  }

  /** Returns the marks of a key, or zero. */
  get(key: Uint32Array): number {
    const hash = hashWords(key, 0, this.#words);
    const shard = this.#shards[hash & ((1 << SHARD_BITS) - 1)];
    return shard?.marks[this.#slotOf(shard, hash, key, 0)] ?? 0;
  }

  /** Returns the memory to the budget. */
  drop(): void {
    for (const shard of this.#shards) this.#budget.give((shard?.marks.length ?? 0) * (4 * this.#words + 1));
    this.#shards.fill(undefined);
    this.#size = 0;
  }

  #change(key: Uint32Array, marks: number, kept: number): number {
    const hash = hashWords(key, 0, this.#words);
    const number = hash & ((1 << SHARD_BITS) - 1);
    let shard = this.#shards[number];
    if (shard === undefined || shard.size >= shard.marks.length * LOAD_MAX) {
      shard = this.#grown(shard);
      this.#shards[number] = shard;
    }
    const before = this.#put(shard, hash, key, 0, marks, kept);
    if (before === 0) this.#size++;
    return before;
  }

  #put(shard: Shard, hash: number, from: Uint32Array, at: number, added: number, kept: number): number {
    const slot = this.#slotOf(shard, hash, from, at);
    if (slot === -1) throw crowded();
    const words = this.#words;
    const before = shard.marks[slot] as number;
    if (before === 0) {
      for (let word = 0; word < words; word++) shard.keys[slot * words + word] = from[at + word] as number;
      shard.size++;
    }
    shard.marks[slot] = (before & kept) | added;
    return before;
  }

  /** Returns the slot of a key, or the free one that it would get. Returns -1 if the search is too long. */
  #slotOf({ keys, marks }: Shard, hash: number, from: Uint32Array, at: number): number {
    const words = this.#words;
    let slot = (hash >>> SHARD_BITS) % marks.length;
    for (let probes = 0; probes < PROBES_MAX; probes++) {
      if (marks[slot] === 0) return slot;
      let word = 0;
      while (word < words && keys[slot * words + word] === from[at + word]) word++;
      if (word === words) return slot;
      if (++slot === marks.length) slot = 0;
    }
    return -1;
  }

  #grown(old: Shard | undefined): Shard {
    if (old !== undefined && old.size > SHARD_KEYS_MAX + this.#size * SHARD_PART_MAX) throw crowded();
    const words = this.#words;
    const oldSlots = old?.marks.length ?? 0;
    const slots = Math.max(FIRST_SLOTS, Math.ceil(oldSlots * GROWTH));
    this.#budget.take((slots - oldSlots) * (4 * words + 1), "the keys of the rows");
    const shard = { keys: new Uint32Array(slots * words), marks: new Uint8Array(slots), size: 0 };
    if (old === undefined) return shard;
    for (let slot = 0; slot < oldSlots; slot++) {
      const marks = old.marks[slot] as number;
      if (marks !== 0) this.#put(shard, hashWords(old.keys, slot * words, words), old.keys, slot * words, marks, 0);
    }
    return shard;
  }
}

function crowded(): DbFileError {
  return new DbFileError(
    "LIMIT",
    "too many keys have the same hash. The file may have been crafted to slow down readers",
  );
}
