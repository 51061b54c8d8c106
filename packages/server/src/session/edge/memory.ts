/** Connections without sockets: a client and a server in one process hand bytes to each other. */
import { type Endpoint, FrameReader, OvsdbError, type RowSink } from "@ovnha/client/core";
import {
  type AcceptedConnection,
  type ConnectionEvents,
  decodeMessage,
  type Dialer,
  encodeMessage,
  type JsonRpcMessage,
} from "@ovnha/client/transport";
import type { Clients } from "./clients.ts";

/** Bytes of a client that may wait for a server that does not read; as on a socket, the connection then ends. */
const SEND_QUEUE_BYTES_MAX = 256 * 1024 * 1024;

/** One side of a pair. What it sends arrives at the other side in a later turn of the event loop, in order. */
class Side implements AcceptedConnection {
  readonly endpoint: Endpoint;
  backlogBytes = 0;
  peer: Side | undefined;
  readonly #events: ConnectionEvents;
  readonly #reader: FrameReader;
  /** What has arrived and is not read yet, in order: bytes, and at last the end of the connection. */
  #inbox: (() => void)[] = [];
  #isHeld = false;
  #isClosed = false;

  constructor(endpoint: Endpoint, events: ConnectionEvents, sink?: RowSink) {
    this.endpoint = endpoint;
    this.#events = events;
    this.#reader = new FrameReader({}, sink);
  }

  get messageMemory(): number {
    return this.#reader.frameMemory;
  }

  send(message: JsonRpcMessage): void {
    this.write(encodeMessage(message), () => {});
    if (this.backlogBytes > SEND_QUEUE_BYTES_MAX)
      this.close(closedError("the send queue is full, because the server is not reading requests"));
  }

  write(part: string | Uint8Array, done: () => void): void {
    const { peer } = this;
    if (this.#isClosed || peer === undefined || peer.#isClosed) {
      setImmediate(done);
      return;
    }
    const bytes = typeof part === "string" ? Buffer.from(part) : part;
    this.backlogBytes += bytes.length;
    peer.#arrive(() => {
      this.backlogBytes -= bytes.length;
      peer.#read(bytes);
      done();
    });
  }

  #arrive(work: () => void): void {
    if (!this.#isClosed && this.#inbox.push(work) === 1) setImmediate(() => this.#work());
  }

  #work(): void {
    if (this.#isHeld || this.#inbox.length === 0) return;
    if (this.#inbox.length > 1) setImmediate(() => this.#work());
    this.#inbox.shift()?.();
  }

  /** All messages in the bytes are delivered: a client writes one at a time, and is never held. */
  #read(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    this.#events.bytes(bytes.length);
    this.#reader.push(bytes);
    for (let message = this.#next(); message !== undefined; message = this.#next())
      this.#events.message(message, this.#reader.frameBytes);
  }

  #next(): JsonRpcMessage | undefined {
    try {
      const json = this.#isClosed ? undefined : this.#reader.next();
      return json === undefined ? undefined : decodeMessage(json);
    } catch (error) {
      this.close(error instanceof OvsdbError ? error : closedError(`a message could not be handled: ${String(error)}`));
      return undefined;
    }
  }

  hold(isHeld: boolean): void {
    if (this.#isHeld && !isHeld) setImmediate(() => this.#work());
    this.#isHeld = isHeld;
  }

  opened(): void {
    if (!this.#isClosed) this.#events.opened({});
  }

  close(cause?: OvsdbError): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const unread = this.#inbox;
    this.#inbox = [];
    setImmediate(() => {
      // The other side waits for its writes to end.
      for (const work of unread) work();
      this.#events.closed(cause);
    });
    const { peer } = this;
    if (peer !== undefined) peer.#arrive(() => peer.close(closedError("the other side closed the connection")));
  }
}

function closedError(message: string): OvsdbError {
  return new OvsdbError("CLOSED", message, { origin: "transport" });
}

/** A `transport` for `openDatabase` that reaches a server in this process. `find` returns undefined while it is stopped. */
export function memoryTransport(find: (endpoint: Endpoint) => Pick<Clients, "accept"> | undefined): Dialer {
  return (endpoint, events, sink) => {
    const client = new Side(endpoint, events, sink);
    const clients = find(endpoint);
    if (clients === undefined) {
      client.close(closedError("the server is stopped"));
      return client;
    }
    clients.accept("memory", false, (theirs) => {
      const server = new Side(endpoint, theirs);
      server.peer = client;
      client.peer = server;
      return server;
    });
    setImmediate(() => client.opened());
    return client;
  };
}
