import { describe, expect, it } from "vitest";
import { proposeContainment } from "../../src/keeper/containment.ts";
import { contextOf } from "../../src/keeper/make-context.ts";
import { fencedDuring } from "../../src/northd/fence.ts";
import { describeErasure } from "../../src/northd/outcome.ts";
import { notActivated } from "../../src/plan/places.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { initialState, type PlanState } from "../../src/plan/progress.ts";
import { recordOf } from "../../src/plan/record.ts";
import { step } from "../../src/plan/step.ts";
import { hasOnlyPaused } from "../../src/plan/unfinished.ts";
import { planRecovery } from "../../src/planners/recover/plan.ts";
import { planTakeBack } from "../../src/planners/recover/take-back.ts";
import { rehearseInSurvey } from "../../src/index.ts";
import { firstAlone } from "../keeper/rounds.ts";
import {
  acts,
  harmOf,
  type More,
  plan,
  record,
  remembers,
  rivals,
  site,
  spares,
  surveyOf,
} from "../recovery/surveys.ts";
import { CLUSTER, hostsOf, NB, OTHER, State, siteOf } from "../rehearse/states.ts";
import { PLATFORMS } from "./sites.ts";

const silent = (state: State) => firstAlone(state).set(1, { isUnreachable: true });
const SERVES = { northboundProbes: { m1: "other" } } as const;
const DEAD = { northboundProbes: { m1: "nothing" } } as const;
const ASKS = { code: "SECOND_CLUSTER", flags: ["--stopped", "m1"] };
const doneUntil = (planned: Plan, count = Infinity): PlanState => ({
  ...initialState(planned),
  steps: new Map(planned.steps.map(({ id }, at) => [id, at < count ? "done" : "waiting"])),
  closed: count === Infinity ? "done" : undefined,
});

describe("beside an unreachable member", () => {
  const stopped = (more: More["hosts"], fault = silent) =>
    surveyOf(fault, { hadNorthd: true, hosts: { northd: { m2: "stopped", m3: "stopped" }, ...more } });
  const powerCut = (state: State) => silent(state).with("dead", 2, 3);

  it("ovn-northd is started only if the other hosts cannot reach it either, or the operator confirms that it is off", () => {
    for (const refused of [plan(stopped({})), plan(stopped(SERVES)), plan(stopped(SERVES), { stopped: ["m1"] })])
      expect([refused.steps, refused.blockers.at(-1)]).toMatchObject([[], ASKS]);
    for (const started of [plan(stopped(DEAD)), plan(stopped({}), { stopped: ["m1"] })])
      expect([acts(started), started.blockers]).toEqual([["start-northd"], []]);
  });

  it("Southbound gets its quorum back unless that member serves another Northbound", async () => {
    const dead = stopped(DEAD, powerCut);
    expect(acts(plan(dead))).toEqual(["start.nb.m2", "start.nb.m3", "start.sb.m2", "start.sb.m3", "start-northd"]);
    expect(await harmOf(plan(dead), dead)).toBe("none in 12");
    expect(plan(stopped(SERVES, powerCut)).blockers).toMatchObject([ASKS]);
  });

  it("a plan that leaves ovn-northd stopped does not wait for it", () => {
    const { steps, blockers, questions } = plan(stopped({}, powerCut));
    expect([steps.at(-1)?.id, blockers, questions.at(-1)]).toMatchObject(["prove.sb", [], ASKS]);
  });

  it("the record of a pause outlasts a plan that cannot end it", () => {
    const records = [record("stopped", { isPaused: true, successions: [] })];
    const first = planRecovery(PLATFORMS.kolla, surveyOf(silent, { hosts: { records, northd: {}, id: "0000bbbb" } }));
    records.unshift(recordOf(first, site, doneUntil(first))!);
    const second = planRecovery(
      PLATFORMS.kolla,
      surveyOf((state) => state, { hosts: { records, northd: {} } }),
    );
    expect(second.steps[0]?.effects).toMatchObject(
      ["m1", "m2", "m3"].map((member) => ({ type: "resume northd", member })),
    );
  });

  it.each([{ m2: "other", m3: "own" } as const, undefined])(
    "the instance that has erased Southbound is paused (%j)",
    async (northdCaches) => {
      const notices = [{ code: "southbound-erased", severity: "critical", text: "", remedy: "", command: [] }] as const;
      const survey = surveyOf(silent, { notices, hosts: { ...SERVES, northdCaches } });
      const planned = plan(survey);
      expect([acts(planned), planned.leftPaused, planned.steps.at(-1)?.id]).toEqual([
        ["pause"],
        ["m2"],
        "prove.northd",
      ]);
      expect(await harmOf(planned, survey)).toBe("none in 12");
    },
  );
});

describe("the pause for --northbound-first", () => {
  const firstStage = (northd: NonNullable<More["hosts"]>["northd"], platform = site) => {
    const survey = surveyOf((state) => state.with("wiped", 1, 2, 3), {
      history: remembers(CLUSTER),
      backups: spares({}),
      hosts: { northd },
    });
    const planned = planRecovery(platform, survey, { northboundFirst: true });
    return { planned, pause: planned.steps.find(({ id }) => id === "pause")! };
  };

  it("takes the instances in turn, with the lock holder last", () => {
    const { pause } = firstStage({ m1: "active", m2: "silent", m3: "standby" });
    expect(pause.do).toMatchObject(["m3", "m2", "m1"].map((at) => ({ at, verb: "pause", lane: "ovn-northd" })));
  });

  it("ends the plan if a service cannot be stopped, and is then undone at once", () => {
    const { planned, pause } = firstStage({}, PLATFORMS.kolla);
    expect(pause.do.map((action) => action.kind === "run" && action.mayFail !== true)).toEqual([true, true, true]);
    const states = [0, 1, 2].map((more) => doneUntil(planned, planned.steps.indexOf(pause) + more));
    expect(states.map((state) => hasOnlyPaused(planned, state))).toEqual([false, true, false]);
  });
});

