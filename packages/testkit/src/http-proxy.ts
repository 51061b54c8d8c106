/** A mock HTTP proxy on the loopback interface. */
import { once } from "node:events";
import { createServer, request as forward, type IncomingMessage, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { pipeline } from "node:stream";
import { onTestFinished } from "vitest";

export type MockProxy = {
  readonly server: Server;
  readonly env: Record<string, string>;
  readonly seen: IncomingMessage[];
};

/** Starts a proxy for the current test. The password in its variables contains the word "hidden". */
export async function startProxy(behavior: "works" | "refuses" | "hangs"): Promise<MockProxy> {
  const seen: IncomingMessage[] = [];
  const server = createServer((request, reply) => {
    seen.push(request);
    if (behavior === "refuses") reply.writeHead(407).end();
    if (behavior !== "works") return;
    request.pipe(forward(request.url ?? "", { method: request.method }, (answer) => answer.pipe(reply)));
  });
  server.on("connect", (request, socket) => {
    seen.push(request);
    if (behavior === "refuses") socket.end("HTTP/1.1 407 Refused\r\n\r\n");
    if (behavior !== "works") return;
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, connect(Number(request.url?.split(":")[1]), "127.0.0.1"), socket, () => {});
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.close();
    for (const { socket } of seen) socket.destroy();
  });
  const url = `http://user:hidden%40word@127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { server, seen, env: { HTTPS_PROXY: url, HTTP_PROXY: url } };
}
