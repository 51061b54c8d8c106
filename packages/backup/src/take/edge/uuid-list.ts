/** A list that stores each UUID in 16 bytes. As strings in an array, the UUIDs of a large table would take five times as much. */

const UUID_BYTES = 16;

export class UuidList implements Iterable<string> {
  #bytes: Buffer = Buffer.alloc(64 * UUID_BYTES);
  #length: number = 0;

  constructor(uuids: Iterable<string> = []) {
    for (const uuid of uuids) this.push(uuid);
  }

  get length(): number {
    return this.#length;
  }

  push(uuid: string): void {
    const offset = this.#length++ * UUID_BYTES;
    if (offset === this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * offset);
    this.#bytes.write(uuid.replaceAll("-", ""), offset, UUID_BYTES, "hex");
  }

  /** Returns the UUIDs from `start` up to, but not including, `end`. */
  slice(start: number, end: number): string[] {
    return Array.from({ length: Math.min(end, this.#length) - start }, (_none, index) => this.#at(start + index));
  }

  *[Symbol.iterator](): Iterator<string> {
    for (let index = 0; index < this.#length; index++) yield this.#at(index);
  }

  #at(index: number): string {
    const hex = this.#bytes.toString("hex", index * UUID_BYTES, (index + 1) * UUID_BYTES);
    return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
  }
}
