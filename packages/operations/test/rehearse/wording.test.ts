/** How a blocker of the plan simulation explains its harm. The other tests assert codes. `npx vitest -u wording` updates these. */
import { expect, it } from "vitest";
import type { Plan } from "../../src/plan/plan.ts";
import { rehearsePlan, type RehearsePlanOptions } from "../../src/rehearse/edge/rehearse-plan.ts";
import { ALL, act, BOTH, type Part, planOf, rebuild } from "./parts.ts";
import { CLUSTER, NB, observed, OTHER, SB, siteOf, State } from "./states.ts";

async function textOf(states: State[], parts: Part[], fields: Partial<Plan>, options: RehearsePlanOptions = {}) {
  const seen = observed(...states);
  const site = { ...siteOf(3), expected: { clusterIds: { [NB]: CLUSTER, [SB]: CLUSTER } } };
  const limits = { budgetMs: Infinity, variationsMax: 16 };
  return (await rehearsePlan(planOf(seen, parts, fields), site, seen, { ...limits, ...options })).blockers[0]?.text;
}

const onlyNorthbound = { databases: [NB] };

it("names the step, the undo, and what was assumed about silent members", async () => {
  expect(await textOf([new State().with("dead", 3)], [act("stop", [NB], [2])], onlyNorthbound)).toMatchInlineSnapshot(
    `"a simulation of this plan shows that OVN_Northbound would lose its quorum in step 1 (simulated run 1)"`,
  );
  const split = new State().with("dead", 2).with("isolated", 3);
  expect(await textOf([split], [act("start", [NB], [2], "stop")], onlyNorthbound)).toMatchInlineSnapshot(
    `"a simulation of this plan shows that OVN_Northbound would lose its quorum (simulated run 2: the plan is undone after step 1)"`,
  );
  const silent = new State().with("unreachable", 2, 3);
  expect(await textOf([silent], rebuild([NB], "m1", [1], [1]), onlyNorthbound)).toMatchInlineSnapshot(
    `"a simulation of this plan shows that OVN_Northbound would lose member m1 (simulated run 1: m2 is still running behind a network partition; m3 is still running behind a network partition; the plan stops at step 4)"`,
  );
});

it("says when and from where ovn-northd could erase Southbound", async () => {
  const states = BOTH.map((database) => new State(3, database).cluster(OTHER, [1]));
  const parts = [act("pause northd", [NB], ALL), act("stop", BOTH, [1])].map((part) => ({
    ...part,
    fence: ["m1", "m2", "m3"],
  }));
  const counted = { [CLUSTER]: 200, [OTHER]: 1 };
  const known = { northd: { m1: "standby", m2: "standby", m3: "active" }, rows: { nb: counted, sb: counted } } as const;
  expect(await textOf(states, parts, { givesUp: { [NB]: [OTHER], [SB]: [OTHER] } }, known)).toMatchInlineSnapshot(
    `"a simulation of this plan shows that if ovnha is killed during step 1, ovn-northd on a host that ovnha cannot see could erase OVN_Southbound by syncing it from OVN_Northbound cluster a0c8, which has fewer rows (simulated run 1)"`,
  );
});
