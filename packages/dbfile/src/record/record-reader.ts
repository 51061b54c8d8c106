/** Reads the records of a file in a window of limited size. Stops at damage. */
import type { Budget } from "../budget.ts";
import {
  type Damage,
  type DamageKind,
  HEADER_LINE_BYTES_MAX,
  type Magic,
  parseRecordHeader,
  type RecordPlace,
} from "./record.ts";
import { JsonScanner } from "../scan/json-scanner.ts";
import { type Outline, OutlineVisitor } from "../scan/outline.ts";
import { decodeText } from "../scan/text.ts";
import { commitOutline, QuickHeader } from "./quick.ts";
import { type Latin1Text, QuickEntry } from "./quick-entry.ts";
import type { LogFileRecord, OutlinedRecord } from "./file-record.ts";
import { type FindBytes, Skimmer } from "./skim.ts";
import { isTornTail } from "./torn-tail.ts";
import { type Readable, type Span, Window } from "../scan/window.ts";

export const WINDOW_BYTES: number = 1 << 20;

/** A SHA-1 hash. The caller passes it in, because it comes from the system. */
export interface Hash {
  update(bytes: Uint8Array): unknown;
  digest(encoding: "hex"): string;
}

type DamageWalked = { readonly type: "damage"; readonly damage: Damage };

export type Walked = OutlinedRecord | DamageWalked | { readonly type: "end" };

export type WalkOptions = {
  readonly newHash: () => Hash;
  /** The hash of short bytes, 40 digits in lower case. */
  readonly sha1Hex: (bytes: Uint8Array) => string;
  readonly latin1Text: Latin1Text;
  /** The first record's magic, if a former walk has found it; with `offset` and `ordinal` of where to go on. */
  readonly magic?: Magic | undefined;
  readonly offset?: number | undefined;
  readonly ordinal?: number | undefined;
  /** The end of the part to read. Default: the end of the file. */
  readonly endOffset?: number | undefined;
  /** False to skip the hashes of records that were checked before. */
  readonly verify?: boolean | undefined;
  /** Bytes that are in memory at once; at least `HEADER_LINE_BYTES_MAX` (127). */
  readonly windowBytes?: number | undefined;
  /** Memory for values that are longer than the window. Default: no limit. */
  readonly budget?: Budget | undefined;
  /** Skips the rows of records that are longer than a window, see skim.ts. */
  readonly skim?: FindBytes | undefined;
};

export class RecordReader {
  readonly window: Window;
  readonly #source: Readable;
  readonly #options: WalkOptions;
  readonly #end: number;
  #scanner: JsonScanner | undefined;
  #visitor: OutlineVisitor | undefined;
  #magic: Magic | undefined;
  readonly #header = new QuickHeader();
  readonly #entry: QuickEntry;
  #offset: number;
  #ordinal: number;

  constructor(source: Readable, options: WalkOptions) {
    this.#source = source;
    this.#options = options;
    this.#entry = new QuickEntry(options.latin1Text);
    this.window = new Window(
      source,
      Math.min(options.windowBytes ?? WINDOW_BYTES, Math.max(source.sizeBytes, HEADER_LINE_BYTES_MAX)),
      options.budget,
    );
    this.#end = Math.min(options.endOffset ?? source.sizeBytes, source.sizeBytes);
    this.#magic = options.magic;
    this.#offset = options.offset ?? 0;
    this.#ordinal = options.ordinal ?? 0;
  }

  /** The magic of the first record, once it was read. */
  get magic(): Magic | undefined {
    return this.#magic;
  }

