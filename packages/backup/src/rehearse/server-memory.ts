/** Estimates the memory that ovsdb-server needs to load a database and to send all of its rows to a client. */
import type { DatabaseContent } from "@ovnha/dbfile";

/**
 * The server holds the rows as text, as trees of JSON, and in its own form. The amounts are fitted to the peaks of Open vSwitch
 * 3.1 with ports, logical flows, address sets and long strings; test/real/rehearse-memory.long.test.ts checks them.
 */
const BASE_BYTES = 20e6;
const TEXT_FACTOR = 5;
const VALUE_BYTES = 130;
/** A row has all columns of its table, also those that the file leaves out. */
const CELL_BYTES = 60;
const ROW_BYTES = 2_000;

/** Bytes that are counted between two yields. */
const STEP_BYTES = 1 << 18;
const [QUOTE, COMMA, OPEN_ARRAY, BACKSLASH] = [0x22, 0x2c, 0x5b, 0x5c];

/** Returns the peak in bytes. Yields now and then. */
export function* serverBytes(content: DatabaseContent): Generator<undefined, number> {
  const counter = new ValueCounter();
  let bytes = BASE_BYTES;
  let counted = 0;
  for (const table of content.tables.values()) {
    bytes += table.bytes * TEXT_FACTOR + table.size * (ROW_BYTES + table.schema.columns.size * CELL_BYTES);
    for (const [, row] of table.entries())
      for (let at = 0; at < row.length; at += STEP_BYTES) {
        const end = Math.min(row.length, at + STEP_BYTES);
        counter.push(row, at, end);
        counted += end - at;
        if (counted < STEP_BYTES) continue;
        counted = 0;
        yield undefined;
      }
  }
  return Math.ceil(bytes + counter.values * VALUE_BYTES);
}

/** Counts the values in JSON texts: one follows each comma and each opening bracket outside of a string. */
class ValueCounter {
  values = 0;
  #isInString = false;
  #isEscaped = false;

  push(bytes: Uint8Array, from: number, to: number): void {
    let isInString = this.#isInString;
    let at = this.#isEscaped ? from + 1 : from;
    for (; at < to; at++) {
      const byte = bytes[at];
      if (byte === QUOTE) isInString = !isInString;
      else if (byte === BACKSLASH) at++;
      else if (!isInString && (byte === COMMA || byte === OPEN_ARRAY)) this.values++;
    }
    this.#isInString = isInString;
    this.#isEscaped = at > to;
  }
}
