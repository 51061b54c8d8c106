/** Counts by key, for keys of any kind. */
import type { Budget } from "../budget.ts";
import { ShardedMap } from "../rows/sharded-map.ts";

/** What a key in a map needs besides its characters. */
export const KEY_BYTES = 80;

/** Numbers by key, without zeros. */
export class Tally {
  readonly #numbers = new ShardedMap<number>();
  readonly #budget: Budget;
  #bytes = 0;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  get(key: string): number {
    return this.#numbers.get(key) ?? 0;
  }

  add(key: string, amount: number): void {
    const before = this.get(key);
    const bytes = before === 0 ? KEY_BYTES + key.length : before + amount === 0 ? -KEY_BYTES - key.length : 0;
    if (bytes !== 0) this.#budget.take(bytes, "the references and indexes");
    this.#bytes += bytes;
    if (before + amount === 0) this.#numbers.delete(key);
    else this.#numbers.set(key, before + amount);
  }

  entries(): Iterable<readonly [string, number]> {
    return this.#numbers.entries();
  }

  /** Returns the memory to the budget. */
  drop(): void {
    this.#budget.give(this.#bytes);
    this.#bytes = 0;
  }
}
