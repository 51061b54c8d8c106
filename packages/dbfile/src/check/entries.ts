/** The entries of one log in 32 bytes each: enough to compare logs, and to find an entry in its file again. */
import { Budget } from "../budget.ts";

const ENTRY_BYTES = 32;

const FIRST_CAPACITY = 1024;

export class EntryTable {
  readonly #budget: Budget;
  #length = 0;
  #terms = new Float64Array(FIRST_CAPACITY);
  #offsets = new Float64Array(FIRST_CAPACITY);
  #records = new Float64Array(FIRST_CAPACITY);
  /** The first 60 bits of the body's SHA-1, and whether the entry has data in the lowest bits of the second. */
  #digests = new Uint32Array(2 * FIRST_CAPACITY);

  constructor(budget: Budget = new Budget()) {
    this.#budget = budget;
  }

  get length(): number {
    return this.#length;
  }

  /**
   * @param digest hexadecimal digits of the hash over the record's body.
   * @throws DbFileError `LIMIT`
   */
  push(term: number, record: number, offset: number, digest: string, hasData: boolean): void {
    if (this.#length === this.#terms.length) this.#grow();
    const at = this.#length++;
    this.#terms[at] = term;
    this.#records[at] = record;
    this.#offsets[at] = offset;
    this.#digests[2 * at] = hexNumber(digest, 0, 8);
    this.#digests[2 * at + 1] = hexNumber(digest, 8, 15) * 2 + (hasData ? 1 : 0);
  }

  /** Forgets all from this position on. */
  truncate(length: number): void {
    this.#length = Math.min(this.#length, length);
  }

  term(at: number): number {
    return this.#terms[at] as number;
  }

  /** Number of the record in its file. */
  record(at: number): number {
    return this.#records[at] as number;
  }

  /** Of the record in its file, bytes. */
  offset(at: number): number {
    return this.#offsets[at] as number;
  }

  hasData(at: number): boolean {
    return ((this.#digests[2 * at + 1] as number) & 1) === 1;
  }

  /** Whether two records have the same bytes. The same entry may have other bytes in another file. */
  sameBytes(at: number, other: EntryTable, otherAt: number): boolean {
    return (
      this.#digests[2 * at] === other.#digests[2 * otherAt] &&
      this.#digests[2 * at + 1] === other.#digests[2 * otherAt + 1]
    );
  }

  #grow(): void {
    this.#budget.take(this.#length * ENTRY_BYTES, "a Raft log with this many entries");
    const capacity = 2 * this.#length;
    this.#terms = longer(this.#terms, new Float64Array(capacity));
    this.#offsets = longer(this.#offsets, new Float64Array(capacity));
    this.#records = longer(this.#records, new Float64Array(capacity));
    this.#digests = longer(this.#digests, new Uint32Array(2 * capacity));
  }
}

/** Reads up to eight digits in lower case, without the strings that `parseInt` needs. */
function hexNumber(text: string, from: number, to: number): number {
  let number = 0;
  for (let at = from; at < to; at++) {
    const code = text.charCodeAt(at);
    // The low four bits of "a" are 1, and only letters have bit 6.
    number = (number << 4) | ((code & 15) + 9 * (code >> 6));
  }
  return number;
}

function longer<T extends Float64Array | Uint32Array>(from: T, to: T): T {
  to.set(from as never);
  return to;
}
