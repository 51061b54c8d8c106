/** Repeated events are judged over all members, and load by its share of the time. */
import { AT_MS, SampleCluster } from "@ovnha/testkit/sample-cluster";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { assess, explainPaste } from "../../src/core.ts";
import { timedLog } from "./log-cases.ts";

const TRANSFER = "raft|INFO|Transferring leadership to write a snapshot.";
const election = (term: number) => [
  `raft|INFO|term ${term}: 1200 ms timeout expired, starting election`,
  `raft|INFO|server 1111 is leader for term ${term}`,
];
const dropped = (host: number) =>
  `reconnect|ERR|tcp:10.9.0.${host}:4000: no response to inactivity probe after 60 seconds`;

function findingsIn(...logs: string[]) {
  const built = new SampleCluster(3);
  for (const [index, logText] of logs.entries()) Object.assign(built.at(index + 1), { logText });
  return assess(built.observation()).databases[0]!.findings;
}
const codesIn = (...logs: string[]) => findingsIn(...logs).map(({ severity, code }) => `${severity} ${code}`);

describe("events of the whole cluster", () => {
  test.each([
    ["info compaction-elections", 5, () => [TRANSFER]],
    ["warning frequent-elections", 5, election],
    ["info client-reconnects", 10, (host: number) => [dropped(host)]],
  ])("%s follows from %i events, whichever members log them", async (code, least, linesOf) => {
    const authors = fc.array(fc.nat(2), { maxLength: 14, size: "max" });
    await fc.assert(
      fc.property(authors, fc.integer({ min: 3_000, max: 240_000 }), (members, everyMs) => {
        const logs = ["", "", ""];
        for (const [index, member] of members.entries())
          logs[member] += timedLog(linesOf(index), 10, AT_MS - (members.length - index) * everyMs);
        expect(codesIn(...logs)).toEqual(members.length >= least ? [code] : []);
      }),
      { seed: 74, numRuns: 60 },
    );
  });

  test("an election with several candidates counts once", () => {
    const logs = [0, 30, 900].map((skewMs) => timedLog([1, 2, 3, 4].flatMap(election), 5_000, AT_MS - skewMs));
    expect(codesIn(...logs)).toEqual([]);
  });

  test("repeated pre-votes in one term count separately", () => {
    expect(codesIn(timedLog([7, 7, 7, 7, 7].flatMap(election), 5_000))).toEqual(["warning frequent-elections"]);
  });

  test("the evidence gives the rate, and the finding ends with the events", () => {
    const logs = (endMs: number) =>
      [0, 1].map((turn) => timedLog(Array(3).fill(TRANSFER), 60_000, endMs - turn * 30_000));
    expect(findingsIn(...logs(AT_MS))[0]?.evidence[0]?.text).toBe("6 times in 3 min, about every 30 s");
    expect(codesIn(...logs(AT_MS - 300_000))).toEqual([]);
  });
});

describe("sustained load", () => {
  const cpu = (percent: number, peer = "192.0.2.40:50112") =>
    `poll_loop|INFO|wakeup due to [POLLIN] on fd 31 (10.0.0.1:6642<->${peer}) at lib/stream-fd.c:157 (${percent}% CPU usage)`;
  const stall = (ms: number) => `timeval|WARN|Unreasonably long ${ms}ms poll interval (10ms user, 0ms system)`;
  const every = (ms: number, times: number, text: string, endMs = AT_MS) =>
    timedLog(Array(times).fill(text), ms, endMs);
  const busyIn = (log: string) => findingsIn(log).find(({ code }) => code === "server-busy");
  const both = Array.from({ length: 40 }, (_, at) => timedLog([stall(6_000), cpu(100)], 1, AT_MS - (40 - at) * 15_000));

  test.each([
    ["ten minutes at full CPU", every(6_000, 100, cpu(97)), "warning"],
    ["ten minutes at 60%", every(6_000, 100, cpu(60)), "info"],
    ["90 s at full CPU", every(6_000, 15, cpu(100)), "info"],
    ["short stalls without a break", every(1_100, 200, stall(1_000)), "warning"],
    ["short stalls for two thirds of the time", every(1_500, 80, stall(1_000)), "info"],
    ["occasional stalls", every(20_000, 40, stall(1_000)), undefined],
    ["stalls for 40% of the time that also log their CPU usage", both.join(""), "info"],
    ["a spike every minute", every(60_000, 10, cpu(100)), undefined],
    ["one freeze and a burst of lines", timedLog([stall(200_000), ...Array(10).fill(cpu(99))], 1), undefined],
    ["load that has ended", every(6_000, 100, cpu(97), AT_MS - 120_000), undefined],
    ["a busy compaction thread", every(6_000, 100, cpu(97).replace("loop", "loop(compaction2)")), undefined],
  ])("%s", (_what, log, severity) => {
    expect(busyIn(log)?.severity).toBe(severity);
  });

  test("the evidence names the host that wakes the server most often", () => {
    const lines = Array.from({ length: 40 }, (_, at) =>
      cpu(90, at % 4 === 0 ? "192.0.2.7:4000" : `[fd00::9]:${4000 + at}`),
    );
    expect(busyIn(timedLog(lines, 6_000))?.evidence[0]?.text).toBe(
      "busy for about 90% of 4 min; 30 of 40 logged wakeups came from [fd00::9]",
    );
  });
});

describe("the rate in several pasted logs", () => {
  const STALL = "timeval|WARN|Unreasonably long 2400ms poll interval (2100ms user, 200ms system)";
  const noteOf = (count: number, ...agoMs: number[]) => {
    const texts = agoMs.map((ms, at) => ({
      name: `ovsdb-server-sb.log.${at + 1}`,
      text: timedLog(Array(count).fill(STALL), 360_000, AT_MS - ms),
    }));
    return explainPaste(texts).logs[0]?.notes?.[0]?.meaning;
  };

  test("leaves out the time that no log covers", () => {
    expect(noteOf(4, 0, 86_400_000)).toContain("8 times in 2 separate periods, about every 6 min.");
    expect(noteOf(1, 0, 86_400_000, 172_800_000)).toContain("3 times in 3 separate periods.");
  });

  test("counts logs that continue each other as one", () => {
    expect(noteOf(4, 0, 4 * 360_000)).toContain("8 times in 42 min, about every 6 min.");
  });
});
