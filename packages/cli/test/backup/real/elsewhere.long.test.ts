/** Archives in pipes, with the real program: the manual's recipes, refusals, Ctrl-C, and a restore. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { dumpRows, realOvs, temporaryFolder, waitFor } from "@ovnha/testkit";
import { ovnhaProgram } from "@ovnha/testkit/ovnha-program";
import { createSource, DATABASE, type ServiceCluster, startServiceCluster } from "@ovnha/testkit/service-cluster";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { runOvnha } from "../../../src/program.ts";
import { fakeTerminal } from "../../support/terminal.ts";
import { writeLabSite } from "./commands.ts";

const MANUAL = readFileSync(new URL("../../../../../docs/operate/backup.md", import.meta.url), "utf8");

/** The blocks of commands under a heading of the manual. */
function recipe(heading: string): string[] {
  const section = MANUAL.split(`\n### ${heading}\n`)[1]?.split("\n##")[0] ?? "";
  return [...section.matchAll(/```sh\n(.*?)```/gs)].map(([, commands]) => commands ?? "");
}

/** CI has these programs, so there a missing one is a failure. */
const lacks = (program: string): boolean =>
  process.env["OVNHA_REQUIRE_OVS"] !== "1" && spawnSync("sh", ["-c", 'command -v "$0"', program]).status !== 0;

