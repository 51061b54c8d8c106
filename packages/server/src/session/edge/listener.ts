/** Sockets on which clients connect. */
import { isUtf8 } from "node:buffer";
import { listen, type TlsSource } from "@ovnha/client/transport";
import { formatEndpoint, parseEndpoint } from "@ovnha/client/core";
import { REQUEST_BYTES_MAX } from "../../limits.ts";
import type { Clients } from "./clients.ts";
import { ArgumentError } from "../../error.ts";

export interface ListenOptions {
  readonly tls?: TlsSource | undefined;
  readonly isReadOnly?: boolean | undefined;
}

/** Connections that wait to be accepted; more are refused. */
const PENDING_MAX = 1_000;

export interface ClientListener extends AsyncDisposable {
  /** Where clients connect, such as `tcp:127.0.0.1:6641`. */
  readonly remote: string;
}

/** @throws TransportError if the address is taken, TlsError if the files cannot be used. */
export async function listenFor(
  clients: Pick<Clients, "accept">,
  address: string,
  options: ListenOptions,
): Promise<ClientListener> {
  const endpoint = parseEndpoint(address);
  if (endpoint.kind !== "ptcp" && endpoint.kind !== "pssl" && endpoint.kind !== "punix")
    throw new ArgumentError(
      `${address} is not an address to listen on; write it as ptcp:6641:127.0.0.1 or punix:/run/nb.sock`,
    );
  const listener = await listen(endpoint, {
    tls: options.tls,
    pendingMax: PENDING_MAX,
    decode,
    limits: { memoryMax: REQUEST_BYTES_MAX },
  });
  const accepting = (async () => {
    for await (const incoming of listener)
      clients.accept(incoming.remoteAddress ?? "unix", options.isReadOnly ?? false, (events) => incoming.take(events));
  })();
  const { endpoint: bound } = listener;
  const remote = formatEndpoint(
    bound.kind === "punix"
      ? { kind: "unix", path: bound.path }
      : { kind: bound.kind === "ptcp" ? "tcp" : "ssl", host: reachable(bound.host), port: bound.port },
  );
  return {
    remote,
    async [Symbol.asyncDispose]() {
      await listener.close();
      await accepting;
    },
  };
}

/**
 * ovsdb-server answers a request that is not UTF-8. Such bytes become half a surrogate pair here, which no column accepts.
 * A replacement character that the client has sent stays one.
 */
function decode(bytes: Uint8Array, start: number, end: number): string {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start);
  if (isUtf8(text)) return text.toString();
  const parts = text.toString("latin1").split("\xef\xbf\xbd");
  return parts.map((part) => Buffer.from(part, "latin1").toString().replaceAll("\ufffd", "\udcff")).join("\ufffd");
}

function reachable(host: string | undefined): string {
  if (host === "0.0.0.0") return "127.0.0.1";
  return host === "::" ? "::1" : (host ?? "127.0.0.1");
}
