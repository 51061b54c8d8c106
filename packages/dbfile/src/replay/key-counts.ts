/** Counts for millions of keys, in 15 to 25 bytes each. */
import type { Budget } from "../budget.ts";
import { DbFileError } from "../error.ts";
import { Fingerprint } from "../quick-check/fingerprint.ts";
import { KeyMarks } from "../quick-check/key-marks.ts";
import { readUuidText } from "../rows/uuid-bytes.ts";
import { Tally } from "./tally.ts";

/** A byte holds the count and one more, because zero marks a free slot. */
const COUNT_MAX = 254;

/** The count of a key is the sum of a byte and, for the few keys that need it, of a number in a {@link Tally}. */
export class KeyCounts {
  readonly #isUuid: boolean;
  readonly #words: Uint32Array;
  readonly #bytes: KeyMarks;
  readonly #rest: Tally;
  readonly #fingerprint = new Fingerprint();
  /** True if `#bytes` has refused a key, because too many have the same hash. */
  #isFull = false;

  /** Counts of UUIDs are exact. Texts with the same fingerprint share a count, so a count can be too high. */
  constructor(keys: "uuid" | "text", budget: Budget) {
    this.#isUuid = keys === "uuid";
    this.#words = new Uint32Array(this.#isUuid ? 4 : 2);
    this.#bytes = new KeyMarks(this.#words.length, budget);
    this.#rest = new Tally(budget);
  }

  get(key: string): number {
    return this.#rest.get(key) + (this.#read(key) ? Math.max(0, this.#bytes.get(this.#words) - 1) : 0);
  }

  /** @throws DbFileError `LIMIT` */
  add(key: string, amount: number): void {
    if (!this.#addToByte(key, amount)) this.#rest.add(key, amount);
  }

  /** Returns the memory to the budget. */
  drop(): void {
    this.#bytes.drop();
    this.#rest.drop();
  }

  #addToByte(key: string, amount: number): boolean {
    // A key with a number of its own keeps using it. Otherwise it could take away from the count of another text.
    if (this.#isFull || this.#rest.get(key) > 0 || !this.#read(key)) return false;
    const count = Math.max(0, this.#bytes.get(this.#words) - 1) + amount;
    if (count < 0 || count > COUNT_MAX) return false;
    try {
      this.#bytes.set(this.#words, count + 1);
    } catch (error) {
      if (!(error instanceof DbFileError)) throw error;
      this.#isFull = true;
    }
    return !this.#isFull;
  }

  #read(key: string): boolean {
    if (this.#isUuid) return readUuidText(key, this.#words);
    const fingerprint = this.#fingerprint;
    fingerprint.clear();
    for (let at = 0; at < key.length; at++) fingerprint.add(key.charCodeAt(at));
    this.#words[0] = fingerprint.high;
    this.#words[1] = fingerprint.low;
    return true;
  }
}
