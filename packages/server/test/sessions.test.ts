/** Locks, probes and pauses of connections. */
import { randomUUID } from "node:crypto";
import { type ConnectionEvents, type JsonRpcMessage, request } from "@ovnha/ovsdb/transport";
import { parseEndpoint } from "@ovnha/ovsdb/core";
import { afterEach, expect, test, vi } from "vitest";
import { SocketNetwork } from "../src/cluster/edge/socket-network.ts";
import { Clients, PROBE_MS } from "../src/session/edge/clients.ts";
import { Locks } from "../src/session/locks.ts";
import { DatabaseServer } from "../src/session/server.ts";
import { createSession } from "../src/session/session.ts";

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

function connect(clients: Clients) {
  const received: JsonRpcMessage[] = [];
  let events: ConnectionEvents | undefined;
  clients.accept("test", false, (given) => {
    events = given;
    return { endpoint: parseEndpoint("unix:test"), backlogBytes: 0, send: (each) => received.push(each), close() {} };
  });
  return { received, send: (message: JsonRpcMessage) => events?.message(message, 0) };
}

/** The process stands still for a minute; then the timer of the probes runs once. */
function standStill(): void {
  const laterMs = performance.now() + 60_000;
  vi.spyOn(performance, "now").mockReturnValue(laterMs);
  vi.advanceTimersByTime(PROBE_MS / 2);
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

test("after the process stood still, a client is probed before it is dropped", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  using clients = new Clients(new DatabaseServer({ newUuid: randomUUID }));
  const { received } = connect(clients);
  standStill();
  expect([clients.count, received]).toMatchObject([1, [{ method: "echo" }]]);
  standStill();
  expect(clients.count).toBe(0);
});

test("after the process stood still, another member is probed before it is dropped", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const network = new SocketNetwork();
  const hangUp = vi.spyOn(network, "hangUp");
  network.dial({ address: "", isListening: true, sessionUp() {}, sessionDown() {}, receive() {} }, "tcp:127.0.0.1:1");
  standStill();
  expect(hangUp).not.toHaveBeenCalled();
  standStill();
  expect(hangUp).toHaveBeenCalled();
  network.leave();
});

test("a paused server stays paused when its connections are dropped", () => {
  using clients = new Clients(new DatabaseServer({ newUuid: randomUUID }));
  clients.pause();
  clients.drop();
  const { received, send } = connect(clients);
  send(request(1, "echo", []));
  expect(received).toEqual([]);
  clients.resume();
  expect(received).toMatchObject([{ id: 1 }]);
});
