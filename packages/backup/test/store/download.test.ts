/** Copying backups through a runner, with a real shell. */
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { localRunner, type Runner } from "@ovnha/runner";
import { temporaryFolder } from "@ovnha/testkit";
import { fakeMember } from "@ovnha/testkit/fake-member";
import { beforeEach, expect, test } from "vitest";
import { listBackups, takeBackup, verifyBackup } from "../../src/index.ts";
import { listStreams } from "../../src/catalogue/edge/streams.ts";
import { downloadBackups } from "../../src/remote/edge/download.ts";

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

test('copies periodic backups from a directory that is named "continuous"', async () => {
  remote = join(remote, "continuous");
  await addBackup(REAL, 10);
  expect(await download()).toEqual({ notes: [], indexes: [10] });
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
  await expect(download(truncating)).rejects.toMatchObject({ code: "IO", message: expect.stringMatching(/ 5 of \d+/) });
  expect(readdirSync(into)).toEqual([]);
});

/** Adds a file of the continuous backup that covers the second `index` of 1970. */
function addStream(clusterId: string, index: number): string {
  mkdirSync(join(remote, "continuous"), { recursive: true });
  const path = join(remote, `continuous/Lab-19700101T0000${index}.000Z.db`);
  const times = { startMs: index * 1_000, currentMs: index * 1_000 + 999, gaps: [] };
  const state = { format: "ovnha-stream", formatVersion: 1, database: "Lab", clusterId, index, ...times };
  writeFileSync(path, "snapshot");
  writeFileSync(`${path}.stream.json`, JSON.stringify({ ...state, snapshotBytes: 8, syncedBytes: 8 }));
  return path;
}

test("copies each cluster's most recent continuous backup files, and the file that covers a moment", async () => {
  const copied = async (atMs?: number): Promise<number[]> => {
    await downloadBackups(localRunner(), { from: [remote], into, atMs });
    return (await listStreams(into)).map(({ state }) => state.index);
  };
  for (const index of [10, 20, 30, 40]) addStream(REAL, index);
  addStream(EMPTY, 50);
  expect(await copied(10_500)).toEqual([50, 40, 30, 10]);
  expect(await copied()).toEqual([50, 40, 30]);
});

test("transfers only the new bytes of a growing file, and replaces a damaged copy", async () => {
  const original = addStream(REAL, 10);
  const copy = join(into, "continuous", basename(original));
  await download();
  appendFileSync(original, " change");
  let transferred = "";
  await download({
    name: "pod",
    async run(program, args, options) {
      if (options?.onStdout !== undefined) {
        appendFileSync(original, " later");
        transferred += (await localRunner().run(program, args)).stdout;
      }
      return localRunner().run(program, args, options);
    },
  });
  expect([transferred, readFileSync(copy, "utf8")]).toEqual([" change", "snapshot change"]);
  writeFileSync(copy, "damaged");
  await download();
  expect(readFileSync(copy, "utf8")).toBe("snapshot change later");
});

test("a truncated continuous backup is named, and does not replace an intact copy", async () => {
  const original = addStream(REAL, 10);
  await download();
  writeFileSync(original, "snap");
  expect((await download()).notes).toEqual([expect.stringContaining("truncated to 4 of 8 bytes")]);
  expect(readFileSync(join(into, "continuous", basename(original)), "utf8")).toBe("snapshot");
});
