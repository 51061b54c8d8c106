/** Compares what a plan has done to ovn-northd and to Southbound with what it intended. */
import type { Plan, PlanFinding } from "../plan/plan.ts";
import type { PlanState } from "../plan/progress.ts";

/** The UUIDs of Southbound's port bindings, by logical port. */
export type Bindings = ReadonlyMap<string, string>;

/** Returns the members whose ovn-northd must be running now that the plan is finished or undone. */
export function expectedInstances({ steps }: Plan, state: PlanState): string[] {
  const ids =
    state.closed === "done" ? ["resume", "start-northd", "start-standby"] : state.closed === "undone" ? ["pause"] : [];
  return steps
    .filter(({ id }) => ids.includes(id) && state.steps.get(id) !== "waiting")
    .flatMap((step) => step.do)
    .flatMap((action) => ("at" in action ? action.at : []));
}

/** Returns the finding for instances that should be running, but are not. */
export function stillDown(members: readonly string[]): PlanFinding[] {
  if (members.length === 0) return [];
  const text = `ovn-northd is still paused or stopped on ${members.join(", ")}`;
  return [
    {
      code: "NORTHD_DOWN",
      text,
      remedy: "fix the cause that is reported above or in ovn-northd's log, then run `ovnha recover`",
    },
  ];
}

/**
 * Returns a finding if most port bindings were deleted. ovn-northd gives a recreated binding a new UUID, so this also shows an erasure
 * that is already over. `mayLosePorts`: ports may have been deleted for a good reason, so only recreated bindings count.
 */
export function describeErasure(before: Bindings, after: Bindings, mayLosePorts: boolean): PlanFinding[] {
  const deleted = [...before].filter(([port, uuid]) => after.get(port) !== uuid && (after.has(port) || !mayLosePorts));
  if (deleted.length * 2 <= before.size) return [];
  const recreated = deleted.filter(([port]) => after.has(port)).length;
  return [
    {
      code: "SOUTHBOUND_ERASED",
      text: `Southbound was erased during the operation, which interrupts workload traffic: ${deleted.length} of ${before.size} port bindings were deleted, and ${recreated} have been recreated`,
      remedy:
        "run `ovnha doctor`, and check which Northbound each ovn-northd is connected to, including instances on other hosts",
    },
  ];
}
