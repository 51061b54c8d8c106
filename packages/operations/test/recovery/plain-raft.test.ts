/** Incus has TLS for clients and plain Raft. A short site file with `tls` gives `ssl:` for both. */
import { parseSite } from "@ovnha/cluster/internal";
import { expect, test } from "vitest";
import { planRecovery, planRestore, rehearseInSurvey } from "../../src/index.ts";
import type { State } from "../rehearse/states.ts";
import { site, spares, surveyOf } from "./surveys.ts";

const withTls = {
  ...site,
  members: site.members.map((member) => {
    const addresses = Object.entries(member.addresses).map(([key, at]) => [key, at.replace("tcp:", "ssl:")]);
    return { ...member, addresses: Object.fromEntries(addresses) };
  }),
};

test.each([
  ["one wiped member", (state: State) => state.with("wiped", 3)],
  ["two wiped members", (state: State) => state.with("wiped", 2, 3)],
])("the plan for %s keeps the scheme of the cluster", async (_, damage) => {
  const survey = surveyOf(damage);
  const planned = planRecovery(withTls, survey);
  expect(planned.blockers).toEqual([]);
  expect(planned.steps.map(({ id }) => id)).toEqual(planRecovery(site, survey).steps.map(({ id }) => id));
  const actions = JSON.stringify(planned.steps);
  expect(actions).toContain(site.members[2]?.addresses.nb);
  expect(actions).not.toContain("ssl:");
  const { blockers } = await rehearseInSurvey(planned, withTls, survey, { budgetMs: Infinity, variationsMax: 2 });
  expect(blockers).toEqual([]);
});

test.each([
  ["the servers list", (state: State) => state, false, "tcp"],
  ["the source lists", (state: State) => state.with("wiped", 1, 2, 3), false, "tcp"],
  ["the site file spells out", (state: State) => state, true, "ssl"],
])("a restore takes the scheme that %s", (_, damage, isSpelled, scheme) => {
  const members = withTls.members.map(({ name, addresses: { nb, sb } }, index) => ({
    name,
    ssh: name,
    address: `10.0.0.${index + 1}`,
    ...(isSpelled ? { nb: { address: nb }, sb: { address: sb } } : {}),
  }));
  const short = parseSite(JSON.stringify({ tls: {}, members }), "site.yaml");
  const { hosts } = surveyOf(damage);
  const isLost = hosts.members.every((member) => member.reachable && member.databases.nb?.server === undefined);
  const { steps } = planRestore(short, { ...hosts, sources: spares(isLost ? {} : { addresses: undefined }) });
  const made = steps.flatMap((step) => step.do).filter((action) => action.kind === "create-cluster");
  expect(made.map(({ address }) => address.slice(0, 3))).toEqual(Array(6).fill(scheme));
});
