/** On kolla and MicroOVN, a plan stops ovn-northd through its service, and cannot ask it afterwards. */
import { describe, expect, it } from "vitest";
import type { Plan } from "../../src/index.ts";
import { initialState } from "../../src/plan/progress.ts";
import { type PlanRecord, recordOf } from "../../src/plan/record.ts";
import { planRecovery, type RecoveryOptions } from "../../src/planners/recover/plan.ts";
import { planTakeBack } from "../../src/planners/recover/take-back.ts";
import { contextOf } from "../../src/steps/context.ts";
import { staleAfterUndo } from "../../src/steps/new-cluster.ts";
import { OTHER, type State } from "../rehearse/states.ts";
import { acts, NEXT, record, site as debian, surveyOf } from "./surveys.ts";

const site = { ...debian, profile: { ...debian.profile, northd: false } };
const surveyWith = (...records: PlanRecord[]) =>
  surveyOf((state) => state.cluster(NEXT, [1, 2, 3]), { hosts: { records, northd: {} } });
const startedBy = ({ steps }: Plan): string[] =>
  (steps.find(({ id }) => id === "resume")?.do ?? []).flatMap((action) =>
    action.kind === "run" && action.command.join(" ").includes("systemctl start") ? [action.at] : [],
  );
const interrupted = record("placed", { isPaused: true });

describe("an ovn-northd whose container is seen to be stopped", () => {
  const all = { m1: "stopped", m2: "stopped", m3: "stopped" } as const;
  const started = (northd: Partial<typeof all>, change = (state: State): State => state): string[] => {
    const { steps } = planRecovery(site, surveyOf(change, { hosts: { northd } }));
    const actions = steps.filter(({ id }) => id === "start-northd").flatMap((step) => step.do);
    return [...new Set(actions.flatMap((action) => (action.kind === "run" ? action.at : [])))];
  };

  it("is started if none runs, or together with its member's servers", () => {
    expect(started(all)).toEqual(["m1", "m2", "m3"]);
    expect(started({ m3: "stopped" })).toEqual([]);
    expect(started({ m2: "stopped", m3: "stopped" }, (state) => state.with("dead", 3))).toEqual(["m3"]);
  });

  it("stays stopped while a silent member may serve another Northbound", () => {
    const survey = surveyOf((state) => state.with("unreachable", 3), {
      hosts: { northd: { m1: "stopped", m2: "stopped" }, northboundProbes: { m3: "other" } },
    });
    expect(acts(planRecovery(site, survey))).not.toContain("start-northd");
  });

  it("still counts as paused if an interrupted plan has stopped it", () => {
    const survey = surveyOf((state) => state.cluster(NEXT, [1, 2, 3]), {
      hosts: { records: [interrupted], northd: all },
    });
    expect(startedBy(planRecovery(site, survey))).toEqual(["m1", "m2", "m3"]);
  });
});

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

  it("is started by the recovery after a rollback that has left it stopped", () => {
    const rolledBack = record("undone", { isPaused: true, successions: [] });
    const after = (...records: PlanRecord[]) =>
      planRecovery(
        site,
        surveyOf((state) => state, { hosts: { records, northd: {} } }),
      );
    const second = after(rolledBack);
    expect(startedBy(second)).toEqual(["m1", "m2", "m3"]);
    expect(second.actions).toEqual([`resume ovn-northd; finish the operation ${rolledBack.plan}`]);
    const finisher = record("done", { plan: second.id, supersedes: second.supersedes ?? [], successions: [] });
    expect(after(finisher, rolledBack).isDone).toBe(true);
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

  it.each(["prepared", "stopped", "placed", "undone"] as const)(
    "stays so after stage %s, until m3 is confirmed to be off",
    (stage) => {
      expect(acts(after(stage, wiped))).toEqual([]);
      expect(after(stage, wiped).questions.slice(-1)).toMatchObject([
        { code: "SECOND_CLUSTER", flags: ["--stopped", "m3"] },
      ]);
      const confirmed = after(stage, wiped, { stopped: ["m3"] });
      expect([confirmed.blockers, acts(confirmed)]).toEqual([[], ["resume"]]);
    },
  );

  it("is resumed if the leader is in contact with m3", () => {
    const planned = after("stopped", (state) => state.set(3, { isUnreachable: true }));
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

it("an undo on hosts names Neutron among the clients that refuse the old cluster", () => {
  expect(staleAfterUndo(contextOf(debian, surveyWith().hosts, 1)).at(-1)).toMatchObject({
    text: expect.stringContaining("restart the Neutron server and its OVN agents"),
  });
});
