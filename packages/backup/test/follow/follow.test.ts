/** When a continuous backup resumes, when it starts a new file, and which cluster it follows. */
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type OvsdbCluster,
  ovsdbTransact,
  rawCall,
  realOvs,
  runCommand,
  startCluster,
  startProxy,
  startStandalone,
  waitFor,
} from "@ovnha/testkit";
import { fillLab } from "@ovnha/testkit/lab-database";
import { describe, expect, test } from "vitest";
import { GAP_MS } from "../../src/follow/edge/stream-file.ts";
import { followBackup, takeBackup, verifyBackup } from "../../src/index.ts";
import { covers } from "../../src/catalogue/coverage.ts";
import { listStreams } from "../../src/catalogue/edge/streams.ts";
import { expectCurrent, rowsOfFile, rowsOfServer, SCHEMA, skipTime, startFollowing } from "./running.ts";

const HAS_FLOCK = process.platform === "linux";

async function fill(cluster: OvsdbCluster) {
  const { remote } = cluster.member(await cluster.waitForLeader());
  await fillLab(remote);
  await ovsdbTransact(remote, "Lab", [{ op: "insert", table: "Lab_Global", row: {} }]);
  return cluster;
}

const startFilled = async (members: number) => fill(await startCluster({ schema: SCHEMA, members }));

async function write(cluster: OvsdbCluster, count = 1, note = "") {
  const { remote } = cluster.member(await cluster.waitForLeader());
  for (let done = 0; done < count; done++)
    await rawCall(remote, "transact", ["Lab", { op: "insert", table: "Empty", row: { note } }]);
}

/** Replaces a one-member cluster with a new one, which a controller fills beyond the old log index. */
async function wipeAndRefill(cluster: OvsdbCluster) {
  await cluster.member(0).kill();
  rmSync(cluster.file(0));
  const schema = join(cluster.dir, "new.ovsschema");
  writeFileSync(schema, JSON.stringify(SCHEMA));
  await cluster.bootstrap(schema);
  await write(await fill(cluster), 20);
}

