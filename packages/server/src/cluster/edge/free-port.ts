/** Ports for members. A member that is stopped must find its port free when it starts again. */
import { randomInt } from "node:crypto";
import { listen } from "@ovnha/ovsdb/transport";

/** Below the ports that operating systems give to outgoing connections. */
const [FIRST, LAST] = [11_000, 19_999];
const TRIES_MAX = 100;

/** Ports that are not given again, because their members may only be stopped. */
const recent: number[] = [];
const RECENT_MAX = 1_000;

/** Returns a port of 127.0.0.1 on which no server listens. @throws Error if it finds none. */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const port = randomInt(FIRST, LAST + 1);
    if (recent.includes(port)) continue;
    if (recent.push(port) > RECENT_MAX) recent.shift();
    const listener = await listen({ kind: "ptcp", host: "127.0.0.1", port }).catch(() => undefined);
    await listener?.close();
    if (listener !== undefined) return port;
  }
  throw new Error(`no port from ${FIRST} to ${LAST} of 127.0.0.1 is free; pass listen: false to work without sockets`);
}
