/** Which lines of ovn-northd count against the servers. */
import { AT_MS, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess } from "../../src/index.ts";
import { complaintsIn } from "../../src/observe/client-complaints.ts";
import { targetsOf } from "../../src/site/targets.ts";

const line = (agoMs: number, text: string): string => `${new Date(AT_MS - agoMs).toISOString()}|00012|${text}`;
const connected = (agoMs: number): string => line(agoMs, "reconnect|INFO|tcp:[10.0.0.1]:6642: connected");
const refused = (agoMs: number, why = "has stale data", port = 6642): string =>
  line(agoMs, `ovsdb_cs|WARN|tcp:[10.0.0.1]:${port}: clustered database server ${why}; trying another server`);

function codesFor(isConnected: boolean, ...lines: readonly string[]): string[] {
  const [target] = [...targetsOf([{ name: "node1", sb: { remote: "unix:/sb" } }]).values()].flat();
  if (target === undefined) throw new Error("no target");
  const built = new SampleCluster(3);
  Object.assign(built.at(1), { otherLogText: complaintsIn(lines.join("\n"), target, isConnected, AT_MS).join("\n") });
  return assess(built.observation()).databases.flatMap(({ findings }) => findings.map(({ code }) => code));
}

test("an ovn-northd that goes on refusing the servers is a finding", () => {
  expect(codesFor(true, refused(9_000), connected(1_001), refused(1_000))).toEqual(["clients-see-stale-data"]);
});

test.each([
  ["has connected since", [refused(9_000), refused(5_000), connected(1_000)]],
  [
    "was reset since",
    [refused(9_000), refused(5_000), line(1_000, "ovn_northd|INFO|Resetting southbound database cluster state")],
  ],
  ["has gone quiet", [refused(29_000), refused(21_000)]],
  ["means the other database", [refused(9_000, undefined, 6641), refused(1_000, undefined, 6641)]],
  [
    "has not seen yet that the cluster is back",
    [3, 2, 1].map((s) => refused(s * 1_000, "is disconnected from cluster")),
  ],
])("one that %s is none", (_what, lines) => {
  expect(codesFor(true, ...lines)).toEqual([]);
});
