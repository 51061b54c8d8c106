/** Passive remotes: this program listens, and a database server connects (`ovsdb-server --remote=tcp:…`). */
import { lstat, unlink } from "node:fs/promises";
import {
  type AddressInfo,
  connect,
  createServer,
  type ListenOptions as BindOptions,
  type Server,
  type Socket,
} from "node:net";
import { createServer as createTlsServer, type TLSSocket } from "node:tls";
import { ClosedError, type OvsdbError, TlsError, TransportError } from "../../error/index.ts";
import type { RowSink } from "../../wire/message-spine.ts";
import { formatEndpoint, type PassiveEndpoint } from "../remote.ts";
import type { AcceptedConnection, ConnectionEvents } from "../connection.ts";
import { publishWarning } from "../../runtime/edge/diagnostics.ts";
import { type LinkLimits, SocketLink } from "./link.ts";
import { connectError } from "./socket-error.ts";
import { openedInfo } from "./opened-info.ts";
import type { TlsSource } from "./tls.ts";
import { followAbort, unfollowAbort } from "../../util/abort.ts";

export type ListenOptions = {
  /** For `pssl:`: the certificate and key of this program, and the authority of the servers' certificates. */
  readonly tls?: TlsSource | undefined;
  readonly limits?: LinkLimits | undefined;
  /** Decodes the bytes of a message from `start` to `end`. Default: bytes that are not UTF-8 end the connection. */
  readonly decode?: ((bytes: Uint8Array, start: number, end: number) => string) | undefined;
  /** Connected servers that may wait to be accepted; further ones are refused. Default: 16. */
  readonly pendingMax?: number | undefined;
  /** Milliseconds for a TLS handshake. Default 5,000. */
  readonly handshakeMs?: number | undefined;
  /** Ends the listener. */
  readonly signal?: AbortSignal | undefined;
};

/** A connection that can be taken, and the TCP socket below it; a Unix socket has none. */
type Arrived = { readonly socket: Socket; readonly tcp: Socket | undefined };

/** A server that connected. Call exactly one of the three methods. */
export interface Incoming {
  readonly remoteAddress: string | undefined;
  /** Makes it a connection; `opened` follows. */
  take(events: ConnectionEvents, sink?: RowSink): AcceptedConnection;
  /** @internal The same for a connection that was promised before. */
  attachTo(link: SocketLink): void;
  refuse(): void;
}

/** Yields the servers that connect. Leaving the loop does not close the listener; disposing it does. */
export interface Listener extends AsyncIterable<Incoming>, AsyncDisposable {
  /** Where it listens, with the port that the system chose for port 0. */
  readonly endpoint: PassiveEndpoint;
  /** Connected servers that wait to be accepted. */
  readonly pending: number;
  /** Stops listening and refuses waiting servers. Accepted connections stay open. */
  close(): Promise<void>;
}

/**
 * Listens. A `ptcp:` or `pssl:` remote without an address listens on 127.0.0.1 only; `ptcp:6640:0.0.0.0` listens on all
 * IPv4 addresses.
 *
 * @throws TransportError if the address is not available, TlsError if the TLS files cannot be used.
 */
export async function listen(endpoint: PassiveEndpoint, options: ListenOptions = {}): Promise<Listener> {
  options.signal?.throwIfAborted();
  if (endpoint.kind === "pssl") {
    const material = await options.tls?.load();
    if (material?.cert === undefined || material.ca === undefined) {
      throw new TlsError("bad-key", `${formatEndpoint(endpoint)}: a TLS listener needs cert, key and ca`, {
        origin: "local",
      });
    }
  }
  const server = createServer({ noDelay: true });
  await bind(server, endpoint);
  return new SocketListener(server, endpoint, options);
}

class SocketListener implements Listener {
  readonly endpoint: PassiveEndpoint;
  readonly #server: Server;
  readonly #options: ListenOptions;
  readonly #onAbort = (): void => void this.close();
  readonly #waiting: Arrived[] = [];
  readonly #handshaking = new Set<Socket>();
  #wake: (() => void) | undefined;
  #isClosed = false;

