/** The single executable, with no Node.js in PATH. The trials `binary-*` of the host lab cover `protect`. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { simulatorPage } from "@ovnha/simulator";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { ovnhaBinary } from "@ovnha/testkit/ovnha-program";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { errorsAfterSigusr1 } from "./support/debugger-signal.ts";

describe.skipIf(process.platform !== "linux")("the single executable", { timeout: 180_000 }, () => {
  const cwd = temporaryFolder();
  const options = { cwd, env: { HOME: cwd, TMPDIR: cwd, PATH: cwd }, encoding: "utf8" } as const;
  const ovnha = (line: string) => execFileSync("ovnha", line.split(" "), { ...options, stdio: "pipe" });

  beforeAll(async () => {
    const binary = await ovnhaBinary();
    symlinkSync(binary, join(cwd, "ovnha"));
    // Everything else that a host has.
    execFileSync("sh", ["-c", "ln -s /usr/bin/* . 2>/dev/null; rm -f node nodejs"], { cwd });
  }, 300_000);
  afterAll(() => removeFolder(cwd));

  test("loads every command, and prints no warning", () => {
    const names = ovnha("--help").match(/(?<=^ {2})[a-z][\w-]+/gm) ?? [];
    expect(names).toEqual(expect.arrayContaining(["recover", "sandbox", "sim"]));
    for (const name of names)
      expect(spawnSync("ovnha", [name, "--help"], options), name).toMatchObject({ status: 0, stderr: "" });
  });

  test("opens no debugger on SIGUSR1", async () => {
    expect(await errorsAfterSigusr1(join(cwd, "ovnha"))).not.toContain("Debugger");
  });

  test("runs a sweep in workers", () => {
    expect(JSON.parse(ovnha("sim sweep s1 --seeds 400 --workers 2 --json"))).toMatchObject({ seeds: 400 });
  });

  test("has the simulator's page and the licences", () => {
    ovnha("sim page --write page.html");
    expect(readFileSync(join(cwd, "page.html"), "utf8") === simulatorPage()).toBe(true);
    expect(ovnha("--licenses")).toMatch(/Apache License.*Copyright Node\.js contributors.*OpenSSL.*\ncommander\n/s);
  });

  test("serves a sandbox, backs it up and restores it", async () => {
    const sandbox = spawn("ovnha", ["sandbox", "--foreground"], options);
    onTestFinished(async () => void (sandbox.kill() && (await once(sandbox, "exit"))));
    expect(String(await once(sandbox.stdout, "data"))).toMatch(/^ready/);
    const site = execFileSync("find", [cwd, "-name", "site.yaml"], options).trim();
    ovnha(`backup take --site ${site} --into saved`);
    ovnha(`restore saved --site ${site} --accept still-alive --accept source-smaller --yes`);
    expect(JSON.parse(ovnha(`status --site ${site} --json`)).health).toBe("ok");
  });
});
