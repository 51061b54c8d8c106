/** One request to one member, on a connection of its own. */
import { type Json, parseEndpoint, stringifyJson } from "@ovnha/ovsdb/core";
import { type Dialer, request } from "@ovnha/ovsdb/transport";

/** Returns the result. @throws Error if the member refuses the request, closes the connection, or needs more than `limitMs`. */
export function call(
  dial: Dialer,
  remote: string,
  method: string,
  params: readonly Json[],
  limitMs: number,
): Promise<Json> {
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => reject(new Error(`${method} at ${remote} failed: ${reason}`));
    const timer = setTimeout(() => {
      fail(`no answer within ${limitMs / 1000} s; check that more than half of the members run and reach each other`);
      connection.close();
    }, limitMs);
    const connection = dial(parseEndpoint(remote), {
      opened: () => {
        // Otherwise a conversion would close this connection.
        connection.send(request(0, "set_db_change_aware", [true]));
        connection.send(request(1, method, params));
      },
      bytes: () => {},
      message: (message) => {
        if ("method" in message || message.id !== 1) return;
        if ("result" in message) resolve(message.result as Json);
        else fail(stringifyJson((message.error.data ?? message.error.message) as Json));
        connection.close();
      },
      closed: (error) => {
        clearTimeout(timer);
        fail(error?.message ?? "the connection was closed");
      },
    });
  });
}
