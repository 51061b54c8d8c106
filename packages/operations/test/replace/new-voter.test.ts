/** What keeps a replacement, a recovery and the keeper from adding a voter. */
import { expect, test } from "vitest";
import { decideKeeper } from "../../src/keeper/policy.ts";
import { planRecovery, planReplace } from "../../src/index.ts";
import { CLUSTER, hostsOf, observed, State, siteOf } from "../rehearse/states.ts";

/** `releases`: what is installed on each host. */
function surveyed(state: State, releases: readonly string[] = []) {
  const site = siteOf(state.members.length);
  const observation = observed(state);
  const found = hostsOf(site, observation);
  const members = found.members.map((member, index) =>
    member.reachable && member.databases.nb
      ? { ...member, databases: { nb: { ...member.databases.nb, ovsVersion: releases[index] } } }
      : member,
  );
  return { site, survey: { observation, hosts: { ...found, members } } };
}

function outcomes(state: State, name: string, releases?: readonly string[]) {
  const { site, survey } = surveyed(state, releases);
  const recovery = planRecovery(site, survey);
  return {
    replace: planReplace(site, survey.observation, survey.hosts, name).blockers.map(({ code }) => code),
    recover: recovery.questions.map(({ code }) => code),
    isAdded: recovery.steps.some(({ id }) => id === `join.${name}`),
    keeper: decideKeeper(site, { ...survey, actions: [] }).decision.text,
  };
}

test.each([
  ["3.5.0 3.5.0 3.1.0", true],
  ["3.1.2 3.2.0 3.0.4", true],
  ["3.1.1 3.1.1 3.2.0", true],
  ["2.15.0 2.15.0 2.13.8", true],
  ["3.5.0 3.5.0 3.1.2", false],
  ["3.5.0 3.5.0 2.17.7", false],
  ["3.1.2 3.0.5 3.5.0", false],
  ["3.5.0 3.1.0 3.1.0", false],
  ["3.1.0 3.1.0 2.17.0", false],
])("a wiped m3 with the releases %s is refused: %s", (text, isRefused) => {
  const releases = text.split(" ");
  const state = new State().with("wiped", 3);
  for (const [index, version] of releases.entries()) state.set(index + 1, { version });
  const codes = isRefused ? ["VERSION"] : [];
  const { keeper, ...plans } = outcomes(state, "m3", releases);
  expect(plans).toEqual({ replace: codes, recover: codes, isAdded: !isRefused });
  expect(keeper.includes("Open vSwitch"), keeper).toBe(isRefused);
});

/** The start of `name` on these installed releases, while the servers that run have `running`. */
function start(state: State, name: string, running: string, releases: string) {
  for (const index of state.members.keys()) state.set(index + 1, { version: running });
  const { site, survey } = surveyed(state, releases.split(" "));
  const { questions, actions } = planRecovery(site, survey);
  const isStarted = actions.some((text) => text.includes(`start ${name}`));
  return { isStarted, questions, keeper: decideKeeper(site, { ...survey, actions: [] }).decision.text };
}

test.each([
  ["3.1.0", "3.1.0 3.1.0 3.5.0", false],
  ["3.1.0", "3.5.0 3.5.0 3.5.0", false],
  ["3.1.2", "3.1.2 3.1.2 3.5.0", true],
  ["3.1.0", "3.1.0 3.1.0 3.1.5", true],
  ["3.5.0", "3.5.0 3.5.0 3.1.0", true],
])("beside servers of %s, with %s installed, a stopped m3 is started: %s", (running, releases, isStarted) => {
  const found = start(new State().set(3, { process: "stopped" }), "m3", running, releases);
  const refusal = { code: "VERSION", remedy: expect.stringContaining("--db-cluster-schema-upgrade=no") };
  expect(found).toMatchObject({ isStarted, questions: isStarted ? [] : [refusal] });
  expect(found.keeper.includes("Open vSwitch"), found.keeper).toBe(!isStarted);
});

test("a newer release does not keep a cluster without a quorum from being started", () => {
  const state = new State().set(2, { process: "stopped" }).set(3, { process: "stopped" });
  expect(start(state, "m2", "3.1.0", "3.1.0 3.5.0 3.5.0")).toMatchObject({ isStarted: true, questions: [] });
});

test("a member that has crashed on its old release does not excuse the next one", () => {
  const state = new State(5, undefined, "3.5.0").with("dead", 4).with("wiped", 5);
  expect(outcomes(state, "m5", ["3.5.0", "3.5.0", "3.5.0", "3.1.0", "3.1.0"]).replace).toEqual(["VERSION"]);
});

test.each([
  [3, false],
  [4, true],
  [5, false],
])("beside a dead voter, %i voters get one more: %s", (size, isAdded) => {
  const voters = Array.from({ length: size }, (_, index) => index + 1);
  const state = new State(size + 1)
    .cluster(CLUSTER, voters)
    .with("unreachable", size)
    .with("wiped", size + 1);
  const found = outcomes(state, `m${size + 1}`);
  expect(found.isAdded).toBe(isAdded);
  expect([found.replace, found.recover].map((codes) => codes.includes("QUORUM_AFTER"))).toEqual([!isAdded, !isAdded]);
});

test("a member gets a new id in place of its old one, also beside a dead voter", () => {
  expect(outcomes(new State(5).with("unreachable", 4).with("wiped", 5), "m5")).toMatchObject({
    replace: [],
    isAdded: true,
  });
});
