/**
 * Keeps the content of full slabs in memory that can be returned to the system at once. The memory of an ordinary buffer waits
 * for a full garbage collection, and then stays with the allocator of the process. A program that reads every row would
 * have the rows in memory twice.
 *
 * Only a resizable buffer can return its memory, but access to one is slow. So each row is copied to a window before it is read.
 */
import { SPARE_BYTES } from "./slab.ts";

/** The content of a full slab. */
export type StoredBytes = Uint8Array<ArrayBuffer>;

export class SlabStore {
  readonly #windowBytes: number;
  #window: DataView<ArrayBuffer> | undefined;
  /** Slabs are filled one after the other, so one spare block is enough. */
  #spare: Uint8Array | undefined;

  constructor(windowBytes: number) {
    this.#windowBytes = windowBytes;
  }

  /** Returns the memory for a slab of this size. */
  take(size: number): Uint8Array {
    const spare = this.#spare;
    this.#spare = undefined;
    return spare === undefined || spare.length < size + SPARE_BYTES ? new Uint8Array(size + SPARE_BYTES) : spare;
  }

  /** Takes back memory, and returns its content up to `end`. */
  store(bytes: Uint8Array, end: number): StoredBytes {
    const stored = new Uint8Array(new ArrayBuffer(end, { maxByteLength: end }), 0, end);
    stored.set(bytes.subarray(0, end));
    this.#spare = bytes;
    return stored;
  }

  /** The memory through which all full slabs of this store are read. */
  get window(): DataView<ArrayBuffer> {
    this.#window ??= new DataView(new ArrayBuffer(this.#windowBytes + SPARE_BYTES));
    return this.#window;
  }
}
