/** On kolla and MicroOVN, a plan stops ovn-northd through its service, and cannot ask it afterwards. */
import { describe, expect, it } from "vitest";
import type { Plan } from "../../src/index.ts";
import { initialState, type PlanState } from "../../src/plan/progress.ts";
import { type PlanRecord, recordOf } from "../../src/plan/record.ts";
import { planRecovery, type RecoveryOptions } from "../../src/planners/recover/plan.ts";
import { planTakeBack } from "../../src/planners/recover/take-back.ts";
import { contextOf } from "../../src/steps/context.ts";
import { staleAfterUndo } from "../../src/steps/new-cluster.ts";
import { pauseSteps } from "../../src/steps/northd.ts";
import { NB, OTHER, type State } from "../rehearse/states.ts";
import { acts, NEXT, record, rivals, site as debian, surveyOf } from "./surveys.ts";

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

  it("is started by the recovery after such a rollback, even if the other Northbound is gone by then", () => {
    const wiped = surveyOf((state) => state.cluster(OTHER, [3]), { ...rivals(), hosts: { northd: {} } });
    const first = planRecovery(site, wiped);
    const state: PlanState = { ...initialState(first), steps: new Map([["pause", "undone"]]), closed: "undone" };
    const rolledBack = recordOf(first, site, state) ?? expect.fail("no record");
    const after = (...records: PlanRecord[]) =>
      planRecovery(
        site,
        surveyOf((state) => state, { hosts: { records, northd: {} } }),
      );
    const second = after(rolledBack);
    expect(startedBy(second)).toEqual(["m1", "m2", "m3"]);
    expect(second.actions).toEqual([`resume ovn-northd; finish the operation ${first.id}`]);
    const finisher = record("done", { plan: second.id, supersedes: second.supersedes ?? [], successions: [] });
    expect(after(finisher, rolledBack).isDone).toBe(true);
  });

  it("keeps a rollback from resuming the other instances, because it may have held the lock", () => {
    const members = debian.members.map((member, index) =>
      index === 0 ? { ...member, serves: ["sb"] as const } : member,
    );
    const staysStopped = members.slice(2).map((member) => ({ member, key: "nb" }) as const);
    const [pause] = pauseSteps({ ...contextOf({ ...debian, members }, surveyWith().hosts, 1), staysStopped }, members);
    expect(pause?.do.map(({ kind }) => kind)).toEqual(["run", "northd", "northd"]);
    expect(pause?.undo).toMatchObject({ actions: [{ kind: "tell" }] });
  });

  it("ends the plan if it cannot be stopped, because it could erase Southbound", () => {
    const [pause] = pauseSteps(contextOf(site, surveyWith().hosts, 1), site.members);
    expect(pause?.do.map((action) => action.kind === "run" && action.mayFail !== true)).toEqual([true, true, true]);
  });
});

describe.each([
  ["stopped", site, {}],
  ["paused", debian, { m1: "paused", m2: "paused" }],
] as const)("an ovn-northd that an earlier plan has %s, while m3 is unreachable", (_, profile, northd) => {
  const after = (stage: PlanRecord["stage"], change: (state: State) => State, options?: RecoveryOptions) => {
    // A rollback that has only failed to resume an instance does not record that.
    const records = [record(stage, { isPaused: profile === site || stage !== "undone", successions: [] })];
    return planRecovery(profile, surveyOf(change, { hosts: { records, northd } }), options);
  };
  const wiped = (state: State) => state.cluster(OTHER, [3]).set(3, { isUnreachable: true });

  it.each(["prepared", "stopped", "undone"] as const)(
    "stays so after stage %s, until m3 is confirmed to be off",
    (stage) => {
      expect(after(stage, wiped).blockers).toMatchObject([{ code: "SECOND_CLUSTER", flags: ["--stopped", "m3"] }]);
      const confirmed = after(stage, wiped, { stopped: ["m3"] });
      expect([confirmed.blockers, acts(confirmed)]).toEqual([[], ["resume"]]);
    },
  );

  it("is resumed if the leader is in contact with m3", () => {
    const planned = after("stopped", (state) => state.set(3, { isUnreachable: true }));
    expect([planned.blockers, acts(planned)]).toEqual([[], ["resume"]]);
  });

  it("is resumed if the earlier plan had already moved the files away", () => {
    const planned = after("placed", wiped);
    expect([planned.blockers, acts(planned)]).toEqual([[], ["resume"]]);
  });

  it("does not prevent the repair of one database", () => {
    const records = [record("stopped", { isPaused: true, successions: [] })];
    const survey = surveyOf((state) => wiped(state).with("dead", 2), { hosts: { records, northd, databases: ["nb"] } });
    const planned = planRecovery(profile, survey);
    expect([planned.blockers, acts(planned)]).toEqual([[], ["start.nb.m2"]]);
    expect(recordOf(planned, profile, initialState(planned))?.isPartial).toBe(true);
  });
});

it("a rollback resumes in turn beside an empty Northbound that shares its stop command with a working Southbound", () => {
  const stop = [["systemctl", "stop", "ovn-central"]] as const;
  const members = debian.members.map((member) => ({
    ...member,
    databases: { nb: { ...member.databases.nb, stop }, sb: { ...member.databases.sb, stop } },
  }));
  const survey = surveyOf((state) => (state.database === NB ? state.cluster(OTHER, [3]) : state), rivals());
  const { steps } = planRecovery({ ...debian, members }, survey);
  expect(steps.map(({ id }) => id)).not.toContain("stop-accidental");
  const actions = ["m2", "m1", "m3"].map((at) => ({ at, lane: "ovn-northd" }));
  expect(steps.find(({ id }) => id === "pause")?.undo).toMatchObject({ actions });
});

it("an undo on hosts names Neutron among the clients that refuse the old cluster", () => {
  expect(staleAfterUndo(contextOf(debian, surveyWith().hosts, 1)).at(-1)).toMatchObject({
    text: expect.stringContaining("restart the Neutron server and its OVN agents"),
  });
});
