/** A replacement gives up only what belongs to the cluster, or to no cluster that could work. */
import { expect, test } from "vitest";
import { type PlanCode, planReplace } from "../../src/index.ts";
import { addressOf, CLUSTER, hostsOf, idOf, OTHER, observed, outcomeOf, State, siteOf } from "../rehearse/states.ts";

function planned(state: State, accept: PlanCode[] = []) {
  const size = state.members.length;
  const [site, seen] = [siteOf(size), observed(state)];
  const plan = planReplace(site, seen, hostsOf(site, seen), `m${size}`, { accept });
  return {
    codes: plan.blockers.map(({ code }) => code),
    rehearse: () => outcomeOf(plan, site, seen, { variationsMax: 3 }),
  };
}

const elsewhere = Object.fromEntries([3, 8, 9].map((n) => [idOf(50 + n), addressOf(n)]));
const newer = { term: 6, lastTerm: 6, lastIndex: 5_000_000_030, commitIndex: 5_000_000_030 };

test.each<[string, State, PlanCode[]]>([
  ["an old file", new State().with("old", 3), []],
  [
    "a file of another cluster",
    new State().cluster(OTHER, [3]).log(3, { servers: elsewhere }).with("dead", 3),
    ["NOT_THE_MEMBER"],
  ],
  ["a cluster of its own", new State().with("bootstrap", 3), ["SECOND_CLUSTER"]],
  ["committed entries that the leader lacks", new State().with("dead", 3).log(3, newer), ["NEWER_FILE"]],
])("a member with %s", (_what, state, codes) => {
  expect(planned(state).codes).toEqual(codes);
});

test("the rehearsal passes a new member, and a cluster of one that the operator gives up", async () => {
  expect(await planned(new State(4).cluster(CLUSTER, [1, 2, 3]).with("wiped", 4)).rehearse()).toBe("passed");
  expect(await planned(new State().with("bootstrap", 3), ["SECOND_CLUSTER"]).rehearse()).toBe("passed");
});
