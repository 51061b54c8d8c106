/** A survey takes a member's facts from the observation, but never takes the observer's failure for a fact. */
import type { Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { freePort } from "@ovnha/testkit";
import { type ServiceCluster, startServiceCluster } from "@ovnha/testkit/service-cluster";
import { afterAll, beforeAll, expect, test } from "vitest";
import { surveyHosts } from "../../../src/survey/edge/hosts.ts";
import { surveySite } from "../../../src/survey/edge/survey-site.ts";
import { hostFacts, type MemberDatabaseFacts } from "../../../src/survey/facts.ts";

let lab: ServiceCluster;
beforeAll(async () => {
  lab = await startServiceCluster(undefined, { names: ["a", "b"] });
});
afterAll(() => lab[Symbol.asyncDispose]());

async function factsFrom(site: Site, observation: Observation): Promise<MemberDatabaseFacts | undefined> {
  return hostFacts(await surveyHosts(site, {}, Promise.resolve(observation)), "a", "nb");
}

test("what the observation has is not read again", async () => {
  const { observation } = await surveySite(lab.site);
  const [cid = ""] = await lab.cids();
  const marked: Observation = JSON.parse(JSON.stringify(observation).replaceAll(cid, "observed"));
  expect(await factsFrom(lab.site, marked)).toMatchObject({ fileCid: "observed", server: { cid: "observed" } });
});

test("a server behind a closed client port still counts as running", async () => {
  const remotes = { nb: `tcp:127.0.0.1:${await freePort()}` };
  const { hosts, observation } = await surveySite({
    ...lab.site,
    members: lab.site.members.map((member) => ({ ...member, remotes })),
  });
  expect(observation.databases[0]?.members[0]?.server?.ok).toBe(false);
  expect(hostFacts(hosts, "a", "nb")?.server?.model).toBe("clustered");
});

test("a member keeps its IDs if its file cannot be copied and another server answers at its client address", async () => {
  const { hosts, observation } = await surveySite(lab.site);
  const [a, b] = observation.databases[0]?.members ?? [];
  const sid = hostFacts(hosts, "a", "nb")?.fileSid;
  if (a === undefined || b?.server === undefined || sid === undefined) throw new Error("the members were not observed");
  const disk = { ok: false, error: { code: "LIMIT", message: "no space" }, via: "", atMs: 0, tookMs: 0 } as const;
  const databases = [{ database: "OVN_Northbound", members: [{ ...a, disk, server: b.server }, b] }];
  expect(await factsFrom(lab.site, { ...observation, databases })).toMatchObject({ fileSid: sid, server: { sid } });
});
