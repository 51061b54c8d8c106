/** Snapshots of typical plans. After a wording change, run vitest with --update and review the diff. */
import { expect, test } from "vitest";
import { planRecovery, renderPlan } from "../../src/index.ts";
import { hostsOf, observed, State, siteOf } from "../rehearse/states.ts";

test.each([
  ["replace", [3]],
  ["rebuild", [1, 2]],
])("the plan to %s", async (name, wiped) => {
  const site = siteOf(3);
  const observation = observed(new State(3).with("wiped", ...wiped));
  const plan = planRecovery(site, { observation, hosts: hostsOf(site, observation) });
  await expect(renderPlan(plan, { brief: true })).toMatchFileSnapshot(`wording/${name}.txt`);
});
