/** Free space on a real ext4 with blocks reserved for root. Needs permission to mount a loop device. */
import { execFileSync, spawnSync } from "node:child_process";
import { chownSync, mkdirSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { observe } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { diskOf } from "@ovnha/cluster/internal/core";
import { createStandalone } from "@ovnha/dbfile";
import { localRunner } from "@ovnha/runner";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { remoteInspector } from "../../src/directories/edge/inspector.ts";
import { Host } from "../../src/host/edge/host.ts";
import { checkDirectories } from "../../src/index.ts";

const SCHEMA = { name: "OVN_Northbound", tables: { T: { columns: { n: { type: "integer" } } } } };
const MEBI = 2 ** 20;
const MAKE_DISK = 'truncate -s 32M "$0.img" && mkfs.ext4 -q -m 25 "$0.img" && mount -o loop "$0.img" "$0"';
const FILL =
  'for size in 1M 1k 1k; do dd if=/dev/zero of="$0" bs=$size oflag=append conv=notrunc,fsync; sync -f "$0"; done';

test("the guard, observations and plans count the space of the server's user", async ({ skip, onTestFinished }) => {
  const root = temporaryFolder();
  const disk = join(root, "disk");
  mkdirSync(disk);
  const isMounted = spawnSync("sh", ["-c", MAKE_DISK, disk]).status === 0;
  onTestFinished(() => {
    if (isMounted) execFileSync("umount", ["--lazy", disk]);
    removeFolder(root);
  });
  if (!isMounted) skip("no loop device can be mounted");
  const file = join(disk, "ovnnb_db.db");
  await createStandalone({ path: file, schema: SCHEMA });
  const nb = { file, remote: `unix:${root}/none.sock`, control: `${root}/none.ctl` };
  const site = parseSite(JSON.stringify({ members: [{ name: "a", nb, sb: false }] }), "site.yaml");
  const expectSpace = async (uid: number, hasSpace: boolean): Promise<void> => {
    const { databases } = await observe(site, { extras: ["disk"] });
    const counts = [
      diskOf(databases[0]!.members[0]!)?.freeBytes,
      (await remoteInspector(localRunner(), []).free(disk, uid)).bytes,
      await new Host("a", localRunner()).freeBytes(disk),
    ];
    for (const bytes of counts) {
      if (hasSpace) expect(bytes).toBeGreaterThan(4 * MEBI);
      else expect(bytes).toBe(0);
    }
    expect((await checkDirectories({ site })).fit).toBe(hasSpace);
  };

  const { bavail, bsize } = statfsSync(disk);
  execFileSync("fallocate", ["--length", `${bavail * bsize + MEBI}`, join(disk, "filler")]);
  expect(statfsSync(disk).bavail).toBe(0);
  await expectSpace(0, true);

  for (const path of [disk, file]) chownSync(path, 65534, 65534);
  await expectSpace(65534, false);

  chownSync(disk, 0, 0);
  rmSync(file);
  await expectSpace(0, true);

  // ext4 still reports free blocks when not even root can write.
  spawnSync("sh", ["-c", FILL, join(disk, "filler")]);
  expect(statfsSync(disk).bfree).toBeGreaterThan(0);
  await expectSpace(0, false);
});
