import { startStandalone } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import {
  type CallOptions,
  type Database,
  openDatabase,
  type OpenOptions,
  openSession,
  type TransactOptions,
} from "../../../src/index.ts";
import { isKeyPreparation } from "../../../src/transaction/sequence/operations.ts";
import { EPOCH } from "../../../src/transaction/sequence/sequence.ts";
import type { Json } from "../../../src/wire/json.ts";
import { LAB, Lab } from "../../support/lab-schema.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { MemoryServer } from "../../support/memory-server.ts";

const THREE: OpenOptions = {
  remote: ["tcp:10.0.0.1:6641", "tcp:10.0.0.2:6641", "tcp:10.0.0.3:6641"],
  backoff: { minMs: 1, maxMs: 1 },
  staggerMs: 1,
};

interface Client extends AsyncDisposable {
  call(method: string, params: readonly Json[], options?: CallOptions): Promise<Json>;
  close(): Promise<void>;
}

const WRITE = ["transact", ["Lab", { op: "insert", table: "Host", row: { name: "web" } }]] as const;
const READ = ["list_dbs", []] as const;

describe.each([
  [
    "a session",
    (server: MemoryServer, clock: ManualClock, limits: { pendingCallsMax?: number }): Promise<Client> => {
      const session = openSession("tcp:10.0.0.1:6641", { transport: server.dialer, clock, ...limits });
      return session.ready().then(() => session);
    },
  ],
  [
    "a database",
    (server: MemoryServer, clock: ManualClock, limits: { pendingCallsMax?: number }): Promise<Client> =>
      openDatabase(Lab, { remote: "tcp:10.0.0.1:6641", transport: server.dialer, clock, limits }),
  ],
])("calls of %s", (_name, open) => {
  const start = async (limits = {}) => {
    const server = new MemoryServer(LAB);
    const clock = new ManualClock();
    const client = await open(server, clock, limits);
    server.onTransact = () => "say nothing";
    server.muted.add("list_dbs");
    return { server, clock, client };
  };

  test("end with the reply", async () => {
    const { server, client } = await start();
    server.onTransact = undefined;
    expect(await client.call(...WRITE)).toEqual([{ uuid: ["uuid", expect.any(String)] }]);
    await client.close();
  });

  test("end at their limit; a write has an unknown outcome then, and is canceled", async () => {
    const { clock, client } = await start();
    const calls = [client.call(...READ, { timeoutMs: 100 }), client.call(...WRITE, { timeoutMs: 100 })];
    const settled = Promise.allSettled(calls);
    await clock.advance(100);
    expect(await settled).toMatchObject([{ reason: { code: "TIMEOUT" } }, { reason: { code: "OUTCOME_UNKNOWN" } }]);
    await client.close();
    expect(clock.timers).toBe(0);
  });

  test("each ends at its own limit, whenever it was started", async () => {
    const { clock, client } = await start();
    const waits: Record<number, number> = {};
    const limits = [1_200, 501, 500, 40, 900, 700];
    for (const timeoutMs of limits) {
      const startMs = clock.nowMs();
      client.call(...READ, { timeoutMs }).catch(() => {
        waits[timeoutMs] = clock.nowMs() - startMs;
      });
      await clock.advance(170);
    }
    await clock.advance(1_200);
    expect(waits).toEqual(Object.fromEntries(limits.map((timeoutMs) => [timeoutMs, timeoutMs])));
    await client.close();
  });

  test("after the process stood still beyond a long limit, the reply gets another second", async () => {
    const { clock, client } = await start();
    let endMs = 0;
    client.call(...READ, { timeoutMs: 600 }).catch(() => {
      endMs = clock.nowMs();
    });
    await clock.jump(2_000);
    const wokeMs = clock.nowMs();
    await clock.advance(1_000);
    expect(endMs).toBe(wokeMs + 1_000);
    await client.close();
  });

  test("leave no timer behind", async () => {
    const { server, clock, client } = await start();
    server.onTransact = undefined;
    await client.call(...WRITE);
    await client.close();
    expect(clock.timers).toBe(0);
  });

  test("end with their signal", async () => {
    const { client } = await start();
    const stop = new AbortController();
    const reason = new Error("enough");
    const calls = [client.call(...READ, { signal: stop.signal }), client.call(...WRITE, { signal: stop.signal })];
    const settled = Promise.allSettled(calls);
    stop.abort(reason);
    expect(await settled).toMatchObject([{ reason }, { reason: { code: "OUTCOME_UNKNOWN", cause: reason } }]);
    await expect(client.call(...WRITE, { signal: stop.signal })).rejects.toBe(reason);
    await client.close();
  });

  test("end with the client", async () => {
    const { client } = await start();
    const settled = Promise.allSettled([client.call(...READ), client.call(...WRITE)]);
    await client.close();
    expect(await settled).toMatchObject([{ reason: { code: "CLOSED" } }, { reason: { code: "OUTCOME_UNKNOWN" } }]);
    await expect(client.call(...WRITE)).rejects.toMatchObject({ code: "CLOSED" });
  });

  test("a write whose connection is lost has an unknown outcome, and is sent once", async () => {
    const { server, client } = await start();
    server.onTransact = () => "hang up";
    await expect(client.call(...WRITE)).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
    expect(server.log.filter(({ method, params }) => method === "transact" && params[0] === "Lab")).toHaveLength(1);
    await client.close();
  });

  test("one more than the limit is refused", async () => {
    const { client } = await start({ pendingCallsMax: 2 });
    const waiting = Promise.allSettled([client.call(...READ), client.call(...WRITE)]);
    await expect(client.call(...READ)).rejects.toMatchObject({ code: "LIMIT", limit: "pendingCallsMax" });
    await client.close();
    await waiting;
  });
});

