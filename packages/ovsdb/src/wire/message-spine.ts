/**
 * Builds one large message while it arrives. The upper levels are read byte by byte, and each value below them is parsed at
 * once. Each row is offered to a sink when it is complete, so a large reply is never in memory as a whole.
 *
 * Where the rows are (RFC 7047 §4, ovsdb-server(7) §4.1):
 *
 *     {"result": {table: {uuid: ROW}}}                    reply of monitor, monitor_cond
 *     {"result": [found, txn, {table: {uuid: ROW}}]}      reply of monitor_cond_since
 *     {"params": [monitor, {table: {uuid: ROW}}]}         update, update2; update3 has a transaction id between
 *     {"result": [{"rows": [ROW]}]}                       reply of a select: parsed row by row, not offered
 *
 * Below these levels, a value that is larger than `splitBytes` is taken apart in the same way, so that no single parse
 * takes long. Smaller ones are parsed in one piece.
 */
import type { ByteCursor } from "./byte-cursor.ts";
import type { ByteSource } from "./byte-source.ts";
import { ProtocolError } from "../error/index.ts";
import type { Json, JsonObject } from "./json.ts";
import { parseJsonExact } from "./json-parse.ts";

/** What is known of a message when one of its rows is complete. */
export type RowContext = {
  /** The message's id, undefined if it comes after the rows (ovsdb-server sends it first). */
  readonly id: Json | undefined;
  /** The message's method, undefined for a reply or if it comes after the rows. */
  readonly method: string | undefined;
  /** Elements before the tables: `[false, "<transaction>"]` of a monitor_cond_since reply, `[]` of a monitor reply. */
  readonly head: readonly Json[];
};

/**
 * Takes the member `"<uuid>":<row>` at the cursor, and leaves the cursor behind it. It must take only valid JSON that is at
 * most `ROW_DEPTH_MAX` deep. If it returns false, the row is parsed and offered to the sink as usual.
 */
export type RowReader = (cursor: ByteCursor) => boolean;

/** The depth of `{"initial":{"column":["map",[["key",["uuid","…"]]]]}}`. */
const ROW_DEPTH_MAX = 6;

/** Receives each row of a large message when it is complete. If it returns true, the row is left out of the message. */
export type RowSink = ((context: RowContext, table: string, uuid: string, rowUpdate: Json) => boolean) & {
  /**
   * True to receive the JSON text of each row instead of the parsed row, for programs that pass rows on. Read when a
   * large message begins. A text that isn't taken is parsed.
   */
  readonly takesText?: boolean | undefined;
  /** True if the rows are passed on and not kept: then they do not count as memory of the message. */
  readonly passesOn?: boolean | undefined;
  /** Returns a reader that takes the next rows of the table directly from their bytes, which saves the parsing. */
  readonly readerOf?: ((context: RowContext, table: string) => RowReader | undefined) | undefined;
};

const QUOTE = 0x22;
const COLON = 0x3a;
const COMMA = 0x2c;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;

type Container = Json[] | { [member: string]: Json };

type Level = {
  readonly container: Container;
  readonly isArray: boolean;
  /** One of the levels at which a message has its tables; only these can lead to rows. */
  readonly isUpper: boolean;
  /** True if the members of this object are rows that the sink may take. */
  readonly holdsRows: boolean;
  /** Name of the member whose value comes next. */
  key: string;
  /** Memory and bytes of the message before that member. */
  memoryBefore: number;
  bytesBefore: number;
};

/** Values that are nested deeper than this are never taken apart: OVSDB has none, and each level costs another scan. */
const SPLIT_DEPTH_MAX = 10;

/** The rows of an update do not stay packed. Each waits as objects, which take at least this much beside its text. */
const UPDATE_ROW_BYTES = 160;

/** One step can read a long value or many rows. Then it counts as one step for so many bytes. */
const BYTES_PER_STEP = 64;

type Expecting = "name or end" | "name" | "colon" | "value" | "value or end" | "comma or end";

