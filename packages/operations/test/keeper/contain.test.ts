/** When the keeper stops a newly bootstrapped cluster, and how it treats ovn-northd. */
import { describe, expect, test } from "vitest";
import { rehearseInSurvey } from "../../src/site.ts";
import { both, record, rivals, site, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER, State } from "../rehearse/states.ts";
import { type Case, DISK, decisions, did, firstAlone, founding, last, PAUSED, seen, stepsOf } from "./rounds.ts";

const first = (fault: (state: State) => State, given: Case) => decisions(fault, given)[0]!;
const northboundStopped = (state: State) =>
  state.database === NB ? firstAlone(state).with("dead", 1) : firstAlone(state);

describe("contain", () => {
  test("acts at the first sighting, moves no file, and leaves ovn-northd paused while Northbound is down", () => {
    expect(stepsOf(decisions(founding, rivals())[0]!)).toEqual(["pause", "stop-accidental"]);
  });

  test("resumes ovn-northd at once if the real Northbound works", () => {
    expect(stepsOf(decisions(firstAlone, rivals())[0]!)).toEqual(["pause", "stop-accidental", "resume"]);
  });

  test.each([
    ["has many rows", rivals(600)],
    ["began with rows", rivals(2, { began: "with rows" })],
    ["was accepted by a person", { ...rivals(), accepted: [OTHER] }],
  ])("spares a second cluster that %s", (_about, more) => {
    expect(last(founding, more).state).toBe("needs-person");
  });

  test("spares a young site whose accidental cluster has outgrown it", () => {
    const young = { totalRows: 40, bornMs: -60_000, began: "empty", lastWriteMs: 0, written: [] } as const;
    const outgrown = {
      rows: both({ [CLUSTER]: 40, [OTHER]: 900 }),
      clusters: both({ [CLUSTER]: young, [OTHER]: { ...young, totalRows: 900, bornMs: 0 } }),
    };
    // m3 had joined the accident, until its disk was mounted.
    const mounted = (state: State) => state.cluster(OTHER, [1, 2, 3]).set(3, new State(3, state.database).members[2]!);
    const unborn = both({ ...outgrown.clusters.nb, [OTHER]: { ...young, totalRows: 900, bornMs: undefined } });
    expect(last(mounted, { ...outgrown, clusters: unborn }).text).toContain("recorded as the original cluster");
    for (const more of [outgrown, { ...outgrown, history: undefined }])
      expect(last(mounted, more).state).toBe("needs-person");
  });

  test("acts while a host is dead, although the recovery must wait for it", async () => {
    const fault = (state: State) => state.cluster(OTHER, [1]).with("unreachable", 3);
    expect(first(fault, rivals()).state).toBe("waiting");
    const decision = decisions(fault, rivals())[2]!;
    if (!("plan" in decision)) expect.fail(decision.text);
    expect(stepsOf(decision)).toEqual(["pause", "stop-accidental"]);
    const survey = surveyOf(fault, { history: seen(), ...rivals() });
    const simulated = await rehearseInSurvey(decision.plan, site, survey, { budgetMs: Infinity, variationsMax: 4 });
    expect(simulated.blockers).toEqual([]);
    expect(last((state) => fault(state).with("dead", 1), rivals()).code).toBe("members-visible");
  });

  test("reports its own refusal before the evidence time has passed", () => {
    const interrupted = { hosts: { records: [record("stopped")] }, actions: [did("rebuild", "begun")] };
    const [, , third] = decisions(founding, { ...rivals(), ...interrupted });
    expect(third).toMatchObject({ state: "needs-person", code: "no-interrupted-rebuild" });
  });

  test("is needed for giving up rows without a rebuild", () => {
    const stopped = (state: State) => firstAlone(state).with("dead", 1);
    expect(last(stopped, rivals())).toMatchObject({ state: "acting", key: "rejoin m1" });
    expect(last(stopped, { ...rivals(), may: ["rejoin", "rebuild"] }).state).toBe("needs-person");
    expect(last(stopped, { ...rivals(), m1: { ...DISK, isRoot: true } }).text).toContain("its disk is mounted");
  });

  test("alerts when it is needed again after three successes", () => {
    const actions = [1, 2, 3].map(() => did("contain m1"));
    expect(first(firstAlone, { ...rivals(), actions })).toMatchObject({ state: "stopped", code: "already-tried" });
  });

  test.each([
    [1, 9_000, "waiting"],
    [1, 10_000, "acting"],
    [3, 39_000, "needs-person"],
    [3, 40_000, "acting"],
    [50, 300_000, "acting"],
  ])("after %i failures, the last %i ms ago, is %s", (count, ageMs, state) => {
    const actions = Array.from({ length: count }, () => ({ ...did("contain m1", "failed"), ageMs }));
    expect(first(northboundStopped, { ...rivals(), actions }).state).toBe(state);
  });

  test("is not held back by the daily limit", () => {
    const actions = [1, 2, 3, 4, 5, 6].map((n) => did(`start m${n}`));
    expect(first(firstAlone, { ...rivals(), actions })).toMatchObject({ state: "acting", action: "contain" });
  });

  test("alerts at once if a hold of the gate prevents it, but not during an operator's plan", () => {
    const blocked = { ...rivals(), otherOperation: "an operation" };
    expect(first(firstAlone, { ...blocked, isGateHeld: true }).state).toBe("needs-person");
    expect(first(firstAlone, blocked).state).toBe("waiting");
  });

  test("ends its own pause when the real cluster is back, and no other pause", () => {
    expect(stepsOf(last((state) => state, { ...PAUSED, actions: [did("contain m1")] }))).toEqual(["resume"]);
    expect(last((state) => state, PAUSED).state).toBe("idle");
    const earlier = { ...did("contain m1"), ageMs: 1_000 };
    const operators = (stage: "prepared" | "undone") => ({
      ...PAUSED.hosts,
      records: [record(stage, { plan: "0000bbbb", isPaused: true })],
    });
    for (const more of [
      { ...PAUSED, actions: [earlier, did("resume ovn-northd")] },
      { ...PAUSED, actions: [{ ...earlier, ageMs: 60 * 86_400_000 }] },
      { hosts: operators("prepared"), actions: [earlier] },
      { hosts: operators("undone"), actions: [earlier] },
    ])
      expect(last((state) => state, more).state).toBe("idle");
  });

  test("owns a pause until a survey has shown that it ended, and no longer", () => {
    const contained = { ...did("contain m1"), ageMs: 1_000 };
    const actions = [contained, did("rebuild", "done", "0000bbbb")];
    expect(stepsOf(last((state) => state, { ...PAUSED, actions, cleanedUp: [] }))).toEqual(["resume"]);
    expect(last((state) => state, { ...PAUSED, actions: [contained], cleanedUp: [contained.id] }).state).toBe("idle");
  });

  test("calls a person if it cannot end its pause", () => {
    const actions = [did("contain m1"), ...[1, 2, 3].map(() => did("resume ovn-northd", "failed"))];
    expect(last((state) => state, { ...PAUSED, actions }).state).toBe("needs-person");
  });

  test("ends its pause also when the actions of the day are used up", () => {
    const actions = [1, 2, 3, 4, 5, 6].map((n) => did(`contain m${n}`));
    expect(last((state) => state, { ...PAUSED, actions })).toMatchObject({ state: "acting", key: "resume ovn-northd" });
  });
});

