/** Slips that plain `node` lets through. Each is refused before anything is written, or does what was meant. */
import { inspect } from "node:util";
import { startServer } from "@ovnha/server";
import { afterAll, expect, test } from "vitest";
import { Northbound, openNorthbound } from "../src/index.ts";

const T = "Logical_Switch";
const rows = { [T]: [{ name: "web", other_config: { mtu: "1400" } }, { name: "db" }] };
const server = await startServer({ schema: Northbound, rows });
// biome-ignore lint/suspicious/noExplicitAny: these programs are not type-checked.
type Unchecked = any;
const db: Unchecked = await openNorthbound({ remote: server.remote });
const nb = await db.replicate({ [T]: true, Logical_Switch_Port: true });
afterAll(async () => {
  await db.close();
  await server.close();
});

const web = { name: "web" };
const insert = (tx: Unchecked) => tx.insert(T, { name: "new" });

async function expectRefusal(call: () => unknown, text: string): Promise<void> {
  const before = nb[T].rows();
  await expect((async () => call())()).rejects.toThrow(text);
  await nb.synced();
  expect(nb[T].rows()).toEqual(before);
}

test.each<[string, (tx: Unchecked) => unknown, string]>([
  ["a condition in delete", (tx) => tx.where(T, true).delete(web), "argument too many"],
  ["a condition in update", (tx) => tx.where(T, true).update({ name: "x" }, web), "argument too many"],
  ["two conditions", (tx) => tx.where(T, { ports: [] }, web).delete(), "argument too many"],
  ["a missing value", (tx) => tx.where(T, { copp: undefined }).delete(), '[["copp", "==", undefined]]'],
  ["the new values in row", (tx) => tx.row(T, nb[T].find(web), { name: "x" }), "argument too many"],
  ["two rows in insert", (tx) => tx.insert(T, { name: "a" }, { name: "b" }), "argument too many"],
  ["an empty list in insert", (tx) => tx.insert(T, []), "as one object"],
  ["a Map in insert", (tx) => tx.insert(T, new Map([["name", "a"]])), "as one object"],
  ["a new row in a template", (tx) => tx.insert(T, { name: `of ${insert(tx)}` }), "not known inside"],
  ["a test of a count", (tx) => tx.where(T, web).update({ name: "x" }) < 1 && insert(tx), "not known inside"],
  ["a test of a length", (tx) => !tx.select(T, { where: web }).length && insert(tx), "not known inside"],
  ["a test of a first row", (tx) => tx.select(T, { where: web })[0] ?? insert(tx), "not known inside"],
  ["expect without a bound", (tx) => tx.where(T, true).delete().expect({}), "number of rows is missing"],
  ["another bound", (tx) => tx.where(T, true).delete().expect({ min: 1, atMost: 1 }), "is not a bound"],
  ["an operator in a condition", (tx) => tx.where(T, { name: { in: ["web"] } }).delete(), "write clauses"],
  ["an assignment to a new row", (tx) => Object.assign(insert(tx), { name: "x" }), "not extensible"],
  ["expect with text", (tx) => tx.where(T, true).delete().expect("1"), "number of rows is missing"],
  ["expect with NaN", (tx) => tx.where(T, true).delete().expect({ max: Number.NaN }), "no number of rows"],
  ["expect with two numbers", (tx) => tx.where(T, true).delete().expect(2, 3), "argument too many"],
  [
    "add on a set",
    (tx) => tx.where("Logical_Switch_Port", true).mutate((row: Unchecked) => row.addresses.add("x")),
    "insert(",
  ],
])("a transaction refuses %s", (_slip, build, text) => expectRefusal(() => db.transact(build), text));

test.each<[string, (row: Unchecked) => unknown, string]>([
  ["an assignment", (row) => Object.assign(row.other_config.set("a", "b"), { name: "x" }), "assignment"],
  [
    "an assignment of a key",
    (row) => Object.assign(row.other_config.set("a", "b").other_config, { c: "d" }),
    "assignment",
  ],
  ["a test of a column", (row) => row.name === "db" || row.other_config.set("a", "b"), "cannot read"],
  ["a test of a size", (row) => row.other_config.size > 5 || row.other_config.set("a", "b"), "cannot read"],
  ["two maps", (row) => row.other_config.insert({ a: "b" }, { c: "d" }), "one map"],
  ["an async function", async (row) => row.other_config.set("a", "b"), "must not be async"],
  [
    "Object.keys of a map",
    (row) => row.other_config.delete(...Object.keys(nb[T].find(web).other_config)),
    "Object.keys",
  ],
])("mutate refuses %s", (_slip, write, text) =>
  expectRefusal(() => db.transact((tx: Unchecked) => tx.where(T, web).mutate(write)), text),
);

