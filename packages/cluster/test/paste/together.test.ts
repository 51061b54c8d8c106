/** Pasted statuses and logs are evaluated together, as on a live cluster. */
import { AT_MS, addressOf, SampleCluster, shortOf } from "@ovnha/testkit/sample-cluster";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { assess, explainPaste, type Finding, formatClusterStatus } from "../../src/core.ts";
import { statusOf } from "../../src/observe/types.ts";
import { groupByCause } from "../../src/verdict/causes.ts";
import { timedLog } from "../findings/log-cases.ts";
import { adviceIn, codesOf } from "./samples.ts";

const TLS = "stream_ssl|WARN|SSL_accept: error:0A000418:SSL routines::tlsv1 alert unknown ca";
const TRANSFER = "raft|INFO|Transferring leadership to write a snapshot.";
const DAMAGE = "ovsdb|WARN|record 63 advances commit index to 49 but last log index is 24";
const ownId = (member: number) => `raft|INFO|local server ID is ${shortOf(member)}`;

const healthy = () => new SampleCluster(3);
function partitioned(): SampleCluster {
  const built = healthy();
  for (const member of built.members)
    member.change(({ connections = [] }) => ({
      role: "candidate" as const,
      leader: "unknown",
      connections: connections
        .filter(({ direction }) => direction === "out")
        .map((link) => ({ ...link, isConnected: false })),
    }));
  return built;
}

