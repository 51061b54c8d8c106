/** Following the planner's advice ends each outage. `npm run pairs -- --advice` does the same on real servers. */
import { drawsOf } from "@ovnha/simulator/internal/core";
import { failureLines, followAdvice } from "@ovnha/testkit/advice/driver";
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
