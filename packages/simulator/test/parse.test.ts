/** What is wrong in a scenario is told with its place; what is right is read as it is meant. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parseScenario, ScenarioError } from "../src/index.ts";

const head = "version: 1\nname: x\ncluster: { members: 3 }\n";

const WRONG: readonly (readonly [string, string, string])[] = [
  ["an unknown key", `${head}colour: red\n`, 'plan.yaml:4:1: colour: unknown key "colour"; the keys are version, name'],
  ["no unit", `${head}run: { for: 10 }\n`, "plan.yaml:4:8: run.for:"],
  [
    "an unknown verb",
    `${head}schedule:\n  - { at: 1s, explode: m1 }\n`,
    'plan.yaml:5:15: schedule.0.explode: "explode" is not a verb; the verbs are burst',
  ],
  ["a key of the cluster", "version: 1\nname: x\ncluster: { members: 3, timr: 1s }\n", '"timr"; did you mean timer?'],
  ["a key of the file", `${head}shedule: []\n`, '"shedule"; did you mean schedule?'],
  ["a key within a transformed object", `${head}expect: { verdct: safe }\n`, '"verdct"; did you mean verdict?'],
  ["a key of an element", `${head}clients: [{ kind: writer, rat: 1/s }]\n`, '"rat"; did you mean rate?'],
  [
    "another word for a key",
    `${head}schedule:\n  - { at: 1s, upgrade: m1, down: 5s, to: "3.7.1" }\n`,
    'unknown key "to"; did you mean profile?',
  ],
  ["no verb", `${head}schedule:\n  - { at: 1s }\n`, "plan.yaml:5:5: schedule.0: this step has no verb"],
  [
    "a misspelt verb",
    `${head}schedule:\n  - { at: 1s, resart: m1, down: 3s }\n`,
    'plan.yaml:5:15: schedule.0.resart: "resart" is not a verb; did you mean restart?',
  ],
  [
    "a misspelt detail",
    `${head}schedule:\n  - { at: 1s, restart: m1, dwn: 3s }\n`,
    'plan.yaml:5:28: schedule.0.dwn: unknown key "dwn"; did you mean down?',
  ],
  [
    "a detail that is missing",
    `${head}schedule:\n  - { at: 1s, restart: m1 }\n`,
    'schedule.0: the key "down" is missing',
  ],
  ["nothing", "", "plan.yaml:1:1: the file is empty"],
  ["nothing but a remark", "# later\n", "plan.yaml:1:1: the file is empty"],
  [
    "a step that the run never comes to",
    `${head}schedule:\n  - { at: 1s, stop: m1 }\n  - { at: 5m, start: m1 }\nrun: { for: 3m }\n`,
    "plan.yaml:6:5: schedule.1: start at 5m is after the end of the run, which takes 3m",
  ],
  [
    "an upgrade to what is no release",
    `${head}schedule:\n  - { at: 1s, upgrade: m1, profile: "9.9", down: 3s }\n`,
    "schedule.0.profile: unknown Open vSwitch version 9.9",
  ],
  [
    "two verbs",
    `${head}schedule:\n  - { at: 1s, stop: m1, start: m2 }\n`,
    "plan.yaml:5:5: schedule.0: a step can have only one verb, but this step has stop and start",
  ],
  ["no time", `${head}schedule:\n  - { stop: m1 }\n`, "a step needs either a time (at) or a condition (when)"],
  [
    "a member too many",
    `${head}schedule:\n  - { at: 1s, stop: m9 }\n`,
    "plan.yaml:5:5: schedule.0: there is no member m9",
  ],
  ["a detail of another verb", `${head}schedule:\n  - { at: 1s, stop: m1, down: 3s }\n`, 'unknown key "down"'],
  ["a condition that is none", `${head}schedule:\n  - { when: m1.happy, stop: m1 }\n`, '"m1.happy" is not a condition'],
  [
    "a release that is none",
    `version: 1\nname: x\ncluster: { members: 3, profile: "1.0" }\n`,
    "plan.yaml:3:24: cluster.profile:",
  ],
  ["no YAML", "version: 1\n  name: : x\n", "plan.yaml:1:10: Nested mappings are not allowed in compact mappings"],
  ["a key twice", `${head}name: y\n`, "plan.yaml:4:1"],
  ["another version", "version: 2\nname: x\n", "plan.yaml:1:1: version: unsupported"],
];

describe("a mistake is told with its line:", () => {
  test.each(WRONG)("%s", (_what, text, complaint) => {
    expect(() => parseScenario(text, "plan.yaml")).toThrow(ScenarioError);
    expect(() => parseScenario(text, "plan.yaml")).toThrow(complaint);
  });
});

test("all mistakes are told at once", () => {
  const text = `${head}colour: red\nrun: { for: soon }\n`;
  expect(() => parseScenario(text)).toThrow(/colour[\s\S]*soon/);
});

test("a file with very many keys is refused before it is parsed", () => {
  const keys = (count: number): string => Array.from({ length: count }, (_, i) => `key${i}: 1\n`).join("");
  expect(() => parseScenario(head + keys(30_000), "plan.yaml")).toThrow(/plan\.yaml\D+262144\b/);
  expect(() => parseScenario(head + keys(20_000), "plan.yaml")).toThrow(/plan\.yaml\D+50000\b/);
  expect(() => parseScenario(head + keys(5000), "plan.yaml")).toThrow('plan.yaml:4:1: key0: unknown key "key0"');
});

test("any text is a scenario or a ScenarioError", async () => {
  await fc.assert(
    fc.property(
      fc.oneof(
        fc.string(),
        fc.json(),
        fc.string().map((rest) => head + rest),
      ),
      (text) => {
        try {
          parseScenario(text);
        } catch (error) {
          expect(error).toBeInstanceOf(ScenarioError);
        }
      },
    ),
    { numRuns: sampleSize(500) },
  );
});

test("JSON is YAML", () => {
  const scenario = parseScenario(
    JSON.stringify({ version: 1, name: "j", schedule: [{ at: "5s", cut: ["m1", "leader"], for: "2s" }] }),
  );
  expect(scenario.steps).toEqual([
    { at: { ms: 5000 }, action: { do: "cut", between: ["m1", "leader"], oneWay: false, forMs: 2000 }, line: 1 },
  ]);
  expect(scenario.cluster).toMatchObject({ members: 3, electionTimerMs: 1000, profile: "3.7.1" });
});
