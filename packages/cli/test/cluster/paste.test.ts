/** `ovnha doctor FILE` and `ovnha sim plan --status FILE` on the output of real servers. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, expect, test, vi } from "vitest";
// The commands load these when they run, which must not count as the time of the first test.
import "../../src/cluster/doctor.ts";
import "../../src/cluster/paste.ts";
import { parsed, type Ran, run, runWith } from "../support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "ovnha-paste-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
afterEach(() => void vi.restoreAllMocks());

const session = (name: string): string =>
  readFileSync(join(import.meta.dirname, `../../../cluster/test/fixtures/paste/${name}.txt`), "utf8");
const [, leader = "", follower = "", third = ""] = session("healthy").split(/^root@.*\n/m);

function saved(content: string | Uint8Array): string {
  const path = join(folder, `${readdirSync(folder).length}.txt`);
  writeFileSync(path, content);
  return path;
}

function onStandardInput(content: string | Uint8Array): void {
  vi.spyOn(process, "stdin", "get").mockReturnValue(Readable.from([Buffer.from(content)]) as typeof process.stdin);
}

test.each([
  ["healthy", session("healthy"), 0, /^No fault .* OVN_Northbound/],
  ["lost quorum", session("lost-quorum"), 2, /^CRITICAL .*cannot reach a quorum/],
  ["second cluster", session("second-cluster"), 2, /^CRITICAL .*different clusters/],
  ["a follower", follower, 3, /^Unknown: .*not enough/],
  ["a crash", `${leader}panic: no memory\n`, 3, /^Unknown: a log shows a crash or a failed start: panic: no memory/],
  ["a new error", `${leader}ovn-nbctl: no flux\n`, 0, /^No fault .* 1 unexplained log message/],
  ["prose", "It does not work.\n", 3, /^Unknown: .*no cluster\/status output/],
])("%s: the first line agrees with the exit code, in 80 columns", async (_name, text, code, last) => {
  const state = mkdtempSync(join(folder, "state-"));
  onStandardInput(text);
  const ran = await runWith({ environment: { XDG_STATE_HOME: state } }, "doctor", "-");
  expect(ran).toMatchObject({ code, err: "" });
  expect(ran.out.split("\n\n")[0]?.replace(/\s+/g, " ")).toMatch(last);
  expect(ran.out.split("\n").filter((line) => line.length > 80)).toEqual([]);
  expect(ran.out).toContain("    ovs-appctl -t /var/run/ovn/ovnsb_db.ctl cluster/status OVN_Southbound\n");
  expect(readdirSync(state)).toEqual([]);
});

test("long names of pods do not break the table, and a common line is explained once", async () => {
  const pods = leader.replace(/127\.0\.77\.(\d)/g, "db-$1.db-discovery.some-long-namespace.svc.cluster.local");
  const line = "2021-03-01T10:00:00.000Z|00007|timeval|WARN|Unreasonably long 1500ms poll interval\n";
  const { out } = await run("doctor", saved(pods), saved(line), saved(line));
  expect(out.match(/^ {2}db-\d +not pasted/gm)).toHaveLength(2);
  expect(out.match(/was\s+unresponsive/g)).toHaveLength(1);
});

test("files in UTF-16 and Latin-1 are judged together, also as JSON", async () => {
  const files = [Buffer.from(`\uFEFF${leader}`, "utf16le"), Buffer.from(follower.replaceAll(" ", "\u00A0"), "latin1")];
  const { code, out } = await run("doctor", "--json", ...files.map(saved));
  expect(code).toBe(0);
  expect(parsed(out)).toMatchObject({ version: 1, health: "ok", statuses: { length: 2 }, ignored: [] });
});

test.each([["--probe"], ["--samples", "3"], ["--site", "site.yaml"], ["--history", "h"], ["--namespace", "ovn"]])(
  "%s is refused",
  async (...option) => {
    const { code, err } = await run("doctor", saved(leader), ...option);
    expect(code).toBe(64);
    expect(err).toContain(`${option[0]} needs a live cluster`);
  },
);

test("input that cannot be read is named with the reason", async () => {
  const huge = saved("");
  truncateSync(huge, 513 << 20);
  for (const [file, why] of [
    [join(folder, "none"), "does not exist"],
    [saved(gzipSync(leader).subarray(0, 99)), "cannot be unpacked"],
    [saved(Buffer.from("\xfd7zXZ\0", "latin1")), "xz -dc"],
    [huge, "512 MiB"],
  ] as const)
    expect(await run("doctor", file)).toMatchObject({ code: 64, err: expect.stringContaining(why) });
});

test("a database file, and zip or xz in a pipe, are not taken for text", async () => {
  const database = saved(`OVSDB JSON 38 ${"0".repeat(40)}\n{"_comment":"ovn-nbctl: ls-add one"}\n`);
  expect(await run("doctor", database)).toMatchObject({ code: 3, err: expect.stringContaining("file inspect") });
  onStandardInput(Buffer.from("PK\x03\x04 and more"));
  expect(await run("doctor", "-")).toMatchObject({ code: 64, err: expect.stringContaining("pass its path") });
  onStandardInput(Buffer.from("\xfd7zXZ\0", "latin1"));
  expect((await run("doctor", "-")).err).toMatch(/standard input .*"xz -dc"\n$/);
});

test("compressed text, a folder and its archive are searched", async () => {
  const site = mkdtempSync(join(folder, "site-"));
  mkdirSync(join(site, "var"));
  writeFileSync(join(site, "var/status.2.gz"), gzipSync(leader));
  writeFileSync(join(site, "var/old.xz"), Buffer.from("\xfd7zXZ\0", "latin1"));
  writeFileSync(join(site, "var/cut.gz"), gzipSync(leader).subarray(0, 99));
  writeFileSync(join(site, "var/printer.log"), "ERROR no paper\n");
  writeFileSync(join(site, "var/printer.sh"), "echo Failed to start the printer\n");
  execFileSync("tar", ["-czf", `${site}.tgz`, "-C", site, "."]);
  onStandardInput(gzipSync(leader));
  expect(await run("doctor", "-")).toMatchObject({ code: 0, err: "" });
  for (const path of [site, `${site}.tgz`]) {
    const { code, out, err } = await run("doctor", "--json", path);
    expect([code, err]).toEqual([0, expect.stringMatching(/skipped: .*old\.xz .* xz\b/)]);
    expect(err).toMatch(/skipped: .*cut\.gz cannot be unpacked/);
    expect(parsed(out)).toMatchObject({ statuses: [{ source: `${path}/var/status.2.gz` }], logs: [] });
  }
  expect(await run("doctor", mkdtempSync(join(folder, "empty-")))).toMatchObject({ code: 3, err: "" });
});

test.each([
  ["controller.log", "panic: no memory"],
  ["dmesg", "[12.3] Out of memory: Killed process 7 (java)"],
  ["pods", "ovn-central-0 0/1 CrashLoopBackOff 7 12m"],
])("a crash in %s of a folder is found", async (name, failure) => {
  const site = mkdtempSync(join(folder, "site-"));
  writeFileSync(join(site, "status"), leader);
  writeFileSync(join(site, name), `${failure}\n`);
  const { code, out } = await run("doctor", "--json", site);
  expect([code, parsed(out)]).toMatchObject([3, { logs: [{ failure }] }]);
});

test("a long text keeps an early status and an early crash, with the numbers of their lines", async () => {
  const filler = `${"some words ".repeat(90)}\n`.repeat(5_000);
  const { code, out } = await run("doctor", "--json", saved(`${filler}${leader}${filler}panic: early\n${filler}`));
  expect(code).toBe(3);
  expect(parsed(out)).toMatchObject({
    verdict: { health: "ok" },
    logs: [{ line: 10_000 + leader.split("\n").length, failure: "panic: early" }],
    unknowns: expect.arrayContaining([expect.stringContaining("before line")]),
  });
});

const THREE_IDS = /cluster\/status: \w{4}, \w{4}, \w{4}; leader/;
const plan = (file: string): Promise<Ran> => run("sim", "plan", "--seeds", "1", "--down", "3s", "--status", file);

test("sim plan reads all statuses of a text, and an indented one", async () => {
  onStandardInput(leader + follower + third);
  const all = await plan("-");
  expect(all.out).toMatch(THREE_IDS);
  expect(all.out).not.toContain("No cluster/status output from");
  expect(await plan(saved(leader.replace(/^/gm, "    ")))).toEqual(await plan(saved(leader)));
});

test("sim plan does not plan for a list that lacks its last line", async () => {
  const lines = leader.trimEnd().split("\n");
  const cut = `${lines
    .toSpliced(
      lines.findLastIndex((line) => line.includes("last msg")),
      1,
    )
    .join("\n")}\n`;
  const why = expect.stringMatching(/incomplete: "Connections:" includes \w{4},/);
  expect(await plan(saved(cut))).toMatchObject({ code: 64, err: why });
  expect(await plan(saved(cut + follower))).toMatchObject({ out: expect.stringMatching(THREE_IDS), err: why });
});
