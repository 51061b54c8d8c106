/**
 * Cuts JSON values out of a stream of bytes. Chunks are not copied, except for the part of a value that is unfinished
 * at the end of a chunk.
 */
import { ProtocolError } from "../error/index.ts";
import { ByteCursor } from "./byte-cursor.ts";
import { beyondLimit, HEAP_COST, type ResolvedLimits, SPACE_BYTES_MAX } from "./frame-limits.ts";
import type { Json } from "./json.ts";
import { parseJsonExact } from "./json-parse.ts";
import { ValueScanner } from "./value-scanner.ts";

/** Bytes to text. `ascii` is only asked for bytes below 0x80; `utf8` must throw on bytes that are not UTF-8. */
export type TextDecoding = {
  ascii(bytes: Uint8Array, start: number, end: number): string;
  utf8(bytes: Uint8Array, start: number, end: number): string;
};

/** Returns a decoding for all platforms. With `Buffer`, Node.js has a faster one. */
export function standardDecoding(): TextDecoding {
  const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  const decode = (bytes: Uint8Array, start: number, end: number): string => decoder.decode(bytes.subarray(start, end));
  return { ascii: decode, utf8: decode };
}

/**
 * The result of a scan: the value is complete, more bytes are needed, or the value is longer than the scan may read.
 */
export type Progress = "done" | "more" | "long";

/** A buffer for unfinished values is kept for the next value if it is not larger than this. */
const CARRY_BYTES_KEPT = 1024 * 1024;
const CARRY_BYTES_FIRST = 4096;
const EMPTY = new Uint8Array(0);
const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const LETTER_U = 0x75;

export class ByteSource {
  readonly #limits: ResolvedLimits;
  readonly #decoding: TextDecoding;
  readonly #scanner = new ValueScanner();
  #queue: Uint8Array[] = [];
  /** The chunks that wait are from this index to `#queueEnd`. The array keeps its length, which saves an allocation for each chunk. */
  #queueHead = 0;
  #queueEnd = 0;
  #queueBytes = 0;
  #chunk: Uint8Array = EMPTY;
  #position = 0;
  /** Where the open value starts in the chunk; bytes of earlier chunks are in the carry. */
  #valueStart = 0;
  #carry: Uint8Array = EMPTY;
  #carryLength = 0;
  /** The beginning of an open string that is long, decoded already, and its size in bytes. */
  #head = "";
  #headBytes = 0;
  #isSplit = false;
  #frameBytes = 0;
  /** White space since the last other byte. */
  #spaceBytes = 0;
  /** Estimated memory that the values of the current frame take, without the open one. */
  memory = 0;
  #baseDepth = 0;

  constructor(limits: ResolvedLimits, decoding: TextDecoding) {
    this.#limits = limits;
    this.#decoding = decoding;
  }

  /** Bytes of the current frame that have been read. */
  get frameBytes(): number {
    return this.#frameBytes;
  }

  /** Bytes in memory: those that have not been read, and those of the unfinished value. */
  get heldBytes(): number {
    return this.#chunk.length - this.#position + this.#queueBytes + this.#carryLength;
  }

