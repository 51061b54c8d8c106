/** The database alone, which also runs without Open vSwitch. */
import { getEventListeners } from "node:events";
import { startStandalone } from "@ovnha/testkit";
import { expect, expectTypeOf, onTestFinished, test, vi } from "vitest";
import { openVSwitch, VSwitch } from "../../src/vswitch/edge/index.ts";
import { addBridge } from "./switch.ts";

async function openOwn(hasRoot = true) {
  const server = await startStandalone({ schemas: [VSwitch.literal], listen: "unix" });
  const db = await openVSwitch({ remote: server.unix });
  onTestFinished(() => db.close().then(() => server[Symbol.asyncDispose]()));
  if (hasRoot) await db.transact((tx) => tx.insert("Open_vSwitch", {}));
  return { server, db };
}

test("counters are bigint in select, replicas and views, below 2^53 and above", async () => {
  const { db } = await openOwn();
  await addBridge(db, "br0", { p1: "" });
  const statistics = new Map([
    ["rx_bytes", 2n ** 53n + 1n],
    ["rx_packets", 7n],
  ]);
  const early = await db.replicate({ Interface: true });
  await db.transact((tx) => tx.where("Interface", true).update({ statistics, ofport: 1, ofport_request: 1 }));
  const late = await db.replicate({ Interface: true });
  const view = await db.view("Port", { interfaces: { statistics: true, ofport_request: true } });
  const viewed = [...view].flatMap(({ interfaces }) => [...interfaces]);
  const rows = [...(await db.select("Interface")), ...early.Interface, ...late.Interface, ...viewed];
  expect(rows).toHaveLength(4);
  for (const row of rows) {
    expectTypeOf(row.statistics).toEqualTypeOf<ReadonlyMap<string, bigint>>();
    expectTypeOf(row.ofport_request).toEqualTypeOf<number | undefined>();
    expect([new Map(row.statistics), row.ofport_request]).toEqual([statistics, 1]);
  }
  expect(late.Interface.find({ ofport: 1 })?.ofport).toBe(1n);
});

test("the default socket is in OVS_RUNDIR", async () => {
  const { server } = await openOwn();
  vi.stubEnv("OVS_RUNDIR", server.dir);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using db = await openVSwitch();
  expect(db.status).toMatchObject({ endpoint: server.unix });
});

test("the wait ends with its signal, and leaves no listener", async () => {
  const { db } = await openOwn();
  const replica = await db.replicate({ Open_vSwitch: ["next_cfg"] });
  const stop = new AbortController();
  const waiting = db.waitForVswitchd({ signal: stop.signal });
  await replica.Open_vSwitch.until(({ next_cfg }) => next_cfg === 1n);
  stop.abort(new Error("shutdown"));
  await expect(waiting).rejects.toThrow("shutdown");
  expect(getEventListeners(stop.signal, "abort")).toEqual([]);
});

test("the wait says what is missing", async () => {
  const { server, db } = await openOwn(false);
  await expect(db.waitForVswitchd()).rejects.toThrow("ovs-vsctl --no-wait init");
  await expect(db.waitForVswitchd({ interfaces: "p1" as never })).rejects.toThrow(/must be a list of names/);
  const lost = db.statusChanges().next();
  await server.kill();
  await lost;
  await expect(db.waitForVswitchd({ timeoutMs: 50 })).rejects.toThrow(/check that ovsdb-server/);
});
