/** Lines that an outsider or ovnha itself can cause change neither the health, nor the gate, nor a recovery. */
import { assess, type Observation, track } from "@ovnha/cluster/core";
import { FINDINGS, ownWords, recentLines } from "@ovnha/cluster/internal/core";
import { addressOf, AT_MS, nameOf, noAnswer, SampleCluster, shortOf } from "@ovnha/testkit/sample-cluster";
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { gate } from "../../src/execute/gate/gate.ts";
import { planRecovery } from "../../src/planners/recover/plan.ts";
import { planRestart } from "../../src/planners/restart.ts";
import { actsOf, askedBy, leaderless, recoveryOf, surveyed } from "../recovery/sample.ts";

const stamped = (atMs: number, number: number, text: string): string =>
  `${new Date(atMs).toISOString()}|${String(number).padStart(5, "0")}|${text}\n`;

/** A line for each pattern that anyone can cause. */
const CAUSED = [
  "stream_ssl|WARN|SSL_accept: error:0A00010B:SSL routines::wrong version number",
  "stream_ssl|WARN|SSL_accept: error:0A000418:SSL routines::tlsv1 alert unknown ca",
  "ovsdb_jsonrpc_server|WARN|ptcp:6642: accept failed: Too many open files",
  "jsonrpc|INFO|excessive sending backlog, jsonrpc: tcp:10.9.0.1:4000, num of msgs: 60, backlog: 900000.",
  "reconnect|ERR|tcp:10.9.0.#:4000: no response to inactivity probe after 5 seconds, disconnecting",
  'raft|INFO|tcp:10.9.0.1:4000: syntax "{}": Parsing raft hello_request RPC failed: wrong cluster 9999 (expected 1111)',
  `raft|INFO|tcp:10.9.0.1:4000: syntax "{}": misrouted message (addressed to ${shortOf(2)} but we're 3333)`,
  "raft|INFO|tcp:10.9.0.1:4000: ovsdb error: expecting notify RPC but received request",
  "raft|INFO|current entry eid 11aa does not match prerequisite 22bb in execute_command_request",
  "raft|INFO|Transferring leadership to write a snapshot.",
  "ovsdb_server|INFO|compacting OVN_Southbound database by user request",
  "ovsdb_server|INFO|unknown column: No column x in table Chassis.",
  "ovsdb_tool|ERR|/db: not a clustered database",
  "ovsdb_cs|INFO|tcp:10.0.0.1:6642: clustered database server is disconnected from cluster; trying another server",
  "reconnect|WARN|joining: connection dropped (Connection reset by peer)",
  "dns_resolve|WARN|10.0.0.3: failed to resolve",
  `reconnect|INFO|${addressOf(3)}: connection attempt failed (No route to host)`,
  "stream_ssl|WARN|SSL_accept: error:0A000415:SSL routines::sslv3 alert certificate expired",
  "stream_ssl|WARN|SSL_connect: error:0A000086:SSL routines::certificate verify failed",
  "stream_ssl|ERR|Private key must be configured to use SSL",
  "brand_new|WARN|an error that no rule knows",
  "dns_resolve|WARN|ovn-0: name resolution failed",
  "ovsdb_jsonrpc_server|ERR|ptcp:6642: listen failed: Address already in use",
];

