/** Rehearses a plan before it is shown. */
import type { Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { type Plan, podDangers, rehearsePlan } from "@ovnha/operations";
import { kubeOvnBlocker } from "@ovnha/operations/internal";
import { examineShown } from "../report/examine.ts";
import type { Terminal } from "../terminal/terminal.ts";

type Evidence = NonNullable<Parameters<typeof rehearsePlan>[3]> & {
  /** What the plan was made from. Default: all databases are observed now. */
  readonly observation?: Observation | undefined;
};

/** Returns the plan with the result of its rehearsal, or with the reasons why its gate can never open. */
export async function rehearsed<P extends Plan>(
  plan: P,
  site: Site,
  terminal: Terminal,
  evidence: Evidence,
): Promise<P> {
  if (plan.rehearsal !== undefined || plan.blockers.length > 0 || plan.isDone) return plan;
  const blockers = plan.kind === "restart" || plan.kind === "drill" ? await podDangers(site) : [];
  if (blockers.length > 0) return { ...plan, blockers };
  const { signal, progress, variationsMax } = terminal;
  const obstacle = await kubeOvnBlocker(plan, site, { signal });
  if (obstacle !== undefined) return { ...plan, blockers: [obstacle] };
  try {
    const { observation, before: history } =
      evidence.observation === undefined
        ? await examineShown(site, {}, terminal, { depth: "databases", samples: 1 })
        : { observation: evidence.observation, before: evidence.history };
    progress.show("simulating the plan …");
    return await rehearsePlan(plan, site, observation, { ...evidence, history, variationsMax, signal });
  } finally {
    progress.clear();
  }
}
