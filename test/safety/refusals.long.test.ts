/** On real servers, whatever makes `backup check-dirs` or `backup take` refuse or warn becomes a finding of `doctor`. */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { checkMember } from "../../packages/backup/src/directories/edge/check-directories.ts";
import { localInspector } from "../../packages/backup/src/directories/edge/inspector.ts";
import { type CheckCode, listBackups } from "../../packages/backup/src/index.ts";
import { ctl, startOvn } from "../../packages/cli/test/reports/support.ts";
import { readSite, type Site } from "../../packages/cluster/src/index.ts";
import { examine } from "../../packages/operations/src/index.ts";
import { usePath } from "../../packages/testkit/src/client-path.ts";
import { realOvs, SCHEMAS } from "../../packages/testkit/src/index.ts";
import { type Loopback, ovnha } from "../../packages/testkit/src/loopback.ts";
import { CAUSES, type Scene } from "./refusal-causes.ts";
import { codesOf, OF_BACKUP, OF_CHECK_DIRS } from "./refusals.ts";

const MOUNTS = "/proc/self/mountinfo";
const DISK = "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n";

/** Returns the text of each finding and notice, by its code. */
async function diagnosis(site: Site): Promise<Map<string, string>> {
  const { verdict, notices } = await examine(site, { samples: 1 });
  const findings = verdict.databases.flatMap((database) => database.findings);
  return new Map([
    ...findings.map(({ code, title }) => [code, title] as const),
    ...notices.map(({ code, text }) => [code, text] as const),
  ]);
}

/** Shows every command the same mount table, whatever this machine has. */
function useMounts({ folder }: Loopback, text: string): Disposable {
  const bin = join(folder, "mocks");
  mkdirSync(bin, { recursive: true });
  writeFileSync(join(bin, "mountinfo"), text);
  const script = `#!/bin/sh\n[ "$1" != ${MOUNTS} ] || set -- '${bin}/mountinfo'\nexec /bin/cat "$@"\n`;
  writeFileSync(join(bin, "cat"), script, { mode: 0o755 });
  return usePath(`${bin}:${process.env["PATH"]}`);
}

const DIRECTORY_CASES = (Object.keys(CAUSES) as CheckCode[]).flatMap((code) =>
  Object.entries(CAUSES[code]).map(([name, cause]) => [code, name, cause] as const),
);

