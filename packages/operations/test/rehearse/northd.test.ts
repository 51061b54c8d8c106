/** No plan may let ovn-northd derive the real Southbound from an emptier Northbound. */
import { describe, expect, it } from "vitest";
import type { Plan } from "../../src/plan/plan.ts";
import type { RehearsePlanOptions } from "../../src/rehearse/edge/rehearse-plan.ts";
import { ALL, act, BOTH, majority, type Part, planOf, rebuild } from "./parts.ts";
import { CLUSTER, NB, observed, OTHER, outcomeOf, SB, siteOf, State } from "./states.ts";

const ERASES = /^SOUTHBOUND_ERASED /;
/** The instance runs on no member. */
const BY_UNSEEN = `SOUTHBOUND_ERASED ${SB}`;
const givesUp = { [NB]: [OTHER], [SB]: [OTHER] };
const counted = { [CLUSTER]: 200, [OTHER]: 1 };
const RUNNING = { m1: "standby", m2: "standby", m3: "active" } as const;
const all = (state: "paused" | "stopped") => ({ m1: state, m2: state, m3: state });
const pause = act("pause northd", [NB], ALL, "resume northd");
const resume = act("resume northd", [NB], ALL, "pause northd");

type More = RehearsePlanOptions & { readonly plan?: Partial<Plan>; readonly isShared?: boolean };

function outcome(stateOf: (database: string) => State, parts: readonly Part[], { plan, isShared, ...more }: More = {}) {
  const seen = observed(...BOTH.map(stateOf));
  const site = { ...siteOf(3, isShared), expected: { clusterIds: { [NB]: CLUSTER, [SB]: CLUSTER } } };
  const known = { northd: RUNNING, rows: { nb: counted, sb: counted }, variationsMax: 16 };
  return outcomeOf(planOf(seen, parts, plan), site, seen, { ...known, ...more });
}

describe("the first member was wiped and has its own clusters, and the others are down", () => {
  const state = (database: string) => new State(3, database).cluster(OTHER, [1]).with("dead", 2, 3);
  const start = (database: string): Part => ({
    ...act("start", [database], [2, 3]),
    after: majority([database], CLUSTER),
  });
  const onlySouthbound = [act("stop", [SB], [1]), start(SB)];
  const plan = { databases: [SB] };

  it("refuses to repair Southbound alone", async () => {
    expect(await outcome(state, [...onlySouthbound, act("reset northd", [NB], ALL)], { plan })).toMatch(ERASES);
    expect(await outcome(state, onlySouthbound, { plan })).toMatch(ERASES);
  });

  it("assumes an instance elsewhere, even if none runs on the members", async () => {
    expect(await outcome(state, onlySouthbound, { plan, northd: all("stopped") })).toBe(BY_UNSEEN);
  });

  it("passes that if ovn-northd was not surveyed, or the other Northbound is not emptier", async () => {
    expect(await outcome(state, onlySouthbound, { plan, northd: undefined })).toBe("passed");
    expect(await outcome(state, onlySouthbound, { plan, rows: { nb: { ...counted, [OTHER]: 200 } } })).toBe("passed");
  });

  it("knows that only a paused instance still trusts the rows of a stopped Northbound", async () => {
    const parts = [act("stop", BOTH, [1]), start(SB), start(NB)];
    expect(await outcome(state, parts, { plan: { givesUp } })).toBe("passed");
    for (const northd of [RUNNING, undefined])
      expect(await outcome(state, [pause, ...parts, resume], { plan: { givesUp }, northd })).toMatch(ERASES);
  });

  it("refuses an undo that brings the emptier Northbound back to a Southbound that the plan has started", async () => {
    const parts = [act("stop", BOTH, [1], "start"), start(SB), start(NB)];
    expect(await outcome(state, parts, { plan: { givesUp } })).toMatch(ERASES);
  });
});

describe("the first member was wiped and has its own clusters, and the others work", () => {
  const state = (database: string) => new State(3, database).cluster(OTHER, [1]);
  const plan = { givesUp };
  const stop = act("stop", BOTH, [1]);

  it("refuses to stop the other Southbound first, unless a good instance holds the lock", async () => {
    const northd = { m1: "active", m2: "stopped", m3: "stopped" } as const;
    expect(await outcome(state, [stop], { plan, northd })).toMatch(ERASES);
    expect(await outcome(state, [act("stop", [NB], [1]), stop], { plan, northd })).toBe("passed");
    expect(await outcome(state, [stop], { plan, northdCaches: { m3: "own" } })).toBe("passed");
  });

  it("refuses to pause the lock holder, because an instance elsewhere may be next", async () => {
    expect(await outcome(state, [pause, stop], { plan })).toBe(BY_UNSEEN);
  });

  it("refuses that behind a fence too, unless the plan states that it must not be interrupted", async () => {
    const parts = [act("pause northd", [NB], ALL), stop].map((part) => ({ ...part, fence: ["m1", "m2", "m3"] }));
    expect(await outcome(state, parts, { plan })).toMatch(ERASES);
    const warned = { plan: { ...plan, warnings: [{ code: "NEEDS_FENCE", text: "" }] } } as const;
    expect(await outcome(state, parts, warned)).toBe("passed");
    expect(
      await outcome(
        state,
        parts.map((part) => ({ ...part, fence: ["m1"] })),
        warned,
      ),
    ).toMatch(ERASES);
  });

  it("refuses a Southbound election, but not the restart of a follower", async () => {
    const onlyNorthbound = (database: string) => (database === NB ? state(NB) : new State(3, SB));
    const restart = (n: number) => [act("stop", [SB], [n]), act("start", [SB], [n])];
    expect(await outcome(onlyNorthbound, restart(3))).toBe("passed");
    expect(await outcome(onlyNorthbound, restart(1))).toMatch(ERASES);
  });

  it.each([
    ["start northd", "stopped"],
    ["resume northd", "paused"],
  ] as const)("refuses to %s while that member is silent, unless it is known to be down", async (type, before) => {
    const silent = (database: string) => state(database).set(1, { isUnreachable: true });
    const run = (more: More) =>
      outcome(silent, [act(type, [NB], [2, 3])], { northd: all(before), northboundProbes: {}, ...more });
    expect(await run({})).toBe(`SOUTHBOUND_ERASED ${SB} m2`);
    expect(await run({ northboundProbes: { m1: "other" }, stopped: ["m1"] })).toMatch(ERASES);
    expect(await run({ northboundProbes: { m1: "nothing" } })).toBe("passed");
    expect(await run({ stopped: ["m1"] })).toBe("passed");
  });
});

describe.each([
  ["two members", [1, 2], "m3"],
  ["all members", ALL, undefined],
])("%s were wiped and have their own clusters", (_name, wiped, from) => {
  const state = (database: string) => new State(3, database).cluster(OTHER, wiped);
  const steps = [act("stop", BOTH, wiped, "start"), ...rebuild(BOTH, from, from === undefined ? [] : [3])];
  const plan = { givesUp };

  it.each([false, true])("passes a rebuild and its undo (in pods: %s)", async (isShared) => {
    expect(await outcome(state, [...steps, act("reset northd", [NB], ALL)], { plan, isShared })).toBe("passed");
  });

  it("refuses a new Southbound beside the emptier Northbound", async () => {
    const parts = [...rebuild([SB], from), act("reset northd", [NB], ALL)];
    expect(await outcome(state, parts, { plan: { databases: [SB], givesUp: { [SB]: [OTHER] } } })).toMatch(ERASES);
  });
});