it("no machine undoes a rebuild if that starts the discarded Northbound beside the site's Southbound", () => {
  const pods = PLATFORMS["kube-ovn"];
  const survey = surveyOf((state) => (state.database === NB ? state.cluster(OTHER, [1, 2]) : state), rivals());
  const planned = planRecovery(pods, survey);
  const stop = planned.steps.findIndex(({ id }) => id === "stop");
  expect(planned.steps[stop]).toMatchObject({ fence: ["m1", "m2", "m3"], undo: { kind: "impossible" } });
  const stored = recordOf(planned, pods, doneUntil(planned, stop + 1))!;
  for (const one of [stored, { ...stored, isUndoUnsafe: undefined }])
    expect(planTakeBack(pods, survey, one, true).blockers).toMatchObject([{ code: "POINT_OF_NO_RETURN" }]);
});

it("an undo from another machine does not start Southbound beside an empty Northbound", () => {
  const survey = surveyOf((state) => (state.database === NB ? firstAlone(state) : state.with("dead", 1, 2, 3)), {
    ...rivals(),
    history: remembers(CLUSTER),
  });
  const ran = site.members.map(({ addresses }) => addresses.sb!);
  const stored = record("stopped", { ran, successions: record("stopped").successions.slice(1) });
  expect(planTakeBack(site, survey, stored, true).blockers).toMatchObject([{ code: "SECOND_CLUSTER" }]);
});

it("a plan that resumes ovn-northd keeps the record of the instances that do not respond", () => {
  const records = [record("stopped", { isPaused: true, successions: [] })];
  const planned = plan(surveyOf(silent, { hosts: { ...DEAD, records, northd: { m2: "paused", m3: "silent" } } }));
  expect(recordOf(planned, site, doneUntil(planned))).toMatchObject({ isPaused: true, paused: ["m1", "m3"] });
});

it("a service without a control socket is started after a split brain, in case it has gone down", () => {
  const planned = planRecovery(PLATFORMS.kolla, surveyOf(firstAlone, { ...rivals(), hosts: { northd: {} } }));
  expect(acts(planned).at(-1)).toBe("start-northd");
});

it("the next recovery starts an instance that the last one could not start", () => {
  const surveyWith = (hosts: NonNullable<More["hosts"]>) => surveyOf((state) => state, { hadNorthd: true, hosts });
  const first = plan(surveyWith({ northd: { m1: "stopped", m2: "stopped", m3: "stopped" } }));
  const facts = new Map([[notActivated("m1").fact, "start-northd"]]);
  const records = [recordOf(first, site, { ...doneUntil(first), facts })!];
  const second = plan(surveyWith({ records, northd: { m1: "stopped", m2: "active", m3: "stopped" } }));
  expect(second.steps[0]?.effects).toMatchObject([{ type: "start northd", member: "m1" }]);
});

it("one recovery discards a cluster, resets ovn-northd, and only after its proof the chassis", () => {
  const hosts = { northd: { m1: "cut off", m2: "cut off", m3: "cut off" } } as const;
  const { steps } = plan(surveyOf(firstAlone, { ...rivals(), hadNorthd: true, hosts }), { resetClients: true });
  const order = ["stop-accidental", "reset", "prove.northd", "clients"];
  expect(steps.map(({ id }) => id).filter((id) => order.includes(id))).toEqual(order);
});

it.each(["debian", "kube-ovn"] as const)(
  "a majority that may run behind a partition does not prevent a containment on %s",
  async (name) => {
    const fault = (state: State) => new State(5, state.database).cluster(OTHER, [1]).with("unreachable", 3, 4, 5);
    const five = { ...siteOf(5, name === "kube-ovn"), keeper: { may: ["contain"] } } as const;
    const { hosts: _, ...seen } = surveyOf(fault, { ...rivals(), history: remembers(CLUSTER) });
    const survey = {
      ...seen,
      hosts: { ...hostsOf(five, seen.observation), northd: { m1: "active", m2: "standby" } },
    } as const;
    const [candidate] = proposeContainment(contextOf(five, { ...survey, actions: [] }));
    const { blockers } = await rehearseInSurvey(candidate!.plan, five, survey, {
      budgetMs: Infinity,
      variationsMax: 16,
    });
    expect(blockers).toEqual([]);
  },
);

it("a stored plan that pauses the lock holder first is fenced until the discarded Northbound has stopped", () => {
  const steps = [
    step({ id: "pause", phase: "freeze", title: "" }),
    step({ id: "stop-accidental", phase: "stop", title: "" }),
    step({ id: "resume", phase: "after", title: "" }),
  ];
  const stored = { ...plan(surveyOf(firstAlone, rivals())), steps };
  expect(steps.map((one) => fencedDuring(stored, site, one).length)).toEqual([3, 3, 0]);
});

it.each([
  [{ a: "1", b: "2", d: "4" }, false, 0],
  [{ a: "7", b: "8", c: "9" }, true, 1],
  [{}, false, 1],
  [{}, true, 0],
])("bindings that became %j (from a backup: %s) show %i erasures", (after, mayLosePorts, count) => {
  const before = new Map(Object.entries({ a: "1", b: "2", c: "3" }));
  expect(describeErasure(before, new Map(Object.entries(after)), mayLosePorts)).toHaveLength(count);
});
