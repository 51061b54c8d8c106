/** Harmful plans are refused, and their harmless twins are not. */
import { describe, expect, it } from "vitest";
import type { StepEffect } from "../../src/plan/effect.ts";
import { makePlan, type PlanKind } from "../../src/plan/plan.ts";
import { renderPlan } from "../../src/plan/render.ts";
import { serviceEffects } from "../../src/plan/site.ts";
import { observed as checks, type Step, step } from "../../src/plan/step.ts";
import { planTimer } from "../../src/planners/timer.ts";
import { rehearsePlan, type RehearsePlanOptions } from "../../src/rehearse/edge/rehearse-plan.ts";
import { addressOf, CLUSTER, idOf, NB, observed, OTHER, outcomeOf, SB, siteOf, State } from "./states.ts";

const database = NB;
type Part = Partial<Step> & { readonly effects: readonly StepEffect[] };
const on = (type: "start" | "stop" | "restart" | "take file" | "return file", ...members: number[]): Part => ({
  effects: members.map((n) => ({ type, database, member: `m${n}` })),
});
const kick = (n: number): Part => ({ effects: [{ type: "kick", database, member: "m1", serverId: idOf(n) }] });
const join = (through: number, ...members: number[]): Part => ({
  effects: members.map((n) => ({ type: "join", database, member: `m${n}`, through: [`m${through}`] })),
});
const undone = (part: Part, { effects }: Part): Part => ({
  ...part,
  undo: { kind: "actions", title: "", before: [], actions: [], effects },
});
const LEADER: Part = { effects: [], after: checks({ type: "one-leader", database }) };
const rejoin = (through: number, ...members: number[]): Part[] => [
  on("stop", ...members),
  on("take file", ...members),
  join(through, ...members),
  on("start", ...members),
];
const rebuild = (from: string | undefined, ...others: number[]): Part[] => [
  on("stop", 1, ...others),
  on("take file", 1, ...others),
  { effects: [{ type: "create", database, member: "m1", ...(from && { from }) }] },
  join(1, ...others),
  on("start", 1),
  on("start", ...others),
];

type Options = RehearsePlanOptions & { readonly kind?: PlanKind; readonly sb?: State; readonly clusterId?: string };

function outcome(state: State, parts: readonly Part[], { kind = "recovery", sb, clusterId, ...options }: Options = {}) {
  const seen = observed(state, ...(sb === undefined ? [] : [sb]));
  const steps = parts.map((part) => ({ ...step({ id: "stop", phase: "change", title: "" }), ...part }));
  const site = { ...siteOf(state.members.length), ...(clusterId && { expected: { clusterIds: { [NB]: clusterId } } }) };
  return outcomeOf(makePlan(seen, { kind, title: "", databases: [NB], steps }), site, seen, options);
}

describe("other clusters", () => {
  it("refuses to join the hosts of another healthy cluster into ours", async () => {
    const state = new State(6).cluster(CLUSTER, [1, 2, 3]).cluster(OTHER, [4, 5, 6]);
    expect(await outcome(state, rejoin(1, 4, 5, 6), { clusterId: CLUSTER })).toBe(`OTHER_CLUSTER_HARMED ${NB} m4`);
  });

  it("refuses to set the majority aside after a minority was rebuilt, unless the operator accepts that", async () => {
    const state = new State().cluster(OTHER, [1]);
    expect(await outcome(state, rejoin(1, 2, 3))).toBe(`QUORUM_LOST ${NB}`);
    expect(await outcome(state, rejoin(1, 2, 3), { clusterId: OTHER })).toBe(`OTHER_CLUSTER_HARMED ${NB} m2`);
    expect(await outcome(state, rejoin(1, 2, 3), { clusterId: OTHER, accept: ["SECOND_CLUSTER"] })).toBe("passed");
  });

  it("gives up the cluster of two wiped members, and not the only real file", async () => {
    const state = new State().cluster(OTHER, [1, 2]);
    expect(await outcome(state, rebuild("m3", 2, 3))).toBe("passed");
    expect(await outcome(state, rebuild("m1", 2, 3))).toBe(`WRITES_LOST ${NB}`);
    expect(await outcome(state, rejoin(1, 3))).toBe(`WRITES_LOST ${NB}`);
  });

  it("refuses to rebuild a minority while the others only time out", async () => {
    const state = new State().with("unreachable", 2, 3);
    expect(await outcome(state, rebuild("m1"))).toMatch(/^(SPLIT_BRAIN|WRITES_LOST) /);
    expect(await outcome(state, rebuild(undefined))).toBe(`SPLIT_BRAIN ${NB}`);
    expect(await outcome(state, rebuild("m1"), { stopped: ["m2", "m3"] })).toBe("passed");
  });
});

