/**
 * Each cause of a failed connection is recognized in every kind of evidence.
 * real/causes.test.ts covers the live cluster and ovnha's own errors.
 */
import { describe, expect, test } from "vitest";
import { explainPaste } from "../../src/core.ts";
import { adviceIn } from "./samples.ts";

const logOf = (...texts: string[]): string =>
  texts.map((text, at) => `2026-03-02T11:00:1${at}.000Z|0001${at}|${text}\n`).join("");
/** The wording is that of libovsdb's client/client.go, around the errors of Go's net and crypto/tls packages. */
const go = (error: string): string =>
  `E0302 11:00:10.000100 9 client.go:9] failed to connect to ssl:db1:6641: ${error}`;
const python = (text: string): string =>
  `2026-03-02 11:00:10.123 77 ERROR ovsdbapp.backend.ovs_idl.idlutils [-] ${text}`;

type Evidence = Readonly<Record<string, string>>;

const daemons = (line: string): Evidence => ({
  "ovn-northd": logOf("ovn_northd|INFO|OVN internal version is : [23.03.1]", line),
  "ovn-controller": logOf("main|INFO|OVS IDL reconnected, force recompute.", line),
});

function socketError(
  error: string,
  inGo = `dial tcp 192.0.2.1:6641: connect: ${error.toLowerCase()}`,
  inPython = error,
): Evidence {
  const attempt = `reconnect|INFO|tcp:db1:6641: connection attempt failed (${error})`;
  return {
    ...daemons(attempt),
    server: logOf(attempt),
    "ovn-nbctl": `ovn-nbctl: tcp:db1:6641: database connection failed (${error})`,
    "ovsdb-client": `ovsdb-client: failed to connect to "tcp:db1:6641" (${error})`,
    Python: python(`Unable to open stream to tcp:db1:6641 to retrieve schema: ${inPython}`),
    Go: go(`failed to open connection: ${inGo}`),
  };
}

function certificateError(alert: string, inGo: string, inPython: string): Evidence {
  return {
    ...daemons(`stream_ssl|WARN|SSL_read: error:0A000415:SSL routines::${alert}`),
    server: logOf(`stream_ssl|WARN|SSL_accept: error:0A000415:SSL routines::${alert}`),
    Python: `ssl.SSLCertVerificationError: [SSL: CERTIFICATE_VERIFY_FAILED] certificate verify failed: ${inPython} (_ssl.c:992)`,
    Go: go(`failed to open connection: tls: failed to verify certificate: x509: ${inGo}`),
  };
}

const refusal = (why: string): Evidence => daemons(`ovsdb_cs|INFO|tcp:db1:6641: ${why}`);
const schemaError = (details: string): string =>
  python(
    `TRXN error, failed to retrieve schema from tcp:db1:6641: {'details': 'get_schema request specifies ${details}'}`,
  );