test("a session sends what was called before it was open, and cancels what is given up", async () => {
  const server = new MemoryServer(LAB);
  const clock = new ManualClock();
  await using session = openSession("tcp:10.0.0.1:6641", { transport: server.dialer, clock });
  expect(await session.call(...READ)).toEqual({});
  server.stop();
  await expect(clock.settle(session.call(...WRITE, { timeoutMs: 50 }))).rejects.toMatchObject({
    code: "OUTCOME_UNKNOWN",
  });
  const never = openSession("tcp:10.0.0.1:6641", {
    transport: (endpoint) => ({ endpoint, backlogBytes: 0, send() {}, close() {} }),
    clock,
  });
  await expect(clock.settle(never.call(...WRITE, { timeoutMs: 50 }))).rejects.toMatchObject({ code: "UNAVAILABLE" });
});

describe("a request that ends each server that gets it", () => {
  const update = (options: TransactOptions) => (db: Database<typeof Lab>) =>
    db.transact((tx) => tx.where("Host", { name: "web" }).update({ count: 1 }), options);

  test.each([
    ["a select", (db: Database<typeof Lab>) => db.select("Host"), 2, "TRANSPORT"],
    ["a write", update({}), 1, "OUTCOME_UNKNOWN"],
    ["a write with once", update({ once: true }), 1, "OUTCOME_UNKNOWN"],
    ["a dry run", update({ dryRun: true }), 1, "TRANSPORT"],
  ] as const)("%s is given up before it ends them all", async (_name, call, ended, code) => {
    const servers = new MemoryServer(LAB);
    let requests = 0;
    servers.onTransact = (operations) => {
      if (isKeyPreparation(operations)) return [{ rows: [{ labels: ["map", [[EPOCH, "1"]]] }] }, {}];
      requests++;
      return "hang up";
    };
    const writeKeys = { table: "Host", column: "labels" };
    await using db = await openDatabase(Lab, { ...THREE, transport: servers.dialer, writeKeys });
    await expect(call(db)).rejects.toMatchObject({ code });
    expect(requests).toBe(ended);
  });
});

test("a process that stood still reads the replies that have arrived before it gives a call up", async () => {
  await using server = await startStandalone({ schemas: [LAB] });
  await using db = await openDatabase(Lab, { remote: server.remote });
  const write = db.transact((tx) => tx.insert("Host", { name: "web" }), { timeoutMs: 50 });
  // The request is in the kernel; the reply comes while nothing here runs.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
  await write;
  expect(await db.select("Host")).toHaveLength(1);
});

test.each([
  [undefined, "error.resolve()"],
  [false, "read the affected rows"],
])("the error of a lost reply says what to do next, once: %s", async (once, remedy) => {
  const servers = new MemoryServer(LAB);
  servers.onTransact = () => "hang up";
  await using db = await openDatabase(Lab, { ...THREE, transport: servers.dialer });
  await expect(db.transact((tx) => tx.insert("Host", { name: "web" }), { once })).rejects.toThrow(remedy);
});
