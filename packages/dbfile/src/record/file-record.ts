/** The records of a file, with their small members decoded. Of data and rows, only the places are known. */
import { type Json, type JsonObject, OvsdbError } from "@ovnha/client/core";
import { decodeHeader, decodeRecord, type Header, type LogRecord, RaftError } from "@ovnha/raft";
import { DbFileError } from "../error.ts";
import type { Damage, Magic, RecordPlace } from "./record.ts";
import type { DataOutline, MemberSpan, Outline, TransactionOutline } from "../scan/outline.ts";
import { quickNumber, quickRecord } from "./quick.ts";
import { decodeText, parseBytes, parseText, plainString } from "../scan/text.ts";
import type { Span, Window } from "../scan/window.ts";
import { ANNOTATION_BYTES_MAX, annotationFault, ANNOTATIONS, dateMs } from "./annotations.ts";

/** A record whose hash is right and whose body is one JSON object. */
export type OutlinedRecord = { readonly type: "record"; readonly place: RecordPlace; readonly outline: Outline };

/** When, why and how a transaction was written (ovsdb(5)). */
export type Annotations = {
  /** Milliseconds since 1970. */
  readonly dateMs: number | undefined;
  readonly comment: string | undefined;
  readonly isDiff: boolean;
};

/** A transaction in the file. */
export type TransactionPlace = Annotations & {
  readonly span: Span;
  /** Names and places of the tables, in the order of the file. */
  readonly tables: readonly { readonly name: string; readonly span: Span }[];
  /** Why ovsdb-server refuses an annotation, and with it the whole transaction. */
  readonly fault?: string;
};

/** `[schema or null, transaction or null]`, in the file. */
export type DataPlace = {
  readonly span: Span;
  readonly schema: Span | undefined;
  readonly transaction: TransactionPlace | undefined;
};

/** The first record of a standalone file. */
export type SchemaFileRecord = { readonly type: "schema"; readonly place: RecordPlace };
/** Any later record of a standalone file. */
export type TransactionFileRecord = {
  readonly type: "transaction";
  readonly place: RecordPlace;
  readonly transaction: TransactionPlace;
};
/** The first record of a clustered file. `data` is the place of `header.prev_data`, which is undefined. */
export type HeaderFileRecord = {
  readonly type: "header";
  readonly place: RecordPlace;
  readonly header: Header;
  readonly data: DataPlace | undefined;
};
/** Any later record of a clustered file. `data` is the place of an entry's data, which is undefined in `record`. */
export type LogFileRecord = {
  readonly type: "log";
  readonly place: RecordPlace;
  readonly record: LogRecord;
  readonly data: DataPlace | undefined;
};
/** A complete record that ovsdb-server refuses, and with it the whole file. */
export type InvalidFileRecord = { readonly type: "invalid"; readonly place: RecordPlace; readonly error: DbFileError };
/** The rest of the file cannot be read. Always the last record. */
export type DamageFileRecord = { readonly type: "damage"; readonly damage: Damage };

export type FileRecord =
  SchemaFileRecord | TransactionFileRecord | HeaderFileRecord | LogFileRecord | InvalidFileRecord | DamageFileRecord;

/**
 * Decodes the small members of a record. `window` may move. `isBrief` leaves out the tables and comments of transactions.
 */