export class MessageSpine {
  readonly #source: ByteSource;
  readonly #sink: RowSink | undefined;
  readonly #takesText: boolean;
  readonly #splitBytes: number;
  readonly #levels: Level[] = [];
  #expecting: Expecting = "value";
  #openPiece: "name" | "value" | "container" | undefined;
  #context: RowContext | undefined;
  #root: JsonObject | undefined;

  constructor(source: ByteSource, sink: RowSink | undefined, splitBytes: number) {
    this.#splitBytes = splitBytes;
    this.#source = source;
    this.#sink = sink;
    this.#takesText = sink?.takesText === true;
  }

  /** Reads on; returns the message once it is complete, undefined if bytes are needed, "paused" after `stepsMax` steps. */
  advance(stepsMax: number): JsonObject | "paused" | undefined {
    const source = this.#source;
    const bytesMax = source.frameBytes + stepsMax * BYTES_PER_STEP;
    for (let steps = 0; this.#root === undefined; steps++) {
      if (steps >= stepsMax || source.frameBytes > bytesMax) return "paused";
      if (this.#openPiece !== undefined) {
        const progress = source.scanValue(
          this.#openPiece === "container" ? this.#splitBytes : Number.POSITIVE_INFINITY,
        );
        if (progress === "more") return undefined;
        if (progress === "long") {
          source.rewindValue();
          this.#openPiece = undefined;
          this.#enter(source.peek() === OPEN_BRACKET, false);
          continue;
        }
        if (this.#openPiece === "name") this.#takeName();
        else if (this.#takesText && this.#top().holdsRows) this.#takeText(source.text());
        else this.#takeValue(source.value());
        this.#openPiece = undefined;
        continue;
      }
      const byte = source.peek();
      if (byte === -1) return undefined;
      this.#take(byte);
    }
    return this.#root;
  }

  #take(byte: number): void {
    switch (this.#expecting) {
      case "name or end":
        if (byte === CLOSE_BRACE) this.#close();
        else this.#openName(byte);
        break;
      case "name":
        this.#openName(byte);
        break;
      case "colon":
        if (byte !== COLON) throw unexpected(byte, '":"');
        this.#source.skip();
        this.#expecting = "value";
        break;
      case "value or end":
        if (byte === CLOSE_BRACKET) this.#close();
        else this.#openValue(byte);
        break;
      case "value":
        this.#openValue(byte);
        break;
      case "comma or end":
        this.#takeSeparator(byte, this.#top().isArray);
        break;
    }
  }

  #takeSeparator(byte: number, isArray: boolean): void {
    if (byte === COMMA) {
      this.#source.skip();
      this.#expecting = isArray ? "value" : "name";
    } else if (byte === (isArray ? CLOSE_BRACKET : CLOSE_BRACE)) this.#close();
    else throw unexpected(byte, isArray ? '"," or "]"' : '"," or "}"');
  }

