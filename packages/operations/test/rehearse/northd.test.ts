/** No plan may let ovn-northd derive the real Southbound from an emptier Northbound. */
import { describe, expect, it } from "vitest";
import type { Plan } from "../../src/plan/plan.ts";
import type { RehearsePlanOptions } from "../../src/rehearse/edge/rehearse-plan.ts";
import { ALL, act, BOTH, majority, type Part, planOf, rebuild } from "./parts.ts";
import { CLUSTER, NB, observed, OTHER, outcomeOf, SB, siteOf, State } from "./states.ts";

const ERASES = /ovn-northd on m. could erase OVN_Southbound .* OVN_Northbound cluster a0c8/;
const givesUp = { [NB]: [OTHER], [SB]: [OTHER] };
const counted = { [CLUSTER]: 200, [OTHER]: 1 };
const all = (state: "active" | "stopped" | "unknown") => ({ m1: state, m2: state, m3: state });
const pause = act("pause northd", [NB], ALL, "resume northd");
const resume = act("resume northd", [NB], ALL, "pause northd");

type More = RehearsePlanOptions & { readonly plan?: Partial<Plan>; readonly isShared?: boolean };

function outcome(stateOf: (database: string) => State, parts: readonly Part[], { plan, isShared, ...more }: More = {}) {
  const seen = observed(...BOTH.map(stateOf));
  const site = { ...siteOf(3, isShared), expected: { clusterIds: { [NB]: CLUSTER, [SB]: CLUSTER } } };
  const known = { northd: all("active"), rows: { nb: counted, sb: counted }, variationsMax: 16 };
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

  it("passes that if no instance is known to run, or the other Northbound is not emptier", async () => {
    for (const northd of [undefined, {}, all("stopped"), all("unknown")])
      expect(await outcome(state, onlySouthbound, { plan, northd })).toBe("passed");
    expect(await outcome(state, onlySouthbound, { plan, rows: { nb: { ...counted, [OTHER]: 200 } } })).toBe("passed");
  });

  it("refuses to start or resume an instance while the emptier one is served", async () => {
    const started = [...onlySouthbound, act("start northd", [NB], [2])];
    expect(await outcome(state, started, { plan, northd: all("stopped") })).toMatch(
      /during step 3.* on m2 could erase/,
    );
    expect(await outcome(state, [pause, ...onlySouthbound, resume], { plan })).toMatch(ERASES);
  });

  it("knows that an instance keeps its rows when the emptier Northbound is stopped", async () => {
    const parts = [act("stop", BOTH, [1]), start(SB), start(NB)];
    expect(await outcome(state, parts, { plan: { givesUp } })).toMatch(ERASES);
    expect(await outcome(state, [pause, ...parts, resume], { plan: { givesUp } })).toBe("passed");
    const forgotten = act("pause northd", [NB], [1, 2], "resume northd");
    expect(await outcome(state, [forgotten, ...parts, resume], { plan: { givesUp } })).toMatch(/on m3 could erase/);
  });

  it("simulates the instances that the plan pauses, if the caller knows nothing of them", async () => {
    const parts = [act("stop", BOTH, [1]), start(SB), start(NB)];
    const blind = { plan: { givesUp }, northd: undefined, rows: undefined };
    expect(await outcome(state, [pause, ...parts, resume], blind)).toBe("passed");
    expect(await outcome(state, [...parts, pause, resume], blind)).toMatch(ERASES);
  });

  it("refuses an undo that brings the emptier Northbound back to a Southbound that the plan has started", async () => {
    const parts = [pause, act("stop", BOTH, [1], "start"), start(SB), start(NB), resume];
    expect(await outcome(state, parts, { plan: { givesUp } })).toMatch(/during the undo.* could erase/);
  });
});

describe("the first member was wiped and has its own clusters, and the others work", () => {
  const state = (database: string) => new State(3, database).cluster(OTHER, [1]);

  it("refuses to stop the Southbound that keeps an instance away from the real one", async () => {
    expect(await outcome(state, [act("stop", [SB], [1])], { plan: { givesUp } })).toMatch(ERASES);
    expect(await outcome(state, [pause, act("stop", BOTH, [1], "start"), resume], { plan: { givesUp } })).toBe(
      "passed",
    );
  });

  it("does not blame a plan for what can happen without it, but for a reset", async () => {
    const onlyNorthbound = (database: string) => (database === NB ? state(NB) : new State(3, SB));
    expect(await outcome(onlyNorthbound, [act("stop", [SB], [3]), act("start", [SB], [3])])).toBe("passed");
    expect(await outcome(onlyNorthbound, [act("reset northd", [NB], ALL)])).toMatch(ERASES);
  });
});

describe.each([
  ["two members", [1, 2], "m3"],
  ["all members", ALL, undefined],
])("%s were wiped and have their own clusters", (_name, wiped, from) => {
  const state = (database: string) => new State(3, database).cluster(OTHER, wiped);
  const steps = [act("stop", BOTH, wiped, "start"), ...rebuild(BOTH, from, from === undefined ? [] : [3])];
  const plan = { givesUp };

  it("passes a rebuild with a pause, and its undo", async () => {
    expect(await outcome(state, [pause, ...steps, resume], { plan })).toBe("passed");
    expect(await outcome(state, [pause, ...steps, resume, act("reset northd", [NB], ALL)], { plan })).toBe("passed");
  });

  it("refuses it without the pause, unless the instances end with their pods", async () => {
    expect(await outcome(state, steps, { plan })).toMatch(ERASES);
    expect(await outcome(state, steps, { plan, isShared: true })).toBe("passed");
  });

  it("refuses a new Southbound beside the emptier Northbound", async () => {
    const parts = [...rebuild([SB], from), act("reset northd", [NB], ALL)];
    expect(await outcome(state, parts, { plan: { databases: [SB], givesUp: { [SB]: [OTHER] } } })).toMatch(ERASES);
  });
});
