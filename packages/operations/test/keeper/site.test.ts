/** The keeper starts Southbound only once a discarded Northbound has stopped. */
import { EMPTY_DATABASE, type Site } from "@ovnha/cluster/internal/core";
import { expect, test } from "vitest";
import { contextOf } from "../../src/keeper/make-context.ts";
import { propose } from "../../src/keeper/propose.ts";
import { rehearseInSurvey } from "../../src/index.ts";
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
])("it starts Southbound without a pause if %s", async (_what, north) => {
  const { survey, proposals } = proposed(north, down());
  const { plan } = proposals.find(({ action }) => action === "start")!;
  const ids = plan.steps.filter(({ acts }) => acts).map(({ id }) => id);
  expect(ids.filter((id) => !id.startsWith("start.nb."))).toEqual(["start.sb.m1", "start.sb.m2", "start.sb.m3"]);
  const rehearsed = await rehearseInSurvey(plan, site, survey, { budgetMs: Infinity, variationsMax: 6 });
  expect(rehearsed).toMatchObject({ blockers: [], rehearsal: { variations: 6 } });
});

test("it leaves Southbound down while the other Northbound runs", () => {
  const { proposals } = proposed((state) => state, down());
  expect(proposals.map(({ action, plan }) => [action, plan.blockers[0]?.code])).toEqual([
    ["rejoin", undefined],
    ["start", "SECOND_CLUSTER"],
  ]);
});
