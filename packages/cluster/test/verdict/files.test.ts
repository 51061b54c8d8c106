/** What files add to a verdict, and what they must not add. */
import { addressOf, AT_MS, CLUSTER_ID, idOf, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, it } from "vitest";
import { type FileFacts, track } from "../../src/index.ts";

const file = (facts: Partial<FileFacts>): FileFacts => ({
  path: "/db",
  serverId: idOf(3),
  clusterId: CLUSTER_ID,
  ...facts,
});
const LATER_MS = AT_MS + 5_000;

/** The findings by code, after one healthy sample. */
function found(cluster: SampleCluster) {
  const { history } = track(undefined, new SampleCluster().observation());
  const findings = track(history, cluster.observation(LATER_MS)).verdict.databases[0]?.findings ?? [];
  return new Map(findings.map((finding) => [finding.code, finding]));
}
const stopped = (facts: Partial<FileFacts>) =>
  found(new SampleCluster().kill(3).disk(3, { process: "stopped", file: file(facts) }, LATER_MS));

it("proposes a start only with a file that is fit", () => {
  expect(stopped({ damage: "cut", isTorn: true }).get("peer-down")?.remedy.kind).toBe("start");
  for (const facts of [
    { lastIndex: 60 },
    { lastIndex: 60, damage: "cut", isTorn: true },
    { damage: "hash" },
    { serverId: idOf(1) },
    { clusterId: idOf(9) },
  ])
    expect(stopped(facts).get("peer-down")?.remedy).toMatchObject({
      kind: "inspect",
      text: expect.stringMatching(/\(node3\).*`ovnha recover`/),
    });
});

it("does not count a leader that misses a member as a witness of its file", () => {
  expect(stopped({ damage: "hash" }).get("file-damaged")).toMatchObject({
    witnesses: ["node3"],
    remedy: { isDestructive: false },
  });
});

it("does not call a file old if its server has started since the reading", () => {
  const cluster = new SampleCluster();
  cluster.members[2] = new SampleCluster().kill(3).at(3);
  cluster.disk(3, { process: "stopped", file: file({ lastIndex: 60 }) }, LATER_MS);
  expect(found(cluster).has("state-went-backwards")).toBe(false);
});

it("blames the site file if the open file is that of another server", () => {
  const cluster = new SampleCluster().disk(2, { process: "running", isOpenFile: true, file: file({}) }, LATER_MS);
  expect([...found(cluster).keys()]).toEqual(["two-servers"]);
});

it.each([
  ["a member that started alone", 3, 1, 30, true],
  ["a server at a foreign address", 9, 1, 30, false],
  ["a member of a larger cluster", 3, 3, 30, false],
  ["a server with more rows", 3, 1, 900, false],
])("%s: address %i, %i listed, %i cells; may be stopped: %s", (_name, address, listed, cells, isDestructive) => {
  const cluster = new SampleCluster();
  cluster.at(3).change(({ servers }) => ({
    clusterId: { short: "9999", uuid: idOf(9) },
    address: addressOf(address),
    servers: servers?.slice(-listed),
  }));
  const answer = { ok: true, via: "test", atMs: AT_MS, tookMs: 1 } as const;
  cluster.at(1).memory = { ...answer, value: { cells: 100 } };
  cluster.at(3).memory = { ...answer, value: { cells } };
  expect(found(cluster).get("cluster-id-mismatch")?.remedy).toMatchObject({ isDestructive });
});
