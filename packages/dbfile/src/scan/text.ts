/** Reads JSON values from bytes. */
import { type Json, type JsonObject, parseJsonExact } from "@ovnha/client/core";
import { DbFileError } from "../error.ts";

const UTF8 = new TextDecoder("utf-8", { ignoreBOM: true });
const STRICT = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
/** Integers that a double may round have at least 16 digits. V8 searches several times slower for `\d{16}`. */
const LONG_NUMBER = /\d\d\d\d\d\d\d\d\d\d\d\d\d\d\d\d/;

/** Decodes UTF-8. Invalid bytes, which comments can contain, become U+FFFD. */
export function decodeText(bytes: Uint8Array): string {
  return UTF8.decode(bytes);
}

/** Longer texts are faster through a decoder. */
const ASCII_BYTES_MAX = 512;

/** The text of a JSON string, with its quotes in `bytes`, that holds nothing but plain ASCII; undefined for any other. */
export function plainString(bytes: Uint8Array): string | undefined {
  const end = bytes.length - 1;
  if (end > ASCII_BYTES_MAX || end < 1 || bytes[0] !== 0x22) return undefined;
  for (let at = 1; at < end; at++) {
    const byte = bytes[at] as number;
    if (byte >= 0x80 || byte === 0x5c) return undefined;
  }
  return String.fromCharCode.apply(undefined, bytes.subarray(1, end) as unknown as number[]);
}

/** The longest name that a member of a record has, if every character of it is an escape. */
export const NAME_BYTES_MAX = 128;

/** The name of a member with its quotes, whatever escapes are in it; what is too long to be one stays as it is. */
export function nameText(text: string): string {
  if (text.length > NAME_BYTES_MAX || !text.includes("\\")) return text;
  try {
    return JSON.stringify(JSON.parse(text));
  } catch {
    return text;
  }
}

/**
 * Parses JSON with exact integers. The slower parser is used only if the text has long numbers.
 *
 * @throws DbFileError `BAD_RECORD` for JSON beyond the limits of the parser, such as a number of a million digits
 */
export function parseText(text: string): Json {
  try {
    return LONG_NUMBER.test(text) ? parseJsonExact(text) : (JSON.parse(text) as Json);
  } catch (cause) {
    throw new DbFileError("BAD_RECORD", `contains JSON that cannot be read: ${(cause as Error).message}`, { cause });
  }
}

export function parseBytes(bytes: Uint8Array): Json {
  return parseText(decodeText(bytes));
}

/** Decodes the text of a row. @throws DbFileError `BAD_TRANSACTION` for invalid UTF-8, which ovsdb-server refuses. */
export function decodeRowText(bytes: Uint8Array): string {
  try {
    return STRICT.decode(bytes);
  } catch (cause) {
    throw new DbFileError("BAD_TRANSACTION", "contains text that is not valid UTF-8", { cause });
  }
}

export function parseRow(bytes: Uint8Array): Json {
  return parseText(decodeRowText(bytes));
}

/** Returns true for a JSON object, which is neither null nor an array. */
export function isJsonObject(json: Json | undefined): json is JsonObject {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}
