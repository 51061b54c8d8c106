/**
 * Keeps the content of full slabs in memory that can be returned to the system at once. The memory of an ordinary buffer waits
 * for a full garbage collection, and then stays with the allocator of the process. A program that reads every row would
 * have the rows in memory twice.
 *
 * Only a resizable buffer can return its memory, but access to one is slow. So the content is copied back before it is read.
 */
import { type AsciiDecoder, Slab } from "./slab.ts";

/** The content of a slab that is not being read. */
export type StoredBytes = ArrayBuffer & { readonly maxByteLength: number; resize(size: number): void };

/** Node.js 20 has resizable buffers, but the types of ES2023 do not. */
const ResizableBuffer = ArrayBuffer as unknown as new (size: number, options: { maxByteLength: number }) => StoredBytes;

export class SlabStore {
  readonly #decode: AsciiDecoder;
  /** Slabs are filled in order, and a loop over a table reads them in order. So one spare slab is enough. */
  #spare: Slab | undefined;

  constructor(decode: AsciiDecoder) {
    this.#decode = decode;
  }

  /** Returns an empty slab of at least this size. */
  take(size: number): Slab {
    const spare = this.#spare;
    this.#spare = undefined;
    if (spare === undefined || spare.size < size) return new Slab(size, this.#decode);
    spare.end = 0;
    return spare;
  }

  /** Takes back a slab whose content is no longer needed. */
  recycle(slab: Slab): void {
    this.#spare = slab;
  }

  /** Takes back a slab, and returns its content. */
  store(slab: Slab): StoredBytes {
    // A writer may pass the size by one number.
    const stored = new ResizableBuffer(slab.end, { maxByteLength: Math.max(slab.size, slab.end) });
    new Uint8Array(stored).set(slab.bytes.subarray(0, slab.end));
    this.recycle(slab);
    return stored;
  }

  /** Returns a slab with the content, and frees `stored`. */
  restore(stored: StoredBytes): Slab {
    const slab = this.take(stored.maxByteLength);
    slab.bytes.set(new Uint8Array(stored));
    slab.end = stored.byteLength;
    stored.resize(0);
    return slab;
  }
}
