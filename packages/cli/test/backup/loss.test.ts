/** A backup that holds far less than the verified one before it: exit status 1, no mark, and nothing is removed for it. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { CID, writeMember } from "@ovnha/testkit/member-files";

import { describe, expect, test } from "vitest";
import { listBackups, type Manifest, rotate, takeBackup, verifyBackup } from "@ovnha/backup";
import { lossesSince, previousOf } from "@ovnha/backup/internal";
import { run } from "../support/terminal.ts";

const DAY_MS = 86_400_000;

describe("a backup with a large loss", () => {
  test("is reported, not marked, and replaces no verified backup, until the loss is accepted", async () => {
    const folder = temporaryFolder();
    const into = join(folder, "into");
    mkdirSync(into);
    const take = (rows: number, ...more: readonly string[]) =>
      run("backup", "take", "--into", into, "--file", writeMember(folder, 0, rows).path, ...more);
    const marks = async (): Promise<unknown> =>
      (await listBackups(into)).backups.map(({ manifest, verified }) => [manifest.rows["T"], verified !== undefined]);

    expect(await take(200)).toMatchObject({ code: 0 });
    expect(await take(210)).toMatchObject({ code: 0 });
    const lossy = await take(40);
    expect(lossy).toMatchObject({ code: 1, out: expect.stringContaining("ROWS LOST") });
    expect(lossy.err).toMatch(/\bT .* 40 .* 210 .*Lab-/);
    expect(lossy.err).toMatch(/older data/);
    expect(lossy.err).toMatch(/\n {2}ovnha backup verify \S+ --accept rows-lost\n/);
    expect(await marks()).toEqual([
      [210, true],
      [200, true],
      [40, false],
    ]);
    const { remove } = await rotate({ folder: into, policy: { last: 2 } });
    expect(remove).toEqual([]);

    // Checking the whole folder must not mark it by the way.
    expect(await run("backup", "verify", into)).toMatchObject({ code: 1 });
    const { backups } = await listBackups(into);
    expect(await run("backup", "verify", backups[2]!.path, "--accept", "rows-lost")).toMatchObject({ code: 0 });
    expect(await run("backup", "verify", into)).toMatchObject({ code: 0 });
    // The accepted backup is what the next ones are compared with.
    expect(await take(41)).toMatchObject({ code: 0 });
  });

  test("without a mark to leave, it is a warning", async () => {
    const into = temporaryFolder();
    const take = async (rows: number): Promise<string> => {
      const databases = [{ database: "Lab", file: writeMember(temporaryFolder(), 0, rows).path }];
      return (await takeBackup({ databases, into })).backups[0]!.path;
    };
    await verifyBackup(await take(100), { record: true });
    const small = await take(10);
    const { ok, problems } = await verifyBackup(small);
    expect(ok).toBe(true);
    expect(problems.map(({ code, severity }) => `${severity} ${code}`)).toContain("warning LOSS");
  });

  test("a manifest before it that is cut off or hostile changes nothing", async () => {
    const into = temporaryFolder();
    const databases = [{ database: "Lab", file: writeMember(temporaryFolder(), 0, 50).path }];
    const [first, second] = [await takeBackup({ databases, into }), await takeBackup({ databases, into })];
    const { manifestPath } = first.backups[0]!;
    writeFileSync(manifestPath, readFileSync(manifestPath).subarray(0, 200));
    expect(await verifyBackup(second.backups[0]!.path, { record: true })).toMatchObject({ ok: true });
  });
});

type Shape = Parameters<typeof lossesSince>[0];
const backup = (daysAgo: number, rows: Manifest["rows"], cluster: Shape["cluster"], name = `${daysAgo}.db`): Shape => ({
  database: "N",
  createdAt: new Date(Date.UTC(2026, 10, 25) - daysAgo * DAY_MS).toISOString(),
  rows,
  cluster,
  file: { name },
});

describe("the backup to compare with", () => {
  const at = (index: number, cid = CID): Shape["cluster"] => ({ cid, index });

  test("is the newest one taken earlier, of the same cluster if there is one", () => {
    const [now, same, older, other] = [
      backup(0, {}, at(90)),
      backup(2, {}, at(80)),
      backup(3, {}, at(70)),
      backup(1, {}, at(5, "other")),
    ] as const;
    expect(previousOf(now, [older, other, same, now])).toBe(same);
    expect(previousOf(now, [other])).toBe(other);
    expect(previousOf(backup(4, {}, at(60)), [same, older, other])).toBeUndefined();
  });

  test("is not one with a date in the future; after the clock was set back, the log index decides", () => {
    const now = backup(0, {}, at(90));
    const [future, before] = [backup(-9_000, {}, at(Number.MAX_SAFE_INTEGER)), backup(3, {}, at(70))];
    expect(previousOf(now, [future, before])).toBe(before);
    expect(previousOf(now, [backup(-1, {}, at(80))])).toMatchObject({ cluster: { index: 80 } });
  });

  test("shows a new, empty cluster, and a rebuilt one with all rows is no loss", () => {
    const before = backup(1, { A: 300, B: 5 }, at(500));
    const wiped = lossesSince(before, backup(0, { A: 0, B: 0 }, at(3, "new")));
    expect(wiped.map(({ message }) => message).join("\n")).toMatch(new RegExp(`${CID} .*\\bnew\\b`));
    expect(lossesSince(before, backup(0, { A: 298, B: 1 }, at(3, "new")))).toEqual([]);
  });

  test("ignores rows that chassis learn from traffic", () => {
    const before = backup(1, { MAC_Binding: 9_000, Chassis: 20 }, at(500));
    expect(lossesSince(before, backup(0, { MAC_Binding: 0, Chassis: 19 }, at(501)))).toEqual([]);
  });
});
