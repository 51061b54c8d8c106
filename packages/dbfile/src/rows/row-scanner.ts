/** Finds the rows of one table in a transaction. */
import { DbFileError } from "../error.ts";
import { JsonScanner, type JsonVisitor } from "../scan/json-scanner.ts";
import { SLICE_BYTES } from "../scan/slices.ts";
import { parseBytes } from "../scan/text.ts";
import type { Span, Window } from "../scan/window.ts";
import { readUuid, readUuidText, UUID_CHARS } from "./uuid-bytes.ts";

/** Receives rows. */
export interface RowSink {
  /** Called before rows come, with their number. */
  expect?(rows: number): Generator<undefined, void>;
  /**
   * `uuid` is reused for every row. `row` is valid until the call returns, or for good if `isOwned`. `offset` is its place in
   * the file. Returns the number of bytes that were worked on, or the work itself if it needs several steps.
   */
  take(uuid: Uint32Array, row: Uint8Array, isOwned: boolean, offset: number): Generator<undefined, void> | number;
}

/** What rows were found in one piece of the table. */
class RowSpans implements JsonVisitor {
  readonly found: number[] = [];
  #isRoot = true;
  isObject = false;

  open(isObject: boolean): boolean {
    const isRoot = this.#isRoot;
    this.#isRoot = false;
    if (isRoot) this.isObject = isObject;
    return isRoot && isObject;
  }

  key(start: number, end: number): void {
    this.found.push(start, end);
  }

  value(start: number, end: number): void {
    this.found.push(start, end);
  }

  close(): void {
    // The table's end is the span's.
  }
}

/** What a row costs besides its bytes, in bytes that are copied in the same time. */
const ROW_COST = 64;

/**
 * Gives each row of `table`, which is the span of a `<table-txn>`, to a sink. Yields after each {@link SLICE_BYTES} of rows.
 *
 * @throws DbFileError `BAD_TRANSACTION` if the span is not an object of rows.
 */
export function scanRows(window: Window, name: string, table: Span, sink: RowSink): Generator<undefined, void> {
  return readRows(window, name, table, findRows(window, name, table), sink);
}

/** Four offsets for each row: the start and end of its key, and those of its value. */
export type RowPlaces = readonly number[];

/** Checks the syntax of a table, and yields the places of the rows that end in each window. */
export function* findRows(window: Window, name: string, table: Span): Generator<RowPlaces, void> {
  const spans = new RowSpans();
  const scanner = new JsonScanner(spans);
  for (let at = table.start; at < table.end;) {
    window.need(at, 1);
    const to = Math.min(table.end, window.end);
    if (to <= at) throw new DbFileError("IO", "the file became shorter while it was being read", { offset: at });
    if (!scanner.push(window.bytes, at - window.start, to - window.start, at))
      throw badTable(name, table, scanner.fault as string);
    const { found } = spans;
    yield found.splice(0, found.length - (found.length % 4));
    at = to;
  }
  if (!spans.isObject) throw badTable(name, table, "the rows are not a JSON object");
}

/** Gives the rows that {@link findRows} has found to a sink. */
export function* readRows(
  window: Window,
  name: string,
  table: Span,
  places: Iterable<RowPlaces>,
  sink: RowSink,
): Generator<undefined, void> {
  const uuid = new Uint32Array(4);
  let cost = 0;
  for (const found of places) {
    if (found.length > 0 && sink.expect !== undefined) yield* sink.expect(found.length / 4);
    for (let row = 0; row < found.length; row += 4) {
      const keyStart = found[row] as number;
      const keyBytes = (found[row + 1] as number) - keyStart;
      const [start, end] = [found[row + 2] as number, found[row + 3] as number];
      const isOwned = end - keyStart > window.bytes.length;
      const view = window.view({ start: keyStart, end: isOwned ? keyStart + keyBytes : end });
      const isUuid =
        keyBytes === UUID_CHARS + 2 ? readUuid(view, 1, uuid) : readEscaped(view.subarray(0, keyBytes), uuid);
      if (!isUuid) throw badTable(name, table, "a row's key is not a UUID");
      const bytes = isOwned ? yield* window.read({ start, end }) : view.subarray(start - keyStart);
      const work = sink.take(uuid, bytes, isOwned, start);
      if (typeof work === "number") cost += work + ROW_COST;
      else yield* work;
      if (cost < SLICE_BYTES) continue;
      cost = 0;
      yield undefined;
    }
    yield undefined;
  }
}

function badTable(name: string, { start }: Span, what: string): DbFileError {
  return new DbFileError("BAD_TRANSACTION", `table ${name}: ${what}`, { offset: start });
}

/** A name in which characters are escaped; of a UUID, at most six bytes for each. */
function readEscaped(name: Uint8Array, into: Uint32Array): boolean {
  return name.length <= ESCAPED_BYTES_MAX && readUuidText(parseBytes(name) as string, into);
}

const ESCAPED_BYTES_MAX = 6 * UUID_CHARS + 2;
