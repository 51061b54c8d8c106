/** The gate lets no member go that cannot come back, and none while a member keeps crashing. */
import type { DiskFacts } from "@ovnha/cluster/core";
import { AT_MS, nameOf, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { gate } from "../../src/execute/gate/gate.ts";
import type { GateOptions } from "../../src/index.ts";

function codes(built: SampleCluster, options: GateOptions = {}): string[] {
  const previous = built.observation(AT_MS - 3_000);
  return gate(built.observation(), { member: nameOf(2), previous, ...options }).reasons.map(({ code }) => code);
}

const file = { path: "/d/sb.db" };

test.each<Partial<DiskFacts>>([
  {},
  { file, isOpenFile: false },
  { file, isVolatile: true },
  { file: { ...file, damage: "SHA-1" } },
])("the disk %j keeps its own member from going down", (facts) => {
  const built = new SampleCluster().disk(2, { process: "running", ...facts });
  expect(codes(built)).toContain("CANNOT_COME_BACK");
  expect(codes(built, { member: undefined })).toContain("CANNOT_COME_BACK");
  expect(codes(built, { member: nameOf(3) })).not.toContain("CANNOT_COME_BACK");
});

test("a file in memory is safe if the host stays up", () => {
  const built = new SampleCluster().disk(2, { process: "running", file, isVolatile: true });
  expect(codes(built, { keepsMemory: true })).toEqual([]);
});

test.each([
  [[29, 19, 9], "", ["CRASHING"]],
  [[41, 31, 21], "", []],
  [[19, 9], "", []],
  [[900, 19, 9], "", []],
  [[29, 19, 9], "terminating with signal 15 (Terminated)\n", []],
])("another member that started %j seconds ago %s", (agos, end, wanted) => {
  const built = new SampleCluster();
  const starts = agos.map(
    (ago) => `${new Date(AT_MS - ago * 1_000).toISOString()}|00001|vlog|INFO|opened log file x\n`,
  );
  built.at(3).logText = starts.join(end);
  expect(codes(built)).toEqual(wanted);
});

test("a member that its monitor restarts is one reason, and only that member may go down in spite of it", () => {
  const built = new SampleCluster();
  const line = (ago: number, text: string): string => `${new Date(AT_MS - ago * 1_000).toISOString()}|00005|${text}\n`;
  const crash = "daemon_unix(monitor)|ERR|1 crashes: pid 7 died, killed (Aborted), restarting";
  built.at(3).logText = [20, 10].map((ago) => line(ago, crash) + line(ago, "memory|INFO|monitors:0")).join("");
  expect(codes(built, { accept: ["crashing"] })).toEqual(["CRASHING"]);
  expect(codes(built, { accept: ["crashing"], member: nameOf(3) })).toEqual([]);
});
