/** Reads a file through a window of limited size. */
import { Budget } from "../budget.ts";
import { DbFileError } from "../error.ts";

/** A source of bytes: an open file, or memory. */
export interface Readable {
  readonly sizeBytes: number;
  /** Up to `into.length` bytes from `offset`; fewer only at the end. */
  readAt(offset: number, into: Uint8Array): number;
  /** Reports that a walk over the log has reached one of its entries, counted from 1. */
  reachEntry?(entry: number, entries: number, offset: number): void;
}

/** Bytes `[start, end)`, from the start of the file. */
export type Span = { readonly start: number; readonly end: number };

/** Bytes of a long value that are read between two yields. */
const STEP_BYTES = 1 << 20;

export class Window {
  readonly source: Readable;
  /** A view of the window stays valid until the next call. */
  readonly bytes: Uint8Array;
  /** The window holds `[start, end)`. */
  start = 0;
  end = 0;

  readonly #budget: Budget;

  constructor(source: Readable, bytesMax: number, budget: Budget = new Budget()) {
    this.#budget = budget;
    this.source = source;
    this.bytes = new Uint8Array(bytesMax);
  }

  /** Moves the window so that it begins at or before `offset` and holds up to `bytes` from there, if the file has them. */
  need(offset: number, bytes: number): void {
    if (offset >= this.start && Math.min(offset + bytes, this.source.sizeBytes) <= this.end) return;
    this.start = offset;
    this.end = offset + this.source.readAt(offset, this.bytes);
  }

  /** The bytes of a span: a view of the window, valid until the next call, or a copy if they do not fit into it. */
  view({ start, end }: Span): Uint8Array {
    const length = end - start;
    if (length > this.bytes.length) {
      const copy = this.#room(start, length);
      if (this.source.readAt(start, copy) < length) throw tooShort(end);
      return copy;
    }
    this.need(start, length);
    if (this.end < end) throw tooShort(end);
    return this.bytes.subarray(start - this.start, end - this.start);
  }

  /** Reads the bytes of a long span, and leaves the window where it is. Yields now and then. */
  *read({ start, end }: Span): Generator<undefined, Uint8Array> {
    const copy = this.#room(start, end - start);
    for (let at = 0; at < copy.length; at += STEP_BYTES) {
      const piece = copy.subarray(at, at + STEP_BYTES);
      if (this.source.readAt(start + at, piece) < piece.length) throw tooShort(end);
      yield undefined;
    }
    return copy;
  }

  #room(start: number, length: number): Uint8Array {
    this.#budget.check(length, `the value of ${length} bytes at offset ${start}`, start);
    return new Uint8Array(length);
  }
}

function tooShort(offset: number): DbFileError {
  return new DbFileError("IO", "the file became shorter while it was being read", { offset });
}
