/** What real servers show of a rollback whose log has outgrown the backup, and of an ordinary day. */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { type OvsdbCluster, rawCall, realOvs, SCHEMAS, startCluster, temporaryFolder } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { readableEntries, SiteCatalogue } from "../../src/internal.ts";
import { takeBackup, verifyBackup } from "../../src/index.ts";
import { noteAcceptance } from "../../src/store/edge/cluster-notes.ts";
import { hasNamedRowsOf } from "../../src/take/edge/live-names.ts";
import { readContinuity } from "../../src/take/edge/read-continuity.ts";

function siteOf({ members }: OvsdbCluster): Site {
  const described = members.map(({ remote, dir }, at) => ({
    name: `m${at}`,
    nb: { remote, control: join(dir, "ctl") },
    sb: false,
  }));
  return parseSite(JSON.stringify({ backups: temporaryFolder(), members: described }), "site.yaml");
}

async function addSwitches(cluster: OvsdbCluster, count: number): Promise<void> {
  const { remote } = cluster.member(await cluster.waitForLeader());
  for (let added = 0; added < count; added++)
    await rawCall(remote, "transact", [cluster.database, { op: "insert", table: "Logical_Switch", row: {} }]);
}

async function takeVerified(site: Site, into = site.backups): Promise<boolean> {
  const [backup] = (await takeBackup({ site, into })).backups;
  return (await verifyBackup(backup?.path ?? "", { record: true })).ok;
}

async function continuityOf(cluster: OvsdbCluster, site: Site): Promise<string> {
  const running = { database: cluster.database, clusterId: await cluster.cid() };
  const continuity = await readContinuity(running, { servers: site, site, directories: [site.backups ?? ""] });
  return continuity.answer === "yes" ? "yes" : continuity.kind;
}

async function restartAll(cluster: OvsdbCluster, whileStopped: (file: string) => void = () => {}): Promise<void> {
  for (const member of cluster.members) await member.kill("SIGTERM");
  for (const index of cluster.members.keys()) whileStopped(cluster.file(index));
  await cluster.startAll();
}

async function compactAll(cluster: OvsdbCluster): Promise<void> {
  for (const member of cluster.members) await member.appctl("ovsdb-server/compact");
  await cluster.waitConnected();
}

describe.skipIf(realOvs() === "skip")("the continuity check", () => {
  test("finds a rollback after the log has outgrown the backup, and remembers it", async () => {
    await using cluster = await startCluster({ schema: SCHEMAS.northbound, members: 3 });
    const site = siteOf(cluster);
    await addSwitches(cluster, 5);
    await restartAll(cluster, (file) => copyFileSync(file, `${file}.snapshot`));
    await addSwitches(cluster, 12);
    expect(await takeVerified(site)).toBe(true);

    await restartAll(cluster, (file) => copyFileSync(`${file}.snapshot`, file));
    await addSwitches(cluster, 20);
    expect(await continuityOf(cluster, site)).toBe("rolled-back");
    expect([await takeVerified(site, temporaryFolder()), await takeVerified(site)]).toEqual([false, false]);

    await compactAll(cluster);
    await restartAll(cluster);
    expect([await continuityOf(cluster, site), await takeVerified(site)]).toEqual(["rolled-back", false]);
  });

  test("reports an emptied database until it is accepted, and its backups are then good", async () => {
    await using cluster = await startCluster({ schema: SCHEMAS.northbound, members: 1 });
    const [site, { database }, { remote }] = [siteOf(cluster), cluster, cluster.member(0)];
    const directory = site.backups ?? "";
    await rawCall(remote, "transact", [database, { op: "insert", table: "NB_Global", row: {} }]);
    await addSwitches(cluster, 3);
    expect(await takeVerified(site)).toBe(true);
    await rawCall(remote, "transact", [database, { op: "delete", table: "Logical_Switch", where: [] }]);
    expect(await takeVerified(site)).toBe(false);

    const accepted = { database, clusterId: await cluster.cid(), acceptedMs: Date.now(), rows: { NB_Global: 1 } };
    await noteAcceptance(directory, accepted);
    expect([await takeVerified(site), await takeVerified(site)]).toEqual([true, true]);
    expect(new SiteCatalogue(await readableEntries([directory], database), {}, Date.now()).good()).toHaveLength(3);
  });

  test("counts the rows that have no name, or share one", async () => {
    await using cluster = await startCluster({ schema: SCHEMAS.northbound, members: 1 });
    const [site, { database }, { remote }] = [siteOf(cluster), cluster, cluster.member(0)];
    const insert = (table: string, row: Record<string, string>) =>
      rawCall(remote, "transact", [database, { op: "insert", table, row }]);
    const running = { database, clusterId: await cluster.cid() };
    await insert("Logical_Switch", { name: "kept" });
    for (const [table, row] of [
      ["DHCP_Options", { cidr: "10.0.0.0/8" }],
      ["Load_Balancer", { name: "web" }],
    ] as const) {
      for (const _ of [1, 2]) await insert(table, row);
      const path = (await takeBackup({ site })).backups[0]?.path ?? "";
      await rawCall(remote, "transact", [database, { op: "delete", table, where: [] }]);
      await insert(table, row);
      expect(await hasNamedRowsOf(path, site, running, undefined)).toBe(false);
      await insert(table, row);
      expect(await hasNamedRowsOf(path, site, running, undefined)).toBe(true);
    }
  });

  test("is not alarmed by writes, compactions, elections and restarts", async () => {
    await using cluster = await startCluster({ schema: SCHEMAS.northbound, members: 3 });
    const site = siteOf(cluster);
    await addSwitches(cluster, 5);
    expect(await takeVerified(site)).toBe(true);
    const events = [
      () => addSwitches(cluster, 3),
      () => compactAll(cluster),
      () => restartAll(cluster),
      () => addSwitches(cluster, 120),
      async () => cluster.restartMember(await cluster.waitForLeader()),
    ];
    for (const event of events) {
      await event();
      expect(await continuityOf(cluster, site)).toBe("yes");
    }
    expect(await takeVerified(site)).toBe(true);
  });
});
