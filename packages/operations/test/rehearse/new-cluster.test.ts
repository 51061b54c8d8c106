/** Plans that create a cluster from finished files: rebuilds and restores, whole, resumed and undone. */
import { describe, expect, it } from "vitest";
import type { Plan } from "../../src/plan/plan.ts";
import { initialState, type PlanState } from "../../src/plan/progress.ts";
import { rehearsalText } from "../../src/plan/render.ts";
import { rehearsePlan, type RehearsePlanOptions } from "../../src/rehearse/edge/rehearse-plan.ts";
import { ALL, act, majority, NEW, type Part, planOf, rebuild } from "./parts.ts";
import { CLUSTER, NB, observed, OTHER, outcomeOf, SB, siteOf, State } from "./states.ts";

type More = RehearsePlanOptions & { readonly plan?: Partial<Plan>; readonly done?: number };

/** `done`: the number of steps that are done. With a half, the next one is begun. */
function stateAfter(plan: Plan, done: number): PlanState {
  const steps = plan.steps.map(
    ({ id }, at) => [id, at + 1 <= done ? "done" : at < done ? "begun" : "waiting"] as const,
  );
  return { ...initialState(plan), steps: new Map(steps) };
}

function outcome(state: State, parts: readonly Part[], { plan: fields, done, ...more }: More = {}): Promise<string> {
  const seen = observed(state);
  const plan = planOf(seen, parts, { databases: [NB], ...fields });
  return outcomeOf(plan, siteOf(3), seen, { ...more, state: done === undefined ? undefined : stateAfter(plan, done) });
}

describe("finished files", () => {
  it("form one cluster with the entries of their source", async () => {
    const state = new State().with("dead", 1).with("old", 2).with("wiped", 3);
    expect(await outcome(state, rebuild([NB], "m1", []))).toBe("passed");
    expect(await outcome(state, rebuild([NB], "m2", []))).toBe(`WRITES_LOST ${NB}`);
  });

  it("work without a listed member, but not without most", async () => {
    const state = new State().with("dead", 1).with("wiped", 2, 3);
    const then = act("start northd", [NB], [1]);
    expect(await outcome(state, [...rebuild([NB], "m1", [], [1, 2]), then])).toBe("passed");
    expect(await outcome(state, [...rebuild([NB], "m1", [], [1]), then])).toBe("stuck");
  });

  it("may come from a backup while the last old server runs without its file", async () => {
    expect(await outcome(new State().with("wiped", 1, 2).with("deleted", 3), rebuild([NB], undefined, []))).toBe(
      "passed",
    );
  });

  it("may replace a cluster that the plan gives up, and no other", async () => {
    const state = new State().cluster(OTHER, ALL, 9).with("dead", 3);
    state.set(3, { file: new State().members[2]?.file });
    const parts = rebuild([NB], "m3", [1, 2]);
    expect(await outcome(state, parts)).toBe(`WRITES_LOST ${NB}`);
    expect(await outcome(state, parts, { plan: { givesUp: { [NB]: [OTHER] } } })).toBe("passed");
  });
});

describe("a restore", () => {
  const plan = { kind: "restore" } as const;

  it("gives up the writes of a working cluster", async () => {
    expect(await outcome(new State(), rebuild([NB], undefined), { plan })).toBe("passed");
    expect(await outcome(new State().with("old", 3), rebuild([NB], "m3", [1, 2]), { plan })).toBe("passed");
    expect(await outcome(new State().with("deleted", 1, 2), rebuild([NB], undefined, [3]), { plan })).toBe("passed");
  });

  it("is not blamed for a member that a cut link keeps from joining", async () => {
    const effects: Part["effects"] = [
      { type: "create", database: NB, member: "m1" },
      ...["m2", "m3"].map((member) => ({ type: "join", database: NB, member, through: ["m1"] }) as const),
    ];
    const parts = rebuild([NB], undefined).map((part) => (part.id === "place" ? { ...part, effects } : part));
    expect(await outcome(new State().with("isolated", 3), parts, { plan })).toBe("passed");
  });

  it("gives up no member, and its undo no quorum", async () => {
    expect(await outcome(new State(), rebuild([NB], undefined, [1, 2], [1, 2]), { plan })).toBe(`MEMBER_LOST ${NB} m3`);
    expect(await outcome(new State(), rebuild([NB], undefined, []), { plan })).toBe(`QUORUM_LOST ${NB}`);
  });
});

