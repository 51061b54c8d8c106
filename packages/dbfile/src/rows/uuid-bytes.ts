/** Reads row uuids as four words of 32 bits. */

/** 0 to 15 for a hexadecimal digit, 255 for any other byte. */
const DIGITS = new Uint8Array(256).fill(255);
for (let digit = 0; digit < 16; digit++) {
  const char = digit.toString(16);
  DIGITS[char.charCodeAt(0)] = digit;
  DIGITS[char.toUpperCase().charCodeAt(0)] = digit;
}
/** The positions of the eight digits of each word in the 36 characters. */
const PLACES = [
  [0, 1, 2, 3, 4, 5, 6, 7],
  [9, 10, 11, 12, 14, 15, 16, 17],
  [19, 20, 21, 22, 24, 25, 26, 27],
  [28, 29, 30, 31, 32, 33, 34, 35],
] as const;
const DASHES = [8, 13, 18, 23];
const DASH = 0x2d;

export const UUID_CHARS = 36;

/** Reads 36 bytes from `from` into `into[0..3]`. Returns false if they are not a UUID. */
export function readUuid(bytes: Uint8Array, from: number, into: Uint32Array): boolean {
  for (const place of DASHES) if (bytes[from + place] !== DASH) return false;
  let bad = 0;
  for (let word = 0; word < 4; word++) {
    const places = PLACES[word] as readonly number[];
    let value = 0;
    for (let at = 0; at < 8; at++) {
      const digit = DIGITS[bytes[from + (places[at] as number)] as number] as number;
      bad |= digit;
      value = (value << 4) | (digit & 15);
    }
    into[word] = value;
  }
  return (bad & 0xf0) === 0;
}

/** Reads a UUID from text. Returns false if it is not valid. */
export function readUuidText(text: string, into: Uint32Array): boolean {
  if (text.length !== UUID_CHARS) return false;
  for (let at = 0; at < UUID_CHARS; at++) {
    const code = text.charCodeAt(at);
    CHARS[at] = code > 127 ? 0 : code;
  }
  return readUuid(CHARS, 0, into);
}

const CHARS = new Uint8Array(UUID_CHARS);

export function uuidText(a: number, b: number, c: number, d: number): string {
  return `${hex(a >>> 16)}${hex(a)}-${hex(b >>> 16)}-${hex(b)}-${hex(c >>> 16)}-${hex(c)}${hex(d >>> 16)}${hex(d)}`;
}

/** `toString(16)` for each word would take a fifth of the time in which rows are copied. */
const PAIRS = Array.from({ length: 256 }, (_none, byte) => byte.toString(16).padStart(2, "0"));

/** The four digits of the lower half of a word. */
function hex(word: number): string {
  return `${PAIRS[(word >>> 8) & 255]}${PAIRS[word & 255]}`;
}

/** Returns a hash of `count` words. Row uuids are random, except in a hostile file. */
export function hashWords(words: Uint32Array, from: number, count: number): number {
  let mixed = 0;
  for (let at = from; at < from + count; at++) {
    mixed = Math.imul(mixed ^ (words[at] as number), 0x9e3779b1);
    mixed ^= mixed >>> 15;
  }
  return mixed;
}