export function decodeOutlined(
  magic: Magic,
  { place, outline }: OutlinedRecord,
  window: Window,
  isBrief = false,
): FileRecord {
  try {
    if (magic === "JSON") {
      if (place.ordinal === 0) return { type: "schema", place };
      const span = { start: place.bodyOffset, end: place.endOffset };
      const transaction = placeTransaction({ span, members: outline.members }, window, isBrief);
      return { type: "transaction", place, transaction };
    }
    const quick = quickLog(place, outline, window, isBrief);
    if (quick !== undefined) return quick;
    const json = smallMembers(outline.members, window);
    if (place.ordinal === 0) {
      if (outline.data !== undefined) json["prev_data"] = standIn(outline.data);
      const header = decodeHeader(json);
      const data = outline.data === undefined ? undefined : placeData(outline.data, place, window, isBrief);
      return { type: "header", place, header: withoutData(header), data };
    }
    if (outline.data !== undefined) json["data"] = standIn(outline.data);
    const record = decodeRecord(json);
    const data = outline.data === undefined ? undefined : placeData(outline.data, place, window, isBrief);
    return { type: "log", place, record: record.type === "entry" ? { ...record, data: undefined } : record, data };
  } catch (error) {
    if (!(error instanceof DbFileError || error instanceof OvsdbError || error instanceof RaftError)) throw error;
    const message = `record ${place.ordinal} at offset ${place.offset}: ${error.message}`;
    const code = error instanceof DbFileError ? error.code : "BAD_RECORD";
    return {
      type: "invalid",
      place,
      error: new DbFileError(code, message, { offset: place.offset, cause: error }),
    };
  }
}

/** A schema of OVN has 50 KB. A longer one would stop other work while it is read. */
const SCHEMA_BYTES_MAX = 1 << 20;
/** Servers, ids and a comment. */
const MEMBERS_BYTES_MAX = 1 << 22;
/** Longer comments of transactions are only named. */
const COMMENT_BYTES_MAX = 1 << 20;
const NAME_BYTES_MAX = 1024;

function limited({ start, end }: Span, bytesMax: number, what: string): void {
  if (end - start <= bytesMax) return;
  throw new DbFileError("LIMIT", `${what} is too large to read (${end - start} bytes, limit ${bytesMax})`, {
    offset: start,
  });
}

/** Throws an error for a schema that is too long to be read. @throws DbFileError `LIMIT` */
export function limitSchema(schema: Span): void {
  limited(schema, SCHEMA_BYTES_MAX, "a schema");
}

/** Decodes the most common records quickly, see quick.ts. */
function quickLog(place: RecordPlace, outline: Outline, window: Window, isBrief: boolean): LogFileRecord | undefined {
  if (place.ordinal === 0 || place.bodyOffset < window.start || place.endOffset > window.end) return undefined;
  const record = quickRecord(outline, window.bytes, window.start);
  if (record === undefined) return undefined;
  const data = outline.data === undefined ? undefined : placeData(outline.data, place, window, isBrief);
  return { type: "log", place, record, data };
}

function withoutData(header: Header): Header {
  return header.remote_addresses === undefined ? { ...header, prev_data: undefined } : header;
}

/** A value for the decoder, which only checks that the data is an object or an array. */
function standIn(data: DataOutline): Json {
  return data.elements === undefined ? 0 : [];
}

function smallMembers(members: readonly MemberSpan[], window: Window): Record<string, Json> {
  const bytes = members.reduce((sum, { key, value }) => sum + value.end - key.start, 0);
  limited({ start: 0, end: bytes }, MEMBERS_BYTES_MAX, "a record's metadata");
  let text = "{";
  for (const { key, value } of members)
    text += `${text.length === 1 ? "" : ","}${decodeText(window.view({ start: key.start, end: value.end }))}`;
  return { ...(parseText(`${text}}`) as JsonObject) };
}

function placeData(data: DataOutline, place: RecordPlace, window: Window, isBrief: boolean): DataPlace {
  const fail = (what: string): never => {
    throw new DbFileError("BAD_RECORD", `data must be [schema, transaction]; ${what}`, { offset: place.offset });
  };
  if (data.elements === undefined || data.schema === undefined || data.second === undefined)
    return fail("found a value that is not an array");
  if (data.elements !== 2) return fail(`found an array of length ${data.elements}`);
  const transaction = data.transaction === undefined ? undefined : placeTransaction(data.transaction, window, isBrief);
  if (transaction === undefined && !isWord(window, data.second, "null"))
    fail("the transaction is neither an object nor null");
  const schema = isWord(window, data.schema, "null") ? undefined : data.schema;
  if (schema !== undefined) limitSchema(schema);
  return { span: data.span, schema, transaction };
}

