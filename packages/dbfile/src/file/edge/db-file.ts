/** Database files that are open for reading. What a running server appends later is ignored. */
import { createHash } from "node:crypto";
import { DbFileError } from "../../error.ts";
import { findDatabases } from "../../form/edge/find.ts";
import { openUnpacked, type UnpackOptions } from "../../form/edge/unpack.ts";
import { piecesOf, type FormOptions } from "../../form/edge/walk.ts";
import type { FoundDatabase } from "../../form/found.ts";
import { decodeOutlined, type FileRecord } from "../../record/file-record.ts";
import { parseBytes } from "../../scan/text.ts";
import { type Span, Window } from "../../scan/window.ts";
import type { Json } from "@ovnha/client/core";
import type { Magic } from "../../record/record.ts";
import { RecordReader, type Walked, type WalkOptions, WINDOW_BYTES } from "../../record/record-reader.ts";
import { type Survey, survey } from "../../survey/survey.ts";
import { latin1Text, type ReadableFile, sha1Hex } from "./file.ts";
import { newBudget } from "./memory.ts";
import { Pace, runPaced } from "./pace.ts";

export type OpenFileOptions = { readonly signal?: AbortSignal | undefined };

/** `places`: see `survey` in survey.ts. */
export type SurveyOptions = OpenFileOptions & { readonly places?: boolean | undefined };

/** The rows of a record that is longer than this are skipped. */
const SKIM_WINDOW_BYTES = 1 << 17;
/** For one log record, which is usually short. */
const RECORD_WINDOW_BYTES = 1 << 15;

/** A path, or an open file. Functions close only the files that they have opened. */
export type DbFileOrPath = DbFile | string;

/** What a `RecordReader` needs from Node.js. */
export const SYSTEM: Pick<WalkOptions, "newHash" | "sha1Hex" | "latin1Text"> = {
  newHash: () => createHash("sha1"),
  sha1Hex,
  latin1Text,
};

const findBytes = (haystack: Uint8Array, needle: Uint8Array): number =>
  Buffer.from(haystack.buffer, haystack.byteOffset, haystack.byteLength).indexOf(needle);

export class DbFile implements Disposable {
  readonly file: ReadableFile;
  #survey: Survey | undefined;
  #window: Window | undefined;

  readonly #windowBytes: number;
  readonly #budget = newBudget();

  /** `windowBytes`: how much of a long record is in memory at once. */
  constructor(file: ReadableFile, windowBytes: number = WINDOW_BYTES) {
    this.file = file;
    this.#windowBytes = windowBytes;
  }

  /**
   * Returns the databases in a file, which can be compressed or an archive. Only the beginning of each is examined. What may hold
   * a database and cannot be opened has a `problem`. Other content is left out.
   *
   * @throws DbFileError `NOT_FOUND`, `IO`, `LIMIT`, `ABORTED`
   */
  static find(path: string, options: FormOptions = {}): Promise<FoundDatabase[]> {
    return findDatabases(path, options);
  }

  get path(): string {
    return this.file.path;
  }

  get sizeBytes(): number {
    return this.file.sizeBytes;
  }

  /** Whether {@link survey} has read the file. */
  get isSurveyed(): boolean {
    return this.#survey !== undefined;
  }

  /** Returns a reader that starts at the first record, and checks all hashes and JSON. */
  reader(): RecordReader {
    return new RecordReader(this.file, { ...SYSTEM, windowBytes: this.#windowBytes, budget: this.#budget });
  }

  /** Returns a reader from the second record to the end of the survey. It does not check hashes again. */
  reread(of: Survey): RecordReader {
    return this.#again(of.format === "standalone" ? "JSON" : "CLUSTER", of.place.endOffset, of.endOffset);
  }

  /** Returns the log record at `offset`, which a survey has found complete. */
  recordAt(offset: number): FileRecord | undefined {
    const reader = this.#again("CLUSTER", offset, this.sizeBytes, Math.min(this.#windowBytes, RECORD_WINDOW_BYTES));
    const work = reader.next();
    for (let step = work.next(); ; step = work.next()) {
      if (step.done !== true) continue;
      const walked = step.value;
      return walked.type === "record" ? decodeOutlined("CLUSTER", walked, reader.window) : undefined;
    }
  }

  #again(magic: Magic, offset: number, endOffset: number, windowBytes: number = this.#windowBytes): RecordReader {
    return new RecordReader(this.file, {
      ...SYSTEM,
      windowBytes,
      budget: this.#budget,
      verify: false,
      magic,
      offset,
      ordinal: 1,
      endOffset,
    });
  }

  #walk(reader: RecordReader, { signal, places }: SurveyOptions): Promise<Survey> {
    const work = survey(
      reader,
      (first, endOffset) => this.#again("CLUSTER", first.endOffset, endOffset),
      places,
      this.#budget,
    );
    return placed(this.path, () => runPaced(work, signal));
  }

