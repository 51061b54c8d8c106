/** Reads a member's file once, from front to back, without taking rows apart: hashes, grammar and the few members that matter. */
import { createHash } from "node:crypto";
import { MemberLog } from "../member-log.ts";
import { RecordSieve } from "../record-sieve.ts";
import { decodeHeader, decodeRecord, type LogRecord, RaftError } from "@ovnha/raft";
import type { Budget } from "../../budget.ts";
import { DbFileError } from "../../error.ts";
import {
  type Damage,
  type DamageKind,
  HEADER_LINE_BYTES_MAX,
  parseRecordHeader,
  type RecordHeader,
} from "../../record/record.ts";
import { commitOutline, QuickHeader, quickRecord } from "../../record/quick.ts";
import { QuickEntry } from "../../record/quick-entry.ts";
import { JsonScanner } from "../../scan/json-scanner.ts";
import { type MemberSpan, OutlineVisitor } from "../../scan/outline.ts";
import { decodeText, NAME_BYTES_MAX, nameText } from "../../scan/text.ts";
import type { Span } from "../../scan/window.ts";
import { ANNOTATION_BYTES_MAX, annotationFault } from "../../record/annotations.ts";
import { isTornTail } from "../../record/torn-tail.ts";
import { openUnpacked } from "../../form/edge/unpack.ts";
import { openOuterFile } from "../../form/edge/walk.ts";
import { latin1Text, type ReadableFile, sha1Hex } from "../../file/edge/file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { Pace, runPaced } from "../../file/edge/pace.ts";

/** Bytes of one read. */
const WINDOW_BYTES = 1 << 20;
/** Of an entry, only whether it has data matters here. */
const DATA_STAND_IN: readonly never[] = [];
/** Records and bytes between two checks of the clock. */
const TURN_RECORDS = 1024;
const TURN_BYTES = 1 << 20;

/** The end of a record, or why nothing behind it is read. */
type Outcome = number | Omit<Damage, "isTorn"> | "stop";
/** The record if it is of a common form, otherwise its JSON, or what is wrong with it. */
type Sifted = ReturnType<RecordSieve["finish"]> | { readonly record: LogRecord } | "hash";

/** @throws DbFileError `NOT_FOUND`, `IO`, `ABORTED`. Whatever is wrong inside of the file is a finding. */
export async function examineFile(
  path: string,
  signal: AbortSignal | undefined,
  budget: Budget = newBudget(),
  keep?: (copy: ReadableFile) => void,
): Promise<MemberLog> {
  const file = await openUnpacked(path, { signal }).catch((error: unknown) => {
    if (!(error instanceof DbFileError) || (error.code !== "FORMAT" && error.code !== "DAMAGED")) throw error;
    return error;
  });
  if (file instanceof DbFileError) {
    using outer = openOuterFile(path);
    const log = new MemberLog(path, outer.sizeBytes, budget);
    log.add("NOT_A_DATABASE", file.message.replace(`${path} `, "the file "), { record: 0, offset: 0 });
    log.finish(undefined);
    return log;
  }
  // An unpacked copy has no name, so it cannot be opened again.
  const isKept = file.packing !== undefined && keep !== undefined;
  if (isKept) keep(file);
  using _closed = isKept ? undefined : file;
  const log = new MemberLog(path, file.sizeBytes, budget);
  await new Examination(file, log, signal).run();
  return log;
}

class Examination {
  readonly #file: ReadableFile;
  readonly #log: MemberLog;
  readonly #signal: AbortSignal | undefined;
  readonly #pace: Pace;
  readonly #sieve = new RecordSieve();
  readonly #header = new QuickHeader();
  readonly #entry = new QuickEntry(latin1Text);
  readonly #visitor: OutlineVisitor;
  readonly #scanner: JsonScanner;
  readonly #window: Buffer;
  /** The same bytes; a part of it is made faster than a part of a Buffer. */
  readonly #plain: Uint8Array;
  /** The window holds the bytes `[#start, #end)` of the file. */
  #start = 0;
  #end = 0;

