/** JSON texts of any length, read in short steps, so that the caller can let other work run between two of them. */
import type { Json } from "@ovnha/client/core";
import { DbFileError } from "../error.ts";
import { JsonScanner, type JsonVisitor } from "./json-scanner.ts";
import { decodeRowText, parseText } from "./text.ts";

/** Longer texts are read in several steps. */
export const SLICE_BYTES: number = 1 << 17;
/** One string has to be read in one step. */
const STRING_BYTES_MAX = 1 << 24;
/** The nesting of a row: the row, `["set", …]`, and the elements. */
export const ROW_DEPTH = 3;

/** The elements of long arrays that are not parsed yet. Millions of live values make each garbage collection a long stall. */
export type DeferredElements = {
  /** An array with more elements than this gets no further ones. */
  readonly after: number;
  /** For each such array, functions that parse the rest, one slice each. */
  readonly slices: Map<readonly Json[], (() => Json[])[]>;
};

/**
 * Parses a JSON text. Yields after each {@link SLICE_BYTES}. Objects and arrays are taken apart down to `depth`; what is nested
 * deeper should be short. `decode` makes text of bytes. With `deferred`, the arrays at `depth` get only their first elements.
 *
 * @throws DbFileError `BAD_RECORD` for invalid JSON, `LIMIT` for a string of more than 16 MiB.
 */
export function* parseInSlices(
  bytes: Uint8Array,
  depth: number = ROW_DEPTH,
  decode: (bytes: Uint8Array) => string = decodeRowText,
  deferred?: DeferredElements,
): Generator<undefined, Json> {
  if (bytes.length <= SLICE_BYTES) return parseText(decode(bytes));
  const builder = new Builder(bytes, depth, decode, deferred);
  const scanner = new JsonScanner(builder);
  for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
    if (!scanner.push(bytes, at, Math.min(at + SLICE_BYTES, bytes.length), at)) break;
    builder.flush();
    yield undefined;
  }
  if (!scanner.finish(bytes.length))
    throw new DbFileError("BAD_RECORD", `contains JSON that cannot be read: ${scanner.fault}`);
  return builder.root;
}

type Container = Json[] | Record<string, Json>;

/** Builds a value from members and elements, many of which are parsed at once. */
class Builder implements JsonVisitor {
  root: Json = null;
  readonly #bytes: Uint8Array;
  readonly #depth: number;
  readonly #decode: (bytes: Uint8Array) => string;
  readonly #deferred: DeferredElements | undefined;
  readonly #open: Container[] = [];
  /** The name of the member that the scanner is in. */
  #key = { start: 0, end: 0 };
  /** Members or elements that are complete, and not parsed yet. */
  #waiting: { readonly start: number; end: number } | undefined;

  constructor(bytes: Uint8Array, depth: number, decode: (bytes: Uint8Array) => string, deferred?: DeferredElements) {
    this.#deferred = deferred;
    this.#bytes = bytes;
    this.#depth = depth;
    this.#decode = decode;
  }

  open(isObject: boolean): boolean {
    if (this.#open.length === this.#depth) return false;
    this.flush();
    // Without a prototype, a member "__proto__" is a member like any other.
    const made: Container = isObject ? (Object.create(null) as Record<string, Json>) : [];
    const parent = this.#open.at(-1);
    if (parent === undefined) this.root = made;
    else if (Array.isArray(parent)) parent.push(made);
    else parent[this.#parse(this.#key.start, this.#key.end, "", "") as string] = made;
    this.#open.push(made);
    return true;
  }

  key(start: number, end: number): void {
    this.#key = { start, end };
  }

  value(start: number, end: number): void {
    if (end - start > STRING_BYTES_MAX)
      throw new DbFileError(
        "LIMIT",
        `contains one value of ${end - start} bytes; at most ${STRING_BYTES_MAX} can be read`,
      );
    const parent = this.#open.at(-1);
    if (parent === undefined) this.root = this.#parse(start, end, "", "");
    else if (this.#waiting !== undefined) this.#waiting.end = end;
    else this.#waiting = { start: Array.isArray(parent) ? start : this.#key.start, end };
  }

  close(): void {
    this.flush();
    this.#open.pop();
  }

  /** Parses what is complete. */
  flush(): void {
    const [waiting, parent] = [this.#waiting, this.#open.at(-1)];
    if (waiting === undefined || parent === undefined) return;
    this.#waiting = undefined;
    if (Array.isArray(parent)) this.#extend(parent, () => this.#parse(waiting.start, waiting.end, "[", "]") as Json[]);
    else
      for (const [name, value] of Object.entries(this.#parse(waiting.start, waiting.end, "{", "}") as object))
        parent[name] = value as Json;
  }

  #extend(array: Json[], parse: () => Json[]): void {
    const deferred = this.#open.length === this.#depth ? this.#deferred : undefined;
    if (deferred === undefined || array.length <= deferred.after) for (const element of parse()) array.push(element);
    else if (deferred.slices.has(array)) deferred.slices.get(array)?.push(parse);
    else deferred.slices.set(array, [parse]);
  }

  #parse(start: number, end: number, before: string, after: string): Json {
    return parseText(`${before}${this.#decode(this.#bytes.subarray(start, end))}${after}`);
  }
}

/** Values compared between two yields. */
const SLICE_VALUES = 8192;

/** Returns true if two values are the same. The order of the members of an object does not matter. Yields now and then. */
export function* sameJson(a: Json, b: Json): Generator<undefined, boolean> {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  if (Array.isArray(a) !== Array.isArray(b)) return false;
  const [left, right] = [a as Record<string, Json>, b as Record<string, Json>];
  const names = Array.isArray(a) ? a.keys() : Object.keys(a);
  if (Array.isArray(a) ? a.length !== (b as readonly Json[]).length : Object.keys(b).length !== Object.keys(a).length)
    return false;
  let count = 0;
  for (const name of names) {
    if (++count % SLICE_VALUES === 0) yield undefined;
    const [one, other] = [left[name] as Json, right[name]];
    if (one === other) continue;
    if (other === undefined || !(yield* sameJson(one, other))) return false;
  }
  return true;
}

/** Returns true if two byte strings are equal. Yields now and then. */
export function* sameBytes(a: Uint8Array, b: Uint8Array): Generator<undefined, boolean> {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) {
    if (a[at] !== b[at]) return false;
    if (at % SLICE_BYTES === SLICE_BYTES - 1) yield undefined;
  }
  return true;
}

/** The text of a row in pieces. @throws DbFileError `BAD_TRANSACTION` if it is not valid UTF-8. */
export function* textPieces(bytes: Uint8Array): Generator<string, void> {
  for (let at = 0; at < bytes.length;) {
    let end = Math.min(at + SLICE_BYTES, bytes.length);
    // A piece ends before the first byte of a character: the others are 10xxxxxx.
    for (let back = 0; back < 3 && end < bytes.length && ((bytes[end] as number) & 0xc0) === 0x80; back++) end--;
    yield decodeRowText(bytes.subarray(at, end));
    at = end;
  }
}

/** Runs short work to its end in one step. */
export function finish<T>(work: Generator<unknown, T>): T {
  for (let step = work.next(); ; step = work.next()) if (step.done === true) return step.value;
}