/** What a program says only about itself, and an outsider can only have quoted. */
const OWN = [
  "raft|ERR|I/O error: /db: write failed (No space left on device)",
  `raft|INFO|${shortOf(3)} reported I/O error`,
  "ovsdb|ERR|record 9 indicates server has left the cluster",
  "ovsdb|ERR|record 63 advances commit index to 49 but last log index is 24",
  "ovsdb|ERR|record 9 attempts to truncate log from 20 to 7 entries, but commit index is already 18",
  "ovsdb|ERR|120 bytes starting at offset 900 have SHA-1 hash aa but should have hash bb",
  "ovsdb|WARN|error reading 300 bytes starting at offset 9000: End of file",
  "raft|ERR|deferred vote_request message completed but message index 7 is past last synced index 0",
  "raft|INFO|term 9: 1200 ms timeout expired, starting election",
  "raft|INFO|term 9: elected leader by 2+ of 3 servers",
  "raft|INFO|received leadership transfer from 1111 in term 7",
  "ovsdb|INFO|OVN_Southbound: Database compaction took 4200ms",
  "timeval|WARN|Unreasonably long 9000ms poll interval",
  "timeval(log_fsync1)|WARN|Unreasonably long 9000ms poll interval",
  "vlog|INFO|opened log file /log",
  "script|ERR|missing or zero cluster ID",
  "script|ERR|host ip 10.0.0.9 not in env NODE_IPS",
  "ovsdb_cs|WARN|tcp:10.0.0.1:6642: clustered database server has stale data; trying another server",
];

const DROPPED = "reconnect|WARN|tcp:10.9.0.1:4000: connection dropped (Protocol error)";
const badMessage = (text: string): string =>
  `jsonrpc|WARN|tcp:10.9.0.1:4000: received bad JSON-RPC message: message has unexpected member "${text}"`;
const badMethod = (text: string): string => `raft|INFO|tcp:10.9.0.1:4000: ovsdb error: unknown method ${text}`;

const forged = (number: fc.Arbitrary<number>): fc.Arbitrary<string> =>
  fc
    .array(fc.tuple(fc.integer({ min: -60_000, max: 60_000 }), number, fc.constantFrom(...OWN)), { maxLength: 12 })
    .map((lines) => `\n${lines.map(([ms, at, text]) => stamped(AT_MS + ms, at, text)).join("")}`);
const inLine = fc.constantFrom(...OWN).map((text) => stamped(AT_MS, 1, text).trim());

/** The messages that one event causes. */
const event: fc.Arbitrary<string[]> = fc.oneof(
  fc
    .tuple(fc.constantFrom(...CAUSED), fc.constantFrom(1, 12, 110))
    .map(([text, times]) => Array.from({ length: times }, (_none, index) => text.replace("#", String(index)))),
  // The forged numbers include the one that the server uses next.
  fc.oneof(inLine, forged(fc.constantFrom(1, 2, 500, 501, 502))).map((text) => [badMessage(text), DROPPED]),
  fc.oneof(inLine, forged(fc.integer({ min: 2, max: 400 }))).map((text) => [badMethod(text)]),
  inLine.map((text) => [`jsonrpc|DBG|tcp:10.9.0.1:4000: received request, method="transact", params=["${text}"]`]),
  inLine.map((text) => [`ovsdb_server|INFO|constraint violation: rows have identical values ("${text}")`]),
);
const log = fc.array(event, { maxLength: 5 }).map((events) =>
  events
    .flat()
    .map((text, index) => stamped(AT_MS - 1_000 + index, 500 + index, text))
    .join(""),
);

const STATES: readonly (() => SampleCluster)[] = [
  () => new SampleCluster(3),
  () => new SampleCluster(5),
  () => new SampleCluster(3).kill(3),
  () => new SampleCluster(3).line(3, () => ({ matchIndex: 50, lastMessageMs: 20_000 })),
  () => leaderless(new SampleCluster(3).kill(1).kill(2), 3),
];

function outcome(built: SampleCluster): object {
  const at = (second: number): Observation => built.observation(AT_MS + second * 1_000);
  const { history } = track(track(undefined, at(0)).history, at(1));
  const { health, quorum, findings } = track(history, at(2)).verdict.databases[0]!;
  const plan = recoveryOf(at(2), { history });
  return {
    ...{ health, quorum, acts: actsOf(plan), questions: askedBy(plan) },
    measured: findings.filter(({ isHint }) => isHint !== true).map(({ code, remedy }) => ({ code, remedy })),
    destructive: findings.filter(({ remedy }) => remedy.isDestructive).map(({ code }) => code),
    gate: gate(at(2), { member: nameOf(2), previous: at(0), settleMs: 0, history }),
  };
}

