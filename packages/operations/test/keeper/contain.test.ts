/** When the keeper stops a newly bootstrapped cluster, and how it treats ovn-northd. */
import { describe, expect, test } from "vitest";
import { rehearseInSurvey } from "../../src/index.ts";
import { both, record, rivals, site, surveyOf } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER, State } from "../rehearse/states.ts";
import { type Case, DISK, decisions, did, firstAlone, founding, last, PAUSED, seen, stepsOf } from "./rounds.ts";

const first = (fault: (state: State) => State, given: Case) => decisions(fault, given)[0]!;
const northboundStopped = (state: State) =>
  state.database === NB ? firstAlone(state).with("dead", 1) : firstAlone(state);

describe("contain", () => {
  test("acts at the first sighting, moves no file, and pauses nothing", () => {
    expect(stepsOf(decisions(founding, rivals())[0]!)).toEqual(["stop-accidental"]);
  });

  test("stops Northbound first if the real Southbound works", () => {
    expect(stepsOf(decisions(firstAlone, rivals())[0]!)).toEqual(["stop-northbound", "stop-accidental"]);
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
    expect(stepsOf(decision)).toEqual(["stop-accidental"]);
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
    const resumed = record("done", { plan: "0000bbbb", kind: "keeper", supersedes: ["0000aaaa"], successions: [] });
    const hosts = { ...PAUSED.hosts, records: [resumed, ...PAUSED.hosts.records] };
    expect(last((state) => state, { hosts, actions: [did("contain m1")] }).state).toBe("idle");
  });

  test.each(["prepared", "undone"] as const)(
    "alerts before the evidence time if an operator's %s plan has left a pause",
    (stage) => {
      const hosts = {
        ...PAUSED.hosts,
        records: [record(stage, { plan: "0000bbbb", isPaused: true, successions: [] })],
      };
      const [, , third] = decisions((state) => state, {
        hosts,
        actions: [did("contain m1")],
        limits: { evidenceSeconds: 300 },
      });
      expect(third).toMatchObject({ state: "needs-person", code: "plan-unfinished" });
    },
  );

  test("resumes only the instances with the site's rows while a silent host serves another Northbound, and then alerts", () => {
    const silent = (state: State) => firstAlone(state).set(1, { isUnreachable: true });
    const known = { northboundProbes: { m1: "other" }, northdCaches: { m2: "other", m3: "own" } } as const;
    const given = {
      hosts: { ...PAUSED.hosts, ...known },
      actions: [did("contain m1")],
      limits: { evidenceSeconds: 300 },
    };
    expect(first(silent, given)).toMatchObject({
      state: "acting",
      plan: { steps: [{ do: [{ at: "m3" }] }], leftPaused: ["m2"] },
    });
    const [, , third] = decisions(silent, {
      ...given,
      hosts: { ...given.hosts, northd: { m2: "paused", m3: "active" } },
    });
    expect(third).toMatchObject({ state: "needs-person", code: "plan-is-automatic" });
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

test.each([firstAlone, founding])("an ovn-northd that does not respond does not change a containment (%#)", (fault) => {
  const busy = { ...rivals(), hosts: { northd: { m1: "standby", m2: "standby", m3: "silent" } } } as const;
  expect(first(fault, busy)).toEqual(first(fault, rivals()));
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
