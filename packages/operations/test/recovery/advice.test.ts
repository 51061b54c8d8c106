/** Following the planner's advice ends each outage. `npm run pairs -- --advice` does the same on real servers. */
import { drawsOf } from "@ovnha/simulator/internal/core";
import { failureLines, followAdvice } from "@ovnha/testkit/advice/driver";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { addressOf, type Fault, idOf, NB, State } from "../rehearse/states.ts";
import { SimulatedSite } from "./simulated-site.ts";
import { expectWayOut, MEMBER_FAULTS, PREPARED } from "./way-out.ts";

const NAMES: Fault[] = [...MEMBER_FAULTS, "power cut"];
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

/** These leave no usable file on their member, so that the site often has no data at all. */
const LOSSES: Fault[] = ["wiped", "deleted", "damaged", "rejoined", "bootstrap"];

const memberFault = fc.oneof(fc.constantFrom(...LOSSES), fc.constantFrom(...MEMBER_FAULTS));
const threeFaults = fc.tuple(memberFault, memberFault, memberFault);

it("ends in a database that commits, whichever fault each of the three members has", async () => {
  const versions = fc.constantFrom("3.1.0", "3.7.1");
  const property = fc.asyncProperty(threeFaults, versions, fc.nat(), fc.constantFrom({}, PREPARED), expectWayOut);
  await fc.assert(property, { numRuns: 100 });
});

it.each<[string, ...Parameters<typeof expectWayOut>]>([
  ["no member has a file", ["wiped", "wiped", "wiped"], "3.1.0", 0],
  ["a member that cannot leave becomes the leader", ["cut", "full", "leaving"], "3.7.1", 0],
  ["two members leave beside a second cluster", ["leaving", "leaving", "bootstrap"], "3.1.0", 0],
  ["only a leaving member reaches both others", ["leaving", "cut", "none"], "3.3.0", 2478],
  ["only a joining member reaches both others", ["old", "leaving", "cut"], "3.7.1", 121341],
  ["a leaving member still names the former leader", ["leaving", "none", "isolated"], "3.3.0", 2542],
  ["a joining member has as long a log as the last voter", ["rejoined", "leaving", "none"], "3.5.1", 1946],
  ["a majority was rolled back, and the last host returns", ["old", "old", "unreachable"], "3.1.0", 0],
  ["a majority was rolled back, and the last server returns", ["old", "old", "unreachable"], "3.1.0", 0, PREPARED],
])("finds a way out if %s", (_, ...situation) => expectWayOut(...situation));

it("rebuilds a cluster whose quorum needs a server that was stopped while it was being added", async () => {
  const servers = Object.fromEntries([1, 2, 3, 23].map((n) => [idOf(n), addressOf(n % 20)]));
  const state = new State(3, NB).with("dead", 3);
  const { log, ...file } = state.members[2]!.file!;
  state.set(3, { file: { ...file, log, serverId: idOf(23) } });
  for (const n of [1, 2]) state.log(n, { servers, lastIndex: log!.lastIndex + 1 });
  const site = new SimulatedSite(state, 0);
  expect(failureLines(await followAdvice(site)), site.transcript.join("\n")).toEqual([]);
});
