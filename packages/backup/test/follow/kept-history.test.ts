/** History that must survive restores, restarts, a cleared directory and a new disk. */
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { BackupError } from "../../src/error.ts";
import { freeBytesIn } from "../../src/follow/edge/space.ts";
import type { RetentionRequest } from "../../src/follow/policy.ts";
import { listBucket } from "../../src/offsite/edge/list.ts";
import { TwinSite, TwinWriter } from "./twin.ts";

vi.mock("../../src/follow/edge/space.ts");

const MINUTE_MS = 60_000;
const WEEK_MS = 7 * 86_400_000;
const GIB = 2 ** 30;
const POLICY_KEY = "continuous/.Lab.retention.json";

let site: TwinSite;
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date", "performance"], now: Date.UTC(2026, 0) });
  vi.mocked(freeBytesIn).mockResolvedValue(100 * GIB);
  site = new TwinSite(temporaryFolder());
});
afterEach(() => void vi.useRealTimers());

/** Runs a writer that records one change, and returns the path of its file. */
async function follow(durationMs: number, retention: RetentionRequest = {}): Promise<string> {
  await using writer = new TwinWriter(site, retention);
  const path = await writer.startFile();
  await writer.history.prune(path);
  writer.file?.append(site.write(), "");
  await writer.confirm();
  site.pass(durationMs);
  await writer.confirm();
  await writer.uploader.step();
  return path;
}

async function followForWeeks(weeks: number, retention: RetentionRequest = {}): Promise<void> {
  for (let week = 0; week < weeks; week++) await follow(WEEK_MS, retention);
}

function clearDirectory(): void {
  rmSync(join(site.backups, "continuous"), { recursive: true });
  mkdirSync(join(site.backups, "continuous"));
}

const removed = () => site.events.flatMap((event) => (event.type === "removed" ? event.path : []));
const storedCount = async () => (await listBucket(site.bucket)).entries.length;
const storedPolicy = () => JSON.parse(String(site.bucket.objects.get(POLICY_KEY)));

test.each([
  ["three attempts at a restore", ["second", "third", "fourth"]],
  ["a restore, its undo and another restore", ["second", "first", "third"]],
])("%s delete nothing", async (_what, clusterIds) => {
  await followForWeeks(4, { bytesMax: 3_000 });
  await follow(55 * MINUTE_MS);
  site.events.length = 0;
  for (const clusterId of clusterIds) {
    site.cluster = { ...site.cluster, clusterId };
    await follow(MINUTE_MS);
  }
  expect(removed()).toEqual([]);
});

test.each([2, 55])("two restarts delete old history before an incident of %i minutes", async (minutes) => {
  await followForWeeks(4, { bytesMax: 3_000 });
  const incident = await follow(minutes * MINUTE_MS);
  await follow(MINUTE_MS);
  await follow(MINUTE_MS);
  expect(removed()).not.toEqual([]);
  expect(removed()).not.toContain(incident);
});

test.each(["intact", "missing", "damaged", "forged"])(
  "a cleared directory on a full disk costs the bucket nothing (%s policy)",
  async (policy) => {
    await followForWeeks(5);
    const forged = JSON.stringify({ clusterId: "first", bytesMax: 0, ageMsMax: 1 });
    if (policy === "missing") site.bucket.objects.delete(POLICY_KEY);
    if (policy === "damaged") site.bucket.objects.set(POLICY_KEY, Buffer.from("{"));
    if (policy === "forged") site.bucket.objects.set(POLICY_KEY, Buffer.from(forged));
    clearDirectory();
    vi.mocked(freeBytesIn).mockResolvedValue(100);
    await followForWeeks(2);
    expect(await storedCount()).toBe(7);
  },
);

test("the bucket's limit survives a new disk and a rebuild, until a setting lowers it", async () => {
  await follow(WEEK_MS, { bytesMax: 20 * GIB });
  clearDirectory();
  rmSync(join(site.backups, ".offsite"), { recursive: true });
  site.cluster = { ...site.cluster, clusterId: "rebuilt" };
  await follow(WEEK_MS);
  expect(storedPolicy()).toMatchObject({ bytesMax: 20 * GIB });
  await follow(WEEK_MS, { bytesMax: 1 });
  expect(storedPolicy()).toMatchObject({ bytesMax: 1 });
});

test("a bucket without a policy goes on expiring under the limit that the directory stores", async () => {
  await followForWeeks(3, { bytesMax: 1 });
  site.bucket.objects.delete(POLICY_KEY);
  await follow(WEEK_MS);
  expect(await storedCount()).toBe(2);
});

test("a running writer asks for the bucket's policy only once", async () => {
  const requests: string[] = [];
  site.bucket.before = (method, key) => {
    if (key === POLICY_KEY) requests.push(method);
  };
  await using writer = new TwinWriter(site, {});
  for (let file = 0; file < 3; file++) {
    await writer.startFile();
    await writer.uploader.step();
    site.pass(WEEK_MS);
  }
  expect(requests).toEqual(["list", "put"]);
});

test("keys that may not replace the policy do not stop the expiry", async () => {
  site.bucket.before = (method, key) => {
    if (method === "put" && key === POLICY_KEY) throw new BackupError("REFUSED", "denied");
  };
  await followForWeeks(3, { bytesMax: 1 });
  expect(await storedCount()).toBe(2);
});
