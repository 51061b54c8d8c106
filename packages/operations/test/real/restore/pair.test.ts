/** Both databases of a lost cluster restored as one pair, on real servers: six of them, three members. */
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createFile, dumpRows, ovsdbTransact, removeFolder, SCHEMAS, temporaryFolder } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { checkDirectories, takeBackup } from "@ovnha/backup";
import { type ServiceCluster, siteOf, startServiceCluster } from "@ovnha/testkit/service-cluster";
import { execute, planRestore, readSource, surveyRestore } from "../../../src/index.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

test("a pair: every row of both databases is back on every member, and check-dirs takes the new servers", {
  timeout: 120_000,
}, async () => {
  await using nb = await labOf("nb");
  await using sb = await labOf("sb");
  await ovsdbTransact(nb.remotes.join(","), "OVN_Northbound", [
    { op: "insert", table: "NB_Global", row: { nb_cfg: 5 } },
    { op: "insert", table: "Logical_Switch", row: { name: "second" } },
  ]);
  await ovsdbTransact(sb.remotes.join(","), "OVN_Southbound", [
    { op: "insert", table: "SB_Global", row: { nb_cfg: 5 } },
  ]);
  const into = join(folder, "backups");
  mkdirSync(into);
  const { backups } = await takeBackup({
    into,
    gzip: true,
    databases: [
      { database: "OVN_Northbound", remote: nb.remotes.join(",") },
      { database: "OVN_Southbound", remote: sb.remotes.join(",") },
    ],
  });
  expect(backups.map(({ manifest }) => manifest.nbCfg)).toEqual([5, 5]);
  const wanted = [await rowsOf(nb, "OVN_Northbound"), await rowsOf(sb, "OVN_Southbound")];

  // Every server is lost, and most of the files.
  for (const lab of [nb, sb]) {
    for (const index of lab.folders.keys()) await lab.service("stop", index);
    for (const home of lab.folders.slice(1)) rmSync(join(home, "db.db"));
  }
  const identity = join(folder, "identity.json");
  const site = siteOf({ nb, sb }, { identity });
  const host = { ...site, members: site.members.slice(0, 1) };
  expect(await checkDirectories({ site: host, remember: true })).toMatchObject({ fit: true, remembered: true });

  const sources = [];
  for (const { path } of backups) sources.push(await readSource(path));
  const facts = await surveyRestore(site, { databases: ["nb", "sb"], sources, workFolder: join(folder, "work") });
  const plan = planRestore(site, facts);
  expect(plan.blockers).toEqual([]);
  const result = await execute(plan, { site });
  expect(result, "reason" in result ? result.reason : "").toMatchObject({ outcome: "done" });

  await Promise.all([nb.connected(), sb.connected()]);
  const found = [await rowsOf(nb, "OVN_Northbound"), await rowsOf(sb, "OVN_Southbound")];
  expect(found).toEqual(wanted);
  // What the host remembered made way: nothing is refused, and the new servers are remembered.
  expect(await checkDirectories({ site: host, remember: true })).toMatchObject({ fit: true, remembered: true });
});

async function labOf(key: "nb" | "sb"): Promise<ServiceCluster> {
  const source = join(folder, `${key}.source.db`);
  await createFile(source, key === "nb" ? SCHEMAS.northbound : SCHEMAS.southbound);
  return startServiceCluster(source, { key });
}

/** Of every member, without the versions of rows, which a server chooses when it reads a file. */
async function rowsOf(lab: ServiceCluster, database: string): Promise<Map<string, Map<string, object>>[]> {
  const all = await Promise.all(lab.remotes.map((remote) => dumpRows(remote, database)));
  return all.map(
    (tables) =>
      new Map(
        [...tables].map(([table, rows]) => [
          table,
          new Map([...rows].map(([uuid, { _version, ...row }]) => [uuid, row])),
        ]),
      ),
  );
}
