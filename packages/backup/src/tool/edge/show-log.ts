/** Prints the records of a file in the format of `ovsdb-tool show-log`. */
import { type DbFile, type FileRecord, openDbFile, readRecords } from "@ovnha/dbfile";
import {
  type ColumnCodec,
  columnCodec,
  type Json,
  parseSchema,
  SchemaError,
  stringifyJson,
  ZERO_UUID,
} from "@ovnha/client/core";
import { BackupError } from "../../error.ts";
import { columnText } from "../column-text.ts";

/** Limit for the text, which is held in memory. */
const TEXT_LENGTH_MAX = 256 * 2 ** 20;
/** Short strings take several times their length in memory, so they are joined in batches. */
const BATCH_PIECES = 1_024;
const CONTROL = /(?![\t\n])\p{Cc}/gu;

type Header = Extract<FileRecord, { type: "header" }>["header"];
type Log = Extract<FileRecord, { type: "log" }>;
type Transaction = Extract<FileRecord, { type: "transaction" }>["transaction"];

/** Returns the text without its final line feed. `more`: 1 adds rows, and 2 adds their columns. */
export async function showLog(path: string, more: number, signal: AbortSignal | undefined): Promise<string> {
  using file = await openDbFile(path);
  const printer = new RecordPrinter(file, more);
  let text = "";
  const batch: string[] = [];
  const flush = (): void => {
    text += escapeControls(batch.splice(0).join(""));
    if (text.length > TEXT_LENGTH_MAX)
      throw new BackupError("LIMIT", `${path}: the log is too long to show`, {
        path,
        remedy: 'pass a lower "more", or read the records one at a time with readRecords',
      });
  };
  let separator = "";
  for await (const record of readRecords(file, { signal })) {
    batch.push(separator);
    separator = "\n";
    for (const piece of printer.print(record)) {
      batch.push(piece);
      if (batch.length >= BATCH_PIECES) flush();
    }
    flush();
  }
  return text;
}

