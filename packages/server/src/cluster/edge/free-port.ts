/** Ports for members. A member that is stopped must find its port free when it starts again. */
import { randomInt } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { listen } from "@ovnha/client/transport";

/** Below the ports that operating systems give to outgoing connections. */
const [FIRST, LAST] = [11_000, 19_999];
const TRIES_MAX = 100;

/**
 * The latest ports are not given again, because their members may only be stopped. The UDP port of the same number is the
 * reservation: all processes see it, and it ends with this one.
 */
const reserved: Socket[] = [];
const RESERVED_MAX = 200;

function reserve(port: number): Promise<boolean> {
  return new Promise((done) => {
    const socket = createSocket("udp4").unref();
    socket.once("error", () => socket.close(() => done(false)));
    socket.bind({ port, address: "127.0.0.1", exclusive: true }, () => {
      if (reserved.push(socket) > RESERVED_MAX) reserved.shift()?.close();
      done(true);
    });
  });
}

/** Returns a port of 127.0.0.1 on which no server listens. @throws Error if it finds none. */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const port = randomInt(FIRST, LAST + 1);
    if (!(await reserve(port))) continue;
    const listener = await listen({ kind: "ptcp", host: "127.0.0.1", port }).catch(() => undefined);
    await listener?.close();
    if (listener !== undefined) return port;
  }
  throw new Error(`no port from ${FIRST} to ${LAST} of 127.0.0.1 is free; pass listen: false to work without sockets`);
}
