/** What the planners allow passes the rehearsal: a false refusal would block an operator in an outage. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { planKick } from "../../src/planners/kick.ts";
import { planLeave } from "../../src/planners/leave.ts";
import { planRestart } from "../../src/planners/restart.ts";
import { planTimer } from "../../src/planners/timer.ts";
import { planReplace } from "../../src/planners/replace/plan.ts";
import { CLUSTER, hostsOf, idOf, NB, observed, outcomeOf, SB, siteOf, State } from "./states.ts";

const database = NB;
const clusters = fc.record({
  size: fc.constantFrom(3, 5),
  version: fc.constantFrom("3.1.0", "3.7.1"),
  n: fc.integer({ min: 1, max: 3 }),
});
const FEW = { variationsMax: 4 };

it("passes restart, leave and timer on a healthy cluster", async () =>
  await fc.assert(
    fc.property(clusters, fc.constantFrom(200, 16_000), async ({ size, version, n }, ms) => {
      const [site, seen] = [siteOf(size), observed(new State(size, NB, version), new State(size, SB, version))];
      const plans = [
        planRestart(site, seen),
        planLeave(site, seen, `m${n}`, { database }),
        planTimer(site, seen, ms, { database }),
      ];
      for (const plan of plans) expect(await outcomeOf(plan, site, seen, FEW), plan.title).toBe("passed");
    }),
    { numRuns: 3, seed: 1 },
  ));

it("passes the kick of a server that is gone", async () =>
  await fc.assert(
    fc.property(
      clusters,
      fc.constantFrom("dead", "wiped", "unreachable", "damaged"),
      async ({ size, version, n }, fault) => {
        const [site, seen] = [siteOf(size), observed(new State(size, NB, version).with(fault, n))];
        expect(await outcomeOf(planKick(site, seen, idOf(n), { database }), site, seen, FEW)).toBe("passed");
      },
    ),
    { numRuns: sampleSize(8, 3), seed: 1 },
  ));

it("passes the replacement of a broken member", async () =>
  await fc.assert(
    fc.property(
      clusters,
      fc.constantFrom("dead", "hung", "wiped", "old", "damaged", "bootstrap"),
      async ({ size, version, n }, fault) => {
        const [site, seen] = [siteOf(size), observed(new State(size, NB, version).with(fault, n))];
        expect(
          await outcomeOf(
            planReplace(site, seen, hostsOf(site, seen), `m${n}`, { accept: ["SECOND_CLUSTER"] }),
            site,
            seen,
            FEW,
          ),
        ).toBe("passed");
      },
    ),
    { numRuns: sampleSize(8, 3), seed: 1 },
  ));

it("passes the joining of a new member", async () => {
  const [site, seen] = [siteOf(4), observed(new State(4).cluster(CLUSTER, [1, 2, 3]).with("wiped", 4))];
  expect(await outcomeOf(planReplace(site, seen, hostsOf(site, seen), "m4"), site, seen)).toBe("passed");
});
