/** A full disk stops a continuous backup with a clear error, damages nothing, and is survived. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ovsdbTransact, realOvs, startCluster, temporaryFolder, waitFor } from "@ovnha/testkit";
import { fillLab } from "@ovnha/testkit/lab-database";
import { expect, onTestFinished, type TestContext, test, vi } from "vitest";
import { History } from "../../src/follow/edge/history.ts";
import { RecordLog } from "../../src/follow/edge/record-log.ts";
import { freeBytesIn } from "../../src/follow/edge/space.ts";
import { expectCurrent, rowsOfFile, rowsOfServer, SCHEMA, skipTime, startFollowing } from "./running.ts";

function mountDisk(mebibytes: number, skip: TestContext["skip"]) {
  const path = temporaryFolder();
  if (spawnSync("mount", ["-t", "tmpfs", "-o", `size=${mebibytes}m`, "none", path]).status !== 0) skip("cannot mount");
  const filler = join(path, "filler");
  return {
    path,
    fill: () => expect(() => writeFileSync(filler, Buffer.alloc(mebibytes * 2 ** 20))).toThrow(/ENOSPC/),
    free: () => rmSync(filler),
    [Symbol.dispose]: () => void spawnSync("umount", ["--lazy", path]),
  };
}

test("a record that does not fit is taken back, and written once there is space", ({ skip }) => {
  using disk = mountDisk(1, skip);
  const path = join(disk.path, "log");
  using log = new RecordLog(path, "wx+");
  log.append({ _comment: "first" });
  log.flush();
  const before = readFileSync(path, "utf8");
  disk.fill();
  log.append({ _comment: "x".repeat(200_000) });
  expect(() => log.flush()).toThrow(/ENOSPC/);
  expect(readFileSync(path, "utf8")).toBe(before);
  disk.free();
  log.flush();
  expect(readFileSync(path, "utf8")).toMatch(/^OVSDB JSON .*\n.*first.*\nOVSDB JSON .*\n\{"_comment":"x{200000}"\}\n$/);
});

test("the default size limit leaves room on a disk that is mostly in use", async ({ skip }) => {
  using disk = mountDisk(10, skip);
  const { path } = disk;
  writeFileSync(join(path, "other"), Buffer.alloc(9 * 2 ** 20));
  const history = new History({ backups: path, directory: path, database: "Lab", retention: {}, emit: () => {} });
  await history.identify({ clusterId: "a" });
  await history.prune("current.db");
  expect(JSON.parse(readFileSync(join(path, ".Lab.retention.json"), "utf8"))).toMatchObject({ bytesMax: 2 ** 18 });
});

test.skipIf(realOvs() === "skip")("the synced rows still open, and the backup catches up later", async ({ skip }) => {
  using disk = mountDisk(48, skip);
  await using cluster = await startCluster({ schema: SCHEMA, members: 1 });
  await fillLab(cluster.remote);
  await using backup = startFollowing(cluster.remote, { into: disk.path });
  const { path } = await expectCurrent(cluster, disk.path);
  const synced = await rowsOfServer(cluster.remote);
  disk.fill();
  await ovsdbTransact(cluster.remote, "Lab", [{ op: "insert", table: "Empty", row: { note: "x".repeat(100_000) } }]);
  await backup.problem("IO");
  expect(await rowsOfFile(path)).toEqual(synced);
  disk.free();
  await expectCurrent(cluster, disk.path);
});

test.skipIf(realOvs() === "skip")("a start on a disk that stays full deletes just enough", async ({ skip }) => {
  using disk = mountDisk(48, skip);
  await using cluster = await startCluster({ schema: SCHEMA, members: 1 });
  await ovsdbTransact(cluster.remote, "Lab", [{ op: "insert", table: "Empty", row: { note: "x".repeat(100_000) } }]);
  for (let files = 0; files < 4; files++) {
    await using earlier = startFollowing(cluster.remote, { into: disk.path });
    await waitFor(() => earlier.reasons().length > 0, { what: "a file" });
  }
  // A new file needs 32 MiB and about 390 kB, so deleting one file is not enough.
  writeFileSync(join(disk.path, "other"), Buffer.alloc((await freeBytesIn(disk.path)) - 2 ** 25 - 230_000));
  const relieve = vi.spyOn(History.prototype, "relieveShortage");
  onTestFinished(() => relieve.mockRestore());
  await using backup = startFollowing(cluster.remote, { into: disk.path });
  const removals = () => backup.events.flatMap((event) => (event.type === "removed" ? event.reason : []));
  await waitFor(() => relieve.mock.calls.some(([missingBytes]) => missingBytes > 0), { what: "the shortage" });
  expect(removals()).toEqual([]);
  skipTime(5 * 60_000);
  await waitFor(() => backup.reasons().length > 0, { what: "a new file" });
  expect(removals()).toEqual(["disk-full", "disk-full"]);
});
