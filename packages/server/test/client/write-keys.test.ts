/** Where the write keys are, when they go away, and what happens if they are lost. */
import { defineSchema, OutcomeUnknownError, ValueError } from "@ovnha/client";
import { describe, expect, test } from "vitest";
import { Bare, increment, North, Site, stage } from "./keyed-stage.ts";

const HOUR_MS = 3_600_000;

describe.each([
  ["in a single-row table", Site],
  ["in a row of their own", North],
])("keys %s", (_name, schema) => {
  test("a client has a key from its first write until it closes", async () => {
    const { open, keys } = await stage(schema);
    const [first, second] = [await open(), await open()];
    await first.select("Host");
    expect(await keys()).toEqual([]);
    await Promise.all([increment(first), increment(second), increment(first)]);
    expect(await keys()).toHaveLength(2);
    await first.close();
    expect(await keys()).toHaveLength(1);
  });

  test("the key of a dead client goes away after an hour, and that of a busy one stays", async () => {
    const { open, keys, skipTime } = await stage(schema);
    const [dead, busy] = [await open(), await open()];
    await increment(dead);
    const [deadKey] = await keys();
    skipTime(HOUR_MS - 60_000);
    await increment(busy);
    const [busyKey] = (await keys()).filter((key) => key !== deadKey);
    expect(await keys()).toHaveLength(2);
    skipTime(HOUR_MS / 4);
    await increment(busy);
    expect(await keys()).toEqual([busyKey]);
  });

  test("a client whose key was removed continues with a new one", async () => {
    const { open, keys, clearKeys, counter, server } = await stage(schema);
    const db = await open();
    await increment(db);
    const before = await keys();
    await clearKeys();
    expect(await Promise.all([increment(db), increment(db), increment(db)])).toEqual([1, 1, 1]);
    server.breakNext("lose reply");
    await increment(db);
    expect(await counter()).toBe(5);
    expect(await keys()).toHaveLength(1);
    expect(await keys()).not.toEqual(before);
  });

  test.each(["lose reply", "lose request"] as const)("after %s, a missing key proves nothing", async (fault) => {
    const { open, clearKeys, counter, server } = await stage(schema);
    const db = await open({ retryWrites: false });
    await increment(db, { once: true });
    server.breakNext(fault);
    const lost: OutcomeUnknownError = await increment(db, { once: true }).catch((error) => error);
    await clearKeys();
    expect(await lost.resolve?.()).toMatchObject({ committed: "unknown", canAskAgain: false });
    expect(await counter()).toBe(fault === "lose reply" ? 2 : 1);
  });

  test.each(["cleared", "deleted"])("a first write is not repeated if the keys are %s meanwhile", async (how) => {
    const { open, clearKeys, deleteKeys, counter, server } = await stage(schema);
    const db = await open({ retryWrites: false });
    server.breakNext("lose reply");
    const lost: OutcomeUnknownError = await increment(db, { once: true }).catch((error) => error);
    await (how === "cleared" ? clearKeys() : deleteKeys());
    // Another client creates the place again.
    await increment(await open());
    expect(await lost.resolve?.()).toMatchObject({ committed: "unknown" });
    expect(await counter()).toBe(2);
  });

  test("the outcome of a first write is unknown once other clients may have removed its key", async () => {
    const { open, keys, skipTime, server } = await stage(schema);
    const db = await open({ retryWrites: false });
    server.breakNext("lose reply");
    const lost: OutcomeUnknownError = await increment(db, { once: true }).catch((error) => error);
    const before = await keys();
    skipTime(2 * HOUR_MS);
    await increment(await open());
    expect(await keys()).not.toContain(before[0]);
    expect(await lost.resolve?.()).toMatchObject({ committed: "unknown" });
  });

  test("the key stays if a lost first request could still create it again", async () => {
    const { open, keys, server } = await stage(schema);
    const db = await open();
    server.breakNext("lose request");
    await increment(db);
    await db.close();
    expect(await keys()).toHaveLength(1);
  });

  test.each([
    ["lose reply", true],
    ["lose request", false],
  ] as const)("after %s, a closed client can still resolve a write", async (fault, committed) => {
    const { open, server } = await stage(schema);
    const db = await open({ retryWrites: false });
    await increment(db, { once: true });
    server.breakNext(fault);
    const lost: OutcomeUnknownError = await increment(db, { once: true }).catch((error) => error);
    await db.close();
    expect(await lost.resolve?.()).toEqual({ committed });
  });
});

test("queries, conditions, replicas and edits do not see the keys' own row", async () => {
  const { open, other, keys } = await stage(North);
  const db = await open();
  const before = await other.replicate({ Address_Set: true });
  let batches = 0;
  before.onBatch(() => batches++);
  // So many rows make the client read the snapshot from its bytes.
  const names = Array.from({ length: 3_000 }, (_, index) => `set${index}`);
  await increment(db);
  await increment(db);
  await before.synced();
  expect([before.Address_Set.size, batches]).toEqual([0, 0]);

  await db.transact((tx) => names.map((name) => tx.insert("Address_Set", { name })));
  const after = await db.replicate({ Address_Set: { where: [["name", "!=", "other"]] } });
  expect(after.Address_Set.size).toBe(names.length);
  expect(await other.select("Address_Set")).toHaveLength(names.length);
  expect(await db.edit(after, (tx) => tx.readWhere(after.Address_Set, true).length)).toBe(names.length);
  expect(await other.transact((tx) => tx.where("Address_Set", true).delete())).toBe(names.length);
  expect(await keys()).toHaveLength(1);
});

