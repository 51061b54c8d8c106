/** Reading continuous files from a bucket that is damaged, hostile or changing. */
import { readdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { temporaryFolder } from "@ovnha/testkit";
import { beforeEach, expect, test } from "vitest";
import { BackupError, downloadBucket, listBucket } from "../../src/index.ts";
import { problemsHidingData } from "../../src/offsite/copies.ts";
import { MemoryBucket } from "./memory-bucket.ts";
import { expectCurrent, restore } from "./restored.ts";
import { SimulatedSite, uuid } from "./simulated-site.ts";

let bucket: MemoryBucket;
let site: SimulatedSite;
/** The third and last segment with data. An empty one follows it. */
let lastKey: string;
beforeEach(async () => {
  bucket = new MemoryBucket();
  site = new SimulatedSite(bucket);
  site.startFile();
  await site.run(3);
  lastKey = [...bucket.objects.keys()].at(-1) ?? "";
  await site.run(1, 0);
});

async function expectPrefix(kind: string): Promise<void> {
  const intactMs = site.nowMs - 4_000;
  expect(await restore(site, bucket)).toMatchObject({
    entries: [{ index: 3, covered: [{ toMs: intactMs }] }],
    problems: [{ kind, database: "Lab", claimedMs: site.nowMs, intactMs }],
  });
}

test("a missing segment is reported, and the part before it stays usable", async () => {
  bucket.objects.delete(lastKey);
  await expectPrefix("missing");
  expect(await listBucket(bucket)).toMatchObject({ entries: [{ index: 3 }], problems: [{ kind: "missing" }] });
});

test.each<[string, (bytes: Buffer) => Buffer]>([
  ["is empty", () => Buffer.alloc(0)],
  ["is truncated", (bytes) => bytes.subarray(0, -3)],
  ["has changed data", (bytes) => bytes.fill(0, bytes.length - 30, bytes.length - 25)],
  [
    "has a changed state",
    (bytes) => Buffer.from(bytes.toString("latin1").replace('"startMs":1', '"startMs":2'), "latin1"),
  ],
  ["is a copy of another", () => [...bucket.objects.values()].at(-3) as Buffer],
  ["is a gzip bomb", (bytes) => Buffer.concat([bytes, gzipSync(Buffer.alloc(2 ** 22))])],
])("a segment that %s is reported, and the part before it stays usable", async (_, damage) => {
  bucket.objects.set(lastKey, damage(bucket.objects.get(lastKey) as Buffer));
  await expectPrefix("damaged");
});

test("an older file takes the place of candidates that have lost their snapshots", async () => {
  for (let file = 0; file < 2; file++) {
    const name = basename(site.startFile());
    await site.run(2);
    await bucket.delete([...bucket.objects.keys()].filter((key) => key.includes(`${name}/000000000000-`)));
  }
  const lost = { kind: "missing", intactMs: undefined };
  expect(await restore(site, bucket)).toMatchObject({ entries: [{ index: 4 }], problems: [lost, lost] });
});

test.each([
  ["the same", uuid(1), 10, 0],
  ["a rebuilt", uuid(2), 2e9, 0],
  ["a bootstrapped", uuid(2), 10, 1],
])("whether a later backup of %s cluster makes up for a lost segment", async (_, clusterId, index, count) => {
  bucket.objects.delete(lastKey);
  const { entries, problems } = await listBucket(bucket);
  const later = entries.map((entry) => ({ ...entry, clusterId, index, endMs: site.nowMs + 1 }));
  expect(problemsHidingData(problems, [...later, ...entries])).toHaveLength(count);
});

test("a merge during the download is not a problem", async () => {
  bucket.before = async (_, key) => {
    if (key !== lastKey) return;
    bucket.before = undefined;
    await site.run(16);
  };
  await expectCurrent(site);
  expect(bucket.objects.has(lastKey)).toBe(false);
});

test("a failing request is an error, and leaves no older data behind", async () => {
  bucket.before = (_, key) => {
    if (key === lastKey) throw new BackupError("LIMIT", "throttled");
  };
  const into = temporaryFolder();
  await expect(downloadBucket(bucket, { into })).rejects.toMatchObject({ code: "LIMIT" });
  expect(readdirSync(into, { recursive: true })).toEqual(["continuous"]);
});

test("an earlier download is extended if it is intact, and replaced if it is not", async () => {
  const into = temporaryFolder();
  await expectCurrent(site, into);
  await site.run(1);
  bucket.requests = 0;
  await expectCurrent(site, into);
  expect(bucket.requests).toBe(3);
  writeFileSync(join(into, "continuous", basename(site.path)), "damage", { flag: "r+" });
  await expectCurrent(site, into);
});

test("foreign keys and site files never become local files", async () => {
  const name = basename(site.path);
  const segment = basename([...bucket.objects.keys()][0] ?? "");
  const huge = `continuous/${name}/000000000000-999999999999-1-1-a.gz`;
  for (const key of [`continuous/../${segment}`, `continuous/../../${name}/${segment}`, `..\\${name}`, "..", huge])
    bucket.objects.set(key, Buffer.from("foreign"));
  const parent = temporaryFolder();
  const into = join(parent, "into");
  await expectCurrent(site, into);
  const files = ["", "/continuous", `/continuous/${name}`, `/continuous/${name}.stream.json`];
  expect(readdirSync(parent, { recursive: true }).sort()).toEqual(files.map((file) => `into${file}`));
  await downloadBucket(bucket, { into, siteCopies: true });
  expect(readdirSync(join(into, "continuous"))).toContain(`${name}.site.yaml`);
});
