/** A run is a function of (profile, scenario, seed), and what is looked at changes nothing. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { shippedScenarios } from "../src/edge/scenarios.ts";
import { findScenario, simulate } from "../src/index.ts";

test("the same seed gives the same trace, whatever is traced; another seed another one", () => {
  for (const name of ["s1", "s18", "s6", "s25"].slice(0, sampleSize(4, 2))) {
    const scenario = findScenario(name);
    const hashes = (["none", "story", "full"] as const).map(
      (trace) => simulate(scenario, { seed: 5, trace }).traceHash,
    );
    expect(new Set(hashes).size).toBe(1);
    expect(simulate(scenario, { seed: 6, trace: "none" }).traceHash).not.toBe(hashes[0]);
  }
});

/**
 * Seed 1 of what happens to real clusters, under three releases. Every version of Node.js must print these alike. A change of
 * meaning changes them; a faster way to the same must not.
 */
test.each([
  ["s1", "2.13.0", "c0613cfb2e3c9843"],
  ["s1", "3.1.0", "5a366b2d9cec1d68"],
  ["s1", "3.7.1", "17641e47e62b00c1"],
  ["s5", "2.13.0", "c4b73616efb1e8b7"],
  ["s5", "3.1.0", "984afca99814f4e9"],
  ["s5", "3.7.1", "ccc0e7abc72da928"],
  ["s7", "2.13.0", "3c241cff41944348"],
  ["s7", "3.1.0", "ba92fd9d649bfc12"],
  ["s7", "3.7.1", "b605012e725d527d"],
  ["s12", "2.13.0", "84d841c7323f1c98"],
  ["s12", "3.1.0", "3c23e429d40263d9"],
  ["s12", "3.7.1", "f85bab56db4fc135"],
  ["s18", "2.13.0", "c7ad358ba517192d"],
  ["s18", "3.1.0", "ee3d2a273af64449"],
  ["s18", "3.7.1", "8b39385d07746374"],
  ["s19", "2.13.0", "01a9588ebede434d"],
  ["s19", "3.1.0", "f78c584e0f8566e8"],
  ["s19", "3.7.1", "1ffdbff647bc295a"],
  ["s25", "2.13.0", "19f17d99fa3739a7"],
  ["s25", "3.1.0", "be35c668536da963"],
  ["s25", "3.7.1", "91f652ae64e4adeb"],
])("%s under %s leaves the trace that it left before", (name, profile, traceHash) => {
  expect(simulate(findScenario(name), { seed: 1, profile, trace: "none" }).traceHash).toBe(traceHash);
});

test("a step that does nothing changes nothing but itself", async () => {
  await fc.assert(
    fc.property(
      fc.constantFrom(...shippedScenarios().filter(({ name }) => !name.includes("swizzle"))),
      fc.nat(50),
      (scenario, seed) => {
        const marked = {
          ...scenario,
          steps: [
            ...scenario.steps,
            { at: { ms: 1e12 }, action: { do: "mark" as const, text: "never" }, line: undefined },
          ],
        };
        const [a, b] = [scenario, marked].map((each) => simulate(each, { seed, trace: "none" }));
        expect(b?.traceHash).toBe(a?.traceHash);
      },
    ),
    { numRuns: sampleSize(6) },
  );
});
