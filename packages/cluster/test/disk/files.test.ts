/** What "disk" reports about files, on this machine and through a runner. No server is needed. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect, type Inspection } from "@ovnha/dbfile";
import { inspectAppended } from "@ovnha/dbfile/internal";
import { formatRecord } from "@ovnha/dbfile/core";
import { localRunner, RunnerError } from "@ovnha/runner";
import { addressOf, CLUSTER_ID, idOf } from "@ovnha/testkit/sample-cluster";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { readHostReport } from "../../src/observe/disk/host-report.ts";
import { observe } from "../../src/index.ts";

const folder = mkdtempSync(join(tmpdir(), "ovnha-disk-"));
afterAll(() => rmSync(folder, { recursive: true }));

const record = (json: object): Uint8Array =>
  formatRecord("CLUSTER", JSON.stringify(json), (bytes) => createHash("sha1").update(bytes).digest("hex"));
const entry = (index: number): Uint8Array => record({ term: 2, index, eid: idOf(index), data: [null, {}] });
const HEADER = record({
  name: "Test",
  server_id: idOf(1),
  cluster_id: CLUSTER_ID,
  local_address: addressOf(1),
  prev_term: 1,
  prev_index: 1,
  prev_eid: idOf(9),
  prev_servers: { [idOf(1)]: addressOf(1), [idOf(2)]: addressOf(2) },
  prev_data: [{ name: "Test", tables: {} }, {}],
});
const WHOLE = Buffer.concat([HEADER, entry(2), record({ commit_index: 2 }), entry(3), entry(4)]);
const IDENTITY = { serverId: idOf(1), clusterId: CLUSTER_ID, address: addressOf(1) };

let files = 0;
function put(bytes?: Uint8Array | string): string {
  const path = join(folder, `it's $file * ${++files}`);
  if (bytes !== undefined) writeFileSync(path, bytes);
  return path;
}
const flipped = (text: string): string => put(WHOLE.toString().replace(text, text.toUpperCase()));

describe.skipIf(process.platform !== "linux").each(["local", "ssh"])("a disk, through the runner %s", (name) => {
  const ask = async (file: string, fileBytesMax?: number, { run } = localRunner()) => {
    const member = { name: "a", nb: { control: join(folder, "ctl"), file }, host: { runner: { name, run } } };
    return (await observe({ members: [member], extras: ["disk"], fileBytesMax })).databases[0]?.members[0]?.disk;
  };
  const fileOf = async (path: string, fileBytesMax?: number) => {
    const disk = await ask(path, fileBytesMax);
    if (disk?.ok !== true) throw new Error(disk?.error.message);
    return disk.value.file;
  };

  it("has identity and log, and follows changes", async () => {
    const path = put(WHOLE);
    expect(await fileOf(path, 10)).toEqual({ path, sizeBytes: WHOLE.length, modifiedMs: expect.any(Number) });
    expect(await fileOf(path)).toMatchObject({ ...IDENTITY, lastTerm: 2, lastIndex: 4, commitIndex: 2 });
    appendFileSync(path, entry(5).subarray(0, -3));
    expect(await fileOf(path)).toMatchObject({ lastIndex: 4, isTorn: true });
  });

  it("keeps the identity of a damaged file, and does not call it torn", async () => {
    const middle = await fileOf(flipped("commit_index"));
    expect(middle).toMatchObject({ ...IDENTITY, lastIndex: 2, damage: expect.stringContaining("SHA-1") });
    const first = await fileOf(flipped("tables"));
    expect(first).toMatchObject({ ...IDENTITY, damage: expect.stringContaining("first record") });
    const gap = await fileOf(put(Buffer.concat([WHOLE, entry(6), entry(7).subarray(0, -3)])));
    const others = await Promise.all(["", "secret", HEADER.subarray(0, -3)].map((bytes) => fileOf(put(bytes))));
    for (const file of [middle, first, gap, ...others]) {
      expect(file?.damage).not.toContain("secret");
      expect(file?.isTorn).toBeUndefined();
    }
  });

  it("reads a file that is too large for memory", async () => {
    const path = put(WHOLE);
    truncateSync(path, 33 << 20);
    expect(await fileOf(path)).toMatchObject({ lastIndex: 4, isTorn: true });
  });

  it("has no file only if none exists", async () => {
    expect(await fileOf(put())).toBeUndefined();
    expect(await fileOf(join(put(), "no", "folder"))).toBeUndefined();
    const [pipe, device, dangling, loop] = [put(), put(), put(), put()];
    execFileSync("mkfifo", [pipe]);
    symlinkSync("/dev/zero", device);
    symlinkSync(put(), dangling);
    symlinkSync(loop, loop);
    for (const path of [pipe, device, dangling, join(dangling, "db"), loop, folder])
      expect(await ask(path), path).toMatchObject({ ok: false });
    const run = (): Promise<never> => Promise.reject(new RunnerError("UNREACHABLE", "no route"));
    expect(await ask(put(), undefined, { name, run })).toMatchObject({ ok: false, error: { code: "UNREACHABLE" } });
  });
});

it("a file that is read piece by piece gives what the whole file gives", async () => {
  const path = put();
  const ends = fc.array(fc.integer({ min: HEADER.length, max: WHOLE.length }), { maxLength: 4 });
  const property = fc.property(ends, async (sizes) => {
    writeFileSync(path, HEADER);
    let found: Inspection | undefined = await inspect(path);
    for (const size of sizes.sort((one, other) => one - other)) {
      writeFileSync(path, WHOLE.subarray(0, size));
      found &&= await inspectAppended(found, readFileSync(path).subarray(found.damage?.offset ?? found.sizeBytes));
      expect(found).toEqual({ ...(await inspect(path)), modifiedMs: expect.any(Number) });
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

it.each([
  ["stopped", false, []],
  ["stopped", false, ["link /proc/7/fd/3 -> /other/.db.~lock~ (deleted)"]],
  ["stopped", false, ["nested", "mount 1 0 8:1 / / rw"]],
  ["unknown", false, ["nested", "mount 2 1 8:1 /var/lib/ovn /ovn rw"]],
  ["unknown", true, ["nested"]],
  ["unknown", false, ["hidden"]],
  ["unknown", false, ["contained /proc/7", "link /proc/7/fd/3 -> /etc/ovn/.db.~lock~"]],
  ["running", false, ["contained /proc/7", "link /proc/7/fd/3 -> /etc/ovn/.db.~lock~ (deleted)"]],
  ["running", false, ["hidden", "lock 65024:12", "held 1: POSIX  ADVISORY  WRITE 7 fe:00:12 0 EOF"]],
])("the process is %s (in a pod: %s) after %j", (process, isPod, lines) => {
  const text = ["real /ovn/db", ...lines, "end\n"].join("\n");
  expect(readHostReport(text, "/ovn/db", isPod).facts.process).toBe(process);
  expect(() => readHostReport(text.slice(0, -4), "/ovn/db", isPod)).toThrow("incomplete");
});
