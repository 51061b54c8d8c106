/** The checks that the executor makes just before it resumes an instance. They also apply to plans that an earlier version stored. */
import { DATABASE_KEYS, DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import type { Plan } from "../plan/plan.ts";
import type { Direction } from "../plan/progress.ts";

/** Returns the IDs of the clusters that should be serving after a plan or its undo, as far as the plan knows them. */
export function intendedClusters({ steps, clusterIds }: Plan, direction: Direction): Record<string, string> {
  const actions = direction === "undo" ? [] : steps.flatMap((step) => step.do);
  const entries = DATABASE_KEYS.flatMap((key) => {
    const isReplaced = actions.some((action) => action.kind === "convert" && action.database === key);
    const created = actions
      .filter((action) => action.kind === "create-cluster")
      .find(({ database }) => database === key);
    const id = isReplaced ? created?.cid : clusterIds?.[DATABASE_NAMES[key]];
    return id === undefined ? [] : [[DATABASE_NAMES[key], id] as const];
  });
  return Object.fromEntries(entries);
}

/**
 * Decides how to resume a paused instance. It does not notice that its Northbound is gone, and would compute once from the cached rows
 * if it got the lock at once. So it is resumed behind the fence unless it is known to have the site's rows.
 */
export function howToResume(
  cache: "own" | "other" | undefined,
  isOtherServed: boolean,
): "directly" | "fenced" | "later" | "never" {
  if (cache === "own") return "directly";
  if (isOtherServed) return "never";
  return cache === "other" ? "later" : "fenced";
}
