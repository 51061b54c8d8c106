/** The way from the outbox of a session to its connection. It writes no faster than the client reads. */
import {
  type AcceptedConnection,
  encodeMessage,
  failure,
  notification,
  request,
  success,
} from "@ovnha/client/transport";
import type { Reply } from "../session.ts";

/** Characters that may wait in the connection. The rest stays in the outbox, and later updates are merged. */
const BACKLOG_MAX = 256 * 1024;
/** Short messages are gathered into one write of about this many characters. */
const WRITE_CHARACTERS = 64 * 1024;

export class Output {
  readonly #connection: AcceptedConnection;
  readonly #outbox: Reply[];
  readonly #onRoom: () => void;
  /** Taken from the outbox, and not written yet. */
  #text = "";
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
    this.#isWaiting = this.isBehind || this.#backlog > 0 || this.#text !== "";
    return !this.#isWaiting;
  }

  /** Moves messages out of the outbox, and writes them only if they are long. */
  gather(): void {
    while (this.#outbox.length > 0 && this.#backlog < BACKLOG_MAX) {
      this.#fill();
      if (this.#text.length >= WRITE_CHARACTERS) this.#write();
    }
    this.#isWaiting = this.isBehind;
  }

  /**
   * Writes as much as fits, and returns whether that was anything. `chunkBytes`: writes so many bytes in each turn of the event
   * loop.
   */
  send(chunkBytes: number | undefined): boolean {
    const hasAny = this.#outbox.length > 0 || this.#text !== "";
    if (chunkBytes !== undefined || this.#rest !== undefined) this.#sendChunk(chunkBytes);
    else if (hasAny) {
      this.gather();
      if (this.#text !== "") this.#write();
    }
    this.#isWaiting = this.isBehind;
    return hasAny;
  }

  #sendChunk(chunkBytes = Number.POSITIVE_INFINITY): void {
    if (this.#rest === undefined) {
      this.#fill();
      if (this.#text !== "") this.#rest = Buffer.from(this.#text);
      this.#text = "";
    }
    if (this.#backlog > 0 || this.#rest === undefined) return;
    const chunk = this.#rest.subarray(0, chunkBytes);
    this.#rest = chunk.length < this.#rest.length ? this.#rest.subarray(chunk.length) : undefined;
    this.#backlog += chunk.length;
    this.#connection.write(chunk, () => this.#written(chunk.length));
  }

  #fill(): void {
    let count = 0;
    while (count < this.#outbox.length && this.#text.length < WRITE_CHARACTERS) {
      const reply = this.#outbox[count] as Reply;
      const piece = reply.type === "text" ? reply.pieces.next() : { done: true, value: textOf(reply) };
      this.#text += piece.value ?? "";
      if (piece.done === true) count++;
    }
    this.#outbox.splice(0, count);
  }

  #write(): void {
    const text = this.#text;
    const { length } = text;
    this.#text = "";
    this.#backlog += length;
    this.#connection.write(text, () => this.#written(length));
  }

  #written(length: number): void {
    this.#backlog -= length;
    if (!this.#isWaiting) return;
    this.#isWaiting = false;
    // In the next turn, so that a long reply to a fast client does not keep the other clients waiting.
    setImmediate(this.#onRoom);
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
