/** How members reach each other: through sockets, or inside this process. */
import { resolve } from "node:path";
import { type Endpoint, formatEndpoint, parseEndpoint } from "@ovnha/client/core";
import { type Dialer, listen, socketDialer, type TlsSource } from "@ovnha/client/transport";
import { memoryTransport } from "../../session/edge/memory.ts";
import type { Connect } from "./life.ts";
import { ArgumentError } from "../../error.ts";

export interface Wire {
  /** Passes each connection to `address` to `accept`, until the result is disposed. @throws TransportError if it is taken. */
  listen(address: string, accept: (connect: Connect) => void): Promise<AsyncDisposable>;
  readonly dial: Dialer;
}

/** Sockets, as ovsdb-server uses them. Relative `unix:` addresses begin in `folder`. `tls` is needed for `ssl:` addresses. */
export function socketWire(folder: string, tls?: TlsSource): Wire {
  const dial = socketDialer({ tls });
  const placed = (endpoint: Endpoint): Endpoint =>
    endpoint.kind === "unix" ? { ...endpoint, path: resolve(folder, endpoint.path) } : endpoint;
  return {
    dial: (endpoint, events) => dial(placed(endpoint), events),
    async listen(address, accept) {
      const listener = await listen(passive(placed(parseEndpoint(address))), { tls });
      void (async () => {
        for await (const incoming of listener) accept((events) => incoming.take(events));
      })();
      return listener;
    },
  };
}

function passive(endpoint: Endpoint): Parameters<typeof listen>[0] {
  if (endpoint.kind === "unix") return { kind: "punix", path: endpoint.path };
  if (endpoint.kind === "tcp" || endpoint.kind === "ssl")
    return { kind: `p${endpoint.kind}`, host: endpoint.host, port: endpoint.port };
  throw new ArgumentError(`${formatEndpoint(endpoint)} is not a Raft address; write it as tcp:10.0.0.1:6643`);
}

/** Addresses that exist only for the users of this wire. The messages are the same texts as on sockets. */
export function memoryWire(): Wire {
  const listeners = new Map<string, (connect: Connect) => void>();
  return {
    dial: memoryTransport((endpoint) => {
      const accept = listeners.get(formatEndpoint(endpoint));
      return accept && { accept: (_name, _isReadOnly, connect) => accept(connect) };
    }),
    async listen(address, accept) {
      listeners.set(address, accept);
      return { [Symbol.asyncDispose]: async () => void listeners.delete(address) };
    },
  };
}
