/** How processes have ended, from logs that ovsdb-server 3.1.0 wrote. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { crashLoopOf, lastErrorOf } from "../../src/observe/crashes.ts";
import { linesOf, ofPresentServer } from "../../src/observe/log-lines.ts";

const recorded = (name: string): string =>
  readFileSync(new URL(`../fixtures/crashes/${name}.txt`, import.meta.url), "utf8");
const endOf = (text: string): number => linesOf(text).at(-1)?.atMs ?? 0;
const upTo = (text: string, words: string): string => text.slice(0, text.indexOf("\n", text.indexOf(words)) + 1);
const line = (second: number, number: number, text: string): string =>
  `${new Date(second * 1_000).toISOString()}|${String(number).padStart(5, "0")}|${text}\n`;
const start = (second: number, id = "a333"): string =>
  line(second, 1, "vlog|INFO|opened log file x") + line(second, 2, `raft|INFO|local server ID is ${id}`);

test.each(["failed-starts", "monitor-assertion"])("%s: the words of the process count, not its parent's", (name) => {
  expect(lastErrorOf(recorded(name))).toMatchObject({
    message: "../ovsdb/ovsdb-server.c:611: assertion txn_json failed in parse_txn()",
    isFatal: true,
  });
  expect(crashLoopOf(recorded(name), endOf(recorded(name)) + 300_000)?.error?.message).toContain("assertion");
  expect(crashLoopOf(recorded(name), endOf(recorded(name)) + 3_600_000)).toBeUndefined();
});

test("the monitor explains a crash without last words, also while it waits", () => {
  expect(lastErrorOf(upTo(recorded("monitor-segfault"), "2 crashes"))?.message).toBe("killed (Segmentation fault)");
});

test("Open vSwitch 4.0 exits after a warning if it cannot open its file", () => {
  const reason = "failed to open database 'nb.db': ovsdb error: nb.db: cannot identify file type";
  const log = line(1, 3, `ovsdb_server|WARN|${reason}`) + line(1, 4, "ovsdb_server|WARN|failed to configure databases");
  expect(lastErrorOf(start(0) + log)?.message).toBe(reason);
});

test("a loop is found while the server runs, and is over when it stays up", () => {
  const text = recorded("monitor-segfault");
  expect(lastErrorOf(text)).toBeUndefined();
  expect(crashLoopOf(text, endOf(text) + 5_000)?.text).toMatch(/ 3 times in 11 s.* 30 s/);
  expect(crashLoopOf(text, endOf(text) + 31_000)).toBeUndefined();
  const once = upTo(text, "00007|ovsdb_server");
  expect(crashLoopOf(once, endOf(once))).toBeUndefined();
});

test.each([
  ["an earlier process", line(1, 3, "util|EMER|out of memory") + start(2)],
  ["a process that went on", line(1, 3, "raft|ERR|something") + line(60, 4, "raft|INFO|server 232e is leader")],
  ["a stop", line(1, 3, "raft|ERR|x") + line(1, 4, "fatal_signal|WARN|terminating with signal 15 (Terminated)")],
  ["a second start", start(5) + line(5, 3, "daemon_unix|EMER|nb.pid: already running as pid 7, aborting")],
  ["a listener", line(1, 3, "ovsdb_jsonrpc_server|ERR|ptcp:6641: listen failed: Address already in use")],
])("the error of %s explains no end", (_what, rest) => {
  expect(lastErrorOf(start(0) + rest)).toBeUndefined();
});

test("an error of any age explains the end, and only some are known to be fatal", () => {
  expect(lastErrorOf(start(0) + line(9, 3, "util|EMER|out of memory"))).toMatchObject({ isFatal: true, atMs: 9_000 });
  expect(lastErrorOf(start(0) + line(9, 3, "raft|ERR|something"))).toMatchObject({ isFatal: false });
});

test("the starts of earlier servers are no loop", () => {
  expect(crashLoopOf(start(0) + start(10) + start(20), 21_000)).toMatchObject({ ends: 2, error: undefined });
  expect(crashLoopOf(start(0) + start(10) + start(20, "b444"), 21_000)).toBeUndefined();
});

test("a term that falls shows a new cluster, if the old id is no longer in the log", () => {
  const elected = (second: number, term: number): string => line(second, 90, `raft|INFO|term ${term}: elected leader`);
  expect(ofPresentServer(linesOf(elected(0, 9) + start(5) + elected(6, 2)))).toHaveLength(3);
  expect(ofPresentServer(linesOf(elected(0, 9) + start(5) + elected(6, 10)))).toHaveLength(4);
});
