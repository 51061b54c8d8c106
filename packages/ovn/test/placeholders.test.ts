/** What an operation returns is valid only in its own transaction. */
import type { Transaction } from "@ovnha/client";
import { startServer } from "@ovnha/server";
import { afterAll, expect, test } from "vitest";
import { Northbound, openNorthbound } from "../src/index.ts";

const server = await startServer({
  schema: Northbound,
  rows: { Logical_Switch: [{ name: "s" }], Port_Group: [{ name: "admins" }] },
});
const db = await openNorthbound({ remote: server.remote });
const nb = await db.replicate({ Logical_Switch: true, Logical_Switch_Port: true, Port_Group: true });
afterAll(async () => {
  await db.close();
  await server.close();
});

type Tx = Transaction<Northbound>;
const REFUSAL = { code: "VALUE", message: expect.stringMatching(/another transaction.*await db\.transact/) };
const PORT = "Logical_Switch_Port";
let count = 0;

function addPort(tx: Tx) {
  const port = tx.insert(PORT, { name: `port${count++}` });
  tx.where("Logical_Switch", { name: "s" }).mutate((row) => row.ports.insert(port));
  return port;
}

let kept!: ReturnType<typeof addPort>;
await db.transact((tx) => {
  kept = addPort(tx);
});
const admins = (tx: Tx) => tx.where("Port_Group", { name: "admins" });

test.each<[string, (tx: Tx) => unknown]>([
  ["an insert", (tx) => tx.insert("Port_Group", { name: "new", ports: [kept] })],
  ["an update", (tx) => admins(tx).update({ ports: new Set([kept]) })],
  ["a mutation", (tx) => admins(tx).mutate((row) => row.ports.insert(kept))],
  ["a copy", (tx) => admins(tx).mutate((row) => row.ports.delete(structuredClone(kept)))],
  ["a condition", (tx) => tx.where("Port_Group", { ports: [kept] }).delete()],
  ["tx.row", (tx) => tx.row(PORT, kept).update({ type: "router" })],
  ["tx.select", (tx) => tx.select(PORT, { where: { _uuid: kept } })],
  ["tx.waitUntil", (tx) => tx.waitUntil(PORT, { where: { _uuid: kept }, until: "!=", rows: [], timeout: 0 })],
  ["the result", () => ({ ports: [kept] })],
])("a row of an earlier transaction is refused in %s", async (_place, use) => {
  const before = nb.version;
  await expect(db.transact((tx) => [addPort(tx), use(tx)])).rejects.toMatchObject(REFUSAL);
  await expect(db.edit(nb, (tx) => [addPort(tx), use(tx)])).rejects.toMatchObject(REFUSAL);
  expect(nb.version).toBe(before);
});

test.each<[string, () => unknown]>([
  ["tx.read", () => db.edit(nb, (tx) => [addPort(tx), tx.read(nb[PORT], kept)])],
  ["tx.readWhere", () => db.edit(nb, (tx) => [addPort(tx), tx.readWhere(nb.Port_Group, { ports: [kept] })])],
  [
    "a tx.update that seems to change nothing",
    () =>
      db.edit(nb, (tx) => {
        const [group] = tx.readWhere(nb.Port_Group, { name: "admins" });
        for (const port of [addPort(tx), kept]) tx.update(group!, { ports: [port] });
      }),
  ],
  ["select", () => db.select(PORT, { where: { _uuid: kept } })],
  ["replicate", () => db.replicate({ [PORT]: { where: { _uuid: kept } } })],
  ["view", () => db.view(PORT, { name: true }, { where: { _uuid: kept } })],
  ["setConditions", () => nb.setConditions({ [PORT]: { _uuid: kept } })],
  ["find", () => nb[PORT].find({ _uuid: kept })],
  ["get", () => nb[PORT].get(kept as never)],
  ["referringTo", () => nb.Logical_Switch.referringTo(kept as never)],
  ["an index", () => nb.Logical_Switch.index({ each: "ports" }).get(kept as never)],
])("a row of an earlier transaction is refused by %s", async (_call, use) => {
  await expect((async () => use())()).rejects.toMatchObject(REFUSAL);
});

test("a row of an earlier attempt of the same edit is refused", async () => {
  let first: typeof kept | undefined;
  let otherWrite: Promise<unknown> | undefined;
  const row = { external_ids: ["map", [["other", "writer"]]] };
  const otherUpdate = { op: "update", table: "Port_Group", where: [["name", "==", "admins"]], row };
  const editing = db.edit(nb, (tx) => {
    const port = addPort(tx);
    first ??= port;
    for (const group of tx.readWhere(nb.Port_Group, { name: "admins" }))
      tx.update(group, { ports: [first], external_ids: new Map(group.external_ids).set("a", "b") });
    // Unlike `transact`, `call` does not queue behind this edit.
    otherWrite ??= db.call("transact", ["OVN_Northbound", otherUpdate]);
  });
  await expect(editing).rejects.toMatchObject(REFUSAL);
  await otherWrite;
});

test("a transaction inside the function of another cannot use its rows, and does not disturb it", async () => {
  let inner: Promise<unknown> | undefined;
  const uuid = await db.transact((tx) => {
    const port = addPort(tx);
    inner = db.transact((other) => [addPort(other), admins(other).update({ ports: [port] })]).catch((error) => error);
    expect(nb[PORT].has(port as never)).toBe(false);
    admins(tx).update({ ports: [port] });
    return port;
  });
  expect(await inner).toMatchObject(REFUSAL);
  expect([...nb.Port_Group.byIndex.name("admins")!.ports]).toEqual([uuid]);
});

test("a count of an earlier transaction cannot be returned", async () => {
  let touched: unknown;
  await db.transact((tx) => {
    touched = admins(tx).update({ ports: [] });
  });
  await expect(db.transact(() => touched)).rejects.toMatchObject(REFUSAL);
});
