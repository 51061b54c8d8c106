/** A `Connection` on a socket. It reads messages in slices of time, so that the event loop is not blocked. */
import type { Socket } from "node:net";
import { getHeapStatistics } from "node:v8";
import { LimitError, OvsdbError, ProtocolError, TransportError } from "../../error/index.ts";
import { formatBytes } from "../../util/format-bytes.ts";
import { FrameReader } from "../../wire/frame-reader.ts";
import type { ReaderLimits } from "../../wire/frame-limits.ts";
import type { RowSink } from "../../wire/message-spine.ts";
import type { TextDecoding } from "../../wire/byte-source.ts";
import type { Json } from "../../wire/json.ts";
import {
  decodeMessage,
  encodeMessage,
  ErrorObject,
  type JsonRpcMessage,
  RequestObject,
  SuccessObject,
} from "../../wire/message.ts";
import { type Endpoint, formatEndpoint } from "../remote.ts";
import type { AcceptedConnection, ConnectionEvents, OpenedInfo } from "../connection.ts";
import { frameChannel, publishFrame } from "../../runtime/edge/diagnostics.ts";
import { socketError } from "./socket-error.ts";

/** Limits of one connection. */
export type LinkLimits = ReaderLimits & {
  /** Bytes that may wait to be written. Default 256 MiB. */
  readonly sendQueueBytesMax?: number | undefined;
  /** Milliseconds of work on incoming messages before other work gets its turn. Default 8. */
  readonly sliceMs?: number | undefined;
};

const SEND_QUEUE_BYTES_MAX = 256 * 1024 * 1024;
const SLICE_MS = 8;
/**
 * Half of the heap limit of this process, so that a message that is too large ends a connection and not the process.
 */
export const MEMORY_MAX: number = Math.floor(getHeapStatistics().heap_size_limit / 2);
/** The reader gets pieces of at most this size, because it scans all it has until a message is complete. */
const PIECE_BYTES = 256 * 1024;
/** The values of one piece can take many slices of time. So the clock is read after this many steps. */
const STEPS_MAX = 1024;

const latin1Slice = (
  Buffer.prototype as unknown as { latin1Slice: (this: Uint8Array, start: number, end: number) => string }
).latin1Slice;
const strict = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** `Buffer` decodes ASCII several times faster than `TextDecoder`. */
export const bufferDecoding: TextDecoding = {
  ascii: (bytes, start, end) => latin1Slice.call(bytes, start, end),
  utf8: (bytes, start, end) => strict.decode(bytes.subarray(start, end)),
};

export class SocketLink implements AcceptedConnection {
  readonly endpoint: Endpoint;
  readonly #events: ConnectionEvents;
  readonly #reader: FrameReader;
  readonly #sendQueueBytesMax: number;
  readonly #sliceMs: number;
  /** Cancels the connection attempt. */
  #abandon: (() => void) | undefined;
  #socket: Socket | undefined;
  /** The TCP socket below TLS, or `#socket` itself; undefined for a Unix socket. */
  #tcp: Socket | undefined;
  /** Requests that were sent and not answered. */
  #unanswered = 0;
  /** Text sent before the connection is open. */
  #early: Buffer[] = [];
  #earlyBytes = 0;
  #arrived: Uint8Array[] = [];
  #sliceStartMs: number | undefined;
  #isPaused = false;
  /** Paused by {@link hold}. */
  #isHeld = false;
  /** Set by `close()` and by errors on this side; no message is delivered afterwards. */
  #isShut = false;
  /** The socket is closed; messages that arrived before may still wait to be read. */
  #isGone = false;
  #isReported = false;
  #hasHeard = false;
  #error: OvsdbError | undefined;

