/** What `explainPaste` says about common lines of logs, alone and beside statuses. */
import { expect, test } from "vitest";
import { explainPaste } from "../../src/core.ts";
import { codesOf, outputsOf, SESSIONS } from "./samples.ts";

const [leader = "", follower = ""] = outputsOf(SESSIONS[0] ?? "");
const line = (second: number, text: string): string => `2021-03-01T10:00:${second}.000Z|000${second}|${text}\n`;
const refusal = (why: string): string => `tcp:127.0.77.2:6641: clustered database server ${why}; trying another server`;
const elections = (...terms: number[]): string =>
  terms.map((term) => line(10 + term, `raft|INFO|term ${term}: 1200 ms timeout expired, starting election`)).join("");

test("a refusal in the log of a Python client is explained with the status of that server, and is no fault", () => {
  const log = `2021-03-01 10:00:00.123 77 INFO some.python.module [-] ${refusal("is not cluster leader")}\n`;
  const report = explainPaste(leader + follower + log);
  expect(report).toMatchObject({ health: "ok", logs: [{ writer: "client", findings: [], notes: [{ count: 1 }] }] });
  expect(report.logs[0]?.notes?.[0]?.meaning).toMatch(/This is normal.*127\.0\.77\.2 is following a leader\.$/);
  expect(explainPaste(follower + log.replace("6641", "6642")).logs[0]?.notes?.[0]?.meaning).not.toContain("127.0.77.2");
});

test("a server that is disconnected is a warning only if the client reports it repeatedly", () => {
  const lines = [10, 18, 26].map((second) => line(second, `ovsdb_cs|INFO|${refusal("is disconnected from cluster")}`));
  expect(explainPaste(lines[0] ?? "")).toMatchObject({ health: "unknown", logs: [{ notes: { length: 1 } }] });
  expect(explainPaste(lines.join(""))).toMatchObject({ health: "warning", logs: [{ notes: [] }] });
});

test("the reset of a client is advised only after a check of the rows", () => {
  const [log] = explainPaste(line(10, `ovsdb_cs|WARN|${refusal("has stale data")}`)).logs;
  expect(log?.findings[0]?.remedy.text).toMatch(/Check first .* flows\..* Only then reset/);
});

test("a key that was not passed is not taken for a certificate to renew", () => {
  const [log] = explainPaste(line(10, "stream_ssl|ERR|Private key must be configured to use SSL")).logs;
  expect(log?.findings[0]?.remedy.text).toContain("--private-key");
});

test("a complaint about a file is found in the log of another program", () => {
  const text = 'I0301 10:00:00.1 1 check.go:9] got "/data/nb.db: record 7 shows that the server left the cluster"';
  expect(codesOf(explainPaste(text))).toEqual(["kicked-file"]);
});

test("the elections of one database are counted over all its logs", () => {
  const first = { name: "a/ovsdb-server-nb.log", text: elections(1, 3, 5) };
  const codes = (name: string): string[] => codesOf(explainPaste([first, { name, text: elections(2, 4, 6) }]));
  expect(codes("b/ovsdb-server-nb.log")).toEqual(["frequent-elections"]);
  expect(codes("b/ovsdb-server-sb.log")).toEqual([]);
});

test("elections have ended if a healthy leader of the same database has reached their term", () => {
  const health = (term: number, name: string): string =>
    explainPaste([
      { name: "status", text: leader.replace(/Term: \d+/, `Term: ${term}`) },
      { name, text: elections(2, 3, 4, 5, 6, 7) },
    ]).health;
  expect(health(8, "ovsdb-server-nb.log")).toBe("ok");
  expect(health(1, "ovsdb-server-nb.log")).toBe("critical");
  expect(health(8, "ovsdb-server-sb.log")).toBe("critical");
});