function statusesOf(built: SampleCluster) {
  const members = built.observation().databases[0]!.members;
  return {
    name: "status",
    text: members
      .flatMap((seen) => statusOf(seen) ?? [])
      .map((one) => formatClusterStatus(one))
      .join(""),
  };
}
/** Returns a log in which each thread numbers its lines consecutively, as in a real one. */
function numberedLog(lines: readonly string[], { first = 1, endMs = AT_MS, everyMs = 6_000 } = {}): string {
  const next = { main: first, other: 1 };
  const numbered = lines.map((line, index) => {
    const time = new Date(endMs - (lines.length - 1 - index) * everyMs).toISOString();
    const number = next[/^\w+\(/.test(line) ? "other" : "main"]++;
    return `${time}|${String(number).padStart(5, "0")}|${line}\n`;
  });
  return numbered.join("");
}
const withLog = (built: SampleCluster, lines: string[], name = "ticket") =>
  explainPaste([statusesOf(built), { name, text: numberedLog(lines) }]);

test("a paste has the findings, severities and causes of the live cluster", async () => {
  const lines = fc.constantFrom(
    TLS,
    TRANSFER,
    DAMAGE,
    "stream_ssl|WARN|SSL_accept: error:0A000415:SSL routines::sslv3 alert certificate expired",
    "dns_resolve|WARN|10.0.0.3: failed to resolve",
    `reconnect|INFO|${addressOf(3)}: connection attempt failed (No route to host)`,
    "raft|WARN|ptcp:6644:10.0.0.2: listen failed (Address already in use)",
    "timeval|WARN|Unreasonably long 5000ms poll interval",
    "timeval(log_fsync1)|WARN|Unreasonably long 5000ms poll interval",
    "ovsdb_jsonrpc_server|WARN|ptcp:6642: accept failed: Too many open files",
  );
  const logs = fc.array(fc.array(lines, { maxLength: 8 }), { minLength: 3, maxLength: 3 });
  const causesOf = (findings: readonly Finding[]) =>
    groupByCause(findings).map(({ finding, consequences }) =>
      [finding, ...consequences].map(({ severity, code, members }) => [severity, code, members.length]),
    );
  await fc.assert(
    fc.property(fc.constantFrom(healthy, partitioned), logs, (make, texts) => {
      const built = make();
      const files = texts.map((own, at) => ({
        name: `log${at}`,
        text: numberedLog([ownId(at + 1), ...own], { everyMs: 6_000 + at }),
      }));
      for (const [at, { text }] of files.entries())
        Object.assign(built.at(at + 1), { logText: text, server: undefined });
      const pasted = explainPaste([statusesOf(built), ...files]).verdict;
      const live = assess(built.observation());
      expect([pasted.health, causesOf(pasted.databases[0]!.findings)]).toEqual([
        live.health,
        causesOf(live.databases[0]!.findings),
      ]);
    }),
    { seed: 74, numRuns: 60 },
  );
});

describe("the author of a log", () => {
  test.each([
    ["its server ID", "ticket", [ownId(2)], "10.0.0.2"],
    ["its listener", "ticket", ["raft|WARN|ptcp:6644:10.0.0.3: listen failed (Permission denied)"], "10.0.0.3"],
    ["its path", "10.0.0.2/ovsdb-server-sb.log", [TLS], "10.0.0.2"],
    [
      "its peers",
      "ticket",
      [`raft|INFO|server ${shortOf(1)} is leader for term 1`, `reconnect|INFO|${addressOf(2)}: connected`],
      "10.0.0.3",
    ],
    ["one peer", "ticket", [`reconnect|INFO|${addressOf(2)}: connected`], undefined],
    ["a similar address", "10.0.0.22/ovsdb-server-sb.log", [TLS], undefined],
    ["the other database", "10.0.0.2/ovsdb-server-nb.log", [TLS], undefined],
    ["a relay on its host", "10.0.0.2/ovsdb-server-sb-relay.log", [TLS], undefined],
    ["an earlier server on its host", "10.0.0.2/ovsdb-server-sb.log", ["raft|INFO|local server ID is 0bad"], undefined],
  ])("by %s", (_what, name, lines, member) => {
    expect(withLog(healthy(), lines, name).logs.map((log) => log.member)).toEqual([member]);
  });

  describe("with gaps in its line numbers", () => {
    const peers = [`raft|INFO|server ${shortOf(1)} is leader for term 1`, `reconnect|INFO|${addressOf(2)}: connected`];
    const earlier = numberedLog([TLS, DAMAGE], { first: 40, endMs: AT_MS - 60_000 });
    const membersIn = (name: string, text: string) =>
      explainPaste([statusesOf(healthy()), { name, text }]).logs.map((log) => log.member);

    test.each([7, 41, 43, 900])("is not taken from a tail that starts at line %i", (first) => {
      expect(membersIn("ticket", earlier + numberedLog(peers, { first }))).toEqual([undefined]);
      expect(membersIn("ticket", earlier + numberedLog([ownId(3)], { first }))).toEqual([undefined]);
    });

    test("is still taken from its path", () => {
      expect(membersIn("10.0.0.3/ovsdb-server-sb.log", earlier + numberedLog(peers, { first: 900 }))).toEqual([
        "10.0.0.3",
      ]);
    });

    test.each([
      ["another thread", ["timeval(log_fsync1)|WARN|faults: 1 minor"], 42],
      ["a restart", ["vlog|INFO|opened log file /var/log/ovn/sb.log"], 1],
      ["a restart by the monitor", ["daemon_unix(monitor)|ERR|1 crashes: pid 7 died, killed (Aborted), restarting"], 4],
    ])("is taken from its lines if the cause is %s", (_what, lines, first) => {
      expect(membersIn("ticket", earlier + numberedLog([...lines, ...peers], { first }))).toEqual(["10.0.0.3"]);
    });
  });

  test("need not be known for a status to confirm its errors", () => {
    const severityIn = (built: SampleCluster, name?: string) =>
      withLog(built, [TLS, TLS], name).logs[0]?.findings[0]?.severity;
    expect([severityIn(partitioned()), severityIn(healthy()), severityIn(partitioned(), "nb.log")]).toEqual([
      "warning",
      "info",
      "info",
    ]);
  });

  test("is a client if the error is from ovn-nbctl", () => {
    expect(explainPaste("ovn-nbctl: tcp:db1:6641: database connection failed ()").logs).toMatchObject([
      { writer: "client" },
    ]);
  });
});

describe("a healthy status", () => {
  const after = (line: string) => withLog(healthy(), [ownId(2), DAMAGE, ...Array(15).fill("raft|INFO|running"), line]);

  test.each([
    [[DAMAGE], "critical"],
    [["timeval|WARN|Unreasonably long 30000ms poll interval"], "warning"],
    [Array(3).fill("raft|WARN|ptcp:6644:10.0.0.2: listen failed (Address already in use)"), "warning"],
    [Array(6).fill("raft|INFO|term 7: 1200 ms timeout expired, starting election (pre-vote)"), "critical"],
    [Array(6).fill("raft|INFO|term 6: 1200 ms timeout expired, starting election (pre-vote)"), "ok"],
  ])("refutes the end of a log only if it is from a later term: %#", (lines, health) => {
    expect(withLog(healthy(), [ownId(2), ...lines, "memory|INFO|atoms:17"]).health).toBe(health);
  });

  test("lowers an earlier error of its server to information, but does not hide it", () => {
    expect(after("raft|INFO|running")).toMatchObject({
      health: "ok",
      logs: [{ findings: [{ code: "commit-beyond-log", severity: "info" }] }],
    });
  });

  test.each([
    "fatal_signal|WARN|terminating with signal 15 (Terminated)",
    "util|EMER|something failed",
    "raft|INFO|term 900: 1200 ms timeout expired, starting election",
  ])("does not refute a log that continues with %s", (line) => {
    expect(after(line).health).toBe("critical");
  });
});

test.each([
  ["ovsdb-server-ic-sb.log", TLS],
  ["ticket", "ovsdb|INFO|OVN_Northbound: Database compaction took 1200ms"],
  ["ticket", "raft|INFO|local server ID is 0bad"],
])("%s with %s does not explain a fault of Southbound", (name, line) => {
  expect(withLog(partitioned(), [line, DAMAGE], name).verdict).toEqual(
    explainPaste([statusesOf(partitioned())]).verdict,
  );
});

test("events that were frequent only in all logs together are reported after they have ended", () => {
  const files = [0, 1, 2].map((at) => ({
    name: `host${at}/sb.log`,
    text:
      timedLog([TRANSFER, TRANSFER], 30_000, AT_MS + at * 10_000) + timedLog(["raft|INFO|running"], 0, AT_MS + 900_000),
  }));
  expect(codesOf(explainPaste(files))).toEqual(["compaction-elections"]);
});

describe("lost elections beside a status in which one member is silent", () => {
  const elections = [8, 9, 10, 11, 12].map(
    (term) => `raft|INFO|term ${term}: 1200 ms timeout expired, starting election`,
  );

  test("are not a cluster without a leader if they are that member's", () => {
    const report = withLog(healthy().kill(3), [ownId(3), ...elections]);
    expect([report.health, codesOf(report).includes("no-leader")]).toEqual(["warning", false]);
  });

  test.each([
    ["another member's", [ownId(2)]],
    ["from an unknown member", []],
  ])("are critical if they are %s", (_whose, start) => {
    const report = withLog(healthy().kill(3), [...start, ...elections], "ovsdb-server-sb.log");
    expect([report.health, codesOf(report).includes("no-leader")]).toEqual(["critical", true]);
  });
});

test("a flood of failed commits is reported without the rate-limited line that gives the reason", () => {
  const failures = (count: number) =>
    timedLog(Array(count).fill("ovn_northd|INFO|OVNSB commit failed, force recompute next time."), 10);
  expect(explainPaste(failures(200))).toMatchObject({
    health: "warning",
    logs: [{ notices: [{ code: "northd-commit-fails" }] }],
  });
  expect(explainPaste(failures(5)).health).toBe("unknown");
});

test("a log that was saved hours before the others keeps its problem", () => {
  const report = explainPaste([
    { name: "a/sb.log", text: timedLog([DAMAGE], 0, AT_MS - 36_000_000) },
    { name: "b/sb.log", text: timedLog([ownId(2)], 0) },
  ]);
  expect([report.health, codesOf(report)]).toEqual(["critical", ["commit-beyond-log"]]);
});

describe("a common line", () => {
  test("six transfers in 61 minutes are a finding", () => {
    expect(codesOf(explainPaste(timedLog(Array(6).fill(TRANSFER), 732_000)))).toEqual(["compaction-elections"]);
  });

  test("three in a minute are frequent", () => {
    expect(explainPaste(timedLog(Array(3).fill(TRANSFER), 5_000)).logs[0]?.notes).toMatchObject([{ isFrequent: true }]);
  });

  test("below the threshold, it has its rate and the condition under which it is normal", () => {
    expect(adviceIn(timedLog(Array(3).fill(TRANSFER), 900_000))).toMatch(
      /3 times in 30 min, about every 15 min\. This is normal only /,
    );
  });

  test.each([
    TRANSFER,
    "ovsdb_cs|INFO|tcp:db1:6641: clustered database server is not cluster leader; trying another server",
    "raft|INFO|rejecting append_request because previous entry 2,3 not in local log (mismatch past end of log)",
    "poll_loop|INFO|wakeup due to 0-ms timeout at lib/reconnect.c:677 (99% CPU usage)",
  ])("is not called normal if it is frequent in all logs together: %s", (line) => {
    const files = [0, 1, 2].map((at) => ({
      name: `host${at}`,
      text: timedLog([line, line], 180_000, AT_MS + at * 60_000),
    }));
    const noteOf = (count: number) => explainPaste(files.slice(0, count)).logs[0]?.notes?.[0];
    expect(noteOf(1)).toMatchObject({ isFrequent: false, meaning: expect.stringContaining("normal only") });
    expect(noteOf(3)).toMatchObject({ isFrequent: true, meaning: expect.not.stringContaining("normal") });
  });
});
