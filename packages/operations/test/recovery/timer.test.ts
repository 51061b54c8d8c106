/** A backup has no election timer, and a guard keeps the start script from making a file that shows it. */
import { expect, test } from "vitest";
import { type Plan, planRecovery, planRestore } from "../../src/index.ts";
import { CLUSTER, NB, SB } from "../rehearse/states.ts";
import { remembers, site, spares, surveyOf } from "./surveys.ts";

const backups = spares({}).map(({ electionTimerMs: _timer, ...backup }) => backup);
const survey = surveyOf((state) => state.with("wiped", 1, 2, 3), { history: remembers(CLUSTER), backups });
const patient = { ...site, expected: { electionTimerMs: { [NB]: 5_000, [SB]: 16_000 } } };

function timersOf({ steps }: Plan): string[] {
  const created = steps.flatMap((step) => step.do).filter((action) => action.kind === "create-cluster");
  return [...new Set(created.map(({ database, electionTimerMs }) => `${database} ${electionTimerMs}`))];
}

test("a recovery without any file takes the timers of the site file", () => {
  expect(timersOf(planRecovery(patient, survey))).toEqual(["nb 5000", "sb 16000"]);
});

test("a restore without any file takes the timers of the site file", () => {
  expect(timersOf(planRestore(patient, { ...survey.hosts, sources: backups }))).toEqual(["nb 5000", "sb 16000"]);
});
