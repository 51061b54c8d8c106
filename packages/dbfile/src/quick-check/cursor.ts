/**
 * Reads the compact JSON that servers write, directly from bytes. It builds no values. A method that returns false has found
 * something else, or the end of the window.
 */
import type { Readable } from "../scan/window.ts";

const ENCODER = new TextEncoder();
/** Zeros behind the window. No token contains one, so no loop needs to know where the window ends. */
const PADDING_BYTES = 64;
/** Enough for the name of a table, or for an annotation. */
const FIRST_WINDOW_BYTES = 1 << 16;

export const bytesOf = (text: string): Uint8Array => ENCODER.encode(text);

export class Cursor {
  readonly bytes: Uint8Array;
  /** The next byte in {@link bytes}. */
  at = 0;
  readonly #source: Readable;
  /** The offset of `bytes[0]` in the file. */
  #start = 0;
  #windowBytes: number;

  constructor(source: Readable, windowBytesMax: number) {
    this.#source = source;
    this.bytes = new Uint8Array(Math.min(windowBytesMax, source.sizeBytes) + PADDING_BYTES);
    this.#windowBytes = Math.min(FIRST_WINDOW_BYTES, this.bytes.length - PADDING_BYTES);
  }

  /** The offset of the next byte in the file. */
  get offset(): number {
    return this.#start + this.at;
  }

  /** Lets the window begin at an offset, and continues there. */
  moveTo(offset: number): void {
    const end = this.#source.readAt(offset, this.bytes.subarray(0, this.#windowBytes));
    this.bytes.fill(0, end, end + PADDING_BYTES);
    this.#start = offset;
    this.at = 0;
  }

  /** Doubles the window for all later moves. Returns false if it has its largest size already. */
  widen(): boolean {
    const before = this.#windowBytes;
    this.#windowBytes = Math.min(2 * before, this.bytes.length - PADDING_BYTES);
    return this.#windowBytes > before;
  }

  /** Passes a byte, if it comes next. */
  skip(byte: number): boolean {
    if (this.bytes[this.at] !== byte) return false;
    this.at++;
    return true;
  }

  /** Passes these bytes, if they come next. */
  skipAll(wanted: Uint8Array): boolean {
    const { bytes, at } = this;
    for (let part = 0; part < wanted.length; part++) if (bytes[at + part] !== wanted[part]) return false;
    this.at = at + wanted.length;
    return true;
  }
}
