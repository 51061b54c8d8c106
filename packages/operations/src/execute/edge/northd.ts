/** Pauses and resumes the ovn-northd of a member. */
import { setTimeout as pause } from "node:timers/promises";
import { callNorthd, type NorthdAnswer } from "@ovnha/cluster/internal";
import { PlanError } from "../../plan/error.ts";
import type { Action } from "../../plan/step.ts";
import type { Context } from "./context.ts";

type NorthdAction = Extract<Action, { readonly kind: "northd" }>;

/** How long it may compute before it answers, in s. */
const BUSY_S = 20;
/** The time limit for a command that only wakes the instance, in s. */
const WAKE_S = 1;
/** It tries one member after the other, with pauses of up to 8 s. */
const CONNECT_MS = 45_000;
const POLL_MS = 500;
/** For releases that do not tell whether they are connected. */
const BLIND_MS = 15_000;

/** Returns what the operator must know. An instance that does not run needs nothing. @throws PlanError if a pause fails. */
export async function switchNorthd(action: NorthdAction, context: Context): Promise<string[]> {
  const { at, verb } = action;
  if (verb === "resume" && !(await hasReadNorthbound(action, context)))
    return [
      `ovn-northd on ${at} is still paused, because it has not connected to Northbound. Run \`ovnha recover\` to resume it`,
    ];
  const answer = await send(action, verb, context);
  // Older releases, such as 23.03, can stay asleep after `resume` until their next event. Any other command wakes them.
  if (verb === "resume" && typeof answer !== "string") await send(action, "status", context, WAKE_S);
  if (answer === "stopped" || (typeof answer !== "string" && answer[0] !== undefined)) return [];
  const text = `ovn-northd on ${at} did not respond to the ${verb} command`;
  if (verb === "resume") return [text];
  const remedy = `stop ovn-northd on ${at}, but only if the other members keep a quorum, because its service can also stop both databases on ${at}. If that happens, \`ovnha recover\` starts them again`;
  throw new PlanError("REFUSED", `${text}, and could erase Southbound`, { remedy });
}

/** Returns the warning for a resume that was skipped. */
export function notResumed(action: Action): string[] {
  if (action.kind !== "northd") return [];
  return [
    `ovn-northd on ${action.at} was not resumed, because it could erase Southbound. Run \`ovnha recover\` to resume it`,
  ];
}

function send({ at, folder }: NorthdAction, command: string, context: Context, limitS = BUSY_S): Promise<NorthdAnswer> {
  const { runner, signal } = context.tools(at);
  return callNorthd({ runner, folder, limitS, signal }, [command]);
}

/** It asks for the rows as soon as it is connected, and answers no question while it reads them. */
async function hasReadNorthbound(action: NorthdAction, context: Context): Promise<boolean> {
  const { settleMs } = action;
  const { signal } = context;
  const endMs = performance.now() + CONNECT_MS + settleMs;
  let sinceMs: number | undefined;
  while (performance.now() < endMs) {
    const answer = await send(action, "nb-connection-status", context);
    if (answer === "stopped") return true;
    const [state] = typeof answer === "string" ? [answer] : answer;
    sinceMs = state === "connected" || state === undefined ? (sinceMs ?? performance.now()) : undefined;
    if (sinceMs !== undefined && performance.now() - sinceMs >= settleMs + (state === undefined ? BLIND_MS : 0))
      return true;
    await pause(POLL_MS, undefined, { signal });
  }
  return false;
}
