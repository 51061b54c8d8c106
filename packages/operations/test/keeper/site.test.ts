/** While a Northbound is given up, the keeper touches Southbound only with ovn-northd paused. */
import { EMPTY_DATABASE, type Site } from "@ovnha/cluster/core";
import { expect, test } from "vitest";
import { contextOf } from "../../src/keeper/make-context.ts";
import { propose } from "../../src/keeper/propose.ts";
import { rehearseInSurvey } from "../../src/site.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { CLUSTER, hostsOf, idOf, NB, observed, SB, State, siteOf } from "../rehearse/states.ts";

const site: Site = { ...siteOf(3), keeper: { may: ["start", "rejoin", "remove-ids"] } };
const known = { ...EMPTY_DATABASE, clusterId: CLUSTER };

/** m1 has an empty Northbound of its own. */
function proposed(north: (state: State) => State, south: State) {
  const observation = observed(north(new State().with("bootstrap", 1)), south);
  const survey: Survey = {
    observation,
    history: { version: 1, databases: { [NB]: known, [SB]: known } },
    rows: { nb: { [CLUSTER]: 500, [idOf(201)]: 0 } },
    hosts: { ...hostsOf(site, observation), northd: { m1: "cut off", m2: "cut off", m3: "cut off" } },
  };
  return { survey, proposals: propose(contextOf(site, { ...survey, actions: [] })) };
}

const down = (): State => new State(3, SB).with("power cut", 1);

test.each<[string, (state: State) => State]>([
  ["both databases are down", (state) => state.with("dead", 1, 2, 3)],
  ["the real Northbound works", (state) => state.with("dead", 1)],
])("it pauses ovn-northd while it starts Southbound if %s", async (_what, north) => {
  const { survey, proposals } = proposed(north, down());
  const { plan } = proposals.find(({ action }) => action === "start")!;
  const ids = plan.steps.filter(({ acts }) => acts).map(({ id }) => id);
  expect([ids[0], ids.at(-1)]).toEqual(["pause", "resume"]);
  const rehearsed = await rehearseInSurvey(plan, site, survey, { budgetMs: Infinity, variationsMax: 6 });
  expect(rehearsed).toMatchObject({ blockers: [], rehearsal: { variations: 6 } });
});

test("it leaves Southbound down while the other Northbound runs", () => {
  expect(proposed((state) => state, down()).proposals.map(({ key }) => key)).toEqual(["rejoin m1"]);
});

test("it renews no member of Southbound until the real Northbound works", () => {
  const { proposals } = proposed((state) => state.with("dead", 1, 2, 3), new State(3, SB).with("wiped", 1));
  expect(proposals.map(({ action }) => action)).toEqual(["start"]);
});