  constructor(file: ReadableFile, log: MemberLog, signal: AbortSignal | undefined) {
    this.#file = file;
    this.#log = log;
    this.#signal = signal;
    this.#pace = new Pace(signal);
    this.#visitor = new OutlineVisitor(true, ({ start, end }) => decodeText(this.#plain.subarray(start, end)));
    this.#scanner = new JsonScanner(this.#visitor);
    this.#window = Buffer.allocUnsafe(Math.min(WINDOW_BYTES, Math.max(file.sizeBytes, HEADER_LINE_BYTES_MAX)));
    this.#plain = new Uint8Array(this.#window.buffer, this.#window.byteOffset, this.#window.length);
  }

  async run(): Promise<void> {
    const pace = this.#pace;
    let offset = 0;
    let lookedAt = 0;
    for (let ordinal = 0; ; ordinal++) {
      if (ordinal % TURN_RECORDS === 0 || offset - lookedAt > TURN_BYTES) {
        lookedAt = offset;
        if (pace.isDue) await pace.rest();
      }
      if (offset === this.#file.sizeBytes) {
        this.#log.finish(undefined);
        return;
      }
      const outcome = this.#near(ordinal, offset) ?? this.#record(ordinal, offset);
      const next = outcome instanceof Promise ? await outcome : outcome;
      if (typeof next === "number") {
        offset = next;
        continue;
      }
      if (next === "stop") return this.#log.finish(undefined);
      const isTorn = await runPaced(isTornTail(this.#file, next.kind, next.offset), this.#signal);
      this.#damaged(ordinal, { ...next, isTorn });
      return this.#log.finish({ ...next, isTorn });
    }
  }

  /**
   * Handles nearly all records of a busy file: valid, of a common form, and complete in the window. Returns undefined for all
   * others, which {@link #record} handles.
   */
  #near(ordinal: number, offset: number): Outcome | undefined {
    const header = this.#header;
    const bytes = this.#plain;
    const end = this.#end - this.#start;
    if (ordinal === 0 || offset < this.#start) return undefined;
    if (!header.read("CLUSTER", bytes, offset - this.#start, end)) return undefined;
    const { bodyAt, bodyBytes } = header;
    const to = bodyAt + bodyBytes;
    if (to > end) return undefined;
    const digest = sha1Hex(bytes.subarray(bodyAt, to));
    const record = header.promises(digest, bytes) ? this.#glance(bodyAt, to) : undefined;
    if (record === undefined) return undefined;
    return this.#take({ record }, ordinal, offset, digest) ? this.#start + to : "stop";
  }

  #glance(from: number, to: number): LogRecord | undefined {
    const bytes = this.#plain;
    const commit = commitOutline(bytes, from, to, 0);
    if (commit !== undefined) return quickRecord(commit, bytes, 0);
    const entry = this.#entry.read({ bytes, start: this.#start, end: this.#end }, from, to, DATA_STAND_IN);
    if (entry !== undefined) return entry;
    this.#visitor.reset();
    this.#scanner.reset();
    this.#scanner.push(bytes, from, to, from);
    if (!this.#scanner.finish(to) || !this.#scanner.rootIsObject) return undefined;
    const outline = this.#visitor.outline();
    // The sieve reports a faulty annotation.
    if (outline.data?.transaction?.members.some((member) => this.#isFaulty(member)) === true) return undefined;
    return quickRecord(outline, bytes, 0, DATA_STAND_IN);
  }

  #isFaulty({ key, value }: MemberSpan): boolean {
    const text = ({ start, end }: Span, bytesMax: number): string =>
      end - start > bytesMax ? "" : latin1Text(this.#plain, start, end);
    const name = nameText(text(key, NAME_BYTES_MAX)).slice(1, -1);
    return annotationFault(name, text(value, ANNOTATION_BYTES_MAX)) !== undefined;
  }

  /** @returns the end of the record, or why there is none; a promise for a long record alone. */
  #record(ordinal: number, offset: number): Outcome | Promise<Outcome> {
    const line = this.#bytes(offset, HEADER_LINE_BYTES_MAX);
    const header = parseRecordHeader(line);
    if (header === undefined) return this.#damage("header", offset, "the header line of a record is missing");
    if (header.magic !== "CLUSTER") {
      if (ordinal > 0) return this.#damage("magic", offset, `the record is of kind ${header.magic}, not CLUSTER`);
      this.#log.add(
        header.magic === "JSON" ? "NOT_CLUSTERED" : "NOT_A_DATABASE",
        `the file has ${header.magic} records, not CLUSTER records`,
        { offset },
      );
      return "stop";
    }
    const bodyOffset = offset + header.headerBytes;
    const end = bodyOffset + header.bodyBytes;
    if (end > this.#file.sizeBytes)
      return this.#damage(
        "length",
        offset,
        `the record is truncated: it should end at offset ${end}, but the file ends at ${this.#file.sizeBytes}`,
      );
    const isShort = header.bodyBytes <= WINDOW_BYTES - HEADER_LINE_BYTES_MAX;
    if (isShort) return this.#judge(this.#shortBody(header, bodyOffset), ordinal, offset, header.sha1, end);
    return this.#longBody(header, bodyOffset).then((json) => this.#judge(json, ordinal, offset, header.sha1, end));
  }

  #judge(json: Sifted, ordinal: number, offset: number, digest: string, end: number): Outcome {
    if (typeof json === "string") return this.#damage(json, offset, DAMAGES[json]);
    return this.#take(json, ordinal, offset, digest) ? end : "stop";
  }

  #shortBody(header: RecordHeader, bodyOffset: number): Sifted {
    const body = this.#bytes(bodyOffset, header.bodyBytes);
    if (sha1Hex(body) !== header.sha1) return "hash";
    this.#sieve.reset();
    this.#sieve.push(body);
    return this.#sieve.finish();
  }

  async #longBody({ bodyBytes, sha1: expected }: RecordHeader, bodyOffset: number): Promise<Sifted> {
    this.#sieve.reset();
    const hash = createHash("sha1");
    for (let done = 0; done < bodyBytes;) {
      const piece = this.#bytes(bodyOffset + done, Math.min(bodyBytes - done, WINDOW_BYTES));
      if (piece.length === 0) break;
      hash.update(piece);
      this.#sieve.push(piece);
      done += piece.length;
      if (this.#pace.isDue) await this.#pace.rest();
    }
    return hash.digest("hex") === expected ? this.#sieve.finish() : "hash";
  }

  /** False if the file cannot be understood any further. */
  #take(sifted: Exclude<Sifted, string>, ordinal: number, offset: number, digest: string): boolean {
    try {
      if ("record" in sifted) this.#log.takeRecord(sifted.record, { ordinal, offset, digest });
      else if (ordinal === 0) this.#log.takeHeader(decodeHeader(sifted.value));
      else this.#log.takeRecord(decodeRecord(sifted.value), { ordinal, offset, digest });
      if ("value" in sifted && this.#sieve.dataFault !== undefined)
        this.#log.add("BAD_DATA", `record ${ordinal}: ${this.#sieve.dataFault}`, { record: ordinal, offset });
      return true;
    } catch (error) {
      if (!(error instanceof DbFileError || error instanceof RaftError)) throw error;
      if (error.code === "LIMIT")
        throw new DbFileError("LIMIT", `${this.#file.path}: ${error.message}`, { path: this.#file.path, offset });
      this.#log.add(ordinal === 0 ? "BAD_HEADER" : "BAD_RECORD", `record ${ordinal}: ${error.message}`, {
        record: ordinal,
        offset,
      });
      this.#log.refused = true;
      return false;
    }
  }

  #damaged(ordinal: number, damage: Damage): void {
    const place = { record: ordinal, offset: damage.offset };
    if (ordinal === 0 && damage.kind === "header") this.#log.add("NOT_A_DATABASE", damage.message, place);
    else
      this.#log.add(
        ordinal === 0 ? "DAMAGED_HEADER" : damage.isTorn ? "TORN_TAIL" : "DAMAGED_RECORD",
        `record ${ordinal}: ${damage.message}`,
        place,
      );
  }

  #damage(kind: DamageKind, offset: number, message: string): Omit<Damage, "isTorn"> {
    return { kind, offset, lostBytes: this.#file.sizeBytes - offset, message };
  }

  /** Up to `length` bytes from `offset`, fewer only at the end of the file; valid until the next call. */
  #bytes(offset: number, length: number): Buffer {
    const end = Math.min(offset + length, this.#file.sizeBytes);
    if (offset < this.#start || end > this.#end) {
      this.#start = offset;
      this.#end = offset + this.#file.readAt(offset, this.#window);
    }
    return this.#window.subarray(offset - this.#start, Math.max(offset, Math.min(end, this.#end)) - this.#start);
  }
}

const DAMAGES = {
  hash: "the record's checksum does not match its contents",
  json: "the checksum matches, but the record is not valid JSON",
  object: "the checksum matches, but the record is not a JSON object",
} as const;
