/** Uploading a continuous backup, with a bucket in memory and a simulated clock. */
import { readFileSync, truncateSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { beforeEach, expect, test, vi } from "vitest";
import { BackupError, downloadBucket, listBucket } from "../../src/index.ts";
import { readUploadLags } from "../../src/offsite/edge/status.ts";
import { chainOf, mergeOffset } from "../../src/offsite/chain.ts";
import { uploadContinuously } from "../../src/offsite/edge/upload-loop.ts";
import { newSegment, SEGMENT_BYTES_MAX } from "../../src/offsite/layout.ts";
import { removeBackup } from "../../src/store/edge/remove.ts";
import { MemoryBucket } from "./memory-bucket.ts";
import { expectCurrent, restore } from "./restored.ts";
import { SimulatedSite } from "./simulated-site.ts";

let bucket: MemoryBucket;
let site: SimulatedSite;
beforeEach(() => {
  bucket = new MemoryBucket();
  site = new SimulatedSite(bucket);
  site.startFile();
});

function fail(): never {
  throw new BackupError("IO", "the bucket is down");
}

async function storedNames(): Promise<string[]> {
  return (await listBucket(bucket)).entries.map(({ path }) => basename(path));
}

test("after a crash at any request, the bucket restores, and never less than before", async () => {
  const action = fc.oneof(
    { weight: 12, arbitrary: fc.constant("write") },
    { weight: 3, arbitrary: fc.constantFrom("idle", "restart") },
  );
  const step = fc.record({ action, failingHook: fc.nat({ max: 15 }) });
  const steps = fc.array(step, { minLength: 50, maxLength: 50 });
  let deletions = 0;
  const property = fc.property(steps, fc.nat({ max: 49 }), async (plan, newFileAt) => {
    bucket = new MemoryBucket();
    site = new SimulatedSite(bucket);
    site.startFile();
    const moments: MemoryBucket[] = [];
    for (const [at, { action, failingHook }] of plan.entries()) {
      let hooks = 0;
      bucket.before = () => (hooks++ === failingHook ? fail() : undefined);
      bucket.after = (method) => {
        moments.push(new MemoryBucket(bucket.objects));
        if (method === "delete") deletions++;
        if (hooks++ === failingHook) fail();
      };
      if (at === newFileAt) site.startFile();
      if (action === "restart") site.restartUploader();
      await site.run(1, action === "idle" ? 0 : 10);
    }
    let index = 0;
    for (const moment of moments) {
      const { entries, problems } = await restore(site, moment);
      expect(problems).toEqual([]);
      expect(entries[0]?.index).toBeGreaterThanOrEqual(index);
      index = entries[0]?.index ?? 0;
    }
    bucket.before = bucket.after = undefined;
    await site.run(1);
    await expectCurrent(site);
  });
  await fc.assert(property, { seed: 1, numRuns: sampleSize(4, 2), endOnFailure: true });
  expect(deletions).toBeGreaterThan(0);
});

test("a busy database makes at most one request a second, and an idle one two a minute", async () => {
  await site.run(60);
  expect(bucket.requests).toBeLessThanOrEqual(120);
  expect(bucket.objects.size).toBeLessThan(20);
  bucket.requests = 0;
  await site.run(90, 0);
  expect(bucket.requests).toBeLessThanOrEqual(6);
  expect((await listBucket(bucket)).entries[0]?.endMs).toBeGreaterThanOrEqual(site.nowMs - 60_000);
});

test.each([300, 30_000, 300_000, 1_500_000])(
  "merges keep a file short that grows by %i bytes in each step",
  (bytes) => {
    const segment = (fromBytes: number, toBytes: number) => newSegment("name", fromBytes, toBytes, site.state);
    let chain = chainOf([segment(0, 1)]);
    let [sentBytes, linksMax] = [0, 0];
    for (let step = 0; step < 5_000 && chain.endBytes < 100e6; step++) {
      chain = chainOf([...chain.links, segment(chain.endBytes, chain.endBytes + bytes)]);
      linksMax = Math.max(linksMax, chain.links.length);
      const fromBytes = mergeOffset(chain);
      if (fromBytes === undefined) continue;
      sentBytes += chain.endBytes - fromBytes;
      chain = chainOf([...chain.links, segment(fromBytes, chain.endBytes)]);
    }
    expect(linksMax).toBeLessThan(40);
    expect(sentBytes / chain.endBytes).toBeLessThan(7);
  },
);

test("a restore makes no request for the files that it does not need", async () => {
  const atMs = site.nowMs + 1;
  for (let file = 0; file < 30; file++) {
    await site.run(1);
    site.startFile();
  }
  bucket.requests = 0;
  const { entries } = await downloadBucket(bucket, { into: temporaryFolder(), atMs });
  expect(entries.map(({ index }) => index)).toEqual([60, 58, 2]);
  expect(bucket.requests).toBeLessThan(10);
});

test.each(["merge", "snapshot"])("changes are uploaded while a %s hangs", async (kind) => {
  await site.run(16);
  const { path, state } = site;
  if (kind === "snapshot") site.startFile(2 ** 21);
  Object.assign(site, { path, state });
  site.write();
  await site.uploader.sendChanges();
  const hangingKey = await new Promise<string>((resolve) => {
    bucket.before = (_, key) => new Promise(() => resolve(key));
    void site.uploader.maintain();
  });
  expect(hangingKey.includes(basename(path))).toBe(kind === "merge");
  bucket.before = undefined;
  site.write();
  await site.uploader.sendChanges();
  await expectCurrent(site);
});

test("a snapshot of several segments counts only when it is complete, and its upload resumes", async () => {
  await site.run(2, 0);
  site.startFile(SEGMENT_BYTES_MAX);
  bucket.before = (_, key) => (key.includes(`/0000${SEGMENT_BYTES_MAX}-`) ? fail() : undefined);
  await site.run(1);
  expect(await restore(site, bucket)).toMatchObject({ entries: [{ index: 1 }], problems: [] });
  bucket.before = (method, key) => (method === "put" && key.includes("/000000000000-") ? fail() : undefined);
  site.restartUploader();
  await site.run(1);
  await expectCurrent(site);
});

test("an outage shows as lag with its error, and the upload then catches up, the newest file first", async () => {
  const lags = () => readUploadLags(site.backups, `${bucket.address}/`, site.nowMs);
  site.write();
  expect(await lags()).toMatchObject([{ kind: "continuous", database: "Lab", lagMs: 2_000 }]);
  await site.run(1);
  bucket.before = fail;
  for (let file = 0; file < 4; file++) {
    site.startFile();
    await site.run(1);
  }
  expect(await lags()).toMatchObject([{ lagMs: 8_003, error: "the bucket is down" }]);
  expect(site.problems).toHaveLength(1);
  bucket.before = undefined;
  await site.uploader.sendChanges();
  await expectCurrent(site);
  expect((await lags())[0]?.lagMs).toBeGreaterThan(0);
  await site.run(5, 0);
  expect(await lags()).toEqual([{ kind: "continuous", database: "Lab", lagMs: 0, hasUploaded: true }]);
  expect(await storedNames()).toHaveLength(5);
});

test("the hourly listing replaces a deleted snapshot", async () => {
  await site.run(3);
  await bucket.delete([...bucket.objects.keys()].slice(0, 1));
  site.nowMs += 3_600_000;
  await site.run(3);
  await expectCurrent(site);
});

test("damage on the local disk replaces no segment, and holds up no other file", async () => {
  await site.run(5);
  const intact = readFileSync(site.path);
  writeFileSync(site.path, Buffer.from(intact).fill("y", intact.length - 5));
  await site.run(15);
  expect(site.problems).toMatchObject([{ code: "DAMAGED", path: site.path }]);
  writeFileSync(site.path, intact, { flag: "r+" });
  truncateSync(site.startFile(), 5);
  site.startFile();
  await site.run(1);
  await expectCurrent(site);
  expect(await readUploadLags(site.backups, bucket.address, site.nowMs)).toMatchObject([{ lagMs: 0 }]);
});

test("retention deletes only expired files that this directory has uploaded and no longer has", async () => {
  await site.run(1);
  const removed: string[] = [];
  const second = new SimulatedSite(bucket, {
    expired: (entries) => entries.filter(({ path }) => basename(path) !== basename(wanted)),
    onRemoved: ({ path }) => removed.push(basename(path)),
  });
  second.nowMs += 10_000;
  const [expired, wanted, local] = [second.startFile(), second.startFile(), second.startFile()];
  await second.run(2);
  for (const path of [expired, wanted]) await removeBackup(path);
  second.restartUploader();
  await second.run(1);
  await removeBackup(local);
  second.restartUploader();
  await second.uploader.step();
  expect(removed).toEqual([basename(expired)]);
  expect((await storedNames()).sort()).toEqual([site.path, wanted, local].map((path) => basename(path)));
  expect([...bucket.objects.keys()].filter((key) => key.includes(basename(expired)))).toEqual([]);
});

test("a second uploader does not delete the parts of the first one's merged segments", async () => {
  bucket.before = (method) => (method === "delete" ? fail() : undefined);
  await site.run(20);
  bucket.before = undefined;
  const { size } = bucket.objects;
  await new SimulatedSite(bucket).uploader.step();
  expect(bucket.objects.size).toBe(size);
  site.restartUploader();
  await site.uploader.step();
  expect(bucket.objects.size).toBeLessThan(size);
});

test("a deletion whose reply is lost is reported", async () => {
  const removed: string[] = [];
  site = new SimulatedSite(bucket, { expired: (all) => all, onRemoved: ({ path }) => removed.push(basename(path)) });
  const [first] = [site.startFile(), site.startFile()];
  await site.run(1);
  await removeBackup(first);
  bucket.after = (method) => (method === "delete" ? fail() : undefined);
  site.nowMs += 60_000;
  await site.run(1);
  expect(removed).toEqual([basename(first)]);
});

test("keys that may not delete cause one warning, and no lag", async () => {
  bucket.before = (method) => {
    if (method === "delete") throw new BackupError("REFUSED", "denied");
  };
  await site.run(70);
  expect(site.problems).toMatchObject([{ code: "REFUSED" }]);
  expect(await readUploadLags(site.backups, bucket.address, site.nowMs)).toMatchObject([
    { lagMs: 0, error: undefined },
  ]);
  bucket.requests = 0;
  await expectCurrent(site);
  expect(bucket.requests).toBeLessThan(25);
});

test("the loop sends the last changes when it is stopped", async () => {
  const stop = new AbortController();
  const onUploaded = (): void => {
    if (!stop.signal.aborted) site.write();
    stop.abort();
  };
  await uploadContinuously({ ...site.options, onUploaded, signal: stop.signal });
  await expectCurrent(site);
});

/** Makes the listing of all files hang, and starts it. */
function startEndlessListing(): void {
  bucket.before = (method, key) => (method === "list" && !key.endsWith("/") ? new Promise(() => {}) : undefined);
  void site.uploader.listAllFiles();
}

test.each([10, 2 ** 21])("a new file of %i bytes is uploaded before any listing has finished", async (bytes) => {
  await site.run(2);
  const earlierKeys = [...bucket.objects.keys()];
  site.restartUploader();
  site.startFile(bytes);
  startEndlessListing();
  await site.uploader.sendChanges();
  await site.uploader.maintain();
  site.write();
  await site.uploader.sendChanges();
  bucket.before = undefined;
  await expectCurrent(site);
  expect([...bucket.objects.keys()].filter((key) => !key.includes(basename(site.path)))).toEqual(earlierKeys);
  expect(await readUploadLags(site.backups, bucket.address, site.nowMs)).toMatchObject([{ lagMs: 0 }]);
});

test("a partly uploaded file waits only for its own listing, and counts as lag until then", async () => {
  await site.run(2);
  site.restartUploader();
  startEndlessListing();
  site.write();
  await site.uploader.sendChanges();
  expect(await readUploadLags(site.backups, bucket.address, site.nowMs)).toMatchObject([{ lagMs: 2_000 }]);
  await site.uploader.listActiveFiles();
  await site.uploader.sendChanges();
  bucket.before = undefined;
  await expectCurrent(site);
  expect([...bucket.objects.keys()].filter((key) => key.includes("/000000000000-"))).toHaveLength(1);
});

test("an outdated listing does not undo the uploads and merges that ran beside it", async () => {
  await site.run(10);
  site.nowMs += 3_600_000;
  vi.spyOn(bucket, "list").mockImplementationOnce(async function* (prefix) {
    yield* new MemoryBucket(bucket.objects).list(prefix);
    for (let step = 0; step < 10; step++) {
      site.write();
      await site.uploader.sendChanges();
      await site.uploader.maintain();
    }
  });
  await site.uploader.listAllFiles();
  const { syncedBytes } = site.state;
  const stored: string[] = [];
  bucket.after = (method, key) => void (method === "put" && stored.push(key));
  await site.run(1);
  expect(stored).toEqual([expect.stringMatching(`/0+${syncedBytes}-`)]);
  await expectCurrent(site);
});

test("a bucket that refuses overwrites causes a warning only when the site file has changed", async () => {
  await site.run(1);
  bucket.before = (method, key) => {
    if (method === "put" && bucket.objects.has(key)) throw new BackupError("REFUSED", "locked");
  };
  site.restartUploader();
  await site.run(1);
  expect(site.problems).toEqual([]);
  writeFileSync(`${site.path}.site.yaml`, "members: [m1]\n");
  await site.run(3);
  expect(site.problems).toMatchObject([{ code: "REFUSED" }]);
  expect(await readUploadLags(site.backups, bucket.address, site.nowMs)).toMatchObject([{ error: undefined }]);
});
