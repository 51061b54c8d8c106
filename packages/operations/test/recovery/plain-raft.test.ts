/** Incus has TLS for clients and plain Raft. A short site file with `tls` gives `ssl:` for both. */
import { expect, test } from "vitest";
import { planRecovery } from "../../src/index.ts";
import { rehearseInSurvey } from "../../src/site.ts";
import type { State } from "../rehearse/states.ts";
import { site, surveyOf } from "./surveys.ts";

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
