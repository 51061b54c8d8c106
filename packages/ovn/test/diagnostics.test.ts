/** What a subscriber of the client's diagnostics channels receives. */
import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { openDatabase, type StateEvent, type TransactionEvent, type TransactionTrace } from "@ovnha/client";
import { startServer } from "@ovnha/server";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { Northbound, openNorthbound } from "../src/index.ts";

const TRACING = "tracing:ovnha:ovsdb:transaction";
const request = new AsyncLocalStorage<string>();
const server = await startServer({ schema: Northbound });
afterAll(async () => {
  request.disable();
  await server.close();
});

/** Collects the events of a channel, each with the async context in which it was published. */
function collect<Event>(name: string): Event[] {
  const events: Event[] = [];
  const listener = (event: unknown): void => void events.push({ ...(event as Event), request: request.getStore() });
  subscribe(name, listener);
  onTestFinished(() => void unsubscribe(name, listener));
  return events;
}

test.each(["state", "transaction", "latency", "frame", "warning"])("%s events name their client", async (name) => {
  const events = collect<{ client?: string }>(`ovnha:ovsdb:${name}`);
  for (const clientName of ["api", undefined]) {
    await using db = await openDatabase(Northbound.name, { remote: server.remote, clientName });
    await db.transact((tx) => tx.insert("Logical_Switch", {}));
    // The missing table causes a warning.
    await db.replicate({ Of_A_Later_Release: true });
  }
  expect(new Set(events.flatMap(({ client }) => client ?? []))).toEqual(new Set(["api", "OVN_Northbound"]));
});

test("the type of a state event narrows its fields", async () => {
  const events = collect<StateEvent>("ovnha:ovsdb:state");
  await using db = await openNorthbound({ remote: server.remote });
  const fields: string[] = events.flatMap((event) =>
    event.type === "connected" ? [event.database, event.endpoint] : [],
  );
  expect(fields).toEqual([db.name, server.remote]);
});

test("concurrent calls start and end in the async context of their callers", async () => {
  await using db = await openNorthbound({ remote: server.remote, clientName: "api" });
  const [starts, ends] = [collect(`${TRACING}:start`), collect(`${TRACING}:asyncEnd`)];
  await Promise.all([
    request.run("select", () => db.select("ACL")),
    request.run("transact", () => db.transact((tx) => tx.insert("Logical_Switch", {}))),
    request.run("transactRaw", () => db.transactRaw([])),
  ]);
  const calls = ["select", "transact", "transactRaw"].map((method) => ({
    client: "api",
    database: db.name,
    method,
    request: method,
  }));
  expect(starts).toEqual(calls);
  for (const call of calls)
    expect(ends).toContainEqual({ ...call, endpoint: server.remote, result: expect.anything() });
});

test("a trace ends with the error of a callback that throws", async () => {
  await using db = await openNorthbound({ remote: server.remote });
  const ends = collect<TransactionTrace>(`${TRACING}:asyncEnd`);
  const error = new Error("no such tenant");
  const build = (): never => {
    throw error;
  };
  await expect(db.transact(build)).rejects.toBe(error);
  expect(ends).toMatchObject([{ error }]);
});

test("a retried edit is one successful trace", async () => {
  await using db = await openNorthbound({ remote: server.remote });
  const uuid = await db.transact((tx) => tx.insert("Logical_Switch", { name: "a" }));
  await using replica = await db.replicate({ Logical_Switch: ["name"] });
  const attempts = collect<TransactionEvent>("ovnha:ovsdb:transaction");
  const ends = collect<TransactionTrace>(`${TRACING}:asyncEnd`);
  const rename = db.transact((tx) => tx.row("Logical_Switch", uuid).update({ name: "b" }));
  await db.edit(replica, (tx) => {
    const row = tx.read(replica.Logical_Switch, uuid)!;
    tx.update(row, { name: `${row.name}!` });
  });
  await rename;
  expect(attempts.map(({ outcome }) => outcome)).toContain("failed");
  expect(ends.map(({ method, error }) => error ?? method)).toEqual(["transact", "edit"]);
});

test("every kind of call names the server that received it", async () => {
  await using db = await openNorthbound({ remote: server.remote });
  await using nb = await db.replicate({ Logical_Switch: true });
  const ends = collect<TransactionTrace>(`${TRACING}:asyncEnd`);
  const events = collect<TransactionEvent>("ovnha:ovsdb:transaction");
  await db.select("ACL");
  await db.transact((tx) => tx.insert("Logical_Switch", {}));
  await db.edit(nb, (tx) => tx.insert("Logical_Switch", {}));
  await db.transactRaw([]);
  expect(ends.map(({ endpoint }) => endpoint)).toEqual(Array(4).fill(server.remote));
  expect(new Set(events.map(({ endpoint }) => endpoint))).toEqual(new Set([server.remote]));
});

test("a traced call keeps inherited options, and the default for a null timeout", async () => {
  await using db = await openNorthbound({ remote: server.remote });
  await using nb = await db.replicate({ Logical_Switch: true });
  collect<TransactionTrace>(`${TRACING}:asyncEnd`);
  const dry = Object.create({ dryRun: true });
  await db.transact((tx) => void tx.insert("Logical_Switch", { name: "dry" }), dry);
  await db.edit(nb, (tx) => void tx.insert("Logical_Switch", { name: "dry" }), dry);
  expect(await db.select("Logical_Switch", { where: { name: "dry" } })).toEqual([]);
  const wait = { op: "wait", table: "ACL", where: [], until: "!=", rows: [], timeout: 20 };
  expect(await db.transactRaw([wait], { timeoutMs: null as never })).toMatchObject([{ error: "timed out" }]);
});