test("a copy of the keys' row under another uuid is replaced", async () => {
  const { open, other, counter } = await stage(North);
  await other.transact((tx) => tx.insert("Address_Set", { name: "ovnha_write_keys" }));
  await increment(await open());
  expect([await counter(), await other.select("Address_Set")]).toEqual([1, []]);
});

test("a write may insert the single row, or replace its whole map", async () => {
  const { open, other, keys, server } = await stage();
  const db = await open();
  await db.transact((tx) => tx.insert("Global", { name: "mine" }));
  server.breakNext("lose reply");
  await db.transact((tx) => tx.where("Global", true).update({ external_ids: { a: "b" } }));
  const [row, ...others] = await other.select("Global");
  expect([row?.name, row?.external_ids.get("a"), others]).toEqual(["mine", "b", []]);
  expect(await keys()).toHaveLength(1);
});

test("the program can insert the single row once, also after the keys have created it", async () => {
  const { open, other, counter, server } = await stage();
  const db = await open();
  const insert = () => db.transact((tx) => tx.insert("Global", {}));
  await increment(db);
  await insert();
  await expect(insert()).rejects.toMatchObject({ code: "CONSTRAINT" });
  server.breakNext("lose reply");
  await increment(db);
  expect([await counter(), (await other.select("Global")).length]).toEqual([2, 1]);
});

test("the program can insert the single row although the keys have changed since it has read them", async () => {
  const { open, other, server } = await stage();
  const db = await open();
  await increment(db);
  server.breakNext("lose request");
  await Promise.all([increment(db), db.transact((tx) => tx.insert("Global", { name: "mine" }))]);
  expect(await other.select("Global")).toMatchObject([{ name: "mine" }]);
});

test("the program can insert the single row while another client keeps writing", async () => {
  const { open, other } = await stage();
  const [db, busy] = [await open(), await open()];
  await increment(busy);
  let isInserted = false;
  const writing = (async () => {
    while (!isInserted) await increment(busy);
  })();
  await db.transact((tx) => tx.insert("Global", { name: "mine" })).finally(() => (isInserted = true));
  await writing;
  expect(await other.select("Global")).toMatchObject([{ name: "mine" }]);
});

test("the program can insert the single row after another client's entry has left it", async () => {
  const { open, other } = await stage();
  const db = await open();
  const insert = () => db.transact((tx) => tx.insert("Global", { name: "mine" }));
  await increment(db);
  await other.transact((tx) => tx.where("Global", true).mutate((row) => row.external_ids.insert({ theirs: "" })));
  await expect(insert()).rejects.toMatchObject({ code: "CONSTRAINT" });
  await other.transact((tx) => tx.where("Global", true).mutate((row) => row.external_ids.delete(["theirs"])));
  await insert();
  expect(await other.select("Global")).toMatchObject([{ name: "mine" }]);
});

test.each([{ name: "theirs" }, { external_ids: { theirs: "" } }])(
  "a single row with %j is not replaced",
  async (row) => {
    const { open, other } = await stage();
    const db = await open();
    await increment(db);
    await other.transact((tx) => {
      const global = tx.where("Global", true);
      return "name" in row ? global.update(row) : global.mutate((each) => each.external_ids.insert(row.external_ids));
    });
    await expect(db.transact((tx) => tx.insert("Global", {}))).rejects.toMatchObject({ code: "CONSTRAINT" });
  },
);

test("if the single row needs a reference, writes are plain until the program has inserted it", async () => {
  const columns = {
    ...Site.literal.tables.Global.columns,
    host: { type: { key: { type: "uuid", refTable: "Host" } } },
  };
  const tables = { ...Site.literal.tables, Global: { ...Site.literal.tables.Global, columns } };
  const { open, counter, server } = await stage(defineSchema({ ...Site.literal, tables } as never));
  const db = await open();
  await Promise.all([increment(db), increment(db)]);
  const [host] = await db.select("Host");
  await db.transact((tx) => tx.insert("Global", { host: host?._uuid } as never));
  server.breakNext("lose reply");
  await increment(db);
  expect(await counter()).toBe(3);
});

describe("without a place for the keys", () => {
  test("retryWrites sends plain writes, and a lost reply names the option writeKeys", async () => {
    const { open, counter, server } = await stage(Bare);
    const db = await open();
    await Promise.all([increment(db), increment(db)]);
    server.breakNext("lose reply");
    await expect(increment(db)).rejects.toSatisfy(
      (e) => e instanceof OutcomeUnknownError && /writeKeys/.test(e.message),
    );
    expect(await counter()).toBe(3);
  });

  test.each([true, false])("once is refused, with retryWrites %s", async (retryWrites) => {
    const { open, counter } = await stage(Bare);
    await expect(increment(await open({ retryWrites }), { once: true })).rejects.toThrow(ValueError);
    expect(await counter()).toBe(0);
  });

  test("writeKeys names one", async () => {
    const { open, counter, server } = await stage(Bare);
    const db = await open({ writeKeys: { table: "Host", column: "ids" } });
    server.breakNext("lose reply");
    await increment(db);
    expect(await counter()).toBe(1);
    expect(await db.select("Host")).toHaveLength(1);
  });

  test.each([
    { table: "Host", column: "name" },
    { table: "Port", column: "name" },
    { table: "Hots", column: "ids" },
  ])("writeKeys %j is refused when the database opens", async (writeKeys) => {
    const { open } = await stage(Bare);
    await expect(open({ writeKeys })).rejects.toThrow(ValueError);
  });
});
