/**
 * The fastest path, for a short entry with rows. A busy file has hundreds of thousands, and for them an outline costs more than
 * the bytes do. It handles only the exact form that ovsdb-server writes, with the members in any order.
 */
import { type Json, ZERO_UUID } from "@ovnha/ovsdb/core";
import type { EntryRecord } from "@ovnha/raft";
import { DEPTH_MAX, JsonScanner, type JsonVisitor } from "../scan/json-scanner.ts";
import { dateMs } from "./annotations.ts";
import type { DataPlace } from "./file-record.ts";
import { quickNumber, quickUuid } from "./quick.ts";

/** Too short to be nested too deep, although the scanner sees only the transaction. */
const BODY_BYTES_MAX = 2 * DEPTH_MAX;
const ENCODER = new TextEncoder();
const TERM = ENCODER.encode('"term":');
const INDEX = ENCODER.encode('"index":');
const EID = ENCODER.encode('"eid":');
const DATA = ENCODER.encode('"data":[null,');
const DATE = ENCODER.encode('"_date"');
const QUOTED_UUID_BYTES = 38;
const NO_TABLES: readonly never[] = [];
const LF = 0x0a;
const COMMA = 0x2c;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/** One object is used for all entries. */
export class QuickEntry {
  /** The place of the transaction in the bytes that were given. */
  #start = 0;
  #end = 0;
  readonly #date = new DateFinder();
  readonly #scanner = new JsonScanner(this.#date);

  /** Returns the place of the last entry's data, without tables and comment. `position` is that of `bytes[0]`. */
  dataPlace(position: number): DataPlace {
    const span = { start: position + this.#start, end: position + this.#end };
    return {
      span: { start: span.start - "[null,".length, end: span.end + 1 },
      schema: undefined,
      transaction: { span, dateMs: dateMs(this.#date.date), tables: NO_TABLES, comment: undefined, isDiff: false },
    };
  }

  /** Returns the entry in the body `[from, to)`, with `dataStandIn` as its data. Undefined if other code has to read it. */
  read(bytes: Uint8Array, from: number, to: number, dataStandIn?: Json): EntryRecord | undefined {
    const last = to - 2;
    if (to - from > BODY_BYTES_MAX || bytes[last] !== CLOSE_OBJECT || bytes[last + 1] !== LF) return undefined;
    let term = 0;
    let index = 0;
    let eid: string | undefined;
    let hasData = false;
    let at = from;
    // Four members, none of which is missing at the end: so each comes once.
    for (let member = 0; member < 4; member++) {
      if (at >= last || bytes[at++] !== (member === 0 ? OPEN_OBJECT : COMMA)) return undefined;
      const name = at;
      if (isAt(bytes, name, TERM)) {
        at = endOfNumber(bytes, name + TERM.length, last);
        term = quickNumber(bytes, name + TERM.length, at);
      } else if (isAt(bytes, name, INDEX)) {
        at = endOfNumber(bytes, name + INDEX.length, last);
        index = quickNumber(bytes, name + INDEX.length, at);
      } else if (isAt(bytes, name, EID)) {
        at += EID.length + QUOTED_UUID_BYTES;
        eid = quickUuid(bytes, name + EID.length, at);
      } else if (isAt(bytes, name, DATA) && this.#readTransaction(bytes, name + DATA.length, last)) {
        at = this.#end + 1;
        hasData = true;
      } else return undefined;
    }
    if (at !== last || term === 0 || index === 0 || !hasData || eid === undefined || eid === ZERO_UUID)
      return undefined;
    const data = dataStandIn;
    return { type: "entry", term, index, data, eid, servers: undefined, election_timer: 0, comment: undefined };
  }

  #readTransaction(bytes: Uint8Array, start: number, last: number): boolean {
    // The other members have no bracket, so the last one ends the data.
    let end = last;
    while (end > start && bytes[end] !== CLOSE_ARRAY) end--;
    if (bytes[start] !== OPEN_OBJECT || bytes[end - 1] !== CLOSE_OBJECT) return false;
    this.#start = start;
    this.#end = end;
    this.#date.reset(bytes);
    this.#scanner.reset();
    return this.#scanner.push(bytes, start, end, start) && this.#scanner.finish(end) && this.#date.isUsual;
  }
}

/** Finds the date among the members of a transaction. */
class DateFinder implements JsonVisitor {
  date: number | undefined;
  /** False if a name has escapes, or the date is not a plain number. */
  isUsual = true;
  #bytes: Uint8Array = DATE;
  #isRoot = true;
  #isDate = false;

  reset(bytes: Uint8Array): void {
    this.#bytes = bytes;
    this.date = undefined;
    this.isUsual = this.#isRoot = true;
  }

  open(): boolean {
    const isRoot = this.#isRoot;
    this.#isRoot = false;
    return isRoot;
  }

  key(start: number, _end: number, isPlain: boolean): void {
    this.isUsual &&= isPlain;
    this.#isDate = isAt(this.#bytes, start, DATE);
  }

  value(start: number, end: number): void {
    if (!this.#isDate) return;
    this.date = quickNumber(this.#bytes, start, end);
    this.isUsual &&= this.date !== 0;
  }

  close(): void {
    // The end is known already.
  }
}

function isAt(bytes: Uint8Array, at: number, wanted: Uint8Array): boolean {
  for (let part = 0; part < wanted.length; part++) if (bytes[at + part] !== wanted[part]) return false;
  return true;
}

function endOfNumber(bytes: Uint8Array, from: number, last: number): number {
  let at = from;
  while (at < last && bytes[at] !== COMMA) at++;
  return at;
}
