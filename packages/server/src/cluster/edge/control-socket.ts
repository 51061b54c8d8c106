/** The control socket of a member, for `ovs-appctl` and everything that uses it (ovs-appctl(8)). */
import { resolve } from "node:path";
import type { Json } from "@ovnha/client/core";
import { failure, listen, type Listener, success } from "@ovnha/client/transport";
import { type Controlled, runCommand } from "../commands.ts";
import type { Life } from "./life.ts";

/** Connections at one time. Further ones are closed. */
const CONNECTIONS_MAX = 256;
/** A command is short, and a client reads each answer before it sends the next command. */
const LIMITS = { memoryMax: 1024 * 1024, sendQueueBytesMax: 1024 * 1024 };

/** Listens on a Unix socket until the listener is closed. @throws TransportError if the path is taken. */
export async function openControlSocket(path: string, life: Life, target: Controlled): Promise<Listener> {
  const listener = await listen(
    { kind: "punix", path: resolve(path) },
    { limits: LIMITS, pendingMax: CONNECTIONS_MAX },
  );
  let count = 0;
  void (async () => {
    for await (const incoming of listener) {
      if (count >= CONNECTIONS_MAX) {
        incoming.refuse();
        continue;
      }
      count++;
      const connection = life.open((events) => incoming.take(events), {
        opened: () => {},
        bytes: () => {},
        closed: () => count--,
        message: (message) => {
          if (!("method" in message && "id" in message)) return connection.close();
          const id = message.id as Json;
          void runCommand(target, message.method, Array.isArray(message.params) ? message.params : []).then(
            ({ ok, text }) => connection.send(ok ? success(id, text) : failure(id, text)),
          );
        },
      });
    }
  })();
  return listener;
}
