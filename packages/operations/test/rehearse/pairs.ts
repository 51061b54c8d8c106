/** Two faults, the plan of `planRecovery` for them, and its rehearsal. */
import * as fc from "fast-check";
import { planRecovery } from "../../src/planners/recover/plan.ts";
import { CLUSTER, type Fault, FAULTS, hostsOf, idOf, NB, observed, outcomeOf, SB, siteOf, State } from "./states.ts";

export interface Pair {
  readonly size: number;
  readonly version: string;
  /** One command stops both servers of a member. */
  readonly isShared: boolean;
  readonly faults: readonly (readonly [fault: Fault, member: number, where: "nb" | "sb" | "both"])[];
}

const fault = fc.tuple(
  fc.constantFrom(...(Object.keys(FAULTS) as Fault[])),
  fc.constantFrom(1, 2, 3),
  fc.constantFrom("both", "both", "nb", "sb"),
);

export const pairs: fc.Arbitrary<Pair> = fc.record({
  size: fc.constantFrom(3, 3, 5),
  version: fc.constantFrom("3.1.0", "3.7.1"),
  isShared: fc.boolean(),
  faults: fc.tuple(fault, fault),
});

export function plannedFor({ size, version, isShared, faults }: Pair) {
  const states = Object.entries({ nb: NB, sb: SB }).map(([key, database]) => {
    const state = new State(size, database, version);
    for (const [name, n, where] of faults)
      if (where === "both" || where === key || name === "unreachable") state.with(name, n);
    return state;
  });
  const site = { ...siteOf(size, isShared), expected: { clusterIds: { [NB]: CLUSTER, [SB]: CLUSTER } } };
  const observation = observed(...states);
  // No client has written to a second bootstrap, and the operator confirms that unreachable hosts are off.
  const empty = Object.fromEntries([201, 202, 203].map((n) => [idOf(n), 0]));
  const stopped = faults.flatMap(([name, n]) => (name === "unreachable" ? [`m${n}`] : []));
  const facts = { observation, hosts: hostsOf(site, observation), rows: { nb: empty, sb: empty } };
  return { site, observation, stopped, plan: planRecovery(site, facts, { stopped }) };
}

/** As `outcomeOf`, or `asks` if the planner leaves everything to the operator. */
export async function outcomeOfPair(pair: Pair, variationsMax: number): Promise<string> {
  const { plan, site, observation, stopped } = plannedFor(pair);
  return plan.blockers.length > 0 ? "asks" : outcomeOf(plan, site, observation, { stopped, variationsMax });
}
