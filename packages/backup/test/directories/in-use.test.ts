/** The directory check that `ovnha doctor` makes on a running member. */
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DirectoryRule } from "@ovnha/cluster/internal/core";
import { localRunner, type Runner } from "@ovnha/runner";
import { expect, onTestFinished, test } from "vitest";
import { checkDirectoriesInUse, type DirectoryInUse } from "../../src/directories/edge/in-use.ts";

const ruleFor = (path: string, more: Partial<DirectoryRule> = {}): DirectoryRule => ({
  path,
  holds: "tls",
  persistent: false,
  required: false,
  forbiddenMode: 0o022,
  freeBytesMin: 0,
  ...more,
});

test("one command checks all directories, and writes nothing", async () => {
  const top = mkdtempSync(join(tmpdir(), "in use-"));
  onTestFinished(() => rmSync(top, { recursive: true }));
  for (const name of ["open", "empty", "cni"]) mkdirSync(join(top, name), { mode: 0o755 });
  chmodSync(join(top, "open"), 0o777);
  writeFileSync(join(top, "cni", "01.conflist"), "");
  const expected = { anyOf: ["01.conflist"], why: "" };
  const rules = [
    ruleFor(join(top, "open")),
    ruleFor(join(top, "absent")),
    ruleFor(join(top, "absent"), { expected }),
    ruleFor(join(top, "empty"), { expected }),
    ruleFor(join(top, "cni"), { expected }),
  ];
  const checked = await checkDirectoriesInUse(
    localRunner(),
    rules.map((rule) => ({ rule })),
  );
  expect(checked.map(({ findings }) => findings.map(({ code }) => code))).toEqual([
    ["MODE"],
    [],
    ["MISSING"],
    ["EXPECTED_FILE"],
    [],
  ]);
  expect(readdirSync(top, { recursive: true })).toHaveLength(4);
});

/** Checks /db, which belongs to the user ovn, on a host with this mount. */
async function checkedWith(directory: DirectoryInUse, mount: string, fileUid = 999) {
  const stdout = `/db\n999 999 750 ovn ovn\n${fileUid} 0 640 x x\n0:0:0:0:0 5 9\n\x001 0 8:1 / /db ${mount}\n`;
  const runner = { name: "m1", run: async () => ({ exitCode: 0, stdout, stderr: "" }) } as unknown as Runner;
  const [{ findings, isFileSystemReadOnly } = expect.unreachable()] = await checkDirectoriesInUse(runner, [directory]);
  return { codes: findings.map(({ code }) => code), isFileSystemReadOnly };
}

const DISK = "rw - ext4 /dev/sda1 rw";

test("the directory of a server that runs as its own user must not be given to root", async () => {
  const directory = { rule: ruleFor("/db", { owner: { user: "root", group: "root" } }), file: "/db/nb.db" };
  expect((await checkedWith(directory, DISK)).codes).toEqual([]);
  expect((await checkedWith(directory, DISK, 0)).codes).toEqual(["OWNER"]);
});

test.each([
  ["ro - ext4 /dev/sda1 rw", false],
  ["rw - ext4 /dev/sda1 ro,errors=remount-ro", true],
])("the mount %s tells a sandbox from a failed disk", async (mount, isFileSystemReadOnly) => {
  const directory = { rule: ruleFor("/db"), file: "/db/nb.db" };
  expect(await checkedWith(directory, mount)).toEqual({ codes: ["READ_ONLY"], isFileSystemReadOnly });
});

test.each([
  ["rw - overlay overlay rw,upperdir=/var/lib/upper", []],
  ["rw - tmpfs tmpfs rw", ["VOLATILE"]],
])("keys on the mount %s have the findings %j", async (mount, codes) => {
  expect((await checkedWith({ rule: ruleFor("/db", { persistent: true }) }, mount)).codes).toEqual(codes);
});
