/** The logs of ovn-northd and ovn-controller give the notices of a live examination. */
import { expect, test } from "vitest";
import { explainPaste } from "../../src/core.ts";
import { NOTICES } from "../../src/notices/notices.ts";
import { cpuLine } from "../two-databases.ts";
import { codesOf, outputsOf, SESSIONS } from "./samples.ts";

const [leader = ""] = outputsOf(SESSIONS[0] ?? "");
const logOf = (...texts: string[]): string =>
  texts
    .map((text, at) => `${new Date(Date.UTC(2026, 2, 2, 11, 0, 6 * at)).toISOString()}|000${10 + at}|${text}\n`)
    .join("");
const thrice = (...texts: string[]): string[] => [...texts, ...texts, ...texts];

const ACTIVE = "ovn_northd|INFO|ovn-northd lock acquired. This ovn-northd instance is now active.";
const CLAIM = "binding|INFO|Claiming lport vm for this chassis.";
const CRASH = "daemon_unix(monitor)|ERR|1 crashes: pid 7 died, killed (Aborted), restarting";
const LOST = "ovn_northd|INFO|ovn-northd lock lost. This ovn-northd instance is now on standby.";
const PROBE = "reconnect|ERR|tcp:192.0.2.1:6642: no response to inactivity probe after 5 seconds";
const LACKS_TABLE = "ovsdb_idl|WARN|OVN_Southbound database lacks Mirror table (database needs upgrade?)";
const refused = (details: string, error: string): string =>
  `ovsdb_idl|WARN|transaction error: ${JSON.stringify({ details, error })}`;
const TAKEN = 'Transaction causes multiple rows in "Encap" table to have identical values (geneve and "192.0.2.9")';

const LOGS: readonly (readonly [string, string[]])[] = [
  ["northd-crashes", thrice(ACTIVE, CRASH)],
  ["northd-down", [ACTIVE, "util|EMER|northd.c:1: assertion od failed in join_datapaths()"]],
  ["northd-loses-lock", thrice(ACTIVE, LOST)],
  ["northd-overloaded", [ACTIVE, ...Array<string>(60).fill(cpuLine(99))]],
  ["northd-reconnects", thrice(ACTIVE, PROBE)],
  ["northd-cut-off", [ACTIVE, "ovsdb_cs|INFO|tcp:192.0.2.1:6641: server does not have OVN_Southbound database"]],
  ["northd-commit-fails", thrice(refused("x", "constraint violation"), "ovn_northd|INFO|OVNSB commit failed")],
  ["schema-mismatch", ["reconnect|INFO|tcp:192.0.2.1:6642: connected", LACKS_TABLE]],
  ["controller-blocked", [CLAIM, "main|WARN|controller version - 23.06 mismatch with northd version - 23.03"]],
  ["controller-blocked", [CLAIM, refused("RBAC rules prohibit row insertion", "permission error")]],
  ["controller-blocked", [CLAIM, refused(TAKEN, "constraint violation")]],
];

test.each(LOGS)("a log shows %s", (code, lines) => {
  expect(explainPaste(leader + logOf(...lines))).toMatchObject({ health: "warning", logs: [{ notices: [{ code }] }] });
  expect(explainPaste(logOf(...lines.slice(0, 1))).logs[0]?.notices).toEqual([]);
});

test("an ovn-controller that is newer than Southbound leaves a healthy cluster healthy", () => {
  expect(explainPaste(leader + logOf(CLAIM, LACKS_TABLE))).toMatchObject({
    health: "ok",
    logs: [{ notices: [{ code: "schema-mismatch", severity: "info" }] }],
  });
});

test("every rule for a log has a case", () => {
  const codes = NOTICES.filter(({ inLog }) => inLog !== undefined).map(({ code }) => code);
  expect(new Set(LOGS.map(([code]) => code))).toEqual(new Set(codes));
});

test.each([ACTIVE, CLAIM])("stale data is one finding, which checks before it resets: %s", (first) => {
  const report = explainPaste(
    logOf(first, "ovsdb_cs|WARN|tcp:192.0.2.1:6642: clustered database server has stale data"),
  );
  expect([codesOf(report), report.logs[0]?.notices]).toEqual([["clients-see-stale-data"], []]);
});

test("a refusal that a connection has followed is no notice", () => {
  const lines = [ACTIVE, "reconnect|INFO|tcp:192.0.2.1:6642: connection attempt failed (Connection refused)"];
  expect(explainPaste(logOf(...lines)).logs[0]?.notices).toMatchObject([{ code: "northd-cut-off", severity: "info" }]);
  expect(explainPaste(logOf(...lines, "reconnect|INFO|tcp:192.0.2.2:6642: connected")).logs[0]?.notices).toEqual([]);
});

test("a line that a notice explains is not an unknown error", () => {
  for (const [, lines] of LOGS) expect(explainPaste(logOf(...lines)).logs[0]?.unexplained).toBeUndefined();
});
