/** What one client can make the server keep has a limit, and the server goes on beyond it. */
import { type Json, parseEndpoint } from "@ovnha/client/core";
import type { AcceptedConnection } from "@ovnha/client/transport";
import { expect, test } from "vitest";
import * as limits from "../src/limits.ts";
import { Clients } from "../src/session/edge/clients.ts";
import { createSession, type Session } from "../src/session/session.ts";
import { LAB_JSON } from "./support/lab.ts";
import { messagesOf, OwnPeer } from "./support/peer.ts";

const EXHAUSTED = { error: { error: "resources exhausted" } };
const insert = (name: string): Json => ({ op: "insert", table: "Switch", row: { name } });
const waitFor = (name: string): Json => ({
  op: "wait",
  table: "Switch",
  where: [["name", "==", name]],
  columns: ["name"],
  until: "!=",
  rows: [],
});

test("as many transactions as may wait wake each other, and one more is refused", async () => {
  const peer = new OwnPeer(LAB_JSON);
  const { server, session } = peer;
  for (let at = 0; at < limits.PENDING_MAX; at++)
    server.receive(
      session,
      { id: `w${at}`, method: "transact", params: ["Lab", waitFor(`sw${at}`), insert(`sw${at + 1}`)] },
      0,
    );
  expect(await peer.call("transact", ["Lab"])).toMatchObject(EXHAUSTED);
  server.receive(createSession("other"), { id: 1, method: "transact", params: ["Lab", insert("sw0")] }, 0);
  expect([session.outbox.length, session.pending.size]).toEqual([limits.PENDING_MAX, 0]);
});

test("large requests that wait leave no room for more until they are canceled", async () => {
  const peer = new OwnPeer(LAB_JSON);
  const { server, session } = peer;
  server.receive(
    session,
    { id: "large", method: "transact", params: ["Lab", waitFor("x")], bytes: limits.KEPT_BYTES_MAX },
    0,
  );
  expect(await peer.call("transact", ["Lab"])).toMatchObject(EXHAUSTED);
  server.receive(session, { id: undefined, method: "cancel", params: ["large"] }, 0);
  expect(await peer.call("transact", ["Lab"])).toEqual({ result: [] });
});

test.each([
  ["monitor", limits.MONITORS_MAX, (at: number): Json[] => ["Lab", at, { Port: {} }]],
  ["lock", limits.LOCKS_MAX, (at: number): Json[] => [`L${at}`]],
])("%s is refused after %i", async (method, count, paramsOf) => {
  const peer = new OwnPeer(LAB_JSON);
  for (let at = 1; at < count; at++) peer.server.receive(peer.session, { id: "x", method, params: paramsOf(at) }, 0);
  peer.session.outbox.length = 0;
  expect(await peer.call(method, paramsOf(count))).toHaveProperty("result");
  expect(await peer.call(method, paramsOf(0))).toMatchObject(EXHAUSTED);
});

test("long names of locks and long conditions are refused", async () => {
  const peer = new OwnPeer(LAB_JSON);
  expect(await peer.call("lock", ["L".repeat(limits.LOCK_NAME_MAX + 1)])).toMatchObject(EXHAUSTED);
  await peer.call("monitor_cond", [
    "Lab",
    1,
    { Switch: { where: [["name", "==", "x".repeat(limits.KEPT_BYTES_MAX)]] } },
  ]);
  expect(await peer.call("monitor_cond", ["Lab", 2, { Port: {} }])).toMatchObject(EXHAUSTED);
});

test("a short request cannot select a large row again and again", async () => {
  const { server, session } = new OwnPeer(LAB_JSON);
  const selects = Array.from({ length: 1_000 }, (): Json => ({ op: "select", table: "Switch", where: [] }));
  server.receive(session, { id: 1, method: "transact", params: ["Lab", insert("x".repeat(1 << 20)), ...selects] }, 0);
  const [{ result }] = session.outbox as unknown as [{ result: readonly ({ error?: string } | null)[] }];
  expect(result.findIndex((each) => each?.error === "resources exhausted")).toBe(limits.SELECTED_BYTES_MAX >> 20);
});

test("waiting requests that one write releases stop when their results fill the outbox", () => {
  const { server, session } = new OwnPeer(LAB_JSON);
  const params = ["Lab", waitFor("go"), { op: "select", table: "Switch", where: [] }];
  for (let id = 0; id < 1_000; id++) server.receive(session, { id, method: "transact", params }, 0);
  const release = ["Lab", insert("x".repeat(1 << 20)), insert("go")];
  server.receive(createSession("other"), { id: 1, method: "transact", params: release }, 0);
  const fitting = (limits.OUTBOX_BYTES_MAX >> 20) + 1;
  expect([session.outbox.length, session.pending.size]).toEqual([fitting, 1_000 - fitting - 1]);
});

