/** What `explainPaste` claims, and what it must not claim. */
import { expect, test } from "vitest";
import { explainPaste } from "../../src/core.ts";
import { codesOf, fixture, outputsOf, SESSIONS } from "./samples.ts";

const [healthy = "", lostQuorum = "", secondCluster = ""] = SESSIONS;
const [leader = "", follower = "", third = ""] = outputsOf(healthy);
const [candidate = "", , candidateLog = ""] = outputsOf(lostQuorum);

test("the sessions of real servers show their causes", () => {
  expect(explainPaste(healthy)).toMatchObject({ health: "ok", statuses: { length: 3 }, logs: { length: 3 } });
  expect(codesOf(explainPaste(lostQuorum))).toEqual(expect.arrayContaining(["no-quorum", "peer-down"]));
  expect(codesOf(explainPaste(secondCluster))[0]).toBe("cluster-id-mismatch");
});

test("a follower alone shows neither health nor a member that is down", () => {
  const report = explainPaste(follower, { databases: ["nb"] });
  expect([report.health, codesOf(report)]).toEqual(["unknown", []]);
  expect(report.next).toEqual([
    {
      where: "127.0.77.1, 127.0.77.3",
      command: "ovs-appctl -t /var/run/ovn/ovnnb_db.ctl cluster/status OVN_Northbound",
    },
  ]);
});

test("the quorum is lost only if the members that were not pasted are too few to have one", () => {
  const [alone] = explainPaste(candidate).verdict.databases;
  expect(alone?.quorum.state).toBe("unknown");
  expect(alone?.findings.map(({ title }) => title).join()).not.toMatch(/has no quorum|is down/);
  const two = ["candidate", "voter"].map((name) => fixture(`lab/lab-five-three-dead-${name}.txt`)).join("");
  expect(explainPaste(two).verdict.databases[0]?.quorum.state).toBe("unknown");
  const other = candidate
    .replaceAll("3735", "SELF")
    .replaceAll("b58a", "3735")
    .replaceAll("SELF", "b58a")
    .replace(/77\.([23])/g, (_all, host) => `77.${5 - Number(host)}`);
  expect(explainPaste(candidate + other).verdict.databases[0]?.quorum.state).toBe("no");
});

test("of one member the newer status counts, wherever it is", () => {
  for (const text of [third + candidate, candidate + third]) {
    const used = explainPaste(text).statuses.filter(({ skipped }) => skipped === undefined);
    expect(used.map(({ status }) => status.role)).toEqual(["candidate"]);
  }
});

test("a leader from before the last election is not a second leader, and not a sign of health", () => {
  const later = third
    .replace("Term: 1", "Term: 2")
    .replace(/Leader: \w+/, "Leader: b58a")
    .replace(/msg \d+/g, "msg 9");
  const report = explainPaste(leader + later);
  expect([report.health, report.statuses[0]?.skipped?.reason]).toEqual(["unknown", "older-term"]);
  expect(codesOf(report)).not.toContain("term-ahead");
  expect(explainPaste(leader + follower.replace(/Leader: \w+/, "Leader: unknown")).health).not.toBe("ok");
});

test("lines of several hosts may be mixed, and both databases are judged", () => {
  const southbound = leader.replace("Northbound", "Southbound").replaceAll(":36643", ":36644");
  const texts = [leader, follower, southbound].map((text) => text.split("\n"));
  const mixed = texts[0]?.flatMap((_, line) => texts.map((lines, host) => `ovn-${host}: ${lines[line] ?? ""}`));
  const { verdict } = explainPaste(mixed?.join("\n") ?? "");
  expect(verdict.databases.map(({ database, health, asked }) => [database, health, asked])).toEqual([
    ["OVN_Northbound", "ok", 2],
    ["OVN_Southbound", "ok", 1],
  ]);
});

test("the storage status of kubectl ko counts", () => {
  expect(explainPaste(`${leader}status: ok\n`)).toMatchObject({ health: "ok", ignored: [] });
  expect(codesOf(explainPaste(`${leader}status: ovsdb error: inconsistent data\n`))).toContain("storage-inconsistent");
});

