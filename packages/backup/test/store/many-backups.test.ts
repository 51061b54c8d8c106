/** A directory with enough backups to be read in a worker thread, and in several batches by a shell. */
import { execFileSync } from "node:child_process";
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { localRunner } from "@ovnha/runner";
import { temporaryFolder } from "@ovnha/testkit";
import { fakeMember } from "@ovnha/testkit/fake-member";
import { beforeEach, expect, test } from "vitest";
import { listBackups, takeBackup, uploadBackups, verifyBackup } from "../../src/index.ts";
import { LIST_SCRIPT, parseListing } from "../../src/remote/listing.ts";
import { READ_AHEAD_FILES_MIN, readAhead } from "../../src/store/edge/read-ahead.ts";
import { backupName, manifestName, siteName, verifiedName } from "../../src/store/names.ts";
import { MemoryBucket } from "../offsite/memory-bucket.ts";

const COUNT = READ_AHEAD_FILES_MIN;

let directory: string;
const nameAt = (hour: number): string => backupName("Lab", new Date(hour * 3_600_000), false);
const pathAt = (hour: number): string => join(directory, nameAt(hour));

beforeEach(async () => {
  await using server = await fakeMember({ model: "standalone", leader: true }, [false, "", {}]);
  const databases = [{ database: "Lab", remote: server.remote }];
  const [backup] = (await takeBackup({ databases, into: temporaryFolder() })).backups;
  if (backup === undefined) throw new Error("no backup was taken");
  const { path, manifest } = backup;
  await verifyBackup(path, { record: true });
  directory = join(temporaryFolder(), "backups");
  mkdirSync(directory);
  for (let hour = 0; hour < COUNT; hour++) {
    copyFileSync(path, pathAt(hour));
    copyFileSync(verifiedName(path), verifiedName(pathAt(hour)));
    const file = { ...manifest.file, name: nameAt(hour) };
    writeFileSync(manifestName(pathAt(hour)), JSON.stringify({ ...manifest, file }));
  }
});

function replaceByPipe(path: string): void {
  rmSync(path);
  execFileSync("mkfifo", [path]);
}

async function listWithShell(): Promise<ReturnType<typeof parseListing>> {
  const { exitCode, stdout } = await localRunner().run("sh", ["-c", LIST_SCRIPT, "ovnha", directory]);
  expect(exitCode).toBe(0);
  return parseListing(stdout);
}

test("the worker thread returns what it can read, and leaves out the rest", async () => {
  const paths = Array.from({ length: COUNT }, (_, hour) => pathAt(hour));
  rmSync(pathAt(0));
  replaceByPipe(manifestName(pathAt(0)));
  const { texts, sizes } = await readAhead(paths.map(manifestName), paths);
  const rest = paths.slice(1);
  expect([...texts]).toEqual(rest.map(manifestName).map((path) => [path, readFileSync(path, "utf8")]));
  expect([...sizes]).toEqual(rest.map((path) => [path, readFileSync(path).length]));
});

test("a listing names each broken backup, and reads a large manifest", async () => {
  rmSync(pathAt(1));
  writeFileSync(pathAt(2), "short");
  replaceByPipe(manifestName(pathAt(3)));
  appendFileSync(manifestName(pathAt(4)), " ".repeat(2 ** 20));
  appendFileSync(manifestName(pathAt(5)), " ".repeat(2 ** 16));
  rmSync(verifiedName(pathAt(6)));
  const { backups, broken } = await listBackups(directory);
  expect(broken.map(({ path }) => path)).toEqual([1, 2, 3, 4].map(pathAt).map(manifestName));
  expect(backups).toHaveLength(COUNT - 4);
  expect(backups.filter(({ verified }) => verified === undefined).map(({ path }) => path)).toEqual([pathAt(6)]);
});

test("a shell lists every backup with the exact text of its companion files", async () => {
  const siteTexts = ["no newline", "two newlines\n\n", "\n==> other <==\n\n==> /dev/null <==\n", "名前\r\n"];
  for (let hour = 0; hour < COUNT; hour += 3) writeFileSync(siteName(pathAt(hour)), siteTexts[hour % 4] ?? "");
  const { entries, problems } = await listWithShell();
  expect(problems).toEqual([]);
  expect(entries).toHaveLength(COUNT);
  for (const [hour, { path, bytes, companions }] of entries.entries()) {
    expect([path, bytes]).toEqual([pathAt(hour), readFileSync(path).length]);
    expect(companions).toHaveLength(hour % 3 === 0 ? 3 : 2);
    for (const { suffix, text } of companions) expect(text).toBe(readFileSync(path + suffix, "utf8"));
  }
});

test("in a shell's listing, a broken backup does not affect the others of its batch", async () => {
  rmSync(pathAt(1));
  writeFileSync(manifestName(pathAt(2)), "\0\0");
  replaceByPipe(verifiedName(pathAt(3)));
  const { entries, problems } = await listWithShell();
  expect(problems).toEqual([1, 2].map((hour) => expect.stringContaining(pathAt(hour))));
  expect(entries).toHaveLength(COUNT - 2);
  expect(entries.filter(({ trust }) => trust !== "verified").map(({ path }) => path)).toEqual([pathAt(3)]);
});

test("a second upload sends only the backup whose files have changed", async () => {
  const bucket = new MemoryBucket();
  expect((await uploadBackups(bucket, { from: directory })).uploaded).toHaveLength(COUNT);
  appendFileSync(verifiedName(pathAt(7)), "\n");
  expect((await uploadBackups(bucket, { from: directory })).uploaded).toEqual([`${bucket.address}/${nameAt(7)}`]);
});

test("a directory whose name tail may quote has the same listing", async () => {
  const plain = await listWithShell();
  const odd = `${directory}=é`;
  renameSync(directory, odd);
  directory = odd;
  const { entries, problems } = await listWithShell();
  expect(problems).toEqual([]);
  expect(entries.map(({ companions }) => companions)).toEqual(plain.entries.map(({ companions }) => companions));
});
