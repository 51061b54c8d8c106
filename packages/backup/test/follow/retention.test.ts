/** Which files of a continuous backup may be deleted, and under which policy. */
import { expect, test } from "vitest";
import { type ContinuousEntry, continuousEntry } from "../../src/catalogue/entry.ts";
import { planDeletions } from "../../src/catalogue/deletion.ts";
import { lostPeriods } from "../../src/catalogue/retention.ts";
import { chooseBucketPolicy, choosePolicy } from "../../src/follow/policy.ts";
import type { RetentionPolicy } from "../../src/store/retention-policy.ts";
import type { StreamState } from "../../src/store/stream-state.ts";

const DAY_MS = 86_400_000;
const GIB = 2 ** 30;
const site = { clusterId: "a", globalRow: "g" };

function file(path: string, startMs: number, durationMs: number, more: Partial<StreamState> = {}) {
  const period = { startMs, currentMs: startMs + durationMs, gaps: [] };
  const content = { database: "Lab", index: startMs, snapshotBytes: 90, syncedBytes: 100 };
  const state = { format: "ovnha-stream", formatVersion: 1, ...site, ...period, ...content, ...more } as const;
  return continuousEntry({ path, state });
}

const day = (n: number, more: Partial<StreamState> = {}) => file(`day ${n}`, n * DAY_MS, DAY_MS, more);
const WEEK = [0, 1, 2, 3, 4, 5, 6].map((n) => day(n));
const restarts = (count: number, more: Partial<StreamState> = {}) =>
  Array.from({ length: count }, (_none, n) => file("restart", 7 * DAY_MS + n * 10_000, 5_000, more));
const paths = (files: readonly ContinuousEntry[]) => files.map(({ path }) => path);
const expired = (files: readonly ContinuousEntry[], policy: RetentionPolicy) =>
  paths(planDeletions(files, { cause: "expired", site, policy, nowMs: 7 * DAY_MS }).deleted);

test.each([
  [{ bytesMax: 700 }, []],
  [{ bytesMax: 599 }, ["day 0", "day 1"]],
  [{ bytesMax: 700, ageMsMax: 5.5 * DAY_MS }, ["day 0"]],
  [{ bytesMax: 0, ageMsMax: 1 }, ["day 0", "day 1", "day 2", "day 3", "day 4"]],
])("%o deletes %o", (policy, expected) => {
  expect(expired(WEEK, policy)).toEqual(expected);
});

test.each([
  ["idle", { index: 6 * DAY_MS, snapshotBytes: 100 }, 0],
  ["busy", {}, 2],
])("a crash loop evicts at most a quarter of the files (%s cluster)", (_name, more, lostDays) => {
  let files = WEEK;
  for (const next of restarts(30, more)) {
    const all = [...files, next];
    const { deleted } = planDeletions(all, { cause: "expired", site, policy: { bytesMax: 900 }, nowMs: next.endMs });
    files = all.filter((each) => !deleted.includes(each));
  }
  expect(paths(files)).toEqual(paths([...WEEK.slice(lostDays), ...restarts(2 + lostDays)]));
});

test("a single short file outlives older history", () => {
  expect(expired([...WEEK, ...restarts(1), day(8), day(9)], { bytesMax: 900 })).toEqual(["day 0"]);
});

test("recent files of some minutes outlive older history, however many there are", () => {
  const recent = [0, 1, 2, 3, 4, 5].map((n) => file("recent", 7 * DAY_MS + n * 600_000, 600_000));
  expect(expired([...WEEK, ...recent], { bytesMax: 1_000 })).toEqual(["day 0", "day 1", "day 2"]);
});

test("the policy applies again three days after a restore", () => {
  const restored = [7, 8, 9].map((n) => day(n, { clusterId: "b" }));
  expect(expired([...WEEK, ...restored.slice(0, 2)], { bytesMax: 700 })).toEqual([]);
  expect(expired([...WEEK, ...restored], { bytesMax: 700 })).toEqual(["day 0", "day 1", "day 2"]);
});

