/** Plans on a Kube-OVN site whose leader checker deletes files, or whose API server rejects pods. */
import type { Site } from "@ovnha/cluster/internal/core";
import type { RepairObstacles } from "@ovnha/cluster/internal";
import { describe, expect, test } from "vitest";
import {
  type Plan,
  planKick,
  planLeave,
  planRecovery,
  planReplace,
  planRestore,
  rehearsePlan,
  renderRunbook,
  runbook,
} from "../../src/index.ts";
import { CLUSTER, hostsOf, idOf, NB, observed, outcomeOf, SB, State, siteOf } from "../rehearse/states.ts";
import { spares } from "./surveys.ts";

const siteWith = (obstacles: RepairObstacles): Site => ({
  ...siteOf(3, true),
  platform: { held: [], isFrozen: false, unlabelled: [], scaleUp: [], scaleUpController: [], ...obstacles },
});
const fixed = siteWith({});
const affected = siteWith({ leaderChecker: { version: "v1.15.10", fixedIn: "v1.15.11", serversMin: 3 } });
const rejecting = siteWith({ podRejection: "exceeded quota: few-pods" });

function surveyOf(change: (state: State) => State = (state) => state) {
  const observation = observed(change(new State(3, NB)), change(new State(3, SB)));
  return { observation, hosts: hostsOf(fixed, observation) };
}
type Facts = ReturnType<typeof surveyOf>;

const restore = (site: Site, { hosts }: Facts, rebuildSouthbound = false): Plan =>
  planRestore(site, { ...hosts, sources: spares({}).slice(0, rebuildSouthbound ? 1 : 2) }, { rebuildSouthbound });
const replace = (site: Site, { observation, hosts }: Facts): Plan => planReplace(site, observation, hosts, "m3");
const effectsOf = ({ steps }: Plan): string[] => steps.flatMap(({ effects = [] }) => effects.map(({ type }) => type));

async function blockersOf(plan: Plan, site: Site, { observation }: Facts): Promise<string[]> {
  return (await rehearsePlan(plan, site, observation, { variationsMax: 1 })).blockers.map(({ code }) => code);
}

const wiped = (state: State): State => state.with("wiped", 3);
const rejoined = (state: State): State => state.with("rejoined", 3);
const oneAway = (state: State): State => state.with("power cut", 1).with("unreachable", 1).with("wiped", 2);

