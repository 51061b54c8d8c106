/** Rare cases that random transactions do not find. Where ovsdb-server is installed, it must give the same answers. */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { type Json, type JsonObject, parseSchema } from "@ovnha/client/core";
import { ovsVersion } from "@ovnha/testkit/environment";
import { temporaryFolder } from "@ovnha/testkit/processes";
import { startStandalone } from "@ovnha/testkit/server";
import { describe, expect, onTestFinished, test } from "vitest";
import { startServer } from "../src/index.ts";
import { Database } from "../src/table/database.ts";
import { readRecord } from "../src/transaction/log-record.ts";
import { OwnPeer, type Peer, RealPeer } from "./support/peer.ts";

const COLUMNS = {
  whole: { type: "integer" },
  real: { type: "real" },
  few: { type: { key: "integer", min: 0, max: 2 } },
  some: { type: { key: "integer", min: 1, max: "unlimited" } },
};
const schemaWith = (columns: JsonObject): JsonObject => ({
  name: "Lab",
  tables: { T: { columns: { ...COLUMNS, ...columns } } },
});
const SCHEMA = schemaWith({});
const UUID = "aaaaaaaa-0000-4000-8000-000000000000";
const insert = (row: JsonObject): JsonObject => ({ op: "insert", table: "T", uuid: UUID, row });
const select = (columns: string[], ...where: Json[]): JsonObject => ({ op: "select", table: "T", where, columns });
const transact = async (peer: Peer, ...operations: Json[]) =>
  (await peer.call("transact", ["Lab", ...operations])).result as readonly Json[];

async function realPeer(options: Parameters<typeof startStandalone>[0]): Promise<Peer> {
  const server = await startStandalone({ ...options, listen: "unix" });
  const peer = new RealPeer(server.unix);
  onTestFinished(async () => {
    peer[Symbol.dispose]();
    await server[Symbol.asyncDispose]();
  });
  return peer;
}

describe.each(["embedded", "ovsdb-server"])("%s", (engine) => {
  const both = test.skipIf(engine === "ovsdb-server" && ovsVersion() === undefined);
  const start = async () => (engine === "embedded" ? new OwnPeer(SCHEMA) : await realPeer({ schemas: [SCHEMA] }));

  both("ids that differ in the 16th digit are different", async () => {
    const peer = await start();
    await peer.call("monitor", ["Lab", 1e15 + 1, {}]);
    expect(await peer.call("monitor", ["Lab", 1e15 + 2, {}])).toEqual({ result: {} });
    expect(await peer.call("monitor", ["Lab", 1e15 + 2, {}])).toMatchObject({ error: { syntax: "1000000000000002" } });
  });

  both("a conversion keeps all digits of a real, and makes no integer of one", async () => {
    const peer = await start();
    await peer.call("set_db_change_aware", [true]);
    await transact(peer, insert({ real: 1 / 3 }));
    expect(await peer.call("convert", ["Lab", schemaWith({ whole: { type: "real" } })])).toEqual({ result: {} });
    expect(await transact(peer, select(["whole"], ["real", "==", 1 / 3]))).toEqual([{ rows: [{ whole: 0 }] }]);
    expect(await peer.call("convert", ["Lab", SCHEMA])).toMatchObject({ error: { details: "expected integer" } });
  });

  both("a plain monitor ignores new conditions, and of two conditions for a table the first counts", async () => {
    const peer = await start();
    await transact(peer, insert({}));
    await peer.call("monitor", ["Lab", 1, { T: {} }]);
    expect(await peer.call("monitor_cond_change", [1, 1, { T: [{ where: [false] }] }])).toEqual({ result: {} });
    expect(peer.notices()).toEqual([]);
    const requests = { T: [{ columns: ["whole"], where: [false] }, { columns: ["real"] }] };
    expect(await peer.call("monitor_cond", ["Lab", 2, requests])).toEqual({ result: {} });
  });

  both("a transaction may insert a row again that it has inserted and deleted", async () => {
    const peer = await start();
    const operations = [insert({ whole: 1 }), { op: "delete", table: "T", where: [] }, insert({ whole: 2 })];
    await transact(peer, ...operations, { op: "abort" });
    expect(await transact(peer, ...operations)).toHaveLength(3);
    expect(await transact(peer, select(["whole"]))).toEqual([{ rows: [{ whole: 2 }] }]);
  });
});

test("a wait that is satisfied does not set the time at which the server wakes", () => {
  const { server, session } = new OwnPeer(SCHEMA);
  const wait = (until: string, timeout: number) => ({ op: "wait", table: "T", where: [], rows: [], until, timeout });
  server.receive(session, { id: 1, method: "transact", params: ["Lab", wait("==", 0), wait("!=", 500)] }, 100);
  expect(server.transactions.deadlineMs).toBe(600);
});

test("the largest real is sent as a number", async () => {
  const peer = new OwnPeer(SCHEMA);
  await transact(peer, insert({ real: -Number.MAX_VALUE }));
  expect(await peer.call("monitor", ["Lab", 1, { T: { columns: ["real"] } }])).toEqual({
    result: { T: { [UUID]: { new: { real: -1.79769313486231e308 } } } },
  });
});

test.each<[string, JsonObject]>([
  ["0 elements in integer", { [UUID]: { whole: ["set", []] } }],
  ["3 elements in set of up to 2", { [UUID]: { few: ["set", [1, 2, 3]] } }],
  ["No column _uuid", { [UUID]: { _uuid: ["uuid", randomUUID()] } }],
  ["twice", { [UUID]: null, [UUID.toUpperCase()]: {} }],
])("a record of a peer or a file is refused: %s", (reason, rows) => {
  const database = new Database(parseSchema(SCHEMA));
  readRecord(database, { T: { [UUID]: {} } }, randomUUID).complete();
  expect(() => readRecord(database, { T: rows, _is_diff: true }, randomUUID)).toThrow(reason);
});

test.skipIf(ovsVersion() === undefined).each<JsonObject>([{ few: ["set", [3, 4]] }, { some: 5 }])(
  "ovsdb-server reads the change to %j from our file",
  async (row) => {
    const file = join(temporaryFolder(), "lab.db");
    {
      await using server = await startServer({ schema: SCHEMA, file });
      using writer = new RealPeer(server.remote);
      await transact(writer, insert({ few: ["set", [1, 2]] }));
      await transact(writer, { op: "update", table: "T", where: [], row });
    }
    const reader = await realPeer({ databaseFiles: [file] });
    expect(await transact(reader, select(Object.keys(row)))).toEqual([{ rows: [row] }]);
  },
);