describe.skipIf(realOvs() === "skip")("a continuous backup", () => {
  test.each(["kill", "pause"] as const)("continues its file after a %s of the leader", async (fault) => {
    await using cluster = await startFilled(3);
    await using backup = startFollowing(cluster.remote);
    await expectCurrent(cluster, backup.into);
    const leader = await cluster.waitForLeader();
    await waitFor(() => backup.events.some(({ type }) => type === "resumed"), { what: "the move to the leader" });
    await cluster.member(leader)[fault]();
    await write(cluster);
    await expectCurrent(cluster, backup.into);
    expect(backup.reasons()).toEqual(["start"]);
  });

  test("moves between members that send a converted schema in different forms", async () => {
    await using cluster = await startFilled(3);
    const leader = cluster.member(await cluster.waitForLeader());
    // With many columns, some share a hash bucket, and their order depends on how the server has read them.
    const columns = Object.fromEntries(Array.from({ length: 60 }, (_none, n) => [`c${n}`, { type: "integer" }]));
    const schema = join(cluster.dir, "later.ovsschema");
    writeFileSync(
      schema,
      JSON.stringify({ ...SCHEMA, version: "1.3.0", tables: { ...SCHEMA.tables, Later: { columns } } }),
    );
    await runCommand("ovsdb-client", ["convert", leader.remote, schema]);
    await write(cluster);
    await using backup = startFollowing(cluster.remote);
    await waitFor(() => backup.events.some(({ type }) => type === "resumed"), { what: "the move to the leader" });
    await leader.kill();
    await write(cluster);
    await expectCurrent(cluster, backup.into);
    expect(backup.reasons()).toEqual(["start"]);
  });

  test.runIf(HAS_FLOCK)("waits as a standby, and takes over without lowering the stored limit", async () => {
    await using cluster = await startFilled(1);
    await using service = startFollowing(cluster.remote, { keepBytes: 20e9 });
    const { into } = service;
    await expectCurrent(cluster, into);
    await using standby = startFollowing(cluster.remote, { into, keepBytes: 0 });
    await standby.problem("BUSY");
    expect(standby.reasons()).toEqual([]);
    await service.stop();
    await write(cluster);
    await expectCurrent(cluster, into);
    await standby.stop();
    expect(JSON.parse(readFileSync(join(into, "continuous", ".Lab.retention.json"), "utf8")).bytesMax).toBe(20e9);
  });

  test.runIf(HAS_FLOCK)("takes over from a process that never finds the cluster", async () => {
    await using cluster = await startFilled(1);
    await using misconfigured = startFollowing(`unix:${cluster.dir}/missing.sock`);
    await misconfigured.problem("NO_SOURCE");
    await using service = startFollowing(cluster.remote, { into: misconfigured.into });
    await service.problem("BUSY");
    skipTime(60_000);
    await expectCurrent(cluster, service.into);
  });

  test("records a gap when the server no longer knows its last transaction", async () => {
    await using cluster = await startFilled(1);
    await using proxy = await startProxy(cluster.remote);
    await using backup = startFollowing(proxy.remote);
    await expectCurrent(cluster, backup.into);
    await proxy.refuse();
    await backup.problem("NO_SOURCE");
    const missedMs = Date.now();
    await write(cluster, 120);
    await proxy.accept();
    const { state } = await expectCurrent(cluster, backup.into);
    await backup.stop();
    expect(backup.reasons()).toEqual(["start", "cannot-resume"]);
    expect(state.gaps.some(({ fromMs, toMs }) => fromMs < missedMs && missedMs < toMs)).toBe(true);
    expect((await listStreams(backup.into)).filter((each) => covers(each, missedMs))).toEqual([]);
  });

  test("starts a new file after a schema change, a rebuild, and a move of its directory", async () => {
    await using cluster = await startFilled(1);
    await using backup = startFollowing(cluster.remote);
    await expectCurrent(cluster, backup.into);
    const tables = { ...SCHEMA.tables, Later: { isRoot: true, columns: { n: { type: "integer" } } } };
    const schema = join(cluster.dir, "later.ovsschema");
    writeFileSync(schema, JSON.stringify({ ...SCHEMA, version: "1.3.0", tables }));
    await runCommand("ovsdb-client", ["convert", cluster.remote, schema]);
    await write(cluster);
    await expectCurrent(cluster, backup.into);
    await cluster.member(0).appctl("ovsdb-server/compact");
    await cluster.rebuildFromBackup();
    await write(cluster);
    await expectCurrent(cluster, backup.into);
    await waitFor(() => backup.reasons().length === 3, { what: "the third file" });
    renameSync(join(backup.into, "continuous"), join(backup.into, "moved"));
    await expectCurrent(cluster, backup.into);
    await backup.stop();
    expect(backup.reasons()).toEqual(["start", "schema", "new-cluster", "file-failed"]);
  });

  test("rolls over when the log outgrows the snapshot, and deletes the oldest files", async () => {
    await using cluster = await startFilled(1);
    await using backup = startFollowing(cluster.remote, { logBytesMin: 0, keepBytes: 0 });
    for (const files of [2, 3]) {
      await expectCurrent(cluster, backup.into);
      // While two files overlap, either can have the most recent data. The new one has the larger snapshot.
      const snapshotSizes = (await listStreams(backup.into)).map(({ state }) => state.snapshotBytes);
      await write(cluster, 1, "x".repeat(Math.max(...snapshotSizes)));
      await waitFor(() => backup.reasons().length === files, { what: "the next file" });
    }
    await expectCurrent(cluster, backup.into);
    await backup.stop();
    expect(backup.reasons()).toEqual(["start", "log-size", "log-size"]);
    expect(await listStreams(backup.into)).toHaveLength(2);
  });

  test("never follows a bootstrapped cluster, also after a restart, until its ID is given", async () => {
    await using cluster = await startFilled(1);
    await using backup = startFollowing(cluster.remote);
    const { into } = backup;
    const { path } = await expectCurrent(cluster, into);
    const rows = await rowsOfServer(cluster.remote);
    await wipeAndRefill(cluster);
    await backup.problem("REFUSED");
    await backup.stop();
    await using restarted = startFollowing(cluster.remote, { into });
    await restarted.problem("REFUSED");
    await restarted.stop();
    expect(await listStreams(into)).toMatchObject([{ path }]);
    expect(await rowsOfFile(path)).toEqual(rows);

    await using _pinned = startFollowing(`${cluster.remote},cid:${await cluster.cid()}`, { into });
    await expectCurrent(cluster, into);
  });

  test("takes the site's cluster from a verified backup, and accepts what the site's records confirm", async () => {
    await using cluster = await startFilled(1);
    const into = join(cluster.dir, "backups");
    const databases = [{ database: "Lab", remote: cluster.remote }];
    for (const { path } of (await takeBackup({ databases, into, createFolder: true })).backups)
      await verifyBackup(path, { record: true });
    await wipeAndRefill(cluster);
    let isConfirmed: boolean | undefined;
    await using backup = startFollowing(cluster.remote, { into, isSiteCluster: async () => isConfirmed });
    await backup.problem("REFUSED");
    expect(await listStreams(into)).toEqual([]);
    isConfirmed = true;
    await expectCurrent(cluster, into);
  });

  test("records a gap inside a file that it resumes late", async () => {
    await using cluster = await startFilled(1);
    await using proxy = await startProxy(cluster.remote);
    await using backup = startFollowing(proxy.remote);
    const { path } = await expectCurrent(cluster, backup.into);
    // The connection stays open, as it does to a host that has lost power.
    proxy.stall();
    await write(cluster);
    const missedMs = Date.now();
    await backup.problem("NO_SOURCE");
    proxy.heal();
    const later = async () => (await listStreams(backup.into)).find(({ state }) => state.currentMs > missedMs);
    const stream = await waitFor(later, { what: "the backup to catch up" });
    expect([stream.path, covers(stream, missedMs)]).toEqual([path, false]);
  });

  test("records a gap without changes if a restore and its undo could have happened unseen", async () => {
    await using cluster = await startFilled(1);
    await using proxy = await startProxy(cluster.remote);
    await using backup = startFollowing(proxy.remote);
    await expectCurrent(cluster, backup.into);
    await proxy.refuse();
    const cutMs = Date.now();
    await waitFor(() => Date.now() > cutMs + GAP_MS, { what: "the outage to be long enough" });
    await proxy.accept();
    await waitFor(() => backup.events.some(({ type }) => type === "gap"), { what: "a gap" });
    expect(backup.reasons()).toEqual(["start"]);
  });

  test("moves to a rebuilt cluster although its old connection is still open", async () => {
    await using old = await startFilled(1);
    await using first = startFollowing(old.remote);
    const { path } = await expectCurrent(old, first.into);
    await first.stop();
    await using rebuilt = await startCluster({ schema: SCHEMA, members: 1, fromStandalone: path });
    await using proxy = await startProxy(rebuilt.remote);
    await proxy.refuse();
    await using oldProxy = await startProxy(old.remote);
    await using backup = startFollowing(`${oldProxy.remote},${proxy.remote}`);
    await expectCurrent(old, backup.into);
    oldProxy.stall();
    await proxy.accept();
    await write(rebuilt);
    await expectCurrent(rebuilt, backup.into);
    await backup.stop();
    expect(backup.reasons()).toEqual(["start", "new-cluster"]);
  });

  test("reports several standalone servers, of which any may be the active one", async () => {
    await using server = await startStandalone({ schemas: [SCHEMA] });
    await using other = await startStandalone({ schemas: [SCHEMA] });
    await using backup = startFollowing(`${server.remote},${other.remote}`);
    await backup.problem("UNSUPPORTED");
    expect(await listStreams(backup.into)).toEqual([]);
  });
});

test.each([
  [{ into: "/nonexistent/backups" }, "NOT_FOUND"],
  [{ keepBytes: Number.NaN }, "ARGUMENT"],
  [{ databases: [] }, "ARGUMENT"],
])("%o is refused before anything starts", async (options, code) => {
  const databases = [{ database: "Lab", remote: "unix:/nonexistent/db.sock" }];
  await expect(followBackup({ databases, ...options })).rejects.toMatchObject({ code });
});
