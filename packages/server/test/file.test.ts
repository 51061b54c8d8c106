/** A server that starts from a file, or stores its transactions in one. */
import { appendFileSync, readFileSync, statSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { createCluster } from "@ovnha/dbfile";
import { openDatabase } from "@ovnha/client";
import { ovsVersion } from "@ovnha/testkit/environment";
import { temporaryFolder } from "@ovnha/testkit/processes";
import { dumpRows } from "@ovnha/testkit/raw-client";
import { startStandalone } from "@ovnha/testkit/server";
import { expect, onTestFinished, test, vi } from "vitest";
import { fileDisk } from "../src/cluster/edge/member-file.ts";
import { COMPACT_BYTES } from "../src/file/edge/standalone-file.ts";
import { startCluster, startMember, startServer, type StartServerOptions } from "../src/index.ts";
import { LAB, OLDER_LAB, switchNames } from "./support/lab.ts";

/** Returns the path of a file with two switches, and the rows as the server had them. */
async function writtenFile() {
  const file = join(temporaryFolder(), "lab.db");
  await using server = await startServer({ schema: LAB, rows: { Switch: [{ name: "sw0" }] }, file });
  await using db = await openDatabase(LAB, { remote: server.remote });
  await db.transact((tx) => {
    const ports = new Set([tx.insert("Port", { name: "p0", tag: 5 }), tx.insert("Port", { name: "p1" })]);
    tx.insert("Switch", { name: "sw1", ports, ids: new Map([["a", "1"]]) });
  });
  await db.transact((tx) => tx.where("Switch", { name: "sw1" }).update({ ids: new Map([["b", "2"]]) }));
  await db.transact((tx) => tx.where("Port", { name: "p0" }).update({ tag: undefined }));
  return { file, rows: await rowsAt(server.remote) };
}

async function rowsAt(remote: string) {
  const tables = await dumpRows(remote, "Lab");
  for (const rows of tables.values()) for (const row of rows.values()) row["_version"] = null;
  return tables;
}

async function namesAfter(options: StartServerOptions): Promise<unknown[]> {
  await using server = await startServer(options);
  return await switchNames({ remote: server.remote });
}

/** Returns the codes of the warnings from now on. */
function warnings(): () => unknown[] {
  const spy = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  return () => spy.mock.calls.map(([, options]) => (options as { code?: string }).code);
}

test("a cut backup is refused as a source, and keeps its bytes when it is only read", async () => {
  const [file, warned] = [join(temporaryFolder(), "lab.db"), warnings()];
  await namesAfter({ schema: LAB, rows: { Switch: [{ name: "sw0" }] }, file });
  const size = statSync(file).size - 5;
  truncateSync(file, size);
  await expect(startServer({ from: file })).rejects.toMatchObject({ code: "DAMAGED" });
  expect(await namesAfter({ file })).toEqual([]);
  expect([statSync(file).size, warned()]).toEqual([size, ["OVNHA_TORN_TAIL"]]);
});

test("a source that ends within a later record is copied with a warning", async () => {
  const [{ file }, warned] = [await writtenFile(), warnings()];
  truncateSync(file, statSync(file).size - 5);
  expect([await namesAfter({ from: file }), warned()]).toEqual([["sw0", "sw1"], ["OVNHA_TORN_TAIL"]]);
});

test("a member's file keeps an incomplete record until the first write, and a compaction follows no link", async () => {
  const [{ file: source }, warned] = [await writtenFile(), warnings()];
  const file = `${source}.member`;
  await createCluster({ path: file, source, localAddress: "unix:raft" });
  appendFileSync(file, "OVSDB CLUSTER 900");
  const [torn, other] = [readFileSync(file, "utf8"), readFileSync(source, "utf8")];
  (await fileDisk(file).open())[Symbol.dispose]();
  expect([readFileSync(file, "utf8"), warned()]).toEqual([torn, ["OVNHA_TORN_TAIL"]]);
  await (await startMember({ file })).kill();
  const disk = fileDisk(file);
  expect(disk.read().records).not.toEqual([]);
  symlinkSync(source, `${file}.tmp`);
  await disk.store(disk.read());
  expect(readFileSync(source, "utf8")).toBe(other);
});

test("a server continues its file, also after a crash in the middle of a record", async () => {
  const { file, rows } = await writtenFile();
  const warned = warnings();
  appendFileSync(file, `OVSDB JSON 900 ${"0".repeat(40)}\n{"Switch":${" ".repeat(500)}`);
  {
    await using server = await startServer({ file, schema: LAB, rows: { Switch: [{ name: "not used" }] } });
    expect(await rowsAt(server.remote)).toEqual(rows);
    await expect(startServer({ file })).rejects.toMatchObject({ code: "LOCKED" });
    await using db = await openDatabase(LAB, { remote: server.remote });
    await db.transact((tx) => tx.insert("Switch", { name: "sw2" }));
  }
  expect(await namesAfter({ file })).toEqual(["sw0", "sw1", "sw2"]);
  expect(warned()).toHaveLength(1);
});

test("a file that has lost a record is refused and stays as it is", async () => {
  const { file } = await writtenFile();
  const damaged = readFileSync(file, "utf8").replace("sw1", "sw9");
  writeFileSync(file, damaged);
  await expect(startServer({ file })).rejects.toMatchObject({ code: "DAMAGED" });
  expect(readFileSync(file, "utf8")).toBe(damaged);
});

test("the rows of a compressed backup and of a member's file are copied", async () => {
  const { file, rows } = await writtenFile();
  writeFileSync(`${file}.gz`, gzipSync(readFileSync(file)));
  await createCluster({ path: `${file}.member`, source: file, localAddress: "tcp:127.0.0.1:6643" });
  for (const from of [file, `${file}.gz`, `${file}.member`]) {
    await using server = await startServer({ from });
    expect(await rowsAt(server.remote)).toEqual(rows);
  }
  await using cluster = await startCluster({ from: file, schema: OLDER_LAB, rows: { Switch: [{ name: "sw2" }] } });
  expect(await switchNames({ remote: cluster.remote })).toEqual(["sw0", "sw1", "sw2"]);
  await expect(startServer({ file: `${file}.member` })).rejects.toMatchObject({ code: "WRONG_FORMAT" });
  await expect(startServer({ file: `${file}.gz` })).rejects.toThrow(/reads only plain files/);
  writeFileSync(`${file}.gz`, readFileSync(`${file}.gz`).subarray(0, 100));
  await expect(startServer({ from: `${file}.gz` })).rejects.toThrow(/cannot be unpacked/);
});

test("a file that has grown is compacted, and a conversion is stored", async () => {
  const { file } = await writtenFile();
  {
    await using server = await startServer({ file });
    await using db = await openDatabase(LAB, { remote: server.remote });
    for (const text of ["x".repeat(COMPACT_BYTES), "small", "last"])
      await db.transact((tx) => tx.where("Switch", { name: "sw0" }).update({ ids: new Map([["a", text]]) }));
    expect(statSync(file).size).toBeLessThan(10_000);
    await using copy = await startServer({ from: file });
    expect(await rowsAt(copy.remote)).toEqual(await rowsAt(server.remote));
    server.convert(OLDER_LAB);
  }
  await using again = await startServer({ file });
  expect([...(await rowsAt(again.remote))].map(([table, rows]) => [table, rows.size])).toEqual([["Switch", 2]]);
});

test.skipIf(ovsVersion() === undefined)("ovsdb-server opens the file and continues it", async () => {
  const { file, rows } = await writtenFile();
  {
    await using real = await startStandalone({ databaseFiles: [file], listen: "unix" });
    expect(await rowsAt(real.remote)).toEqual(rows);
    await expect(startServer({ file })).rejects.toMatchObject({ code: "LOCKED" });
    await using db = await openDatabase(LAB, { remote: real.remote });
    await db.transact((tx) => tx.insert("Switch", { name: "sw2" }));
  }
  expect(await namesAfter({ file })).toEqual(["sw0", "sw1", "sw2"]);
});
