/** When the findings about starts and listeners stay silent, and when their advice holds back. */
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess, type Finding } from "../../src/index.ts";
import { dropOf, LOCKED, withLog } from "./start-cases.ts";

const found = (built: SampleCluster): readonly Finding[] => assess(built.observation()).databases[0]?.findings ?? [];
const codes = (built: SampleCluster): string[] => found(built).map(({ code }) => code);

test("a second start beside a working server is no finding, and no write error", () => {
  const built = withLog(new SampleCluster(3), 2, [LOCKED]);
  built.at(2).logText +=
    "ovsdb-server: I/O error: /db/sb.db: failed to lock lockfile (Resource temporarily unavailable)\n";
  expect(codes(built)).toEqual([]);
});

test("a lock whose holder has ended is no finding", () => {
  const built = withLog(new SampleCluster(3).kill(2), 2, [LOCKED]).disk(2, { process: "stopped" });
  expect(codes(built)).not.toContain("file-locked");
});

test("the holder of a lock is ended only if the quorum can spare it", () => {
  const adviceOf = (built: SampleCluster): string | undefined => {
    Object.assign(withLog(built, 2, [LOCKED]).at(2), { status: new SampleCluster(3).kill(2).at(2).status });
    return found(built).find(({ code }) => code === "file-locked")?.remedy.text;
  };
  expect(adviceOf(new SampleCluster(3))).toContain("kill 812");
  expect(adviceOf(new SampleCluster(3).kill(3))).toContain("leave it running");
});

test("hosts that die once, and probes that were raised, are not the fault of the default probe", () => {
  const once = ["10.1.0.1", "10.1.0.2", "10.1.0.3"].map((host) => dropOf(host));
  expect(codes(withLog(new SampleCluster(3), 2, once))).toEqual([]);
  expect(codes(withLog(new SampleCluster(3), 2, Array(3).fill(dropOf("10.1.0.1", 60))))).toEqual([]);
});

test("the elections of an earlier cluster on the same host do not count", () => {
  const election = [
    "raft|INFO|term 2: 1500 ms timeout expired, starting election",
    "raft|INFO|term 2: elected leader by 1",
  ];
  const after = (id: string): string[] => {
    const built = withLog(new SampleCluster(3), 2, [
      `raft|INFO|local server ID is ${id}`,
      ...Array(5).fill(election).flat(),
    ]);
    const before = built.at(2).logText;
    withLog(built, 2, ["vlog|INFO|opened log file x", "raft|INFO|local server ID is 2222"]);
    built.at(2).logText = `${before}${built.at(2).logText}`;
    return codes(built);
  };
  expect(after("2222")).toEqual(["frequent-elections"]);
  expect(after("9999")).toEqual([]);
});