describe.skipIf(realOvs() !== "present")("an archive in a pipe", { timeout: 180_000 }, () => {
  const [folder, scratch, here] = [temporaryFolder(), temporaryFolder(), temporaryFolder()];
  const at = (name: string): string => join(folder, name);
  const env = {
    PATH: `${folder}:${process.env["PATH"]}`,
    HOME: folder,
    TMPDIR: scratch,
    OVNHA_SITE: at("site.json"),
    RESTIC_REPOSITORY: at("repository"),
    RESTIC_PASSWORD_FILE: at("password"),
    STORE: at("store"),
    PASSWORD: "for this test",
    ARCHIVE: at("whole.tar"),
  };
  const BROKEN = { OVNHA_SITE: at("broken.json") };
  let lab: ServiceCluster;

  function sh(commands = "false", more: object = {}): { code: number | null; out: string; err: string } {
    const { status, stdout, stderr } = spawnSync("sh", ["-c", commands], {
      cwd: here,
      env: { ...env, ...more },
      encoding: "utf8",
    });
    return { code: status, out: stdout, err: stderr };
  }
  function must(commands: string | undefined, more: object = {}): string {
    const { code, out, err } = sh(commands, more);
    expect(code, `${commands}\n${out}${err}`).toBe(0);
    return out;
  }

  beforeAll(async () => {
    writeFileSync(at("ovnha"), `#!/bin/sh\nexec ${process.execPath} ${await ovnhaProgram()} "$@"\n`, { mode: 0o700 });
    await createSource(at("source.db"), "first");
    lab = await startServiceCluster(at("source.db"));
    writeLabSite(lab, env.OVNHA_SITE);
    writeFileSync(BROKEN.OVNHA_SITE, `members: [{ name: a, nb: "unix:${at("none")}", sb: false }]`, { mode: 0o600 });
    writeFileSync(env.RESTIC_PASSWORD_FILE, env.PASSWORD);
    must('ovnha backup take --into - >"$ARCHIVE"');
  }, 180_000);
  afterAll(() => lab?.[Symbol.asyncDispose]());
  afterEach(() => expect([...readdirSync(scratch), ...readdirSync(here)]).toEqual([]));

  test.skipIf(lacks("restic"))("the recipe for restic stores a good backup, and no failed one", () => {
    const [take, verify] = recipe("restic");
    must("restic init");
    must(take);
    expect(sh(take, BROKEN).code).toBe(3);
    expect(JSON.parse(must("restic snapshots --json"))).toHaveLength(1);
    expect(must(verify)).toMatch(/^intact .*OVN_Northbound/m);
  });

  test.skipIf(lacks("rclone"))("the recipe for rclone encrypts a good backup, and names no failed one", () => {
    const [configure, take, verify] = recipe("rclone");
    must(configure);
    must(take);
    expect(sh(take, BROKEN).code).toBe(1);
    expect(must("rclone lsf vault:whole")).toMatch(/^\d{8}T\d{6}Z\.tar\n$/);
    expect(must(verify)).toMatch(/^intact .*OVN_Northbound/m);
    expect(sh('grep -r OVN_Northbound "$STORE"').code).toBe(1);
  });

  test("standard output has the archive and nothing else; a failure leaves it empty", () => {
    expect(must('tar -tf "$ARCHIVE"')).toMatch(/^(\S+\.db)\n\1\.manifest\.json\n\1\.site\.yaml\n$/);
    expect(
      readFileSync(env.ARCHIVE)
        .subarray(-1_024)
        .every((byte) => byte === 0),
    ).toBe(true);
    expect(sh("ovnha backup take --into -", BROKEN)).toMatchObject({ code: 3, out: "" });
    expect(sh("ovnha backup take --into - --json")).toMatchObject({ code: 64, out: expect.stringContaining("USAGE") });
    expect(sh("ovnha backup take --into - >/dev/full").code).toBe(3);
    expect(must('cat "$ARCHIVE" | ovnha backup rehearse -')).toContain("Restored 1 row to");
  });

  test.for(["backup@host:ovn", "host:/var/backups", "s3:bucket", "vault:"])("%s is no folder", (place) => {
    expect(sh(`ovnha backup take --into ${place}`)).toMatchObject({
      code: 64,
      err: expect.stringContaining(`./${place}`),
    });
  });

  test.skipIf(lacks("script")).for(["take --into -", "verify -"])("a terminal is refused: %s", (words) => {
    const { code, out } = sh(`script -qec "ovnha backup ${words}" /dev/null`);
    expect([code, out]).toEqual([64, expect.stringMatching(/terminal|nothing\s+is\s+piped/)]);
  });

  test.for(["backup verify", "backup rehearse", "restore --yes"])("%s refuses an empty or cut input", (command) => {
    for (const bytes of [0, -1, -1_024])
      expect(sh(`head -c ${bytes} "$ARCHIVE" | ovnha ${command} -`)).toMatchObject({ code: 1, out: "" });
  });

  test("an archive that was cut and stored as a file is not whole either", () => {
    for (const bytes of [-1, -1_024, -2_048])
      expect(sh(`head -c ${bytes} "$ARCHIVE" >~/cut.tar; ovnha backup verify ~/cut.tar`).code, `${bytes}`).toBe(1);
  });

  test.for([
    ["backup verify -", scratch],
    ["restore - --yes", here],
  ] as const)("Ctrl-C removes the private copy of %s", async ([command, place]) => {
    const child = spawn(at("ovnha"), command.split(" "), { cwd: here, env });
    child.stdin.write(readFileSync(env.ARCHIVE).subarray(0, 2_000));
    const copy = (): string => join(place, readdirSync(place)[0] ?? "", "standard-input.tar");
    await waitFor(() => existsSync(copy()) && statSync(copy()).size > 0, { what: "the copy", deadlineMs: 60_000 });
    expect([copy(), join(copy(), "..")].map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o700]);
    child.kill("SIGINT");
    expect(await once(child, "exit")).toEqual([130, null]);
  });

  test("a restore needs --yes and a site file from elsewhere, and is resumed without the pipe", async () => {
    for (const index of lab.folders.keys()) await lab.service("stop", index);
    for (const home of lab.folders) rmSync(join(home, "db.db"));
    const NO_SITE = { OVNHA_SITE: undefined };
    expect(sh('cat "$ARCHIVE" | ovnha restore - --dry-run', NO_SITE)).toMatchObject({
      code: 64,
      err: expect.stringContaining("--wildcards"),
    });
    must(`mkdir -m 700 ~/copy && cat "$ARCHIVE" | tar -C ~/copy -x --wildcards '*.site.yaml'`);
    must('cat "$ARCHIVE" | ovnha restore - --dry-run --site "$(ls ~/copy/*.site.yaml | head -n 1)"', NO_SITE);
    expect(sh('cat "$ARCHIVE" | ovnha restore -')).toMatchObject({
      code: 1,
      err: expect.stringContaining("--yes"),
    });

    // The first step is interrupted, so the rows have not been read from the archive yet.
    const work = at("work");
    mkdirSync(work, { mode: 0o700 });
    const fake = fakeTerminal();
    const err = (text: string): void => void (text.startsWith("[1/") && fake.abort());
    const pipeIn = (): Readable => Readable.from([readFileSync(env.ARCHIVE)]);
    const args = ["restore", "-", "--work", work, "--site", env.OVNHA_SITE, "--yes"];
    expect(await runOvnha(args, { ...fake, err, pipeIn }), fake.text()).toBe(130);
    expect(existsSync(join(work, "nb.standalone.db"))).toBe(false);
    expect(sh(`cat "$ARCHIVE" | ovnha restore - --work ${work} --yes`).code).toBe(64);

    expect(must(`ovnha restore --resume ${work} --yes`, NO_SITE)).toContain("Done.");
    await lab.connected();
    for (const remote of lab.remotes)
      expect([...((await dumpRows(remote, DATABASE)).get("Logical_Switch")?.values() ?? [])]).toMatchObject([
        { name: "first" },
      ]);
    expect(readdirSync(work)).not.toContain("standard-input.tar");
    must(`ovnha restore --resume ${work} --yes`, NO_SITE);
  });
});
