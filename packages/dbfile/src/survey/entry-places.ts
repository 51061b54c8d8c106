/** Remembers the places of log entries in 24 bytes each, so that the file need not be searched again. */
import { Budget } from "../budget.ts";
import type { RecordPlace } from "../record/record.ts";
import type { Span } from "../scan/window.ts";

const ENTRY_BYTES = 24;
const FIRST_CAPACITY = 1024;

/** Position 0 is the first entry behind the snapshot; an entry that overwrites others takes their positions. */
export class EntryPlaces {
  readonly #budget: Budget;
  #length = 0;
  #offsets = new Float64Array(FIRST_CAPACITY);
  #starts = new Float64Array(FIRST_CAPACITY);
  #ends = new Float64Array(FIRST_CAPACITY);
  #abandoned = false;

  /** If the budget is too small, the places are forgotten, and the file is read once more. */
  constructor(budget: Budget = new Budget()) {
    this.#budget = budget;
  }

  /** True if all entries are included. */
  get isWhole(): boolean {
    return !this.#abandoned;
  }

  get length(): number {
    return this.#length;
  }

  /** `transaction`: undefined for an entry without data. */
  set(position: number, { offset }: RecordPlace, transaction: Span | undefined): void {
    if (this.#abandoned) return;
    if (position === this.#offsets.length && !this.#grow()) return;
    this.#offsets[position] = offset;
    this.#starts[position] = transaction?.start ?? 0;
    this.#ends[position] = transaction?.end ?? 0;
    this.#length = position + 1;
  }

  /** Forgets all places. */
  abandon(): void {
    if (this.#abandoned) return;
    this.#abandoned = true;
    this.#budget.give((this.#offsets.length - FIRST_CAPACITY) * ENTRY_BYTES);
    this.#offsets = this.#starts = this.#ends = new Float64Array(0);
    this.#length = 0;
  }

  /** Of the record, bytes from the start of the file. */
  offset(position: number): number {
    return this.#offsets[position] as number;
  }

  /** Of the transaction; both are 0 if the entry has no data. */
  start(position: number): number {
    return this.#starts[position] as number;
  }

  end(position: number): number {
    return this.#ends[position] as number;
  }

  #grow(): boolean {
    const more = this.#offsets.length * ENTRY_BYTES;
    if (!this.#budget.has(more)) {
      this.abandon();
      return false;
    }
    this.#budget.take(more, "the log entry offsets");
    const longer = (from: Float64Array): Float64Array<ArrayBuffer> => {
      const to = new Float64Array(2 * from.length);
      to.set(from);
      return to;
    };
    this.#offsets = longer(this.#offsets);
    this.#starts = longer(this.#starts);
    this.#ends = longer(this.#ends);
    return true;
  }
}