describe("acknowledged writes", () => {
  const state = new State().with("dead", 1).with("old", 2, 3);

  it("refuses a start in which old files can outvote the only newest one", async () => {
    expect(await outcome(state, [on("start", 1, 2, 3)])).toBe(`WRITES_LOST ${NB}`);
    expect(await outcome(state, [on("start", 1, 2), LEADER, on("start", 3)])).toBe("passed");
  });

  it("refuses a rebuild from an old file, but not an announced loss", async () => {
    expect(await outcome(state, rebuild("m2", 2, 3))).toBe(`WRITES_LOST ${NB}`);
    expect(await outcome(state, rebuild("m2", 2, 3), { accept: ["NEWER_FILE"] })).toBe("passed");
    expect(await outcome(state, rebuild("m1", 2, 3))).toBe("passed");
    expect(await outcome(state, rebuild(undefined, 2, 3))).toBe("passed");
  });

  it("counts what a silent member may have committed with a wiped one", async () => {
    const silent = new State().with("wiped", 2).with("unreachable", 3);
    expect(await outcome(silent, rebuild("m1", 2))).toBe(`WRITES_LOST ${NB}`);
  });

  it("does not count entries that only a deposed leader has", async () => {
    const deposed = new State().with("power cut", 1).with("old", 1).log(1, { lastIndex: 6_000_000_000 });
    expect(await outcome(deposed, [on("start", 1, 2, 3)])).toBe("passed");
  });
});

describe("members", () => {
  it("refuses to replace a member with a torn record that is only cut off", async () => {
    const parts = [on("stop", 3), kick(3), ...rejoin(1, 3)];
    expect(await outcome(new State().with("isolated", 3).set(3, { isTorn: true }), parts)).toBe(`MEMBER_LOST ${NB} m3`);
    expect(await outcome(new State().with("damaged", 3), parts)).toBe("passed");
  });

  it("refuses to kick a member that answers the operator", async () => {
    expect(await outcome(new State().with("isolated", 3), [kick(3)], { kind: "kick" })).toBe(`MEMBER_LOST ${NB} m3`);
    expect(await outcome(new State().with("unreachable", 3), [kick(3)], { kind: "kick" })).toBe("passed");
  });

  it("refuses to restart a server whose file was damaged under it", async () => {
    const state = new State();
    state.set(3, { afterStop: { file: { ...state.members[2]!.file!, isRefused: true } } });
    expect(await outcome(state, [on("restart", 3)])).toBe(`MEMBER_LOST ${NB} m3`);
  });
});

describe("quorum", () => {
  it("refuses a restart that also stops a server that the other database needs", async () => {
    const sb = new State(3, SB).with("dead", 3);
    const restart = (isShared: boolean): Part[] => [
      { effects: serviceEffects(siteOf(3, isShared), "restart", "m2", [NB]) },
    ];
    expect(await outcome(new State(), restart(true), { sb })).toBe(`QUORUM_LOST ${SB}`);
    expect(await outcome(new State(), restart(false), { sb })).toBe("passed");
  });

  it("stops at a check that fails, and does not call that a rehearsal", async () => {
    const guarded = { ...on("restart", 2), before: checks({ type: "tolerance", database, least: 1 }) };
    expect(await outcome(new State().with("dead", 3), [guarded])).toBe("stuck");
  });

  it("refuses an undo that stops the quorum that a start has brought back", async () => {
    const state = new State().with("dead", 2).with("isolated", 3);
    expect(await outcome(state, [undone(on("start", 2), on("stop", 2))])).toBe(`QUORUM_LOST ${NB}`);
    expect(await outcome(state, [on("start", 2)])).toBe("passed");
  });

  it("refuses an undo that forgets to start a server again", async () => {
    const rest = [undone(on("take file", 3), on("return file", 3)), on("return file", 3), on("start", 3)];
    expect(await outcome(new State(), [on("stop", 3), ...rest])).toBe(`MEMBER_LOST ${NB} m3`);
    expect(await outcome(new State(), [undone(on("stop", 3), on("start", 3)), ...rest])).toBe("passed");
  });
});

describe("limits", () => {
  const [site, seen] = [siteOf(3), observed(new State())];
  const plan = planTimer(site, seen, 2_000, { database });

  it("prints the number of variations, if there were at least 50", async () => {
    const shown = async (budgetMs: number) =>
      renderPlan(await rehearsePlan(plan, site, seen, { budgetMs, variationsMax: 50 }));
    expect(await shown(Infinity)).toContain("checked in 50 simulated runs");
    expect(await shown(0)).toContain("simulation incomplete");
  });

  it("does not rehearse a cluster that lists too many servers", async () => {
    const servers = Object.fromEntries(Array.from({ length: 100 }, (_, n) => [idOf(n), addressOf(n)]));
    expect(await outcome(new State().with("power cut", 1).log(1, { servers }), [on("start", 1)])).toBe("stuck");
  });

  it("ends when its signal is aborted", async () => {
    await expect(rehearsePlan(plan, site, seen, { signal: AbortSignal.abort() })).rejects.toThrow(/abort/);
  });
});
