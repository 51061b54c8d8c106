/** Pauses and resumes the ovn-northd of a member. */
import { callNorthd, type NorthdAnswer } from "@ovnha/cluster/internal";
import { PlanError } from "../../plan/error.ts";
import type { Action } from "../../plan/step.ts";
import type { Context } from "./context.ts";
import { BUSY_S } from "./fence.ts";

export type NorthdAction = Extract<Action, { readonly kind: "northd" }>;

/** The time limit for a command that only wakes the instance, in s. */
const WAKE_S = 1;

/** Returns a note if a resume fails. An instance that does not run needs nothing. @throws PlanError if a pause fails. */
export async function switchNorthd(action: NorthdAction, context: Context): Promise<string[]> {
  const { at, verb } = action;
  const answer = await send(action, verb, context);
  // Older releases, such as 23.03, can stay asleep after `resume` until their next event. Any other command wakes them.
  if (verb === "resume" && typeof answer !== "string") await send(action, "status", context, WAKE_S);
  if (answer === "stopped" || (typeof answer !== "string" && answer[0] !== undefined)) return [];
  const text = `ovn-northd on ${at} did not respond to the ${verb} command`;
  if (verb === "resume") return [text];
  const remedy = `stop ovn-northd on ${at}, but only if the other members keep a quorum, because its service can also stop both databases on ${at}. If that happens, \`ovnha recover\` starts them again`;
  throw new PlanError("REFUSED", `${text}, and could erase Southbound`, { remedy });
}

function send({ at, folder }: NorthdAction, command: string, context: Context, limitS = BUSY_S): Promise<NorthdAnswer> {
  const { runner, signal } = context.tools(at);
  return callNorthd({ runner, folder, limitS, signal }, [command]);
}
