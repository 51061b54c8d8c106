/** A replacement never decides between two clusters on its own. */
import { EMPTY_DATABASE } from "@ovnha/cluster/internal/core";
import { expect, test } from "vitest";
import { type PlanCode, planReplace } from "../../src/index.ts";
import type { PlanRecord } from "../../src/plan/record.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { CLUSTER, hostsOf, NB, OTHER, observed, State, siteOf } from "../rehearse/states.ts";

const site = siteOf(3);
const LAST = 5_000_000_000;
/** Only m3 still has a file of the first cluster. */
const split = (): State => new State().cluster(OTHER, [1, 2]);

function refusals(state: State, survey: Partial<Survey> = {}, accept: PlanCode[] = [], records: PlanRecord[] = []) {
  const seen = observed(state);
  return planReplace(site, seen, { ...hostsOf(site, seen), records }, "m3", { survey, accept }).blockers;
}

const rebuilt = (index: number): PlanRecord => ({
  ...{ version: 1, plan: "aaaaaaaa", kind: "recovery", atMs: 1, stage: "done", isPaused: false, isFrozen: false },
  ...{ ran: [], supersedes: [] },
  successions: [{ database: "nb", from: [CLUSTER], to: OTHER, source: { name: "m1", clusterId: CLUSTER, index } }],
});

const accident: Partial<Survey> = {
  history: { version: 1, databases: { [NB]: { ...EMPTY_DATABASE, clusterId: CLUSTER } } },
  rows: { nb: { [CLUSTER]: 500, [OTHER]: 3 } },
  clusters: { nb: { [OTHER]: { totalRows: 3, bornMs: 0, began: "empty", lastWriteMs: 1, written: [] } } },
};

test.each([
  ["is down", split().with("dead", 3)],
  ["runs", split()],
])("the last real file does not give way to an accidental cluster, whatever is accepted: its server %s", (_, state) => {
  expect(refusals(state, accident, ["SECOND_CLUSTER", "STILL_ALIVE"])).toMatchObject([
    { code: "AMBIGUOUS", remedy: expect.stringContaining("ovnha recover") },
  ]);
});

test("a cluster that the operator has confirmed is no accident", () => {
  expect(refusals(split().with("dead", 3), { ...accident, accepted: [OTHER] }, ["SECOND_CLUSTER"])).toEqual([]);
});

test("the last file of another cluster is given up only with a flag, if nothing else is known", () => {
  const state = split().with("dead", 3);
  expect(refusals(state)).toMatchObject([{ code: "SECOND_CLUSTER", remedy: expect.stringContaining("ovnha recover") }]);
  expect(refusals(state, {}, ["SECOND_CLUSTER"])).toEqual([]);
});

test("it needs no flag if it has no rows, or if a rebuild has carried all of them over", () => {
  const state = split().with("dead", 3);
  expect(refusals(state, { rows: { nb: { [CLUSTER]: 0, [OTHER]: 9 } } })).toEqual([]);
  expect(refusals(state, {}, [], [rebuilt(LAST)])).toEqual([]);
  expect(refusals(state, {}, [], [rebuilt(1)])).toMatchObject([{ code: "SECOND_CLUSTER" }]);
});
