/** Connections that the server opens itself, to a client that listens (ovsdb(7), active connection methods). */
import { parseEndpoint } from "@ovnha/client/core";
import { type AcceptedConnection, type ConnectionEvents, socketDialer, type TlsSource } from "@ovnha/client/transport";
import { REQUEST_BYTES_MAX } from "../../limits.ts";
import type { Clients } from "./clients.ts";
import { ArgumentError } from "../../error.ts";

/** Wait after a connection has failed or ended, in ms. */
const REDIAL_MS = 1_000;

/** Keeps a connection to `address` open until the result is disposed. @throws TypeError if it is an address to listen on. */
export function dialFor(clients: Pick<Clients, "accept">, address: string, tls: TlsSource | undefined): Disposable {
  const endpoint = parseEndpoint(address);
  if (endpoint.kind !== "tcp" && endpoint.kind !== "ssl" && endpoint.kind !== "unix")
    throw new ArgumentError(
      `${address} is not an address to connect to; write it as tcp:127.0.0.1:6640 or unix:/run/client.sock`,
    );
  const dial = socketDialer({ tls, limits: { memoryMax: REQUEST_BYTES_MAX } });
  let timer: NodeJS.Timeout | undefined;
  let isOver = false;
  let connection = open();

  function open(): AcceptedConnection {
    let session: ConnectionEvents | undefined;
    const take = (events: ConnectionEvents): AcceptedConnection => {
      session = events;
      return connection;
    };
    // The connection of a socket is the same, whichever side has opened it.
    return dial(endpoint, {
      opened: ({ remoteAddress }) => clients.accept(remoteAddress ?? "unix", false, take),
      bytes: (count) => session?.bytes(count),
      message: (message, bytes) => session?.message(message, bytes),
      closed: (error) => {
        session?.closed(error);
        if (isOver) return;
        timer = setTimeout(() => {
          connection = open();
        }, REDIAL_MS);
      },
    }) as AcceptedConnection;
  }

  return {
    [Symbol.dispose]() {
      isOver = true;
      clearTimeout(timer);
      connection.close();
    },
  };
}
