/** The rows of one table, as JSON until one is read. */
import { type AnyRow, type JsonObject, stringifyJson, type TableSchema } from "@ovnha/client/core";
import { Budget } from "../budget.ts";
import { finish, SLICE_BYTES } from "../scan/slices.ts";
import { decodeText } from "../scan/text.ts";
import type { FileBytes } from "./file-bytes.ts";
import { rowPieces } from "./long-values.ts";
import { OpenRow, type RowPatch, rowBefore } from "./open-row.ts";
import { RowMap } from "./row-map.ts";
import { RowReader } from "./row-reader.ts";
import { readUuidText, uuidText } from "./uuid-bytes.ts";

const ENCODER = new TextEncoder();
/** A difference opens a row of this size. A shorter one is parsed and written again for each change. */
const OPEN_BYTES_MIN = 1_024;
/** The open rows of one table have at most this much JSON, or there is only one. They need about four times as much memory. */
const OPEN_BYTES_MAX = 16 << 20;

/** A row before a change: its bytes, or the change itself if the row is open. Undefined if it did not exist. */
export type RowBefore = Uint8Array | RowPatch | undefined;
type OnChange = (before: RowBefore) => void;

export class TableRows extends RowReader {
  readonly #rows: RowMap;
  /** The rows that the current transaction has deleted. */
  readonly #deleted = new Set<string>();
  /** `#rows` gets their bytes when somebody asks for them. */
  readonly #open = new Map<string, OpenRow>();
  #openBytes = 0;

  constructor(schema: TableSchema, budget: Budget = new Budget(), file?: FileBytes) {
    super(schema);
    this.#rows = new RowMap(budget, file);
  }

  get size(): number {
    return this.#rows.size;
  }

  /** The size of the rows as JSON. */
  get bytes(): number {
    finish(this.settle());
    return this.#rows.bytes;
  }

  has(uuid: string): boolean {
    return this.#rows.hasText(uuid);
  }

  /**
   * Returns a row with every column decoded. An integer beyond 2^53 - 1 is a bigint. For a row of many megabytes, {@link read}
   * does not stop other work.
   *
   * @throws DbFileError `BAD_TRANSACTION`
   */
  get(uuid: string): AnyRow | undefined {
    const bytes = this.bytesOf(uuid);
    return bytes === undefined ? undefined : this.decodeBytes(uuid, bytes);
  }

  /** Decodes a row as {@link get} does. Yields between slices of a long row. */
  *read(uuid: string): Generator<undefined, AnyRow | undefined> {
    const bytes = this.bytesOf(uuid);
    if (bytes === undefined) return undefined;
    if (bytes.length <= SLICE_BYTES) return this.decodeBytes(uuid, bytes);
    return yield* this.decodeInSlices(uuid, yield* this.parseInSlices(uuid, bytes));
  }

  /** Returns the columns of a row as JSON (RFC 7047 §5.1). A column that is missing has its default. */
  json(uuid: string): JsonObject | undefined {
    const bytes = this.bytesOf(uuid);
    return bytes === undefined ? undefined : this.parse(uuid, bytes);
  }

  /** Returns the JSON of a row as bytes. Do not change them; they are valid until the table changes. */
  bytesOf(uuid: string): Uint8Array | undefined {
    if (this.#open.size > 0) finish(this.#settleRow(uuid.toLowerCase()));
    return this.#rows.getText(uuid);
  }

  /** Yields the uuids of the rows, in lower case, in the order in which the rows were first written. */
  uuids(): IterableIterator<string> {
    return this.#rows.keys();
  }

  /** Yields the uuid and the JSON of each row, as {@link bytesOf} returns it. */
  entries(): IterableIterator<readonly [string, Uint8Array]> {
    finish(this.settle());
    return this.#rows.entries();
  }

  *[Symbol.iterator](): Generator<AnyRow> {
    for (const [uuid, bytes] of this.entries()) yield this.decodeBytes(uuid, bytes);
  }

  /** Brings the bytes of all open rows up to date. Yields now and then; reading them without it does the same in one step. */
  *settle(): Generator<undefined, void> {
    for (const uuid of this.#open.keys()) {
      yield* this.#settleRow(uuid);
      yield undefined;
    }
  }

  /** Settles the open rows, and frees their memory. */
  *close(): Generator<undefined, void> {
    yield* this.settle();
    this.#open.clear();
    this.#openBytes = 0;
  }

  *#settleRow(uuid: string): Generator<undefined, void> {
    const open = this.#open.get(uuid);
    if (open?.isAhead !== true) return;
    this.#rows.rewrite(uuid, yield* bytesInSlices(open.json()));
    open.isAhead = false;
  }

