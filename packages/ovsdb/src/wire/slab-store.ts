/**
 * Keeps the content of full slabs in memory that can be returned to the system at once. The memory of an ordinary buffer waits
 * for a full garbage collection, and then stays with the allocator of the process. A program that reads every row would
 * have the rows in memory twice.
 *
 * Only a resizable buffer can return its memory, but access to one is slow. So the content is copied back before it is read.
 */
import { SPARE_BYTES } from "./slab.ts";

/** The content of a slab that is not being read. */
export type StoredBytes = ArrayBuffer & { readonly maxByteLength: number; resize(size: number): void };

/** Node.js 20 has resizable buffers, but the types of ES2023 do not. */
const ResizableBuffer = ArrayBuffer as unknown as new (size: number, options: { maxByteLength: number }) => StoredBytes;

export class SlabStore {
  /** Slabs are filled in order, and a loop over a table reads them in order. So one spare block is enough. */
  #spare: Uint8Array | undefined;

  /** Returns the memory for a slab of this size. */
  take(size: number): Uint8Array {
    const spare = this.#spare;
    this.#spare = undefined;
    return spare === undefined || spare.length < size + SPARE_BYTES ? new Uint8Array(size + SPARE_BYTES) : spare;
  }

  /** Takes back memory whose content is no longer needed. */
  recycle(bytes: Uint8Array): void {
    this.#spare = bytes;
  }

  /** Takes back memory, and returns its content up to `end`. */
  store(bytes: Uint8Array, end: number): StoredBytes {
    // A writer may pass the size of its slab by one number.
    const stored = new ResizableBuffer(end, { maxByteLength: Math.max(bytes.length - SPARE_BYTES, end) });
    new Uint8Array(stored).set(bytes.subarray(0, end));
    this.recycle(bytes);
    return stored;
  }

  /** Returns memory with the content, and frees `stored`. */
  restore(stored: StoredBytes): Uint8Array {
    const bytes = this.take(stored.maxByteLength);
    bytes.set(new Uint8Array(stored));
    stored.resize(0);
    return bytes;
  }
}
