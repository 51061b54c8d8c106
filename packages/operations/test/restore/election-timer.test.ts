/** The election timer of a cluster that is created from a backup. */
import { expect, test } from "vitest";
import { type Plan, planRestore } from "../../src/index.ts";
import type { MemberTimer } from "../../src/survey/facts.ts";
import { plan as planRecovery, remembers, rivals, spares, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, OTHER } from "../rehearse/states.ts";
import { CID, makeFacts, makeSite, SOURCE } from "../support/scene.ts";

type Known = { readonly backup?: number; readonly siteFile?: number; readonly member?: Partial<MemberTimer> };

function outcomeOf({ steps, warnings }: Plan): unknown {
  const actions = steps.flatMap((step) => step.do).filter((action) => action.kind === "create-cluster");
  return {
    timers: [...new Set(actions.map(({ electionTimerMs = 1_000 }) => electionTimerMs))],
    warns: warnings.some(({ code }) => code === "TIMER_UNKNOWN"),
  };
}

test.each<[string, Known, number, boolean]>([
  ["the backup", { backup: 3_000, siteFile: 2_000 }, 3_000, false],
  ["a member that is ahead of the backup", { backup: 9_000, member: {} }, 5_000, false],
  ["the backup, not an outdated member", { backup: 3_000, member: { index: 1 } }, 3_000, false],
  ["the backup, not a bootstrapped cluster", { backup: 3_000, member: { clusterId: OTHER } }, 3_000, false],
  ["the site file, if that was raised since", { backup: 1_000, siteFile: 9_000 }, 9_000, false],
  ["the working cluster, not an unrelated backup", { backup: 1_000, member: { clusterId: "working" } }, 5_000, false],
  ["the site file, not a bootstrapped cluster", { siteFile: 9_000, member: { clusterId: OTHER } }, 9_000, false],
  ["a bootstrapped cluster, with a warning", { member: { clusterId: OTHER } }, 5_000, true],
  ["the default, not the other database", { member: { database: "sb" } }, 1_000, true],
])("a restore takes it from %s", (_what, { backup, siteFile, member }, ms, warns) => {
  const { electionTimerMs: _recorded, ...source } = SOURCE;
  const facts = makeFacts(undefined, [{ ...source, ...(backup && { electionTimerMs: backup }) }]);
  const timers = member && [{ database: "nb" as const, clusterId: CID, index: 50, ms: 5_000, ...member }];
  const site = { ...makeSite(), expected: { ...(siteFile && { electionTimerMs: siteFile }) } };
  expect(outcomeOf(planRestore(site, { ...facts, timers, accidental: [OTHER] }))).toEqual({ timers: [ms], warns });
});

test("a recovery keeps the timer of each database, and waits long enough for an election", () => {
  const planFrom = (backups: ReturnType<typeof spares>): Plan =>
    planRecovery(
      surveyOf((state) => state.cluster(OTHER, [1, 2, 3]), { ...rivals(), history: remembers(CLUSTER), backups }),
    );
  const timers = { nb: 3_000, sb: 180_000 };
  const plan = planFrom(spares({}).map((backup) => ({ ...backup, electionTimerMs: timers[backup.database] })));
  expect(outcomeOf(plan)).toEqual({ timers: [timers.nb, timers.sb], warns: false });
  expect(plan.steps.find(({ id }) => id === "start")?.waitMs).toBeGreaterThan(2 * timers.sb);
  const unrecorded = spares({}).map(({ electionTimerMs: _recorded, ...backup }) => backup);
  expect(outcomeOf(planFrom(unrecorded))).toMatchObject({ warns: true });
});