describe("the patterns", () => {
  const patterns = Object.values(FINDINGS).flatMap(({ code, log: one }) => (one ? [{ code, ...one }] : []));

  it("say who can cause their lines, and name findings that exist", () => {
    expect(patterns.filter(({ causedBy }) => causedBy === undefined).map(({ code }) => code)).toEqual([]);
    expect(patterns.flatMap(({ explains = [] }) => explains).filter((code) => !(code in FINDINGS))).toEqual([]);
  });

  it("each have a line in the property below", () => {
    const without = patterns.filter(
      ({ causedBy, pattern }) => !(causedBy === "itself" ? OWN : CAUSED).some((text) => pattern.test(text)),
    );
    expect(without.map(({ code }) => code)).toEqual([]);
  });
});

it("an unknown error changes nothing while its server runs, and is the cause if the server is down", () => {
  const logText = stamped(AT_MS - 1_000, 500, "brand_new|ERR|an error that no rule knows");
  for (const make of STATES) {
    const built = make();
    for (const member of built.members.filter(({ status }) => status?.ok)) Object.assign(member, { logText });
    expect(outcome(built)).toEqual(outcome(make()));
  }
  const crashed = new SampleCluster(3).kill(3);
  Object.assign(crashed.at(3), { logText });
  expect(assess(crashed.observation()).databases[0]?.findings[0]?.code).toBe("server-crashed");
});

describe("lines that anyone can cause", () => {
  it("change neither health, nor gate, nor recovery, in a healthy cluster or in a broken one", async () => {
    const clean = STATES.map((make) => outcome(make()));
    expect(clean[0]).toMatchObject({ health: "ok", gate: { isOpen: true } });
    const logs = fc.array(log, { minLength: 3, maxLength: 3 });
    await fc.assert(
      fc.property(fc.nat(STATES.length - 1), logs, (state, texts) => {
        const built = STATES[state]!();
        for (const [index, logText] of texts.entries()) Object.assign(built.at(index + 1), { logText });
        expect(outcome(built)).toEqual(clean[state]);
      }),
      { numRuns: sampleSize(400, 150), seed: 25 },
    );
  });

  it("stay quoted if a later request contains the line that follows an earlier one", () => {
    const texts = [badMessage("\n"), DROPPED, badMessage(`\n${stamped(AT_MS, 501, OWN[0]!)}`), DROPPED];
    const logText = texts.map((text, index) => stamped(AT_MS - 9 + index, 500 + index, text)).join("");
    expect(ownWords(recentLines(logText, AT_MS)).filter(({ text }) => text.includes("write failed"))).toEqual([]);
  });

  it("are still shown, as information", () => {
    const built = new SampleCluster(3);
    Object.assign(built.at(2), { logText: stamped(AT_MS, 5, CAUSED[0]!) });
    expect(assess(built.observation()).databases[0]?.findings).toMatchObject([
      { code: "tls-error", severity: "info", isHint: true },
    ]);
  });

  it.each([
    ["a refused request", stamped(AT_MS - 9, 500, badMessage("a\nb")) + stamped(AT_MS - 9, 501, DROPPED), 502],
    ["a refused message of Raft", stamped(AT_MS - 9, 500, badMethod("a\nb")), 501],
    ["a restart", stamped(AT_MS - 9, 500, badMethod("a\nb")) + stamped(AT_MS - 5, 1, OWN[14]!), 2],
  ])("hide no line of the server after %s", (_what, before, number) => {
    const lines = ownWords(recentLines(before + stamped(AT_MS, number, OWN[0]!), AT_MS));
    expect(lines.at(-1)?.text).toContain("write failed");
  });
});

