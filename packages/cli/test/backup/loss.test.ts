/** A backup that holds far less than the verified one before it: exit status 1, no mark, and nothing is removed for it. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { writeMember } from "@ovnha/testkit/member-files";

import { describe, expect, test } from "vitest";
import { listBackups, rotate, takeBackup, verifyBackup } from "@ovnha/backup";
import { run } from "../support/terminal.ts";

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
