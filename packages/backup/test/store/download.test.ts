/** Copying backups through a runner, with a real shell. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { localRunner, type Runner } from "@ovnha/runner";
import { temporaryFolder } from "@ovnha/testkit";
import { fakeMember } from "@ovnha/testkit/fake-member";
import { beforeEach, expect, test } from "vitest";
import { listBackups, takeBackup, verifyBackup } from "../../src/index.ts";
import { downloadBackups } from "../../src/internal.ts";

const REAL = "aaaaaaaa-0000-4000-8000-000000000000";
const EMPTY = "bbbbbbbb-0000-4000-8000-000000000000";

let remote: string;
let into: string;
beforeEach(() => {
  remote = temporaryFolder();
  into = join(temporaryFolder(), "copy");
});

async function addBackup(cid: string, index: number, directory: string = remote): Promise<string> {
  await using server = await fakeMember({ model: "standalone", leader: true }, [false, "", {}]);
  mkdirSync(directory, { recursive: true });
  const {
    backups: [backup],
  } = await takeBackup({ databases: [{ database: "Lab", remote: server.remote }], into: directory, gzip: true });
  if (backup === undefined) throw new Error("no backup was taken");
  writeFileSync(backup.manifestPath, JSON.stringify({ ...backup.manifest, cluster: { cid, index, indexMax: index } }));
  return backup.path;
}

/** Returns the notes, and the log indexes of the local copies. */
async function download(runner: Runner = localRunner()): Promise<{ notes: string[]; indexes: unknown[] }> {
  const notes: string[] = [];
  await downloadBackups(runner, { from: [remote, `${remote}/*/rescued`], into, onNote: (text) => notes.push(text) });
  return { notes, indexes: (await listBackups(into)).backups.map(({ manifest }) => manifest.cluster?.index) };
}

test("copies the newest backups and the newest verified one of each cluster, and removes superseded copies", async () => {
  await verifyBackup(await addBackup(REAL, 10), { record: true });
  for (const index of [20, 30, 40, 50]) await addBackup(REAL, index);
  expect(await download()).toEqual({ notes: [], indexes: [50, 40, 30, 10] });
  await addBackup(REAL, 60, join(remote, "site/rescued"));
  for (const index of [1, 2, 3, 4]) await addBackup(EMPTY, index);
  expect(await download()).toEqual({ notes: [], indexes: [4, 3, 2, 60, 50, 40, 10] });
});

test("reuses an intact copy, replaces a damaged one, and keeps it when the original is gone", async () => {
  const original = await addBackup(REAL, 10);
  const copy = join(into, basename(original));
  await download();
  const { ino, size, mode } = statSync(copy);
  await download();
  expect([statSync(copy).ino, mode & 0o777]).toEqual([ino, 0o600]);
  writeFileSync(copy, Buffer.alloc(size));
  await download();
  expect(readFileSync(copy)).toEqual(readFileSync(original));
  rmSync(remote, { recursive: true });
  expect((await download()).indexes).toEqual([10]);
});

test("names the backups that it cannot read, and copies the others", async () => {
  rmSync(await addBackup(REAL, 10));
  writeFileSync(`${await addBackup(REAL, 20)}.manifest.json`, Buffer.alloc(7));
  await addBackup(REAL, 30);
  const notes = [expect.stringContaining("missing or unreadable"), expect.stringContaining("not valid JSON")];
  expect(await download()).toEqual({ notes, indexes: [30] });
});

test("an incomplete transfer fails and leaves no file", async () => {
  const original = await addBackup(REAL, 10);
  const truncating: Runner = {
    name: "pod",
    run: (...args) =>
      localRunner()
        .run(...args)
        .finally(() => writeFileSync(original, "short")),
  };
  await expect(download(truncating)).rejects.toThrow(/received 5 of \d+ bytes/);
  expect(readdirSync(into)).toEqual([]);
});
