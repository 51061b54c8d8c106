import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, vi } from "vitest";
import { realOvs } from "@ovnha/testkit";

const folder = fileURLToPath(new URL("..", import.meta.url));
const tsx = fileURLToPath(new URL("../../node_modules/.bin/tsx", import.meta.url));

function run(
  name: string,
  args: readonly string[] = [],
  env: NodeJS.ProcessEnv = process.env,
): { status: number | null; out: string; err: string } {
  const { status, stdout, stderr } = spawnSync(tsx, ["--conditions=ovnha-source", `${folder}${name}.ts`, ...args], {
    encoding: "utf8",
    timeout: 120_000,
    env,
  });
  return { status, out: stdout, err: stderr };
}

const STORIES: Record<string, RegExp> = {
  "start --real":
    /cannot be elected[\s\S]*recovered after[\s\S]*a ghost\.\n.*4 are configured, 3 must agree[\s\S]*every acknowledged write, once, and nothing else[\s\S]*equal to the server, row by row/,
  "follow-leader":
    /OVN_Northbound: master\d leads, 3 of 3 live[\s\S]*is killed[\s\S]*OVN_Northbound: master\d leads, 2 of 3 live/,
  "watch-table": /insert {2}red\n {8}\(the leader is killed\)\nupdate {2}blue \(was \{"name":"red"\}\)\ndelete {2}blue/,
  "safe-edit": /10 writers, \d+ runs, counter = 10/,
  "lock-failover": /tryLock returns undefined[\s\S]*second: holds the lock: true\nsecond: wrote under the lock/,
  doctor: /OVN_Northbound: ok; 3 of 3 live[\s\S]*warning peer-down[\s\S]*critical no-quorum[\s\S]*OVN_Southbound: ok/,
  "rolling-restart":
    /done: Restart master\d[\s\S]*restart: done\n\d+ writes acknowledged, 0 lost; the longest took \d+\.\d\d s/,
  "plan-restart": /2 s between two restarts: \w+; [\s\S]*smallest wait that works: [\s\S]*\n1\. If /,
  exporter:
    /ovn-cluster\.rules\.yaml[\s\S]*fault_tolerance\{database="OVN_Northbound"\} 1[\s\S]*is killed[\s\S]*fault_tolerance\{database="OVN_Northbound"\} 0[\s\S]*my_tool_up 1/,
  "emergency-runbook":
    /# Runbook for OVN_Northbound and OVN_Southbound: critical[\s\S]*start master2; replace master3[\s\S]*cluster\/kick/,
  backup:
    /OVN_Northbound: 1\d\d\d rows\n {2}verified: complete\n {2}rehearsed: every row is back[\s\S]*to keep: 1, to remove: 0/,
  "restore-cluster": /two files are lost[\s\S]*\[\d+\/\d+\] [\s\S]*restore: done\n100 of 100 switches are back/,
  recover: /no file\n\[nb\] rebuild from the file of master\d\n100 of 100 switches are back/,
  "row-history": /insert {2}ada: .* → green\n.*modify {2}bob: .*green → blue\n.*delete {2}eve: /,
  "best-file":
    /1\. master\d: good; [\s\S]*lacks 1 entries of master\d, 1 of them committed[\s\S]*with every acknowledged write/,
};

describe.skipIf(realOvs() === "skip")("on three real ovsdb-servers", () => {
  for (const [name, story] of Object.entries(STORIES)) {
    it(`${name} prints what it promises`, () => {
      const [file = "", ...args] = name.split(" ");
      const { status, out, err } = run(file, args);
      expect(err).toBe("");
      expect(out).toMatch(story);
      expect(status).toBe(0);
    });
  }
});

describe("npm start", () => {
  it("kills a leader, and shows the story on the simulator", () => {
    const { status, out, err } = run("start");
    expect(err).toBe("");
    expect(out).toMatch(
      /member\d led and was killed\.[\s\S]*and 0 of them are missing[\s\S]*outage in 100 of 100 tries[\s\S]*ghosts[\s\S]*permanent in 100 of 100 tries[\s\S]*the plan {2}m2, then m3, then m1[\s\S]*wait at least \d+ s between two stops/,
    );
    const [, report = ""] = /The report, for a browser: (\S+)/.exec(out) ?? [];
    expect(readFileSync(report, "utf8")).toContain("<!doctype html>");
    rmSync(dirname(report), { recursive: true });
    expect(status).toBe(0);
  }, 150_000);

  it("prints its usage, and refuses a wrong argument", () => {
    expect(run("start", ["--help"]).out).toContain("npm start -- [--real]");
    expect(run("start", ["--unreal"]).status).toBe(64);
  });
});

describe("an example", () => {
  const names = Object.keys(STORIES).filter((name) => name !== "start --real");

  it("is a script at the top and in this folder", () => {
    const scriptsOf = (path: string): Record<string, string> =>
      (JSON.parse(readFileSync(path, "utf8")) as { scripts: Record<string, string> }).scripts;
    const [top, own] = [scriptsOf(`${folder}../package.json`), scriptsOf(`${folder}package.json`)];
    const files = readdirSync(folder).flatMap((file) => /^(.*)\.ts$/.exec(file)?.[1] ?? []);
    const examples = files.filter((name) => !["fail-over", "lab", "northbound", "start", "start-real"].includes(name));
    expect(Object.keys(own).sort()).toEqual(examples.sort());
    expect(names.toSorted()).toEqual(examples);
    for (const name of examples) {
      expect(top[`example:${name}`]).toBe(`node .house/run.mjs tsx examples/${name}.ts`);
      expect(own[name]).toBe(`node ../.house/run.mjs tsx examples/${name}.ts`);
    }
  });

  it("prints its usage with --help", () => {
    const { status, out } = run("follow-leader", ["--help"]);
    expect(out).toContain("npm run example:follow-leader");
    expect(status).toBe(0);
  });

  // In this process: to start one for each example takes longer than all other tests of the examples.
  it.each(names)("%s refuses a wrong argument with exit code 64, and prints its usage", async (name) => {
    const { argv } = process;
    const errors = vi.spyOn(console, "error").mockImplementation(() => {});
    try {
      process.argv = [process.execPath, name, "--nonsense"];
      await import(`../${name}.ts`);
      expect(process.exitCode).toBe(64);
      expect(errors.mock.calls.join("\n")).toMatch(new RegExp(`--nonsense[^]*npm run example:${name}`));
    } finally {
      process.argv = argv;
      process.exitCode = undefined;
      errors.mockRestore();
    }
  });

  it("prints what to install if there is no ovsdb-server, in one line", () => {
    const { status, err } = run("start", ["--real"], {
      ...process.env,
      PATH: fileURLToPath(new URL(".", `file://${process.execPath}`)),
      OVNHA_REQUIRE_OVS: "",
    });
    expect(err.trim().split("\n")).toHaveLength(1);
    expect(err).toContain("apt-get install");
    expect(status).toBe(1);
  });
});
