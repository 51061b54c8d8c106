/** `ovnha restore` and `ovnha replace` on real servers: a lost cluster, one lost member, a server that does not start. */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { takeBackup } from "@ovnha/backup";
import { dumpRows, ovsdbTransact, removeFolder, serverRow, temporaryFolder, waitFor } from "@ovnha/testkit";
import { readSite } from "@ovnha/cluster";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { memoryOf } from "../../../src/site/memory.ts";
import { parsed, run } from "../../support/terminal.ts";
import { writeLabSite } from "./commands.ts";
import { createSource, DATABASE, type ServiceCluster, startServiceCluster } from "@ovnha/testkit/service-cluster";

describe("ovnha restore", { timeout: 120_000 }, () => {
  const folder = temporaryFolder();
  const source = join(folder, "source.db");
  /** One cluster for all tests: it is lost, restored, loses a member, and at last does not start. */
  let lab: ServiceCluster;
  let site: string[];

  beforeAll(async () => {
    await createSource(source, "first");
    lab = await startServiceCluster(source);
    site = ["--site", writeLabSite(lab, join(folder, "site.json"))];
  });
  afterAll(async () => {
    await lab?.[Symbol.asyncDispose]();
    removeFolder(folder);
  });

  test("restores a lost cluster from a backup folder alone; a dry run changes nothing", async () => {
    await ovsdbTransact(lab.remotes.join(","), DATABASE, [
      { op: "insert", table: "Logical_Switch", row: { name: "second" } },
    ]);
    const into = join(folder, "backups");
    mkdirSync(into);
    const databases = [{ database: DATABASE, remote: lab.remotes.join(",") }];
    await takeBackup({ databases, into, gzip: true, site: await readSite(site[1] ?? "") });
    const wanted = await names(lab.remotes[0] ?? "");
    expect(wanted).toEqual(["first", "second"]);

    const archive = join(folder, "backups.tgz");
    await promisify(execFile)("tar", ["-czf", archive, "-C", folder, "backups"]);
    const copy = join(archive, "backups", readdirSync(into).find((name) => name.endsWith(".site.yaml")) ?? "");
    await memoryOf(await readSite(copy), { environment: process.env }).recordCluster(DATABASE, randomUUID());
    const alive = await run("restore", into, ...site, "--yes");
    expect(alive.code).toBe(1);
    expect(alive.out).toContain("REFUSED STILL_ALIVE");
    for (const index of lab.folders.keys()) await lab.service("stop", index);
    for (const home of lab.folders.slice(0, 2)) rmSync(join(home, "db.db"));

    const work = join(folder, "work lost");
    const dry = await run("restore", into, ...site, "--work", work, "--dry-run");
    expect(dry).toMatchObject({ code: 0, err: "" });
    const silent = await run("restore", into, ...site, "--work", work);
    expect(silent).toMatchObject({ code: 1, err: expect.stringContaining("nothing was changed") });
    expect(existsSync(work)).toBe(false);
    const json = await run("restore", into, ...site, "--work", work, "--dry-run", "--json");
    expect(parsed(json.out)).toMatchObject({ version: 1, plan: { kind: "restore", databases: [DATABASE] } });

    const isReplaced = async (): Promise<boolean> =>
      /content-lost|unexpected-cluster-id/.test((await run("status", "--site", copy)).out);
    // Without a site file: the copy beside the backup is enough, also in an archive.
    const done = await run("restore", archive, "--work", work, "--yes");
    expect(done.code, done.out + done.err).toBe(0);
    expect(done.out).toContain("Done.");
    await lab.connected();
    for (const remote of lab.remotes) expect(await names(remote)).toEqual(wanted);
    expect(await isReplaced()).toBe(false);
    expect(readdirSync(join(work, "backup")).some((name) => name.endsWith(".db"))).toBe(true);

    const status = await run("restore", "--status", work, "--json");
    expect(parsed(status.out)).toMatchObject({ version: 1, steps: expect.any(Object) });
    expect(await run("restore", "--resume", work, "--yes")).toMatchObject({
      code: 0,
      out: expect.stringContaining("Done."),
    });
    const late = await run("restore", "--undo", work, "--yes");
    expect(late.code).toBe(1);
    expect(late.err).toContain("lose");
    expect(await names(lab.remotes[0] ?? "")).toEqual(wanted);
  });

  test("restores from a hand-made backup in an archive, which recover only names", async () => {
    await ovsdbTransact(lab.remotes.join(","), DATABASE, [
      { op: "insert", table: "Logical_Switch", row: { name: "by hand" } },
    ]);
    const byHand = join(folder, "by hand");
    mkdirSync(byHand);
    const script = 'ovsdb-client backup "$1" "$2" | gzip >nb.bak && tar -czf nightly nb.bak && rm nb.bak';
    await promisify(execFile)("sh", ["-c", script, "sh", lab.remotes.join(","), DATABASE], { cwd: byHand });
    const archive = join(byHand, "nightly");
    const stored = readFileSync(archive);
    for (const index of lab.folders.keys()) await lab.service("stop", index);
    for (const home of lab.folders)
      for (const name of readdirSync(home).filter((one) => /^(db\.db$|\.?ovnha-)/.test(one)))
        rmSync(join(home, name), { recursive: true });

    const withBackups = join(folder, "with backups.json");
    writeFileSync(withBackups, JSON.stringify({ ...JSON.parse(readFileSync(site[1] ?? "", "utf8")), backups: byHand }));
    const recovered = await run("recover", "--site", withBackups, "--yes");
    expect(recovered.code).not.toBe(0);
    expect(recovered.out + recovered.err).toContain(`without a backup manifest (${archive}/nb.bak`);
    expect(lab.folders.filter((home) => existsSync(join(home, "db.db")))).toEqual([]);

    const work = join(folder, "work by hand");
    const done = await run("restore", archive, ...site, "--work", work, "--yes");
    expect(done.code, done.out + done.err).toBe(0);
    expect(readFileSync(archive)).toEqual(stored);
    await lab.connected();
    for (const remote of lab.remotes) expect(await names(remote)).toEqual(["by hand", "first", "second"]);
    expect(await run("restore", "--resume", work, "--yes")).toMatchObject({ code: 0 });
    await ovsdbTransact(lab.remotes.join(","), DATABASE, [
      { op: "delete", table: "Logical_Switch", where: [["name", "==", "by hand"]] },
    ]);
  });

  test("a source that is damaged or missing is refused, with the reason", async () => {
    const torn = join(folder, "torn.db");
    writeFileSync(torn, readFileSync(source).subarray(0, -10));
    const damaged = await run("restore", torn, ...site, "--yes");
    expect(damaged.code).toBe(1);
    expect(damaged.out).toMatch(/REFUSED SOURCE_DAMAGED: .*last record, at offset \d+, is truncated/);
    expect(damaged.out).not.toContain("SOURCE_UNVERIFIED");
    expect(await run("restore", join(folder, "nothing.db"), ...site)).toMatchObject({ code: 3 });
  });

  test("replaces one member while the others have their quorum", async () => {
    const victim = 1;
    const name = lab.site.members[victim]?.name ?? "";
    const refused = await run("replace", name, ...site, "--yes");
    expect(refused.code).toBe(1);
    expect(refused.out).toContain("does not need to be replaced");
    const before = await serverRow(lab.remotes[victim] ?? "", DATABASE);
    await lab.service("stop", victim);
    rmSync(join(lab.folders[victim] ?? "", "db.db"));
    const others = lab.remotes.filter((_remote, index) => index !== victim);
    const rows = () => Promise.all(others.map((remote) => serverRow(remote, DATABASE)));
    await waitFor(
      async () => (await rows()).some((row) => row?.leader) && (await rows()).every((row) => row?.connected),
      { what: "a leader" },
    );
    const work = join(folder, "work member");
    const done = await run("replace", name, ...site, "--work", work, "--yes");
    expect(done.code, done.out + done.err).toBe(0);
    expect(done.out).toContain("test write committed");
    expect(done.err).not.toContain("test write committed");
    // The cluster is the same one, and this member had no file to keep.
    expect(done.out).not.toMatch(/new cluster|old files of \S+ are kept/);
    await lab.connected();
    const after = await serverRow(lab.remotes[victim] ?? "", DATABASE);
    expect(after?.cid).toBe(before?.cid);
    expect(after?.sid).not.toBe(before?.sid);
    expect(await names(lab.remotes[victim] ?? "")).toEqual(["first", "second"]);
    expect(await run("restore", "--undo", work, "--yes")).toMatchObject({ code: 1 });
  });

  test("stops where a step fails, says how to go on, and takes everything back", async () => {
    for (const index of lab.folders.keys()) await lab.service("stop", index);
    const before = lab.folders.map((home) => readFileSync(join(home, "db.db")));
    const work = join(folder, "work stops");
    const broken = withBrokenStart(site[1] ?? "", 0);
    const packed = join(folder, "packed by hand");
    await promisify(execFile)("tar", ["-czf", packed, "-C", folder, "source.db"]);
    const stopped = await run(
      "restore",
      packed,
      "--accept",
      "source-behind",
      "--site",
      broken,
      "--work",
      work,
      "--yes",
    );
    expect(stopped.code, stopped.out + stopped.err).toBe(3);
    expect(stopped.out).toContain("failed with exit code 1");
    expect(stopped.out).toContain(`\n  ovnha restore --resume '${work}'\n`);
    expect(await run("restore", "--status", work)).toMatchObject({
      code: 3,
      out: expect.stringContaining("[begun] Verify that OVN_Northbound has one leader"),
    });
    // One of several servers may have served clients.
    expect(stopped.out).toContain(`\n  ovnha restore --undo '${work}' --accept lose-writes\n`);
    // The source is not read again, so a second try gets as far as the first.
    rmSync(packed);
    const again = await run("restore", "--resume", work, "--yes");
    expect(again).toMatchObject({ code: 3, out: expect.stringContaining("failed with exit code 1") });
    expect(await run("restore", "--undo", work, "--yes")).toMatchObject({ code: 1 });
    expect(await run("restore", "--undo", work, "--accept", "lose-writes", "--yes")).toMatchObject({ code: 0 });
    expect(lab.folders.map((home) => readFileSync(join(home, "db.db")))).toEqual(before);
  });
});

async function names(remote: string): Promise<string[]> {
  const rows = (await dumpRows(remote, DATABASE)).get("Logical_Switch")?.values() ?? [];
  return [...rows].map((row) => String(row["name"])).sort();
}

/** The site in which the server of one member does not start. */
function withBrokenStart(path: string, index: number): string {
  const site = JSON.parse(readFileSync(path, "utf8")) as { members: { nb: { start: string[][] } }[] };
  const member = site.members[index];
  if (member !== undefined) member.nb.start = [["false"]];
  const broken = path.replace(/\.json$/, "-broken.json");
  writeFileSync(broken, JSON.stringify(site), { mode: 0o600 });
  return broken;
}
