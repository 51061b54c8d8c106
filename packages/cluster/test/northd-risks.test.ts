/** An ovn-northd that still works, but is overloaded or has no usable standby. The log messages are those of OVN 23.03. */
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { explainPaste, type MemberClients } from "../src/core.ts";
import { noticesOf } from "../src/notices/notices.ts";
import { cpuLine, EXPIRED, logOf, repeatedLog, siteFacts, splitCluster } from "./two-databases.ts";

const found = (...args: Parameters<typeof siteFacts>): string[] =>
  noticesOf(siteFacts(...args)).map(({ severity, code }) => `${severity} ${code}`);
const pasted = (log: MemberClients["northdLog"]): string[] | undefined =>
  explainPaste([{ name: "ovn-northd.log", text: log?.text ?? "" }]).logs[0]?.notices?.map(
    ({ severity, code }) => `${severity} ${code}`,
  );
const stall = (ms: number): string => `timeval|WARN|Unreasonably long ${ms}ms poll interval (${ms}ms user, 0ms system)`;

const ACTIVE = { state: "active" } as const;
const COMPUTING = { state: "silent", process: { pid: 9, state: "R", ticks: 1 } } as const;
const OVERLOADED = ["warning northd-overloaded"];

test.each([
  ["full CPU usage", repeatedLog(cpuLine(99), 60, 6_000), OVERLOADED],
  ["continuous long computations", repeatedLog(stall(39_000), 9, 40_000), OVERLOADED],
  ["moderate CPU usage", repeatedLog(cpuLine(55), 60, 6_000), []],
  ["a short burst", repeatedLog(cpuLine(99), 10, 6_000), []],
  ["occasional long computations", repeatedLog(stall(5_000), 9, 60_000), []],
  ["a single freeze", logOf(0, stall(400_000)), []],
])("%s is evaluated in the same way live and in a paste", (_name, northdLog, expected) => {
  expect(found([{ ...ACTIVE, northdLog }])).toEqual(expected);
  expect(pasted(northdLog)).toEqual(expected);
});

test("overload outweighs a delay that has only been watched briefly", () => {
  const northdLog = repeatedLog(cpuLine(99), 60, 6_000);
  expect(found([{ ...ACTIVE, northdLog }], { southCfg: 4 })).toEqual(OVERLOADED);
});

test("a quiet log ends the overload, unless a computation is still running", () => {
  const log = repeatedLog(stall(99_000), 6, 100_000);
  const northdLog = { ...log, hostMs: log.hostMs + 90_000 };
  expect(found([{ ...ACTIVE, northdLog }])).toEqual([]);
  expect(found([{ ...COMPUTING, northdLog }])).toEqual(OVERLOADED);
});

test("a suspended standby is not overloaded, however busy it was before", () => {
  const log = repeatedLog(cpuLine(99), 60, 6_000);
  const northdLog = { ...log, hostMs: log.hostMs + 2_400_000 };
  expect(found([ACTIVE, { state: "silent", process: { pid: 9, state: "T", ticks: 1 }, northdLog }])).toEqual([]);
});

test("one risk does not hide another", () => {
  const active = { ...ACTIVE, northdLog: repeatedLog(cpuLine(99), 60, 6_000), residentBytes: 30e9 };
  expect(found([active, { cutOff: ["Southbound"], northdLog: repeatedLog(EXPIRED, 3, 8_000) }])).toEqual([
    ...OVERLOADED,
    "warning northd-cannot-take-over",
    "info northd-memory-high",
  ]);
});

test.each([
  [4, "critical"],
  [5, "warning"],
])("a flood of failed commits without their error, with nb_cfg %i of 5 in Southbound, is %s", (southCfg, severity) => {
  const facts = siteFacts([ACTIVE], { southCfg });
  const readings = facts.readings?.map((reading, index) => {
    const northdLog = repeatedLog("ovn_northd|INFO|OVNSB commit failed, force recompute next time.", 200 + index, 10);
    return { ...reading, members: reading.members.map((member) => ({ ...member, northdLog })) };
  });
  expect(noticesOf({ ...facts, readings })).toMatchObject([{ code: "northd-commit-fails", severity }]);
});

test("a delay of unknown length is not called normal", () => {
  for (const facts of [siteFacts([COMPUTING]), siteFacts([ACTIVE], { southCfg: 4 })])
    expect(noticesOf(facts)).toMatchObject([{ severity: "info", remedy: expect.not.stringContaining("normal") }]);
});

test("load messages do not turn a reconnection into a lock theft", () => {
  const closed = "reconnect|INFO|tcp:10.0.0.1:6642: connection closed by peer";
  const loss = [closed, cpuLine(60), "ovn_northd|INFO|ovn-northd lock lost.", stall(1_200)];
  expect(found([{ ...ACTIVE, northdLog: logOf(0, ...loss, ...loss, ...loss) }])).toEqual([]);
});

test.each([
  [EXPIRED, "has expired"],
  ["stream_ssl|WARN|SSL_read: error:0A000418:SSL routines::tlsv1 alert unknown ca", "same CA"],
  ["stream_ssl|ERR|Certificate must be configured to use SSL", "no usable key"],
])("a standby that repeats %s cannot take over", (message, cause) => {
  const northdLog = repeatedLog(message, 3, 8_000);
  expect(noticesOf(siteFacts([ACTIVE, { cutOff: ["Southbound"], northdLog }]))).toMatchObject([
    { code: "northd-cannot-take-over", severity: "warning", remedy: expect.stringContaining(cause) },
  ]);
  expect(pasted(northdLog)).toEqual(["warning northd-cut-off"]);
});

test("a single TLS error, or a standby that has connected since, is no warning", () => {
  expect(found([ACTIVE, { cutOff: ["Southbound"], northdLog: logOf(0, EXPIRED) }])).toEqual([]);
  expect(pasted(logOf(0, EXPIRED))).toEqual(["info northd-cut-off"]);
  expect(found([ACTIVE, { northdLog: repeatedLog(EXPIRED, 3, 8_000) }])).toEqual([]);
});

test("a stopped standby is reported only if it has run before, and no member can have an empty Northbound", () => {
  const stopped = { state: "stopped", northdLog: logOf(0, "vlog|INFO|opened log file") } as const;
  expect(found([ACTIVE, stopped])).toEqual(["info northd-cannot-take-over"]);
  expect(found([ACTIVE, { ...stopped, northdLog: logOf(0) }])).toEqual([]);
  for (const cluster of [splitCluster(), new SampleCluster(3).kill(3)])
    expect(found([ACTIVE, stopped], {}, cluster)).toEqual([]);
});
