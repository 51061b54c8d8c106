/** A new Kube-OVN master comes first in NODE_IPS while there is no quorum, and bootstraps an empty cluster. */
import { expect, test } from "vitest";
import { planRecovery, rehearseInSurvey } from "../../src/index.ts";
import { CLUSTER, hostsOf, NB, OTHER, observed, SB, State, siteOf } from "../rehearse/states.ts";
import { remembers, rivals, spares } from "./surveys.ts";

const GONE = ["10.0.0.4", "10.0.0.5"];

/** m1 is new. The original cluster has four voters, of which m4 and m5 have left the site. */
function splitSite(isKubeOvn: boolean) {
  const site = siteOf(3, isKubeOvn);
  const states = [NB, SB].map((database) =>
    new State(5, database).cluster(CLUSTER, [2, 3, 4, 5], 900).cluster(OTHER, [1]).with("unreachable", 4, 5),
  );
  const all = observed(...states);
  const databases = all.databases.map((seen) => ({ ...seen, members: seen.members.slice(0, 3) }));
  const observation = { ...all, databases };
  return { site, survey: { observation, hosts: hostsOf(site, observation), ...rivals() } };
}

test.each([
  ["knows the cluster", remembers(CLUSTER)],
  ["has never seen the site", undefined],
])("a machine that %s rebuilds it once the old masters are declared stopped", async (_about, history) => {
  const { site, survey: found } = splitSite(true);
  const survey = { ...found, history };
  const { blockers } = planRecovery(site, survey);
  expect(blockers.flatMap(({ flags = [] }) => flags)).toEqual(GONE.flatMap((host) => ["--stopped", host]));
  expect(JSON.stringify(blockers)).not.toContain("site file");
  expect(planRecovery(site, survey, { stopped: GONE.slice(1) }).rebuilt).toEqual([]);

  const plan = planRecovery(site, survey, { stopped: GONE });
  expect(plan).toMatchObject({ blockers: [], questions: [], rebuilt: [NB, SB] });
  expect(plan.actions.join()).toMatch(/from the database file on m[23]/);
  expect(plan.losses.join()).toContain("Address_Set stray");
  const options = { stopped: GONE, budgetMs: Infinity, variationsMax: 4 };
  expect((await rehearseInSurvey(plan, site, survey, options)).blockers).toEqual([]);
});

test("a cluster with many rows is not discarded without a flag", () => {
  const { site, survey } = splitSite(true);
  const plan = planRecovery(site, { ...survey, ...rivals(600), history: remembers(CLUSTER) }, { stopped: GONE });
  expect(plan.rebuilt).toEqual([]);
  expect(plan.blockers.map(({ code }) => code)).toContain("SECOND_CLUSTER");
});

test("a host may be in the site file by mistake, so its cluster is left alone", () => {
  const { site, survey } = splitSite(false);
  const { blockers, questions } = planRecovery(site, survey, { stopped: GONE });
  expect([...blockers, ...questions].map(({ code }) => code)).toContain("NOT_THE_MEMBER");
});

test("the backup of a site with no address in common does not replace a young cluster", () => {
  const site = siteOf(3, true);
  const observation = observed(...[NB, SB].map((database) => new State(3, database).cluster(OTHER, [1, 2, 3])));
  const rebuiltFrom = (hosts: string[]) => {
    const addresses = hosts.flatMap((host) => [`tcp:${host}:6643`, `tcp:${host}:6644`]);
    const survey = { observation, hosts: hostsOf(site, observation), ...rivals(), backups: spares({ addresses }) };
    return planRecovery(site, survey).rebuilt;
  };
  expect(rebuiltFrom(GONE)).toEqual([]);
  expect(rebuiltFrom(["10.0.0.3", ...GONE])).toEqual([NB, SB]);
});