const CAUSES: readonly (readonly [RegExp, Evidence])[] = [
  [/connection is refused/, socketError("Connection refused")],
  [/no route/, socketError("Network is unreachable")],
  [/times out/, socketError("Connection timed out", "dial tcp 192.0.2.1:6641: i/o timeout")],
  [/denies/, socketError("Permission denied")],
  [
    /socket does not exist/,
    socketError("No such file or directory", "dial unix /run/ovn/ovnnb_db.sock: connect: no such file or directory"),
  ],
  [
    /(?:does|may) not resolve/,
    socketError(
      "Address family not supported by protocol",
      "dial tcp: lookup db1 on 192.0.2.53:53: no such host",
      "Unknown error -3",
    ),
  ],
  [
    /A certificate has expired/,
    certificateError(
      "sslv3 alert certificate expired",
      "certificate has expired or is not yet valid",
      "certificate has expired",
    ),
  ],
  [
    /does not trust/,
    certificateError(
      "tlsv1 alert unknown ca",
      "certificate signed by unknown authority",
      "unable to get local issuer certificate",
    ),
  ],
  [
    /ssl:/,
    {
      server: logOf("stream_ssl|WARN|SSL_accept: error:0A00010B:SSL routines::wrong version number"),
      "ovn-nbctl": "ovn-nbctl: tcp:db1:6641: database connection failed (End of file)",
      "ovsdb-client": 'ovsdb-client: failed to connect to "ssl:db1:6641" (Protocol error)',
      "Python with TLS": "ssl.SSLZeroReturnError: TLS/SSL connection has been closed (EOF) (_ssl.c:992)",
      "Python without TLS": "Exception: Could not retrieve schema from tcp:db1:6641",
    },
  ],
  [
    /wrong database|another database|not have the database/,
    {
      ...refusal("server does not have OVN_Northbound database"),
      "ovn-nbctl": "ovn-nbctl: tcp:db1:6641: database connection failed ()",
      Python: schemaError("unknown database OVN_Northbound"),
      Go: go("target database OVN_Northbound not found"),
    },
  ],
  [
    /has not joined/,
    {
      ...refusal("clustered database server has not yet joined cluster; trying another server"),
      Python: schemaError(
        "database OVN_Northbound which is not yet available because it has not completed joining its cluster",
      ),
    },
  ],
  [
    /the leader/,
    {
      ...refusal("clustered database server is not cluster leader; trying another server"),
      Go: go("endpoint is not leader"),
      ovnha: "  tcp:db1:6641: refused-follower (not the leader)",
    },
  ],
  [
    /no contact with a leader/,
    {
      ...refusal("clustered database server is disconnected from cluster; trying another server"),
      ovnha: "  tcp:db1:6641: partitioned (the server is disconnected from its cluster)",
    },
  ],
  [
    /(?:newer|older) data/,
    {
      ...refusal("clustered database server has stale data; trying another server"),
      ovnha: "  tcp:db1:6641: stale (the server is at log index 2, but this client has already seen index 9)",
    },
  ],
];

describe.each(CAUSES)("the advice %s", (advice, evidence) => {
  test.each(Object.entries(evidence))("follows from %s", (_kind, text) => {
    expect(adviceIn(text)).toMatch(advice);
  });
});

test.each([
  'E0302 11:00:10.000100 9 a.go:9] Get "https://10.96.0.1:443/api": dial tcp 10.96.0.1:443: connect: connection refused',
  '$ ovn-nbctl --db="tcp:db1:6641" --timeout 5 show',
])("no failed database connection follows from: %s", (text) => {
  expect(adviceIn(text)).toBe("");
});

test.each([
  ["raft|WARN|ptcp:6643:192.0.2.9: listen failed (Cannot assign requested address)", "warning", false],
  ["raft|WARN|ptcp:6643:db1: listen failed (Resource temporarily unavailable)", "info", false],
  ["reconnect|INFO|tcp:db1:6643: connection attempt failed (Connection refused)", "info", false],
  ["stream_ssl|ERR|Private key must be configured to use SSL", "info", false],
  ["stream_ssl|WARN|SSL_accept: error:0A00010B:SSL routines::wrong version number", "info", true],
])("%s is rated %s; a scanner can cause it: %s", (line, severity, isStray) => {
  const [finding] = explainPaste(logOf(line)).logs[0]?.findings ?? [];
  expect([finding?.severity, JSON.stringify(finding).includes("scanner")]).toEqual([severity, isStray]);
});

test("a peer that goes away is neither a failed connection nor an unrecognized error", () => {
  const [log] = explainPaste(
    logOf("reconnect|WARN|tcp:192.0.2.1:40000: connection dropped (Connection reset by peer)"),
  ).logs;
  expect([log?.findings, log?.unexplained]).toEqual([[], undefined]);
  expect(log?.notes).toMatchObject([{ meaning: expect.stringContaining("normal only") }]);
});
