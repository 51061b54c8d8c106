/** Compares values without keeping them. */

/**
 * 64 bits that stand for a value. Equal values have equal fingerprints, so different fingerprints prove that values differ. If
 * different values have the same one, by chance or on purpose, the full check decides.
 */
export class Fingerprint {
  high = 0;
  low = 0;

  clear(): void {
    this.high = 0;
    this.low = 0;
  }

  /** Mixes 32 bits in. The order matters. Zeros leave an empty fingerprint as it is. */
  add(word: number): void {
    const high = Math.imul(this.high ^ word, 0x9e3779b1);
    const low = Math.imul(this.low ^ word, 0x85ebca6b);
    this.high = high ^ (high >>> 15);
    this.low = low ^ (low >>> 13);
  }

  addBytes(bytes: Uint8Array, from: number, to: number): void {
    for (let at = from; at < to; at++) this.add(bytes[at] as number);
  }

  /** Mixes another fingerprint in. The order matters. */
  append({ high, low }: Fingerprint): void {
    this.add(high);
    this.add(low);
    this.add(high);
    this.add(0);
  }

  /** Adds an element of a set or map. The order does not matter. */
  include({ high, low }: Fingerprint): void {
    this.high = (this.high + high) | 0;
    this.low = (this.low + low) | 0;
  }
}

/** Up to this number, comparing each with each other is faster than sorting. */
const FEW = 16;

/** Finds a fingerprint that appears twice among those of one set or map. */
export class Repeats {
  /** Of each fingerprint, the 53 bits that fit into a number. */
  #numbers = new Float64Array(FEW);
  #count = 0;

  clear(): void {
    this.#count = 0;
  }

  add({ high, low }: Fingerprint): void {
    if (this.#count === this.#numbers.length) {
      const longer = new Float64Array(2 * this.#count);
      longer.set(this.#numbers);
      this.#numbers = longer;
    }
    this.#numbers[this.#count++] = high * 2 ** 21 + (low >>> 11);
  }

  /** Writes the fingerprint that was added last into two words. */
  copyLast(into: Uint32Array): void {
    const number = this.#numbers[this.#count - 1] as number;
    into[0] = Math.floor(number / 2 ** 32);
    into[1] = number;
  }

  hasRepeat(): boolean {
    const numbers = this.#numbers;
    const count = this.#count;
    const isSorted = count > FEW;
    if (isSorted) numbers.subarray(0, count).sort();
    for (let at = 1; at < count; at++)
      for (let other = isSorted ? at - 1 : 0; other < at; other++) if (numbers[at] === numbers[other]) return true;
    return false;
  }
}
