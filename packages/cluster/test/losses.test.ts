/** What the notices say about lost rows, and when a mass deletion is their cause. */
import { AT_MS, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess, type NoticeFacts } from "../src/core.ts";
import { noticesOf } from "../src/notices/notices.ts";
import { DELETION } from "./notice-samples.ts";

const NB = "OVN_Northbound";
const SB = "OVN_Southbound";
const REPLACED = { database: NB, clusterId: "1a2b3c4d", answer: "no", reason: "differs", isUnread: false } as const;
const EMPTIED = { ...REPLACED, backupPath: "/b/nb.db", deletedRows: 30 };
const goodAt = (atMs: number) => ({
  database: NB,
  ageMaxMs: 86_400_000,
  last: { atMs, rows: 9, durableRows: 9, bytes: 1 },
  earlier: [],
});
const SHRUNK = { ...goodAt(AT_MS + 1), earlier: [{ atMs: AT_MS - 1, rows: 900, durableRows: 900 }] };
const failed = (...losses: string[]) => ({ ...goodAt(AT_MS - 1), failed: { path: "/b/new.db", losses } });

function noticeOf(code: string, more: Partial<NoticeFacts>, down: readonly number[] = []) {
  const cluster = new SampleCluster(3);
  for (const index of down) cluster.kill(index);
  const observation = cluster.observation();
  const judged = assess(observation);
  const verdict = { ...judged, databases: judged.databases.map((each) => ({ ...each, database: NB })) };
  const facts = { observation, verdict, duration: String, changes: { deletions: [DELETION] }, ...more };
  return noticesOf(facts).find((notice) => notice.code === code);
}

test.each<[string, Partial<NoticeFacts>, string[] | undefined]>([
  ["no loss", {}, undefined],
  ["an emptied database", { doubts: [EMPTIED] }, ["data-missing"]],
  ["a backup with fewer rows", { backups: [failed("ACL has 0 rows")] }, ["backup-failed"]],
  ["a damaged backup", { backups: [failed()] }, undefined],
  ["a rollback", { doubts: [{ ...EMPTIED, deletedRows: undefined }] }, undefined],
  ["a much larger loss", { doubts: [{ ...EMPTIED, deletedRows: 300 }] }, undefined],
  ["an emptied Southbound", { doubts: [{ ...EMPTIED, database: SB }] }, undefined],
  ["a Southbound backup with fewer rows", { backups: [{ ...failed("Chassis has 0 rows"), database: SB }] }, undefined],
  ["a later good backup that is much smaller", { backups: [SHRUNK] }, undefined],
  ["another cluster", { doubts: [REPLACED] }, undefined],
  ["the loss of a later backup's rows", { doubts: [EMPTIED], backups: [goodAt(AT_MS + 1)] }, undefined],
])("what a mass deletion leads to beside %s", (_name, facts, expected) => {
  expect(noticeOf("mass-deletion", facts)?.leadsTo).toEqual(expected);
});

test("a Northbound that cannot commit must be repaired before its rows are restored", () => {
  expect(noticeOf("mass-deletion", { doubts: [EMPTIED] }, [2])?.leadsTo).toEqual(["data-missing"]);
  expect(noticeOf("mass-deletion", { doubts: [EMPTIED] }, [2, 3])?.leadsTo).toBeUndefined();
});

test("a failed backup does not put the rows before the repair of a cluster", () => {
  expect(noticeOf("mass-deletion", { backups: [failed("ACL has 0 rows")] }, [2])?.leadsTo).toBeUndefined();
});

test("the advice keeps the recovery for a deletion that cannot be undone", () => {
  expect(noticeOf("mass-deletion", { doubts: [EMPTIED] })?.remedy).toMatch(/refused, run .ovnha recover/);
});

test("one comment is only an example of many transactions", () => {
  const changes = { deletions: [{ ...DELETION, transactions: 2 }] };
  expect(noticeOf("mass-deletion", { changes })?.text).toContain('comments such as "gc"');
});

test.each([true, false])("the advice about a bucket prefix depends on the bucket (%s)", (hasBucket) => {
  const notice = noticeOf("data-replaced", { doubts: [{ ...REPLACED, hasBucket }] });
  expect(notice?.remedy.includes("bucket prefix")).toBe(hasBucket);
});