test("the updates that go before the news of a lock count for the outbox", () => {
  const { server, session: thief } = new OwnPeer(LAB_JSON);
  using clients = new Clients(server);
  const isClosed = deafClient(clients);
  const [, victim = thief] = server.sessions;
  const ask = (session: Session, method: string, ...params: Json[]): void =>
    server.receive(session, { id: 1, method, params }, 0);
  ask(victim, "lock", "L");
  // They share the text of each update.
  for (let id = 0; id < 300; id++) ask(victim, "monitor_cond", "Lab", id, { Switch: { columns: ["name"] } });
  ask(thief, "transact", "Lab", insert("x".repeat(1 << 20)));
  ask(thief, "steal", "L");
  clients.pump();
  expect(isClosed()).toBe(true);
});

test("a row that changes again and again waits once for a client that does not read", async () => {
  const peer = new OwnPeer(LAB_JSON);
  await peer.call("transact", ["Lab", insert("0")]);
  await peer.call("monitor_cond", ["Lab", "m", { Switch: { columns: ["name"] } }]);
  for (let at = 1; at <= 100; at++) {
    const params = ["Lab", { op: "update", table: "Switch", where: [], row: { name: `${at}` } }];
    peer.server.receive(createSession("other"), { id: at, method: "transact", params }, 0);
  }
  peer.server.flush(peer.session);
  expect(JSON.stringify(messagesOf(peer.session)).match(/"name":"\d+"/g)).toEqual(['"name":"100"']);
});

/** A client that never reads. `messageMemory`: its unfinished request. Returns whether its connection was closed. */
function deafClient(clients: Clients, messageMemory = 0): () => boolean {
  let isClosed = false;
  const close = (): void => {
    isClosed = true;
  };
  const connection: AcceptedConnection = {
    endpoint: parseEndpoint("unix:x"),
    backlogBytes: 0,
    messageMemory,
    send() {},
    write() {},
    hold() {},
    close,
  };
  clients.accept("unix", false, () => connection);
  return () => isClosed;
}

test("connections beyond the limit are closed, and so is one with too many unread messages", () => {
  const { server, session: thief } = new OwnPeer(LAB_JSON);
  using clients = new Clients(server);
  const all = Array.from({ length: limits.CLIENTS_MAX + 1 }, () => deafClient(clients));
  const closed = (): number[] => all.flatMap((isClosed, at) => (isClosed() ? [at] : []));
  expect(closed()).toEqual([limits.CLIENTS_MAX]);
  const [, victim = thief] = server.sessions;
  server.receive(victim, { id: 1, method: "lock", params: ["L"] }, 0);
  for (let at = 0; at < limits.OUTBOX_MAX / 2; at++)
    for (const method of ["steal", "unlock"]) server.receive(thief, { id: at, method, params: ["L"] }, 0);
  clients.pump();
  expect(closed()).toEqual([0, limits.CLIENTS_MAX]);
});

test("when unfinished requests together exceed the limit of the server, the largest loses its connection", async () => {
  using clients = new Clients(new OwnPeer(LAB_JSON).server);
  const open = (parts: number): (() => boolean) => deafClient(clients, (parts * limits.SESSIONS_BYTES_MAX) / 16);
  const all = [3, 4, 3, 3, 3].map(open);
  const closed = async (): Promise<number[]> => {
    clients.pump();
    await Promise.resolve();
    return all.flatMap((isClosed, at) => (isClosed() ? [at] : []));
  };
  expect(await closed()).toEqual([]);
  all.push(open(1));
  expect(await closed()).toEqual([1]);
  all.push(open(3));
  expect(await closed()).toEqual([1]);
});

test("the results that one write releases in many sessions stay within the limit of the server", () => {
  const { server, session: writer } = new OwnPeer(LAB_JSON);
  const sessions = Array.from({ length: 100 }, () => createSession("deaf"));
  const params = ["Lab", waitFor("go"), { op: "select", table: "Switch", where: [] }];
  for (const session of sessions) {
    server.open(session);
    server.receive(session, { id: 1, method: "transact", params }, 0);
  }
  server.receive(writer, { id: 1, method: "transact", params: ["Lab", insert("x".repeat(16 << 20)), insert("go")] }, 0);
  const kept = sessions.filter(({ outbox }) => outbox.length > 0).length;
  expect([kept, sessions.filter(({ isOverrun }) => isOverrun).length]).toEqual([63, 37]);
  for (const session of [writer, ...sessions]) server.close(session);
  expect(writer.total.bytes).toBe(0);
});

test("an update counts once for all sessions that have not read it", () => {
  const { server, session: writer } = new OwnPeer(LAB_JSON);
  const sessions = Array.from({ length: 300 }, () => createSession("slow"));
  for (const session of sessions) {
    server.open(session);
    server.receive(session, { id: 1, method: "monitor_cond", params: ["Lab", 1, { Switch: {} }] }, 0);
  }
  server.receive(writer, { id: 1, method: "transact", params: ["Lab", insert("x".repeat(4 << 20))] }, 0);
  for (const session of sessions) server.flush(session);
  expect([server.usage.count(writer), writer.total.bytes >> 20]).toEqual([false, 4]);
  for (const session of [writer, ...sessions]) server.close(session);
  expect(writer.total.bytes).toBe(0);
});
