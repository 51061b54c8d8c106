/** Reads single entries of files that were examined before. */
import { createHash } from "node:crypto";
import { decodeRecord, type EntryRecord } from "@ovnha/raft";
import type { Json } from "@ovnha/client/core";
import type { Budget } from "../../budget.ts";
import { DbFileError } from "../../error.ts";
import { openReadableFile, type ReadableFile } from "../../file/edge/file.ts";
import { newBudget } from "../../file/edge/memory.ts";
import { HEADER_LINE_BYTES_MAX, parseRecordHeader } from "../../record/record.ts";
import { parseInSlices, sameJson } from "../../scan/slices.ts";
import { decodeText } from "../../scan/text.ts";
import type { Entries } from "../log-matching.ts";
import type { MemberLog } from "../member-log.ts";

/** Bytes that are read and hashed between two yields. */
const STEP_BYTES = 1 << 20;
/** The nesting of an entry: the record, its data, the transaction, a table, a row, `["set", …]`, and the elements. */
const ENTRY_DEPTH = 7;

/** Keeps files open until it is disposed of. All work yields now and then. */
export class EntryReader implements Entries, Disposable {
  readonly #files = new Map<string, ReadableFile>();
  readonly #budget: Budget = newBudget();

  /** Reads an entry. `at` is its position behind the snapshot. */
  *read(log: MemberLog, at: number): Generator<undefined, EntryRecord> {
    const json = yield* parseInSlices(yield* this.bytes(log, at), ENTRY_DEPTH, decodeText);
    const record = decodeRecord(json);
    if (record.type !== "entry") throw changed(log.path, log.entries.offset(at));
    return record;
  }

  *eid(log: MemberLog, at: number): Generator<undefined, string> {
    return (yield* this.read(log, at)).eid;
  }

  /** Comments do not matter, and neither does the order of members. */
  *isSame(log: MemberLog, at: number, other: MemberLog, otherAt: number): Generator<undefined, boolean> {
    const withoutComment = ({ comment: _comment, ...entry }: EntryRecord): Json => withoutUndefined(entry);
    return yield* sameJson(withoutComment(yield* this.read(log, at)), withoutComment(yield* this.read(other, otherAt)));
  }

  /** Reads the body of an entry's record, with its line feed. */
  *bytes(log: MemberLog, at: number): Generator<undefined, Uint8Array> {
    const offset = log.entries.offset(at);
    const file = this.#open(log.path);
    const line = new Uint8Array(HEADER_LINE_BYTES_MAX);
    const header = parseRecordHeader(line.subarray(0, file.readAt(offset, line)));
    if (header === undefined) throw changed(log.path, offset);
    this.#budget.check(
      header.bodyBytes,
      `${log.path}: the entry of ${header.bodyBytes} bytes at offset ${offset}`,
      offset,
    );
    const body = new Uint8Array(header.bodyBytes);
    const hash = createHash("sha1");
    for (let done = 0; done < body.length; done += STEP_BYTES) {
      if (done > 0) yield undefined;
      const piece = body.subarray(done, done + STEP_BYTES);
      file.readAt(offset + header.headerBytes + done, piece);
      hash.update(piece);
    }
    if (hash.digest("hex") !== header.sha1) throw changed(log.path, offset);
    return body;
  }

  [Symbol.dispose](): void {
    for (const file of this.#files.values()) file.close();
    this.#files.clear();
  }

  /** Reads the entries of `copy.path` from this unpacked copy, and closes it at the end. */
  keep(copy: ReadableFile): void {
    this.#files.get(copy.path)?.close();
    this.#files.set(copy.path, copy);
  }

  #open(path: string): ReadableFile {
    const open = this.#files.get(path) ?? openReadableFile(path);
    this.#files.set(path, open);
    return open;
  }
}

function withoutUndefined(object: object): Json {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined));
}

function changed(path: string, offset: number): DbFileError {
  const remedy = "stop the server first, or check copies of the files";
  return new DbFileError("IO", `${path} was changed while it was being read, at byte ${offset}; ${remedy}`, {
    path,
    offset,
  });
}