  #openName(byte: number): void {
    if (byte !== QUOTE) throw unexpected(byte, "a member name");
    const level = this.#top();
    level.memoryBefore = this.#source.memory;
    level.bytesBefore = this.#source.frameBytes;
    const rows = level.holdsRows ? this.#readRows() : 0;
    if (rows > 0) {
      this.#expecting = "comma or end";
      return this.#release(level, rows);
    }
    this.#source.startValue(this.#levels.length);
    this.#openPiece = "name";
  }

  /** Returns how many rows the sink has taken from their bytes. */
  #readRows(): number {
    const read = this.#context && this.#sink?.readerOf?.(this.#context, this.#table());
    return read === undefined ? 0 : this.#source.readMembers(this.#levels.length + ROW_DEPTH_MAX, read);
  }

  /** The name of the table whose rows are being read. */
  #table(): string {
    return (this.#levels[this.#levels.length - 2] as Level).key;
  }

  #takeName(): void {
    this.#top().key = this.#source.name();
    this.#expecting = "colon";
  }

  /** Goes into a container that is one of the upper levels; anything else becomes one piece. */
  #openValue(byte: number): void {
    const isArray = byte === OPEN_BRACKET;
    const isContainer = isArray || byte === OPEN_BRACE;
    if (isContainer && this.#isUpper(isArray)) return this.#enter(isArray, true);
    const isText = this.#takesText && this.#levels.some(({ holdsRows }) => holdsRows);
    this.#source.startValue(this.#levels.length, isText);
    this.#openPiece = isContainer && !isText && this.#levels.length < SPLIT_DEPTH_MAX ? "container" : "value";
  }

  #enter(isArray: boolean, isUpper: boolean): void {
    this.#source.enter(this.#levels.length + 1);
    const holdsRows = isUpper && !isArray && this.#holdsRows();
    if (holdsRows) this.#context = this.#contextNow();
    this.#levels.push({
      container: isArray ? [] : {},
      isArray,
      isUpper,
      holdsRows,
      key: "",
      memoryBefore: 0,
      bytesBefore: 0,
    });
    this.#expecting = isArray ? "value or end" : "name or end";
  }

  #isUpper(isArray: boolean): boolean {
    const levels = this.#levels;
    if (levels.length > 0 && !this.#top().isUpper) return false;
    switch (levels.length) {
      case 0:
        return !isArray;
      case 1:
        return this.#top().key === "result" || this.#top().key === "params";
      case 2:
        return !isArray;
      case 3:
        return (levels[1] as Level).isArray && (!isArray || this.#top().key === "rows");
      default:
        return false;
    }
  }

  /** True for the object that is about to open at `tables.<table>`. */
  #holdsRows(): boolean {
    const levels = this.#levels;
    if (this.#sink === undefined || levels.length < 2) return false;
    return (levels[1] as Level).isArray ? levels.length === 3 : levels.length === 2;
  }

  #contextNow(): RowContext {
    const root = (this.#levels[0] as Level).container as JsonObject;
    const value = (this.#levels[1] as Level).container;
    const method = root["method"];
    return {
      id: root["id"],
      method: typeof method === "string" ? method : undefined,
      head: Array.isArray(value) ? value : [],
    };
  }

  #takeValue(value: Json): void {
    const level = this.#top();
    this.#expecting = "comma or end";
    if (level.holdsRows && this.#context !== undefined && this.#sink !== undefined) {
      if (this.#sink(this.#context, this.#table(), level.key, value)) return this.#release(level);
    }
    add(level, value);
  }

  #takeText(text: string): void {
    const level = this.#top();
    this.#expecting = "comma or end";
    if (this.#context !== undefined && this.#sink?.(this.#context, this.#table(), level.key, text) === true)
      return this.#release(level);
    add(level, parseJsonExact(text));
  }

  /** Rows have left the message. */
  #release(level: Level, rows = 1): void {
    const objectBytes = this.#context?.method === undefined ? 0 : rows * UPDATE_ROW_BYTES;
    const bytes = this.#source.frameBytes - level.bytesBefore + objectBytes;
    this.#source.memory = level.memoryBefore + (this.#sink?.passesOn === true ? 0 : bytes);
  }

  #close(): void {
    this.#source.skip();
    const { container } = this.#levels.pop() as Level;
    if (this.#levels.length === 0) this.#root = container as JsonObject;
    else this.#takeValue(container);
  }

  #top(): Level {
    return this.#levels[this.#levels.length - 1] as Level;
  }
}

function add(level: Level, value: Json): void {
  const container = level.container;
  if (Array.isArray(container)) container.push(value);
  else if (level.key !== "__proto__") container[level.key] = value;
  // Assigned plainly, this name would set the prototype instead of a member.
  else Object.defineProperty(container, level.key, { value, enumerable: true, configurable: true, writable: true });
}

function unexpected(byte: number, expected: string): ProtocolError {
  const found =
    byte > 0x20 && byte < 0x7f
      ? JSON.stringify(String.fromCharCode(byte))
      : `byte 0x${byte.toString(16).padStart(2, "0")}`;
  return new ProtocolError(`a message is not valid JSON: expected ${expected}, found ${found}`);
}
