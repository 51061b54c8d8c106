/** One request to one server, on a connection of its own. */
import { type Endpoint, formatEndpoint, type Json, stringifyJson } from "@ovnha/client/core";
import { type Dialer, request } from "@ovnha/client/transport";

/** Returns the result. @throws Error if the server refuses the request, closes the connection, or needs more than `limitMs`. */
export function call(
  dial: Dialer,
  endpoint: Endpoint,
  method: string,
  params: readonly Json[],
  limitMs: number,
): Promise<Json> {
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void =>
      reject(new Error(`${method} at ${formatEndpoint(endpoint)} failed: ${reason}`));
    const timer = setTimeout(() => {
      fail(`no answer within ${limitMs / 1000} s; check that the server is running, and that its cluster has a leader`);
      connection.close();
    }, limitMs);
    const connection = dial(endpoint, {
      opened: () => {
        // Otherwise the conversion would close this connection.
        if (method === "convert") connection.send(request(0, "set_db_change_aware", [true]));
        connection.send(request(1, method, params));
      },
      bytes: () => {},
      message: (message) => {
        if ("method" in message || message.id !== 1) return;
        if ("result" in message) resolve(message.result as Json);
        else fail(textOf((message.error.data ?? message.error.message) as Json));
        connection.close();
      },
      closed: (error) => {
        clearTimeout(timer);
        fail(error?.message ?? "the connection was closed");
      },
    });
  });
}

function textOf(error: Json): string {
  return typeof error === "string" ? error.trim() : stringifyJson(error);
}
