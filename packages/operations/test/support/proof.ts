/** Runs the steps of a proof as a plan of their own. */
import type { Site } from "@ovnha/cluster/internal/core";
import { execute, type ExecuteOptions, type Result, type Step } from "../../src/index.ts";
import { makePlan } from "../../src/plan/plan.ts";
import { checkPlan } from "../../src/plan/schema.ts";

/** Executes the steps as a later process would read them from the work folder. */
export function runSteps(site: Site, steps: readonly Step[], more: Partial<ExecuteOptions> = {}): Promise<Result> {
  const made = makePlan(
    { startedMs: 0, endedMs: 0, databases: [] },
    { kind: "recovery", title: "Prove", databases: [], steps },
  );
  const plan = checkPlan(JSON.parse(JSON.stringify(made)));
  if (typeof plan === "string") throw new Error(plan);
  return execute(plan, { site, lock: { signal: new AbortController().signal }, ...more });
}

/** The step with this id, which gives up after `waitMs`. */
export function hasty(steps: readonly Step[], id: string, waitMs = 0): Step[] {
  return steps
    .filter((step) => step.id === id)
    .map((step) => ({
      ...step,
      do: step.do.map((action) => (action.kind === "prove" ? { ...action, waitMs } : action)),
    }));
}
