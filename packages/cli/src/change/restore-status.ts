/** The text output of `ovnha restore --status`. */
import { type Plan, type PlanState, renderPlan } from "@ovnha/operations";
import { quoted } from "../site/site.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

/** Prints whether the operation has finished, the state of each step, and how to continue. */
export function printProgress(terminal: Terminal, plan: Plan, state: PlanState, workFolder: string): void {
  print(terminal, `${conclusionOf(state)}\n\n${renderPlan(plan, { brief: true, state })}`);
  // A plan with blockers cannot be resumed, and its remedy says what to do instead.
  if (state.closed !== undefined || plan.blockers.length > 0) return;
  const command = `ovnha restore ${state.undoing ? "--undo" : "--resume"} ${quoted(workFolder)}`;
  print(terminal, `\nIf the operation is no longer running, continue it:\n  ${command}\n`);
}

function conclusionOf({ closed, undoing }: PlanState): string {
  if (closed === undefined) return undoing ? "The undo has not finished." : "The operation has not finished.";
  return closed === "undone" ? "The operation was undone." : "The operation has finished.";
}
