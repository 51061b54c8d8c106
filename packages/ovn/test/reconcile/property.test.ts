/** Random desired states, one after the other, beside the rows of other owners. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { DesiredState } from "../../src/index.ts";
import { factsOf, startNorthbound } from "../support/ovn.ts";
import { addStrangers, factsOfState, states } from "../support/states.ts";

const RUNS = Number(process.env["OVNHA_RUNS"] ?? 25);

/** Another owner adds a port and a key to these switches. */
function guestIn(switches: readonly string[]): DesiredState {
  const rowOf = (name: string) => ({ name, ports: [{ name: `x-in-${name}` }], other_config: { "x-guest": "1" } });
  return { owner: "guest", Logical_Switch: switches.map((name) => ({ ...rowOf(name), $existing: true })) };
}

test("any state after any other gives exactly that state, leaves other owners alone, and is then at rest", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await addStrangers(nb);
  const strangers = await factsOf(nb);
  const all = await nb.replicate({ NB_Global: true, Logical_Switch: true, Logical_Switch_Port: true, ACL: true });
  await fc.assert(
    fc.property(states, states, fc.subarray(["s1", "s2", "x-sw"]), async (first, second, visited) => {
      await nb.apply(guestIn([]));
      await nb.apply(first);
      // This plan fills the cache of rows that need no change, which the next state must not be misled by.
      expect((await nb.plan(first)).changes).toEqual([]);
      const has = (state: DesiredState, name: string): boolean =>
        name === "x-sw" || state.Logical_Switch?.some((row) => row.name === name) === true;
      const hosts = visited.filter((name) => has(first, name));
      await nb.apply(guestIn(hosts));

      const plan = await nb.plan(second);
      await plan.apply();
      const kept = hosts.filter((name) => !has(second, name)).map((name) => `Logical_Switch:${name}`);
      // Of its children, a kept switch loses only the ports.
      const isKept = (fact: string): boolean => kept.includes(fact.split(/[ /]/)[0] ?? "") && !fact.includes("/ports:");
      const keptFacts = factsOfState(first).filter(isKept);
      const wanted = factsOfState(second);
      // A kept switch keeps its group, and both lose only the load balancers that are deleted.
      if (keptFacts.some((fact) => fact.endsWith("group g1")) && !wanted.includes("Load_Balancer_Group:g1"))
        keptFacts.push(...factsOfState(first).filter((fact) => fact.startsWith("Load_Balancer_Group:g1")));
      const isLeft = (fact: string): boolean => {
        const balancer = / load_balancer (lb\d)$/.exec(fact)?.[1];
        return balancer === undefined || wanted.includes(`Load_Balancer:${balancer}`);
      };
      const expected = [...strangers, ...wanted, ...factsOfState(guestIn(hosts)), ...keptFacts.filter(isLeft)];
      expect(await factsOf(nb)).toEqual(expected.sort());

      const { version } = all;
      expect((await nb.apply(second)).isEmpty).toBe(true);
      expect((await nb.apply(guestIn(hosts))).isEmpty).toBe(true);
      expect(all.version).toBe(version);
    }),
    { numRuns: RUNS, endOnFailure: true },
  );
  await nb.apply(guestIn([]));
  await nb.apply({ owner: "me" });
  expect(await factsOf(nb)).toEqual(strangers);
  const marks = [...all.NB_Global, ...all.Logical_Switch].flatMap((row) => [...row.external_ids.keys()]);
  expect(marks).toEqual([]);
});