/** Escapes control characters, because any client can put terminal escape sequences in a comment. */
function escapeControls(text: string): string {
  return text.replace(CONTROL, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Prints records in order, because their text depends on the schema and the rows that precede them. */
class RecordPrinter {
  readonly #file: DbFile;
  readonly #more: number;
  /** By `TABLE.COLUMN`. */
  readonly #codecs = new Map<string, ColumnCodec>();
  /** The name or abbreviated UUID of each existing row. */
  readonly #labels = new Map<string, string>();

  constructor(file: DbFile, more: number) {
    this.#file = file;
    this.#more = more;
  }

  *print(record: FileRecord): Generator<string> {
    if (record.type === "damage") {
      yield `damage at offset ${record.damage.offset}: ${record.damage.message}`;
      return;
    }
    const { ordinal, bodyOffset, endOffset } = record.place;
    yield `record ${ordinal}:`;
    if (record.type === "invalid") yield `\n${refusal(record.error)}`;
    else if (record.type === "transaction") yield* this.#transaction(record.transaction);
    else if (record.type === "schema")
      yield this.#adoptSchema({ start: bodyOffset, end: endOffset }, (name) => `"${name}" schema`);
    else {
      yield `\n${record.type === "header" ? headerText(record.header) : logText(record.record)}`;
      const { schema, transaction } = record.data ?? {};
      const field = record.type === "header" ? "prev_schema" : "schema";
      if (schema !== undefined) yield this.#adoptSchema(schema, (name) => `${field}: "${name}"`);
      if (transaction !== undefined) yield* this.#transaction(transaction);
    }
  }

  /** Uses a schema for the following rows, and returns the line that describes it. */
  #adoptSchema(span: Transaction["span"], title: (name: string) => string): string {
    this.#codecs.clear();
    try {
      const { name, version = "", cksum = "", tables } = parseSchema(this.#file.json(span));
      for (const table of tables.values())
        for (const column of table.columns.values())
          this.#codecs.set(`${table.name}.${column.name}`, columnCodec(table.name, column, "bigint"));
      return ` ${title(name)}, version="${version}", cksum="${cksum}"\n`;
    } catch (error) {
      if (error instanceof SchemaError) return refusal(error);
      throw error;
    }
  }

  *#transaction({ dateMs, comment, tables, isDiff }: Transaction): Generator<string> {
    // toJSON returns null for a date that is out of range.
    if (dateMs !== undefined) yield ` ${new Date(dateMs).toJSON()?.replace("T", " ").replace("Z", "") ?? dateMs}`;
    if (comment !== undefined) yield ` "${comment}"`;
    if (this.#more === 0 || tables.length === 0) return;
    yield "\n";
    for (const { name, span } of tables)
      for (const [uuid, row] of membersOf(this.#file.json(span))) yield* this.#row(name, uuid, row, isDiff);
  }

  *#row(table: string, uuid: string, row: Json, isDiff: boolean): Generator<string> {
    const columns = membersOf(row);
    const id = uuid.slice(0, 8);
    const nameJson = columns.get("name");
    const name = nameJson === undefined ? undefined : stringifyJson(nameJson);
    const label = this.#labels.get(uuid);
    if (label === undefined) yield `  table ${table} insert row ${name === undefined ? id : `${name} (${id})`}:\n`;
    else yield `  table ${table} row ${label} (${id})${isDiff ? " diff" : ""}:\n`;
    if (row === null) {
      this.#labels.delete(uuid);
      yield "    delete row\n";
      return;
    }
    this.#labels.set(uuid, name ?? label ?? id);
    if (this.#more < 2) return;
    for (const [column, json] of columns)
      yield `    ${column}=${columnText(this.#codecs.get(`${table}.${column}`), json)}\n`;
  }
}

function headerText(header: Header): string {
  const identity = fieldLines({
    // The binary prints these mismatched quotes.
    name: `"${header.name}'`,
    "local address": `"${header.local_address}"`,
    server_id: header.server_id.slice(0, 4),
    cluster_id: optionalId(header.cluster_id),
    remote_addresses: header.remote_addresses?.join(" "),
  });
  if (header.remote_addresses !== undefined) return identity;
  const snapshot = fieldLines({
    prev_index: header.prev_index,
    prev_term: header.prev_term,
    prev_servers: serversText(header.prev_servers),
    prev_eid: optionalId(header.prev_eid),
  });
  return identity + snapshot;
}

function logText(record: Log["record"]): string {
  return fieldLines({
    comment: record.comment === undefined ? undefined : `"${record.comment}"`,
    ...("term" in record && { term: record.term }),
    ...(record.type === "entry" && {
      index: record.index,
      servers: record.servers && serversText(record.servers),
      eid: optionalId(record.eid),
    }),
    ...(record.type === "vote" && { vote: record.vote.slice(0, 4) }),
    ...(record.type === "leader" && { leader: record.leader.slice(0, 4) }),
    ...(record.type === "note" && { note: `"${record.note}"` }),
    ...(record.type === "commit_index" && { commit_index: record.commit_index }),
  });
}

function fieldLines(fields: Record<string, string | number | undefined>): string {
  return Object.entries(fields)
    .map(([name, value]) => (value === undefined ? "" : ` ${name}: ${value}\n`))
    .join("");
}

function serversText(servers: Readonly<Record<string, string>>): string {
  return Object.keys(servers)
    .sort()
    .map((id) => `${id.slice(0, 4)}(${JSON.stringify(servers[id])})`)
    .join(", ");
}

function optionalId(uuid: string | undefined): string | undefined {
  return uuid === ZERO_UUID ? undefined : uuid?.slice(0, 4);
}

function membersOf(json: Json): ReadonlyMap<string, Json> {
  return new Map(typeof json === "object" && json !== null && !Array.isArray(json) ? Object.entries(json) : []);
}

function refusal(error: Error): string {
  return ` ovsdb-server refuses it: ${error.message}\n`;
}