test.each<[string, (predicate: unknown) => unknown]>([
  ["filter", (predicate) => nb[T].filter(predicate)],
  ["find", (predicate) => nb[T].find(predicate)],
  ["until of a table", (predicate) => nb[T].until(predicate)],
  ["until of a replica", (predicate) => nb.until(predicate)],
  ["changes", (where) => nb[T].changes({ where }).next()],
  ["onInsert", (onInsert) => db.upsert(T, { name: "new" }, { key: ["name"], onInsert })],
])("%s refuses an async function", (_call, call) => expectRefusal(() => call(async () => false), "must not be async"));

test.each<[string, (options: unknown) => unknown]>([
  ["transact", (options) => db.transact(insert, options)],
  ["edit", (options) => db.edit(nb, insert, options)],
  ["upsert", (options) => db.upsert("Address_Set", { name: "new" }, options)],
  ["apply", (options) => db.apply({ owner: "me", [T]: [{ name: "new" }] }, options)],
  ["change", (options) => db.change("me", (ovn: Unchecked) => ovn.switch("new").ensure(), options)],
])("%s does not write without the lock that it was meant to have", async (_call, call) => {
  await expect(call({ lock: undefined })).rejects.toMatchObject({ code: "NOT_OWNER" });
  await using lock = await db.lock("writer");
  await expectRefusal(() => call(lock), "such as { lock }");
});

test.each<[string, () => unknown, string]>([
  ["expect as an option", () => db.transact((tx: Unchecked) => tx.where(T, true).delete(), { expect: 1 }), "no option"],
  ["where as an option", () => db.transact((tx: Unchecked) => tx.where(T, true).delete(), { where: web }), "no option"],
  ["values among the options of upsert", () => db.upsert("Address_Set", web, { addresses: [] }), "in the row"],
  ["prune in apply", () => db.apply({ owner: "me" }, { prune: false }), "no option"],
  ["a table among the options of apply", () => db.apply({ owner: "me" }, { [T]: [web] }), "desired state"],
  ["a member in remove", () => db.change("me", (ovn: Unchecked) => ovn.addressSet("a").remove("::1")), "delete(name)"],
  ["columns beside a name", () => db.change("me", (ovn: Unchecked) => ovn.switch("a", web).ensure()), "too many"],
])("%s is refused", (_slip, call, text) => expectRefusal(call, text));

test("a map can be read like an object, and a set like an array", async () => {
  await db.transact((tx: Unchecked) => tx.insert("Address_Set", { name: "two", addresses: ["::1", "::2"] }));
  const [{ addresses }] = await db.select("Address_Set", { where: { name: "two" } });
  expect([addresses.length, addresses[1], addresses[2]]).toEqual([2, "::2", undefined]);
  expect(addresses[2 ** 64]).toBeUndefined();
  expect(nb[T].filter((row: Unchecked) => row.other_config.mtu !== "1400")).toMatchObject([{ name: "db" }]);
  expect(() => Object.assign(nb[T].find(web).other_config, { mtu: "9000" })).toThrow("must not be changed");
});

test("mutate lets a function destructure a set or map that it then leaves alone", async () => {
  const write = ({ external_ids, acls, other_config }: Unchecked) => {
    external_ids.set("owner", "me");
    for (const acl of []) acls.insert(acl);
    for (const key of []) other_config.delete(key);
  };
  await db.transact((tx: Unchecked) => tx.where(T, web).mutate(write));
  expect((await db.select(T, { where: web }))[0].external_ids.get("owner")).toBe("me");
});

test("a verb that takes a name can be given to map", async () => {
  await db.change("me", (ovn: Unchecked) => ["x", "y"].map(ovn.addressSet).map((set: Unchecked) => set.ensure()));
  expect(await db.select("Address_Set", { where: { name: "y" } })).toHaveLength(1);
});

test("a set gives an ordinary Set to inspect, because Deno would print its prototypes", () => {
  expect(Object.getPrototypeOf(nb[T].find(web).ports[inspect.custom]())).toBe(Set.prototype);
});

test("transactRaw does not ignore a lock", async () => {
  await using lock = await db.lock("writer");
  await expectRefusal(() => db.transactRaw([{ op: "delete", table: T, where: [] }], { lock }), '"assert"');
});

test("an edit accepts a copy of the row as the new values", async () => {
  await db.edit(nb, (tx: Unchecked) => {
    const [row] = tx.readWhere(nb[T], { name: "db" });
    tx.update(row, { ...row, name: "cache" });
  });
  expect(nb[T].filter({ name: "cache" })).toHaveLength(1);
});

test("the _uuid of a new row refers to it", async () => {
  const copp = await db.transact((tx: Unchecked) => {
    const inserted = tx.insert("Copp", { name: "limits" });
    tx.where(T, web).update({ copp: inserted._uuid });
    return inserted._uuid;
  });
  expect(nb[T].find(web).copp).toBe(copp);
});

test("get finds a uuid in capitals", () => {
  const row = nb[T].find(web);
  expect(nb[T].get(row._uuid.toUpperCase())).toBe(row);
});
