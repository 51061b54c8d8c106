/** One request to a server's Unix socket, on a connection of its own. */
import { type Json, stringifyJson } from "@ovnha/ovsdb/core";
import { request, socketDialer } from "@ovnha/ovsdb/transport";

/** Resolves with the result. Rejects with the server's error, if the connection is lost, or after `limitMs`. */
export function ask(path: string, method: string, params: readonly Json[], limitMs: number): Promise<Json> {
  return new Promise((resolve, reject) => {
    const fail = (why: string): void => reject(new Error(`${method} on ${path} failed: ${why}`));
    const connection = socketDialer()(
      { kind: "unix", path },
      {
        opened: () => connection.send(request(0, method, [...params])),
        bytes: () => {},
        message: (message) => {
          if ("result" in message) resolve(message.result as Json);
          else if ("error" in message) fail(textOf(message.error));
          connection.close();
        },
        closed: (error) => {
          clearTimeout(timer);
          fail(error?.message ?? "the connection was closed");
        },
      },
    );
    const timer = setTimeout(() => {
      fail(`no reply within ${limitMs} ms`);
      connection.close();
    }, limitMs);
  });
}

function textOf(error: { readonly message: string; readonly data?: unknown }): string {
  const { data = error.message } = error;
  return typeof data === "string" ? data.trim() : stringifyJson(data as Json);
}