describe("an ovn-northd that does not respond", () => {
  const busy = { ...rivals(), hosts: { northd: { m1: "standby", m2: "standby", m3: "silent" } } } as const;
  const planOf = (fault: (state: State) => State, given: Case) => {
    const decision = first(fault, given);
    return "plan" in decision ? decision.plan : expect.fail(decision.text);
  };

  test.each([firstAlone, founding])(
    "does not keep the other Northbound running, and that is safe (%#)",
    async (fault) => {
      const plan = planOf(fault, busy);
      const effects = plan.steps.flatMap(({ effects = [] }) => effects);
      expect(effects.filter(({ type }) => type === "pause northd").map(({ member }) => member)).toEqual(["m1", "m2"]);
      expect(new Set(effects.filter(({ type }) => type === "stop").map(({ database }) => database))).toEqual(
        new Set([NB]),
      );
      const survey = surveyOf(fault, { history: seen(), ...busy });
      const simulated = await rehearseInSurvey(plan, site, survey, { budgetMs: Infinity, variationsMax: 4 });
      expect(simulated.blockers).toEqual([]);
    },
  );

  test("nor does a pause that keeps failing for another reason", () => {
    const actions = [
      did("contain m1", "refused"),
      { ...did("contain m1 (Northbound only)", "refused"), ageMs: 20_000 },
    ];
    expect(stepsOf(first(firstAlone, { ...rivals(), actions }))).toEqual(["stop-accidental"]);
  });

  test.each([
    [[], ["pause northd m1", "pause northd m2", "stop m1", "resume northd m2"]],
    [[did("contain m1", "refused")], ["pause northd m1", "stop m1"]],
  ])("the instance beside the other Southbound stays paused (%#)", (actions, expected) => {
    const effects = planOf(firstAlone, { ...busy, actions }).steps.flatMap(({ effects = [] }) => effects);
    expect(effects.map(({ type, member }) => `${type} ${member}`)).toEqual(expected);
  });

  test("must be paused before the other Southbound stops, and before the active instance is", () => {
    const hosts = { northd: { m1: "standby", m2: "active", m3: "silent" } } as const;
    const [pause] = planOf(northboundStopped, { ...busy, hosts }).steps;
    expect(pause?.do).toMatchObject(["m1", "m3", "m2"].map((at) => ({ at, verb: "pause", lane: "ovn-northd" })));
  });

  test.each(["active", "cut off"] as const)("does not get the lock of an instance that is %s", (m2) => {
    const { steps } = planOf(firstAlone, { ...busy, hosts: { northd: { m1: "silent", m2, m3: "standby" } } });
    expect(steps.find(({ id }) => id === "pause")?.do).toMatchObject([{ at: "m3" }]);
  });
});

