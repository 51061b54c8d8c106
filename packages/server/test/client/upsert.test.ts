import { ValueError } from "@ovnha/client";
import { describe, expect, test } from "vitest";
import { stage } from "./keyed-stage.ts";

describe.each([true, false])("with retryWrites %s", (retryWrites) => {
  test("the first call inserts, and the next updates only the given columns", async () => {
    const { open } = await stage();
    const db = await open({ retryWrites });
    const uuid = await db.upsert("Host", { name: "db", n: 1, ids: { a: "b" } }, { key: ["name"] });
    expect(await db.upsert("Host", { name: "db", n: 2 }, { key: ["name"] })).toBe(uuid);
    expect(await db.upsert("Host", { name: "db" }, { key: ["name"] })).toBe(uuid);
    expect(await db.select("Host", { where: { name: "db" } })).toMatchObject([{ n: 2, ids: new Map([["a", "b"]]) }]);
  });

  test.each([
    ["a unique index", "Address_Set", undefined],
    ["a given key", "Host", ["name"]],
  ] as const)("concurrent calls with %s leave one row", async (_name, table, key) => {
    const { open, other } = await stage();
    const clients = await Promise.all([1, 2, 3, 4].map(() => open({ retryWrites })));
    const uuids = await Promise.all([...clients, ...clients].map((db) => db.upsert(table, { name: "new" }, { key })));
    const rows = await other.select(table, { where: { name: "new" } });
    expect([...new Set(uuids)]).toEqual(rows.map(({ _uuid }) => _uuid));
    expect(rows).toHaveLength(1);
  });
});

test("a map in the key matches by its entries, and keeps its other entries", async () => {
  const { other: db } = await stage();
  const uuid = await db.transact((tx) => tx.insert("Host", { name: "old", ids: { id: "7", theirs: "x" } }));
  expect(await db.upsert("Host", { name: "new", ids: { id: "7" } }, { key: ["ids"] })).toBe(uuid);
  const [row] = await db.select("Host", { where: { _uuid: uuid } });
  expect([row?.name, row?.ids.get("theirs")]).toEqual(["new", "x"]);
});

test("onInsert gives a new row its parent, and an immutable column may keep its value", async () => {
  const { open } = await stage();
  const db = await open();
  const upsert = (n: number) =>
    db.upsert(
      "Port",
      { name: "eth0", n, kind: "tap" },
      { onInsert: (tx, port) => tx.where("Host", { name: "web" }).mutate((row) => row.ports.insert(port)) },
    );
  const [first, second] = await Promise.all([upsert(1), upsert(2)]);
  expect(await db.select("Port")).toMatchObject([{ _uuid: first, n: 2 }]);
  expect(second).toBe(first);
});

test("a dry run commits nothing", async () => {
  const { open, counter } = await stage();
  await (await open()).upsert("Host", { name: "web", n: 5 }, { key: ["name"], dryRun: true });
  expect(await counter()).toBe(0);
});

test.each([
  ["no key", { name: "web" }, {}],
  ["an empty key", { name: "web" }, { key: [] }],
  ["a key without a value", { n: 1 }, { key: ["name"] }],
  ["an empty map as the key", { n: 1, ids: {} }, { key: ["ids"] }],
  ["a key that two rows have", { name: "x", n: 0 }, { key: ["n"] }],
  ["a misspelled key", { name: "web" }, { keys: ["name"] }],
  ["a misspelled dry run", { name: "web", n: 1 }, { key: ["name"], dryrun: true }],
])("%s is refused", async (_name, row, options) => {
  const { other: db } = await stage();
  await db.transact((tx) => tx.insert("Host", { name: "db" }));
  const before = await db.select("Host");
  await expect(db.upsert("Host", row, options as never)).rejects.toThrow(ValueError);
  expect(await db.select("Host")).toEqual(before);
});
