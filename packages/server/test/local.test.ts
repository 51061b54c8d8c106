/** What the client works out locally is what the server does with the same condition or mutation. */
import { defineSchema, openDatabase } from "@ovnha/client";
import { expect, test } from "vitest";
import { startServer } from "../src/index.ts";
import { LAB } from "./support/lab.ts";

const many = { min: 0, max: "unlimited" } as const;
const SCHEMA = defineSchema({
  name: "Lab",
  tables: {
    Port: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        tag: { type: { key: "integer", min: 0, max: 1 } },
        weight: { type: "real" },
        queues: { type: { key: "integer", ...many } },
        ids: { type: { key: "string", value: "string", ...many } },
      },
    },
  },
} as const);
const Port = [
  { name: "a", tag: 5, weight: 0.5, queues: new Set([3, 20, 100]), ids: new Map([["k", "1"]]) },
  { name: "b", tag: 2n ** 60n, weight: 2, queues: new Set([20]), ids: new Map([["k", "2"]]) },
  { name: "c" },
];

test("a condition selects the same rows in a replica and on the server", async () => {
  await using server = await startServer({ schema: SCHEMA, rows: { Port } });
  await using db = await openDatabase(SCHEMA, { remote: server.remote });
  const replica = await db.replicate({ Port: true });
  type Where = Exclude<Parameters<typeof replica.Port.filter>[0], (row: never) => boolean>;
  const cases: [Where, string][] = [
    [true, "abc"],
    [{ tag: undefined }, "c"],
    [{ name: "a", tag: 5n }, "a"],
    [[["tag", ">", 5]], "b"],
    [[["tag", "<=", 5]], "a"],
    [[["tag", "!=", 5]], "bc"],
    [[["weight", ">=", 2]], "b"],
    [[["weight", "<", 0.5]], "c"],
    [[["queues", "==", new Set([100, 3, 20])]], "a"],
    [[["queues", "includes", new Set([20])]], "ab"],
    [[["queues", "excludes", new Set([3, 4])]], "bc"],
    [[["ids", "includes", new Map([["k", "2"]])]], "b"],
    [[["ids", "excludes", new Map([["k", "2"]])]], "ac"],
  ];
  const names = (rows: readonly { name: string }[]): string =>
    rows
      .map(({ name }) => name)
      .sort()
      .join("");
  for (const [where, expected] of cases) {
    const selected = await db.select("Port", { where, columns: ["name"] });
    expect([where, names(replica.Port.filter(where)), names(selected)]).toEqual([where, expected, expected]);
  }
  const some = await db.replicate({ Port: ["name"] });
  expect(some.Port.find({ name: "b" })?.name).toBe("b");
  expect(() => some.Port.find({ tag: 5 })).toThrow(
    expect.objectContaining({ code: "VALUE", table: "Port", column: "tag" }),
  );
});

test("an edit reads after its mutations what the server has after the commit", async () => {
  await using server = await startServer({ schema: SCHEMA, rows: { Port } });
  await using db = await openDatabase(SCHEMA, { remote: server.remote });
  const replica = await db.replicate({ Port: true });
  const uuid = replica.Port.find({ name: "a" })?._uuid ?? "";
  const read = await db.edit(replica, (tx) => {
    tx.row("Port", uuid).mutate((row) => row.tag.divide(-2).weight.multiply(3).queues.modulo(7).queues.insert(1));
    tx.row("Port", uuid).mutate((row) => row.ids.setIfAbsent("k", "kept out").ids.set("n", "new").queues.delete(3));
    return { ...tx.read(replica.Port, uuid) };
  });
  expect(read).toMatchObject({ tag: -2, weight: 1.5, queues: new Set([1, 2, 6]) });
  expect(read).toEqual(replica.Port.get(uuid));
});

test("an edit finds a row that it has inserted in a set that it has mutated", async () => {
  await using server = await startServer({ schema: LAB, rows: { Switch: [{ name: "sw0" }] } });
  await using db = await openDatabase(LAB, { remote: server.remote });
  const replica = await db.replicate({ Switch: true });
  const uuid = replica.Switch.find(true)?._uuid ?? "";
  const isThere = await db.edit(replica, (tx) => {
    const port = tx.insert("Port", { name: "p0" });
    tx.row("Switch", uuid).mutate((row) => row.ports.insert(port));
    return tx.read(replica.Switch, uuid)?.ports.has(port as never);
  });
  expect(isThere).toBe(true);
});