describe("a leader checker that deletes files", () => {
  test.each<[string, ((state: State) => State) | undefined, (facts: Facts) => Plan]>([
    ["replace", undefined, (facts) => replace(fixed, facts)],
    ["leave", undefined, ({ observation }) => planLeave(fixed, observation, "m3", { database: NB })],
    [
      "kick",
      (state) => state.with("dead", 3),
      ({ observation }) => planKick(fixed, observation, "m3", { database: NB }),
    ],
    ["a renewal", wiped, (facts) => planRecovery(fixed, facts)],
    ["a rebuild with two members", oneAway, (facts) => planRecovery(fixed, facts, { stopped: ["m1"] })],
    ["a restore that starts with one member", undefined, (facts) => restore(fixed, facts, true)],
  ])("blocks %s", async (_, change, planOf) => {
    const facts = surveyOf(change);
    expect(await blockersOf(planOf(facts), affected, facts)).toEqual(["LEADER_CHECKER"]);
    expect(await blockersOf(planOf(facts), fixed, facts)).not.toContain("LEADER_CHECKER");
  });

  test.each<[string, (state: State) => State, string]>([
    ["removing a stale fourth ID", rejoined, "kick"],
    ["a rebuild with all members", (state) => state.with("wiped", 1, 2), "create"],
  ])("allows %s", async (_, change, effect) => {
    const facts = surveyOf(change);
    const plan = planRecovery(affected, facts);
    expect(effectsOf(plan)).toContain(effect);
    expect(await blockersOf(plan, affected, facts)).toEqual([]);
  });

  test("recover rebuilds a stopped cluster of two instead of starting it", () => {
    const facts = surveyOf((state) => state.cluster(CLUSTER, [1, 2], 5_000_000_010).with("power cut", 1));
    expect(planRecovery(affected, facts).rebuilt).toEqual([NB, SB]);
    expect(planRecovery(fixed, facts).rebuilt).toEqual([]);
  });

  test("recover does not start a pod for Southbound if it would also start another Northbound", () => {
    const facts = surveyOf((state) => (state.database === NB ? state.with("bootstrap", 3) : state).with("dead", 3));
    const plan = planRecovery(affected, { ...facts, rows: { nb: { [CLUSTER]: 500, [idOf(203)]: 0 } } });
    expect(plan.questions.map(({ code }) => code)).toContain("LEADER_CHECKER");
    expect(plan.steps.flatMap(({ effects = [] }) => effects).filter(({ member }) => member === "m3")).toEqual([]);
  });

  test("allows an ordinary restore", async () => {
    const facts = surveyOf();
    const plan = restore(affected, facts);
    expect(effectsOf(plan)).toContain("create");
    expect(await blockersOf(plan, affected, facts)).not.toContain("LEADER_CHECKER");
  });

  test("recover restores the quorum, and postpones a renewal until the upgrade", async () => {
    const facts = surveyOf((state) => wiped(state.with("power cut", 1)));
    const plan = planRecovery(affected, facts);
    expect(plan.actions).toEqual(["[nb, sb] start m1, m2"]);
    expect(plan.questions).toMatchObject([{ code: "LEADER_CHECKER" }]);
    expect(await outcomeOf(plan, affected, facts.observation)).toBe("passed");
  });

  test.each([
    ["a removal", wiped, [], "cluster/kick"],
    ["a small rebuild", oneAway, ["m1"], "one of 2"],
  ])("the runbook names the upgrade instead of %s", (_, change, stopped, unsafe) => {
    const textOf = (site: Site): string => renderRunbook(runbook(site, surveyOf(change), { stopped }));
    expect(textOf(fixed)).toContain(unsafe);
    expect(textOf(affected)).not.toContain(unsafe);
    expect(textOf(affected)).toContain("v1.15.11");
  });
});

describe("m3 was removed while it was down, and m2 has lost its Northbound file", () => {
  const facts = surveyOf((state) => {
    state.cluster(CLUSTER, [1, 2], 5_000_000_010).with("power cut", 1);
    return state.database === NB ? state.with("wiped", 2) : state;
  });

  test.each([
    ["before the upgrade, both databases are rebuilt", affected, [NB, SB]],
    ["after the upgrade too, so that m3 never starts with its old Northbound", fixed, [NB, SB]],
    ["the simulation does not count m3 as a member that an undo loses", siteOf(3, true), [NB]],
  ])("%s", async (_, site, rebuilt) => {
    const plan = planRecovery(site, facts);
    expect(plan).toMatchObject({ rebuilt, questions: [] });
    expect(await outcomeOf(plan, site, facts.observation, { variationsMax: 30 })).toBe("passed");
  });
});

describe("rejected pods", () => {
  const only = [
    { code: "PODS_REJECTED", text: expect.stringContaining("exceeded quota: few-pods"), remedy: expect.any(String) },
  ];

  test("are the only blocker of recover, restore and replace", () => {
    const facts = surveyOf((state) => state.with("bootstrap", 3));
    expect(planRecovery(fixed, facts).choice?.answers).toHaveLength(2);
    for (const plan of [planRecovery(rejecting, facts), restore(rejecting, facts), replace(rejecting, facts)]) {
      expect(plan.blockers).toEqual(only);
      expect(plan.steps).toEqual([]);
    }
  });

  test("stop a plan that was made earlier", async () => {
    const facts = surveyOf(wiped);
    expect(await blockersOf(planRecovery(fixed, facts), rejecting, facts)).toEqual(["PODS_REJECTED"]);
  });

  test("do not matter to a healthy site, or to the removal of a stale ID", async () => {
    expect(planRecovery(rejecting, surveyOf()).isDone).toBe(true);
    const facts = surveyOf(rejoined);
    expect(await blockersOf(planRecovery(rejecting, facts), rejecting, facts)).toEqual([]);
  });
});