  constructor(server: Server, endpoint: PassiveEndpoint, options: ListenOptions) {
    this.#server = server;
    this.#options = options;
    this.endpoint =
      endpoint.kind === "punix" ? endpoint : { ...endpoint, port: (server.address() as AddressInfo).port };
    server.on("connection", (socket) => this.#arrive(socket));
    // From now on, errors concern a single connection (too many open files); the next one may succeed.
    server.on("error", (error) => publishWarning(connectError(endpoint, error).message));
    followAbort(options.signal, this.#onAbort);
  }

  get pending(): number {
    return this.#waiting.length + this.#handshaking.size;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Incoming, void, undefined> {
    for (;;) {
      const arrived = this.#waiting.shift();
      if (arrived !== undefined) {
        if (!arrived.socket.destroyed) yield this.#incoming(arrived);
        continue;
      }
      if (this.#isClosed) return;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    unfollowAbort(this.#options.signal, this.#onAbort);
    for (const { socket } of this.#waiting.splice(0)) socket.destroy();
    for (const socket of this.#handshaking) socket.destroy();
    this.#server.close();
    this.#wake?.();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #incoming({ socket, tcp }: Arrived): Incoming {
    const attachTo = (link: SocketLink): void => {
      if (socket.destroyed)
        link.fail(
          new ClosedError(`${formatEndpoint(this.endpoint)}: the server closed the connection before it was accepted`, {
            origin: "transport",
          }),
        );
      else link.attach(socket, tcp, openedInfo(socket));
    };
    return {
      remoteAddress: socket.remoteAddress,
      take: (events, sink) => {
        const link = new SocketLink(this.endpoint, events, sink, this.#options.limits ?? {}, this.#options.decode);
        // A peer that has only stopped sending still gets its replies.
        socket.allowHalfOpen = true;
        setImmediate(() => attachTo(link));
        return link;
      },
      attachTo,
      refuse: () => socket.destroy(),
    };
  }

  #arrive(socket: Socket): void {
    socket.on("error", () => {});
    if (this.#isClosed || this.pending >= (this.#options.pendingMax ?? 16)) {
      socket.destroy();
      return;
    }
    if (this.endpoint.kind !== "pssl") {
      this.#offer({ socket, tcp: this.endpoint.kind === "punix" ? undefined : socket });
      return;
    }
    this.#handshaking.add(socket);
    socket.once("close", () => this.#handshaking.delete(socket));
    void this.#secure(socket);
  }

  /** TLS for one connection, with the files as they are now. */
  async #secure(socket: Socket): Promise<void> {
    try {
      const { ca, cert, key } = (await this.#options.tls?.load()) ?? {};
      if (ca === undefined || cert === undefined || key === undefined || socket.destroyed) return void socket.destroy();
      const { minVersion = "TLSv1.2", maxVersion, ciphers } = this.#options.tls?.options ?? {};
      const secure = createTlsServer({
        ca,
        cert,
        key,
        minVersion,
        ...(maxVersion === undefined ? {} : { maxVersion }),
        ...(ciphers === undefined ? {} : { ciphers }),
        requestCert: true,
        rejectUnauthorized: true,
        handshakeTimeout: this.#options.handshakeMs ?? 5_000,
      });
      secure.once("secureConnection", (plain: TLSSocket) => {
        this.#handshaking.delete(socket);
        plain.on("error", () => {});
        if (this.#isClosed) plain.destroy();
        else this.#offer({ socket: plain, tcp: socket });
      });
      secure.once("tlsClientError", (error: Error) => {
        socket.destroy();
        this.#warn(connectError(this.endpoint, error));
      });
      secure.emit("connection", socket);
    } catch (error) {
      socket.destroy();
      this.#warn(connectError(this.endpoint, error as Error));
    }
  }

  #offer(arrived: Arrived): void {
    this.#waiting.push(arrived);
    this.#wake?.();
  }

  #warn(error: OvsdbError): void {
    publishWarning(`rejected an incoming connection: ${error.message}`, error);
  }
}

async function bind(server: Server, endpoint: PassiveEndpoint): Promise<void> {
  try {
    await listenOnce(server, endpoint);
  } catch (error) {
    const isTaken = (error as NodeJS.ErrnoException).code === "EADDRINUSE";
    if (endpoint.kind !== "punix" || !isTaken) throw connectError(endpoint, error as Error);
    if (!(await lstat(endpoint.path)).isSocket()) {
      throw new TransportError(
        `${formatEndpoint(endpoint)}: a file that is not a socket exists at this path; choose another path, or remove the file`,
        { reason: "EEXIST", cause: error },
      );
    }
    if (await isAlive(endpoint.path)) throw connectError(endpoint, error as Error);
    // A process that crashed left its socket file.
    await unlink(endpoint.path);
    await listenOnce(server, endpoint).catch((again: Error) => Promise.reject(connectError(endpoint, again)));
  }
}

function listenOnce(server: Server, endpoint: PassiveEndpoint): Promise<void> {
  const where: BindOptions =
    endpoint.kind === "punix" ? { path: endpoint.path } : { host: endpoint.host ?? "127.0.0.1", port: endpoint.port };
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(where, () => {
      server.off("error", reject);
      resolve();
    });
  });
}

function isAlive(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect({ path });
    probe.once("connect", () => {
      probe.destroy();
      resolve(true);
    });
    probe.once("error", (error: NodeJS.ErrnoException) => resolve(error.code !== "ECONNREFUSED"));
  });
}
