/** Without an original on any member, the keeper keeps wiped members down only while its restore can follow. */
import { describe, expect, test } from "vitest";
import { rehearseInSurvey } from "../../src/index.ts";
import { DAY_MS, record, rivals, site, spares, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER, type State } from "../rehearse/states.ts";
import { type Case, decisions, did, founding, LAST, seen, twoWiped } from "./rounds.ts";

type Fault = (state: State) => State;

const allWiped: Fault = (state) => state.with("wiped", 1, 2, 3);
const bootstrapped: Fault = (state) => state.cluster(OTHER, [1, 2, 3]);
const contained: Fault = (state) => bootstrapped(state).with("dead", 1, 2, 3);
const backups = (takenMs = -60_000) =>
  spares({ kind: "standalone file", isContinuous: true, index: LAST, term: undefined, takenMs });
const READY: Case = {
  may: ["contain", "rebuild", "restore"],
  backups: backups(),
  observed: { [CLUSTER]: { applied: {}, memberServers: [], unknownServers: [], addresses: [] } },
};
const ago = (ageMs: number, ...action: Parameters<typeof did>) => ({ ...did(...action), ageMs });
const CONTAINED = ago(50, "contain m1, m2, m3");

/** The actions that the keeper begins in five rounds, or else the code of its last decision. */
function outcome(fault: Fault, given: Case = {}) {
  const all = decisions(fault, { ...READY, ...given });
  const actions = all.flatMap((decision) => (decision.state === "acting" ? decision.action : []));
  return actions[0] ?? all.at(-1)!.code;
}

function onKubernetes(platform: object = {}): Case {
  const members = site.members.map((member) => {
    const nb = { ...member.databases.nb, keepAway: [["hold", member.name] as const] };
    return { ...member, databases: { ...member.databases, nb } };
  });
  const state = { held: [], isFrozen: false, unlabelled: [], scaleUp: [], scaleUpController: [], workloadUid: "a" };
  return { settings: { members, platform: { ...state, ...platform } }, workloadUid: "a" };
}

const OBSTACLES: [string, Case][] = [
  ["it may not restore", { may: ["contain"] }],
  ["the backup is too old", { backups: backups(-DAY_MS) }],
  ["the backup lacks a commit", { history: seen(LAST + 1) }],
  ["a restore has failed today", { actions: [ago(99, "rebuild", "failed")] }],
  ["its restore keeps being refused", { actions: [97, 98, 99].map((ms) => ago(ms, "rebuild", "refused")) }],
  ["the simulation has refused the restore", { isRebuildUnsafe: true }],
  ["the daily limit is reached", { limits: { actionsPerDay: 1 }, actions: [ago(99, "rebuild")] }],
];

describe("contain", () => {
  test("stops a new cluster if the restore can follow, also after an earlier restore", () => {
    expect(outcome(bootstrapped, rivals())).toBe("contain");
    expect(outcome(bootstrapped, { ...rivals(), actions: [did("rebuild")] })).toBe("contain");
  });

  test.each(OBSTACLES)("leaves it running if %s", (_about, given) => {
    expect(["contain", "release"]).not.toContain(outcome(bootstrapped, { ...rivals(), ...given }));
  });

  test("does not use up the last action of the day, which the restore needs", () => {
    expect(outcome(bootstrapped, { ...rivals(), limits: { actionsPerDay: 1 } })).toBe("restore");
  });

  test.each<[string, Fault]>([
    ["a member has the original", founding],
    ["a silent member may have it", (state) => founding(state).with("unreachable", 3)],
    ["only Southbound has survived", (state) => (state.database === NB ? bootstrapped(state) : state)],
  ])("needs no restore if %s", (_about, fault) => {
    expect(outcome(fault, { ...rivals(), may: ["contain"] })).toBe("contain");
  });
});

