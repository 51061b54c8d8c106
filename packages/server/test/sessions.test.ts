/** Locks, probes and pauses of connections. */
import { randomUUID } from "node:crypto";
import { type JsonRpcMessage, request } from "@ovnha/client/transport";
import { parseEndpoint } from "@ovnha/client/core";
import { afterEach, expect, test, vi } from "vitest";
import { Clients } from "../src/session/edge/clients.ts";
import { memoryTransport } from "../src/session/edge/memory.ts";
import { Locks } from "../src/session/locks.ts";
import { DatabaseServer } from "../src/session/server.ts";
import { createSession } from "../src/session/session.ts";

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

function connect(clients: Clients) {
  const received: JsonRpcMessage[] = [];
  const events = { opened() {}, bytes() {}, closed() {}, message: (each: JsonRpcMessage) => void received.push(each) };
  const connection = memoryTransport(() => clients)(parseEndpoint("unix:test"), events);
  return { received, send: (message: JsonRpcMessage) => connection.send(message) };
}

/** Connections in memory deliver a message in the next turn of the event loop. */
async function turns(): Promise<void> {
  for (let turn = 0; turn < 4; turn++) await new Promise((resolve) => setImmediate(resolve));
}

/** The process stands still for a minute; then the timer of the probes runs once. */
function standStill(): void {
  const laterMs = performance.now() + 60_000;
  vi.spyOn(performance, "now").mockReturnValue(laterMs);
  vi.advanceTimersToNextTimer();
}

test("a stolen lock returns to the session that had asked for it, but not to one that had stolen it", () => {
  const locks = new Locks();
  const [owner, thief, next] = [createSession("owner"), createSession("thief"), createSession("next")];
  locks.request("L", owner, false);
  locks.request("L", createSession("waiter"), false);
  expect(locks.request("L", thief, true)).toBe(owner);
  expect(locks.request("L", next, true)).toBe(thief);
  expect(locks.release("L", next)).toBe(owner);
});

test("after the process stood still, a client is probed before it is dropped", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  using clients = new Clients(new DatabaseServer({ newUuid: randomUUID }));
  const { received } = connect(clients);
  standStill();
  await turns();
  expect([clients.count, received]).toMatchObject([1, [{ method: "echo" }]]);
  standStill();
  expect(clients.count).toBe(0);
});

test("a paused server stays paused when its connections are dropped", async () => {
  using clients = new Clients(new DatabaseServer({ newUuid: randomUUID }));
  clients.pause();
  clients.drop();
  const { received, send } = connect(clients);
  send(request(1, "echo", []));
  await turns();
  expect(received).toEqual([]);
  clients.resume();
  await turns();
  expect(received).toMatchObject([{ id: 1 }]);
});
