/** Which events a sequence of rounds produces. */
import { expect, test } from "vitest";
import type { KeeperDecision } from "../../src/index.ts";
import { hasOtherCluster, hasQuorum } from "../../src/keeper/quorum.ts";
import { Reporter } from "../../src/keeper/report.ts";
import { situationsOf } from "../../src/survey/situation.ts";
import { site, surveyOf } from "../recovery/surveys.ts";
import { OTHER, type State } from "../rehearse/states.ts";
import { seen } from "./rounds.ts";

test("a crash loop reports each reason once, and the next outage reports it again", () => {
  const events: string[] = [];
  const reporter = new Reporter({ onEvent: ({ event, decision }) => events.push(decision?.code ?? event) });
  const idle: KeeperDecision = { state: "idle", text: "" };
  const crashLoop = ["m1", "m2", "m1, m2"].flatMap((text): KeeperDecision[] => [
    { state: "needs-person", code: "members-visible", text },
    { state: "waiting", code: "other-operation", text },
  ]);
  for (const decision of [idle, idle, ...crashLoop, idle, idle, ...crashLoop]) {
    if (decision === idle) reporter.endOutage(decision);
    reporter.decision(decision);
  }
  const outage = ["idle", "members-visible", "other-operation"];
  expect(events).toEqual([...outage, ...outage]);
});

test("a question for the operator is reported again when the quorum is lost, and only once", () => {
  const texts: string[] = [];
  const reporter = new Reporter({ onEvent: ({ decision }) => decision && texts.push(decision.text) });
  for (const [text, hasQuorum] of [
    ["one old disk", true],
    ["two wiped", false],
    ["back", true],
    ["again", false],
  ] as const) {
    reporter.quorum("OVN_Northbound", hasQuorum, false);
    reporter.decision({ state: "needs-person", code: "no-open-question", text });
  }
  expect(texts).toEqual(["one old disk", "two wiped"]);
});

test.each<[string, (state: State) => State, boolean | undefined]>([
  ["one server is stopped", (state) => state.with("dead", 3), true],
  ["all servers are stopped", (state) => state.with("dead", 1, 2, 3), false],
  ["all members are wiped", (state) => state.with("wiped", 1, 2, 3), false],
  ["all members serve a new cluster", (state) => state.cluster(OTHER, [1, 2, 3]), false],
  ["no member can be reached", (state) => state.with("unreachable", 1, 2, 3), undefined],
])("the quorum if %s", (_about, fault, expected) => {
  const survey = surveyOf(fault, { history: seen() });
  expect(situationsOf(site, survey.observation, survey).map(hasQuorum)).toEqual([expected, expected]);
});

test("wiped members count as another cluster only once they have bootstrapped one", () => {
  const others = (fault: (state: State) => State): boolean[] => {
    const survey = surveyOf(fault, { history: seen() });
    return situationsOf(site, survey.observation, survey).map(hasOtherCluster);
  };
  expect(others((state) => state.with("wiped", 1, 2, 3))).toEqual([false, false]);
  expect(others((state) => state.cluster(OTHER, [1, 2, 3]))).toEqual([true, true]);
});
