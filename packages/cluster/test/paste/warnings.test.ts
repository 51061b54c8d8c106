/** No warning disappears, from a live log or from a pasted one. */
import { AT_MS, SampleCluster } from "@ovnha/testkit/sample-cluster";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { assess, track } from "../../src/core.ts";
import { findLogWarnings } from "../../src/paste/server-logs.ts";
import { explainPaste } from "../../src/index.ts";
import { timedLog } from "../findings/log-cases.ts";
import { dropOf } from "../findings/start-cases.ts";

const NO_ROUTE = "northd|WARN|No path for static route 0.0.0.0/0; next hop 203.0.113.77";
const SLOW_SYNC = "timeval(log_fsync3)|WARN|Unreasonably long 1502ms poll interval (0ms user, 0ms system)";

function examined(serverLog: string, northdLog = "") {
  const cluster = new SampleCluster();
  Object.assign(cluster.at(2), { logText: serverLog });
  const observation = cluster.observation();
  const { verdict, history } = track(undefined, observation);
  const northd = {
    member: "m1",
    state: "active",
    cutOff: [],
    northdLog: { path: "", text: northdLog, hostMs: AT_MS },
  } as const;
  return { verdict, ...findLogWarnings(observation, { verdict, history, notices: [] }, [northd]) };
}

test("every unknown warning is counted, live and in a paste, and none changes the health", async () => {
  const warnings = fc.array(fc.tuple(fc.constantFrom("lost a quoit", "has no sprong", "is twisty"), fc.nat()), {
    minLength: 1,
  });
  await fc.assert(
    fc.property(warnings, (all) => {
      const log = timedLog(
        all.map(([words, number]) => `ovsdb_file|WARN|row ${number} ${words}`),
        1_000,
      );
      const live = examined(log, log);
      expect(live.verdict.health).toBe("ok");
      const found = [...live.logErrors, explainPaste(log).logs[0]?.unexplained];
      const expected = [all.length, new Set(all.map(([words]) => words)).size];
      expect(found.map((each) => [each?.count, each?.kinds.length])).toEqual([expected, expected, expected]);
    }),
  );
});

test("the lines of a finding are listed until it fires", () => {
  const drops = (count: number) => examined(timedLog(Array(count).fill(dropOf("10.1.0.7")), 1_000));
  expect(drops(2).logErrors).toMatchObject([{ count: 2, kinds: [{ isMinor: true }] }]);
  expect(drops(3).verdict.databases[0]?.findings).toMatchObject([{ code: "default-probe" }]);
  expect(drops(3).logErrors).toEqual([]);
});

test("closed connections are routine", () => {
  const log = timedLog(["jsonrpc|WARN|unix#9: receive error: Connection reset by peer"], 1_000);
  expect(examined(log)).toMatchObject({ logErrors: [], routineWarnings: [{ count: 1 }] });
  const lost = timedLog(["reconnect|WARN|tcp:10.0.0.3:6643: connection dropped (No route to host)"], 1_000);
  expect(examined(lost)).toMatchObject({ logErrors: [{ count: 1 }], routineWarnings: [] });
});

/** Returns the lines that one sync thread logs for these errors. It numbers them from 1. */
function failedSyncs(thread: number, ...errors: readonly string[]): string {
  const time = new Date(AT_MS - 1_000).toISOString();
  return errors
    .map((error, at) => `${time}|0000${at + 1}|ovsdb_log(log_fsync${thread})|WARN|fsync failed (${error})\n`)
    .join("");
}

test.each(["Invalid argument", "Bad file descriptor"])("one failed sync per compaction is minor: %s", (error) => {
  const { logErrors } = examined(failedSyncs(3, error) + failedSyncs(5, error));
  expect(logErrors).toMatchObject([{ kinds: [{ count: 2, isMinor: true }] }]);
});

test.each([
  ["an I/O error", failedSyncs(3, "Input/output error")],
  ["an I/O error before a compaction", failedSyncs(3, "Input/output error") + failedSyncs(5, "Invalid argument")],
  ["a file system that cannot sync", failedSyncs(3, "Invalid argument", "Invalid argument")],
  [
    "the same after a compaction",
    failedSyncs(3, "Invalid argument", "Invalid argument") + failedSyncs(5, "Invalid argument"),
  ],
])("a failed sync is not minor: %s", (_name, log) => {
  expect(examined(log).logErrors[0]?.kinds[0]).toEqual({
    text: expect.stringContaining("fsync failed"),
    count: expect.any(Number),
    ageMs: 1_000,
  });
});

test.each([
  ["is stuck behind an idle leader", 99, 101, undefined],
  ["follows a busy leader", 120, 125, true],
])("one failed sync of a server that %s", (_name, matchIndex, end, isMinor) => {
  const cluster = new SampleCluster().line(2, () => ({ matchIndex: 99 }));
  Object.assign(cluster.at(2), { logText: failedSyncs(3, "Invalid argument") });
  const earlier = track(undefined, cluster.observation());
  cluster.line(2, () => ({ matchIndex }));
  cluster.at(1).change(() => ({ log: { start: 2, end } }));
  const observation = cluster.observation(AT_MS + 1_000);
  const { logErrors } = findLogWarnings(observation, { ...track(earlier.history, observation), notices: [] });
  expect(logErrors.flatMap(({ kinds }) => kinds.map((kind) => kind.isMinor))).toEqual([isMinor]);
});

test("a sync that fails on a full disk is a finding", () => {
  const { verdict } = examined(failedSyncs(3, "No space left on device"));
  expect(verdict.health).not.toBe("ok");
});

test("a flood about many named rows does not displace another warning", () => {
  const flood = [..."ghijklmnopqrstuvwxyz"].map((name) => `northd|WARN|duplicate logical port ${name}`);
  const [found] = examined(
    "",
    timedLog([NO_ROUTE, "northd|WARN|No path for routing policy", ...flood], 1_000),
  ).logErrors;
  expect(found).toMatchObject({ program: "ovn-northd", kinds: [{ text: NO_ROUTE }, { count: 1 }, { count: 20 }] });
});

test("an old warning of ovn-northd is listed as minor", () => {
  const [found] = examined("", timedLog([NO_ROUTE], 0, AT_MS - 7_200_000)).logErrors;
  expect(found?.kinds).toEqual([{ text: NO_ROUTE, count: 1, ageMs: 7_200_000, isMinor: true }]);
});

test("slow syncs are reported however long the election timer is", () => {
  const cluster = new SampleCluster();
  for (const member of cluster.members) member.change(() => ({ electionTimer: { ms: 16_000 } }));
  Object.assign(cluster.at(2), { logText: timedLog(Array(3).fill(SLOW_SYNC), 2_000) });
  const [database] = assess(cluster.observation()).databases;
  expect(database).toMatchObject({ health: "ok", findings: [{ code: "slow-disk", severity: "info" }] });
});

test.each([300, 3_000, 30_000])("an error of %i characters keeps its start and its reason", (length) => {
  const message = `cannot add the port: ${"{Op:mutate} ".repeat(length / 12)}: the reason`;
  const pasted = [`E0302 11:00:10.100000 7 groups.go:41] ${message}`, timedLog([`ovsdb_idl|WARN|${message}`], 0)];
  const found = [
    ...pasted.map((text) => explainPaste(text).logs[0]?.unexplained),
    ...examined(pasted[1] ?? "").logErrors,
  ];
  expect(found.map((each) => each?.kinds[0]?.text)).toEqual(
    Array(3).fill(expect.stringMatching(/cannot add the port.*: the reason$/)),
  );
});
