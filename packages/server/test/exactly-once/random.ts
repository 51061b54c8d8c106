import { hash } from "node:crypto";

/** Random choices that the same seed repeats. */
export class Random {
  readonly #seed: number;
  #drawn = 0;

  constructor(seed: number) {
    this.#seed = seed;
  }

  /** Returns a whole number from `min` to `max`, both included. */
  between(min: number, max: number): number {
    return min + (Number.parseInt(this.#next().slice(0, 12), 16) % (max - min + 1));
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.between(0, choices.length - 1)] as T;
  }

  uuid(): string {
    return this.#next().replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, "$1-$2-4$3-8$4-$5");
  }

  #next(): string {
    return hash("sha256", `${this.#seed} ${this.#drawn++}`);
  }
}
