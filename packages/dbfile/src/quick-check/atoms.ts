/** Checks single values against their base type (RFC 7047 §3.2), and computes their fingerprints. */
import type { ColumnSchema } from "@ovnha/client/core";
import { readUuid, UUID_CHARS } from "../rows/uuid-bytes.ts";
import { PLAIN } from "../scan/string-scanner.ts";
import { decodeRowText, decodeText } from "../scan/text.ts";
import { bytesOf, type Cursor } from "./cursor.ts";
import { Fingerprint } from "./fingerprint.ts";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const MINUS = 0x2d;
const ZERO = 0x30;
const SMALL_BIT = 0x20;
const CLOSE_ARRAY = 0x5d;
const [TRUE, FALSE, UUID_BEGIN] = [bytesOf("true"), bytesOf("false"), bytesOf('["uuid",')];
/** Digits that a double holds exactly, and those of the largest integer. */
const EXACT_DIGITS = 15;
const DIGITS_MAX = 19;
/** 1 for the letters of the escapes that `JSON.stringify` writes, apart from `\u`. */
const SHORT_ESCAPE = new Uint8Array(256);
for (const letter of bytesOf('"\\bfnrt')) SHORT_ESCAPE[letter] = 1;
const ASCII = PLAIN.slice().fill(0, 0x80);
// biome-ignore lint/suspicious/noControlCharactersInRegex: OVSDB does not allow NUL
const FORBIDDEN = /[\u0000\p{Surrogate}]/u;

type BaseType = ColumnSchema["type"]["key"];

/** A base type. All have the same fields, which keeps the code that reads them fast. */
export class AtomRule {
  readonly type: BaseType["type"];
  /** Of an integer, or of the length of a string. */
  readonly min: number | bigint;
  readonly max: number | bigint;
  /** The JSON of the allowed values. */
  readonly choices: readonly Uint8Array[] | undefined;

  constructor(base: BaseType) {
    this.type = base.type;
    this.min = base.minInteger ?? base.minLength ?? Number.NEGATIVE_INFINITY;
    this.max = base.maxInteger ?? base.maxLength ?? Number.POSITIVE_INFINITY;
    this.choices = base.enum?.map((atom) => bytesOf(typeof atom === "string" ? JSON.stringify(atom) : String(atom)));
  }
}

export class AtomReader {
  /** Of the last atom, if it was asked for. It is zero for the default of each type. */
  readonly fingerprint: Fingerprint = new Fingerprint();
  /** The last UUID. */
  readonly uuid: Uint32Array = new Uint32Array(4);
  readonly #cursor: Cursor;

  constructor(cursor: Cursor) {
    this.#cursor = cursor;
  }

  /** Passes an atom, if it is valid. OVN has no reals, so they are left to the full check. */
  read(rule: AtomRule, withFingerprint: boolean): boolean {
    const start = this.#cursor.at;
    this.fingerprint.clear();
    switch (rule.type) {
      case "string":
        return this.#string(rule, withFingerprint) && this.#isChoice(rule, start);
      case "integer":
        return this.#integer(rule) && this.#isChoice(rule, start);
      case "uuid":
        return this.#uuidAtom(withFingerprint) && rule.choices === undefined;
      case "boolean":
        if (this.#cursor.skipAll(TRUE)) this.fingerprint.add(1);
        else if (!this.#cursor.skipAll(FALSE)) return false;
        return this.#isChoice(rule, start);
      default:
        return false;
    }
  }

  /** Passes a UUID in quotes and in lower case. */
  readUuid(): boolean {
    const cursor = this.#cursor;
    const { bytes, at } = cursor;
    const end = at + 1 + UUID_CHARS;
    if (bytes[at] !== QUOTE || bytes[end] !== QUOTE || !readUuid(bytes, at + 1, this.uuid)) return false;
    // Digits, dashes and small letters have the bit that capital letters lack.
    let common = SMALL_BIT;
    for (let next = at + 1; next < end; next++) common &= bytes[next] as number;
    cursor.at = end + 1;
    return common !== 0;
  }

  #uuidAtom(withFingerprint: boolean): boolean {
    if (!this.#cursor.skipAll(UUID_BEGIN) || !this.readUuid()) return false;
    if (withFingerprint) for (let word = 0; word < 4; word++) this.fingerprint.add(this.uuid[word] as number);
    return this.#cursor.skip(CLOSE_ARRAY);
  }

  #isChoice({ choices }: AtomRule, start: number): boolean {
    if (choices === undefined) return true;
    const cursor = this.#cursor;
    const length = cursor.at - start;
    cursor.at = start;
    for (const choice of choices) if (choice.length === length && cursor.skipAll(choice)) return true;
    return false;
  }

  /** Stops before a fraction or an exponent, which the caller does not expect. */
  #integer({ min, max }: AtomRule): boolean {
    const cursor = this.#cursor;
    const { bytes, at: start } = cursor;
    const isNegative = cursor.skip(MINUS);
    const first = cursor.at;
    let at = first;
    let size = 0;
    for (let digit = (bytes[at] as number) - ZERO; digit >= 0 && digit <= 9; digit = (bytes[++at] as number) - ZERO)
      size = size * 10 + digit;
    const digits = at - first;
    if (digits === 0 || digits > DIGITS_MAX || (digits > 1 && bytes[first] === ZERO)) return false;
    cursor.at = at;
    const value = isNegative ? -size : size;
    if (digits <= EXACT_DIGITS) {
      this.fingerprint.add(value | 0);
      this.fingerprint.add((value / 2 ** 32) | 0);
      return value >= min && value <= max;
    }
    this.fingerprint.addBytes(bytes, start, at);
    const exact = BigInt(decodeText(bytes.subarray(start, at)));
    return BigInt.asIntN(64, exact) === exact && exact >= min && exact <= max;
  }

  #string(rule: AtomRule, withFingerprint: boolean): boolean {
    const cursor = this.#cursor;
    if (!cursor.skip(QUOTE)) return false;
    const { bytes, at: first } = cursor;
    const ascii = ASCII;
    let at = first;
    let escapes = 0;
    let isUsual = true;
    for (;;) {
      while (ascii[bytes[at] as number] === 1) at++;
      const byte = bytes[at] as number;
      if (byte === QUOTE) break;
      if (byte < 0x20) return false;
      if (byte === BACKSLASH) escapes++;
      if (byte !== BACKSLASH || SHORT_ESCAPE[bytes[at + 1] as number] !== 1) isUsual = false;
      at += byte === BACKSLASH ? 2 : 1;
    }
    cursor.at = at + 1;
    if (!isUsual) return this.#unusualString(rule, bytes.subarray(first - 1, at + 1));
    if (withFingerprint) this.fingerprint.addBytes(bytes, first, at);
    const length = at - first - escapes;
    return length >= rule.min && length <= rule.max;
  }

  /** A string that is not ASCII, or that has several spellings. Its fingerprint is that of the usual spelling. */
  #unusualString({ min, max }: AtomRule, json: Uint8Array): boolean {
    let text: string;
    try {
      text = JSON.parse(decodeRowText(json)) as string;
    } catch {
      return false;
    }
    const usual = bytesOf(JSON.stringify(text));
    this.fingerprint.addBytes(usual, 1, usual.length - 1);
    let length = 0;
    for (const _ of text) length++;
    return !FORBIDDEN.test(text) && length >= min && length <= max;
  }
}
