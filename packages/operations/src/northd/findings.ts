/** The blockers, questions and warnings that a plan can have about ovn-northd. */
import type { PlanFinding } from "../plan/plan.ts";
import type { PlanContext } from "../steps/context.ts";
import { namesOf } from "../survey/server.ts";
import type { Instance, NorthdSituation } from "./state.ts";

/** Says what a plan leaves undone while a member may serve another Northbound. */
export function describeWithheld(instances: readonly Instance[], needsReset: boolean): string[] {
  if (instances.length === 0)
    return needsReset ? ["the clients must not be reset yet. They could accept an empty database"] : [];
  const state = instances.some((one) => one.state === "stopped") ? "stopped" : "paused";
  return [`ovn-northd must stay ${state} on ${namesOf(instances)}. It could erase Southbound`];
}

/** Returns the finding for a member that may serve another Northbound, with the way to rule that out. */
export function aboutNorthbound(
  { members }: PlanContext,
  { nb }: NorthdSituation,
  name: string,
  consequence: string,
): PlanFinding {
  if (members.some((host) => host.name === name && host.reachable) && nb.other.includes(name))
    return {
      code: "SECOND_CLUSTER",
      text: `${consequence}, because ${name} serves a different Northbound cluster`,
      remedy: "resolve that split brain first: run `ovnha recover` for both databases",
    };
  const isRunning = nb.other.includes(name);
  return {
    code: "SECOND_CLUSTER",
    text: `${consequence}, because ${name} ${isRunning ? "is still running, and " : ""}may be serving an empty Northbound`,
    remedy: `restore access to ${name}, or power it off. Add --stopped ${name} only if it is off and will stay off`,
    flags: ["--stopped", name],
  };
}

export const NEEDS_FENCE: PlanFinding = {
  code: "NEEDS_FENCE",
  text: "the conflicting Northbound cannot be stopped first, so ovnha holds ovn-northd's lock until it has stopped. If ovnha exits before then, an ovn-northd that has read it could erase Southbound",
  remedy: "do not interrupt the operation",
};

/** Returns the warning for a plan that moves the lock beside a member that could not be probed. */
export function notProbed(name: string): PlanFinding {
  return {
    code: "NORTHBOUND_UNVERIFIED",
    text: `ovnha cannot verify that ${name} is down. If it serves an empty Northbound, ovn-northd could erase Southbound`,
    remedy: `restore access to ${name}, or make sure that it is powered off`,
  };
}

export const NORTHD_ELSEWHERE: PlanFinding = {
  code: "NORTHD_ELSEWHERE",
  text: "ovnha pauses ovn-northd only on the members. Unless you pause the instances on other hosts first, they delete the newer ports",
  remedy: "if there are any, run `ovn-appctl -t ovn-northd pause` there, and resume them after the second stage",
};
