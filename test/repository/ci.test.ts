/** CI runs every test in a fixed selection, and neither a hang nor a continued run hides a failure. */
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { essentialJobs, type Job, newestReleaseJobs, remainingJobs, TOP } from "../../packages/testkit/src/ci/jobs.ts";
import { runJobs } from "../../packages/testkit/src/ci/run-jobs.ts";
import { mayUseOvs } from "../../packages/testkit/src/ci/uses-ovs.ts";
import { TRIALS as KUBERNETES_TRIALS } from "../../packages/testkit/src/kubernetes/trials.ts";
import { namesOfRun } from "../../packages/testkit/src/lab/pairs/cases.ts";
import { readPart } from "../../packages/testkit/src/lab/script.ts";
import { TRIALS } from "../../packages/testkit/src/lab/trials/trials.ts";

const read = (path: string) => readFileSync(join(TOP, path), "utf8");
const tracked = (...patterns: string[]) =>
  execFileSync("git", ["ls-files", ...patterns], { cwd: TOP, encoding: "utf8" })
    .trim()
    .split("\n");
const essential = essentialJobs("/newer");
const all = [...essential, ...remainingJobs()];

function directoryWith(files: Record<string, string>) {
  const directory = mkdtempSync(join(tmpdir(), "ovnha-ci-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  return directory;
}

test("every long test has a job, and each job has its own report", () => {
  expect(new Set(all.map(({ file }) => file))).toEqual(new Set(tracked("*.long.test.ts", ":!test/compat")));
  expect(new Set(all.map(({ name }) => name)).size).toBe(all.length);
});

test("every quicker test in a directory for real servers also runs with the newest release", () => {
  const jobs = newestReleaseJobs("/newest");
  const files = tracked("*/real/*.test.ts").filter((path) => !path.includes(".long."));
  expect(files).not.toEqual([]);
  expect(files.filter((path) => !jobs.some(({ file }) => path.startsWith(file)))).toEqual([]);
  expect(new Set([...all, ...jobs].map(({ name }) => name)).size).toBe(all.length + jobs.length);
});

test.each([
  ["OVNHA_TRIALS", Object.keys(TRIALS)],
  ["OVNHA_KUBERNETES_TRIALS", Object.keys(KUBERNETES_TRIALS)],
  ["OVNHA_PAIRS", namesOfRun("1")],
])("every case of %s has a job", (variable, cases) => {
  expect(new Set(all.flatMap(({ environment }) => environment[variable]?.split(",") ?? []))).toEqual(new Set(cases));
});

test("the workflow's shards run each remaining job once", () => {
  const names = remainingJobs().map(({ name }) => name);
  const shards = read(".github/workflows/long-tests.yml").match(/(?<=--shard )\S+/g) ?? [];
  expect(shards.flatMap((shard) => readPart("--shard", shard, names)).sort()).toEqual(names.toSorted());
});

test("the tests that CI.md names for each operation run on every commit, with Open vSwitch", () => {
  const table = /^\| Operation .*?\n\n/ms.exec(read("packages/testkit/CI.md"))?.[0] ?? "";
  const named = table.split("\n").flatMap((row) => row.split("|")[2]?.match(/(?<=`)[\w/-]+(?=`)/g) ?? []);
  const cases = essential.flatMap(({ environment }) => Object.values(environment).flatMap((list) => list.split(",")));
  const files = [
    ...essential.map(({ file }) => file),
    ...tracked("*.test.ts", ":!*.long.*"),
    ...tracked("test/compat"),
  ];
  const runs = (name: string) =>
    cases.includes(name) || files.some((file) => file.includes(`/${name}.`) && mayUseOvs(join(TOP, file)));
  expect(named).not.toEqual([]);
  expect(named.filter((name) => !runs(name))).toEqual([]);
});

test.each([
  [false, "{ type Anything, waitFor }", "@ovnha/testkit"],
  [false, "{ SampleCluster }", "@ovnha/testkit/sample-cluster"],
  [true, "{\n  waitFor,\n  startStandalone,\n}", "@ovnha/testkit"],
  [true, "{ newHelper }", "@ovnha/testkit/new-module"],
  [true, "{ spawn }", "node:child_process"],
])("a second run is needed (%s) if a helper imports %j of %s", (expected, names, specifier) => {
  const importOf = (list: string, module: string) => `import ${list} from ${JSON.stringify(module)};`;
  const directory = directoryWith({ "a.test.ts": importOf("{ a }", "./b.ts"), "b.ts": importOf(names, specifier) });
  expect(mayUseOvs(join(directory, "a.test.ts"))).toBe(expected);
});

describe.skipIf(spawnSync("timeout", ["--version"]).status !== 0)("the runner", () => {
  const job = (name: string, needs: Job["needs"] = "local servers") => ({ name, file: name, environment: {}, needs });

  test("counts a job that hangs as failed", async () => {
    const cwd = directoryWith({ "scripts/test.mjs": "setInterval(() => {}, 1000);" });
    await runJobs([job("hangs")], { cwd, reports: cwd, limitSeconds: 0.2 });
    const { status, stdout } = spawnSync(process.execPath, [join(TOP, ".ci/summary.mjs"), cwd], { encoding: "utf8" });
    expect(stdout).toContain('The run "hangs" was stopped before its end');
    expect(status).toBe(1);
  });

  test.each(["ends", "is aborted"])("kills a worker that survives SIGTERM when its job %s", async (how) => {
    const cwd = directoryWith({
      "scripts/test.mjs": `(await import("node:child_process")).fork("worker.cjs").on("message", () => process.exit());`,
      "worker.cjs": `process.on("SIGTERM", () => socket.write("stopping"));
        const socket = require("node:net").connect("socket");
        socket.on("data", (text) => (String(text) === "end" ? process.send(0) : socket.write(text)));`,
    });
    const server = createServer().listen(join(cwd, "socket"));
    onTestFinished(() => void server.close());
    const abort = new AbortController();
    const run = Promise.allSettled([
      runJobs([job("a")], { cwd, reports: cwd, limitSeconds: 600, signal: abort.signal }),
    ]);
    const [worker] = await once(server, "connection");
    if (how === "ends") worker.write("end");
    else abort.abort();
    let heard = "";
    worker.once("data", () => worker.write("cleaned up")).on("data", (text: Buffer) => (heard += text));
    await once(worker, "close");
    expect(heard.includes("cleaned up")).toBe(how === "is aborted");
    expect(await run).toMatchObject([{ status: how === "ends" ? "fulfilled" : "rejected" }]);
  });

  test("runs each job without a result once, and those that need the whole machine last", async () => {
    const cwd = directoryWith({ "scripts/test.mjs": "", "failed.status": "1" });
    const ended: string[] = [];
    const jobs = [job("alone", "whole machine"), job("failed"), job("lab", "host lab"), job("local")];
    await runJobs(jobs, { cwd, reports: cwd, limitSeconds: 60, onResult: ({ name }) => ended.push(name) });
    expect(ended.pop()).toBe("alone");
    expect(ended.sort()).toEqual(["lab", "local"]);
  });
});
