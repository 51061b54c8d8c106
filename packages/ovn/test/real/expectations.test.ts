/** A transaction whose operations match the wrong rows commits nothing. */
import type { Transaction } from "@ovnha/client";
import { startProxy } from "@ovnha/testkit";
import { afterAll, beforeEach, expect, test } from "vitest";
import { type Northbound, openNorthbound } from "../../src/index.ts";
import { namesOf, startNorthbound } from "../support/ovn.ts";

type Tx = Transaction<Northbound>;

const ovn = await startNorthbound();
const { nb } = ovn;
afterAll(() => ovn[Symbol.asyncDispose]());

const [SWITCH, PORT] = ["Logical_Switch", "Logical_Switch_Port"] as const;
const GONE = "5e7d3c1a-0000-4000-8000-000000000001";
const REFUSED = { code: "EXPECTATION", details: "nothing was committed" };
const DROP = { direction: "to-lport", priority: 900, match: "ip4", action: "drop" } as const;

let port: string;
beforeEach(async () => {
  port = await nb.transact((tx) => {
    tx.where(SWITCH, true).delete();
    const inserted = tx.insert(PORT, { name: "vm1" });
    tx.insert(SWITCH, { name: "a", ports: [inserted] });
    return inserted;
  });
});

const takePort = (tx: Tx) => tx.where(SWITCH, { name: "a" }).mutate((row) => row.ports.delete(port));

test.each<[string, (tx: Tx) => unknown]>([
  ["an update of a missing row", (tx) => tx.row(SWITCH, GONE).update({ name: "b" })],
  [
    "a mutation of a missing row",
    (tx) => tx.where(SWITCH, { _uuid: GONE }).mutate((row) => row.other_config.set("a", "b")),
  ],
  ["an update of a row of another table", (tx) => tx.row(SWITCH, port).update({ name: "b" })],
  [
    "a rule for a missing switch",
    (tx) => tx.where(SWITCH, { name: "b" }).mutate((row) => row.acls.insert(tx.insert("ACL", DROP))),
  ],
  [
    "a rule for a missing switch, with only an upper bound",
    (tx) =>
      tx
        .where(SWITCH, { name: "b" })
        .mutate((row) => row.acls.insert(tx.insert("ACL", DROP)))
        .expect({ max: 1 }),
  ],
  [
    "a rule for two switches, of which one is missing",
    (tx) => {
      const acl = tx.insert("ACL", DROP);
      for (const name of ["a", "b"]) tx.where(SWITCH, { name }).mutate((row) => row.acls.insert(acl));
    },
  ],
  ["a move to a missing uuid", (tx) => [takePort(tx), tx.row(SWITCH, GONE).mutate((row) => row.ports.insert(port))]],
  ["a move to a missing name", (tx) => [takePort(tx), tx.where(SWITCH, { name: "b" }).update({ ports: [port] })]],
  [
    "a move out of a deleted switch",
    (tx) => [
      tx.where(SWITCH, { name: "b" }).mutate((row) => row.ports.insert(port)),
      tx.where(SWITCH, { name: "a" }).delete(),
    ],
  ],
])("%s fails, and commits nothing", async (_title, build) => {
  for (const options of [{}, { retryWrites: true }, { dryRun: true }]) {
    const call = nb.transact((tx) => void [tx.insert(SWITCH, { name: "rest" }), build(tx)], options);
    await expect(call).rejects.toMatchObject(REFUSED);
  }
  expect([await namesOf(nb, SWITCH), await namesOf(nb, PORT)]).toEqual([["a"], ["vm1"]]);
});

test("a row that is moved out of a removed parent requires its new parent", async () => {
  const chassis = await nb.transact((tx) => {
    const inserted = tx.insert("Gateway_Chassis", { name: "gw", chassis_name: "host1" });
    const uplink = tx.insert("Logical_Router_Port", {
      name: "up",
      networks: ["10.0.0.1/24"],
      gateway_chassis: [inserted],
    });
    tx.insert("Logical_Router", { name: "old", ports: [uplink] });
    return inserted;
  });
  const move = nb.transact((tx) => {
    tx.where("Logical_Router_Port", { name: "missing" }).mutate((row) => row.gateway_chassis.insert(chassis));
    tx.where("Logical_Router", { name: "old" }).delete();
  });
  await expect(move).rejects.toMatchObject(REFUSED);
  expect(await namesOf(nb, "Gateway_Chassis")).toEqual(["gw"]);
});

test("with retryWrites, a counted write survives a connection that breaks during the count", async () => {
  await using proxy = await startProxy(ovn.remote);
  await using db = await openNorthbound({ remote: proxy.remote, retryWrites: true });
  const dropped = proxy.dropAfterRequest('"abort"');
  expect(await db.transact((tx) => tx.where(SWITCH, { name: "a" }).delete().expect(1))).toBe(1);
  await dropped;
});

test("other operations may match no row", async () => {
  const counts = await nb.transact((tx) => [
    tx.row(SWITCH, GONE).update({ name: "b" }).expect({ min: 0 }),
    tx.row("Logical_Router", GONE).delete(),
    tx.where(SWITCH, { name: "b" }).update({ ports: [port] }),
  ]);
  expect(counts).toEqual([0, 0, 0]);
});

test.each([false, true])("with retryWrites %s, a counted write keeps its place in the order", async (retryWrites) => {
  await using db = await openNorthbound({ remote: ovn.remote, retryWrites });
  const rename = (tx: Tx, from: string, name: string) => tx.where(SWITCH, { name: from }).update({ name });
  const counts = await Promise.all([
    db.transact((tx) => rename(tx, "a", "b")),
    db.transact((tx) => rename(tx, "b", "c").expect(1)),
    db.transact((tx) => rename(tx, "c", "d")),
  ]);
  expect(counts).toEqual([1, 1, 1]);
});

test.each([false, true])("with retryWrites %s, rows that come after the count are counted too", async (retryWrites) => {
  await using db = await openNorthbound({ remote: ovn.remote, retryWrites });
  const deleting = (rows: number) =>
    db.transact((tx) => {
      tx.waitUntil(SWITCH, { where: { name: "go" }, columns: ["name"], until: "!=", rows: [], timeout: 10_000 });
      tx.where(SWITCH, { name: "go" }).delete();
      return tx.where(SWITCH, { name: "a" }).delete().expect(rows);
    });
  const add = (...names: string[]) => db.transact((tx) => names.map((name) => tx.insert(SWITCH, { name })));
  await Promise.all([
    expect(deleting(1)).rejects.toMatchObject({ ...REFUSED, expected: 1, actual: 2 }),
    add("a", "go"),
  ]);
  await db.transact((tx) => tx.where(SWITCH, { name: "go" }).delete());
  const [count] = await Promise.all([deleting(3), add("a", "go")]);
  expect([count, await namesOf(nb, SWITCH)]).toEqual([3, []]);
});

test("the row of the write keys is not counted", async () => {
  await nb.transact((tx) => tx.insert("Address_Set", { name: "only" }), { retryWrites: true });
  expect(await nb.transact((tx) => tx.where("Address_Set", true).delete().expect(1))).toBe(1);
});
