import { describe, expect, test } from "vitest";
import { warningChannel } from "../../../src/runtime/edge/diagnostics.ts";
import { type Database, openDatabase, OutcomeUnknownError } from "../../../src/index.ts";
import type { Json, JsonObject } from "../../../src/wire/json.ts";
import { LAB, Lab } from "../../support/lab-schema.ts";
import { type Answer, MemoryServer } from "../../support/memory-server.ts";

const REMOTE = "tcp:10.0.0.1:6641";
const insert = (db: Database<typeof Lab>) => db.transact((tx) => tx.insert("Host", { name: "web" }));

/** Answers inserts as the test says; rows that are asked for are missing. */
async function whenInserted(onInsert: (insert: JsonObject) => Answer): Promise<Database<typeof Lab>> {
  const servers = new MemoryServer(LAB);
  servers.onTransact = (operations) => {
    const found = (operations as readonly JsonObject[]).find(({ op }) => op === "insert");
    return found === undefined ? operations.map(() => ({ rows: [] })) : onInsert(found);
  };
  return openDatabase(Lab, { remote: REMOTE, transport: servers.dialer });
}

describe("a reply that proves nothing", () => {
  test.each<[string, Json]>([
    ["is not an array", { committed: true }],
    ["is too short", []],
    ["has null for the result", [null]],
    ["has a result of another form", [{ count: 1 }]],
  ])("%s: the outcome is unknown", async (_name, reply) => {
    await using db = await whenInserted(() => reply);
    const error = await insert(db).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(OutcomeUnknownError);
    expect((error as Error).message).toMatch(/malformed.*call error.resolve\(\)/);
  });
});

describe("finding out", () => {
  const lost = async (db: Database<typeof Lab>): Promise<OutcomeUnknownError> =>
    insert(db).then(
      () => expect.unreachable(),
      (error: OutcomeUnknownError) => error,
    );

  test("asks the leader, not the follower that this client uses and that lags behind", async () => {
    const leader = "tcp:10.0.0.2:6641";
    const servers = new MemoryServer(LAB);
    servers.leader = leader;
    servers.onTransact = (operations, remote) => {
      if ((operations as readonly JsonObject[]).some(({ op }) => op === "insert")) return "hang up";
      const rows = remote === leader ? [{ _uuid: ["uuid", "5e7d3c1a-0000-4000-8000-000000000001"] }] : [];
      return operations.map(() => ({ rows }));
    };
    const options = { server: "any", shuffle: false, staggerMs: 10_000 } as const;
    await using db = await openDatabase(Lab, { ...options, remote: [REMOTE, leader], transport: servers.dialer });
    expect(db.status.endpoint).toBe(REMOTE);
    expect(await (await lost(db)).resolve?.()).toEqual({ committed: true });
  });

  test("does not take missing rows for a proof that nothing was committed", async () => {
    await using db = await whenInserted(() => "hang up");
    const told = await (await lost(db)).resolve?.();
    expect(told).toEqual({ committed: "unknown", canAskAgain: false, why: expect.stringContaining("retryWrites") });
  });

  test("ends at its limit, and with the caller's signal", async () => {
    const servers = new MemoryServer(LAB);
    servers.onTransact = () => "hang up";
    await using db = await openDatabase(Lab, { remote: REMOTE, transport: servers.dialer });
    const error = await lost(db);
    servers.onTransact = () => "say nothing";
    const told = await error.resolve?.({ timeoutMs: 1 });
    expect(told).toMatchObject({ committed: "unknown", why: expect.stringContaining("resolve() again") });
    const stop = new AbortController();
    const asking = error.resolve?.({ signal: stop.signal });
    stop.abort(new Error("enough"));
    await expect(asking).rejects.toThrow("enough");
  });

  test("works after the database was closed", async () => {
    const servers = new MemoryServer(LAB);
    servers.onTransact = () => "say nothing";
    const db = await openDatabase(Lab, { remote: REMOTE, transport: servers.dialer, limits: { closeMs: 1 } });
    const losing = lost(db);
    await db.close();
    servers.onTransact = () => [{ rows: [{ _uuid: ["uuid", "5e7d3c1a-0000-4000-8000-000000000001"] }] }];
    expect(await (await losing).resolve?.()).toEqual({ committed: true });
  });
});

test("a server that refuses chosen uuids gets the insert without one, and a warning says what that means", async () => {
  const sent: boolean[] = [];
  await using db = await whenInserted(({ uuid }) => {
    sent.push(uuid !== undefined);
    const details = "Parsing ovsdb operation 1 of 1 failed: Member 'uuid' is present but not allowed here.";
    return uuid === undefined
      ? [{ uuid: ["uuid", "5e7d3c1a-0000-4000-8000-000000000001"] }]
      : [{ error: "syntax error", details, syntax: "{}" }];
  });
  const warnings: string[] = [];
  const take = (event: unknown): void => void warnings.push((event as { message: string }).message);
  warningChannel.subscribe(take);
  try {
    expect(await insert(db)).toBe("5e7d3c1a-0000-4000-8000-000000000001");
    await insert(db);
  } finally {
    warningChannel.unsubscribe(take);
  }
  expect(sent).toEqual([true, false, false]);
  expect(warnings).toEqual([expect.stringContaining("Open vSwitch 2.13")]);
});
