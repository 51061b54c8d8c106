/** The gate beside members of different releases. */
import { AT_MS, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { gate } from "../../src/execute/gate/gate.ts";

const RELEASES: Readonly<Record<string, string>> = { o: "3.1.0", p: "3.2.6", n: "3.3.0", m: "3.10.1" };

/** The first member leads. */
test.each<[string, string | undefined, boolean]>([
  ["ooo", "node1", true],
  ["oon", "node1", false],
  ["oon", undefined, false],
  ["oon", "node2", true],
  ["oon", "node3", true],
  ["onn", "node1", true],
  ["npn", "node1", false],
  ["oop", "node1", true],
  ["onm", "node1", true],
  ["ooonn", "node1", false],
  ["noonn", "node1", false],
  ["oooon", "node1", true],
  ["oonnn", "node1", true],
])("with the releases %s, the gate for %s is open: %s", (letters, member, isOpen) => {
  const cluster = new SampleCluster(letters.length);
  for (const [index, one] of cluster.members.entries()) {
    const value = `ovsdb-server (Open vSwitch) ${RELEASES[letters.charAt(index)]}`;
    one.version = { ok: true, value, via: "test", atMs: AT_MS, tookMs: 1 };
  }
  const { reasons } = gate(cluster.observation(), { member, previous: cluster.observation(AT_MS - 5_000) });
  expect(reasons.map(({ code }) => code)).toEqual(isOpen ? [] : ["MIXED_RELEASES"]);
});
