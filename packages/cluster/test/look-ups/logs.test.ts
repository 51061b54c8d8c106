/** The look-ups that need only a log: peers, elections, and the host names that a log complains about. */
import { AT_MS, addressOf, SampleCluster } from "@ovnha/testkit/sample-cluster";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { assess } from "../../src/core.ts";
import { explainElections } from "../../src/findings/election-causes.ts";
import { linesOf } from "../../src/observe/log-lines.ts";
import { lookUpElections } from "../../src/observe/look-ups/elections.ts";
import { failedNamesIn } from "../../src/observe/look-ups/host-names.ts";
import { lookUpPeers } from "../../src/observe/look-ups/peers.ts";
import { explainPaste } from "../../src/index.ts";
import { withLog, withoutLinks } from "../findings/start-cases.ts";

const STARTED = "vlog|INFO|opened log file /var/log/ovn/ovsdb-server-nb.log";

/** Each event is the time since the one before it and its messages. The log ends at `AT_MS`. */
function logOf(events: readonly (readonly [number, ...string[]])[]): string {
  let atMs = AT_MS - events.reduce((sum, [gapMs]) => sum + gapMs, 0);
  let number = 100;
  return events
    .flatMap(([gapMs, ...messages]) => {
      atMs += gapMs;
      return messages.map((message) => {
        number = message === STARTED ? 1 : number + 1;
        return `${new Date(atMs).toISOString()}|${String(number).padStart(5, "0")}|${message}`;
      });
    })
    .join("\n");
}

const CLOSED = "stream_ssl|ERR|SSL_accept: unexpected SSL_ERROR_ZERO_RETURN";
const handshake = (host: string, port: number, error = CLOSED): string[] => [
  error,
  `jsonrpc|WARN|ssl:${host}:${port}: receive error: Protocol error`,
  `reconnect|WARN|ssl:${host}:${port}: connection dropped (Protocol error)`,
];
const healthChecks = Array.from({ length: 8 }, (_, at) => [10_000, ...handshake("127.0.0.1", 40_000 + at)] as const);

