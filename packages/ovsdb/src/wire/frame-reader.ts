/**
 * Cuts the byte stream of a connection into JSON messages. OVSDB sends them one behind the other without delimiters or
 * lengths (RFC 7047 §4), so the end of a message is found by reading it. Each byte is read once, for any size of
 * chunks, and a large message is parsed row by row while it arrives.
 */
import { ByteSource, type TextDecoding, standardDecoding } from "./byte-source.ts";
import { CommitMessages } from "./commit-messages.ts";
import { ProtocolError } from "../error/index.ts";
import { HEAP_COST, type ReaderLimits, type ResolvedLimits, resolveLimits } from "./frame-limits.ts";
import type { JsonObject } from "./json.ts";
import type { JsonRpcMessage } from "./message.ts";
import { MessageSpine, type RowSink } from "./message-spine.ts";

const OPEN_BRACE = 0x7b;
/** The size and the depth that a message of {@link FrameReader.nextOfCommit} can have. */
const COMMIT_BYTES_MAX = 4096;
const COMMIT_DEPTH_MAX = 6;

/**
 * Bytes in, messages out. `push` only stores; `next` does the work, so push and drain in pieces of about 16 KiB to
 * bound how long one call takes. A chunk belongs to the reader until `next` has needed more bytes: don't reuse it.
 *
 * Text must be UTF-8: other bytes are refused rather than replaced, because a replaced character would be a value that
 * no client wrote. An integer of 16 digits or more is read exactly (`parseJsonExact`), at a cost for its own row only.
 */
export class FrameReader {
  readonly #limits: ResolvedLimits;
  readonly #sink: RowSink | undefined;
  readonly #source: ByteSource;
  /** Undefined if such a message could reach a limit: only the general parser reports limits. */
  readonly #commits: CommitMessages | undefined;
  #state: "idle" | "whole" | "split" | "failed" = "idle";
  #spine: MessageSpine | undefined;
  #failure: unknown;
  #frameBytes = 0;
  #hasReturned = false;
  #isPaused = false;

  constructor(limits: ReaderLimits = {}, sink?: RowSink, decoding: TextDecoding = standardDecoding()) {
    this.#limits = resolveLimits(limits);
    this.#sink = sink;
    this.#source = new ByteSource(this.#limits, decoding);
    const { depthMax, memoryMax, splitBytes } = this.#limits;
    const bytesMax = Math.min(splitBytes, memoryMax / HEAP_COST.container);
    if (depthMax >= COMMIT_DEPTH_MAX && bytesMax >= COMMIT_BYTES_MAX) this.#commits = new CommitMessages();
  }

  /** Size in bytes of the message that `next` returned last. */
  get frameBytes(): number {
    return this.#frameBytes;
  }

  /** Bytes in memory: those that `next` has not read yet, and those of the unfinished value. */
  get heldBytes(): number {
    return this.#source.heldBytes;
  }

  /** Estimated memory of the message that is being read, or that the last call of `next` returned. */
  get frameMemory(): number {
    return this.#state === "idle" && !this.#hasReturned ? 0 : this.#source.frameMemory;
  }

  /** True between messages: no byte of the next one has arrived. */
  get idle(): boolean {
    return this.#state === "idle" && this.#source.peek() === -1;
  }

  /** True if the last call of `next` has reached its `stepsMax`, and must be repeated. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  push(chunk: Uint8Array): void {
    this.#source.push(chunk);
  }

  /**
   * The next complete message; undefined if bytes are needed. In a large message, it also returns undefined after
   * `stepsMax` values and separators, or after fewer long ones; see {@link isPaused}.
   *
   * @throws ProtocolError for bytes that are not a stream of JSON objects in UTF-8, LimitError for a message beyond a
   * limit. After either, the stream can't be read on: every further call throws the same error.
   */
  next(stepsMax: number = Number.POSITIVE_INFINITY): JsonObject | undefined {
    if (this.#state === "failed") throw this.#failure;
    try {
      const progress = this.#advance(stepsMax);
      this.#isPaused = progress === "paused";
      const message = progress === "paused" ? undefined : progress;
      this.#hasReturned = message !== undefined;
      if (message === undefined) return undefined;
      this.#frameBytes = this.#source.frameBytes;
      this.#state = "idle";
      this.#spine = undefined;
      return message;
    } catch (failure) {
      this.#state = "failed";
      this.#failure = failure;
      this.#spine = undefined;
      throw failure;
    }
  }

  /**
   * A faster way to the next message, if it has arrived whole and is one of `CommitMessages`. Otherwise it returns
   * undefined and consumes only white space; call `next` then.
   *
   * @throws ProtocolError for too much white space.
   */
  nextOfCommit(): JsonRpcMessage | undefined {
    const source = this.#source;
    if (this.#state !== "idle" || this.#commits === undefined || source.peek() !== OPEN_BRACE) return undefined;
    const cursor = source.cursor(COMMIT_BYTES_MAX);
    const message = this.#commits.read(cursor);
    if (message === undefined) return undefined;
    source.startFrame();
    source.follow(cursor);
    this.#frameBytes = source.frameBytes;
    return message;
  }

  #advance(stepsMax: number): JsonObject | "paused" | undefined {
    const source = this.#source;
    if (this.#state === "idle") {
      const byte = source.peek();
      if (byte === -1) return undefined;
      if (byte !== OPEN_BRACE)
        throw new ProtocolError(`expected a JSON object as the next message, found ${describeByte(byte)}`);
      source.startFrame();
      source.startValue(0);
      this.#state = "whole";
    }
    if (this.#state === "whole") {
      const progress = source.scanValue(this.#limits.splitBytes);
      if (progress === "more") return undefined;
      if (progress === "done") return source.value() as JsonObject;
      source.rewindValue();
      this.#spine = new MessageSpine(source, this.#sink, this.#limits.splitBytes);
      this.#state = "split";
    }
    return this.#spine?.advance(stepsMax);
  }
}

function describeByte(byte: number): string {
  return byte > 0x20 && byte < 0x7f
    ? JSON.stringify(String.fromCharCode(byte))
    : `byte 0x${byte.toString(16).padStart(2, "0")}`;
}