/** Of all JSON values, only the word itself begins with its letter. */
function isWord(window: Window, span: Span, word: "null" | "true" | "false"): boolean {
  return span.end - span.start === word.length && window.view(span)[0] === word.charCodeAt(0);
}

function placeTransaction({ span, members }: TransactionOutline, window: Window, isBrief: boolean): TransactionPlace {
  if (isBrief) return briefTransaction({ span, members }, window);
  // Of members with one name, the last one counts, as for ovsdb-server.
  const tables = new Map<string, Span>();
  let date: Span | undefined;
  let diffMark: Span | undefined;
  let comment: Json | undefined;
  for (const { key, value } of members) {
    const name = stringAt(key, window);
    if (!ANNOTATIONS.includes(name)) tables.set(name, value);
    else if (name === "_date") date = value;
    else if (name === "_comment") comment = commentAt(value, window);
    else diffMark = value;
  }
  return {
    span,
    tables: Array.from(tables, ([name, at]) => ({ name, span: at })),
    ...dateAndFault(date, diffMark, window),
    comment: typeof comment === "string" ? comment : undefined,
    isDiff: diffMark !== undefined && isWord(window, diffMark, "true"),
  };
}

const DATE_KEY_BYTES = '"_date"'.length;
const IS_DIFF_KEY_BYTES = '"_is_diff"'.length;
const NOTHING = { tables: [], comment: undefined, isDiff: false } as const;

function briefTransaction({ span, members }: TransactionOutline, window: Window): TransactionPlace {
  let date: Span | undefined;
  let diffMark: Span | undefined;
  for (const { key, value } of members) {
    const bytes = key.end - key.start;
    if (bytes !== DATE_KEY_BYTES && bytes !== IS_DIFF_KEY_BYTES && !hasEscape(key, window)) continue;
    const name = stringAt(key, window);
    if (name === "_date") date = value;
    else if (name === "_is_diff") diffMark = value;
  }
  return { span, ...dateAndFault(date, diffMark, window), ...NOTHING };
}

/** A name with escapes has more bytes than characters. */
function hasEscape({ start, end }: Span, window: Window): boolean {
  return window.view({ start, end }).includes(BACKSLASH);
}

const BACKSLASH = 0x5c;

function stringAt(span: Span, window: Window): string {
  limited(span, NAME_BYTES_MAX, "a name");
  return plainString(window.view(span)) ?? (parseBytes(window.view(span)) as string);
}

/** Reads the date, and checks it and `_is_diff`. The values that servers write are recognized without building a text. */
function dateAndFault(
  date: Span | undefined,
  diffMark: Span | undefined,
  window: Window,
): Pick<TransactionPlace, "dateMs" | "fault"> {
  const isUsualMark = diffMark === undefined || isWord(window, diffMark, "true") || isWord(window, diffMark, "false");
  const markFault = isUsualMark ? undefined : annotationFault("_is_diff", shortText(diffMark, window));
  if (markFault !== undefined) return { dateMs: undefined, fault: markFault };
  if (date === undefined) return { dateMs: undefined };
  const bytes = date.end - date.start;
  const usual = bytes > ANNOTATION_BYTES_MAX ? 0 : quickNumber(window.view(date), 0, bytes);
  if (usual !== 0) return { dateMs: dateMs(usual) };
  const text = shortText(date, window);
  const fault = annotationFault("_date", text);
  return fault === undefined ? { dateMs: dateMs(parseText(text)) } : { dateMs: undefined, fault };
}

function shortText(span: Span, window: Window): string {
  return span.end - span.start > ANNOTATION_BYTES_MAX ? "" : decodeText(window.view(span));
}

function commentAt(span: Span, window: Window): Json {
  const length = span.end - span.start;
  if (length > COMMENT_BYTES_MAX) return `(a comment of ${length} bytes)`;
  return plainString(window.view(span)) ?? parseBytes(window.view(span));
}
