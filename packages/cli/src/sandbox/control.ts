/** The control socket of a sandbox: `ovs-appctl -t SOCKET VERB MEMBER`. */
import type { Json } from "@ovnha/client/core";
import { type Connection, failure, listen, success } from "@ovnha/client/transport";

const CONNECTIONS_MAX = 64;
const LIMITS = { memoryMax: 64 * 1024 };

/** Answers each command when `act` has ended. A connection has one command at a time, as with ovs-appctl. */
export async function serveControl(
  path: string,
  act: (verb: string, member: string | undefined) => Promise<void>,
): Promise<AsyncDisposable> {
  const listener = await listen({ kind: "punix", path }, { limits: LIMITS });
  const connections = new Set<Connection>();
  const accepting = (async () => {
    for await (const incoming of listener) {
      let isBusy = false;
      const connection = incoming.take({
        opened: () => {},
        bytes: () => {},
        closed: () => void connections.delete(connection),
        message: (message) => {
          if (isBusy || !("method" in message && "id" in message)) return connection.close();
          const id = message.id as Json;
          const [member] = Array.isArray(message.params) ? message.params : [];
          isBusy = true;
          void act(message.method, typeof member === "string" ? member : undefined)
            .then(
              () => success(id, ""),
              (error: Error) => failure(id, `${error.message}\n`),
            )
            .then((answer) => {
              isBusy = false;
              connection.send(answer);
            });
        },
      });
      if (connections.add(connection).size > CONNECTIONS_MAX) connection.close();
    }
  })();
  return {
    async [Symbol.asyncDispose]() {
      await listener.close();
      await accepting;
      for (const connection of connections) connection.close();
    },
  };
}
