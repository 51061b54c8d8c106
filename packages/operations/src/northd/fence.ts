/**
 * Says which steps run behind the fence. To fence a Southbound server, ovnha steals its `ovn_northd` lock, so that no ovn-northd can
 * write through it, including instances that ovnha cannot see.
 */
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import type { Plan } from "../plan/plan.ts";
import type { Step } from "../plan/step.ts";
import { serving } from "../steps/context.ts";

/** Returns the members whose Southbound servers are fenced during a step. */
export function fencedDuring({ steps, givesUp }: Plan, site: Site, step: Step): readonly string[] {
  if (step.fence !== undefined || givesUp?.[DATABASE_NAMES.nb] === undefined) return step.fence ?? [];
  // Plans of version 0.4.0 and earlier pause the lock holder before they stop the discarded Northbound, and have no `fence`.
  const pause = steps.findIndex(({ id, fence }) => id === "pause" && fence === undefined);
  const stop = steps.findIndex(({ phase }) => phase === "stop");
  const isExposed = pause >= 0 && steps.slice(pause, stop + 1).includes(step);
  return isExposed ? serving(site, "sb").map(({ name }) => name) : [];
}
