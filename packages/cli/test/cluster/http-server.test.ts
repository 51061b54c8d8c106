/** The server behind `--listen`: its routes, and clients that are idle or hostile. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { type Routes, serveHttp } from "../../src/terminal/http-server.ts";

const UP: Routes = { "/metrics": () => ({ text: "up 1\n" }) };

function serve(routes: Routes, address = ":0"): Promise<URL> {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  return new Promise((resolve, reject) => {
    const err = (line: string): void => resolve(new URL(/http:[^\s,]+/.exec(line)?.[0] ?? line));
    serveHttp("metrics", routes, address, { err, signal: stop.signal }).catch(reject);
  });
}

async function open({ port }: URL): Promise<Socket> {
  const socket = connect(Number(port), "127.0.0.1").on("error", () => {});
  onTestFinished(() => void socket.destroy());
  await once(socket, "connect");
  return socket;
}

async function statusFor(url: URL, host: string): Promise<string | undefined> {
  const socket = await open(url);
  socket.write(`GET /metrics HTTP/1.1\r\nhost: ${host}\r\nconnection: close\r\n\r\n`);
  return (await text(socket)).split(" ")[1];
}

test("100 idle connections do not keep out a scrape, and it listens on this machine only", async () => {
  const url = await serve(UP);
  expect(url.hostname).toBe("127.0.0.1");
  for (let i = 0; i < 100; i++) {
    const socket = await open(url);
    if (i % 2 === 0) socket.write("GET /metrics HTTP/1.1\r\nx: ");
  }
  expect(await (await fetch(url)).text()).toBe("up 1\n");
});

test("a route sets the status, a route that throws gives 500, and another path gives 404", async () => {
  const url = await serve({
    "/late": () => ({ status: 503, text: "not yet\n" }),
    "/broken": () => Promise.reject(new Error("no")),
  });
  const statuses = ["/late?x", "/broken", "/other", "/"].map(async (path) => (await fetch(new URL(path, url))).status);
  expect(await Promise.all(statuses)).toEqual([503, 500, 404, 200]);
});

test("on loopback it refuses the name of another site; on all addresses it accepts every name", async () => {
  const local = await serve(UP);
  for (const host of ["localhost:8080", "127.0.0.1", "[::1]:9476"]) expect(await statusFor(local, host)).toBe("200");
  for (const host of ["evil.example:9476", "127.0.0.1.evil.example"]) expect(await statusFor(local, host)).toBe("403");
  expect(await statusFor(await serve(UP, "0.0.0.0:0"), "ovn.example")).toBe("200");
});