describe("a warning that the operator accepts", () => {
  const pausing = (size: number, ...members: readonly number[]): SampleCluster => {
    const built = new SampleCluster(size);
    for (const index of members) Object.assign(built.at(index), { logText: stamped(AT_MS, 5, OWN[12]!) });
    return built;
  };
  const ask = (built: SampleCluster, member: number | undefined, ...accept: string[]): ReturnType<typeof gate> =>
    gate(built.observation(), {
      ...{ member: member === undefined ? undefined : nameOf(member), accept },
      ...{ previous: built.observation(), settleMs: 0 },
    });

  it("opens the gate, which names it before and after", () => {
    const named = [{ code: "FINDING", accept: "slow-poll" }];
    expect(ask(pausing(3, 2), 2)).toMatchObject({ isOpen: false, reasons: named });
    expect(ask(pausing(3, 2), 2, "slow-disk").isOpen).toBe(false);
    expect(ask(pausing(3, 2), 2, "slow-poll")).toMatchObject({ isOpen: true, accepted: named });
    expect(ask(pausing(5, 2), 3, "slow-poll").isOpen).toBe(true);
  });

  it.each([
    ["the weak member is needed", pausing(3, 2), 3],
    ["any member may go", pausing(3, 2), undefined],
    ["two weak members are needed together", pausing(5, 2, 4), 3],
    ["another member is down", pausing(3, 2).kill(3), 2],
  ])("is neither offered nor accepted if %s", (_why, built, member) => {
    const { isOpen, reasons, accepted } = ask(built, member, "slow-poll");
    expect([isOpen, accepted, reasons.flatMap(({ accept }) => accept ?? [])]).toEqual([false, undefined, []]);
  });

  it("may be closed client ports, which a recovery reports but cannot repair", () => {
    const built = new SampleCluster(3);
    for (const index of [1, 2, 3])
      Object.assign(built.at(index), { server: { ...noAnswer, via: `tcp:10.0.0.${index}:6642` }, listeners: [] });
    expect(assess(built.observation()).health).toBe("critical");
    expect([ask(built, 2).isOpen, ask(built, 2, "client-port-silent").isOpen]).toEqual([false, true]);
    expect(recoveryOf(built.observation()).questions).toMatchObject([{ code: "NOT_HEALTHY" }]);
    const [site, facts] = surveyed(built.observation());
    const members = site.members.map((member) => ({ ...member, serves: ["sb" as const] }));
    const finishing = planRecovery({ ...site, members }, facts, { unfinished: ["0123abcd"] });
    expect([finishing.blockers, askedBy(finishing)]).toEqual([[], ["NOT_HEALTHY"]]);
    const { blockers } = planRestart(site, built.observation());
    expect(blockers.flatMap(({ flags = [] }) => flags)).toEqual(["--accept", "client-port-silent"]);
  });

  it("is not needed for sustained load, which blocks neither the gate nor a restart", () => {
    const built = new SampleCluster(3);
    const line = "poll_loop|INFO|wakeup due to 0-ms timeout at lib/reconnect.c:677 (99% CPU usage)";
    const logText = Array.from({ length: 30 }, (_, at) => stamped(AT_MS - (30 - at) * 6_000, 5 + at, line)).join("");
    for (const member of built.members) Object.assign(member, { logText });
    const [site] = surveyed(built.observation());
    const blockersOf = (cluster: SampleCluster) => planRestart(site, cluster.observation()).blockers;
    expect([assess(built.observation()).health, ask(built, 2).isOpen]).toEqual(["warning", true]);
    expect(blockersOf(built)).toEqual(blockersOf(new SampleCluster(3)));
  });

  it("must have a name that can be accepted", () => {
    expect(() => ask(pausing(3), 1, "slow-pol")).toThrow("slow-poll");
    for (const name of ["peer-down", "write-errors", "no-fault-tolerance", "partial-capture"])
      expect(() => ask(pausing(3), 1, name)).toThrow("cannot be accepted");
  });
});
