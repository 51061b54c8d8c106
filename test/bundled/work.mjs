// Does real work with every library. scripts/bundles.mjs bundles it, and runs it in a folder that has no node_modules.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { takeBackup, verifyBackup } from "@ovnha/ovsdb/backup";
import { assess, observe, parseClusterStatus, readSite, siteOfRemotes } from "@ovnha/ovsdb/cluster";
import { expose } from "@ovnha/ovsdb/cluster/metrics";
import { replay } from "@ovnha/ovsdb/dbfile";
import { planRestart, renderPlan } from "@ovnha/ovsdb/operations";
import { Northbound, openNorthbound } from "@ovnha/ovsdb/ovn";
import { localRunner } from "@ovnha/ovsdb/runner";
import { startCluster } from "@ovnha/ovsdb/server";
import { findScenario, parseScenario, simulate, sweep } from "@ovnha/ovsdb/simulator";
import { simulatorPage } from "@ovnha/ovsdb/simulator/core";

async function useSite() {
  assert.equal(parseClusterStatus(readFileSync("status.txt", "utf8")).role, "leader");
  assert.equal((await readSite("site.yaml")).members.length, 3);
  // The English messages of zod must not have been shaken out.
  writeFileSync("wrong.yaml", "members: 7", { mode: 0o600 });
  await assert.rejects(readSite("wrong.yaml"), /wrong\.yaml:1.*list/s);
  assert.equal((await localRunner().run("printf", ["ran"], { timeoutMs: 60_000 })).stdout, "ran");
}

async function useServers() {
  const cluster = await startCluster({ schema: Northbound, members: 3 });
  const nb = await openNorthbound({ remote: cluster.remote });
  await nb.transact((tx) => tx.insert("Logical_Switch", { name: "sw0" }));
  await nb.close();

  const databases = [{ database: "OVN_Northbound", remote: cluster.remote }];
  const [{ path }] = (await takeBackup({ into: mkdtempSync("backups-"), databases })).backups;
  assert.equal((await verifyBackup(path)).ok, true);
  assert.equal((await replay(path)).content.tables.get("Logical_Switch").size, 1);

  const site = siteOfRemotes(cluster.remote, undefined);
  const observation = await observe(site);
  const metrics = await expose({ observation, verdict: assess(observation) });
  assert.match(metrics, /^ovn_cluster_members_observed\{.*\} 3$/m);
  assert.match(renderPlan(planRestart(site, observation)), /restart/i);
  await cluster.close();
}

async function useSimulator() {
  assert.ok(simulate(findScenario("s1"), { seed: 1, trace: "none" }).traceHash);
  const stop = parseScenario("{ version: 1, name: stop, schedule: [{ at: 2s, stop: m2 }], run: { for: 3s } }");
  // So many seeds would go to workers.
  assert.equal((await sweep(stop, { seeds: 40, workers: 2 })).seeds, 40);
  assert.match(simulatorPage(), /<script/);
}

// CommonJS has no await at the top level.
useSite()
  .then(useServers)
  .then(useSimulator)
  .then(() => console.log("done"));
