/** The standard installation's keeper: what `heal` allows, and how soon it acts. */
import { describe, expect, test } from "vitest";
import { rivals, spares } from "../recovery/surveys.ts";
import { CLUSTER, OTHER, type State } from "../rehearse/states.ts";
import {
  type Case,
  DISK,
  decisions,
  did,
  firstAlone,
  founding,
  LAST,
  last,
  seen,
  twoWiped,
  VOLUMES,
} from "./rounds.ts";

type Fault = (state: State) => State;

const allWiped: Fault = (state) => state.with("wiped", 1, 2, 3);
const oneWiped: Fault = (state) => state.with("wiped", 1);
const bootstrapped: Fault = (state) => state.cluster(OTHER, [1, 2, 3]);

const continuous = (index = LAST) =>
  spares({ kind: "standalone file", isContinuous: true, path: "/backup/continuous/file.db", index, term: undefined });
const observed = (addresses: string[] | undefined) => ({
  [CLUSTER]: { applied: {}, memberServers: [], unknownServers: [], addresses },
});
const STANDARD: Case = { may: ["heal"], backups: continuous(), observed: observed([]) };
const BLOCKED = { m1: "wiped", m2: "wiped", m3: "wiped" } as const;
const BOUND = Object.fromEntries(Object.entries(VOLUMES).map(([name, one]) => [name, { ...one, directory: "/data" }]));

describe("heal", () => {
  test.each<[string, Fault]>([
    ["restore", allWiped],
    ["rebuild", twoWiped],
    ["rejoin", oneWiped],
    ["start", (state) => state.with("dead", 1)],
  ])("allows %s", (action, fault) => {
    expect(last(fault, STANDARD)).toMatchObject({ state: "acting", action });
  });

  test.each<[string, Fault]>([
    ["restore", bootstrapped],
    ["rebuild", founding],
  ])("allows no %s that sets clients' rows aside, unlike that entry", (action, fault) => {
    const given = { ...STANDARD, ...rivals() };
    expect(decisions(fault, given).filter(({ state }) => state === "acting")).toEqual([]);
    expect(last(fault, given)).toMatchObject({ state: "needs-person", code: "nothing-discarded" });
    expect(last(fault, { ...given, may: ["heal", action as "rebuild"] })).toMatchObject({ state: "acting", action });
  });

  test("with contain, sets those rows aside once their cluster is stopped", () => {
    const stopped: Fault = (state) => bootstrapped(state).with("dead", 1, 2, 3);
    const decision = last(stopped, { ...STANDARD, ...rivals(), may: ["heal", "contain"] });
    expect(decision).toMatchObject({ state: "acting", action: "restore" });
  });

  test("does not rebuild from a survivor that lacks writes of the continuous backup", () => {
    const given = { ...STANDARD, backups: continuous(LAST + 1), observed: observed(undefined) };
    expect(last(twoWiped, given)).toMatchObject({ state: "needs-person", code: "all-members-in-site" });
  });

  test("restores a backup that lacks entries which no disk has, unless the site file sets a lower limit", () => {
    const given = { ...STANDARD, history: seen(LAST + 8) };
    const losses = expect.arrayContaining([expect.stringContaining("[nb] at least 8 ")]);
    expect(last(allWiped, given)).toMatchObject({ state: "acting", action: "restore", losses });
    expect(last(allWiped, { ...given, limits: { restoreMaxLostEntries: 0 } }).code).toBe("backup-has-last-commit");
  });
});

describe("a wipe that the guards prove", () => {
  test.each<[string, Fault, NonNullable<Case["guards"]>]>([
    ["restore", allWiped, BLOCKED],
    ["rebuild", twoWiped, { ...BLOCKED, m3: "admitted" }],
    ["rejoin", oneWiped, { m1: "wiped" }],
  ])("gets its %s in the first round", (action, fault, guards) => {
    expect(decisions(fault, { ...STANDARD, guards })[0]).toMatchObject({ state: "acting", action });
  });

  test("is no wipe if the pods have another directory of the same disk, as before a bind mount", () => {
    const given = { ...STANDARD, guards: BLOCKED, volumes: BOUND };
    expect(decisions(allWiped, { ...given, directory: "/data" })[0]?.state).toBe("acting");
    expect(last(allWiped, { ...given, directory: "/etc/origin/ovn" }).code).toBe("same-file-systems");
  });

  test("gets a second rejoin on the same day, unlike another wipe", () => {
    const given = { ...STANDARD, actions: [did("rejoin m1")] };
    expect(last(oneWiped, { ...given, guards: { m1: "wiped" } })).toMatchObject({ state: "acting", action: "rejoin" });
    expect(last(oneWiped, given).code).toBe("already-tried");
  });

  test.each<[string, Fault, Case]>([
    ["one guard has not run in this boot", allWiped, { guards: { m1: "wiped", m2: "wiped" } }],
    ["one guard has found another file system", allWiped, { guards: { ...BLOCKED, m3: "refused" } }],
    ["one file was deleted after its server had started", allWiped, { guards: { ...BLOCKED, m3: "admitted" } }],
    ["a directory has moved to the root file system", allWiped, { guards: BLOCKED, m1: { ...DISK, isRoot: true } }],
    ["the guard does not say which directory its pod has", allWiped, { guards: BLOCKED, volumes: BOUND }],
    ["the keeper has never seen the member's file", oneWiped, { guards: { m1: "wiped" }, volumes: {} }],
    ["a host is down", (state) => twoWiped(state).with("unreachable", 3), { guards: BLOCKED }],
    ["an operator holds the lock", allWiped, { guards: BLOCKED, otherOperation: "a restore is running" }],
  ])("is not proved if %s", (_about, fault, given) => {
    const states = decisions(fault, { ...STANDARD, ...given }).map(({ state }) => state);
    expect(states.slice(0, 3)).toEqual(["waiting", "waiting", "waiting"]);
  });
});

describe("the evidence time", () => {
  const statesOf = (given: Case) => decisions(allWiped, { ...STANDARD, ...given }).map(({ state }) => state);
  const limits = { evidenceSeconds: 250 };

  test("includes the keeper's own slow inspections, but not a long pause", () => {
    expect(statesOf({ limits, pace: { everyMs: 130_000, pausedMs: 2_000 } })[2]).toBe("acting");
    expect(statesOf({ limits, pace: { everyMs: 130_000, pausedMs: 61_000 } })).not.toContain("acting");
  });

  test("ends at the announced time, and the files are prepared before that", () => {
    const all = decisions(allWiped, { ...STANDARD, pace: { everyMs: 14_000, pausedMs: 2_000 } });
    // The last round is 56 s after the first, and the evidence time is 60 s.
    expect([all[2]?.state, all[4]?.state]).toEqual(["waiting", "acting"]);
    expect(all[0]?.text).toContain("The repair is due at");
    expect(all.map(({ dueMs }) => dueMs)).toEqual(all.map(() => all[0]?.dueMs ?? Number.NaN));
  });

  test("is never announced to end in the past", () => {
    const [first] = decisions(allWiped, { ...STANDARD, pace: { everyMs: 70_000, pausedMs: 0, lateMs: 65_000 } });
    expect(first?.text).toContain("The repair follows as soon as 3 checks have shown the fault");
  });
});

test("a second cluster that the keeper may not stop raises an alert before the evidence time ends", () => {
  const all = decisions(firstAlone, { ...STANDARD, ...rivals(), limits: { evidenceSeconds: 300 } });
  expect(all[2]).toMatchObject({ state: "needs-person", text: expect.stringContaining("a second cluster on m1") });
});
