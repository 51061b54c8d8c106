/** Uploading, downloading and rotating periodic backups, with a bucket in memory. */
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { localRunner } from "@ovnha/runner";
import { temporaryFolder } from "@ovnha/testkit";
import { beforeEach, expect, test } from "vitest";
import {
  BackupError,
  downloadBucket,
  listBackups,
  listBucket,
  listRowsAt,
  readCatalogue,
  rotate,
  rotateBucket,
  uploadBackups,
} from "../../src/index.ts";
import { adoptBackups } from "../../src/offsite/edge/adopt.ts";
import { readUploadLags } from "../../src/offsite/edge/status.ts";
import { readRemoteCatalogue } from "../../src/remote/edge/catalogue.ts";
import { removeBackup } from "../../src/store/edge/remove.ts";
import { MemoryBucket } from "./memory-bucket.ts";
import { restore } from "./restored.ts";
import { SimulatedSite, uuid } from "./simulated-site.ts";

let bucket: MemoryBucket;
let site: SimulatedSite;
let paths: [string, string, string];
beforeEach(() => {
  bucket = new MemoryBucket();
  site = new SimulatedSite(bucket);
  paths = [site.addBackup(), site.addBackup(), site.addBackup()];
});

const upload = () => uploadBackups(bucket, { from: site.backups });
const storedIndexes = async () => (await listBucket(bucket)).entries.map(({ index }) => index);

/** Rotates as the command does: first the directory, and then the bucket. */
async function keepLast(): ReturnType<typeof rotateBucket> {
  const options = { folder: site.backups, policy: { last: 1 }, dryRun: false };
  await rotate(options);
  return rotateBucket(bucket, options);
}

test("a shell reads the same upload records from another host", async () => {
  const read = async () => (await readRemoteCatalogue(localRunner(), site.backups, bucket.address, undefined)).uploads;
  bucket.before = () => {
    if (bucket.requests === 1) throw new BackupError("IO", "the store is down");
  };
  await expect(upload()).rejects.toMatchObject({ code: "IO" });
  expect(await read()).toMatchObject([{ hasUploaded: false, error: "the store is down" }]);
  await upload();
  expect(await read()).toEqual([
    { kind: "periodic", database: "Lab", lagMs: 0, hasUploaded: true, readBack: { ok: true } },
  ]);
});

test("keys that cannot read still upload, and the record says so until they can", async () => {
  const lags = () => readUploadLags(site.backups, bucket.address);
  bucket.before = (method) => {
    if (method === "get") throw new BackupError("REFUSED", "access is denied");
  };
  const { uploaded, readError } = await upload();
  expect(uploaded).toHaveLength(3);
  expect(readError).toMatch(/access is denied.*s3:GetObject.*kms:Decrypt.*kms:GenerateDataKey/);
  expect(await lags()).toMatchObject([{ lagMs: 0, readBack: { ok: false, error: readError } }]);
  bucket.before = undefined;
  await upload();
  expect(await lags()).toMatchObject([{ readBack: { ok: true } }]);
});

test("a store that returns other bytes than it was given fails the read-back", async () => {
  bucket.after = (_, key) => void bucket.objects.get(key)?.reverse();
  expect((await upload()).readError).toContain("is damaged");
});

test.each([1, 2, 3, 4, 5, 6])("an upload that fails at request %i is completed by the next", async (failing) => {
  const lags = () => readUploadLags(site.backups, bucket.address, site.nowMs);
  bucket.before = () => {
    if (bucket.requests === failing) throw new BackupError("IO", "down");
  };
  await expect(upload()).rejects.toMatchObject({ code: "IO" });
  expect(await storedIndexes()).toEqual(failing === 6 ? [3] : []);
  expect(await lags()).toEqual([
    { kind: "periodic", database: "Lab", lagMs: 7_200_000, hasUploaded: failing === 6, error: "down" },
  ]);
  await upload();
  expect(await lags()).toMatchObject([{ lagMs: 0, error: undefined }]);
  expect(await upload()).toEqual({ uploaded: [] });
  expect(await restore(site, bucket)).toMatchObject({ entries: Array(3).fill({ trust: "verified" }), problems: [] });
});

test("a damaged local backup is reported after the others are uploaded", async () => {
  writeFileSync(paths[2], "damage", { flag: "r+" });
  await expect(upload()).rejects.toMatchObject({ code: "DAMAGED", path: paths[2] });
  expect(await storedIndexes()).toEqual([2, 1]);
});