  /** Estimated memory of the current frame, with what has arrived of the open value. */
  get frameMemory(): number {
    return this.memory + this.#headBytes + this.#carryLength;
  }

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    this.#queue[this.#queueEnd++] = chunk;
    this.#queueBytes += chunk.length;
  }

  startFrame(): void {
    this.#frameBytes = 0;
    this.memory = 0;
  }

  /** The next byte that is not white space, not yet consumed; -1 if bytes are needed. No value may be open. */
  peek(): number {
    for (;;) {
      while (this.#position < this.#chunk.length) {
        const byte = this.#chunk[this.#position] as number;
        if (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) {
          this.#spaceBytes = 0;
          return byte;
        }
        this.#consume(1);
        if (++this.#spaceBytes > SPACE_BYTES_MAX)
          throw new ProtocolError(`the server sent ${SPACE_BYTES_MAX / 1024} KiB of white space and nothing else`);
      }
      if (!this.#nextChunk()) return -1;
    }
  }

  /** Consumes the byte that `peek` returned. */
  skip(): void {
    this.#consume(1);
  }

  /** Consumes the byte that `peek` returned, which opens a container as the `depth`th in its frame. */
  enter(depth: number): void {
    this.#consume(1);
    if (depth > this.#limits.depthMax) throw beyondLimit("depthMax", this.#limits, "with a nesting depth beyond");
    this.memory += HEAP_COST.container;
    this.#checkMemory(this.memory);
  }

  /**
   * Lets `read` take members of an object, from the byte that `peek` returned, until it returns false. It sees only the
   * present chunk. `depth` is the deepest that a member can reach in its frame. Returns how many members were taken.
   */
  readMembers(depth: number, read: (cursor: ByteCursor) => boolean): number {
    const { depthMax, memoryMax, splitBytes } = this.#limits;
    // Near a limit, only the general parser reads, so that it reports the limit.
    const bytesMax = Math.floor(Math.min(splitBytes, memoryMax - this.memory));
    if (depth > depthMax || bytesMax <= 0) return 0;
    const cursor = this.cursor(bytesMax);
    let count = 0;
    while (read(cursor)) {
      count++;
      this.follow(cursor);
      if (!cursor.skipByte(COMMA)) break;
    }
    return count;
  }

  /** Returns a cursor on at most `bytesMax` bytes of the present chunk, from the byte that `peek` returned. */
  cursor(bytesMax: number): ByteCursor {
    const end = Math.min(this.#chunk.length, this.#position + bytesMax);
    return new ByteCursor(this.#chunk, this.#position, end, this.#decoding.ascii);
  }

  /** Consumes the bytes that a {@link cursor} has passed. */
  follow(cursor: ByteCursor): void {
    this.#consume(cursor.position - this.#position);
  }

  /**
   * Starts a value at the byte that `peek` returned, `depth` containers deep in its frame. `isText`: the value will be read
   * with {@link text}.
   */
  startValue(depth: number, isText = false): void {
    const first = this.#chunk[this.#position] as number;
    this.#baseDepth = depth;
    this.#valueStart = this.#position;
    this.#carryLength = 0;
    this.#head = "";
    this.#headBytes = 0;
    this.#isSplit = first === QUOTE && !isText;
    this.#scanner.start(first);
  }

  /** Looks for the end of the open value in at most `bytesMax` bytes of it. */
  scanValue(bytesMax: number): Progress {
    for (;;) {
      const room = bytesMax - this.#valueBytes();
      const to = Math.min(this.#chunk.length, this.#position + room);
      const end = this.#scanner.scan(this.#chunk, this.#position, to);
      this.#consume((end === -1 ? to : end) - this.#position);
      this.#checkValue();
      if (end !== -1) {
        this.memory += this.#valueMemory() + HEAP_COST.element;
        return "done";
      }
      if (to < this.#chunk.length) return "long";
      if (this.#isSplit && this.#valueBytes() - this.#headBytes >= this.#limits.splitBytes) this.#decodePart();
      this.#keep();
      if (!this.#nextChunk()) return "more";
      this.#valueStart = this.#position;
    }
  }

  /** Forgets the open value, so that its bytes are read again. */
  rewindValue(): void {
    this.#frameBytes -= this.#valueBytes();
    if (this.#carryLength === 0) {
      this.#position = this.#valueStart;
      return;
    }
    const rest = this.#chunk.subarray(this.#valueStart);
    if (rest.length > 0) this.#pushFront(rest);
    this.#chunk = this.#carry.slice(0, this.#carryLength);
    this.#position = 0;
    this.#carryLength = 0;
  }

  /** The finished value, parsed; exact if it holds a long number. */
  value(): Json {
    if (this.#headBytes > 0) return this.#head + this.#parseString(this.text().slice(0, -1));
    const exact = this.#scanner.longNumber;
    const text = this.text();
    try {
      return exact ? parseJsonExact(text) : (JSON.parse(text) as Json);
    } catch (cause) {
      throw new ProtocolError(`a message is not valid JSON: ${(cause as Error).message}`, { cause });
    }
  }

  /** The finished value as a member name. */
  name(): string {
    if (this.#headBytes > 0) return this.value() as string;
    return this.#parseName(this.text());
  }

  /** Decodes what has arrived of an open string, so that a long one does not block the process at its end. */
  #decodePart(): void {
    const isCarried = this.#carryLength > 0;
    if (isCarried) this.#keep();
    const bytes = isCarried ? this.#carry : this.#chunk;
    const from = isCarried ? 0 : this.#valueStart;
    const to = isCarried ? this.#carryLength : this.#position;
    const start = from + (this.#headBytes === 0 ? 1 : 0);
    const end = endOfCharacters(bytes, start, to);
    if (end === start) return;
    this.#head += this.#parseString(this.#decode(bytes, start, end));
    this.#headBytes += end - from;
    if (!isCarried) {
      this.#valueStart = end;
      return;
    }
    bytes.copyWithin(0, end, to);
    this.#carryLength = to - end;
  }

  /** The value of a part of a string, without quotes. */
  #parseString(text: string): string {
    if (PLAIN.test(text)) return text;
    try {
      return JSON.parse(`"${text}"`) as string;
    } catch (cause) {
      throw new ProtocolError(`a message is not valid JSON: ${(cause as Error).message}`, { cause });
    }
  }

  #parseName(text: string): string {
    try {
      return JSON.parse(text) as string;
    } catch (cause) {
      throw new ProtocolError(`a message has a member name that is not valid JSON: ${(cause as Error).message}`, {
        cause,
      });
    }
  }

  /** The finished value as it was sent. It may not be valid JSON. */
  text(): string {
    let bytes = this.#chunk;
    let start = this.#valueStart;
    let end = this.#position;
    if (this.#carryLength > 0) {
      this.#keep();
      bytes = this.#carry;
      start = 0;
      end = this.#carryLength;
      this.#carryLength = 0;
      if (bytes.length > CARRY_BYTES_KEPT) this.#carry = EMPTY;
    }
    return this.#decode(bytes, start, end);
  }

  #decode(bytes: Uint8Array, start: number, end: number): string {
    if (this.#scanner.ascii) return this.#decoding.ascii(bytes, start, end);
    try {
      return this.#decoding.utf8(bytes, start, end);
    } catch (cause) {
      throw new ProtocolError("a message is not valid UTF-8 (RFC 7047 §4 requires UTF-8)", { cause });
    }
  }

  /** Appends the bytes of the open value in this chunk to the carry. */
  #keep(): void {
    const length = this.#position - this.#valueStart;
    if (length === 0) return;
    const needed = this.#carryLength + length;
    if (needed > this.#carry.length) {
      const larger = new Uint8Array(Math.max(CARRY_BYTES_FIRST, needed, 2 * this.#carry.length));
      larger.set(this.#carry.subarray(0, this.#carryLength));
      this.#carry = larger;
    }
    this.#carry.set(this.#chunk.subarray(this.#valueStart, this.#position), this.#carryLength);
    this.#carryLength = needed;
    this.#valueStart = this.#position;
  }

  #consume(bytes: number): void {
    this.#position += bytes;
    this.#frameBytes += bytes;
  }

  #valueBytes(): number {
    return this.#headBytes + this.#carryLength + this.#position - this.#valueStart;
  }

  #valueMemory(): number {
    return this.#valueBytes() + this.#scanner.heapBytes;
  }

  #checkValue(): void {
    const limits = this.#limits;
    if (this.#baseDepth + this.#scanner.depthPeak > limits.depthMax)
      throw beyondLimit("depthMax", limits, "with a nesting depth beyond");
    this.#checkMemory(this.memory + this.#valueMemory());
  }

  #checkMemory(bytes: number): void {
    if (bytes > this.#limits.memoryMax)
      throw beyondLimit("memoryMax", this.#limits, "whose estimated memory use exceeds");
  }

  #nextChunk(): boolean {
    if (this.#queueHead === this.#queueEnd) {
      this.#chunk = EMPTY;
      this.#position = 0;
      this.#valueStart = 0;
      return false;
    }
    this.#chunk = this.#queue[this.#queueHead] as Uint8Array;
    this.#queue[this.#queueHead++] = EMPTY;
    this.#queueBytes -= this.#chunk.length;
    this.#position = 0;
    this.#valueStart = 0;
    if (this.#queueHead === this.#queueEnd) {
      this.#queueEnd = 0;
      this.#queueHead = 0;
    }
    return true;
  }

  #pushFront(chunk: Uint8Array): void {
    this.#queueBytes += chunk.length;
    if (this.#queueHead > 0) this.#queue[--this.#queueHead] = chunk;
    else this.#queue = [chunk, ...this.#queue.slice(0, this.#queueEnd++)];
  }
}

/** Returns the end of the last whole character in a part of a JSON string, escapes included. */
function endOfCharacters(bytes: Uint8Array, start: number, end: number): number {
  const part = bytes.subarray(start, end);
  for (let at = part.indexOf(BACKSLASH); at !== -1;) {
    const length = part[at + 1] === LETTER_U ? 6 : 2;
    if (at + length > part.length) return start + at;
    at = part.indexOf(BACKSLASH, at + length);
  }
  // In UTF-8, the first byte of a character says how many bytes it has.
  let first = part.length - 1;
  while (first > 0 && part.length - first < 4 && ((part[first] as number) & 0xc0) === 0x80) first--;
  const byte = part[first] ?? 0;
  const size = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1;
  return size > part.length - first ? start + first : end;
}

/** Text that needs no parser: no quote, no escape, no control character. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON forbids exactly these inside strings
const PLAIN = /^[^"\\\u0000-\u001f]*$/;
