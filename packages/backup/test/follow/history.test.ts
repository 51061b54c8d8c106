/** Every moment that the directory or the bucket claims is exact, and no history disappears without a reason and a report. */
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { covers } from "../../src/catalogue/coverage.ts";
import { listRowsAt } from "../../src/catalogue/edge/moment.ts";
import type { CatalogueEntry } from "../../src/catalogue/entry.ts";
import { downloadBucket } from "../../src/offsite/edge/download.ts";
import { listBucket } from "../../src/offsite/edge/list.ts";
import { TwinSite, TwinWriter } from "./twin.ts";

const MINUTE_MS = 60_000;
const AGE_MS_MAX = 180 * MINUTE_MS;

const kind = <const Name extends string>(name: Name) => fc.constant(name);
const step = fc.oneof(
  fc.record({ kind: kind("write"), count: fc.nat(4), idleMs: fc.constantFrom(MINUTE_MS, 100 * MINUTE_MS) }),
  fc.record({ kind: kind("restart"), missesWrite: fc.boolean() }),
  fc.record({ kind: kind("second writer") }),
  fc.record({
    kind: kind("full disk"),
    durationMs: fc.constantFrom(3_000, 10 * MINUTE_MS),
    missingBytes: fc.constantFrom(1, 700, 1e6),
  }),
  fc.record({ kind: kind("undone restore"), isFollowed: fc.boolean() }),
);
/** The uploader runs after each step. Its connection fails at this request, before or after the bucket has executed it. */
const upload = fc.record({ failsAt: fc.nat(6), hook: fc.constantFrom("before", "after") });

type Generated<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never;
type Run = { readonly site: TwinSite; readonly bytesMax: number; writer: TwinWriter };
type Entries = readonly CatalogueEntry[];

const sizeOf = (entries: Entries) => entries.reduce((sum, { state }) => sum + (state?.syncedBytes ?? 0), 0);
const claimed = ({ moments }: TwinSite, entries: Entries) =>
  [...moments.keys()].filter((ms) => entries.some((entry) => covers(entry, ms)));

const without = (entries: Entries, removed: Entries) =>
  entries.filter(({ path }) => removed.every((entry) => entry.path !== path));

/**
 * Expects that exactly the moments that a store has lost were reported, and returns the reported files in order. After a failed
 * request, a reported file can still exist.
 */
function expectReported(site: TwinSite, before: Entries, after: Entries): Entries {
  const removals = site.events.splice(0).filter((event) => event.type === "removed");
  const periods = removals.flatMap(({ lost }) => lost);
  const [had, has] = [claimed(site, before), claimed(site, after)];
  const reported = had.filter((ms) => periods.some(({ fromMs, toMs }) => fromMs <= ms && ms <= toMs));
  const removed = removals.flatMap(({ path }) => before.filter((entry) => entry.path === path));
  expect(had.filter((ms) => !has.includes(ms) && !reported.includes(ms))).toEqual([]);
  expect(claimed(site, without(after, removed)).filter((ms) => reported.includes(ms))).toEqual([]);
  return removed;
}

/** Expects that each file was too old, or that the store was still too large when its turn came. */
function expectOutsidePolicy({ bytesMax }: Run, removed: Entries, after: Entries): void {
  for (const [turn, { endMs }] of removed.entries())
    if (endMs >= Date.now() - AGE_MS_MAX)
      expect(sizeOf([...without(after, removed), ...removed.slice(turn)])).toBeGreaterThan(bytesMax);
}

async function expectExact(site: TwinSite, entries: Entries): Promise<void> {
  for (const entry of entries)
    for (const atMs of claimed(site, [entry])) {
      const rows: string[] = [];
      for await (const { uuid } of listRowsAt(entry.path, { atMs, table: "Row" })) rows.push(uuid);
      expect(rows.sort()).toEqual(site.moments.get(atMs));
    }
}

async function startFile(run: Run): Promise<void> {
  const { history } = run.writer;
  const path = await run.writer.startFile();
  const before = await history.entries();
  await history.prune(path);
  const after = await history.entries();
  expectOutsidePolicy(run, expectReported(run.site, before, after), after);
  // The files from before a restore or an undo are exempt from the policy, and at most five others.
  const replaced = after.filter(({ clusterId }) => clusterId !== run.site.cluster.clusterId);
  const counted = after.filter(({ startMs }) => replaced.every((other) => other.startMs < startMs));
  if (counted.length > 5) expect(sizeOf(counted)).toBeLessThanOrEqual(run.bytesMax);
}

async function replaceWriter(run: Run, next: TwinWriter): Promise<void> {
  await run.writer[Symbol.asyncDispose]();
  run.writer = next;
  expect(await next.lock.hold()).toBe(true);
  await startFile(run);
}

