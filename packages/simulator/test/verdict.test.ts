/** A verdict says no more than the run has shown. */
import { expect, test } from "vitest";
import { outageCauses } from "../src/run/cause.ts";
import { findScenario, parseScenario, simulate, sweep, timeline } from "../src/index.ts";

const runOf = (text: string): ReturnType<typeof simulate> => simulate(parseScenario(`version: 1\nname: v\n${text}`));

const upgradeTo = (profile: string): string => `cluster: { members: 3, timer: 2s, profile: "3.1.0" }
schedule:
  - { at: 2s, upgrade: m3, profile: "${profile}", down: 1s }
  - { at: 10s, restart: m2, how: terminate, down: 3s }
  - { at: 13s, stop: m1 }
run: { for: 1m }`;

test("the deadlock of mixed releases is named", () => {
  const run = runOf(upgradeTo("3.5.0"));
  expect(run.verdict).toMatchObject({ word: "outage", text: expect.stringContaining("deadlock") });
  expect(outageCauses(run).at(-1)?.text).toContain("before 3.3 (m2) rejects the pre-votes of m3");
  const same = runOf(upgradeTo("3.1.0"));
  expect(same.leader).toBe("m3");
  expect(JSON.stringify([same.verdict, outageCauses(same)])).not.toContain("deadlock");
});

test("without a writer, a lost quorum is not judged, and no writes are drawn", () => {
  const schedule = "schedule: [{ at: 5s, restart: m1, down: 60s }, { at: 5s, restart: m2, down: 60s }]";
  const run = runOf(`clients: []\n${schedule}\nrun: { for: 2m }`);
  expect(run.verdict).toMatchObject({ isJudged: false, text: expect.stringContaining("no writes") });
  expect(timeline(run)).toContain("writes none");
});

test("without a writer, nothing can expect or count runs without an outage", async () => {
  expect(() => runOf("clients: []\nexpect: { verdict: safe }")).toThrow("add a writer");
  await expect(sweep(parseScenario("version: 1\nname: v\nclients: []"))).rejects.toThrow("add a writer");
});

test.each([
  ["restart: m3, down: 1s, wipe: all, boot: join", "isolate: m2", "restore the network links of m2"],
  ["stop: m3", "cut: [m1, m2]", "start m3, and restore the network link m1–m2"],
  ["pause: m3", "mute: m2", "resume m3, and restart m2"],
])("the recovery names what prevents an election: %s, then %s", (first, second, recovery) => {
  const { verdict } = runOf(`schedule: [{ at: 1s, ${first} }, { at: 15s, ${second} }]\nrun: { for: 40s }`);
  expect(verdict).toMatchObject({ word: "outage", recovery });
});

test("verbs agree with the number of members", () => {
  const wipes = "{ at: 2s, wipe: m1 }, { at: 2s, wipe: m2 }";
  const { verdict, outages } = runOf(`schedule: [{ at: 1s, stop: all, how: powerloss }]`);
  expect([verdict.word, outages[0]?.cause]).toEqual(["outage", "each of m1, m2, m3 loses power"]);
  expect(runOf(`schedule: [{ at: 1s, stop: all }, ${wipes}]`).verdict.text).toContain("only 1 still exists");
});

test("a fixed wait after a wipe is marked as a guess, unless the scenario says how long a join takes", () => {
  const step = (at: string, name: string): string =>
    `{ at: ${at}, restart: ${name}, down: 2s, wipe: all, boot: join, kick: true }`;
  const text = `schedule: [${step("5s", "m2")}, ${step("15s", "m3")}]\nrun: { for: 30s }`;
  expect(runOf(text).verdict.guessesJoin).toBe(true);
  expect(runOf(`${text}\nmodels: { database: 30MB, bandwidth: 100MB/s }`).verdict.guessesJoin).toBeUndefined();
});

test("after lost writes, the advice names a database file to rebuild from", () => {
  const { ackedLost, verdict } = simulate(findScenario("s7"), { trace: "none" });
  expect(ackedLost).toBeGreaterThan(0);
  expect(verdict.recovery).toMatch(/file of m\d .*cluster-to-standalone/);
});