  /** Returns the columns of a row as {@link json} does. Yields between slices. */
  *columnsOf(uuid: string): Generator<undefined, JsonObject | undefined> {
    return this.#open.get(uuid)?.json() ?? (yield* this.#parsed(uuid, this.#rows.getText(uuid)));
  }

  /** Returns a row before and after its last change. Of an open row's sets and maps, only the changed elements are included. */
  *sidesOf(uuid: string, before: RowBefore): Generator<undefined, [JsonObject | undefined, JsonObject | undefined]> {
    if (isPatch(before)) return [before.before, before.after];
    return [yield* this.#parsed(uuid, before), yield* this.columnsOf(uuid)];
  }

  /** Returns all columns of a row before its last change. */
  *columnsBefore(uuid: string, before: RowBefore): Generator<undefined, JsonObject | undefined> {
    return isPatch(before) ? rowBefore((yield* this.columnsOf(uuid)) ?? {}, before) : yield* this.#parsed(uuid, before);
  }

  *#parsed(uuid: string, bytes: Uint8Array | undefined): Generator<undefined, JsonObject | undefined> {
    return bytes === undefined ? undefined : yield* this.parseInSlices(uuid, bytes);
  }

  /** Begins a transaction, which names each row once. */
  begin(): void {
    this.#rows.nextTurn();
    this.#deleted.clear();
  }

  /** Marks a row until the next {@link begin}. Returns false if it does not exist, or was marked or written since the last one. */
  mark(uuid: string): boolean {
    return this.#rows.markText(uuid);
  }

  /** Makes room for rows, see `RowMap.reserve`. */
  reserve(rows: number): Generator<undefined, void> {
    return this.#rows.reserve(rows);
  }