test.each([
  ["unknown cluster\novs-appctl: /run/ovn/ovnnb_db.ctl: server returned an error", /no clustered database with this/],
  [fixture("states/error-no-clustered-db-ever-opened.txt"), /standalone/],
  ['ovn-appctl: cannot connect to "/run/ovn/ovnnb_db.ctl" (No such file or directory)', /different path/],
  ['ovs-appctl: cannot connect to "/run/ovn/ovnnb_db.ctl" (Permission denied)', /as root/],
])("an error in place of a status is explained: %s", (text, meaning) => {
  const report = explainPaste(leader + text);
  expect(report).toMatchObject({
    health: "unknown",
    errors: [{ meaning: expect.stringMatching(meaning) }],
    ignored: [],
  });
});

const stale = (minute: number, second: number): string =>
  `2019-05-01T10:${minute}:${second}.000Z|00${minute}${second}|ovsdb_cs|WARN|tcp:10.0.0.1:6642: clustered database server has stale data; trying another server\n`;

test("an old log is judged at its own end", () => {
  const log = stale(10, 10) + stale(10, 18) + stale(10, 26);
  expect(explainPaste(log)).toMatchObject({
    health: "warning",
    logs: [{ writer: "client", to: "2019-05-01T10:10:26Z", findings: [{ code: "clients-see-stale-data" }] }],
  });
  expect(explainPaste(`${log}2019-05-01T15:00:00.000Z|09999|ovn_northd|INFO|ovn-northd lock acquired\n`)).toMatchObject(
    {
      health: "unknown",
      logs: [{ findings: [{ code: "clients-see-stale-data", severity: "info" }] }],
    },
  );
});

test("syslog has the time in its prefix, and no year is invented", () => {
  const text = candidateLog.replace(/^\d{4}-\d\d-\d\dT(.{8})\.\d+Z/gm, "Mar  3 $1 ovn3 ovsdb-server[77]: ovs");
  const report = explainPaste(text);
  expect(codesOf(report)).toEqual(["no-leader", "connect-failed"]);
  expect(report.logs[0]?.to).toMatch(/^03-03 /);
  expect(report.logs[0]?.findings[0]?.evidence[0]?.text).not.toContain("2000-");
});

test("prose is not a status, and control characters are escaped", () => {
  const prose = explainPaste("Name: Ann\nAddress: Main Street\nStatus: open\nRole: admin\nTerm: 3\n");
  expect(prose).toMatchObject({ health: "unknown", statuses: [], ignored: [{ line: 1, lastLine: 5 }] });
  const report = explainPaste(stale(10, 10).replace("trying", "\u001B]0;title\u0007\u0008\u202E"));
  expect(report.logs[0]?.findings[0]?.evidence[0]?.text).toContain("; \\u0008\\u202E");
});

test("large and repetitive text ends, or is refused", () => {
  for (const unit of [" ", "a", "> ", "Role: ", "a (abcd at ", "&amp;", "{code:", "1:", "|00001|a|INFO|", "logs "])
    expect(explainPaste(`${unit.repeat(8_000 / unit.length)}\n`.repeat(10)).health).toBe("unknown");
  for (const text of ["x".repeat(9 << 20), "\n".repeat(200_001), leader.repeat(2_001)])
    expect(() => explainPaste(text)).toThrow(expect.objectContaining({ code: "LIMIT" }));
});

test("panes side by side are read one by one", () => {
  const panes = [leader, follower, third].map((text) => text.split("\n"));
  const screen = panes[0]?.map((_, row) => panes.map((lines) => (lines[row] ?? "").padEnd(110)).join("│"));
  const whole = { cut: undefined, skipped: undefined };
  expect(explainPaste(screen?.join("\n") ?? "")).toMatchObject({ health: "ok", statuses: [whole, whole, whole] });
});

test("a log in one string of Ansible is read", () => {
  expect(codesOf(explainPaste(JSON.stringify({ stdout: candidateLog })))).toEqual(["no-leader", "connect-failed"]);
});