describe.each(["recovery", "restore"] as const)("a %s that was begun", (kind) => {
  const parts = rebuild([NB], "m1");
  const plan = { kind, ...(kind === "recovery" && { clusterIds: { [NB]: CLUSTER } }) };
  const stopped = () => new State().with("power cut", 1);
  const placed = (...members: number[]) =>
    stopped()
      .cluster(NEW, ALL, 1_800_000_000_000)
      .with("wiped", ...ALL.filter((n) => !members.includes(n)));

  it.each<[string, number, State]>([
    ["one server is stopped", 0.5, new State().with("dead", 2)],
    ["all are stopped", 1, stopped()],
    ["the source is moved away", 1.5, stopped().with("wiped", 1)],
    ["all files are moved away", 2, stopped().with("wiped", ...ALL)],
    ["one new file is in place", 2.5, placed(2)],
    ["all new files are in place", 3, placed(...ALL)],
    ["two new servers run", 3.5, new State().cluster(NEW, ALL).with("dead", 3)],
  ])("can be resumed and undone when %s", async (_name, done, state) => {
    expect(await outcome(state, parts, { plan, done })).toBe("passed");
    expect(await outcome(state, parts, { plan, done, undo: true })).toBe("passed");
  });
});

it("a restore can be undone although some members had no files before it", async () => {
  const members = ALL.map((n) => ({ name: `m${n}`, where: "", addresses: {}, bootstraps: false, hadFiles: n === 3 }));
  const more = { plan: { kind: "restore", members }, done: 4, undo: "lose writes" } as const;
  expect(await outcome(new State().cluster(NEW, ALL), rebuild([NB], undefined, [3]), more)).toBe("passed");
});

describe("what has changed since a plan was begun", () => {
  it("refuses the rest if it would now cost the quorum", async () => {
    const parts = [1, 2].flatMap((n) => [
      act("stop", [NB], [n]),
      { ...act("start", [NB], [n]), after: majority([NB], CLUSTER) },
    ]);
    expect(await outcome(new State(), parts, { done: 2 })).toBe("passed");
    expect(await outcome(new State().with("dead", 3), parts, { done: 2 })).toBe(`QUORUM_LOST ${NB}`);
  });

  it("refuses an undo that would now cost the quorum", async () => {
    const parts = [act("start", [NB], [2], "stop")];
    expect(await outcome(new State(), parts, { done: 1, undo: true })).toBe("passed");
    expect(await outcome(new State().with("dead", 3), parts, { done: 1, undo: true })).toBe(`QUORUM_LOST ${NB}`);
  });

  it("refuses an undo that drops the writes of a new cluster which something else has started", async () => {
    const parts = [...rebuild([NB], undefined).slice(0, 3), { ...act("start", [NB], ALL, "stop"), effects: [] }];
    const state = new State().cluster(NEW, ALL);
    const more = { plan: { kind: "restore" }, done: 4 } as const;
    expect(await outcome(state, parts, { ...more, undo: true })).toBe(`WRITES_LOST ${NB}`);
    expect(await outcome(state, parts, { ...more, undo: "lose writes" })).toBe("passed");
  });
});

it.each<[string, readonly Part[], RehearsePlanOptions]>([
  ["no step changes a server", [{ effects: [] }], {}],
  ["no remaining step changes a server", [act("start", [NB], [1], "stop")], { undo: true }],
  ["no OVN_Southbound server or database file could be read", [act("start", [SB], [1])], {}],
  [
    'the simulation could not get past the step "part 1"',
    [{ ...act("start", [NB], [1]), before: majority([NB], NEW) }],
    {},
  ],
  ["the time limit was reached after 1 of 50 simulated runs", [act("start", [NB], [1])], { budgetMs: 0 }],
])("a plan that is not rehearsed says why: %s", async (reason, parts, options) => {
  const seen = observed(new State());
  const plan = await rehearsePlan(planOf(seen, parts), siteOf(3), seen, { variationsMax: 2, ...options });
  const label = options.budgetMs === 0 ? "simulation incomplete" : "not checked by simulation";
  expect(rehearsalText(plan)).toContain(`${label}: ${reason}`);
});
