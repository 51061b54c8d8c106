/** The cron line and the units of commit abe56ec, through links to the program, against real servers. */
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { listBackups } from "@ovnha/backup";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { type OvnClusters, startOvnClusters } from "@ovnha/testkit/ovn-clusters";
import { ovnhaProgram } from "@ovnha/testkit/ovnha-program";
import { serverPath } from "@ovnha/testkit/server-path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { writeSite } from "../../support/site-file.ts";
import { runOld, shipped } from "../support.ts";

describe("what abe56ec shipped", { timeout: 120_000 }, () => {
  const folder = temporaryFolder();
  const [bin, backups, home] = [join(folder, "bin"), join(folder, "backups"), join(folder, "home")];
  let both: OvnClusters;
  let variables: Record<string, string>;

  beforeAll(async () => {
    both = await startOvnClusters({ asProcesses: true });
    await Promise.all([both.nb.waitConnected(), both.sb.waitConnected()]);
    mkdirSync(bin);
    mkdirSync(backups);
    copyFileSync(await ovnhaProgram(), join(bin, "ovnha.mjs"));
    chmodSync(join(bin, "ovnha.mjs"), 0o755);
    symlinkSync("ovnha.mjs", join(bin, "ovn-backup"));
    symlinkSync(process.execPath, join(bin, "node"));
    // The variables must win against a site file, as they did.
    const other = join(folder, "other.json");
    writeFileSync(other, JSON.stringify({ members: [{ name: "x", nb: `unix:${folder}/none`, sb: false }] }), {
      mode: 0o600,
    });
    const remotes = (key: "nb" | "sb"): string => both[key].members.map(({ remote }) => remote).join(",");
    variables = { OVN_NB_DB: remotes("nb"), OVN_SB_DB: remotes("sb"), OVNHA_SITE: other, HOME: home };
  }, 120_000);
  afterAll(async () => {
    await both?.[Symbol.asyncDispose]();
    removeFolder(folder);
  });

  /** Runs a line without a terminal. Only its paths and the addresses are those of this test. */
  function shell(line: string, path = bin): { status: number | null; stdout: string; stderr: string } {
    const here = line
      .replaceAll("/usr/local/bin", bin)
      .replaceAll("/var/backups/ovn", backups)
      .replaceAll("/var/lib/ovnha", folder);
    const env = { ...variables, PATH: path };
    return spawnSync("/bin/sh", ["-c", here], { env, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });
  }
  const startsOf = (unit: string): string[] => shipped(unit).match(/(?<=^ExecStart=).*/gm) ?? [];
  const count = async (): Promise<number> => (await listBackups(backups)).backups.length;

  test("the cron line takes both databases, and keeps one backup a day", async () => {
    const [line = ""] = /(?<=^17 2 \* \* \* root ).*/m.exec(shipped("ovn-backup.cron")) ?? [];
    const { status, stderr } = shell(line);
    expect(status, stderr).toBe(0);
    expect(stderr.match(/^ovn-backup is deprecated; use: ovnha backup \w+/gm)).toHaveLength(2);
    expect(await count()).toBe(2);
  });

  test("the backup unit removes the older backup of the day, but only with --execute", async () => {
    const [take = "", rotate = ""] = startsOf("ovn-backup.service");
    expect(shell(take).status).toBe(0);
    const before = readdirSync(backups);
    expect(shell(rotate.replace(" --execute", "")).status).toBe(0);
    expect(readdirSync(backups)).toEqual(before);
    expect(shell(rotate).status).toBe(0);
    const days = new Set(before.map((name) => /-(\d{8})T/.exec(name)?.[1]).filter((day) => day !== undefined));
    expect(await count()).toBe(2 * days.size);
  });

  test("take needs its folder and the named cluster, but not its fallback file", async () => {
    const [into, nb] = [join(folder, "mount"), variables["OVN_NB_DB"]];
    const line = `ovn-backup take --into ${into} --nb ${nb}`;
    expect([(await runOld(line)).code, existsSync(into)]).toEqual([3, false]);
    mkdirSync(into);
    expect((await runOld(`${line},cid:11111111-1111-4111-8111-111111111111`)).err).toContain("belongs to cluster");
    expect(readdirSync(into)).toEqual([]);
    expect(await runOld(`${line} --nb-file ${folder}/none.db`)).toMatchObject({ code: 0 });
  });

  test("the rehearsal unit succeeds with ovsdb-server, and without it", async () => {
    const [line = ""] = startsOf("ovn-backup-rehearse.service");
    for (const [path, isServed] of [
      [`${bin}:${await serverPath()}`, true],
      [bin, false],
    ] as const) {
      const { status, stdout, stderr } = shell(line, path);
      expect(status, stderr).toBe(0);
      const { rehearsals } = JSON.parse(stdout) as { rehearsals: { server?: string }[] };
      expect(rehearsals.map(({ server }) => server !== undefined)).toEqual([isServed, isServed]);
    }
    // These units have ProtectHome=true.
    expect(existsSync(home)).toBe(false);
  });

  test("the unit that checks the folders remembers a member, and refuses the file of another", ({ skip }) => {
    const [lib, run] = [join(folder, "lib"), join(folder, "run")];
    for (const each of [lib, run]) mkdirSync(each);
    for (const key of ["nb", "sb"] as const) copyFileSync(both[key].file(0), join(lib, `ovn${key}_db.db`));
    const line = `${startsOf("ovn-check-dirs.service")[0]} --moved /var/lib/ovn=${lib} --moved /var/run/ovn=${run}`;
    const path = `${bin}:${process.env["PATH"]}`;
    const first = shell(line, path);
    if (/^REFUSED (VOLATILE|SPACE)/m.test(first.stdout)) skip("the temporary folder is in memory, or full");
    expect(first.status, first.stdout + first.stderr).toBe(0);
    expect(readFileSync(join(folder, "identity.json"), "utf8")).not.toBe("");
    copyFileSync(both.nb.file(1), join(lib, "ovnnb_db.db"));
    expect(shell(line, path).status).toBe(1);
  });

  test("ovn-ha changes the timer only with --execute, and a refused plan ends with 2", async () => {
    const members = `--members ${writeSite(both, { files: [] })}`;
    const timers = async (): Promise<string> => (await runOld(`ovn-ha metrics --db nb ${members}`)).out;
    const changed = /^ovn_cluster_election_timer\S* (1\.5|1500)$/m;
    const timer = `ovn-ha plan timer nb 1500 ${members}`;
    expect(await runOld(timer, { answer: () => true })).toMatchObject({ code: 0 });
    expect(await runOld(`${timer} --execute`, { answer: () => false })).toMatchObject({ code: 130 });
    expect(await timers()).not.toMatch(changed);
    expect(await runOld(`${timer} --execute --yes`)).toMatchObject({ code: 0 });
    expect(await timers()).toMatch(changed);
    expect(await runOld(`ovn-ha plan kick nb node1 ${members} --execute --yes`)).toMatchObject({ code: 2 });
    // Two members tolerate no failure, which is a warning.
    expect(await runOld(`ovn-ha plan leave nb node1 ${members}`)).toMatchObject({ code: 1 });
  });
});
