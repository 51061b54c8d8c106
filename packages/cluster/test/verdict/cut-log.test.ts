/** A log that has lost committed entries, and what only looks like it. */
import { AT_MS, CLUSTER_ID, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { type History, track } from "../../src/core.ts";
import { EMPTY_DATABASE } from "../../src/history/history.ts";

/** The sample cluster is in term 7, and its log ends with entry 100. */
function knowing(index: number, term: number, atMs = AT_MS - 60_000, clusterId = CLUSTER_ID): History {
  const known = { ...EMPTY_DATABASE, clusterId, committed: { index, term, atMs } };
  return { version: 1, databases: { OVN_Southbound: known } };
}

function lossOf(history: History, built = new SampleCluster()): string[] {
  const { findings = [] } = track(history, built.observation()).verdict.databases[0] ?? {};
  return findings.flatMap(({ code, evidence }) => (code === "content-lost" ? evidence.map(({ text }) => text) : []));
}

const electedWith = (last: number): SampleCluster => new SampleCluster().line(1, () => ({ nextIndex: last + 1 }));

test("a shorter log is a loss in any term, and stays one when new entries hide it", () => {
  for (const term of [6, 7, 8]) expect(lossOf(knowing(101, term))[0]).toContain("truncated to entry 100");
  const { history } = track(knowing(101, 7), new SampleCluster().observation());
  const grown = new SampleCluster();
  for (const member of grown.members) member.change(() => ({ log: { start: 2, end: 500 } }));
  expect(lossOf(history, grown)[0]).toContain("truncated to entry 100");
});

test("a later leader shows the loss, although its log has grown past it", () => {
  expect(lossOf(knowing(90, 6), electedWith(89))[0]).toContain("truncated to entry 89");
  expect(lossOf(knowing(90, 6), electedWith(90))).toEqual([]);
  expect(lossOf(knowing(90, 7), electedWith(50))).toEqual([]);
});

test("a lagging follower, a deposed leader and an old answer are no loss", () => {
  const lagging = new SampleCluster();
  lagging.at(2).change(() => ({ log: { start: 2, end: 50 } }));
  expect(lossOf(knowing(100, 7), lagging)).toEqual([]);
  expect(lossOf(knowing(120, 8), new SampleCluster().kill(2).kill(3))).toEqual([]);
  expect(lossOf(knowing(120, 7, AT_MS + 1))).toEqual([]);
});

test("the index of another cluster is not compared", () => {
  expect(lossOf(knowing(120, 6, 0, CLUSTER_ID.replace("1111", "2222"))).join()).not.toContain("truncated");
});

test("only a copy that can have the lost entries is named", () => {
  const withCopy = (madeMs: number): SampleCluster =>
    new SampleCluster().disk(1, { process: "running", copy: { path: "/db/sb.db.backup-1", madeMs } });
  expect(lossOf(knowing(101, 7), withCopy(AT_MS - 1_000))[1]).toContain("/db/sb.db.backup-1");
  expect(lossOf(knowing(101, 7), withCopy(AT_MS - 3_600_000))).toHaveLength(1);
});

test("a caller that observes every 10 s remembers the commit of each observation", () => {
  const { history } = track(undefined, new SampleCluster().observation());
  const before = { ...history.databases["OVN_Southbound"]!, committed: { index: 90, term: 7, atMs: AT_MS - 9_000 } };
  const after = track({ version: 1, databases: { OVN_Southbound: before } }, new SampleCluster().observation()).history;
  expect(after.databases["OVN_Southbound"]?.committed?.index).toBe(100);
});
