/** Remembers which entries of a log were overwritten by a later leader (thesis §3.5). */
import { Budget } from "../budget.ts";

const TRUNCATION_BYTES = 16;

/**
 * An entry is dead if a later record truncates the log at its index or below. Only truncations that no later one reaches
 * below are kept, so both lists are sorted.
 */
export class Truncations {
  readonly #ordinals: number[] = [];
  readonly #indexes: number[] = [];
  #next = 0;
  readonly #budget: Budget;

  constructor(budget: Budget = new Budget()) {
    this.#budget = budget;
  }

  /** Record `ordinal` truncates the log at `index`. Ordinals must grow. */
  add(ordinal: number, index: number): void {
    while (this.#indexes.length > 0 && (this.#indexes.at(-1) as number) >= index) {
      this.#ordinals.pop();
      this.#indexes.pop();
      this.#budget.give(TRUNCATION_BYTES);
    }
    this.#budget.take(TRUNCATION_BYTES, "a Raft log with this many truncations");
    this.#ordinals.push(ordinal);
    this.#indexes.push(index);
  }

  /** Prepares {@link isDead} for the first record. */
  rewind(): void {
    this.#next = 0;
  }

  /** Returns true if the entry `index` in record `ordinal` was overwritten. Ordinals must grow between calls. */
  isDead(ordinal: number, index: number): boolean {
    while (this.#next < this.#ordinals.length && (this.#ordinals[this.#next] as number) <= ordinal) this.#next++;
    return this.#next < this.#indexes.length && (this.#indexes[this.#next] as number) <= index;
  }
}
