/** The way from the outbox of a session to its connection. It writes no faster than the client reads. */
import {
  type AcceptedConnection,
  encodeMessage,
  failure,
  notification,
  request,
  success,
} from "@ovnha/ovsdb/transport";
import type { Reply } from "../session.ts";

/** Characters that may wait in the connection. The rest stays in the outbox, and later updates are merged. */
const BACKLOG_MAX = 256 * 1024;
/** Short messages are gathered into one write of about this many characters. */
const WRITE_CHARACTERS = 64 * 1024;

export class Output {
  readonly #connection: AcceptedConnection;
  readonly #outbox: Reply[];
  readonly #onRoom: () => void;
  #backlog = 0;
  #isWaiting = false;
  /** What is left of a text that is written in small chunks. */
  #rest: Uint8Array | undefined;

  /** `onRoom` is called when {@link send} has left something behind, and the client has read more since. */
  constructor(connection: AcceptedConnection, outbox: Reply[], onRoom: () => void) {
    this.#connection = connection;
    this.#outbox = outbox;
    this.#onRoom = onRoom;
  }

  /** Whether the client reads more slowly than the server writes. */
  get isBehind(): boolean {
    return this.#outbox.length > 0 || this.#rest !== undefined || this.#backlog >= BACKLOG_MAX;
  }

  /** Whether the system has taken everything. If not, `onRoom` is called. */
  hasEnded(): boolean {
    this.#isWaiting = this.isBehind || this.#backlog > 0;
    return !this.#isWaiting;
  }

  /** Writes as much as fits. `chunkBytes`: writes so many bytes in each turn of the event loop. */
  send(chunkBytes: number | undefined): void {
    if (chunkBytes !== undefined || this.#rest !== undefined) this.#sendChunk(chunkBytes);
    else while (this.#outbox.length > 0 && this.#backlog < BACKLOG_MAX) this.#write(this.#takeText());
    this.#isWaiting = this.isBehind;
  }

  #sendChunk(chunkBytes = Number.POSITIVE_INFINITY): void {
    if (this.#backlog > 0 || !this.isBehind) return;
    const bytes = this.#rest ?? Buffer.from(this.#takeText());
    const chunk = bytes.subarray(0, chunkBytes);
    this.#rest = chunk.length < bytes.length ? bytes.subarray(chunk.length) : undefined;
    this.#backlog += chunk.length;
    this.#connection.write(chunk, () => setImmediate(() => this.#written(chunk.length)));
  }

  #takeText(): string {
    let text = "";
    let count = 0;
    while (count < this.#outbox.length && text.length < WRITE_CHARACTERS) {
      const reply = this.#outbox[count] as Reply;
      const piece = reply.type === "text" ? reply.pieces.next() : { done: true, value: textOf(reply) };
      text += piece.value ?? "";
      if (piece.done === true) count++;
    }
    this.#outbox.splice(0, count);
    return text;
  }

  #write(text: string): void {
    const { length } = text;
    this.#backlog += length;
    this.#connection.write(text, () => this.#written(length));
  }

  #written(length: number): void {
    this.#backlog -= length;
    if (this.#isWaiting) this.#onRoom();
  }
}

function textOf(reply: Exclude<Reply, { type: "text" }>): string {
  switch (reply.type) {
    case "result":
      return encodeMessage(success(reply.id, reply.result));
    case "error":
      return encodeMessage(failure(reply.id, reply.error));
    case "notification":
      return encodeMessage(notification(reply.method, reply.params));
    case "probe":
      return encodeMessage(request("echo", "echo", []));
    default:
      return reply satisfies never;
  }
}