describe.skipIf(realOvs() === "skip")("doctor", { timeout: 120_000 }, () => {
  test.each(DIRECTORY_CASES)("names the cause of %s after %s", async (code, _name, cause) => {
    const lab = await startOvn(["nb"]);
    // Inside a private temporary directory, the site would count as a sandbox.
    chmodSync(lab.folder, 0o755);
    const given = await readSite(lab.path);
    const directory = join(lab.folder, "keys");
    mkdirSync(directory, { mode: 0o755 });
    const siteNow = (): Site => {
      const ofDatabases = given.profile.directories.filter(({ holds }) => holds === "databases");
      return {
        ...given,
        identity: scene.identity,
        profile: { ...given.profile, directories: [...ofDatabases, scene.rule] },
      };
    };
    const check = (options: object) => {
      const local = localInspector();
      const text = async (path: string) => (path === MOUNTS ? DISK + scene.mount : local.text(path));
      return checkMember(given.members[2] ?? expect.unreachable(), { ...local, text }, { site: siteNow(), ...options });
    };
    const scene: Scene = {
      lab,
      server: lab.server("m3"),
      directory,
      rule: { path: directory, holds: "tls", persistent: true, required: false, forbiddenMode: 0o022, freeBytesMin: 0 },
      identity: join(lab.folder, "identity.json"),
      mount: "",
      remember: () => check({ remember: true }),
    };
    expect(await scene.remember()).toMatchObject({ remembered: true });

    await cause(scene);
    // The disk guard leaves a verdict only when a server is about to start.
    const { findings } = await check({ leaveVerdict: code === "WENT_BACK" });
    const { message } = findings.find((one) => one.code === code) ?? expect.fail(JSON.stringify(findings));
    using _mounts = useMounts(lab, DISK + scene.mount);
    const found = await diagnosis(siteNow());
    // That notice stands for many causes, so it must quote this one. The free space can change meanwhile.
    const steady = (text = ""): string => text.replaceAll(/has \S+ \S+ free/g, "");
    const names = (each: string): boolean =>
      found.has(each) && (each !== "directory-unfit" || steady(found.get(each)).includes(steady(message)));
    expect(codesOf(OF_CHECK_DIRS[code]).some(names), `${message}, but ${[...found].join("\n")}`).toBe(true);
  });

  const SWITCHES = Array.from({ length: 60 }, (_, index) => `s${index}`);
  const forEach = (lab: Loopback, command: string, names: readonly string[]): Promise<unknown> =>
    ctl(lab, "nb", ...names.flatMap((name) => ["--", command, name]));
  const whileStopped = async (lab: Loopback, change: (file: string) => void): Promise<void> => {
    for (const server of lab.servers("nb")) await server.service("stop");
    for (const { file } of lab.servers("nb")) change(file);
    for (const server of lab.servers("nb")) await server.service("start");
    await lab.writeToAll();
  };
  /** Gives the database other rows, as a controller does that has found it empty. */
  const refill = async (lab: Loopback): Promise<void> => {
    const tables = ["NB_Global", "Logical_Switch"];
    await (await lab.leader("nb")).transact(tables.map((table) => ({ op: "delete", table, where: [] })));
    await forEach(
      lab,
      "ls-add",
      SWITCHES.map((name) => `new-${name}`),
    );
  };
  const take = (lab: Loopback) => ovnha(lab, ["backup", "take"]);

  /** Each begins after a good backup of `SWITCHES`, and returns the result of the command that objects. */
  const BACKUP_CAUSES: Record<keyof typeof OF_BACKUP, (lab: Loopback, backups: string) => ReturnType<typeof take>> = {
    shrunk: (lab) => ctl(lab, "nb", "acl-del", "s0").then(() => take(lab)),
    emptied: (lab) => forEach(lab, "ls-del", SWITCHES).then(() => take(lab)),
    replaced: (lab) => refill(lab).then(() => take(lab)),
    async "rolled-back"(lab) {
      await whileStopped(lab, (file) => copyFileSync(file, `${file}.old`));
      for (let index = 0; index < 12; index++) await forEach(lab, "ls-add", [`late-${index}`]);
      expect((await take(lab)).code).toBe(0);
      await whileStopped(lab, (file) => copyFileSync(`${file}.old`, file));
      return take(lab);
    },
    async doubt(lab) {
      const [first = expect.unreachable(), ...others] = lab.servers("nb");
      await whileStopped(lab, (file) => {
        rmSync(file);
        const joining = others.find((server) => server.file === file);
        const args = joining
          ? ["join-cluster", file, joining.database, joining.address, first.address]
          : ["create-cluster", file, SCHEMAS.northbound, first.address];
        execFileSync("ovsdb-tool", args);
      });
      return take(lab);
    },
    damaged(lab, backups) {
      const path = join(backups, readdirSync(backups).find((name) => name.endsWith(".db")) ?? "");
      truncateSync(path, 100);
      return ovnha(lab, ["backup", "verify", path]);
    },
  };

  test("names a backup path that is missing or is a file", async () => {
    const lab = await startOvn(["nb"]);
    const backups = join(lab.folder, "taken");
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    for (const cause of ["does not exist", "is not a directory"]) {
      expect((await take(lab)).code).not.toBe(0);
      const out = (await ovnha(lab, ["doctor", "--samples", "1"])).output.replaceAll(/\s+/g, " ");
      expect(out).toContain(`${backups} ${cause}, so this machine cannot take`);
      expect(out).not.toMatch(/no faults found|ovnha metrics|can't cd/);
      writeFileSync(backups, "");
    }
  });

  test("does not take the snapshot of a restored cluster for a compaction", async () => {
    const lab = await startOvn(["nb"]);
    const backups = join(lab.folder, "taken");
    mkdirSync(backups);
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    await forEach(lab, "ls-add", SWITCHES);
    expect((await take(lab)).code).toBe(0);
    const path = join(backups, readdirSync(backups).find((name) => name.endsWith(".db")) ?? "");
    const restored = await ovnha(lab, ["restore", path, "--yes", "--accept", "still-alive"]);
    expect(restored.code, restored.output).toBe(0);
    const { unchecked = [] } = await examine(await readSite(lab.path), { samples: 1 });
    expect(unchecked.map(({ what }) => what)).not.toContain("history");
  });

  test.each(Object.keys(OF_BACKUP) as (keyof typeof OF_BACKUP)[])(
    "names the cause of a backup that is %s",
    async (kind) => {
      const lab = await startOvn(["nb"]);
      const backups = join(lab.folder, "taken");
      mkdirSync(backups);
      writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
      await forEach(lab, "ls-add", SWITCHES);
      const acls = SWITCHES.slice(0, 20).map((_name, priority) => `-- acl-add s0 to-lport ${priority} ip drop`);
      await ctl(lab, "nb", ...acls.join(" ").split(" "));
      expect((await take(lab)).code).toBe(0);

      expect((await BACKUP_CAUSES[kind](lab, backups)).code).not.toBe(0);
      const labels = (await listBackups(backups)).backups.map(({ manifest }) =>
        manifest.doubt ? "doubt" : manifest.loss?.kind,
      );
      if (kind !== "damaged") expect(labels).toContain(kind);
      const found = [...(await diagnosis(await readSite(lab.path))).keys()];
      expect(
        codesOf(OF_BACKUP[kind]).some((code) => found.includes(code)),
        `doctor has ${found}`,
      ).toBe(true);
    },
  );
});
