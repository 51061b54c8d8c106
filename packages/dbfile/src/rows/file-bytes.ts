/** Reads rows that were left in their file. */
import { DbFileError } from "../error.ts";
import type { Readable } from "../scan/window.ts";

/** Bytes that are read at once while the rows are read in the order of the file. */
const AHEAD_BYTES = 1 << 16;
/** The most bytes between two rows that follow each other. */
const GAP_BYTES_MAX = 1 << 10;

export class FileBytes {
  readonly #source: Readable;
  /** The last read, and its offset. It is never overwritten, so callers can keep parts of it. */
  #block = new Uint8Array(0);
  #start = 0;

  constructor(source: Readable) {
    this.#source = source;
  }

  /** @throws DbFileError `IO`; `ARGUMENT` if the file was closed */
  at(offset: number, length: number): Uint8Array {
    const from = offset - this.#start;
    if (from >= 0 && from + length <= this.#block.length) return this.#block.subarray(from, from + length);
    const isNext = from >= 0 && from <= this.#block.length + GAP_BYTES_MAX;
    const block = new Uint8Array(isNext ? Math.max(length, AHEAD_BYTES) : length);
    const read = this.#source.readAt(offset, block);
    if (read < length) throw new DbFileError("IO", "the file became shorter while it was being read", { offset });
    this.#block = block.subarray(0, read);
    this.#start = offset;
    return block.subarray(0, length);
  }
}
