import { copyFileSync, existsSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect, replay } from "@ovnha/dbfile";
import { appliesSchemaChanges } from "@ovnha/dbfile/internal/core";
import { openDatabase } from "@ovnha/client";
import { fileFact, ovsdbTransact, realOvs, startCluster, temporaryFolder, waitFor } from "@ovnha/testkit";
import { LAB_SCHEMA, fillLab, namesIn, rowsOfFile } from "@ovnha/testkit/lab-database";
import { beforeAll, describe, expect, test } from "vitest";
import { ovsdbTool, takeBackup, verifyBackup } from "../../src/index.ts";

const LOCAL = "tcp:127.0.0.1:6643";
const REMOTE = "tcp:127.0.0.1:6644";

const hasOvs = realOvs() === "present";
const real = test.skipIf(!hasOvs);
const ENGINES = hasOvs ? (["ovsdb-tool", "native"] as const) : (["native"] as const);

describe("ovsdb-tool", () => {
  let good: string;
  let kicked: string;
  let schema: string;
  beforeAll(async () => {
    const folder = temporaryFolder();
    schema = join(folder, "lab.ovsschema");
    writeFileSync(schema, JSON.stringify(LAB_SCHEMA));
    await using cluster = await startCluster({ schema });
    const leader = await cluster.waitForLeader();
    await fillLab(cluster.member(leader).remote);
    const [victim = 0] = await cluster.followers();
    const sid = await cluster.sid(victim);
    await cluster.member(leader).appctl("cluster/kick", "Lab", sid);
    const isGone = (): Promise<boolean> =>
      cluster.status(victim).then(
        () => false,
        () => true,
      );
    await waitFor(isGone, { what: "the member to be removed" });
    // The removed member may be gone before the leader has noted that the removal is committed.
    const isCommitted = async (): Promise<boolean> => {
      const about = await inspect(cluster.file(leader));
      return (
        about.format === "clustered" &&
        Object.keys(about.members).length === 2 &&
        about.commitIndex === about.logEnd - 1
      );
    };
    await waitFor(isCommitted, { what: "the removal to be committed" });
    [good, kicked] = [join(folder, "good.db"), join(folder, "kicked.db")];
    copyFileSync(cluster.file(leader), good);
    copyFileSync(cluster.file(victim), kicked);
  });

  describe.each(ENGINES)("by the engine %s", (engine) => {
    const tool = ovsdbTool({ engine });

    test("converts a member's file to the rows that it has", async () => {
      const folder = temporaryFolder();
      const target = join(folder, "-starts with a dash.db");
      expect(await tool.clusterToStandalone({ target, source: good })).toEqual({ notices: [] });
      const rows = await rowsOfFile(target);
      expect([...rows].map(([table, { size }]) => [table, size]).sort()).toEqual([
        ["Bare", 2],
        ["Empty", 0],
        ["Port", 7],
        ["Switch", 7],
      ]);
      // Neither drafts nor lock files of drafts.
      expect(namesIn(folder).filter((name) => name.includes("partial"))).toEqual([]);
    });

    test("tells that a file is one of a member that was removed, which the exit status hides", async () => {
      const target = join(temporaryFolder(), "kicked.db");
      const { notices } = await tool.clusterToStandalone({ target, source: kicked });
      expect(notices.join()).toMatch(/left the cluster/);
      expect(await tool.checkCluster([kicked])).toMatchObject({ removed: [kicked] });
      expect(await tool.checkCluster([good])).toMatchObject({ ok: true, removed: [] });
    });

    test("leaves no file behind when a conversion fails, and never writes over one", async () => {
      const folder = temporaryFolder();
      const [cut, joining, target] = [join(folder, "cut.db"), join(folder, "joining.db"), join(folder, "out.db")];
      copyFileSync(good, cut);
      truncateSync(cut, 1_000);
      await tool.joinCluster({ target: joining, database: "Lab", localAddress: LOCAL, remoteAddresses: [REMOTE] });
      const before = namesIn(folder);
      for (const source of [cut, joining, join(folder, "nowhere.db")])
        await expect(tool.clusterToStandalone({ target, source })).rejects.toThrow(/cut|joining|nowhere/);
      expect(namesIn(folder)).toEqual(before);
      writeFileSync(target, "somebody's");
      for (const make of [
        () => tool.clusterToStandalone({ target, source: good }),
        () => tool.create({ target, schema }),
        () => tool.createCluster({ target, contents: schema, localAddress: LOCAL }),
        () => tool.joinCluster({ target, database: "Lab", localAddress: LOCAL, remoteAddresses: [REMOTE] }),
      ])
        await expect(make()).rejects.toMatchObject({ code: "EXISTS" });
      const standalone = join(folder, "standalone.db");
      await tool.create({ target: standalone, schema });
      await expect(tool.compact({ target, source: standalone })).rejects.toMatchObject({ code: "EXISTS" });
      await expect(tool.convert({ target, source: standalone, schema })).rejects.toMatchObject({ code: "EXISTS" });
      expect(readFileSync(target, "utf8")).toBe("somebody's");
    });

    test("finds a broken file", async () => {
      const broken = join(temporaryFolder(), "broken.db");
      const bytes = readFileSync(good);
      const at = bytes.indexOf("Logical") === -1 ? Math.floor(bytes.length / 2) : bytes.indexOf("Logical");
      bytes[at] = (bytes[at] as number) ^ 1;
      writeFileSync(broken, bytes);
      const { ok, problem } = await tool.checkCluster([broken]);
      expect([ok, problem]).toEqual([false, expect.stringContaining("broken.db")]);
    });

    test("refuses what is no version", async () => {
      await expect(tool.compareVersions({ left: "1.x", operator: "<", right: "1.0.0" })).rejects.toThrow(/1\.x/);
    });
  });

  test("is not needed to see that a removed member's file is no source for a backup, unless anything is", async () => {
    const into = temporaryFolder();
    const databases = [{ database: "Lab", file: kicked }];
    await expect(takeBackup({ databases, into })).rejects.toMatchObject({ code: "NO_SOURCE" });
    expect(namesIn(into)).toEqual([]);
    const { backups, warnings } = await takeBackup({ databases, into, accept: "any", gzip: true });
    expect(warnings.join("\n")).toMatch(/removed from its cluster/);
    expect(await verifyBackup(backups[0]!.path)).toMatchObject({ ok: true, rows: { Switch: 7, Port: 7 } });
    const cut = join(into, "cut.db");
    copyFileSync(good, cut);
    truncateSync(cut, readFileSync(good).length - 5);
    const torn = await takeBackup({ databases: [{ database: "Lab", file: cut }], into: temporaryFolder() });
    expect(torn.warnings.join("\n")).toMatch(/last record is incomplete/);
  });

  test("keeps sets across a schema change in the log, which older programs would empty", async () => {
    const [from, to] = [1, 2].map((major) => {
      const ports = { type: { key: "string", min: 0, max: "unlimited" } };
      const columns = { name: { type: "string" }, ports, ...(major === 2 ? { note: { type: "string" } } : {}) };
      return { name: "Lab", version: `${major}.0.0`, tables: { Switch: { isRoot: true, columns } } };
    }) as [object, object];
    const folder = temporaryFolder();
    const file = join(folder, "member.db");
    {
      await using cluster = await startCluster({ schema: from as never, members: 1 });
      const { remote } = cluster.member(0);
      const insert = (name: string): object => ({
        op: "insert",
        table: "Switch",
        row: { name, ports: ["set", [`${name}1`, `${name}2`]] },
      });
      await ovsdbTransact(remote, "Lab", [insert("a")] as never);
      await using db = await openDatabase("Lab", { remote });
      await db.convert(to as never);
      await ovsdbTransact(remote, "Lab", [insert("b")] as never);
      copyFileSync(cluster.file(0), file);
    }
    const expected = [
      ["a", ["a1", "a2"]],
      ["b", ["b1", "b2"]],
    ];
    const portsIn = async (path: string): Promise<unknown> =>
      [...((await replay(path)).content.tables.get("Switch") ?? [])]
        .map((row) => [row["name"], [...(row["ports"] as Set<string>)].sort()])
        .sort();
    const { backups } = await takeBackup({ databases: [{ database: "Lab", file }], into: folder });
    expect(await portsIn(backups[0]!.path)).toEqual(expected);
    const native = join(folder, "native.db");
    await ovsdbTool().clusterToStandalone({ target: native, source: file });
    expect(await portsIn(native)).toEqual(expected);
    if (hasOvs) {
      const target = join(folder, "program.db");
      const program = ovsdbTool({ engine: "ovsdb-tool" });
      const made = program.clusterToStandalone({ target, source: file });
      if (appliesSchemaChanges((await program.version()).version)) {
        await made;
        expect(await portsIn(target)).toEqual(expected);
      } else {
        await expect(made).rejects.toMatchObject({
          code: "UNSUPPORTED",
          message: expect.stringContaining("silently empty sets"),
        });
        expect(existsSync(target)).toBe(false);
      }
    }
  });

  real("is exact with 64-bit integers, and explains what it cannot do", async () => {
    const file = join(temporaryFolder(), "lab.db");
    const tool = ovsdbTool();
    await tool.create({ target: file, schema });
    const port = (size: bigint): object => ({ op: "insert", table: "Port", "uuid-name": "p", row: { size } });
    const user = { op: "insert", table: "Switch", row: { ports: ["named-uuid", "p"] } };
    await tool.transact({ file, database: "Lab", operations: [port(9007199254740993n), user] });
    const select = { op: "select", table: "Port", where: [], columns: ["size"] };
    expect(await tool.query({ file, database: "Lab", operations: [select] })).toEqual([
      { rows: [{ size: 9007199254740993n }] },
    ]);
    await expect(tool.query({ file, database: "Other", operations: [select] })).rejects.toMatchObject({
      code: "TOOL_FAILED",
      remedy: expect.stringContaining("name of the database"),
    });
    const long = { op: "insert", table: "Empty", row: { note: "x".repeat(200_000) } };
    await expect(tool.transact({ file, database: "Lab", operations: [long] })).rejects.toMatchObject({
      code: "LIMIT",
      remedy: expect.stringContaining("split it"),
    });
  });

  test("leaves no file when it is canceled", async () => {
    const folder = temporaryFolder();
    const signal = AbortSignal.abort(new Error("enough"));
    const target = join(folder, "out.db");
    const file = join(temporaryFolder(), "lab.db");
    await ovsdbTool().create({ target: file, schema });
    const address = { localAddress: LOCAL, remoteAddresses: [REMOTE] };
    for (const engine of ENGINES) {
      const tool = ovsdbTool({ engine });
      for (const make of [
        () => tool.create({ target, schema }, { signal }),
        () => tool.createCluster({ target, contents: schema, localAddress: LOCAL }, { signal }),
        () => tool.joinCluster({ target, database: "Lab", ...address }, { signal }),
        () => tool.compact({ target, source: file }, { signal }),
        () => tool.convert({ target, source: file, schema }, { signal }),
      ])
        await expect(make()).rejects.toMatchObject({ code: "ABORTED" });
    }
    expect(namesIn(folder)).toEqual([]);
  });

  real("runs offline transactions, and takes an operation's error for what it is", async () => {
    const file = join(temporaryFolder(), "lab.db");
    const tool = ovsdbTool();
    await tool.create({ target: file, schema });
    const insert = { op: "insert", table: "Empty", row: { note: 'it\'s "$HOME" `here`' } };
    await tool.transact({ file, database: "Lab", operations: [insert] });
    const select = { op: "select", table: "Empty", where: [], columns: ["note"] };
    expect(await tool.query({ file, database: "Lab", operations: [select] })).toEqual([
      { rows: [{ note: insert.row.note }] },
    ]);
    await expect(tool.transact({ file, database: "Lab", operations: [{ op: "nope" }] })).rejects.toMatchObject({
      code: "TOOL_FAILED",
      message: expect.stringContaining("nope"),
    });
    await expect(
      ovsdbTool({ engine: "native" }).query({ file, database: "Lab", operations: [] }),
    ).rejects.toMatchObject({
      code: "UNSUPPORTED",
    });
  });

  real("says its version, and that a subcommand is only in another build", async () => {
    const tool = ovsdbTool({ engine: "ovsdb-tool" });
    const version = await tool.version();
    expect(version.version).toMatch(/^\d+\.\d+\.\d+$/);
    expect(version.commands).toContain("cluster-to-standalone");
    await expect(tool.fixCluster([good])).rejects.toMatchObject({
      code: "UNSUPPORTED",
      remedy: expect.stringContaining("Kube-OVN"),
    });
    const header = JSON.parse(await ovsdbTool({ engine: "native" }).raftHeader(good)) as { name: string };
    expect(header.name).toBe("Lab");
  });

  test("rejoins from a remembered header, natively", async () => {
    const folder = temporaryFolder();
    const native = ovsdbTool({ engine: "native" });
    const [header, target] = [join(folder, "lab.hdr"), join(folder, "again.db")];
    writeFileSync(header, await native.raftHeader(good));
    await native.rejoinCluster({ target, header, localAddress: LOCAL, remoteAddresses: [REMOTE] });
    expect(await fileFact("db-sid", target)).toBe(await native.serverId(good));
    expect(await fileFact("db-cid", target)).toBe(await native.clusterId(good));
  });
});
