/** When a plan that has stopped must keep other operations out, and how it is continued. */
import { hasBegun, type PlanState } from "./progress.ts";
import type { Plan, PlanKind } from "./plan.ts";
import { commandText } from "./text.ts";

/**
 * Whether a restore or a rebuild has moved files, and the new cluster does not serve yet. Another plan would take the members
 * for wiped ones, or start an old file beside the new cluster.
 */
export function isHalfDone({ steps }: Plan, state: PlanState): boolean {
  if (!makesCluster(steps)) return false;
  let isMoved = false;
  for (const { id, phase, after } of steps) {
    const now = state.steps.get(id);
    // The files of a single member that joins the other database are moved in steps with other ids.
    if (id === "move" && now !== "waiting" && now !== "undone") isMoved = true;
    const serves = now === "done" && after.some(({ kind }) => kind === "majority");
    if ((serves || ["verify", "after", "prove"].includes(phase)) && !state.undoing) isMoved = false;
    if (now !== "done") break;
  }
  return isMoved && state.closed === undefined;
}

function makesCluster(steps: Plan["steps"]): boolean {
  return steps.some((step) => step.do.some(({ kind }) => kind === "convert" || kind === "create-cluster"));
}

/** Whether files are about to be moved. The claims say so in advance, while the servers still run and time does not count. */
export function isAboutToMove({ steps }: Plan, state: PlanState): boolean {
  return makesCluster(steps) && hasOnlyStopped(state) && state.lastFailure === undefined;
}

/** Whether the servers were stopped for a new cluster, and no file has been moved yet. */
export function hasOnlyStopped(state: PlanState): boolean {
  return hasBegun(state, "stop") && !hasBegun(state, "move") && !state.undoing;
}

/** Whether the plan has got no further than the pause of ovn-northd. */
export function hasOnlyPaused({ steps }: Plan, state: PlanState): boolean {
  return steps.findLast(({ id }) => state.steps.get(id) !== "waiting")?.id === "pause" && !state.undoing;
}

/** Returns the command that resumes a plan, or takes it back. */
export function resumeCommand(kind: PlanKind, workFolder: string, flag: "--resume" | "--undo"): string {
  return kind === "recovery" ? `ovnha recover ${flag}` : `ovnha restore ${flag} ${commandText([workFolder])}`;
}