test("a download has the ordinary layout, and is reused", async () => {
  await upload();
  const name = basename(paths[0]);
  const options = { into: temporaryFolder(), names: [name] };
  await downloadBucket(bucket, options);
  bucket.before = (_, key) => expect(key).not.toBe(name);
  await downloadBucket(bucket, options);
  expect((await listBackups(options.into)).backups).toMatchObject([
    { sitePath: undefined, verified: { level: "verified" } },
  ]);
});

test("a download accepts an entry's path, and refuses an unknown name", async () => {
  await upload();
  const download = (name: string) => downloadBucket(bucket, { into: temporaryFolder(), names: [name] });
  expect((await download(`${bucket.address}/${basename(paths[0])}`)).entries).toHaveLength(1);
  await expect(download("typo.db")).rejects.toMatchObject({ code: "NOT_FOUND" });
});

test("the local readers name the functions for a bucket", async () => {
  await expect(readCatalogue(bucket.address)).rejects.toThrow("listBucket");
  await expect(listRowsAt(bucket.address, { atMs: 0, table: "ACL" }).next()).rejects.toThrow("downloadBucket");
});

test.each([
  ["missing", ""],
  ["damaged", ""],
  ["missing", ".manifest.json"],
  ["damaged", ".manifest.json"],
])("a %s object NAME%s is reported", async (kind, suffix) => {
  await upload();
  const key = basename(paths[2]) + suffix;
  if (kind === "missing") bucket.objects.delete(key);
  else bucket.objects.get(key)?.fill(0);
  expect(await restore(site, bucket)).toMatchObject({
    entries: [{ index: 2 }, { index: 1 }],
    problems: [{ kind, claimedMs: site.nowMs, message: expect.stringContaining(key) }],
  });
});

test("rotation is a dry run by default, and does not count a backup that failed to upload", async () => {
  await upload();
  site.addBackup();
  const planned = await rotateBucket(bucket, { folder: site.backups, policy: { last: 1 } });
  expect(await storedIndexes()).toEqual([3, 2, 1]);
  expect(await keepLast()).toEqual(planned);
  expect(await storedIndexes()).toEqual([3]);
});

test("an emergency backup does not take the month of a periodic one", async () => {
  const manifestPath = `${site.addBackup()}.manifest.json`;
  const manifest = JSON.parse(readFileSync(manifestPath, "utf8"));
  writeFileSync(manifestPath, JSON.stringify({ ...manifest, source: { ...manifest.source, kind: "file" } }));
  await upload();
  const options = { folder: site.backups, policy: { monthly: 12 }, dryRun: false };
  await rotate(options);
  await rotateBucket(bucket, options);
  expect((await listBackups(site.backups)).backups).toHaveLength(2);
  expect(await storedIndexes()).toEqual([4, 3]);
});

test("an interrupted rotation is completed by the next", async () => {
  await upload();
  bucket.after = () => Promise.reject(new BackupError("IO", "down"));
  await expect(keepLast()).rejects.toMatchObject({ code: "IO" });
  bucket.after = undefined;
  await keepLast();
  expect(bucket.objects.size).toBe(4);
});

test.each(["an empty directory", "a second uploader", "a bootstrapped cluster"])("%s deletes nothing", async (what) => {
  await upload();
  for (const path of paths) await removeBackup(path);
  if (what === "a second uploader") site = Object.assign(new SimulatedSite(bucket), { nowMs: site.nowMs });
  if (what === "a bootstrapped cluster") site.clusterId = uuid(2);
  if (what !== "an empty directory") site.addBackup();
  await upload();
  expect(await keepLast()).toEqual({ files: [], warnings: [] });
});

test.each([
  ["expires those of its own cluster", uuid(1), 1, 2],
  ["leaves those from before a loss of rows", uuid(1), 0, 5],
  ["leaves those of another cluster", uuid(2), 1, 6],
])("a new directory that adopts backups %s", async (_what, clusterId, rows, remaining) => {
  await upload();
  site.startFile();
  await site.run(1);
  site = Object.assign(new SimulatedSite(bucket, { expired: (all) => all }), { nowMs: site.nowMs, clusterId });
  // The new directory must get ahead of the former one's log index.
  for (const _each of paths) await removeBackup(site.addBackup());
  site.addBackup(10, rows);
  await upload();
  await adoptBackups(bucket, { from: site.backups });
  await keepLast();
  site.startFile();
  await site.run(1);
  expect(await storedIndexes()).toHaveLength(remaining);
});
