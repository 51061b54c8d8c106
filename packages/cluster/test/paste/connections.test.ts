/** Failed listens, failed connections and schema mismatches in pasted logs. */
import { expect, test } from "vitest";
import { explainPaste } from "../../src/core.ts";
import { FINDINGS } from "../../src/findings/index.ts";
import { codesOf } from "./samples.ts";

const logOf = (...texts: string[]): string =>
  texts.map((text, at) => `2026-03-02T11:00:${10 + at}.000Z|000${10 + at}|${text}\n`).join("");
const remedyOf = (text: string): string | undefined => explainPaste(logOf(text)).logs[0]?.findings[0]?.remedy.text;
const noticesOf = (text: string): string[] =>
  explainPaste(text).logs.flatMap(({ notices = [] }) => notices.map(({ code }) => code));

const UNRESOLVED = "Address family not supported by protocol";
const REFUSED = "reconnect|INFO|tcp:192.0.2.1:6643: connection attempt failed (Connection refused)";
const LACKS_TABLE = "ovsdb_idl|WARN|OVN_Southbound database lacks Mirror table (database needs upgrade?)";

test("each listen error has its own remedy, and only a client port's names the Connection table", () => {
  const errors = [UNRESOLVED, "Address already in use", "Cannot assign requested address", "Permission denied", "New"];
  const raft = errors.map((error) => remedyOf(`raft|WARN|ptcp:6643:db1: listen failed (${error})`));
  const client = errors.map((error) => remedyOf(`ovsdb_jsonrpc_server|ERR|ptcp:6641:db1: listen failed: ${error}`));
  expect(new Set([...raft, ...client]).size).toBe(2 * errors.length);
  for (const remedy of raft) expect(remedy).not.toContain("Connection");
  for (const remedy of client) expect(remedy).toContain("Connection");
});

test("each connect error has its own remedy", () => {
  const errors = [UNRESOLVED, "Connection refused", "No route to host", "Permission denied", "Protocol error"];
  const outcomes = [...errors.map((error) => `failed (${error})`), "timed out"];
  const remedies = outcomes.map((outcome) => remedyOf(`reconnect|INFO|tcp:db1:6643: connection attempt ${outcome}`));
  expect(new Set([...remedies, undefined, FINDINGS["connect-failed"].remedy.text]).size).toBe(outcomes.length + 2);
});

test("a connect error ends when that address connects", () => {
  const after = (host: string): string => logOf(REFUSED, `reconnect|INFO|tcp:${host}:6643: connected`);
  expect(codesOf(explainPaste(after("192.0.2.1")))).toEqual([]);
  expect(codesOf(explainPaste(after("192.0.2.2")))).toEqual(["connect-failed"]);
});

test.each([
  logOf(LACKS_TABLE),
  logOf('ovsdb_idl|WARN|transaction error: {"details":"No column tier in table ACL.","error":"unknown column"}'),
  "    assert table_name in schema.tables\nAssertionError\n",
  "2026-03-02 11:00:10.123 77 ERROR neutron.service KeyError: 'Chassis_Private'",
  "AttributeError: Row instance has no attribute 'tier'",
  "E0302 11:00:10.000100 9 a.go:1] database model contains a model for table Mirror that does not exist in schema",
  "Mapper Error. Object type nb.NAT contains field Match (string) ovs tag match: Column does not exist in schema",
])("a missing table or column is a schema mismatch: %s", (text) => {
  expect([explainPaste(text).health, noticesOf(text)]).toEqual(["warning", ["schema-mismatch"]]);
});

test.each([
  logOf(LACKS_TABLE, "reconnect|INFO|tcp:192.0.2.1:6642: connected"),
  logOf("ovsdb_idl|WARN|Open_vSwitch database lacks Datapath table (database needs upgrade?)"),
  logOf("ovsdb_server|INFO|unknown column: No column x in table Chassis."),
  "KeyError: 'port_id'",
])("no schema mismatch follows from: %s", (text) => {
  expect(noticesOf(text)).toEqual([]);
});

test("the bind error before a failed listen is not an unknown error", () => {
  const bind = "socket_util|ERR|6644:192.0.2.1: bind: Address already in use";
  const listen = "raft|WARN|ptcp:6644:192.0.2.1: listen failed (Address already in use)";
  expect(explainPaste(logOf(bind, listen)).logs[0]?.unexplained).toBeUndefined();
  expect(explainPaste(logOf(bind)).logs[0]?.unexplained?.count).toBe(1);
});

test("swapped database addresses are reported although ovn-northd briefly gets a lock", () => {
  const lines = [
    "ovsdb_cs|INFO|tcp:192.0.2.1:6642: server does not have OVN_Northbound database",
    "reconnect|INFO|tcp:192.0.2.2:6641: connected",
    "ovn_northd|INFO|ovn-northd lock acquired. This ovn-northd instance is now active.",
  ];
  const lost = "ovn_northd|INFO|ovn-northd lock lost. This ovn-northd instance is now on standby.";
  expect(noticesOf(logOf(...lines, lost))).toEqual(["northd-cut-off"]);
  expect(noticesOf(logOf(...lines))).toEqual([]);
});
