/** `ovnha backup` and `ovnha file` on a real cluster. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type OvsdbCluster, ovsdbTransact, startCluster, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { usePath } from "@ovnha/testkit/client-path";
import { serverPath } from "@ovnha/testkit/server-path";
import { fakeMember } from "@ovnha/testkit/fake-member";
import { fillLab, LAB_SCHEMA, namesIn, persistentRows, rowsOfFile } from "@ovnha/testkit/lab-database";
import { ovnhaProgram } from "@ovnha/testkit/ovnha-program";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parsed, run } from "../../support/terminal.ts";
import { writeSiteOf } from "./commands.ts";

describe("ovnha backup", () => {
  let cluster: OvsdbCluster;
  let folder: string;
  let site: string[];
  beforeAll(async () => {
    cluster = await startCluster({ schema: LAB_SCHEMA });
    await fillLab(cluster.member(await cluster.waitForLeader()).remote);
    await cluster.waitConnected();
    folder = temporaryFolder();
    site = [
      "--site",
      writeSiteOf(join(temporaryFolder(), "site.json"), { Lab: cluster.members.map(({ remote }) => remote) }),
    ];
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());

  test("takes, lists, verifies, rehearses, rotates", async () => {
    using _ = usePath(await serverPath());
    const taken = await run("backup", "take", "--into", folder, ...site, "--gzip", "--json");
    expect({ ...taken, out: "" }).toEqual({ code: 0, out: "", err: "" });
    const { version, backups, warnings, problems } = parsed(taken.out);
    expect({ version, warnings, problems }).toEqual({ version: 1, warnings: [], problems: [] });
    const [{ path, verified, manifest }] = backups as [{ path: string; verified: boolean; manifest: { rows: object } }];
    expect([verified, manifest.rows]).toEqual([true, { Bare: 2, Empty: 0, Port: 7, Switch: 7 }]);

    const listed = await run("backup", "list", folder);
    expect(listed).toMatchObject({ code: 0, err: "" });
    expect(listed.out).toMatch(
      /^taken +database .*\n\S+ \S+ +Lab +16 .* verified +Lab-\d{8}T\d{6}\.\d{3}Z\.db\.gz\n$/m,
    );

    const verifying = await run("backup", "verify", folder, "--live", ...site);
    expect(verifying).toMatchObject({ code: 0, out: expect.stringMatching(/^intact .*has 16 rows \(16 unchanged/ms) });

    const rehearsed = await run("backup", "rehearse", folder, "--json");
    expect(rehearsed.code).toBe(0);
    expect(parsed(rehearsed.out)).toMatchObject({
      ok: true,
      rehearsals: [{ ok: true, as: "cluster", difference: { rows: 16, equal: 16 } }],
    });
    expect((await run("backup", "list", folder)).out).toContain("rehearsed");

    const rotated = await run("backup", "rotate", folder, "--keep", "last=1", "--json");
    expect(rotated).toMatchObject({ code: 0, err: "" });
    expect(parsed(rotated.out)).toMatchObject({ remove: [], keep: { length: 1 } });
    const bad = join(folder, "copy.db.gz");
    copyFileSync(path, bad);
    truncateSync(bad, 500);
    const damaged = await run("backup", "verify", bad);
    expect(damaged).toMatchObject({ code: 1, out: expect.stringMatching(/^DAMAGED .*cannot be unpacked/ms) });
    rmSync(bad);
  });

  test("rotate removes nothing without a yes", async () => {
    const into = temporaryFolder();
    for (const _ of [1, 2]) expect((await run("backup", "take", "--into", into, ...site)).code).toBe(0);
    const before = namesIn(into);
    const rotate = ["backup", "rotate", into, "--keep", "last=1"];
    expect(await run(...rotate)).toMatchObject({ code: 1, err: expect.stringContaining("--yes") });
    expect(await run(...rotate, "--dry-run")).toMatchObject({ code: 0, err: "" });
    expect(namesIn(into)).toEqual(before);
    expect(await run(...rotate, "--yes")).toMatchObject({ code: 0 });
    expect(namesIn(into).filter((name) => name.endsWith(".db"))).toHaveLength(1);
  });

  test("reads a member's file if no server can be used, and says so", async () => {
    const into = temporaryFolder();
    const copy = join(into, "member.db");
    copyFileSync(cluster.file(0), copy);
    const target = join(into, "taken");
    mkdirSync(target);
    const nowhere = ["--site", writeSiteOf(join(into, "site.json"), { Lab: ["unix:/nowhere"] })];
    const { code, out } = await run("backup", "take", "--into", target, ...nowhere, "--file", copy, "--json");
    expect(code).toBe(0);
    const { backups, warnings } = parsed(out) as unknown as {
      backups: { path: string; manifest: Record<string, unknown> }[];
      warnings: string[];
    };
    expect(warnings.join("\n")).toMatch(/falling back to a database file/);
    const [{ path, manifest }] = backups as [(typeof backups)[0]];
    expect(manifest).toMatchObject({
      source: { kind: "file", place: copy, model: "clustered" },
      cluster: { cid: await cluster.cid(), sid: await cluster.sid(0), term: expect.any(Number) },
      rows: { Switch: 7 },
    });
    expect(await rowsOfFile(path)).toEqual(await persistentRows(cluster.member(0).remote));
  });

  test("inspects and ranks files, and prints the history of a row", async () => {
    const leader = cluster.member(await cluster.waitForLeader()).remote;
    const [inserted] = await ovsdbTransact(leader, "Lab", [
      { op: "insert", table: "Empty", row: { note: "first" } },
      { op: "comment", comment: "made by the test" },
    ]);
    const uuid = (inserted as { uuid: [string, string] }).uuid[1];
    await ovsdbTransact(leader, "Lab", [{ op: "update", table: "Empty", where: [], row: { note: "second" } }]);
    await cluster.waitConnected();
    const files = cluster.members.map((_member, index) => cluster.file(index));
    const inspected = await run("file", "inspect", files[0] as string);
    expect(inspected).toMatchObject({ code: 0, out: expect.stringContaining(await cluster.cid()) });
    const ranked = await run("file", "rank", ...files, "--json");
    expect(ranked.code).toBe(0);
    expect(parsed(ranked.out)["files"]).toHaveLength(3);
    const history = ["file", "history", files[0] as string, "Empty"];
    const told = await run(...history, uuid);
    expect(told.code).toBe(0);
    expect(told.out).toMatch(/insert .*made by the test\n {4}note: first\n.*modify .*\n {4}note: first → second\n/s);
    expect((await run(...history, "00000000-0000-4000-8000-000000000000")).code).toBe(1);
  });

  test("verifies a folder of two databases against servers of one, and says which is not compared", async () => {
    const into = temporaryFolder();
    await using server = await startStandalone({ schemas: [{ ...LAB_SCHEMA, name: "Other" }], listen: "unix" });
    const both = { Lab: cluster.members.map(({ remote }) => remote), Other: [server.unix] };
    const all = ["--site", writeSiteOf(join(into, "all.json"), both)];
    expect((await run("backup", "take", "--into", into, ...all)).code).toBe(0);
    const { code, out, err } = await run("backup", "verify", into, "--live", ...site);
    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out.match(/^intact /gm)).toHaveLength(2);
    expect(out).toMatch(/not compared .*Other/);
    const compared = await run("backup", "verify", into, "--live", ...all);
    expect(compared).toMatchObject({ code: 0, err: "" });
    expect(compared.out.match(/\(\d+ unchanged/g)).toHaveLength(2);
    const other = ["--site", writeSiteOf(join(into, "other.json"), { Other: [server.unix] })];
    const lab = join(into, namesIn(into).find((name) => /^Lab-.*db$/.test(name)) ?? "");
    const apart = await run("backup", "verify", lab, "--live", ...other);
    expect(apart).toMatchObject({ code: 3, out: expect.stringMatching(/^intact .*not compared/ms) });
  });

  test("an error with --json is JSON too", async () => {
    const nowhere = ["--site", writeSiteOf(join(temporaryFolder(), "site.json"), { Lab: ["unix:/nowhere"] })];
    const { code, out } = await run("backup", "take", "--into", temporaryFolder(), ...nowhere, "--json");
    expect(code).toBe(3);
    expect(parsed(out)).toMatchObject({ version: 1, error: { code: "NO_SOURCE" } });
  });

  test.each(["SIGINT", "SIGTERM"] as const)(
    "%s in the middle leaves nothing behind, and ends with 130",
    async (signal) => {
      const into = temporaryFolder();
      await using silent = await fakeMember({ model: "standalone", leader: true });
      const quiet = writeSiteOf(join(temporaryFolder(), "site.json"), { Lab: [silent.remote] });
      const args = [await ovnhaProgram(), "backup", "take"];
      const child = spawn(process.execPath, [...args, "--into", into, "--site", quiet], {
        stdio: ["ignore", "pipe", "pipe"],
      });
      let err = "";
      child.stderr.on("data", (chunk) => {
        err += String(chunk);
      });
      const ended = once(child, "exit");
      await Promise.race([silent.asked("monitor_cond_since"), ended]);
      const drafts = namesIn(into).filter((name) => name.startsWith(".Lab")).length;
      expect({ err, drafts }).toEqual({ err: "", drafts: 1 });
      child.kill(signal);
      expect((await ended)[0]).toBe(130);
      expect(namesIn(into)).toEqual([]);
    },
  );

  test("list names a manifest that is broken", async () => {
    writeFileSync(join(folder, "x.manifest.json"), "{");
    expect(await run("backup", "list", folder)).toMatchObject({
      code: 1,
      err: expect.stringMatching(/^warning: .*x\.manifest\.json/),
    });
  });
});
