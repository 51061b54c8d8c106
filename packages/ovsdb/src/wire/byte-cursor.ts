/**
 * Reads JSON directly from bytes, for a caller that knows what comes next. It knows only the usual forms: no white space,
 * ASCII, whole numbers. For all other bytes, valid or not, a method returns null or false. The caller then leaves the text
 * to the general parser, so errors are reported in one place only.
 */
import { type AsciiDecoder, LENGTH_BYTES, type Slab } from "./slab.ts";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const MINUS = 0x2d;
const ZERO = 0x30;
/** A double holds every integer of 15 digits. */
const DIGITS_MAX = 15;

/** The character that a backslash and this byte mean; 0 if there is none, and for `\u`. */
const ESCAPED = new Uint8Array(256);
for (const letter of '"\\/bfnrt') ESCAPED[letter.charCodeAt(0)] = (JSON.parse(`"\\${letter}"`) as string).charCodeAt(0);

const UUID_BYTES = 36;
const IN_UUID = new Uint8Array(256);
for (const character of "0123456789abcdef-") IN_UUID[character.charCodeAt(0)] = 1;

/** A fixed ASCII text, prepared for {@link ByteCursor.skip}. */
export class Token {
  readonly length: number;
  /** Four bytes each. The last word ends with the text, so it can overlap the one before. */
  readonly words: Int32Array;

  /** `text` has at least four characters. */
  constructor(text: string) {
    const view = new DataView(Uint8Array.from(text, (character) => character.charCodeAt(0)).buffer);
    this.length = view.byteLength;
    this.words = Int32Array.from({ length: Math.ceil(this.length / 4) }, (_none, index) =>
      view.getInt32(Math.min(4 * index, this.length - 4), true),
    );
  }
}

export class ByteCursor {
  /** The index of the next byte. After a result of null, it can be anywhere. */
  position: number;
  readonly decode: AsciiDecoder;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #end: number;

  constructor(bytes: Uint8Array, start: number, end: number, decode: AsciiDecoder) {
    this.position = start;
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, end);
    this.#end = end;
    this.decode = decode;
  }

  /** Consumes the byte if it comes next. */
  skipByte(byte: number): boolean {
    if (this.position >= this.#end || this.#bytes[this.position] !== byte) return false;
    this.position++;
    return true;
  }

  /** Consumes the token if it comes next. */
  skip({ length, words }: Token): boolean {
    const start = this.position;
    if (start + length > this.#end) return false;
    const view = this.#view;
    const last = words.length - 1;
    for (let index = 0; index < last; index++)
      if (view.getInt32(start + 4 * index, true) !== words[index]) return false;
    if (view.getInt32(start + length - 4, true) !== words[last]) return false;
    this.position = start + length;
    return true;
  }

  /** Reads the digits of an integer. The caller must check that a separator follows, and not a fraction. */
  integer(): number | null {
    const isNegative = this.skipByte(MINUS);
    const start = this.position;
    let at = start;
    let value = 0;
    for (; at < this.#end; at++) {
      const digit = (this.#bytes[at] as number) - ZERO;
      if (digit < 0 || digit > 9) break;
      value = 10 * value + digit;
    }
    const digits = at - start;
    if (digits === 0 || digits > DIGITS_MAX || (digits > 1 && this.#bytes[start] === ZERO)) return null;
    this.position = at;
    return isNegative ? 0 - value : value;
  }

  /** Reads a string of 36 lower-case hexadecimal digits and hyphens. It does not check where the hyphens are. */
  uuid(): string | null {
    const bytes = this.#bytes;
    const start = this.position + 1;
    const end = start + UUID_BYTES;
    if (end >= this.#end || bytes[start - 1] !== QUOTE || bytes[end] !== QUOTE) return null;
    for (let at = start; at < end; at++) if (IN_UUID[bytes[at] as number] === 0) return null;
    this.position = end + 1;
    return this.decode(bytes, start, end);
  }

  /** Appends a string to a slab, with its length before it and its escapes resolved. */
  copyString(slab: Slab): boolean {
    if (!this.skipByte(QUOTE)) return false;
    const bytes = this.#bytes;
    const view = this.#view;
    const target = slab.view;
    const first = slab.end + LENGTH_BYTES;
    let at = this.position;
    let to = first;
    const end = Math.min(this.#end, at + slab.limit - first);
    // Most bytes of a reply pass through this loop, so it takes four at a time.
    while (at + 4 <= end) {
      const word = view.getInt32(at, true);
      target.setInt32(to, word, true);
      const special = specialBytes(word);
      if (special === 0) {
        at += 4;
        to += 4;
        continue;
      }
      const plain = (31 - Math.clz32(special & -special)) >> 3;
      at += plain;
      to += plain;
      if (bytes[at] === QUOTE) {
        this.position = at + 1;
        target.setUint16(slab.end, to - first, true);
        slab.end = to;
        return true;
      }
      const escaped = bytes[at] === BACKSLASH && at + 1 < end ? (ESCAPED[bytes[at + 1] as number] as number) : 0;
      if (escaped === 0) return false;
      target.setUint8(to++, escaped);
      at += 2;
    }
    return false;
  }
}

/**
 * Returns 0 if four bytes are all ordinary characters of a string. Otherwise its lowest set bit is in the first byte that
 * is a quote, a backslash, a control character or not ASCII. Subtracting n from a byte below n sets its top bit, and
 * "exclusive or" turns the byte that is looked for into 0. The borrow can only mark later bytes wrongly.
 */
function specialBytes(word: number): number {
  const control = word - 0x20202020;
  const quote = (word ^ 0x22222222) - 0x01010101;
  const backslash = (word ^ 0x5c5c5c5c) - 0x01010101;
  return (word | control | quote | backslash) & 0x80808080;
}
