import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CheckedDirectories } from "@ovnha/backup";
import { createCluster, createStandalone } from "@ovnha/dbfile";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, describe, expect, test } from "vitest";
import { linesOf, PATCH } from "../deploy/files.ts";
import { parsed, run } from "../support/terminal.ts";

const SCHEMA = {
  name: "OVN_Northbound",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
};

describe("check-dirs", () => {
  const root = temporaryFolder();
  afterAll(() => removeFolder(root));

  test("as a command ends with what ExecStartPre needs", async () => {
    const home = join(root, "command");
    for (const folder of ["lib", "run"]) mkdirSync(join(home, folder), { recursive: true });
    await createStandalone({ path: join(home, "lib/ovnnb_db.db"), schema: SCHEMA });
    const moved = [`/var/lib/ovn=${join(home, "lib")}`, `/var/run/ovn=${join(home, "run")}`].flatMap((pair) => [
      "--moved",
      pair,
    ]);
    const identity = join(root, "command-identity.json");
    const args = ["backup", "check-dirs", "--profile", "debian", "--identity", identity, ...moved];
    const json = parsed((await run(...args, "--json")).out) as unknown as CheckedDirectories;
    // The disk of this machine can be in memory, or full; the folders are not at fault then.
    const isUnfit = json.findings.some(
      ({ code, severity }) => ["VOLATILE", "SPACE"].includes(code) && severity === "refuse",
    );
    expect((await run(...args)).code).toBe(isUnfit ? 1 : 0);
    writeFileSync(identity, "{}");
    expect((await run(...args)).out).toContain("not a valid identity file");
    rmSync(join(home, "lib"), { recursive: true });
    const missing = await run("backup", "check-dirs", "--profile", "debian", ...moved);
    expect(missing.code).toBe(1);
    expect((await run(...args, "--refusal-code", "78")).code).toBe(78);
    expect((await run(...args, "--refusal-code", "0")).code).toBe(64);
    expect(missing.out).toMatch(/^REFUSED MISSING: .*lib \(databases\) does not exist\n {2}remedy: /m);
  });

  /** Two files, and the exit code of the check in a file of `deploy/` for them. */
  async function member(name: string) {
    const folder = join(root, name);
    const identity = join(root, `${name}.json`);
    mkdirSync(folder);
    await createStandalone({ path: join(folder, "ovnnb_db.db"), schema: SCHEMA });
    await createStandalone({ path: join(folder, "ovnsb_db.db"), schema: { ...SCHEMA, name: "OVN_Southbound" } });
    const here = ["--identity", identity, `--moved=/var/lib/ovn=${folder}`, `--moved=/etc/origin/ovn=${folder}`];
    const check = (file: string, key = "") =>
      run(...linesOf(file).flatMap((line) => line.map((word) => word.replace("%i", key))), ...here);
    const lose = (key: string): void => rmSync(join(folder, `ovn${key}_db.db`));
    return { check, lose, here, identity };
  }

  test("saves the identity without a flag, and so tells a wipe from a first boot", async () => {
    const { lose, here, identity } = await member("bare");
    const check = (...flags: string[]) => run("backup", "check-dirs", "--profile", "debian", ...here, ...flags);
    expect((await check("--no-remember")).code).toBe(0);
    expect(existsSync(identity)).toBe(false);
    expect((await check()).code).toBe(0);

    for (const key of ["nb", "sb"]) lose(key);
    expect(await check()).toMatchObject({ code: 1, out: expect.stringContaining("REFUSED WIPED") });

    rmSync(identity);
    expect(await check()).toMatchObject({ code: 0, out: expect.stringContaining("only if this is a new member") });
    expect(existsSync(identity)).toBe(false);
  });

  test("the unit of one database starts its server although the other file is lost", async () => {
    const { check, lose, here, identity } = await member("each");
    const both = () => Promise.all(["nb", "sb"].map((key) => check("ovnha-check-dirs@.service", key)));
    await both();
    // The two checks ran at the same time, and neither has overwritten the entry of the other.
    expect(JSON.parse(readFileSync(identity, "utf8")).files).toHaveLength(2);
    lose("nb");
    expect((await both()).map(({ code }) => code)).toEqual([1, 0]);
    expect((await both()).map(({ code }) => code)).toEqual([1, 0]);
    const earlier = await run("backup", "check-dirs", "--profile", "debian", "--remember", ...here);
    expect([earlier.code, earlier.out]).toEqual([1, expect.stringContaining("--db sb")]);
  });

  test("the check of a repaired database protects the other one again, and excuses no loss", async () => {
    // As after a repair, nothing is remembered.
    const { check, lose } = await member("repaired");
    const unit = (key: string) => check("ovnha-check-dirs@.service", key);
    await unit("sb");
    lose("nb");
    expect((await unit("sb")).code).toBe(0);
    expect(await unit("nb")).toMatchObject({ code: 1, out: expect.stringContaining("REFUSED WIPED") });
  });

  test("the check of a repaired database saves the other one's IDs again", async () => {
    const { check, here, identity } = await member("without-ids");
    await check("ovnha-check-dirs.service");
    const [nb, sb] = JSON.parse(readFileSync(identity, "utf8")).files;
    rmSync(sb.path);
    const schema = { ...SCHEMA, name: "OVN_Southbound" };
    await createCluster({ path: sb.path, schema, localAddress: "tcp:127.0.0.1:6644" });
    await run("backup", "check-dirs", "--profile", "debian", "--db", "nb", "--remember", ...here);
    const { files } = JSON.parse(readFileSync(identity, "utf8"));
    expect(files).toMatchObject([{ path: nb.path }, { path: sb.path, sid: expect.any(String) }]);
  });

  test("the one check for two units refuses the loss of one file", async () => {
    const { check, lose } = await member("both");
    const unit = () => check("ovnha-check-dirs.service");
    await unit();
    lose("nb");
    expect(await unit()).toMatchObject({ code: 1, out: expect.stringContaining("REFUSED WIPED") });
  });

  test("the check of a pod refuses only if both files are lost", async () => {
    const { check, lose } = await member("pod");
    await check(PATCH);
    lose("sb");
    expect(await check(PATCH)).toMatchObject({ code: 0, out: expect.stringContaining("warning WIPED") });
    lose("nb");
    const { code, out } = await check(PATCH);
    expect([code, out.match(/REFUSED WIPED/g)?.length]).toEqual([1, 2]);
  });
});
