/** A program may pass one settings object to every call, or copy the database object. */
import { afterAll, expect, test } from "vitest";
import { Northbound, openNorthbound } from "../../packages/ovn/src/index.ts";
import { localRunner } from "../../packages/runner/src/index.ts";
import { startServer } from "../../packages/server/src/index.ts";

const server = await startServer({ schema: Northbound });
const db = await openNorthbound({ remote: server.remote });
afterAll(async () => {
  await db.close();
  await server.close();
});

test("settings whose names only resemble safety options are ignored, and the transaction commits", async () => {
  const resembling = { sock: server.remote, mock: false, clock: {}, block: { name: "a" }, locks: ["a"] };
  const settings = { ...resembling, dryrun: false, timeout: 5, timeoutMs: 15_000 };
  await db.transact((tx) => tx.insert("Logical_Switch", { name: "a" }), settings);
  expect(await db.select("Logical_Switch", { ...settings, where: true })).toHaveLength(1);
});

test("a similar option beside dryRun is ignored", async () => {
  const settings = { dryRun: true, dryRunLabel: "preview" };
  await db.transact((tx) => tx.insert("Address_Set", { name: "a" }), settings);
  expect(await db.select("Address_Set")).toEqual([]);
});

test("a request that cannot write ignores dryRun", async () => {
  const preview = { dryRun: true, timeoutMs: 15_000 };
  const select = { op: "select", table: "Logical_Switch", where: [] };
  expect(await db.transactRaw([select], preview)).toHaveLength(1);
  expect(await db.transactRaw([{ ...select, op: "delete" }, { op: "abort" }], preview)).toHaveLength(2);
  expect(await db.call("list_dbs", [], { ...preview, changes: false })).toContain(db.name);
  expect(await db.listDatabases(preview)).toContain(db.name);
  expect(await localRunner().run("true", [], { ...preview, readsOnly: true })).toMatchObject({ exitCode: 0 });
});

test("a copy of the database object keeps its methods", async () => {
  const copy = { ...db } as typeof db;
  expect(await copy.select("ACL")).toEqual([]);
  expect(await copy.transact(() => 1)).toBe(1);
});

test("a read accepts a timeout from an environment variable", async () => {
  const settings = { timeoutMs: "15000" } as never;
  expect(await db.listDatabases(settings)).toContain(db.name);
  const wait = { op: "wait", table: "ACL", where: [], columns: [], until: "!=", rows: [], timeout: 700 };
  expect(await db.transactRaw([wait], settings)).toMatchObject([{ error: "timed out" }]);
  expect(await db.select("ACL", settings)).toEqual([]);
});
