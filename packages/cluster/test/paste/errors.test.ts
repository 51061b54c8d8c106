/** No error line of a paste is dropped, whichever program wrote it. */
import { expect, test } from "vitest";
import { explainPaste } from "../../src/core.ts";
import { codesOf, outputsOf, SESSIONS } from "./samples.ts";

const [leader = ""] = outputsOf(SESSIONS[0] ?? "");
const logOf = (...texts: string[]): string =>
  texts.map((text, at) => `2026-03-02T11:00:${10 + at}.000Z|000${10 + at}|${text}\n`).join("");

test.each([
  logOf("brand_new|ERR|the flux is gone"),
  "E0302 11:00:10.000100       9 pods.go:12] the flux is gone\n",
  'time="2026-03-02T11:00:10Z" level=error msg="the flux is gone"\n',
  '{"level":"error","ts":"2026-03-02T11:00:10Z","msg":"the flux is gone"}\n',
  "2026-03-02 11:00:10.123 77 ERROR some.module [-] the flux is gone\n",
  "ovn-nbctl: the flux is gone\n",
  logOf("brand_new|WARN|Failed: the flux is gone"),
  'time=2026-03-02T11:00:10Z level=ERROR msg="the flux is gone"\n',
  "ERRO[0000] the flux is gone\n",
  "some.module.TimeoutException: the flux is gone\n",
  '{"__REALTIME_TIMESTAMP":"1772449210000000","PRIORITY":"3","MESSAGE":"the flux is gone"}\n',
])("an error that no rule knows is counted and quoted: %s", (line) => {
  const unexplained = { count: 2, kinds: [{ count: 2, text: expect.stringContaining("the flux is gone") }] };
  const report = explainPaste(leader + line + line.replace(":10", ":11"));
  expect(report).toMatchObject({ health: "ok", logs: [{ unexplained }], ignored: [] });
});

test.each([
  logOf("daemon_unix(monitor)|ERR|1 crashes: pid 7 died, killed (Bus error), restarting", "binding|INFO|claiming"),
  "ovsdb-server: something new went wrong\n",
  "Mar  2 11:00:10 node-1 systemd[1]: ovn-northd.service: Failed with result 'exit-code'.\n",
  "Mar  2 11:00:10 node-1 kernel: Out of memory: Killed process 7 (ovsdb-server)\n",
  "2026-03-02T11:00:10.1Z stderr F panic: runtime error: index out of range\n",
  "F0302 11:00:10.000100       9 main.go:12] no database\n",
  "ovn-central-0   0/1   CrashLoopBackOff   7   12m\n",
  "ovn-central-0   0/1   Error   7   12m\n",
  "0123abcd   ovn_northd   Exited (139) 2 minutes ago\n",
  "Starting ovn-northd ... failed!\n",
  "SIGSEGV detected, backtrace:\n",
  "Mar  2 11:00:10 node-1 systemd[1]: ovn-northd.service: Main process exited, code=exited, status=1/FAILURE\n",
  "Mar  2 11:00:10 node-1 ovn-ctl[12]: ovn-northd: something new went wrong\n",
  "2026-03-02T11:00:10.1Z stderr F ovn-controller: something new went wrong\n",
  '{"log":"ovsdb-server: something new went wrong\\n","stream":"stderr","time":"2026-03-02T11:00:10.1Z"}\n',
  "exec /start-db.sh: no such file or directory\n",
  "ovn-nb: error while loading shared libraries: libssl.so.3\n",
  "free(): invalid pointer\n",
  "*** stack smashing detected ***: terminated\n",
])("beside a crash or a failed start, a healthy status is not enough: %s", (line) => {
  expect(explainPaste(leader + line)).toMatchObject({ health: "unknown", logs: [{ failure: expect.any(String) }] });
});

test.each([
  "I0302 11:00:10.000100       9 pods.go:12] all is well",
  "Mar  2 11:00:10 node-1 systemd[1]: Started ovn-northd.service.",
  "2026-03-02T11:00:10.1Z stdout F all is well",
  "2026-03-02T11:00:10.1Z stdout F ovn_northd Exited (0) 2 minutes ago",
])("the line of another program is a log: %s", (line) => {
  const logs = [{ writer: "other", to: expect.stringContaining("11:00:10") }];
  expect(explainPaste(leader + line)).toMatchObject({ health: "ok", logs });
});

test("prose with a time is no log", () => {
  expect(explainPaste("At 2026-03-02 11:00:10 we saw an error, and then it failed.").logs).toEqual([]);
});

test("a client in Go that finds no leader is explained", () => {
  const text = `E0302 11:00:10.000100 9 client.go:9] err="unable to connect to any endpoints: failed to connect to tcp:[192.0.2.1]:6641: endpoint is not leader"`;
  expect(explainPaste(text).logs[0]?.notes?.[0]?.meaning).toMatch(/^None .* is the leader/);
});

test("a server whose log ends with a fatal error has crashed", () => {
  const log = logOf(
    "raft|INFO|local server ID is 1234",
    "util|EMER|file.c:1: assertion txn_json failed in parse_txn()",
  );
  const report = explainPaste(log);
  expect([report.health, codesOf(report)]).toEqual(["warning", ["server-crashed"]]);
  expect(report.logs[0]?.findings[0]?.remedy.text).toContain("converted the schema");
});

test("a list of releases is no failed start", () => {
  expect(explainPaste(`${leader}ovsdb-server: 3.1.0\novn-northd: v23.03.1\n`).health).toBe("ok");
});

test("a fatal line counts, although it quotes the line of a tool", () => {
  const { health, logs } = explainPaste(`${leader}F0302 11:00:10.000100 9 main.go:12] no start: ovn-nbctl: no flux\n`);
  expect([health, logs.at(-1)?.failure]).toEqual(["unknown", expect.stringContaining("no start")]);
});

test("the name of a program before its lines is no failed start", () => {
  expect(explainPaste(`${leader}ovn-northd: ${logOf("ovn_northd|INFO|all is well")}`).health).toBe("ok");
});

test.each(["E0302 11:00:10.000100 9 pods.go:12]", "2026-03-02 11:00:10.123 77 ERROR some.module"])(
  "the words of a program that quotes its tools begin no new log: %s",
  (start) => {
    const lines = Array.from({ length: 300 }, (_, pod) => `${start} no port for pod${pod}: ovn-nbctl: no ${pod}\n`);
    expect(explainPaste(lines.join("")).logs).toMatchObject([{ lines: 300 }]);
  },
);

test("mixed lines are told apart, so a server is not blamed for the pause and the crash of ovn-northd", () => {
  const lines = [
    "00050|raft|INFO|term 2: elected leader",
    "00007|ovn_northd|INFO|ovn-northd lock acquired",
    "00051|raft|INFO|current entry eid differs",
    "00008|timeval|WARN|Unreasonably long 9000ms poll interval (1ms user, 1ms system)",
    "00009|util|EMER|northd.c:1: assertion x failed in y()",
    "00052|memory|INFO|peak resident set size",
  ];
  const { logs } = explainPaste(leader + lines.map((text, at) => `2026-03-02T11:00:1${at}.000Z|${text}\n`).join(""));
  expect(logs).toMatchObject([
    { writer: "server", lines: 3, findings: [] },
    { writer: "client", lines: 3, notices: [{ code: "northd-down" }] },
  ]);
});

test("a plain part of a mail is not decoded", () => {
  const plain = leader.replace(/_index=\d+/g, "_index=16");
  expect(explainPaste(`Content-Transfer-Encoding: quoted-printable\n\nHello\n\n${plain}`).health).toBe("ok");
});
