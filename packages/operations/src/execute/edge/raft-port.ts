/** Sends one notification to the Raft port of a server. */
import { type Endpoint, type JsonObject, parseEndpoint } from "@ovnha/client/core";
import { notification, request, socketDialer } from "@ovnha/client/transport";
import type { ServerRef } from "../../plan/step.ts";
import type { Context } from "./context.ts";

export type RaftPort = { readonly server: ServerRef; readonly address: string };
export type RaftNotification = { readonly method: string; readonly params: readonly [JsonObject] };

const COMMAND_TIMEOUT_MS = 5_000;
const TLS_TIMEOUT_MS = 3_000;
/** POSIX sh cannot open a socket, so this needs bash. */
const SEND = 'printf %s "$1" > "/dev/tcp/$2/$3"';

/** Returns whether there is a way to send to this address. A TLS port requires the site's client certificate. */
export function canSendTo(address: string, { tls }: Context): boolean {
  return address.startsWith("tcp:") || (address.startsWith("ssl:") && tls !== undefined);
}

/** Sends the message, and returns whether that succeeded. Rejects only if the operation was canceled. */
export async function sendToRaftPort(
  { server, address }: RaftPort,
  message: RaftNotification,
  context: Context,
): Promise<boolean> {
  try {
    const endpoint = parseEndpoint(address);
    if (endpoint.kind !== "tcp") return await sendWithTls(endpoint, message, context);
    // The command runs beside the server, because a plain Raft port is often closed to other machines.
    const words = [JSON.stringify({ id: null, ...message }), endpoint.host, String(endpoint.port)];
    const command = [...server.toolPrefix, "bash", "-c", SEND, "ovnha", ...words];
    const { exitCode } = await context.tools(server.member).exec(command, { timeoutMs: COMMAND_TIMEOUT_MS });
    return exitCode === 0;
  } catch {
    context.signal?.throwIfAborted();
    return false;
  }
}

function sendWithTls(endpoint: Endpoint, { method, params }: RaftNotification, { tls }: Context): Promise<boolean> {
  return new Promise((resolve) => {
    let isDelivered = false;
    const connection = socketDialer({ tls })(endpoint, {
      opened: () => {
        connection.send(notification(method, params));
        // The reply shows that the server has accepted the certificate and read the notification.
        connection.send(request(1, "echo", []));
      },
      bytes: () => {},
      message: (message) => {
        if (!("result" in message)) return;
        isDelivered = true;
        connection.close();
      },
      closed: () => {
        clearTimeout(timer);
        resolve(isDelivered);
      },
    });
    const timer = setTimeout(() => connection.close(), TLS_TIMEOUT_MS);
  });
}
