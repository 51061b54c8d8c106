/** Rehearses a plan before it is shown. */
import { observe, type Site } from "@ovnha/cluster";
import type { Observation } from "@ovnha/cluster/core";
import { type Plan, rehearsePlan } from "@ovnha/operations";
import type { Terminal } from "../terminal/terminal.ts";

type Evidence = NonNullable<Parameters<typeof rehearsePlan>[3]> & {
  /** What the plan was made from. Default: all databases are observed now. */
  readonly observation?: Observation | undefined;
};

/** Returns the plan with the result of its rehearsal. A restore is left out: it gives up the present cluster on purpose. */
export async function rehearsed<P extends Plan>(
  plan: P,
  site: Site,
  terminal: Terminal,
  evidence: Evidence,
): Promise<P> {
  if (plan.kind === "restore" || plan.rehearsal !== undefined || plan.blockers.length > 0 || plan.isDone) return plan;
  const { signal, progress, variationsMax } = terminal;
  progress.show("rehearsing the plan …");
  try {
    const observation = evidence.observation ?? (await observe(site, { extras: ["version"], signal }));
    return await rehearsePlan(plan, site, observation, { ...evidence, variationsMax, signal });
  } finally {
    progress.clear();
  }
}