describe("after a failed action", () => {
  const open = record("prepared", { kind: "keeper", isPaused: true, successions: [] });

  test("the keeper ends its pause, and closes its record", () => {
    const closing = { state: "acting", plan: { supersedes: [open.plan] } };
    const paused = { hosts: { ...PAUSED.hosts, records: [open] }, may: ["rejoin"] } as const;
    expect(first((state) => state, paused)).toMatchObject({ ...closing, action: "resume" });
    expect(first((state) => state, { hosts: { records: [open] } })).toMatchObject({
      ...closing,
      action: "close-records",
    });
  });

  test("the record stays open while an instance may be paused, or if it is an operator's", () => {
    const northd = { m1: "active", m2: "silent", m3: "standby" } as const;
    for (const hosts of [{ northd, records: [open] }, { records: [{ ...open, kind: "recovery" }] }])
      expect(first((state) => state, { hosts }).state).not.toBe("acting");
  });
});

describe("a stopped ovn-northd", () => {
  const stopped = { hadNorthd: true, hosts: { northd: { m1: "stopped", m2: "stopped", m3: "stopped" } } } as const;

  test("is started together with the databases of its member", () => {
    expect(stepsOf(last((state) => state.with("dead", 1, 2, 3), stopped))).toContain("start-northd");
  });

  test("is not started on a member whose other database has no file yet", () => {
    const fault = (state: State) => state.with(state.database === NB ? "dead" : "wiped", 3);
    expect(stepsOf(last(fault, stopped))).toEqual(["start.nb.m3", "prove.nb"]);
  });

  test("keeps the keeper from being idle, like every critical notice", () => {
    const notice = { code: "northd-down", severity: "critical", text: "", remedy: "", command: [] } as const;
    const states = decisions((state) => state, { ...stopped, notices: [notice] }).map(
      ({ state, code }) => `${state} ${code}`,
    );
    expect(new Set(states)).toEqual(new Set(["waiting northd-down", "needs-person northd-down"]));
    expect(last((state) => state, { notices: [{ ...notice, severity: "warning" }] }).state).toBe("idle");
  });
});
