/** On kolla and MicroOVN, a plan stops ovn-northd through its service, and cannot ask it afterwards. */
import { describe, expect, it } from "vitest";
import type { Plan } from "../../src/index.ts";
import type { PlanRecord } from "../../src/plan/record.ts";
import { planRecovery } from "../../src/planners/recover/plan.ts";
import { planTakeBack } from "../../src/planners/recover/take-back.ts";
import { contextOf } from "../../src/steps/context.ts";
import { staleAfterUndo } from "../../src/steps/new-cluster.ts";
import { pauseSteps } from "../../src/steps/northd.ts";
import { NEXT, record, site as debian, surveyOf } from "./surveys.ts";

const site = { ...debian, profile: { ...debian.profile, northd: false } };
const surveyWith = (...records: PlanRecord[]) =>
  surveyOf((state) => state.cluster(NEXT, [1, 2, 3]), { hosts: { records, northd: {} } });
const startedBy = ({ steps }: Plan): string[] =>
  (steps.find(({ id }) => id === "resume")?.do ?? []).flatMap((action) =>
    action.kind === "run" && action.command.join(" ").includes("systemctl start") ? [action.at] : [],
  );
const interrupted = record("placed", { isPaused: true });

describe("an ovn-northd that cannot be asked", () => {
  it("is started by the next recovery if an interrupted plan has stopped it, and only then", () => {
    expect(startedBy(planRecovery(site, surveyWith(interrupted)))).toEqual(["m1", "m2", "m3"]);
    expect(startedBy(planRecovery(site, surveyWith(record("placed"))))).toEqual([]);
    const finisher = record("done", { plan: "0000bbbb", supersedes: [interrupted.plan], successions: [] });
    expect(startedBy(planRecovery(site, surveyWith(finisher, interrupted)))).toEqual([]);
  });

  it("is started once by an undo from another machine, whether or not files go back", () => {
    const early = record("prepared", { isPaused: true });
    const untouched = surveyOf((state) => state, { hosts: { records: [early], northd: {} } });
    expect(startedBy(planTakeBack(site, untouched, early, true))).toEqual(["m1", "m2", "m3"]);
    expect(startedBy(planTakeBack(site, surveyWith(interrupted), interrupted, true))).toEqual(["m1", "m2", "m3"]);
  });

  it.each([
    [["nb m3", "sb m3"], []],
    [["nb m2", "nb m3"], []],
    [
      ["nb m2", "sb m2", "nb m3", "sb m3"],
      ["m1", "m2", "m3"],
    ],
    [["sb m3"], ["m1", "m2", "m3"]],
  ])("is not started by a rollback if it could erase a working Southbound: %j discarded", (discarded, started) => {
    const staysStopped = site.members.flatMap((member) =>
      (["nb", "sb"] as const)
        .filter((key) => discarded.includes(`${key} ${member.name}`))
        .map((key) => ({ member, key })),
    );
    const [pause] = pauseSteps({ ...contextOf(site, surveyWith().hosts, 1), staysStopped }, site.members);
    const actions = pause?.undo.kind === "actions" ? pause.undo.actions : expect.fail("no undo");
    expect(new Set(actions.flatMap((action) => (action.kind === "run" ? action.at : [])))).toEqual(new Set(started));
  });

  it("ends the plan if it cannot be stopped, because it could erase Southbound", () => {
    const [pause] = pauseSteps(contextOf(site, surveyWith().hosts, 1), site.members);
    expect(pause?.do.map((action) => action.kind === "run" && action.mayFail !== true)).toEqual([true, true, true]);
  });
});

it("an undo on hosts names Neutron among the clients that refuse the old cluster", () => {
  expect(staleAfterUndo(contextOf(debian, surveyWith().hosts, 1)).at(-1)).toMatchObject({
    text: expect.stringContaining("restart the Neutron server and its OVN agents"),
  });
});
