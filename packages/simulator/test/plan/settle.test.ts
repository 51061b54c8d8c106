/** A run of a plan that ends early, against the whole run. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runUntilSettled } from "../../src/plan/settle.ts";
import { whatIf } from "../../src/plan/what-if.ts";
import { simulate } from "../../src/run/simulate.ts";
import { resultOf, runSeed, type SeedResult } from "../../src/search/sweep.ts";

/** All but what grows with the length of a run. */
const outcomeOf = ({ acked, events, traceHash, ...outcome }: SeedResult) => outcome;

const plans = fc
  .record({
    members: fc.integer({ min: 1, max: 5 }),
    electionTimerMs: fc.constantFrom(300, 1000, 5000),
    how: fc.constantFrom("kill", "terminate", "exit", "powerloss"),
    downMs: fc.nat(15_000),
    wait: fc.oneof(fc.nat(20_000), fc.constantFrom("healthy", "joined")),
    wipe: fc.boolean(),
    kick: fc.boolean(),
    ghosts: fc.constantFrom(0, 0, 1),
    kickGhosts: fc.boolean(),
    profile: fc.constantFrom("2.13.0", "3.1.0", "3.7.1"),
  })
  .map((plan) => ({ ...plan, kick: plan.wipe && plan.kick }));

test("the outcome is that of the whole run", async () => {
  await fc.assert(
    fc.property(plans, fc.nat(1000), (plan, seed) => {
      const scenario = whatIf(plan);
      const whole = simulate(scenario, { seed, trace: "none" });
      const { alive, needed, ghosts } = whole.quorum;
      const expected = { ...outcomeOf(resultOf(scenario, whole)), spare: alive - needed, ghosts };
      expect(outcomeOf(runUntilSettled(scenario, seed))).toEqual(expected);
    }),
    { numRuns: sampleSize(40), seed: 1 },
  );
});

test("the default plan needs less than half of the events", () => {
  const scenario = whatIf({});
  expect(runUntilSettled(scenario, 1).events).toBeLessThan(runSeed(scenario, 1).events / 2);
});