  constructor(
    endpoint: Endpoint,
    events: ConnectionEvents,
    sink: RowSink | undefined,
    limits: LinkLimits,
    utf8: TextDecoding["utf8"] = bufferDecoding.utf8,
  ) {
    this.endpoint = endpoint;
    this.#events = events;
    this.#reader = new FrameReader({ ...limits, memoryMax: limits.memoryMax ?? MEMORY_MAX }, sink, {
      ...bufferDecoding,
      utf8,
    });
    this.#sendQueueBytesMax = limits.sendQueueBytesMax ?? SEND_QUEUE_BYTES_MAX;
    this.#sliceMs = limits.sliceMs ?? SLICE_MS;
  }

  get backlogBytes(): number {
    return this.#earlyBytes + (this.#socket?.writableLength ?? 0);
  }

  get messageMemory(): number {
    return this.#reader.frameMemory;
  }

  /** For the dialer: how to cancel the attempt while there is no socket yet. */
  opening(abandon: () => void): void {
    if (this.#isShut) abandon();
    else this.#abandon = abandon;
  }

  /** For the dialer: the connection is open. `tcp` is the socket that carries TLS, undefined for a Unix socket. */
  attach(socket: Socket, tcp: Socket | undefined, info: OpenedInfo): void {
    this.#abandon = undefined;
    this.#socket = socket;
    this.#tcp = tcp;
    socket.on("error", (error) => {
      this.#error ??= socketError(this.endpoint, error, { isOpen: true, hasHeard: this.#hasHeard });
    });
    socket.on("close", () => this.#gone());
    socket.on("end", () => this.#endSoon());
    if (this.#isShut) {
      socket.destroy();
      return;
    }
    if (this.#isPaused) socket.pause();
    socket.on("data", (chunk: Uint8Array) => this.receive(chunk, false));
    for (const bytes of this.#early) socket.write(bytes);
    this.#early = [];
    this.#earlyBytes = 0;
    this.#events.opened(info);
  }

  /** For the dialer: the connection could not be made. */
  fail(error: OvsdbError): void {
    this.#abandon = undefined;
    this.#error ??= error;
    this.#isShut = true;
    this.#report();
  }

  send(message: JsonRpcMessage): void {
    if (this.#isShut) return;
    if (message instanceof RequestObject) this.#unanswered++;
    const text = encodeMessage(message);
    if (this.#write(text) && frameChannel.hasSubscribers)
      publishFrame(this.#events.clientName, "out", this.endpoint, Buffer.byteLength(text), message);
  }

  write(part: string | Uint8Array, done: () => void): void {
    if (this.#isShut || this.#socket === undefined || this.#socket.writableEnded) setImmediate(done);
    else this.#socket.write(part, done);
  }

  hold(isHeld: boolean): void {
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    if (isHeld) this.#pause();
    else if (this.#sliceStartMs === undefined) setImmediate(() => this.#nextTurn());
  }

  #pause(): void {
    this.#isPaused = true;
    this.#socket?.pause();
  }

  close(cause?: OvsdbError): void {
    if (this.#isShut) return;
    this.#isShut = true;
    this.#error = cause;
    this.#arrived = [];
    const socket = this.#socket;
    if (socket !== undefined) {
      if (this.#unanswered <= 0 && socket.writableLength === 0) socket.end();
      // After an ordinary close, the kernel goes on delivering what was written, for minutes if the network is away.
      // The server would then execute a request that the caller believes lost. A reset discards it.
      else this.#tcp?.resetAndDestroy();
      // Above a TCP socket that is gone, a TLS socket reports its end from within `destroy`.
      setImmediate(() => socket.destroy());
      if (this.#isGone) setImmediate(() => this.#report());
      return;
    }
    this.#abandon?.();
    this.#abandon = undefined;
    setImmediate(() => this.#report());
  }

  /** Returns false if too much waits. */
  #write(text: string): boolean {
    const socket = this.#socket;
    // Node.js would count a waiting text in characters, and the limit is in bytes.
    const bytes = Buffer.from(text);
    if (this.backlogBytes + bytes.length > this.#sendQueueBytesMax) {
      const waiting = `the send queue for ${formatEndpoint(this.endpoint)} would exceed its limit of ${formatBytes(this.#sendQueueBytesMax)}`;
      this.close(
        new LimitError(
          "sendQueueBytesMax",
          `${waiting}; check that the server is responding, or raise sendQueueBytesMax`,
          { origin: "transport" },
        ),
      );
      return false;
    }
    if (socket === undefined) {
      this.#early.push(bytes);
      this.#earlyBytes += bytes.length;
    } else if (!socket.writableEnded) socket.write(bytes);
    return true;
  }

  /** For the dialer: true if the bytes that have arrived were all read, so that their buffer can be used again. */
  get isDrained(): boolean {
    return !this.#isPaused && !this.#isShut;
  }

  /** For the dialer: bytes have arrived. `isLast`: no more will arrive in this turn of the event loop. */
  receive(chunk: Uint8Array, isLast: boolean): void {
    if (this.#isShut) return;
    this.#hasHeard = true;
    if (chunk.length <= PIECE_BYTES) this.#arrived.push(chunk);
    else
      for (let start = 0; start < chunk.length; start += PIECE_BYTES)
        this.#arrived.push(chunk.subarray(start, start + PIECE_BYTES));
    this.#events.bytes(chunk.length);
    if (!this.#isPaused) this.#work(isLast);
  }

  /** Reads messages until none is left or the time slice is used up; then it continues in the next turn. */
  #work(isLast: boolean): void {
    const startMs = this.#sliceStartMs ?? performance.now();
    // One turn of the event loop can bring many chunks; they share one slice.
    if (!isLast) this.#keepSlice(startMs);
    while (!this.#isShut) {
      if (this.#isHeld || performance.now() - startMs > this.#sliceMs) {
        this.#keepSlice(startMs);
        this.#pause();
        return;
      }
      if (!this.#readOne()) return;
    }
  }

  /** Remembers the start of the slice until this turn of the event loop ends. */
  #keepSlice(startMs: number): void {
    if (this.#sliceStartMs !== undefined) return;
    this.#sliceStartMs = startMs;
    setImmediate(() => this.#nextTurn());
  }

  #nextTurn(): void {
    this.#sliceStartMs = undefined;
    if (!this.#isPaused || this.#isHeld) return;
    this.#isPaused = false;
    this.#work(false);
    if (this.#isPaused) return;
    if (this.#isGone) this.#finish();
    else if (this.#socket?.readableEnded) this.#endSoon();
    else this.#socket?.resume();
  }

  /** Ends a half-open socket in the next turn, unless messages wait or the receiver holds it to finish its replies. */
  #endSoon(): void {
    const socket = this.#socket;
    if (socket?.allowHalfOpen) setImmediate(() => this.#isPaused || this.#isShut || socket.end());
  }

  /** Returns false if everything that arrived has been read. */
  #readOne(): boolean {
    let message: JsonRpcMessage | undefined;
    try {
      if (this.#unanswered > 0) message = this.#reader.nextOfCommit();
      const value = message === undefined ? this.#reader.next(STEPS_MAX) : undefined;
      if (value !== undefined) message = decodeMessage(value as Json);
    } catch (error) {
      const place = formatEndpoint(this.endpoint);
      this.close(
        error instanceof OvsdbError
          ? error
          : new ProtocolError(`${place}: a message could not be handled: ${String(error)}`, { cause: error }),
      );
      return false;
    }
    if (message !== undefined) {
      if (message instanceof SuccessObject || message instanceof ErrorObject) this.#unanswered--;
      const bytes = this.#reader.frameBytes;
      if (frameChannel.hasSubscribers) publishFrame(this.#events.clientName, "in", this.endpoint, bytes, message);
      this.#events.message(message, bytes);
      return true;
    }
    if (this.#reader.isPaused) return true;
    const piece = this.#arrived.shift();
    if (piece === undefined) return false;
    this.#reader.push(piece);
    return true;
  }

  #gone(): void {
    this.#isGone = true;
    // Messages that arrived before the end are delivered first.
    if (!this.#isPaused || this.#isShut) this.#finish();
  }

  #finish(): void {
    if (!this.#isShut) {
      const place = formatEndpoint(this.endpoint);
      const what = this.#reader.idle
        ? "the server closed the connection"
        : "the connection was closed in the middle of a message";
      this.#error ??=
        socketError(this.endpoint, undefined, { isOpen: true, hasHeard: this.#hasHeard }) ??
        new TransportError(`${place}: ${what}`, { reason: "EOF" });
    }
    this.#isShut = true;
    this.#report();
  }

  #report(): void {
    if (this.#isReported) return;
    this.#isReported = true;
    this.#arrived = [];
    this.#early = [];
    this.#events.closed(this.#error);
  }
}
