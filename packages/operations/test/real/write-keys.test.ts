/** The write keys of clients with `retryWrites` are not the site's data. */
import { takeBackup, verifyBackup } from "@ovnha/backup";
import { findRowLoss, Host } from "@ovnha/backup/internal";
import { openDatabase } from "@ovnha/client";
import { localRunner } from "@ovnha/runner";
import { dumpRows, type OvsdbCluster, rawCall, SCHEMAS, startCluster, temporaryFolder } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { readCluster } from "../../src/survey/edge/cluster-facts.ts";
import { countRows } from "../../src/survey/edge/rows.ts";
import { readSource } from "../../src/survey/edge/source.ts";

const host = new Host("m1", localRunner());
const fileOf = ({ members }: OvsdbCluster): string => members[0]?.spec.databases[0] ?? "";
const used = (rows: Readonly<Record<string, number>> = {}) => Object.entries(rows).filter(([, count]) => count > 0);

/** A controller's clean-up that finds nothing to delete. It creates its key, and removes it when it closes. */
async function writeNothing({ database, remote }: OvsdbCluster): Promise<void> {
  await using db = await openDatabase(database, { remote, retryWrites: true });
  await db.transact((tx) => void tx.where("Address_Set", { name: "none" }).delete());
}

function insert({ database, remote }: OvsdbCluster, table: string, row: Record<string, string>): Promise<unknown> {
  return rawCall(remote, "transact", [database, { op: "insert", table, row }]);
}

test("a newly bootstrapped Northbound with only the key row is empty and unused", async () => {
  await using cluster = await startCluster({ schema: SCHEMAS.northbound, members: 1 });
  const path = fileOf(cluster);
  await writeNothing(cluster);
  expect((await dumpRows(cluster.remote, cluster.database)).get("Address_Set")?.size).toBe(1);

  expect(await readCluster(host, "nb", { path }, undefined)).toMatchObject({
    rows: 0,
    facts: { totalRows: 0, written: [], lastWriteMs: undefined, began: "empty" },
  });
  expect((await countRows(host, path, 0))?.rows).toEqual({});
  expect((await readSource(path, { verify: false })).rows).toEqual({});
});

test.each([
  ["nb", SCHEMAS.northbound, "NB_Global"],
  ["sb", SCHEMAS.southbound, "SB_Global"],
] as const)("a change of only the keys is not the last write of %s", async (key, schema, globalTable) => {
  await using cluster = await startCluster({ schema, members: 1 });
  const lastWriteMs = async () =>
    (await readCluster(host, key, { path: fileOf(cluster) }, undefined))?.facts.lastWriteMs;
  await insert(cluster, globalTable, {});
  const before = await lastWriteMs();
  expect(before).toBeDefined();
  await writeNothing(cluster);
  // This is what ovn-northd does for the key row.
  if (key === "sb") await insert(cluster, "Address_Set", { name: "ovnha_write_keys" });
  expect(await lastWriteMs()).toBe(before);

  {
    await using db = await openDatabase(cluster.database, { remote: cluster.remote, retryWrites: true });
    await db.transact((tx) => void tx.insert("Address_Set", { name: "web" }));
  }
  expect(await lastWriteMs()).toBeGreaterThan(before ?? Number.NaN);
});

describe.each(["remote", "file"] as const)("a backup from a %s", (kind) => {
  const take = async (cluster: OvsdbCluster) => {
    const source = kind === "file" ? { file: fileOf(cluster) } : { remote: cluster.remote };
    const databases = [{ database: cluster.database, ...source }];
    const [backup] = (await takeBackup({ into: temporaryFolder(), databases })).backups;
    if (backup === undefined) throw new Error("no backup was taken");
    return backup;
  };

  test("contains the key row, which neither hides a loss nor causes one", async () => {
    await using cluster = await startCluster({ schema: SCHEMAS.northbound, members: 1 });
    const remove = (name: string) =>
      rawCall(cluster.remote, "transact", [
        cluster.database,
        { op: "delete", table: "Address_Set", where: [["name", "==", name]] },
      ]);
    await insert(cluster, "Address_Set", { name: "web" });
    const withData = await take(cluster);
    await remove("web");
    await writeNothing(cluster);
    const withKeys = await take(cluster);

    expect(used(withKeys.manifest.rows)).toEqual([["Address_Set", 1]]);
    expect(await verifyBackup(withKeys.path)).toMatchObject({ ok: true, rows: { Address_Set: 1 } });
    const source = await readSource(withKeys.path, { verify: false });
    expect([used(source.rows), used(source.storedRows)]).toEqual([[], [["Address_Set", 1]]]);
    expect(findRowLoss(cluster.database, withData.manifest, withKeys.manifest, 2)?.drops).toEqual([
      { before: 1, now: 0 },
    ]);
    expect(findRowLoss(cluster.database, withKeys.manifest, { rows: {} }, 2)).toBeUndefined();
  });
});