  /** Reads the whole file once; later calls return the same result. Only the first call can ask for `places`. */
  async survey(options: SurveyOptions = {}): Promise<Survey> {
    this.#survey ??= await this.#walk(this.reader(), options);
    return this.#survey;
  }

  /**
   * Reads the file without parsing the rows of long records. Ids, log and damage are correct; the places of tables are
   * missing. Used by {@link inspect}.
   */
  async skim(options: OpenFileOptions = {}): Promise<Survey> {
    if (this.#survey !== undefined) return this.#survey;
    const reader = new RecordReader(this.file, {
      ...SYSTEM,
      windowBytes: Math.min(this.#windowBytes, SKIM_WINDOW_BYTES),
      skim: findBytes,
      budget: this.#budget,
    });
    return await this.#walk(reader, options);
  }

  /** Returns the bytes of a span of a `FileRecord`. */
  bytes(span: Span): Uint8Array {
    this.#window ??= new Window(this.file, Math.min(this.#windowBytes, this.sizeBytes), this.#budget);
    return Uint8Array.from(this.#window.view(span));
  }

  /** Returns the JSON value of a span. Bytes that are not UTF-8, which comments can contain, become U+FFFD. */
  json(span: Span): Json {
    return parseBytes(this.bytes(span));
  }

  /** Yields all bytes of the database, which are the unpacked ones if the file is packed. */
  pieces({ signal }: OpenFileOptions = {}): AsyncGenerator<Uint8Array, void> {
    return piecesOf(this.file, 0, this.sizeBytes, signal);
  }

  close(): void {
    this.file.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/**
 * Opens a standalone or clustered file. You can read the file of a running server. A file that is compressed or an archive is
 * unpacked into a temporary copy. `ARCHIVE/NAME` names an entry of an archive.
 *
 * @throws DbFileError `NOT_FOUND`, `IO`, `FORMAT` if it is not an OVSDB file or must be unpacked by hand, `DAMAGED` or `LIMIT` if
 * unpacking fails, `ARGUMENT` if an archive has several databases.
 */
export async function openDbFile(path: string, options: UnpackOptions = {}): Promise<DbFile> {
  return new DbFile(await openUnpacked(path, options));
}

/** Runs `work` on a file, which is closed afterwards if it was opened here. Errors get the file's path. */
export async function withDbFile<T>(
  target: DbFileOrPath,
  work: (file: DbFile) => Promise<T>,
  options: UnpackOptions = {},
): Promise<T> {
  if (typeof target !== "string") return await placed(target.path, () => work(target));
  using file = await openDbFile(target, options);
  return await placed(target, () => work(file));
}

/** Adds the path to an error that has only an offset. */
export async function placed<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof DbFileError) || error.path !== undefined) throw error;
    const { code, offset } = error;
    throw new DbFileError(code, `${path}: ${error.message}`, { path, offset, cause: error.cause });
  }
}

/**
 * Yields the records of a file. If the file is damaged, the last one describes the damage. Use `file.bytes` and `file.json`
 * to read the spans in a record while the file is open.
 */
export async function* readRecords(
  target: DbFileOrPath,
  options: OpenFileOptions = {},
): AsyncGenerator<FileRecord, void> {
  if (typeof target === "string") {
    using file = await openDbFile(target, options);
    yield* readRecords(file, options);
    return;
  }
  const reader = target.reader();
  const pace = new Pace(options.signal);
  for (;;) {
    let walked: Walked | undefined = reader.near();
    if (walked === undefined) {
      const work = reader.next();
      let step = work.next();
      while (step.done !== true) {
        if (pace.isDue) await pace.rest();
        step = work.next();
      }
      walked = step.value;
    }
    if (walked.type === "end") return;
    if (walked.type === "damage") {
      yield walked;
      return;
    }
    yield decodeOutlined(reader.magic as Magic, walked, reader.window);
    if (pace.isDue) await pace.rest();
  }
}