  /**
   * Applies one member of a `<table-txn>` (ovsdb(5)). `row` may be kept if `isOwned`. `offset` is its place in the file.
   * `onChange` gets the row before, unless an error leaves it unchanged. Returns the number of bytes that were worked on, or the
   * work itself if it needs several steps.
   *
   * @throws DbFileError `BAD_TRANSACTION`, `LIMIT`
   */
  apply(
    uuid: Uint32Array,
    row: Uint8Array,
    isDiff: boolean,
    isOwned = false,
    offset?: number,
    onChange?: OnChange,
  ): Generator<undefined, void> | number {
    const open = this.#open.size === 0 ? undefined : this.#open.get(wordsText(uuid));
    const isDifference = isDiff && row[0] === OPEN_BRACE;
    if (open !== undefined && isDifference) return this.#changeOpen(wordsText(uuid), open, row, onChange);
    const old = open === undefined ? this.#rows.get(uuid) : this.bytesOf(wordsText(uuid));
    if (open !== undefined) this.#open.delete(wordsText(uuid));
    if (old !== undefined && isDifference && old.length >= OPEN_BYTES_MIN)
      return this.#openAndChange(wordsText(uuid), old, row, onChange);
    onChange?.(old);
    if (row.length === 4 && decodeText(row) === "null") {
      const text = wordsText(uuid);
      if (this.#rows.isSetNow(uuid) || this.#deleted.has(text)) throw this.error(text, TWICE);
      if (!this.#rows.delete(uuid)) throw this.error(text, "is deleted, but does not exist");
      this.#deleted.add(text);
      return row.length;
    }
    if (row[0] !== OPEN_BRACE) throw this.error(wordsText(uuid), "is neither an object nor null");
    if (old === undefined) this.#set(uuid, row, isOwned, offset);
    else if (old.length + row.length > SLICE_BYTES) return this.#changeInSlices(uuid, old, row, isDiff);
    else this.#set(uuid, ENCODER.encode(this.#changed(wordsText(uuid), old, row, isDiff)), false);
    if (this.#rows.isCrowded) return this.#rows.reserve(0);
    return old === undefined ? row.length : old.length + row.length + CHANGE_COST;
  }

  *#openAndChange(uuid: string, old: Uint8Array, change: Uint8Array, onChange?: OnChange): Generator<undefined, void> {
    const open = new OpenRow(this.schema, yield* this.parseInSlices(uuid, old));
    if (this.#openBytes + old.length > OPEN_BYTES_MAX) yield* this.close();
    if (this.#rows.isCrowded) yield* this.#rows.reserve(0);
    this.#open.set(uuid, open);
    this.#openBytes += old.length;
    yield* this.#changeOpen(uuid, open, change, onChange);
  }

  *#changeOpen(uuid: string, open: OpenRow, change: Uint8Array, onChange?: OnChange): Generator<undefined, void> {
    if (!this.#rows.markText(uuid)) throw this.error(uuid, TWICE);
    const patch = yield* open.change(yield* this.parseInSlices(uuid, change), this.inColumn(uuid));
    this.#openBytes += change.length;
    onChange?.(patch);
    if (this.#openBytes > OPEN_BYTES_MAX && this.#open.size > 1) yield* this.close();
  }

  #set(uuid: Uint32Array, bytes: Uint8Array, isOwned: boolean, offset?: number): void {
    const isFirst = this.#rows.set(uuid, bytes, isOwned, offset);
    if (!isFirst || (this.#deleted.size > 0 && this.#deleted.has(wordsText(uuid))))
      throw this.error(wordsText(uuid), TWICE);
  }

  /** Puts a row of columns in the notation of RFC 7047 §5.1. */
  *put(uuid: Uint32Array, columns: JsonObject): Generator<undefined, void> {
    this.#rows.set(uuid, yield* bytesInSlices(columns), true);
  }

  /** Sets the columns of a row, or deletes it. */
  *replace(uuid: string, columns: JsonObject | undefined): Generator<undefined, void> {
    const words = new Uint32Array(4);
    if (!readUuidText(uuid, words)) throw this.error(uuid, "has no valid UUID");
    this.#open.delete(uuid);
    if (columns === undefined) this.#rows.delete(words);
    else yield* this.put(words, columns);
  }

  #changed(uuid: string, old: Uint8Array, change: Uint8Array, isDiff: boolean): string {
    const columns = this.parse(uuid, old);
    return stringifyJson({ ...columns, ...finish(this.newValues(uuid, columns, this.parse(uuid, change), isDiff)) });
  }

  *#changeInSlices(uuid: Uint32Array, old: Uint8Array, row: Uint8Array, isDiff: boolean): Generator<undefined, void> {
    const text = wordsText(uuid);
    const columns = yield* this.parseInSlices(text, old);
    const change = yield* this.parseInSlices(text, row);
    const values = yield* this.newValues(text, columns, change, isDiff);
    this.#set(uuid, yield* bytesInSlices({ ...columns, ...values }), true);
  }
}

const OPEN_BRACE = 0x7b;
/** What the change of a short row costs besides its bytes. */
const CHANGE_COST = 512;
/** ovsdb-server never writes two members with the same name. */
const TWICE = "appears twice in one transaction, which ovsdb-server never writes";

function isPatch(before: RowBefore): before is RowPatch {
  return before !== undefined && !(before instanceof Uint8Array);
}

export function wordsText(uuid: Uint32Array): string {
  return uuidText(uuid[0] as number, uuid[1] as number, uuid[2] as number, uuid[3] as number);
}

function* bytesInSlices(columns: JsonObject): Generator<undefined, Uint8Array> {
  const pieces: Uint8Array[] = [];
  let length = 0;
  for (const piece of rowPieces(columns)) {
    const bytes = ENCODER.encode(piece);
    pieces.push(bytes);
    length += bytes.length;
    if (length > SLICE_BYTES) yield undefined;
  }
  const [only] = pieces;
  if (pieces.length === 1 && only !== undefined) return only;
  const whole = new Uint8Array(length);
  let at = 0;
  for (const bytes of pieces) {
    whole.set(bytes, at);
    at += bytes.length;
    yield undefined;
  }
  return whole;
}
