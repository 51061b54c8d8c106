/** The two traps of an upgrade. */
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess } from "../../src/core.ts";
import { earlyConversion } from "../../src/notices/early-conversion.ts";
import { forbidsConversion } from "../../src/observe/surroundings/start-options.ts";
import { withoutLeader, withReleases } from "./start-cases.ts";

test.each<[string, string, number, boolean]>([
  ["3.1.0", "3.5.0", 90, true],
  ["3.2.6", "3.3.0", 100, true],
  ["3.1.0", "3.5.0", 101, false],
  ["3.5.0", "3.1.0", 90, false],
  ["3.1.0", "3.2.0", 90, false],
  ["3.3.0", "3.5.0", 90, false],
])("%s and %s are deadlocked if the log of the first ends at %i: %s", (second, third, end, isDeadlocked) => {
  const cluster = withoutLeader(withReleases(new SampleCluster(), ["3.1.0", second, third]), end);
  const codes = assess(cluster.observation()).databases[0]?.findings.map(({ code }) => code);
  expect(codes?.includes("election-deadlock")).toBe(isDeadlocked);
});

/** node1 has the newer packages installed. */
function warning(
  running: readonly string[],
  { release = "3.5.0", installed = "2.0.0", keepsSchema = false, starting = "node1" } = {},
) {
  const seen = withReleases(new SampleCluster(), running).observation().databases[0]!;
  const servers = seen.members.map(({ member }, index) => ({
    member,
    database: seen.database,
    keepsSchema,
    release: index === 0 ? release : running[index],
    schema: { served: "1.0.0", installed: index === 0 ? installed : "1.0.0", path: "" },
  }));
  return earlyConversion(seen, servers, starting)?.text.replace(/.* on /, "");
}

test("a conversion at a start is a danger only to releases that cannot read it", () => {
  const old = ["3.1.0", "3.1.1", "2.17.6"];
  expect(warning(old)).toBe("node2, node3 would crash");
  expect(warning(["3.5.0", "3.1.0", "3.1.0"], { starting: "node2" })).toBe("node3 would crash");
  expect(warning(["3.5.0", "3.5.0", "3.1.0"], { starting: "node3" })).toBeUndefined();
  expect(warning(["3.1.0", "3.1.2", "2.17.7"])).toBeUndefined();
  expect(warning(old, { keepsSchema: true })).toBeUndefined();
  expect(warning(old, { release: "3.1.5" })).toBeUndefined();
  expect(warning(old, { installed: "1.0.0" })).toBeUndefined();
});

const OPTION = "--db-cluster-schema-upgrade=no";

test.each<[string, boolean]>([
  [`OVN_CTL_OPTS="--db-nb-addr=a ${OPTION}"`, true],
  [`OVN_CTL_OPTS=${OPTION}\r`, true],
  [`OVN_CTL_OPTS=--db-nb-addr=a \\\n  ${OPTION}`, true],
  [`OVN_NORTHD_OPTS='\n  --db-nb-addr=a\n  --no-db-cluster-schema-upgrade\n'`, true],
  [`OVN_CTL_OPTS="--db-nb-addr=a"\n${OPTION}`, false],
  [`OVN_CTL_OPTS=--db-nb-addr=a\n${OPTION}`, false],
  [`OVN_CTL_OPTS="${OPTION}"\nOVN_CTL_OPTS="--db-nb-addr=a"`, false],
  [`OVN_CTL_OPTS="--db-nb-addr=a" # ${OPTION}`, false],
  [`OVN_CTL_OPTS="${OPTION}ne"`, false],
  [`export OVN_CTL_OPTS="${OPTION}"`, false],
  [`OVN_OPTS="${OPTION}"`, false],
  ["", false],
])("the option reaches ovn-ctl from %j: %s", (text, isGiven) => {
  expect(forbidsConversion(text.split("\n"))).toBe(isGiven);
});
