/** A block of memory that holds values in a compact form, until they are read. Its content is only appended to. */
import { SHARED_LENGTH_MAX, sharedAscii } from "./shared-strings.ts";

/** Returns the text of bytes below 0x80. */
export type AsciiDecoder = (bytes: Uint8Array, start: number, end: number) => string;

/** Bytes before a string, which hold its length. */
export const LENGTH_BYTES = 2;
/** Strings are copied and compared four bytes at a time, so a few bytes after the last one are touched. */
export const SPARE_BYTES = 16;

export class Slab {
  bytes: Uint8Array;
  view: DataView;
  /** The end of the content. */
  end = 0;
  /** A writer gives up when it has reached this index. It may pass it by one number. */
  limit: number;
  readonly #decode: AsciiDecoder;

  constructor(size: number, decode: AsciiDecoder, bytes: Uint8Array = new Uint8Array(size + SPARE_BYTES)) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer);
    this.limit = size;
    this.#decode = decode;
  }

  lengthAt(at: number): number {
    return this.view.getUint16(at, true);
  }

  /** Returns the string at an index. A short one that was read before is recognized by its bytes, and is not made again. */
  sharedString(at: number): string {
    const length = this.lengthAt(at);
    if (length > SHARED_LENGTH_MAX) return this.string(at);
    return sharedAscii(this.bytes, this.view, at + LENGTH_BYTES, length, this.#decode);
  }

  /** Returns the string at an index, which is not expected again. */
  string(at: number): string {
    return this.#decode(this.bytes, at + LENGTH_BYTES, at + LENGTH_BYTES + this.lengthAt(at));
  }

  /** Returns whether the string at `one` sorts before that at `other`. */
  isBefore(one: number, other: number): boolean {
    const { bytes } = this;
    const oneLength = this.lengthAt(one);
    const otherLength = this.lengthAt(other);
    const end = LENGTH_BYTES + Math.min(oneLength, otherLength);
    for (let index = LENGTH_BYTES; index < end; index++) {
      const order = (bytes[one + index] as number) - (bytes[other + index] as number);
      if (order !== 0) return order < 0;
    }
    return oneLength < otherLength;
  }
}
