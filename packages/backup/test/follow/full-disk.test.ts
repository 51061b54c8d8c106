/** A full disk stops a continuous backup with a clear error, damages nothing, and is survived. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ovsdbTransact, realOvs, startCluster, temporaryFolder } from "@ovnha/testkit";
import { fillLab } from "@ovnha/testkit/lab-database";
import { expect, type TestContext, test } from "vitest";
import { RecordLog } from "../../src/follow/edge/record-log.ts";
import { expectCurrent, rowsOfFile, rowsOfServer, SCHEMA, startFollowing } from "./running.ts";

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