describe("hold", () => {
  test.each<[string, Fault, string[]]>([
    ["restore", allWiped, ["m1", "m2", "m3"]],
    ["rebuild", twoWiped, ["m1", "m2"]],
  ])("keeps the wiped members down from the first round before a %s", (_action, fault, names) => {
    const [first] = decisions(fault, { ...READY, ...onKubernetes() });
    const commands = names.map((name) => ({ command: ["hold", name] }));
    expect(first).toMatchObject({ state: "acting", action: "hold", plan: { steps: [{ do: commands }] } });
  });

  test.each<[string, object]>([
    ["they are held", { held: ["m1", "m2", "m3"] }],
    ["the disk guard blocks them", { hasDiskGuard: true }],
  ])("is not needed if %s", (_about, platform) => {
    expect(outcome(allWiped, onKubernetes(platform))).toBe("restore");
  });

  test.each(OBSTACLES)("does not happen if %s", (_about, given) => {
    expect(outcome(allWiped, { ...onKubernetes(), ...given })).not.toBe("hold");
  });
});

describe("release", () => {
  test.each<[string, Case]>([...OBSTACLES, ["the controller had refilled the cluster", rivals(600)]])(
    "starts the stopped cluster again if %s",
    (_about, given) => {
      const actions = [...(given.actions ?? []), CONTAINED];
      const last = decisions(contained, { ...READY, ...rivals(), ...given, actions }).at(-1);
      expect(last).toMatchObject({ state: "acting", action: "release" });
    },
  );

  test("lets held members start, although the ledger was wiped", () => {
    expect(outcome(allWiped, { ...onKubernetes({ held: ["m1"] }), backups: backups(-DAY_MS) })).toBe("release");
  });

  test("withdraws the containment's consent, so that the refilled cluster is not discarded later", () => {
    const containment = record("done", { kind: "keeper", successions: [], accidental: [OTHER] });
    const stopped = { ...rivals(600), hosts: { records: [containment] }, actions: [CONTAINED] };
    expect(outcome(contained, stopped)).toBe("restore");
    const release = decisions(contained, { ...READY, ...stopped, may: ["contain"] }).at(-1)!;
    if (!("plan" in release)) expect.fail(release.text);
    const { supersedes = [] } = release.plan;
    const records = [containment, record("done", { plan: "0000ffff", kind: "keeper", successions: [], supersedes })];
    expect(outcome(contained, { ...rivals(600), hosts: { records } })).toBe("no-open-question");
  });

  test("passes the simulation", async () => {
    const decision = decisions(contained, { ...READY, ...rivals(600), actions: [CONTAINED] }).at(-1)!;
    if (!("plan" in decision)) expect.fail(decision.text);
    const survey = surveyOf(contained, { history: seen(), backups: backups(), ...rivals(600) });
    const simulated = await rehearseInSurvey(decision.plan, site, survey, { budgetMs: Infinity, variationsMax: 12 });
    expect(simulated.blockers).toEqual([]);
  });

  test.each<[string, Fault, Case]>([
    ["a member has the original", (state) => founding(state).with("dead", 1, 2), {}],
    ["a silent member may have it", (state) => contained(state).with("unreachable", 3), {}],
    ["Southbound has survived", (state) => (state.database === NB ? contained(state) : state), {}],
    ["an operator has stopped the cluster", contained, { actions: [] }],
    ["an operator has started it, and stopped it again", contained, { endedStops: [CONTAINED.id] }],
    ["the containment was refused", contained, { actions: [{ ...CONTAINED, outcome: "refused" }] }],
    ["an operator has stopped it after a release", contained, { actions: [CONTAINED, ago(9, "release")] }],
    ["an operator has stopped it after a restore", contained, { actions: [CONTAINED, ago(9, "rebuild")] }],
  ])("does not happen if %s", (_about, fault, given) => {
    expect(outcome(fault, { ...rivals(600), actions: [CONTAINED], ...given })).not.toBe("release");
  });
});

test.each<[string, Fault, Case]>([
  ["has not started yet", allWiped, {}],
  ["is still empty", bootstrapped, rivals()],
  ["was refilled", bootstrapped, rivals(600)],
  ["has missed one old disk", founding, rivals()],
])("the keeper only alerts if a reinstallation %s", (_about, fault, given) => {
  const all = decisions(fault, { ...READY, ...onKubernetes({ workloadUid: "b" }), ...given });
  expect(all.map(({ state }) => state)).not.toContain("acting");
  expect(all.at(-1)).toMatchObject({ state: "needs-person", code: "same-installation", nextCommand: "doctor" });
});
