/** Following the planner's advice ends each outage. `npm run pairs -- --advice` does the same on real servers. */
import { drawsOf } from "@ovnha/simulator/internal/core";
import { failureLines, followAdvice } from "@ovnha/testkit/advice/driver";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { FAULTS, type Fault, NB, State } from "../rehearse/states.ts";
import { SimulatedSite } from "./simulated-site.ts";

/** A simulated server with a torn file is just a dead one. */
const NAMES = (Object.keys(FAULTS) as Fault[]).filter((name) => name !== "torn");
const PAIRS = NAMES.flatMap((first, index) => NAMES.slice(index).map((second) => ({ first, second })));

/** The seed chooses the release, the two members, and all timing. */
const CASES = PAIRS.map((pair, seed) => {
  const draw = drawsOf(seed);
  return { ...pair, seed, version: draw(2) === 0 ? "3.1.0" : "3.7.1", member: 1 + draw(3) };
});

it.each(CASES)("repairs $first on member $member and $second on the next, with $version", async (one) => {
  const { first, second, seed, version, member } = one;
  const site = new SimulatedSite(new State(3, NB, version).with(first, member).with(second, (member % 3) + 1), seed);
  expect(failureLines(await followAdvice(site)), site.transcript.join("\n")).toEqual([]);
});

const MEMBER_FAULTS = NAMES.filter((name) => name !== "power cut");
/** These leave no usable file on their member, so that the site often has no data at all. */
const LOSSES: Fault[] = ["wiped", "deleted", "damaged", "rejoined", "bootstrap"];

const memberFault = fc.oneof(fc.constantFrom(...LOSSES), fc.constantFrom(...MEMBER_FAULTS));
/** If a majority is rolled back while the last member cannot be read, nothing shows that writes are missing. */
const threeFaults = fc
  .tuple(memberFault, memberFault, memberFault)
  .filter((faults) => faults.toSorted().join() !== "old,old,unreachable");

it("ends in a database that commits, whichever fault each of the three members has", async () => {
  const property = fc.asyncProperty(
    threeFaults,
    fc.constantFrom("3.1.0", "3.7.1"),
    fc.nat(),
    async (faults, version, seed) => {
      const state = new State(3, NB, version);
      for (const [index, fault] of faults.entries()) state.with(fault, index + 1);
      const site = new SimulatedSite(state, seed);
      expect(failureLines(await followAdvice(site)), site.transcript.join("\n")).toEqual([]);
    },
  );
  await fc.assert(property, { numRuns: 100, examples: [[["wiped", "wiped", "wiped"], "3.1.0", 0]] });
});
