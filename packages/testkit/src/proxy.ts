/** A TCP proxy for client links that cuts, stalls and refuses at will. */
import { createServer, type Server, type Socket } from "node:net";
import { freePort } from "./processes.ts";
import { dialRemote } from "./raw-client.ts";

type Pair = { readonly client: Socket; readonly server: Socket };

/** Waits for a text in a stream of bytes, also if it arrives in two pieces. */
class Trap {
  readonly sprung: Promise<void>;
  readonly #wanted: Buffer;
  readonly #tails = new WeakMap<Socket, Buffer>();
  readonly #spring: () => void;

  constructor(text: string) {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.sprung = promise;
    this.#spring = resolve;
    this.#wanted = Buffer.from(text);
  }

  /** Whether the text ends in this piece of what `socket` sends. */
  springs(socket: Socket, piece: Buffer): boolean {
    const seen = Buffer.concat([this.#tails.get(socket) ?? Buffer.alloc(0), piece]);
    if (seen.includes(this.#wanted)) {
      this.#spring();
      return true;
    }
    this.#tails.set(socket, seen.subarray(Math.max(0, seen.length - this.#wanted.length + 1)));
    return false;
  }
}

/** Forwards connections until a test interrupts them. */
export class CuttingProxy implements AsyncDisposable {
  readonly #server: Server;
  readonly #target: string;
  readonly #pairs = new Set<Pair>();
  #port = 0;
  #stalled = false;
  #pieceBytes = Number.POSITIVE_INFINITY;
  #afterRequest: Trap | undefined;
  #beforeReply: Trap | undefined;
  /** How many connections it has accepted. */
  connections = 0;

  constructor(target: string) {
    this.#target = target;
    this.#server = createServer((client) => this.#take(client));
  }

  /** The address for clients. TLS is forwarded unchanged, so the proxy cannot find texts in it. */
  get remote(): string {
    return `${this.#target.startsWith("ssl:") ? "ssl" : "tcp"}:127.0.0.1:${this.#port}`;
  }

  /** How many connections are open. */
  get open(): number {
    return this.#pairs.size;
  }

  async listen(): Promise<this> {
    // A port that no outgoing connection can take while the proxy refuses connections.
    if (this.#port === 0) this.#port = await freePort();
    await new Promise<void>((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen(this.#port, "127.0.0.1", () => {
        this.#server.off("error", reject);
        resolve();
      });
    });
    return this;
  }

  /** Resets all connections. */
  cut(): void {
    for (const { client, server } of this.#pairs) {
      client.resetAndDestroy();
      server.destroy();
    }
    this.#pairs.clear();
  }

  /** Stops forwarding. Connections stay open. */
  stall(): void {
    this.#stalled = true;
    for (const { client, server } of this.#pairs) {
      client.pause();
      server.pause();
    }
  }

  /** Undoes {@link stall}. */
  heal(): void {
    this.#stalled = false;
    for (const { client, server } of this.#pairs) {
      client.resume();
      server.resume();
    }
  }

  /** Resets all connections, and refuses new ones. */
  async refuse(): Promise<void> {
    this.cut();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  /** Undoes {@link refuse}, on the same port. */
  async accept(): Promise<void> {
    await this.listen();
  }

  /** Forwards at most this many bytes at a time to the client. */
  chunk(bytes: number): void {
    this.#pieceBytes = bytes;
  }

  /**
   * Resets the next connection on which a client sends this text, after forwarding it, so that the reply never arrives. The
   * connection to the server stays open until the server answers, because it could drop the request of a lost client. Resolves
   * when the connection is reset. A second call replaces the first.
   */
  dropAfterRequest(text: string): Promise<void> {
    this.#afterRequest = new Trap(text);
    return this.#afterRequest.sprung;
  }

  /** Resets the next connection on which the server sends this text, instead of forwarding the end of the text. */
  dropBeforeReply(text: string): Promise<void> {
    this.#beforeReply = new Trap(text);
    return this.#beforeReply.sprung;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#server.listening) await this.refuse();
  }

  #take(client: Socket): void {
    this.connections++;
    const server = dialRemote(this.#target);
    const pair: Pair = { client, server };
    this.#pairs.add(pair);
    client.setNoDelay(true);
    server.setNoDelay(true);
    const end = (): void => {
      this.#pairs.delete(pair);
      client.destroy();
      server.destroy();
    };
    for (const socket of [client, server]) socket.on("error", end).on("close", end);
    client.on("data", (data: Buffer) => {
      if (!this.#afterRequest?.springs(client, data)) {
        server.write(data);
        return;
      }
      this.#afterRequest = undefined;
      // The connection to the server must stay open for now.
      client.removeAllListeners("close").removeAllListeners("data");
      server.removeAllListeners("data").once("data", end);
      server.write(data, () => client.resetAndDestroy());
    });
    server.on("data", (data: Buffer) => {
      if (this.#beforeReply?.springs(server, data)) {
        this.#beforeReply = undefined;
        client.resetAndDestroy();
        server.destroy();
        return;
      }
      for (let start = 0; start < data.length; start += this.#pieceBytes)
        client.write(data.subarray(start, Math.min(data.length, start + this.#pieceBytes)));
    });
    if (this.#stalled) {
      client.pause();
      server.pause();
    }
  }
}

/**
 * Starts a proxy for `tcp:…`, `unix:…` or `ssl:…`. It can interrupt connections of clients. To interrupt those between members, use
 * `startNetnsCluster`.
 */
export function startProxy(target: string): Promise<CuttingProxy> {
  return new CuttingProxy(target).listen();
}
