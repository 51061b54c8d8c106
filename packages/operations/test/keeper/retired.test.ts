/** The replacement of a Kube-OVN master: what `doctor`, `recover`, `kick` and the keeper make of each stage. */
import { assess } from "@ovnha/cluster/core";
import { type KeeperLimits, noticesOf, type Site } from "@ovnha/cluster/internal/core";
import { comparedMasters, diagnose, type KubeOvnMasters, type RepairObstacles } from "@ovnha/cluster/internal";
import { addressOf, AT_MS, idOf, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { describe, expect, test } from "vitest";
import type { KeeperDecision } from "../../src/index.ts";
import type { KeeperEvidence } from "../../src/keeper/evidence.ts";
import { decideKeeper } from "../../src/keeper/policy.ts";
import type { PastAction } from "../../src/keeper/types.ts";
import { podMayNotReturn } from "../../src/plan/obstacles.ts";
import { countActionsToday } from "../../src/keeper/past-actions.ts";
import { planKick } from "../../src/planners/kick.ts";
import { decide } from "../../src/planners/recover/decide.ts";
import { changesOf } from "../../src/steps/decision.ts";
import { leaderless, surveyed, wipe, withFile } from "../recovery/sample.ts";
import { siteWith } from "../support/planned.ts";

const SITE = siteWith((member, database) => (database === "nb" ? { control: `/run/${member}-nb.ctl` } : {}));
const UNSAFE = { version: "v1.16.0", fixedIn: "v1.16.2", serversMin: 3 };
const MAY: KeeperLimits = { may: ["start", "rejoin", "remove-retired"] };

/** Each digit stands for the node at 10.0.0.N. A question mark follows a node that is not Ready. */
function mastersOf(labelled: string, nodeIps = "123", more: Partial<KubeOvnMasters> = {}): KubeOvnMasters {
  return {
    nodeIps: [...nodeIps].map((digit) => `10.0.0.${digit}`),
    labelled: [...labelled.matchAll(/(\d)(\?)?/g)].map(([, digit, mark]) => ({
      name: `node${digit}`,
      addresses: [`10.0.0.${digit}`, `fd00::${digit}`],
      isReady: mark === undefined,
    })),
    clients: [],
    ...more,
  };
}

function voters(size: number, ...down: number[]): SampleCluster {
  const cluster = new SampleCluster(size);
  for (const index of down) cluster.kill(index);
  return cluster;
}

/** Returns a cluster that also lists a dead server at this address, which is not a member of the site. */
function withDeadVoter(size: number, address: string): SampleCluster {
  const cluster = voters(size + 1, size + 1);
  cluster.members.pop();
  for (let index = 1; index <= size; index++) cluster.line(size + 1, () => ({ address }), index);
  return cluster;
}

function onKubernetes(site: Site, obstacles: RepairObstacles): Site {
  return {
    ...site,
    platform: { held: [], isFrozen: false, unlabelled: [], scaleUp: [], scaleUpController: [], ...obstacles },
  };
}

/** Returns the decision after three rounds in 10 s. The evidence time is the default of 300 s. */
function keeperDecision(
  cluster: SampleCluster,
  kubernetes: RepairObstacles,
  keeper = MAY,
  actions: PastAction[] = [],
): KeeperDecision {
  let evidence: KeeperEvidence | undefined;
  const decisions = [0, 5_000, 10_000].map((afterMs) => {
    const [site, { observation }] = surveyed(cluster.observation(AT_MS + afterMs), SITE);
    const next = decideKeeper({ ...site, keeper }, { observation, actions, kubernetes }, evidence);
    evidence = next.evidence;
    return next.decision;
  });
  return decisions.at(-1)!;
}

function examined(cluster: SampleCluster, kubernetes: RepairObstacles) {
  const observation = cluster.observation();
  const verdict = assess(observation);
  const notices = noticesOf({ observation, verdict, kubernetes, duration: String });
  return { ...diagnose(verdict, notices, false), notice: notices.find(({ code }) => code === "master-replacement") };
}

const WITHOUT_ADDRESS = [...mastersOf("124").labelled!, { name: "node3", addresses: [], isReady: false }];
const SAME_NAME = [...mastersOf("12").labelled!, { name: "node3", addresses: ["10.0.0.4"], isReady: true }];

test.each([
  ["a healthy site", undefined, voters(3), mastersOf("123")],
  ["a NotReady master", undefined, voters(3, 3), mastersOf("123?")],
  ["a new node with the old address", undefined, wipe(voters(3), 3), mastersOf("123")],
  ["unreadable nodes", undefined, voters(3, 3), mastersOf("", "123", { labelled: undefined })],
  ["a node without an address", undefined, voters(3, 3), mastersOf("", "123", { labelled: WITHOUT_ADDRESS })],
  ["a new labelled node", "unlabel", voters(3), mastersOf("1234")],
  ["a NotReady master with a successor", "repair", voters(3, 3), mastersOf("123?4")],
  ["an unlabelled master that runs", "drain", voters(3), mastersOf("124")],
  ["the same while another is down", "repair", voters(3, 2), mastersOf("124")],
  ["the same with a stale server ID", "repair", withDeadVoter(3, addressOf(2)), mastersOf("124")],
  ["the same with a dead voter outside NODE_IPS", "repair", withDeadVoter(3, addressOf(4)), mastersOf("124")],
  ["the same in a cluster of two", "grow", voters(2), mastersOf("145", "12")],
  ["the same for the only master", "grow", voters(1), mastersOf("456", "1")],
  ["two unlabelled masters, one running", "relabel", voters(3, 3), mastersOf("145")],
  ["no successor", "label", voters(3, 3), mastersOf("12")],
  ["no successor, and a shorter NODE_IPS", "label", voters(3, 3), mastersOf("12", "12")],
  ["a NotReady successor", "label", voters(3, 3), mastersOf("124?")],
  ["one successor for two", "label", voters(5, 4, 5), mastersOf("1236", "12345")],
  ["a retired master", "remove", voters(3, 3), mastersOf("124")],
  ["a new node with the old name", "remove", voters(3, 3), mastersOf("", "123", { labelled: SAME_NAME })],
  ["two retired of five", "remove", voters(5, 4, 5), mastersOf("12367", "12345")],
  ["NODE_IPS changed first", "remove", voters(4, 3), mastersOf("124", "124", { isRollingOut: true })],
  ["the cluster grew first", "remove", voters(4, 3), mastersOf("124", "1234")],
  ["two retired of three", "restore-quorum", leaderless(voters(3, 2, 3), 1), mastersOf("145")],
  ["a removed voter", "upgrade", voters(2), mastersOf("124")],
  ["the same with a stale server ID left", "repair", withDeadVoter(2, addressOf(2)), mastersOf("124")],
  ["a removed master that registers again", "repair", voters(2), mastersOf("1234")],
  ["the rollout", "await-rollout", voters(2), mastersOf("124", "124", { isRollingOut: true })],
])("%s: the stage is %s", (_name, stage, cluster, masters) => {
  const { verdict, notice } = examined(cluster, { masters });
  expect(comparedMasters({ verdict, kubernetes: { masters } })?.stage).toBe(stage);
  expect(notice?.command[1] === "kick").toBe(stage === "remove");
  expect(keeperDecision(cluster, { masters }).state === "acting").toBe(stage === "remove");
});

test("a host in keeper.retired is removed without the right remove-retired", () => {
  const cluster = withDeadVoter(3, addressOf(4));
  const servers = Object.fromEntries([1, 2, 3, 4].map((index) => [idOf(index), addressOf(index)]));
  for (const index of [1, 2, 3]) withFile(cluster, index, { servers });
  const keeper: KeeperLimits = { may: ["remove-ids"], retired: ["10.0.0.4"], evidenceSeconds: 5 };
  for (const kubernetes of [{}, { masters: mastersOf("123") }])
    expect(keeperDecision(cluster, kubernetes, keeper)).toMatchObject({ state: "acting", action: "remove-ids" });
});

test("a long wait for the upgrade does not shorten the evidence time of a fault during the rollout", () => {
  let evidence: KeeperEvidence | undefined;
  const stateAt = (seconds: number, cluster: SampleCluster, masters: KubeOvnMasters): string => {
    const [site, { observation }] = surveyed(cluster.observation(AT_MS + 1_000 * seconds), SITE);
    const facts = { observation, actions: [], kubernetes: { masters } };
    const next = decideKeeper({ ...site, keeper: { ...MAY, evidenceSeconds: 60 } }, facts, evidence);
    evidence = next.evidence;
    return next.decision.state;
  };
  const rollout = mastersOf("124", "124", { isRollingOut: true });
  const before = [0, 30, 60].map((seconds) => stateAt(seconds, voters(2), mastersOf("124")));
  const during = [90, 120, 150].map((seconds) => stateAt(seconds, leaderless(wipe(voters(2), 2), 1), rollout));
  for (const states of [before, during]) expect(states).toEqual(["waiting", "waiting", "needs-person"]);
});

describe("a retired master with a successor", () => {
  const masters = mastersOf("124");

  test("the keeper only removes its voter, and only if that is allowed", () => {
    const decision = keeperDecision(voters(3, 3), { masters });
    const effects = "plan" in decision ? decision.plan.steps.flatMap((step) => step.effects ?? []) : [];
    expect(effects).toMatchObject([{ type: "kick", serverId: idOf(3) }]);
    for (const cluster of [voters(3, 3), wipe(voters(3), 3)])
      expect(keeperDecision(cluster, { masters }, { may: ["start", "rejoin"], evidenceSeconds: 5 })).toMatchObject({
        state: "proposing",
        right: "remove-retired",
      });
  });

  test.each([{ masters, leaderChecker: UNSAFE }, { masters: { ...masters, unknownImage: "kube-ovn:latest" } }])(
    "an unsafe or unknown version prevents the removal (%#)",
    (kubernetes) => {
      expect(keeperDecision(voters(3, 3), kubernetes)).toMatchObject({ state: "waiting", code: "leader-checker-safe" });
    },
  );

  test("the daily limit neither counts nor prevents removals", () => {
    const done = (key: string): PastAction => ({ key, outcome: "done", ageMs: 60_000 });
    const actions = ["start node1", "remove-retired 10.0.0.7", "remove-retired 10.0.0.3"].map(done);
    expect(countActionsToday(actions)).toBe(1);
    expect(keeperDecision(voters(3, 3), { masters }, { ...MAY, actionsPerDay: 1 }, actions).state).toBe("acting");
  });

  test("doctor gives no other advice, and no kick on an unsafe version", () => {
    const remedies = examined(voters(3, 3), { masters }).verdict.databases.flatMap(({ findings }) =>
      findings.map(({ remedy }) => remedy.kind),
    );
    expect(new Set(remedies)).toEqual(new Set(["none"]));
    expect(examined(voters(3, 3), { masters, leaderChecker: UNSAFE }).notice?.command).not.toContain("kick");
  });

  test.each([
    ["124", 0],
    ["12", 1],
  ])("with the labelled nodes %s, recover starts %d servers", (labelled, count) => {
    const [site, facts] = surveyed(voters(3, 3).observation(), SITE);
    const [decision] = decide(onKubernetes(site, { masters: mastersOf(labelled) }), facts.observation, facts);
    expect(changesOf(decision!).startLater).toHaveLength(count);
  });

  test("without a quorum, recover rebuilds without it only after a confirmation", () => {
    const [site, facts] = surveyed(leaderless(wipe(voters(3, 3), 2), 1).observation(), SITE);
    const decided = (stopped: string[]) =>
      decide(onKubernetes(site, { masters }), facts.observation, { ...facts, stopped })[0];
    expect(decided([])?.outcome.kind).toBe("needs-operator");
    expect(decided(["node3"])?.outcome).toMatchObject({ kind: "rebuild", away: ["node3"] });
  });

  test("a restart is refused while the labels differ from NODE_IPS", () => {
    expect(podMayNotReturn(mastersOf("123"))).toBeUndefined();
    expect(podMayNotReturn(mastersOf("1234"))?.text).toContain("node4 has the master label");
    expect(podMayNotReturn(mastersOf("12"))?.text).toContain("10.0.0.3 lacks the master label");
  });

  test("kick has nothing to do for a member's address that is no longer a voter", () => {
    const [site] = surveyed(voters(3).observation(), SITE);
    const [, { observation }] = surveyed(voters(2).observation(), SITE);
    expect(planKick(site, observation, "10.0.0.3", { database: "OVN_Southbound" }).isDone).toBe(true);
  });

  test("kick finds it by its IP address", () => {
    const [site, { observation }] = surveyed(voters(3, 3).observation(), SITE);
    const plan = (target: string) => planKick(site, observation, target, { database: "OVN_Southbound" });
    expect(plan("10.0.0.3").target?.short).toBe("3333");
    expect(plan("10.0.0.30").blockers).toMatchObject([{ code: "NOT_FOUND" }]);
    expect(plan("10.0.0.2").blockers.map(({ code }) => code)).toContain("NOT_SILENT");
    expect(plan("node9").blockers).toMatchObject([{ code: "NOT_FOUND" }]);
  });
});
