/** Rehearses a plan for a limited time. */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import type { Plan } from "../../plan/plan.ts";
import { VARIATIONS_MIN } from "../../plan/render.ts";
import { remainingEffects } from "../begun.ts";
import { northdIn } from "../northd.ts";
import { admissionBlocker, leaderCheckerBlocker } from "../obstacles.ts";
import { type RehearsalOptions, rehearse } from "../rehearsal.ts";
import { hasEffects } from "../variation.ts";

export interface RehearsePlanOptions extends RehearsalOptions {
  /** No variation begins after this time, in ms. Default: 2,000, and up to 6,000 on a machine that needs it for 50 variations. */
  readonly budgetMs?: number | undefined;
  /** The most variations. Default: 1,000. */
  readonly variationsMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a plan and its undo on simulated servers that begin in the observed state, and varies what is not known. Returns the
 * plan with `rehearsal`, and with the blocker `REHEARSAL` if it can lose a quorum, an acknowledged write or a member that doing
 * nothing would keep, or let ovn-northd erase Southbound. A plan that is refused already, or that changes no server, is returned as it is.
 *
 * For a site from `withWorkloads`, the blockers `SELF_MANAGED`, `PODS_REJECTED` and `LEADER_CHECKER` replace all others, because no
 * flag overrides them.
 */
export async function rehearsePlan<P extends Plan>(
  plan: P,
  site: Site,
  observation: Observation,
  options: RehearsePlanOptions = {},
): Promise<P> {
  const obstacle =
    admissionBlocker(site, remainingEffects(plan, options)) ??
    leaderCheckerBlocker(site.platform?.leaderChecker, plan, site, observation, options);
  if (obstacle !== undefined) return { ...plan, blockers: [obstacle] };
  if (plan.blockers.length > 0 || !plan.steps.some(hasEffects)) return plan;
  const { budgetMs, variationsMax = 1_000, signal } = options;
  // A plan that has begun no longer shows what the instances do now.
  const northd = options.northd ?? (options.state === undefined ? northdIn(plan, site) : undefined);
  const startMs = performance.now();
  let result: P = { ...plan, rehearsal: { variations: 0 } };
  let count = 0;
  for (result of rehearse(plan, site, observation, { ...options, northd })) {
    await nextTurn();
    signal?.throwIfAborted();
    const limitMs = budgetMs ?? (count + 1 < VARIATIONS_MIN ? 6_000 : 2_000);
    if (++count >= variationsMax || performance.now() - startMs >= limitMs) break;
  }
  const { variations = 0, reason } = result.rehearsal ?? {};
  if (variations >= VARIATIONS_MIN || reason !== undefined || result.blockers.length > 0) return result;
  const limit = count >= variationsMax ? "the run limit" : "the time limit";
  return {
    ...result,
    rehearsal: {
      variations,
      reason: `${limit} was reached after ${variations} of ${VARIATIONS_MIN} simulated runs, which does not block the plan`,
    },
  };
}
