import type { Json } from "@ovnha/client";
import { type JsonObject, parseSchema } from "@ovnha/client/core";
import { type OvsdbCluster, ovsdbTransact, startCluster } from "@ovnha/testkit";
import { fillLab, LAB_SCHEMA } from "@ovnha/testkit/lab-database";
import { afterAll, beforeAll, expect, test } from "vitest";
import { BatchedSnapshot } from "../../src/take/edge/batched-snapshot.ts";
import { type OnRow, RowSession } from "../../src/take/edge/row-session.ts";
import { persistentColumns } from "../../src/take/rows.ts";

const schema = parseSchema(LAB_SCHEMA as unknown as Json);
const columns = persistentColumns(schema);
let cluster: OvsdbCluster;
beforeAll(async () => {
  cluster = await startCluster({ schema: LAB_SCHEMA, members: 1 });
  await fillLab(cluster.remote);
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

async function collect<T>(read: (onRow: OnRow) => Promise<T>): Promise<{ rows: Map<string, JsonObject>; result: T }> {
  const rows = new Map<string, JsonObject>();
  return { rows, result: await read((table, uuid, row) => rows.set(`${table} ${uuid}`, row)) };
}

async function start(session: RowSession): Promise<BatchedSnapshot> {
  return (await BatchedSnapshot.start(session, schema, columns)) ?? expect.unreachable();
}

async function write(...operations: Parameters<typeof ovsdbTransact>[2]): Promise<void> {
  for (const result of await ovsdbTransact(cluster.remote, "Lab", operations))
    expect(result).not.toHaveProperty("error");
}

const connect = (): RowSession => new RowSession(cluster.remote, { connectMs: 60_000 });

test("batches return the same rows and transaction as a single request, whatever is written meanwhile", async () => {
  await using session = connect();
  const expected = await collect((onRow) => session.snapshot("Lab", columns, onRow));
  const snapshot = await start(session);
  await write({ op: "update", table: "Port", where: [], row: { tag: 7 } });
  await write({ op: "update", table: "Port", where: [], row: { tag: 8, up: true } });
  await write({ op: "delete", table: "Switch", where: [["name", "==", "sw plain"]] });
  await write({ op: "delete", table: "Bare", where: [] });
  await write({ op: "insert", table: "Empty", row: { note: "later" } });
  await write({ op: "update", table: "Empty", where: [], row: { note: "even later" } });
  expect([await snapshot.count("Empty"), await snapshot.count("Bare")]).toEqual([0, 2]);
  expect(await collect((onRow) => snapshot.readAll(onRow))).toEqual(expected);
});

test("rows that are deleted between listing and reading stay in the snapshot", async () => {
  await using session = connect();
  const switches = new Map([...columns].filter(([table]) => table === "Switch"));
  const expected = await collect((onRow) => session.snapshot("Lab", switches, onRow));
  const snapshot = await start(session);
  const uuids = await snapshot.uuids("Switch");
  await write({ op: "delete", table: "Switch", where: [] });
  expect(uuids.length).toBeGreaterThan(0);
  expect((await collect((onRow) => snapshot.readRows("Switch", uuids, onRow))).rows).toEqual(expected.rows);
});

test("a snapshot fails if the server has stopped reporting changes", async () => {
  await using session = connect();
  const snapshot = await start(session);
  await session.session.call("monitor_cancel", ["snapshot changes"]);
  await expect(snapshot.readAll(() => {})).rejects.toThrow();
});
