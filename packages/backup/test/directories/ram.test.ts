import { chmodSync, existsSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { localRunner } from "@ovnha/runner";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { remoteInspector } from "../../src/directories/edge/inspector.ts";
import { findRamFileSystem, inspectRam } from "../../src/directories/edge/ram.ts";
import { describeRamMount, parseMounts } from "../../src/directories/mounts.ts";

const HOST = `1 0 7:0 / / ro - ext2 /dev/loop0 ro
2 1 0:21 / /run rw - tmpfs tmpfs rw
3 2 0:22 / /run/overlay rw - tmpfs tmpfs rw
4 1 0:23 / /var rw - overlay overlay rw,lowerdir=/var,upperdir=/run/overlay/var/upper,workdir=/run/overlay/var/work
5 4 8:5 /.state/var-log.bind /var/log rw - ext4 /dev/sda5 rw
6 2 8:6 / /run/disk rw - ext4 /dev/sda6 rw
7 1 0:24 / /srv rw - overlay overlay rw,lowerdir=/srv,upperdir=/run/disk/upper,workdir=/run/disk/work`;

const POD = `1 0 0:90 / / ro - overlay overlay rw,lowerdir=/a,upperdir=/var/lib/containerd/9/fs,workdir=/b
2 1 0:23 /backups/ovnha /backups rw - overlay overlay rw,lowerdir=/var,upperdir=/run/overlay/var/upper,workdir=/c
3 1 0:24 /ovnha /state rw - overlay overlay rw,lowerdir=/opt,upperdir=/run/elemental/persistent/upper,workdir=/d`;

test.each([
  ["host", "/run/backups", true],
  ["host", "/var/backups/ovnha", true],
  ["host", "/var/log/ovnha", false],
  ["host", "/srv/backups", false],
  ["pod", "/backups", true],
  ["pod", "/state", false],
  ["pod", "/home", false],
])("seen from a %s, %s is in RAM: %s", (place, path, isInRam) => {
  expect(describeRamMount(path, parseMounts(place === "host" ? HOST : POD)) !== undefined).toBe(isInRam);
});

function directoryIn(parent: string): string {
  const directory = mkdtempSync(join(parent, "ovnha-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

describe.skipIf(!existsSync("/dev/shm"))("a real tmpfs", () => {
  test("is found behind a link, before the directory exists, and through a runner", async () => {
    const link = join(directoryIn(tmpdir()), "link");
    symlinkSync("/dev/shm", link);
    const path = join(link, "not/created");
    expect(await findRamFileSystem(path)).toMatch(/^tmpfs/);
    expect(await inspectRam(remoteInspector(localRunner(), []), path)).toMatch(/^tmpfs/);
  });

  test("is not reported for a private temporary directory", async () => {
    vi.stubEnv("TMPDIR", "/dev/shm");
    onTestFinished(() => void vi.unstubAllEnvs());
    const directory = directoryIn("/dev/shm");
    expect(await findRamFileSystem(join(directory, "backups"))).toBeUndefined();
    chmodSync(directory, 0o750);
    expect(await findRamFileSystem(join(directory, "backups"))).toMatch(/^tmpfs/);
  });
});
