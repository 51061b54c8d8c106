/** A notice names the cause, so that the reader needs no second command to find it. */
import { AT_MS, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess, type FoundNotice, type NoticeFacts } from "../src/core.ts";
import { NOTICES, noticesOf } from "../src/notices/notices.ts";
import { NORTH } from "./two-databases.ts";

const cluster = new SampleCluster(3);
for (const index of [1, 2, 3])
  cluster.disk(index, { process: "running", file: { path: "/db", sizeBytes: index * 102_400 } });
const observation = cluster.observation();
const base = { observation, verdict: assess(observation), duration: String, backupFolder: "/b", isForDoctor: true };
const notices = (more: Partial<NoticeFacts>): FoundNotice[] => noticesOf({ ...base, ...more });
const NO_BACKUP = [{ database: "OVN_Southbound", ageMaxMs: 1, last: undefined, earlier: [] }];

test.each([
  ["missing", "info", "/b does not exist"],
  ["not-a-directory", "warning", "/b is not a directory"],
] as const)("a backup path that is %s has one notice", (pathFault, severity, text) => {
  const backupDisk = { freeBytes: 0, isReadOnly: false, pathFault };
  expect(notices({ backupDisk, sources: { backups: false } })).toMatchObject([
    { code: "backup-blocked", severity, text: expect.stringContaining(text) },
  ]);
});

test("a source that cannot be read shows its error", () => {
  const [notice] = notices({ sources: { backups: false, limits: false }, sourceErrors: { backups: "/b:\nEACCES" } });
  expect(notice).toMatchObject({ command: [], remedy: expect.not.stringContaining("metrics") });
  expect(notice?.text).toContain("backups (/b: EACCES), limits (no response in time).");
});

test.each([
  [{ freeBytes: 1e9, isReadOnly: true }, /is read-only/],
  [{ freeBytes: 8_192, isReadOnly: false }, /has 8.* free, but a backup may need up to 100/],
])("without a backup, %j is a warning before backup-stale", (backupDisk, text) => {
  expect(notices({ backups: NO_BACKUP, backupDisk })).toMatchObject([
    { code: "backup-blocked", severity: "warning", text: expect.stringMatching(text) },
    { code: "backup-stale" },
  ]);
});

test("a disk with room for a first backup is not blamed", () => {
  const backupDisk = { freeBytes: 150_000, isReadOnly: false };
  expect(notices({ backups: NO_BACKUP, backupDisk })).toMatchObject([{ code: "backup-stale" }]);
});

test.each([
  [1, "at 2027-01-09 23:58:00 UTC."],
  [100, "from 2027-01-09 23:58:00 to 23:59:40 UTC."],
  [130, "from 2027-01-09 23:58:00 to 2027-01-10 00:00:10 UTC."],
])("rows that were deleted within %d s were deleted %s", (seconds, text) => {
  const sinceMs = Date.parse("2027-01-09T23:58:00Z");
  const selection = { sinceMs, untilMs: sinceMs + seconds * 1_000, tables: undefined, client: "gc", from: undefined };
  const deletion = { tables: [{ table: "ACL", deleted: 24, before: 24 }], transactions: 2, comment: "gc", selection };
  expect(notices({ changes: { deletions: [deletion] } })[0]?.text).toContain(`were deleted ${text}`);
});

test("the advice for a stopped ovn-northd says where ovnha looked", () => {
  const both = <T extends object>([one]: readonly T[]) =>
    ["OVN_Northbound", "OVN_Southbound"].map((database) => ({ ...(one as T), database }));
  const members = [{ member: "m1", state: "stopped", cutOff: [], folder: "/run/ovn" }] as const;
  const found = NOTICES.find(({ code }) => code === "northd-down")?.check({
    ...base,
    observation: { ...observation, databases: both(observation.databases) },
    verdict: { ...base.verdict, databases: both(base.verdict.databases) },
    readings: [{ atMs: AT_MS, members, north: NORTH, isFromOtherNorthbound: false }],
  });
  expect(found?.remedy).toContain("looked for the PID file /run/ovn/ovn-northd.pid, and");
});
