/** A refusal names the step that removes it. */
import { assess, type Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { siteOfRemotes } from "@ovnha/cluster";
import { describe, expect, test } from "vitest";
import { advised } from "@ovnha/cluster/internal";
import { planKick, planRecovery, runbook } from "../../src/index.ts";
import { withSiteFileHints } from "../../src/plan/site-file-advice.ts";
import { withManualRepairs } from "../../src/planners/recover/other-databases.ts";
import type { MemberFacts } from "../../src/survey/facts.ts";
import { CLUSTER, NB, OTHER, observed, State } from "../rehearse/states.ts";
import { harmOf, plan, remembers, rivals, site, surveyOf } from "./surveys.ts";

const healthy = surveyOf((state) => state);

test("the only voter has an address that its host lacks: stop it, and the cluster is rebuilt", async () => {
  const addresses = { nb: "tcp:10.1.0.1:6643", sb: "tcp:10.1.0.1:6644" };
  const moved = { ...site, members: site.members.map((one) => (one.name === "m1" ? { ...one, addresses } : one)) };
  const member = (facts: MemberFacts): MemberFacts =>
    facts.reachable && facts.name === "m1" ? { ...facts, ipAddresses: ["10.1.0.1"] } : facts;
  const alone = (state: State): State => state.cluster(CLUSTER, [1]).with("wiped", 2, 3);
  const { steps, blockers } = planRecovery(moved, surveyOf(alone, { member }));
  expect(steps).toEqual([]);
  expect(blockers[0]).toMatchObject({ code: "ADDRESS", remedy: expect.stringMatching(/^stop .* on m1/) });
  const stopped = surveyOf((state) => alone(state).with("dead", 1), { member });
  const next = planRecovery(moved, stopped);
  expect(next.rebuilt).toHaveLength(2);
  expect(await harmOf(next, stopped)).toMatch(/^none/);
});

describe("a dead host", () => {
  test("can be kicked only while there is a leader", () => {
    const remedyFor = (...dead: number[]) =>
      plan(surveyOf((state) => state.with("unreachable", ...dead))).blockers[0]?.remedy;
    expect(remedyFor(3)).toMatch(/ovnha kick all m3.*ovnha join/);
    expect(remedyFor(2, 3)).not.toContain("kick");
  });

  test("needs no kick after a rebuild without it", () => {
    const survey = surveyOf((state) => state.cluster(CLUSTER, [1, 2]).with("unreachable", 3));
    expect(plan(survey).blockers[0]?.remedy).toMatch(/gone, replace .*ovnha join/);
    expect(planKick(site, survey.observation, "m3", { database: NB }).isDone).toBe(true);
    expect(planKick(site, survey.observation, "m4", { database: NB }).blockers).toMatchObject([{ code: "NOT_FOUND" }]);
  });
});

describe("an interconnection database", () => {
  const IC = "OVN_IC_Northbound";
  const beside = (observation: Observation) => ({
    ...healthy,
    otherDatabases: { observation, verdict: assess(observation) },
  });

  test("that is healthy is not mentioned", () => {
    expect(runbook(site, beside(observed(new State(3, IC)))).title).toBe("No problems found");
  });

  test.each([
    ["bootstrap", [1], /Compare .*cluster\/kick \S+ a001.*`mv .*join-cluster \S+ \S+ tcp:10.0.0.1:6644/],
    ["wiped", [3], /cluster\/kick \S+ a003.*run `ovsdb-tool join-cluster \S+ \S+ tcp:10.0.0.3:6644/],
    ["dead", [3], /^Start or restart .* on m3/],
    ["wiped", [2, 3], /has no data.*Do not start m2 .*rebuild the cluster/],
  ] as const)("gets manual steps: %s %j", (fault, members, steps) => {
    const survey = beside(observed(new State(3, IC).with(fault, ...members)));
    const { observation, verdict } = survey.otherDatabases;
    expect(plan(survey).blockers).toMatchObject([
      { text: expect.stringContaining(IC), remedy: expect.stringMatching(steps) },
    ]);
    expect(runbook(site, survey)).toMatchObject({ title: expect.stringContaining(IC), health: verdict.health });
    const remedies = withManualRepairs(site, observation, verdict).databases[0]?.findings.map(
      ({ remedy }) => remedy.text,
    );
    expect(remedies).toContainEqual(expect.stringMatching(steps));
    expect(remedies?.join()).not.toContain("ovnha recover");
  });

  test("does not block the repair of the other databases", () => {
    const { otherDatabases } = beside(observed(new State(3, IC).with("bootstrap", 1)));
    const planned = plan(surveyOf((state) => state.with("dead", 3), { otherDatabases }));
    expect(planned).toMatchObject({
      actions: ["[nb, sb] start m3"],
      blockers: [],
      questions: [{ code: "NOT_HEALTHY" }],
    });
  });
});

test("a refilled cluster whose original has no backup here can be kept, or replaced with a backup from elsewhere", () => {
  const facts = { ...rivals(978), history: remembers(CLUSTER) };
  const { blockers, choice } = plan(surveyOf((state) => state.cluster(OTHER, [1, 2, 3]), facts));
  expect(choice).toBeUndefined();
  expect(blockers[0]?.remedy).toMatch(/refill.*ovnha accept.*ovnha restore BACKUP/);
});

test("a working cluster that could not be compared with the bucket has a warning", () => {
  const unread = [{ database: "nb", at: "here", path: "s3://ovn", plan: "", reason: "denied" }] as const;
  expect(plan({ ...healthy, unread })).toMatchObject({ isDone: true, warnings: [{ code: "SOURCE_UNVERIFIED" }] });
});

describe("without a site file", () => {
  test("client addresses lead to `ovnha init`", () => {
    const given = siteOfRemotes("tcp:m1:6641,tcp:m2:6641,tcp:m3:6641", "tcp:m1:6642,tcp:m2:6642,tcp:m3:6642");
    const { blockers } = planRecovery(
      given,
      surveyOf((state) => state.with("unreachable", 2, 3)),
    );
    expect(blockers).toMatchObject([{ code: "NO_COMMANDS", remedy: expect.stringContaining("ovnha init") }]);
  });

  test("a setting comes with the command that creates the file", () => {
    const detected: Site = { ...site, members: site.members.map((member) => ({ ...member, isPodOnly: true })) };
    const findings = [
      { code: "NO_FILE", text: "any", ...advised({ text: "set backups", needs: "site-file" }) },
    ] as const;
    expect(withSiteFileHints(site, findings)).toEqual(findings);
    expect(withSiteFileHints(detected, findings)[0]?.advice?.at(-1)?.command?.name).toBe("init");
  });
});