describe("peers", () => {
  test("each connection counts once for its host, whichever of its lines match", async () => {
    const hosts = fc.array(fc.constantFrom("10.0.0.7", "127.0.0.1", "[fd00::7]"), { minLength: 1 });
    await fc.assert(
      fc.property(hosts, fc.constantFrom(/stream_ssl/, /Protocol error/, /./), (all, pattern) => {
        const log = linesOf(logOf(all.map((host, at) => [1_000, ...handshake(host, 40_000 + at)])));
        const matching = log.filter(({ text }) => pattern.test(text));
        const counts = lookUpPeers(matching, log).map(({ host, connections }) => [host, connections]);
        const expected = all.map((host) => [host.replace(/[[\]]/g, ""), all.filter((one) => one === host).length]);
        expect(Object.fromEntries(counts)).toEqual(Object.fromEntries(expected));
      }),
    );
  });

  test.each([
    [[10, 10, 10, 10, 10], 10_000],
    [[10, 10, 10, 60, 10, 10], 10_000],
    [[10, 3, 41, 9, 17], undefined],
    [[10, 10], undefined],
  ])("gaps of %j seconds give the interval %s", (gaps, intervalMs) => {
    const log = linesOf(logOf(gaps.map((seconds, at) => [1_000 * seconds, ...handshake("10.0.0.7", 40_000 + at)])));
    expect(lookUpPeers(log, log)).toMatchObject([{ intervalMs }]);
  });

  const tlsErrorIn = (logText: string) => {
    const cluster = withoutLinks(new SampleCluster(), 2);
    Object.assign(cluster.at(2), { logText });
    return assess(cluster.observation()).databases[0]?.findings.find(({ code }) => code === "tls-error");
  };

  test("a health check is named, and is not the cause of a broken link", () => {
    const finding = tlsErrorIn(logOf(healthChecks));
    expect(finding?.severity).toBe("info");
    expect(JSON.stringify(finding?.evidence)).toMatch(/127\.0\.0\.1 \(8 connections, one every 10 s/);
    expect(finding?.remedy.text).not.toMatch(/touch|replace|renew/i);
  });

  test("a health check does not hide a peer's certificate error", () => {
    const rejected = "stream_ssl|WARN|SSL_accept: error:0A000086:SSL routines::certificate verify failed";
    const finding = tlsErrorIn(logOf([[0, ...handshake("10.0.0.1", 39_000, rejected)], ...healthChecks]));
    expect(finding?.severity).toBe("warning");
    expect(finding?.evidence[0]?.text).toContain("10.0.0.1");
    expect(finding?.remedy.text).toContain("CA certificate");
  });
});

describe("elections", () => {
  const TIMEOUT = "raft|INFO|term 7: 1200 ms timeout expired, starting election";
  const ELECTED = "raft|INFO|server 1a2b is leader for term 7";
  const BEFORE = {
    start: [STARTED],
    stall: ["timeval|WARN|Unreasonably long 4000ms poll interval (9ms user, 0ms system)"],
    "peer-closed": [`reconnect|INFO|${addressOf(1)}: connection closed by peer`],
    unknown: [],
  };
  const logWith = (causes: readonly (keyof typeof BEFORE)[], attempts = 1): string =>
    logOf(causes.map((cause) => [30_000, ...BEFORE[cause], ...Array(attempts).fill(TIMEOUT), ELECTED]));

  test("each election gets the cause that precedes it, however many attempts it takes", async () => {
    const causes = fc.array(fc.constantFrom(...(Object.keys(BEFORE) as (keyof typeof BEFORE)[])));
    await fc.assert(
      fc.property(causes, fc.integer({ min: 1, max: 4 }), (all, attempts) => {
        const expected = Object.keys(BEFORE).map((cause) => [cause, all.filter((one) => one === cause).length]);
        expect(lookUpElections([linesOf(logWith(all, attempts))])).toEqual([Object.fromEntries(expected)]);
      }),
    );
  });

  test("a stall of the leader explains the election of another member, whose first start needs no advice", () => {
    const candidate = logOf([
      [0, STARTED, TIMEOUT, ELECTED],
      [60_000, TIMEOUT],
      [2_000, ELECTED],
    ]);
    const found = explainElections([candidate, logOf([[0, ...BEFORE.stall]])].map(linesOf));
    expect(found?.advice).toContain("CPU");
    expect(found?.advice).not.toMatch(/restart|packet loss/);
  });

  test.each([
    ["start", false],
    ["stall", false],
    ["peer-closed", false],
    ["unknown", true],
  ] as const)("after %s, packet loss is offered: %s", (cause, isOffered) => {
    for (const count of [3, 6]) {
      const [log] = explainPaste(logWith(Array(count).fill(cause))).logs;
      const advice = [log?.findings.map(({ remedy }) => remedy.text), log?.notes?.map(({ meaning }) => meaning)];
      expect(advice.join().includes("packet loss")).toBe(isOffered);
    }
  });
});

describe("host names", () => {
  const noAddress = (host: string): string =>
    `reconnect|INFO|tcp:${host}:6644: connection attempt failed (Address family not supported by protocol)`;

  test("only plausible names of the current process are looked up", () => {
    const hosts = ["10.0.0.1", "-s", "a;b", "DB1.example", "db1.example"];
    const listener = "raft|WARN|ptcp:6644:db2.example: listen failed (Resource temporarily unavailable)";
    const log = logOf([[0, noAddress("old.example"), STARTED, ...hosts.map(noAddress), listener]]);
    expect(failedNamesIn(log)).toEqual(["db2.example", "db1.example"]);
  });

  test.each([
    ["resolves", ["10.0.0.9"], [], /resolves to 10\.0\.0\.9.*TTL/, /not resolve/],
    [
      "resolves, but not for the server",
      ["10.0.0.9"],
      ["dns_resolve|WARN|db1: failed to resolve"],
      /resolv\.conf/,
      /TTL/,
    ],
    ["does not resolve", [], [], /db1 does not resolve/, /TTL/],
    ["was not checked", undefined, [], /may not resolve.*TTL/, /does not resolve/],
  ])("the advice for a name that %s", (_, addresses, more, said, dropped) => {
    const cluster = withLog(new SampleCluster(), 2, [...more, noAddress("db1")]);
    const row = { name: "OVN_Southbound", model: "relay", connected: false, leader: false, hasSchema: true };
    Object.assign(cluster.at(2), {
      status: undefined,
      server: { ok: true, via: "x", atMs: AT_MS, tookMs: 1, value: row },
      resolvedNames: addresses && { db1: addresses },
    });
    const findings = assess(cluster.observation()).databases[0]?.findings ?? [];
    const remedy = findings.find(({ code }) => code === "connect-failed")?.remedy.text;
    expect(remedy).toMatch(said);
    expect(remedy).not.toMatch(dropped);
  });
});