  /**
   * Returns the next record if it is complete in the window and of the usual form. Otherwise call {@link next}:
   * `reader.near() ?? (yield* reader.next())`.
   */
  near(): OutlinedRecord | undefined {
    const place = this.#nearPlace();
    if (place === undefined || !this.#hasHash()) return undefined;
    const { start, bytes } = this.window;
    const { bodyOffset, endOffset } = place;
    const from = bodyOffset - start;
    const to = endOffset - start;
    const outline = this.#magic === "CLUSTER" ? commitOutline(bytes, from, to, start) : undefined;
    const scanner = this.#prepare();
    if (outline === undefined) {
      scanner.push(bytes, from, to, bodyOffset);
      if (!scanner.finish(endOffset) || !scanner.rootIsObject) return undefined;
    }
    this.#offset = endOffset;
    this.#ordinal++;
    return { type: "record", place, outline: outline ?? (this.#visitor as OutlineVisitor).outline() };
  }

  /**
   * Returns the next record of a log if it is a short entry with rows, see quick-entry.ts. It is what `decodeOutlined` returns
   * with `isBrief`. Otherwise call {@link near}.
   */
  nearEntry(): LogFileRecord | undefined {
    const place = this.#nearPlace();
    if (place === undefined) return undefined;
    const { start } = this.window;
    const entry = this.#entry;
    const record = entry.read(this.window, place.bodyOffset - start, place.endOffset - start);
    if (record === undefined || !this.#hasHash()) return undefined;
    this.#offset = place.endOffset;
    this.#ordinal++;
    return { type: "log", place, record, data: entry.dataPlace() };
  }

  /** Reads the header line of the next record. Returns its place if it is complete in the window. */
  #nearPlace(): RecordPlace | undefined {
    const magic = this.#magic;
    const { start, end, bytes } = this.window;
    const offset = this.#offset;
    const header = this.#header;
    if (magic === undefined || offset < start || !header.read(magic, bytes, offset - start, end - start))
      return undefined;
    const { bodyAt, bodyBytes } = header;
    const bodyOffset = bodyAt + start;
    const endOffset = bodyOffset + bodyBytes;
    if (endOffset > end || endOffset > this.#end) return undefined;
    return { ordinal: this.#ordinal, offset, bodyOffset, bodyBytes, endOffset };
  }

  /** Whether the record of {@link #nearPlace} has the hash in its header line. */
  #hasHash(): boolean {
    if (this.#options.verify === false) return true;
    const { bytes } = this.window;
    const { bodyAt, bodyBytes } = this.#header;
    return this.#header.promises(this.#options.sha1Hex(bytes.subarray(bodyAt, bodyAt + bodyBytes)), bytes);
  }

  /** Reads the next record. Yields at least once for every window. */
  *next(): Generator<undefined, Walked> {
    const offset = this.#offset;
    if (offset >= this.#end) return { type: "end" };
    yield undefined;
    this.window.need(offset, Math.min(HEADER_LINE_BYTES_MAX, this.#end - offset));
    const header = parseRecordHeader(
      this.window.bytes.subarray(offset - this.window.start, this.window.end - this.window.start),
    );
    if (header === undefined) return yield* this.#damaged("header", "has no valid header line");
    if (header.magic !== (this.#magic ?? header.magic) || !isMagic(header.magic))
      return yield* this.#damaged("magic", `has the unexpected record type ${JSON.stringify(header.magic)}`);
    this.#magic = header.magic;
    const bodyOffset = offset + header.headerBytes;
    const endOffset = bodyOffset + header.bodyBytes;
    if (endOffset > this.#end)
      return yield* this.#damaged("length", `should have ${header.bodyBytes} bytes, but has ${this.#end - bodyOffset}`);
    const place = { ordinal: this.#ordinal, offset, bodyOffset, bodyBytes: header.bodyBytes, endOffset };
    const outline = yield* this.#outline(place, header.sha1);
    if ("type" in outline) return outline;
    this.#offset = endOffset;
    this.#ordinal++;
    return { type: "record", place, outline };
  }

  *#outline(place: RecordPlace, sha1: string): Generator<undefined, Outline | DamageWalked> {
    const { skim } = this.#options;
    if (skim !== undefined && place.bodyBytes > this.window.bytes.length) {
      const scanner = this.#prepare();
      const skimmer = new Skimmer(this.#magic === "CLUSTER", skim, scanner, this.#visitor as OutlineVisitor);
      const fault = yield* this.#walkBody(place, sha1, skimmer);
      const outline = fault ?? skimmer.finish(this.window, place.endOffset);
      if (outline !== undefined) return outline;
    }
    const scanner = this.#prepare();
    const fault = yield* this.#walkBody(place, sha1, scanner);
    if (fault !== undefined) return fault;
    if (!scanner.finish(place.endOffset)) return yield* this.#damaged("json", `is not valid JSON: ${scanner.fault}`);
    if (!scanner.rootIsObject) return yield* this.#damaged("object", "is not a JSON object");
    return (this.#visitor as OutlineVisitor).outline();
  }

  /** Passes the body on, one window at a time. */
  *#walkBody(
    { bodyOffset, endOffset }: RecordPlace,
    sha1: string,
    scanner: JsonScanner | Skimmer,
  ): Generator<undefined, DamageWalked | undefined> {
    const hash = this.#options.verify === false ? undefined : this.#options.newHash();
    for (let at = bodyOffset; at < endOffset;) {
      // A whole record in the window stays there; a long one is taken a window at a time.
      const isSeen = at >= this.window.start && at < this.window.end;
      if (!isSeen || endOffset - bodyOffset <= this.window.bytes.length)
        this.window.need(at, Math.min(endOffset - at, this.window.bytes.length));
      const to = Math.min(endOffset, this.window.end);
      if (to <= at) return yield* this.#damaged("length", "could not be read to its end");
      const { bytes, start } = this.window;
      hash?.update(bytes.subarray(at - start, to - start));
      scanner.push(bytes, at - start, to - start, at);
      at = to;
      if (at < endOffset) yield undefined;
    }
    const found = hash?.digest("hex") ?? sha1;
    if (found !== sha1)
      return yield* this.#damaged("hash", `has a checksum mismatch (SHA-1 ${found}, expected ${sha1})`);
    return undefined;
  }

  #prepare(): JsonScanner {
    this.#visitor ??= new OutlineVisitor(this.#magic === "CLUSTER", (span) => this.#nameAt(span));
    this.#scanner ??= new JsonScanner(this.#visitor);
    this.#visitor.reset();
    this.#scanner.reset();
    return this.#scanner;
  }

  /** A short name that was just scanned. It may begin before the window, which must stay where the scan is. */
  #nameAt({ start, end }: Span): string {
    const { window } = this;
    if (start >= window.start) return decodeText(window.bytes.subarray(start - window.start, end - window.start));
    const bytes = new Uint8Array(end - start);
    this.#source.readAt(start, bytes);
    return decodeText(bytes);
  }

  *#damaged(kind: DamageKind, what: string): Generator<undefined, DamageWalked> {
    const offset = this.#offset;
    const isTorn = yield* isTornTail(this.#source, kind, offset);
    const message = `record ${this.#ordinal} at offset ${offset} ${what}`;
    return { type: "damage", damage: { kind, offset, lostBytes: this.#source.sizeBytes - offset, isTorn, message } };
  }
}

export function isMagic(text: string): text is Magic {
  return text === "JSON" || text === "CLUSTER";
}
