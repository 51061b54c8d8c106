/** What this machine remembers about a site. */
import { chmodSync, statSync } from "node:fs";
import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { CLUSTER_ID, idOf, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, it } from "vitest";
import { SiteMemory, stateFolder } from "../../src/index.ts";

const memoryAt = (site: Site, environment: NodeJS.ProcessEnv) => new SiteMemory(site, stateFolder(site, environment));

const { env } = process;
const siteAt = (path: string, name = "a"): Site => parseSite(`members: [{ name: ${name} }]`, path);

async function look(site: Site, cluster = new SampleCluster(), environment = env) {
  const { before, verdict } = await memoryAt(site, environment).track(undefined, cluster.observation());
  const findings = verdict.databases[0]?.findings ?? [];
  return { known: before.databases["OVN_Southbound"]?.clusterId, codes: findings.map(({ code }) => code) };
}

it("learns an id only from all members, and keeps it when the site file changes", async () => {
  const site = siteAt("/first.yaml");
  await look(site, new SampleCluster().kill(3));
  expect((await look(site)).known).toBeUndefined();
  expect((await look(siteAt("/first.yaml", "b"))).known).toBe(CLUSTER_ID);
  expect((await look(siteAt("/other.yaml"))).known).toBeUndefined();
  expect(statSync(stateFolder(site, env)).mode & 0o077).toBe(0);
});

it("replaces an id only if the operator names the new one", async () => {
  const site = siteAt("/second.yaml");
  await memoryAt(site, env).recordCluster("sb", idOf(9));
  await look(site);
  expect(await look(site)).toEqual({ known: idOf(9), codes: ["content-lost"] });
  const kept = new SampleCluster().kill(3).disk(3, { process: "stopped", file: { path: "/f", clusterId: idOf(9) } });
  expect((await look(site, kept)).codes).not.toContain("content-lost");
  await look({ ...site, expected: { clusterIds: { OVN_Southbound: CLUSTER_ID } } });
  expect(await look(site)).toEqual({ known: CLUSTER_ID, codes: [] });
});

it("works without a home, and ignores a folder that other users can write", async () => {
  const site = siteAt("/third.yaml");
  expect(await memoryAt(site, { HOME: "/dev/null" }).recordCluster("sb", idOf(9))).toBe(false);
  expect((await look(site, undefined, { HOME: "/dev/null" })).codes).toEqual([]);
  await memoryAt(site, env).recordCluster("sb", idOf(9));
  chmodSync(stateFolder(site, env), 0o777);
  expect((await look(site)).codes).toEqual([]);
});
