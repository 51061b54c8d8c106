/** Checks a plan against the live Kubernetes cluster. This also covers plans that are resumed, or were never simulated. */
import { observe } from "@ovnha/cluster";
import type { Site } from "@ovnha/cluster/internal/core";
import { kubeOvnClusterOf, readIsSelfManaged, readLeaderChecker, readMasterObstacles } from "@ovnha/cluster/internal";
import { podMayNotReturn, SELF_MANAGED } from "../../plan/obstacles.ts";
import type { Plan, PlanFinding } from "../../plan/plan.ts";
import { remainingEffects } from "../../rehearse/begun.ts";
import type { RehearsePlanOptions } from "../../rehearse/edge/rehearse-plan.ts";
import { admissionBlocker, leaderCheckerBlocker, mayShrink, needsOwnership } from "../../rehearse/obstacles.ts";

/**
 * Returns why a plan must not run on this Kube-OVN site: it manages its own membership, its pods are rejected or might not return,
 * or the leader checker would delete a database file. `execute` makes the same check.
 * For other sites it returns undefined and reads nothing.
 *
 * @throws RunnerError if the plan removes a server, and the ovn-central pods cannot be listed.
 */
export async function kubeOvnBlocker(
  plan: Plan,
  site: Site,
  options: Pick<RehearsePlanOptions, "state" | "undo" | "signal"> = {},
): Promise<PlanFinding | undefined> {
  const { signal } = options;
  const effects = remainingEffects(plan, options);
  const rejected = admissionBlocker(site, effects);
  if (rejected !== undefined) return rejected;
  // An undo from another machine has no effects, but it moves files.
  const changesCluster = effects.some(needsOwnership) || plan.undoes !== undefined;
  if (changesCluster && (await readIsSelfManaged(site, signal))) return SELF_MANAGED;
  const at = kubeOvnClusterOf(site);
  if (plan.kind === "restart" && at !== undefined)
    return podMayNotReturn((await readMasterObstacles(at, signal)).masters);
  if (!effects.some(mayShrink)) return undefined;
  const checker = site.platform?.leaderChecker ?? (await readLeaderChecker(site, signal));
  if (checker === undefined) return undefined;
  const observation = await observe(site, { databases: plan.databases, extras: ["disk"], signal });
  return leaderCheckerBlocker(checker, plan, site, observation, options);
}
