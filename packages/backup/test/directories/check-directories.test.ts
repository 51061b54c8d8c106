import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { observe, type Site } from "@ovnha/cluster";
import type { GuardVerdict } from "@ovnha/cluster/core";
import { diskOf } from "@ovnha/cluster/internal/core";
import { parseSite } from "@ovnha/cluster/internal";
import { createCluster } from "@ovnha/dbfile";
import { localRunner } from "@ovnha/runner";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, describe, expect, test } from "vitest";
import { checkMember } from "../../src/directories/edge/check-directories.ts";
import { remoteInspector } from "../../src/directories/edge/inspector.ts";
import { type CheckDirectoriesOptions, type CheckedDirectories, checkDirectories } from "../../src/index.ts";

const SCHEMA = {
  name: "OVN_Northbound",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
};
const HAS_MEMORY = existsSync("/dev/shm");

describe("a check of the folders of a member", () => {
  const root = temporaryFolder();
  const memory = HAS_MEMORY ? mkdtempSync("/dev/shm/ovnha-") : root;
  afterAll(() => {
    removeFolder(root);
    rmSync(memory, { recursive: true, force: true });
  });
  let made = 0;

  /** A site with one member and one new folder of databases, which may be on the overlay file system of a container. */
  async function scene(): Promise<{ readonly folder: string; readonly file: string; readonly site: Site }> {
    const folder = join(root, `db ${made++} '$(x)'`);
    const run = join(root, `run ${made}`);
    mkdirSync(folder);
    mkdirSync(run);
    const file = join(folder, "ovnnb_db.db");
    await createCluster({ path: file, schema: SCHEMA, localAddress: "tcp:10.0.0.1:6643" });
    const sockets = { socket: join(run, "sock"), control: join(run, "ctl") };
    const text = JSON.stringify({
      identity: join(root, `identity ${made}`, "identity.json"),
      members: [{ name: "a", nb: { file, ...sockets, pidFile: join(run, "ovnnb_db.pid") }, sb: false }],
    });
    const site = parseSite(text, "site.yaml");
    const uid = `${statSync(folder).uid}`;
    const directories = site.profile.directories.slice(0, 1).map((rule) => ({
      ...rule,
      persistent: false,
      owner: { user: uid, group: uid },
      freeBytesMin: 0,
    }));
    return { folder, file, site: { ...site, profile: { ...site.profile, directories } } };
  }

  const check = async (options: CheckDirectoriesOptions): Promise<[boolean, string[], CheckedDirectories]> => {
    const result = await checkDirectories(options);
    return [result.fit, result.findings.map(({ code }) => code), result];
  };

  test("looks for all volumes of kolla where its databases are", async () => {
    const [nb, sb] = ["nb", "sb"].map((key) => ({ file: `${root}/ovn_${key}_db/_data/ovn${key}.db` }));
    const site = parseSite(JSON.stringify({ profile: "kolla", nb, sb, members: [{ name: "a" }] }), "site.yaml");
    // This volume may be missing, so only a damaged one is reported.
    mkdirSync(`${root}/openvswitch_db`);
    writeFileSync(`${root}/openvswitch_db/_data`, "");
    const result = JSON.stringify(await checkDirectories({ site }));
    expect(result).toContain(`${root}/openvswitch_db/_data`);
    expect(result).not.toContain("/var/lib/docker");
  });

  test("remembers the identity, and reports that the disk was wiped before the server starts", async () => {
    const { site, file } = await scene();
    expect((await check({ site })).slice(0, 2)).toEqual([true, ["IDENTITY_UNKNOWN"]]);
    expect((await check({ site, remember: true }))[2].remembered).toBe(true);
    expect((await check({ site })).slice(0, 2)).toEqual([true, []]);
    expect(JSON.parse(readFileSync(site.identity ?? "", "utf8"))).toMatchObject({
      files: [{ path: file, address: "tcp:10.0.0.1:6643", term: 1, lastIndex: 1 }],
    });

    rmSync(file);
    const [fit, codes, result] = await check({ site, remember: true });
    expect([fit, codes, result.remembered]).toEqual([false, ["WIPED"], false]);

    // A server that starts on an empty folder creates another cluster.
    await createCluster({ path: file, schema: SCHEMA, localAddress: "tcp:10.0.0.1:6643" });
    expect((await check({ site, remember: true })).slice(0, 2)).toEqual([
      false,
      ["IDENTITY_CHANGED", "IDENTITY_CHANGED"],
    ]);
    expect((await check({ site }))[2].findings[0]?.remedy).toContain(`delete ${site.identity} here`);
    expect((await check({ site, remember: true, replace: true }))[2].remembered).toBe(true);
    expect((await check({ site })).slice(0, 2)).toEqual([true, []]);
  });

  describe("the verdict that an observation reads", () => {
    async function verdictOf(site: Site): Promise<GuardVerdict | undefined> {
      const { databases } = await observe(site, { extras: ["disk"] });
      expect(databases[0]!.members[0]!.disk).toEqual(expect.objectContaining({ ok: true }));
      return diskOf(databases[0]!.members[0]!)?.guard;
    }
    const guard = async (site: Site): Promise<GuardVerdict | undefined> => {
      await checkDirectories({ site, remember: true, leaveVerdict: true });
      return verdictOf(site);
    };
    const edit = (path: string, from: RegExp, to: string): void =>
      writeFileSync(path, readFileSync(path, "utf8").replace(from, to));

    test("is left only by the guard, and counts only until the next boot", async () => {
      const { site, file, folder } = await scene();
      await check({ site, remember: true });
      expect(await verdictOf(site)).toBeUndefined();
      expect((await guard(site))?.verdict).toBe("admitted");
      rmSync(file);
      expect(await guard(site)).toEqual({ verdict: "wiped", message: expect.stringContaining(`${file} is missing`) });
      edit(join(folder, ".ovnha-guard-nb"), /^boot /, "boot 0");
      expect(await verdictOf(site)).toBeUndefined();
    });

    test.each([
      ["another mount point", /"mountPoint": "/, '"mountPoint": "/mnt'],
      ["another directory of the disk", /"root": "/, '"root": "/data'],
      ["a disk of another size", /"sizeBytes": \d{7,}/, '"sizeBytes": 1'],
      ["another type of file system", /"fileSystem": "/, '"fileSystem": "x'],
      ["a volume that an earlier release did not save", /"volume"/, '"other"'],
    ])("proves no wipe if the file was on %s", async (_where, from, to) => {
      const { site, file } = await scene();
      await guard(site);
      edit(site.identity ?? "", from, to);
      rmSync(file);
      // Nothing outlives a reboot in RAM, whichever tmpfs it was.
      const isInRam = /"fileSystem": "tmpfs"/.test(readFileSync(site.identity ?? "", "utf8"));
      expect((await guard(site))?.verdict).toBe(isInRam ? "wiped" : "refused");
    });

    test("proves the wipe of a whole directory, which the guard recreates as it was", async () => {
      const { site, folder } = await scene();
      chmodSync(folder, 0o770);
      await guard(site);
      const { uid, gid, mode } = statSync(folder);
      rmSync(folder, { recursive: true });
      await check({ site, remember: true });
      expect(existsSync(folder)).toBe(false);
      expect((await guard(site))?.verdict).toBe("wiped");
      expect(statSync(folder)).toMatchObject({ uid, gid, mode });
      expect((await check({ site }))[0]).toBe(false);
    });

    test("is not left in place of a missing mount point, whose parent's volume is reported", async () => {
      const { site, folder } = await scene();
      const diskNow = async () => diskOf((await observe(site, { extras: ["disk"] })).databases[0]!.members[0]!);
      await guard(site);
      const { type, isRoot } = (await diskNow())?.volume ?? expect.fail("no volume");
      edit(site.identity ?? "", /"fileSystem": "/, '"fileSystem": "x');
      rmSync(folder, { recursive: true });
      expect([await guard(site), existsSync(folder)]).toEqual([undefined, false]);
      const { volume, freeBytes } = (await diskNow()) ?? {};
      expect([volume, freeBytes]).toMatchObject([{ type, isRoot }, undefined]);
    });

    test("is `refused` for the file of another cluster", async () => {
      const { site, file } = await scene();
      await guard(site);
      rmSync(file);
      await createCluster({ path: file, schema: SCHEMA, localAddress: "tcp:10.0.0.1:6643" });
      expect(await guard(site)).toEqual({ verdict: "refused", message: expect.stringContaining("IDENTITY_CHANGED") });
    });

    test("does not decide the start if it cannot be written", async () => {
      const { site, folder } = await scene();
      mkdirSync(join(folder, ".ovnha-guard-nb"));
      expect((await check({ site, remember: true, leaveVerdict: true }))[0]).toBe(true);
    });
  });

  test("with a corrupt identity file, starts a server that has its database and blocks one that has none", async () => {
    const { site, file } = await scene();
    await check({ site, remember: true });
    writeFileSync(site.identity ?? "", "{");
    expect((await check({ site, remember: true })).slice(0, 2)).toEqual([true, ["UNREADABLE", "IDENTITY_UNKNOWN"]]);
    rmSync(file);
    expect((await check({ site, remember: true })).slice(0, 2)).toEqual([false, ["UNREADABLE", "FILE_MISSING"]]);
  });

  test("lets the servers start if the identity cannot be written", async () => {
    const { site } = await scene();
    const result = await checkDirectories({ site: { ...site, identity: "/proc/ovnha.json" }, remember: true });
    expect(result).toMatchObject({ fit: true, remembered: false });
    expect(result.findings.at(-1)).toMatchObject({ code: "NOT_REMEMBERED", severity: "warn" });
  });

  test.each(["debian", "rpm", "upstream", "microovn"])(
    "%s: lets the servers start after a boot, without a run folder",
    async (profile) => {
      const site = parseSite(JSON.stringify({ profile, members: [{ name: "a" }] }), "site.yaml");
      const paths = site.profile.directories.filter(({ holds }) => holds === "run files").map(({ path }) => path);
      const gone = join(root, "gone");
      const { findings } = await checkDirectories({
        site,
        moved: Object.fromEntries(paths.map((path) => [path, gone])),
      });
      expect(findings.filter(({ path }) => path === gone).map(({ severity }) => severity)).toEqual(["warn", "warn"]);
    },
  );

  test("finds damage, a mode that is too wide, a stale pid file, and follows a link", async () => {
    const { site, folder, file } = await scene();
    chmodSync(folder, 0o777);
    writeFileSync(site.members[0]?.databases.nb.pidFile ?? "", "4194304999\n");
    writeFileSync(file, readFileSync(file).subarray(0, -3));
    expect((await check({ site })).slice(0, 2)).toEqual([false, ["MODE", "STALE_PID", "DAMAGED_FILE"]]);
    const link = `${folder} link`;
    symlinkSync(folder, link);
    expect((await check({ site, moved: { [folder]: link } }))[1]).toContain("MODE");
  });

  test.skipIf(!HAS_MEMORY)("refuses a data directory in memory only when its database is gone", async () => {
    const { site, folder, file } = await scene();
    copyFileSync(file, join(memory, "ovnnb_db.db"));
    const directories = site.profile.directories.map((rule) => ({ ...rule, persistent: true }));
    const persistent = { ...site, profile: { ...site.profile, directories } };
    const [fit, codes, result] = await check({ site: persistent, moved: { [folder]: memory } });
    expect([fit, codes]).toEqual([true, ["VOLATILE", "IDENTITY_UNKNOWN"]]);
    expect(result.findings[0]?.message).toContain("tmpfs");
    rmSync(join(memory, "ovnnb_db.db"));
    expect((await check({ site: persistent, moved: { [folder]: memory } }))[0]).toBe(false);
  });

  test("finds the same through a runner, and remembers nothing there", async () => {
    const { site, folder, file } = await scene();
    chmodSync(folder, 0o775);
    rmSync(file);
    const [member] = site.members;
    if (member === undefined) throw new Error("the site has a member");
    const inspector = remoteInspector(localRunner(), []);
    const [here, there] = [await checkDirectories({ site }), await checkMember(member, inspector, { site })];
    expect({ ...there, host: here.host }).toEqual(here);
    expect(here.findings.map(({ code }) => code)).toEqual(["MODE", "FILE_MISSING"]);
    await expect(checkMember(member, inspector, { site, remember: true })).rejects.toMatchObject({ code: "ARGUMENT" });
  });

  test("a host without ovsdb-tool is an error, and its file is not called damaged", async () => {
    const { site } = await scene();
    const [member] = site.members;
    const inspector = remoteInspector(localRunner(), [
      { ...member!.databases.nb, toolPrefix: ["env", "PATH=/nowhere"] },
    ]);
    await expect(checkMember(member!, inspector, { site })).rejects.toMatchObject({
      code: "NO_TOOL",
      message: expect.stringContaining("ovsdb-tool"),
    });
  });

  test("gives the tool in a container the path that the container sees", async () => {
    const [member] = parseSite("{ profile: kolla, members: [{ name: a }] }", "site.yaml").members;
    const asked: string[] = [];
    const run = (command: string, args: readonly string[] = []) => {
      asked.push([command, ...args].join(" "));
      return Promise.resolve({ exitCode: 0, signal: undefined, stdout: "", stderr: "", durationMs: 1 });
    };
    const { nb, sb } = member!.databases;
    await remoteInspector({ name: "ssh a", run }, [nb, sb]).identity(sb.file);
    expect(asked[0]).toContain("ovn_sb_db ovsdb-tool db-name /var/lib/openvswitch/ovn-sb/ovnsb.db");
  });

  test("reads the folder that a pod sees, and that of the host on the host itself", async () => {
    const site = parseSite('{ "profile": "kube-ovn", "members": [{ "name": "a" }] }', "site.yaml");
    const [member] = site.members;
    const asked: string[] = [];
    const runner = {
      name: "pod a",
      run: (command: string, args: readonly string[] = []) => {
        asked.push([command, ...args].join(" "));
        return Promise.resolve({
          exitCode: 1,
          signal: undefined,
          stdout: "",
          stderr: "No such file or directory",
          durationMs: 1,
        });
      },
    };
    const { findings } = await checkMember(member!, remoteInspector(runner, []), { site });
    expect(findings.filter(({ code }) => code === "MISSING").map(({ path }) => path)).toContain("/etc/ovn");
    const here = await checkDirectories({ site, moved: { "/etc/origin": join(root, "none") } });
    expect(here.findings.map(({ path }) => path)).toContain(join(root, "none/ovn"));
  });

  test("a member that the site does not have is an error", async () => {
    const { site } = await scene();
    await expect(checkDirectories({ site, member: "b" })).rejects.toMatchObject({
      code: "ARGUMENT",
      message: expect.stringMatching(/site\.yaml .* b\b.* a\b/),
    });
  });
});
