/** What a plan that has not ended keeps stopped, paused or held. */
import type { Site } from "@ovnha/cluster/internal/core";
import type { Plan } from "./plan.ts";
import { hasBegun, type PlanState } from "./progress.ts";
import { isHalfDone, resumeCommand } from "./unfinished.ts";

/** Returns a sentence for each such thing, and then one that says how to release them. Empty if there is none. */
export function leftBehind(plan: Plan, { platform, profile, members }: Site, state: PlanState): string[] {
  const { steps, databases } = plan;
  const stopped = new Map<string, string>();
  const paused = new Set<string>();
  let isFrozen = false;
  for (const { id, effects = [], undo } of steps) {
    const now = state.steps.get(id) ?? "waiting";
    // A step without an undo keeps its effect. One that has only begun may have taken something away, but not given it back.
    const isDone = now === "done" || (now === "undone" && undo.kind === "nothing");
    if (!isDone && (now === "waiting" || now === "undone")) continue;
    if (id === "freeze" || (id === "thaw" && isDone)) isFrozen = id === "freeze";
    // These pods did not run before, so the holds that this step makes have no effect in the plan.
    for (const { name } of id === "scale" ? members : [])
      for (const database of databases) stopped.set(`${name} ${database}`, name);
    for (const { type, member, database } of effects) {
      if (type === "stop" && now !== "undone") stopped.set(`${member} ${database}`, member);
      if (type === "pause northd") paused.add(member);
      if (isDone && (type === "start" || type === "restart")) stopped.delete(`${member} ${database}`);
      if (isDone && type === "resume northd") paused.delete(member);
    }
  }
  const list = (members: Iterable<string>): string => [...new Set(members)].join(", ");
  const hasPods = platform !== undefined;
  const found = [
    stopped.size > 0 &&
      (hasPods
        ? `The ovnha-hold pods are keeping the database pods on ${list(stopped.values())} Pending.`
        : `Database servers on ${list(stopped.values())} may be stopped.`),
    hasBegun(state, "keep-away") && "An ovnha-hold pod blocks the database pod on each node that is powered off.",
    isFrozen &&
      (hasPods
        ? "The ovnha-freeze pods are keeping the controllers Pending, so new pods get no network."
        : `The ${profile.name} controllers are stopped.`),
    paused.size > 0 && `ovn-northd on ${list(paused)} is paused or stopped, so network changes do not take effect.`,
    profile.pods === undefined &&
      isHalfDone(plan, state) &&
      "Until the cluster is back, do not run a deployment tool such as OpenStack-Ansible, unless ovnha asks for it. It can delete the old database files and bootstrap an empty cluster.",
  ].filter((text) => text !== false);
  if (found.length === 0) return [];
  const byHand = hasPods ? "Do not delete these pods" : "Do not start anything manually";
  // The members record only clusters, so nothing but the journal can finish the plan for a standalone database.
  const wayOn =
    plan.standalone === undefined || plan.workFolder === undefined
      ? 'Run "ovnha recover" from any machine'
      : `Run "${resumeCommand(plan.kind, plan.workFolder, "--resume")}"`;
  return [...found, `This state does not clear by itself. ${byHand}. ${wayOn} to clear it safely.`];
}
