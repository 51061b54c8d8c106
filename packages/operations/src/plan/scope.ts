/** The places, commands and databases that a plan involves. */
import { type Command, HERE } from "@ovnha/cluster/internal/core";
import type { Plan } from "./plan.ts";

/** Every place that an action or a check of the plan names. */
export function placesIn(plan: Plan): Set<string> {
  const found = new Set<string>();
  for (const { before, do: actions, after, undo } of plan.steps) {
    const undone = undo.kind === "actions" ? [...undo.before, ...undo.actions] : [];
    for (const part of [...before, ...actions, ...after, ...undone])
      if ("at" in part && part.at !== HERE) found.add(part.at);
  }
  return found;
}

/** The commands that the plan or its undo runs on this machine. */
export function commandsHere({ steps }: Plan): Command[] {
  return steps
    .flatMap((step) => [...step.do, ...(step.undo.kind === "actions" ? step.undo.actions : [])])
    .flatMap((action) => (action.kind === "run" && action.at === HERE ? [action.command] : []));
}

/** The databases that the plan changes, and those that its conditions are about. */
export function databasesIn(plan: Plan): string[] {
  const checks = plan.steps.flatMap(({ before, after }) => [...before, ...after]);
  const observed = checks.flatMap((check) => (check.kind === "observed" ? [check.condition.database] : []));
  return [...new Set([...plan.databases, ...observed])];
}
