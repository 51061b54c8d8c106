/** A bucket with many backups must be read within the time limits of `doctor` and the keeper. */
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { type Bucket, downloadBucket, listBucket } from "../../src/index.ts";
import { READS_AT_ONCE } from "../../src/offsite/read-each.ts";
import { MemoryBucket } from "./memory-bucket.ts";

const COUNT = 200;

/** Returns a bucket with damaged backups, so that each is reported, and counts its open reads. Every other read is slow. */
function largeBucket(failingRead?: number) {
  const names = Array.from({ length: COUNT }, (_, hour) => {
    return `Lab-${new Date(hour * 3_600_000).toISOString().replaceAll(/[-:]/g, "")}.db`;
  });
  const bucket = new MemoryBucket(names.map((name) => [`${name}.manifest.json`, Buffer.from("{")]));
  const reads = { begun: 0, open: 0, most: 0 };
  bucket.before = async (method) => {
    if (method !== "get") return;
    const number = ++reads.begun;
    reads.most = Math.max(reads.most, ++reads.open);
    for (let turn = 0; turn <= (number % 2) * 50; turn++) await Promise.resolve();
    reads.open--;
    if (number === failingRead) throw new Error("connection reset");
  };
  return { bucket, reads, paths: names.map((name) => `${bucket.address}/${name}`) };
}

const READERS = [
  ["a listing", (bucket: Bucket) => listBucket(bucket)],
  ["a download", (bucket: Bucket) => downloadBucket(bucket, { into: temporaryFolder() })],
] as const;

test.each(READERS)("%s reads several manifests at once, and keeps their order", async (_name, read) => {
  const { bucket, reads, paths } = largeBucket();
  expect((await read(bucket)).problems.map(({ path }) => path)).toEqual(paths);
  expect(reads.most).toBe(READS_AT_ONCE);
});

test.each(READERS)("%s stops at a failed read, and leaves none running", async (_name, read) => {
  const { bucket, reads } = largeBucket(3);
  await expect(read(bucket)).rejects.toThrow("connection reset");
  expect([reads.open, reads.begun < COUNT / 2]).toEqual([0, true]);
});
