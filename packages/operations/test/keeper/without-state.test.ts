/** A keeper that knows the lost cluster only from the off-site copy. */
import { expect, test } from "vitest";
import type { ClusterBackups } from "../../src/survey/survey.ts";
import { replacedOriginals } from "../../src/keeper/without-state.ts";
import { both, DAY_MS, NEXT, remembers, rivals, spares, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER, SB, type State } from "../rehearse/states.ts";
import { type Case, firstAlone, last, seen, twoWiped } from "./rounds.ts";

const offsite = "s3://ovn/site";
const allWiped = (state: State) => state.with("wiped", 1, 2, 3);
const bootstrapped = (state: State) => state.cluster(OTHER, [1, 2, 3]);
const contained = (state: State) => bootstrapped(state).with("dead", 1, 2, 3);
const continuous = (more = {}) =>
  spares({ kind: "standalone file", isContinuous: true, term: undefined, index: 9, ...more });

function decide(fault: (state: State) => State, given: Case) {
  const state = { history: remembers(CLUSTER), volumes: {}, isNew: true };
  return last(fault, { may: ["contain", "restore"], settings: { offsite }, backups: continuous(), ...state, ...given });
}

const doubt = (database: string, answer: "no" | "unknown", clusterId = OTHER) =>
  ({ database, clusterId, answer, reason: "", originalId: CLUSTER, isUnread: answer === "unknown" }) as const;

const successor = [
  { clusterId: NEXT, path: "/b", firstMs: 20_000, lastMs: 20_000, confirmedMs: 20_000 } as ClusterBackups,
];

test.each<[string, (state: State) => State, Case, string]>([
  ["no member has a file", allWiped, { history: undefined }, "restore"],
  ["an empty cluster runs", bootstrapped, rivals(), "contain"],
  ["that cluster is stopped", contained, rivals(), "restore"],
  [
    "its state predates a rebuild",
    allWiped,
    { history: seen(), backups: continuous({ cid: NEXT, takenMs: 20_000 }), clusterBackups: both(successor) },
    "restore",
  ],
])("acts if %s", (_name, fault, given, action) => {
  const decision = decide(fault, given);
  expect(decision, decision.text).toMatchObject({ state: "acting", action });
});

const platform = { held: [], isFrozen: false, unlabelled: [], scaleUp: [], scaleUpController: [], installedMs: 1 };

test.each<[string, Case, string | undefined]>([
  ["it may not restore", { may: ["contain"] }, undefined],
  ["recover would ask for a confirmation", rivals(600), "no-open-question"],
  ["the backup is a day old", { backups: continuous({ takenMs: -DAY_MS }) }, "backup-is-recent"],
  ["OVN was reinstalled", { settings: { offsite, platform } }, "not-reinstalled"],
  [
    "it has only local backups",
    { unread: [{ database: "nb", at: "here", path: offsite, plan: "", isDispensable: true }] },
    "backup-has-last-commit",
  ],
])("alerts, and leaves the new cluster running, if %s", (_name, given, code) => {
  expect(decide(bootstrapped, { ...rivals(), ...given })).toMatchObject({
    state: "needs-person",
    ...(code && { code }),
  });
});

test.each([
  ["unknown", "identity-unknown"],
  ["no", "data-replaced"],
] as const)("alerts about a healthy cluster whose identity is %s", (answer, code) => {
  expect(last((state) => state, { doubts: [doubt(NB, answer, CLUSTER)] })).toMatchObject({
    state: "needs-person",
    code,
  });
});

test.each([
  ["both databases were replaced", [doubt(NB, "no"), doubt(SB, "no")], [NB, SB]],
  ["only Southbound is new", [doubt(SB, "no")], []],
  ["the bucket is unreadable", [doubt(NB, "unknown"), doubt(SB, "unknown")], []],
])("the clusters that it takes from the bucket if %s", (_name, doubts, expected) => {
  expect([...replacedOriginals(surveyOf(bootstrapped).observation, remembers(OTHER), doubts).keys()]).toEqual(expected);
});

const bornAt = (bornMs: number): Case => {
  const { rows, clusters } = rivals();
  const dated = { ...clusters?.nb, [CLUSTER]: { ...clusters!.nb![CLUSTER]!, bornMs } };
  return { rows, clusters: { nb: dated, sb: dated } };
};

test.each<[string, (state: State) => State, Case, object]>([
  ["starts a stopped server", (state) => state.with("dead", 3), {}, { state: "acting" }],
  ["ends the split brain of an old cluster", firstAlone, bornAt(-2 * DAY_MS), { action: "contain" }],
  ["does not choose between two new clusters", firstAlone, bornAt(-1), { code: "identity-confirmed" }],
  ["does not rebuild", twoWiped, { doubts: [] }, { code: "identity-confirmed" }],
])("while the bucket is unreadable, it %s", (_name, fault, given, expected) => {
  const decision = last(fault, {
    settings: { offsite },
    isNew: true,
    doubts: [doubt(NB, "unknown", CLUSTER)],
    ...given,
  });
  expect(decision, decision.text).toMatchObject(expected);
});