test("the limit on the number of files deletes only short ones", () => {
  const longAgo = Array.from({ length: 250 }, (_none, n) => day(-1 - n));
  expect(expired([...longAgo, ...restarts(205)], { bytesMax: GIB })).toEqual(["restart", "restart", "restart"]);
});

test("another site's files are neither counted nor deleted", () => {
  const foreign = [-3, -2, -1].map((n) => day(n, { clusterId: "x", globalRow: "y" }));
  expect(expired([...foreign, ...WEEK], { bytesMax: 600 })).toEqual(["day 0"]);
});

test("a full disk costs only what is missing, and never an essential file", () => {
  const files = [day(-2, { clusterId: "before the restore" }), day(-1, { index: 1e12 }), ...WEEK];
  const toFree = (missingBytes: number) =>
    paths(planDeletions(files, { cause: "disk-full", site, currentPath: "day 0", missingBytes }).deleted);
  expect(toFree(101)).toEqual(["day 1", "day 2"]);
  expect(toFree(600)).toHaveLength(6);
  expect(toFree(601)).toEqual([]);
});

test("a deletion loses only what no other file covers", () => {
  const deleted = file("deleted", 0, 100, { gaps: [{ fromMs: 10, toMs: 20 }] });
  expect(lostPeriods(deleted, [deleted, file("next", 80, 100)])).toEqual([
    { fromMs: 0, toMs: 10 },
    { fromMs: 20, toMs: 80 },
  ]);
});

const STORED = { bytesMax: 20 * GIB, ageMsMax: DAY_MS };
test.each([
  ["a new directory", {}, {}, { bytesMax: GIB }],
  ["a small disk", {}, { freeBytes: GIB }, { bytesMax: GIB / 4 }],
  ["a disk that has grown", {}, { stored: { bytesMax: 1, hasDefaultSize: true } }, { bytesMax: GIB }],
  [
    "a disk that has filled up",
    {},
    { stored: { bytesMax: GIB, hasDefaultSize: true }, freeBytes: 0 },
    { bytesMax: GIB },
  ],
  ["a run without options", {}, { stored: STORED }, STORED],
  ["a lower limit", { bytesMax: 1 }, { stored: STORED }, { ...STORED, bytesMax: 1 }],
  ["a removed period", { ageMsMax: Number.POSITIVE_INFINITY }, { stored: STORED }, { ageMsMax: undefined }],
  ["a former standby", { bytesMax: 1, ageMsMax: 1, wasStandby: true }, { stored: STORED }, STORED],
  ["files without a policy", {}, { files: [0, 1, 2].map((n) => day(n, { syncedBytes: GIB })) }, { bytesMax: 5 * GIB }],
])("the policy for %s", (_name, request, facts, expected) => {
  expect(choosePolicy(request, { stored: undefined, files: [], freeBytes: 8 * GIB, ...facts })).toMatchObject(expected);
});

test.each([
  ["a small local disk", {}, {}, { bytesMax: GIB }],
  ["files without a policy", {}, { fileSizes: Array(50).fill(GIB) }, { bytesMax: 52 * GIB }],
  ["a stored limit that is exceeded", {}, { stored: STORED, fileSizes: [50 * GIB] }, { bytesMax: 20 * GIB }],
  ["a policy that only the directory has", {}, { local: STORED, fileSizes: [50 * GIB] }, STORED],
  ["a former standby", { bytesMax: 1, wasStandby: true }, { stored: STORED }, { bytesMax: 20 * GIB }],
])("the bucket's policy for %s", (_name, request, facts, expected) => {
  const local = { bytesMax: 1, hasDefaultSize: true };
  expect(chooseBucketPolicy(request, { stored: undefined, local, fileSizes: [], ...facts })).toMatchObject(expected);
});
