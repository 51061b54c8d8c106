/** What the planner's rule has against the reader's choices. One run can go well although the plan breaks the rule. */
import { leastWaitMs, needsCondition, toleratesRestart } from "../plan/rule.ts";
import { completePlan } from "../plan/what-if.ts";
import type { Answer } from "./player.ts";
import type { Advice } from "./service.ts";
import { planOf, type Story } from "./story.ts";

/** Returns the answer of a run, without its approval if the plan breaks the rule. `advice` is undefined while it is computed. */
export function underRule(answer: Answer, story: Story, advice: Advice | undefined): Answer {
  const objection = answer.isGood ? objectionTo(story, advice) : undefined;
  return objection === undefined
    ? answer
    : { ...answer, isGood: false, headline: `${answer.headline}, but ${objection}` };
}

function objectionTo({ choices, scenario }: Story, advice: Advice | undefined): string | undefined {
  if (scenario !== undefined) return undefined;
  const plan = completePlan(planOf(choices));
  const { wait, downMs, ghosts, kickGhosts } = plan;
  if (!toleratesRestart(plan)) return "the cluster tolerates no failure";
  if (ghosts > 0 && !kickGhosts) return "a server is already unresponsive";
  if (typeof wait !== "number" || needsCondition(plan)) return undefined;
  if (wait < leastWaitMs(downMs)) return "the restarts overlap";
  if (advice === undefined) return undefined;
  if (advice.waitMs === undefined) return "no fixed wait is known to be safe";
  return wait < advice.waitMs ? "the wait is too short" : undefined;
}
