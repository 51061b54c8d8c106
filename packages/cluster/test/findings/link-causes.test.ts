/** "Network partition" is the cause only if no server has logged another reason for its failing links. */
import { addressOf, AT_MS, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { describe, expect, test } from "vitest";
import { assess, explainPaste } from "../../src/core.ts";
import { keyErrorOf } from "../../src/observe/key-error.ts";
import { connectionCause, leadingFinding, worstCauses } from "../../src/verdict/causes.ts";
import { timedLog } from "./log-cases.ts";
import { NO_KEY, UNTRUSTED, withoutLinks, withTls } from "./start-cases.ts";

const NO_FILE = "error:80000002:system library::No such file or directory";
const MISMATCH = "error:05800074:x509 certificate routines::key values mismatch";
const EXPIRED = "stream_ssl|WARN|SSL_accept: error:0A000415:SSL routines::sslv3 alert certificate expired";
const UNKNOWN_CA = "stream_ssl|WARN|SSL_accept: error:0A000418:SSL routines::tlsv1 alert unknown ca";
const NO_CIPHER = "stream_ssl|WARN|SSL_connect: error:0A000410:SSL routines::sslv3 alert handshake failure";
const CLOSED = "stream_ssl|WARN|SSL_connect: error:0A000126:SSL routines::unexpected eof while reading";
const loadError = (text: string): string => `stream_ssl|ERR|${text}`;
const attempts = (error: string): string[] =>
  [1, 2, 3].map(
    (peer) => `reconnect|INFO|${addressOf(peer).replace("tcp", "ssl")}: connection attempt failed (${error})`,
  );
const NOT_FOR_CLIENTS = "stream_ssl|WARN|SSL_read: error:0A000413:SSL routines::sslv3 alert unsupported certificate";
const PEER = addressOf(1).replace("tcp", "ssl");
/** With TLS 1.3, a peer rejects the certificate only after the connection is up. */
const REJECTED = [
  `reconnect|INFO|${PEER}: connected`,
  `reconnect|WARN|${PEER}: connection dropped (Input/output error)`,
];
const twice = (...lines: string[]): string[] => [...lines, ...lines];

/** Three running members without any link, which all have this log. */
function splitWith(logText: string, protocol: "tcp" | "ssl" = "ssl") {
  const built = new SampleCluster(3);
  for (const index of [1, 2, 3]) {
    withoutLinks(built, index)
      .at(index)
      .change(() => ({ role: "candidate", leader: "unknown" }));
    Object.assign(built.at(index), { logText });
  }
  const verdict = assess((protocol === "ssl" ? withTls(built) : built).observation());
  const [cause = expect.unreachable()] = worstCauses(verdict);
  return { cause, headline: leadingFinding(cause, "critical")?.title, findings: verdict.databases[0]?.findings ?? [] };
}

describe("members that cannot connect to each other", () => {
  test.each([
    [
      "tls-key-unusable",
      /--private-key option names does not exist/,
      [loadError(`SSL_use_PrivateKey_file: ${NO_FILE}`), ...twice(NO_KEY)],
    ],
    [
      "tls-key-unusable",
      /--private-key option names does not exist/,
      [loadError(`SSL_CTX_use_PrivateKey_file: ${NO_FILE}`), ...twice(NO_KEY)],
    ],
    [
      "tls-key-unusable",
      /do not belong together/,
      [loadError(`SSL_use_PrivateKey_file: ${MISMATCH}`), ...twice(NO_KEY)],
    ],
    [
      "tls-key-unusable",
      /do not belong together/,
      [loadError(`SSL_CTX_check_private_key: ${MISMATCH}`), ...twice(CLOSED)],
    ],
    [
      "tls-key-unusable",
      /--ca-cert/,
      [loadError(`failed to load client certificates from /a.pem: ${NO_FILE}`), ...twice(UNTRUSTED)],
    ],
    ["tls-key-unusable", /no usable key/, twice(NO_KEY)],
    ["certificate-expired", /Renew/, twice(UNTRUSTED, EXPIRED)],
    ["certificate-expired", /Renew/, [EXPIRED, ...Array(30).fill(UNTRUSTED)]],
    ["tls-link-failed", /same CA/, twice(UNTRUSTED, UNKNOWN_CA)],
    ["tls-link-failed", /same CA/, [loadError(`SSL_use_PrivateKey_file: ${MISMATCH}`), ...twice(UNTRUSTED)]],
    ["tls-link-failed", /--ssl-ciphers/, twice(NO_CIPHER)],
    ["tls-link-failed", /ssl: address/, twice(CLOSED)],
    ["name-unresolved", /DNS/, [1, 2, 3].map((peer) => `dns_resolve|WARN|10.0.0.${peer}: failed to resolve`)],
    ["listen-failed", /already in use/, twice("raft|WARN|pssl:6643:10.0.0.1: listen failed (Address already in use)")],
    ["connect-failed", /SELinux/, attempts("Permission denied")],
  ])("%s: %s", (code, remedy, lines) => {
    const { cause, headline, findings } = splitWith(timedLog(lines, 6_000));
    expect(cause.finding).toMatchObject({ code, members: ["node1", "node2", "node3"] });
    expect(cause.finding.remedy.text).toMatch(remedy);
    expect(headline).toBe(`${cause.finding.title}, so the running members cannot connect to each other`);
    expect(connectionCause(findings)?.code).toBe(code);
    expect(JSON.stringify(findings)).not.toMatch(/partition|scanner/);
  });

  test.each([
    [/clientAuth/, twice(NOT_FOR_CLIENTS, ...REJECTED)],
    // The rate limit of the log can drop every alert of the outgoing connections.
    [/same CA/, twice(UNKNOWN_CA, ...REJECTED)],
  ])("a certificate that is rejected after the handshake: %s", (remedy, lines) => {
    const { cause, findings } = splitWith(timedLog(lines, 100));
    expect(cause.finding).toMatchObject({ code: "tls-link-failed", remedy: { text: expect.stringMatching(remedy) } });
    expect(JSON.stringify(findings)).not.toMatch(/partition|scanner/);
    expect(JSON.stringify(explainPaste(timedLog(lines, 100)).logs)).not.toMatch(/scanner|harmless/);
  });

  test.each([
    ["links that drop without a certificate error", timedLog(twice(...REJECTED), 100), "ssl"],
    ["links that lasted, and a client of another CA", timedLog(twice(UNKNOWN_CA, ...REJECTED), 6_000), "ssl"],
    ["no log", "", "ssl"],
    ["no route", timedLog(attempts("No route to host"), 1_000), "ssl"],
    ["a client of another CA", timedLog(twice(UNKNOWN_CA), 6_000), "ssl"],
    ["one interrupted handshake", timedLog([CLOSED], 1), "ssl"],
    ["errors that have stopped", timedLog(twice(UNTRUSTED), 6_000, AT_MS - 600_000), "ssl"],
    ["no key for the client port", timedLog(twice(NO_KEY), 6_000), "tcp"],
    [
      "a client port in use",
      timedLog(twice("ovsdb_jsonrpc_server|ERR|ptcp:6642: listen failed: Address already in use"), 6_000),
      "tcp",
    ],
  ] as const)("with %s, it is a network partition", (_, logText, protocol) => {
    const { cause, headline } = splitWith(logText, protocol);
    expect([cause.finding.code, headline]).toEqual(["network-split", expect.stringContaining("network partition")]);
  });
});

test("peers that were not asked are not blamed for a failing handshake", () => {
  const built = withoutLinks(new SampleCluster(3), 1);
  built.at(1).change(() => ({ role: "candidate", leader: "unknown" }));
  Object.assign(built.at(1), { logText: timedLog(twice(UNTRUSTED), 6_000) });
  withTls(built).members.splice(1);
  const [cause] = worstCauses(assess(built.observation()));
  expect(cause?.finding.code).toBe("tls-link-failed");
  expect(cause?.consequences.map(({ code }) => code)).toContain("peer-down");
});

test("the errors of a link end when it connects, and a client's later ones do not", () => {
  const codesWith = (...later: string[]) => {
    const built = new SampleCluster(3);
    const lines = [...twice(UNTRUSTED, UNKNOWN_CA), `reconnect|INFO|${addressOf(3)}: connected`, ...later];
    Object.assign(built.at(2), { logText: timedLog(lines, 6_000) });
    return assess(built.observation()).databases[0]?.findings.map(({ code }) => code);
  };
  expect([codesWith(), codesWith(UNKNOWN_CA, UNKNOWN_CA)]).toEqual([[], ["tls-error"]]);
});

test("a pasted log alone shows that the server's own connections fail", () => {
  const report = explainPaste(timedLog(twice(UNTRUSTED, UNKNOWN_CA), 6_000));
  expect(report.health).toBe("warning");
  expect(report.logs[0]?.findings.map(({ code }) => code)).toContain("tls-link-failed");
  expect(JSON.stringify(report.logs)).not.toMatch(/scanner|harmless/);
});

test.each([
  "SSL_use_PrivateKey_file",
  "SSL_CTX_use_PrivateKey_file",
  "SSL_CTX_use_certificate_chain_file",
  "SSL_CTX_check_private_key",
])("an error of %s is a key error", (name) => {
  expect(keyErrorOf(timedLog([loadError(`${name}: ${MISMATCH}`)], 1))).toBe(`${name}: ${MISMATCH}`);
});
