/**
 * The fastest path, for a short entry with rows. A busy file has hundreds of thousands, and for them an outline costs more than
 * the bytes do. It handles only the exact form that ovsdb-server writes, with the members in any order.
 */
import { type Json, ZERO_UUID } from "@ovnha/client/core";
import type { EntryRecord } from "@ovnha/raft";
import type { Window } from "../scan/window.ts";
import { dateMs } from "./annotations.ts";
import { ENTRY_PATTERN } from "./entry-pattern.ts";
import type { DataPlace } from "./file-record.ts";
import { quickNumber } from "./quick.ts";

/** Returns one character for each byte of `[from, to)`. The caller passes it in, because only the system does this quickly. */
export type Latin1Text = (bytes: Uint8Array, from: number, to: number) => string;

/** Bytes that become text at once. Longer texts are more work for the garbage collector. */
const TEXT_BYTES = 1 << 14;
/** For longer entries, the outline costs little. */
const BODY_BYTES_MAX = 1 << 13;
const UUID_CHARS = 36;
const NO_TABLES: readonly never[] = [];
const LF = 0x0a;
const COMMA = 0x2c;
const CLOSE_ARRAY = 0x5d;
/** The first letters of the names. */
const [T, I, E] = [0x74, 0x69, 0x65];

/** One object is used for all entries of a file. */
export class QuickEntry {
  readonly #latin1Text: Latin1Text;
  /** A part of the file, and its offset. */
  #text = "";
  #textStart = 0;
  /** The place of the last transaction in the file, and the digits of its date. */
  #start = 0;
  #end = 0;
  #date = "";

  constructor(latin1Text: Latin1Text) {
    this.#latin1Text = latin1Text;
  }

  /** Returns the place of the last entry's data, without tables and comment. */
  dataPlace(): DataPlace {
    const span = { start: this.#start, end: this.#end };
    return {
      span: { start: span.start - "[null,".length, end: span.end + 1 },
      schema: undefined,
      transaction: { span, dateMs: dateMs(Number(this.#date)), tables: NO_TABLES, comment: undefined, isDiff: false },
    };
  }

  /**
   * Returns the entry in the body `window.bytes[from, to)`, with `dataStandIn` as its data. Undefined if other code has to read
   * it.
   */
  read(window: WindowBytes, from: number, to: number, dataStandIn?: Json): EntryRecord | undefined {
    const { bytes, start } = window;
    if (to - from > BODY_BYTES_MAX || bytes[to - 1] !== LF || !this.#matches(window, from, to)) return undefined;
    // The syntax is right, so the first letter of a name is enough.
    const last = to - 2;
    let term = 0;
    let index = 0;
    let eid = ZERO_UUID as string;
    for (let at = from + 1; at < last; at++) {
      const letter = bytes[at + 1];
      if (letter === T || letter === I) {
        const first = at + (letter === T ? '"term":'.length : '"index":'.length);
        at = first;
        while (at < last && bytes[at] !== COMMA) at++;
        if (letter === T) term = quickNumber(bytes, first, at);
        else index = quickNumber(bytes, first, at);
      } else if (letter === E) {
        const first = start - this.#textStart + at + '"eid":"'.length;
        eid = this.#text.slice(first, first + UUID_CHARS);
        at += '"eid":""'.length + UUID_CHARS;
      } else {
        this.#start = start + at + '"data":[null,'.length;
        // The other members have no bracket, so the last one ends the data.
        let end = last - 1;
        while (end > at && bytes[end] !== CLOSE_ARRAY) end--;
        this.#end = start + end;
        at = end + 1;
      }
    }
    if (term === 0 || index === 0 || eid === ZERO_UUID) return undefined;
    const data = dataStandIn;
    return { type: "entry", term, index, data, eid, servers: undefined, election_timer: 0, comment: undefined };
  }

  #matches({ bytes, start, end }: WindowBytes, from: number, to: number): boolean {
    if (start + from < this.#textStart || start + to > this.#textStart + this.#text.length) {
      this.#text = this.#latin1Text(bytes, from, Math.min(from + TEXT_BYTES, end - start));
      this.#textStart = start + from;
    }
    const shift = start - this.#textStart;
    ENTRY_PATTERN.lastIndex = from + shift;
    const date = ENTRY_PATTERN.exec(this.#text)?.[1];
    this.#date = date ?? "";
    return date !== undefined && ENTRY_PATTERN.lastIndex === to + shift;
  }
}

type WindowBytes = Pick<Window, "bytes" | "start" | "end">;