async function fillDisk({ site, writer }: Run, durationMs: number, missingBytes: number): Promise<void> {
  const { history, file } = writer;
  const before = await history.entries();
  await history.relieveShortage(missingBytes, file?.path);
  const delayedUpdate = site.write();
  site.pass(durationMs);
  await history.relieveShortage(missingBytes, file?.path);
  await history.relieveShortage(0, file?.path);
  const removed = expectReported(site, before, await history.entries());
  if (removed.length > 0) {
    expect(durationMs).toBeGreaterThan(MINUTE_MS);
    expect(sizeOf(removed)).toBeGreaterThanOrEqual(missingBytes);
    expect(sizeOf(removed.slice(0, -1))).toBeLessThan(missingBytes);
  }
  file?.append(delayedUpdate, "");
}

async function restoreAndUndo(run: Run, isFollowed: boolean): Promise<void> {
  const { site, writer } = run;
  const original = site.cluster;
  site.cluster = { clusterId: `restored-${site.moments.size}`, index: 2e9, rows: original.rows.slice(0, 1) };
  site.write();
  if (isFollowed) await startFile(run);
  site.pass(MINUTE_MS);
  site.cluster = original;
  if (isFollowed) await startFile(run);
  else writer.file?.markAbsentUntil(Date.now());
}

async function takeStep(run: Run, next: Generated<typeof step>): Promise<void> {
  const { site, writer } = run;
  switch (next.kind) {
    case "write":
      for (let done = 0; done < next.count; done++) writer.file?.append(site.write(), "");
      await writer.confirm();
      return site.pass(next.idleMs);
    case "restart":
      if (next.missesWrite) site.write();
      return replaceWriter(run, new TwinWriter(site, {}));
    case "second writer": {
      const second = new TwinWriter(site, { bytesMax: 0, ageMsMax: 1, wasStandby: true });
      expect(await second.lock.hold()).toBe(false);
      return replaceWriter(run, second);
    }
    case "full disk":
      return fillDisk(run, next.durationMs, next.missingBytes);
    case "undone restore":
      return restoreAndUndo(run, next.isFollowed);
  }
}

async function uploadOnce(run: Run, { failsAt, hook }: Generated<typeof upload>): Promise<void> {
  const { bucket } = run.site;
  const before = (await listBucket(bucket)).entries;
  let requests = 0;
  bucket[hook] = () => {
    if (requests++ >= failsAt) throw new Error("the connection was reset");
  };
  await run.writer.uploader.step();
  bucket[hook] = undefined;
  const after = (await listBucket(bucket)).entries;
  expectOutsidePolicy(run, expectReported(run.site, before, after), after);
}

async function expectExactBucket(site: TwinSite, into: string): Promise<void> {
  const { entries } = await downloadBucket(site.bucket, { into, wanted: "all" });
  expect(claimed(site, entries)).toEqual(claimed(site, (await listBucket(site.bucket)).entries));
  await expectExact(site, entries);
}

async function expectBucketCatchesUp(run: Run): Promise<void> {
  const local = await run.writer.history.entries();
  // A pass uploads one segment of the backlog, and a file needs at most two.
  for (let pass = 0; pass <= 2 * local.length; pass++) await run.writer.uploader.step();
  const uploaded = claimed(run.site, (await listBucket(run.site.bucket)).entries);
  expect(claimed(run.site, local).filter((ms) => !uploaded.includes(ms))).toEqual([]);
}

test.runIf(process.platform === "linux")("history survives every fault", { timeout: 300_000 }, async () => {
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const steps = fc.array(fc.tuple(step, upload), { minLength: 8, maxLength: 16 });
  const property = fc.property(fc.constantFrom(1_500, 3_000, 1e6), steps, async (bytesMax, schedule) => {
    vi.setSystemTime("2026-01-01");
    const directory = temporaryFolder();
    const site = new TwinSite(join(directory, "backups"));
    const run = { site, bytesMax, writer: new TwinWriter(site, { bytesMax, ageMsMax: AGE_MS_MAX }) };
    try {
      await run.writer.lock.hold();
      await startFile(run);
      for (const [next, failure] of schedule) {
        await takeStep(run, next);
        await run.writer.confirm();
        await uploadOnce(run, failure);
      }
      await expectExact(site, await run.writer.history.entries());
      await expectExactBucket(site, join(directory, "downloaded"));
      await expectBucketCatchesUp(run);
    } finally {
      await run.writer[Symbol.asyncDispose]();
      removeFolder(directory);
    }
  });
  // The fifth schedule of this seed loses the reply to a deletion in the bucket.
  await fc.assert(property, { seed: 1498199488, numRuns: 8, endOnFailure: true });
  await fc.assert(property, { numRuns: sampleSize(40, 1), endOnFailure: true });
});
