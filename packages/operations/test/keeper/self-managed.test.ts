/** A Kube-OVN that manages its own membership is only observed. */
import { assess } from "@ovnha/cluster/core";
import { noticesOf, type Site } from "@ovnha/cluster/internal/core";
import { describe, expect, test } from "vitest";
import {
  type KeeperDecision,
  planKick,
  planRecovery,
  planReplace,
  planRestore,
  rehearsePlan,
} from "../../src/index.ts";
import type { KeeperEvidence } from "../../src/keeper/evidence.ts";
import { decideKeeper } from "../../src/keeper/policy.ts";
import { ACTIONS } from "../../src/keeper/actions.ts";
import { notSelfManaged } from "../../src/keeper/preconditions/self-managed.ts";
import { spares, surveyOf } from "../recovery/surveys.ts";
import { NB, type State, siteOf } from "../rehearse/states.ts";

const keeper = { may: ["start", "rejoin", "contain", "rebuild", "restore"], evidenceSeconds: 0 } as const;
const plain: Site = { ...siteOf(3), keeper };
const platform = { held: [], isFrozen: false, unlabelled: [], scaleUp: [], scaleUpController: [] };
const site: Site = { ...plain, platform: { ...platform, isSelfManaged: true } };

function decisionOf(of: Site, change: (state: State) => State, hasNotice = false): KeeperDecision {
  const survey = surveyOf(change);
  const { observation } = survey;
  const kubernetes = { isSelfManaged: hasNotice };
  const notices = noticesOf({ observation, verdict: assess(observation), kubernetes, duration: String });
  const round = (evidence?: KeeperEvidence) => decideKeeper(of, { ...survey, notices, actions: [] }, evidence);
  return round(round(round().evidence).evidence).decision;
}

test("every action of the keeper has the precondition", () => {
  for (const { preconditions } of Object.values(ACTIONS)) expect(preconditions[0]).toBe(notSelfManaged);
});

test("the keeper is idle on a healthy site", () => {
  expect(decisionOf(site, (state) => state, true).state).toBe("idle");
});

describe.each<[string, (state: State) => State]>([
  ["a stopped member", (state) => state.with("dead", 3)],
  ["a wiped member", (state) => state.with("wiped", 3)],
  ["a stale server ID", (state) => state.with("rejoined", 3)],
  ["a lost quorum", (state) => state.with("wiped", 2, 3)],
])("%s", (_what, change) => {
  test("makes the keeper alert with the reason", () => {
    expect(decisionOf(plain, change).code).not.toBe("not-self-managed");
    const alert = { state: "needs-person", code: "not-self-managed", text: expect.stringContaining("DYNAMIC_PEERS") };
    expect(decisionOf(site, change)).toMatchObject(alert);
    expect(decisionOf(plain, change, true)).toMatchObject(alert);
  });

  test("is not repaired by recover", () => {
    const { steps, questions, blockers } = planRecovery(site, surveyOf(change));
    expect(steps.filter(({ acts }) => acts)).toEqual([]);
    expect(new Set([...questions, ...blockers].map(({ code }) => code))).toEqual(new Set(["SELF_MANAGED"]));
  });
});

test("restore, replace and kick are refused", async () => {
  const { observation, hosts } = surveyOf((state) => state.with("dead", 3));
  const plans = [
    planRestore(site, { ...hosts, sources: spares({}) }),
    planReplace(site, observation, hosts, "m3"),
    await rehearsePlan(planKick(site, observation, "m3", { database: NB }), site, observation),
  ];
  for (const { blockers } of plans) expect(blockers).toMatchObject([{ code: "SELF_MANAGED" }]);
});
