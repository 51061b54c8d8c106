/** Whatever a live examination concludes from the log of a server, a paste concludes too. notices.test.ts does the same for clients. */
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { explainPaste } from "../../src/core.ts";
import { FINDINGS } from "../../src/findings/index.ts";
import { CASES } from "../findings/cases.ts";
import { codesOf, outputsOf, SESSIONS } from "./samples.ts";

const [leader = ""] = outputsOf(SESSIONS[0] ?? "");
const line = (second: number, text: string): string => `2026-03-02T11:00:${second}.000Z|000${second}|${text}\n`;

/** The counters of several observations find it. A log only confirms them. */
const NOT_FROM_A_LOG = ["link-flapping"];

const FROM_LOGS = Object.values(FINDINGS)
  .filter(({ code, log, sources }) => (log !== undefined || sources.includes("log")) && !NOT_FROM_A_LOG.includes(code))
  .map(({ code }) => code);

test.each(FROM_LOGS)("a paste finds %s in the logs of its live case", (code) => {
  const logs = CASES.filter((one) => one.code === code).flatMap(({ make, size = 3 }) => {
    const built = new SampleCluster(size);
    make(built);
    return built.observation().databases.flatMap(({ members }) => members.flatMap(({ logText }) => logText ?? []));
  });
  expect(logs, "a case with a log").not.toEqual([]);
  for (const log of logs) {
    // A paste takes equal lines for one that is quoted twice.
    let number = 10_000;
    expect(codesOf(explainPaste(log.replace(/\|\d{5}\|/g, () => `|${++number}|`)))).toContain(code);
  }
});

test("the leader's report of another server's disk is found without a status", () => {
  const report = explainPaste(line(10, "raft|INFO|8a6a reported I/O error"));
  expect([report.health, codesOf(report)]).toEqual(["critical", ["write-errors"]]);
});

test("a pause is measured by the timer of the pasted status, and no timer is proposed", () => {
  const pause = line(10, "timeval|WARN|Unreasonably long 2300ms poll interval (100ms user, 20ms system)");
  const withTimer = (ms: number): string => leader.replace(/Election timer: \d+/, `Election timer: ${ms}`) + pause;
  expect(explainPaste(withTimer(10_000))).toMatchObject({ health: "ok", logs: [{ findings: [] }] });
  expect(explainPaste(withTimer(2_000))).toMatchObject({ health: "warning" });
  expect(explainPaste(pause)).toMatchObject({ health: "unknown", logs: [{ findings: [{ code: "slow-poll" }] }] });
  for (const text of [pause, withTimer(2_000)]) expect(JSON.stringify(explainPaste(text))).not.toContain("ovnha timer");
});

test("a problem at the end of a rotated file is information if the log goes on", () => {
  const rotated = { name: "a/nb.log.1.gz", text: line(10, "raft|ERR|I/O error: write failed") };
  const health = (name: string): string => explainPaste([rotated, { name, text: line(20, "raft|INFO|well") }]).health;
  expect([health("a/nb.log"), health("b/nb.log"), health("a/sb.log")]).toEqual(["unknown", "critical", "critical"]);
});

test.each([
  ["controller-0/ovsdb-server-nb.log", "reconnect|INFO|tcp:192.0.2.1:6643: connecting...", "server"],
  ["ticket", "reconnect(ovn-northd)|INFO|tcp:192.0.2.1:6641: connecting...", "client"],
  ["ticket", "bridge|INFO|bridge br-int: added interface tap0 on port 1", "client"],
])("%s with %s is the log of a %s", (name, text, writer) => {
  expect(explainPaste([{ name, text: line(10, text) }]).logs).toMatchObject([{ writer }]);
});
