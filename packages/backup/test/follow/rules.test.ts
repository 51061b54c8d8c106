/** The pure rules of a continuous backup. */
import { expect, test } from "vitest";
import { chooseCandidate } from "../../src/follow/edge/choose-source.ts";
import type { Candidate } from "../../src/take/choose-member.ts";
import { covers } from "../../src/catalogue/coverage.ts";
import { continuousEntry } from "../../src/catalogue/entry.ts";
import { hasSameData } from "../../src/catalogue/clusters.ts";
import { checkpointOf, type MemberReport } from "../../src/follow/progress.ts";
import { nextAttemptMs, repeatedAttempt } from "../../src/follow/snapshot-pace.ts";
import { formatStreamState, parseStreamState, type StreamGap, withGap } from "../../src/store/stream-state.ts";
import { fileTransaction } from "../../src/follow/transaction.ts";

const STATE = {
  format: "ovnha-stream",
  formatVersion: 1,
  database: "OVN_Northbound",
  clusterId: "a",
  startMs: 100,
  currentMs: 10_000,
  index: 7,
  snapshotBytes: 10,
  syncedBytes: 20,
  gaps: [],
} as const;

test("a state file is read back, and any other text is ignored", () => {
  expect(parseStreamState(formatStreamState(STATE))).toEqual(STATE);
  for (const text of ["", "{", "null", JSON.stringify({ ...STATE, formatVersion: 2 })])
    expect(parseStreamState(text)).toBeUndefined();
});

test("a file covers its own period, except for every gap that it ever had", () => {
  const all = Array.from({ length: 300 }, (_none, n) => ({ fromMs: 200 + 10 * n, toMs: 205 + 10 * n }));
  const state = { ...STATE, gaps: all.reduce<StreamGap[]>(withGap, []) };
  const entry = continuousEntry({ path: "file", state });
  expect(state.gaps).toHaveLength(100);
  expect(all.filter(({ fromMs }) => covers(entry, fromMs + 1))).toEqual([]);
  expect([99, 100, 10_000, 10_001].map((ms) => covers(entry, ms))).toEqual([false, true, true, false]);
});

test.each([
  ["the same cluster", { clusterId: "a" }, true],
  ["a manual rebuild", { clusterId: "b", globalRow: "g" }, true],
  ["a refilled bootstrap", { clusterId: "b", globalRow: "h" }, false],
  ["an empty bootstrap", { clusterId: "b" }, false],
])("%s", (_name, cluster, expected) => {
  expect(hasSameData(cluster, { clusterId: "a", globalRow: "g" })).toBe(expected);
});

test.each([[{ T: 1 }], [{ T: { u: 1 } }], [{ T: { u: { initial: {} } } }]])("the update %j is refused", (tables) => {
  expect(() => fileTransaction(tables, 0)).toThrow(expect.objectContaining({ code: "INCONSISTENT" }));
});

test("only a leader together with a majority confirms a time", () => {
  const report = (askedMs: number, index: number, leader: boolean) =>
    ({ remote: "", askedMs, row: { cid: "a", index, leader, connected: true } }) as MemberReport;
  const silent = { remote: "", askedMs: 99 };
  expect(checkpointOf([report(30, 7, true), silent, silent], "a").currentMs).toBeUndefined();
  expect(checkpointOf([report(30, 7, false), report(20, 7, false), silent], "a").currentMs).toBeUndefined();
  expect(checkpointOf([report(30, 7, true), report(20, 9, false), report(1, 2, false)], "a")).toEqual({
    index: 9,
    currentMs: 20,
  });
});

test("repeated snapshots back off even if they succeed, but never delay one for another reason", () => {
  const last = { clusterId: "a", reason: "log-size", endMs: 0, tookMs: 8_000, failures: 0, repeats: 0 } as const;
  expect([0, 1, 9].map((repeats) => nextAttemptMs({ ...last, repeats }))).toEqual([8_000, 16_000, 60_000]);
  expect(repeatedAttempt(last, last, 1)).toBe(last);
  expect(repeatedAttempt(last, { clusterId: "a", reason: "cannot-resume" }, 1)).toBeUndefined();
});

test("a failed snapshot is repeated on the next follower, and never on the leader", () => {
  const all = ["leader", "in use", "idle"].map(
    (remote) => ({ member: { remote }, row: { leader: remote === "leader" } }) as Candidate,
  );
  expect([0, 1, 2].map((failures) => chooseCandidate(all, "in use", failures)?.member.remote)).toEqual([
    "idle",
    "in use",
    "idle",
  ]);
  expect(chooseCandidate(all.slice(0, 1), undefined, 3)).toBe(all[0]);
});
