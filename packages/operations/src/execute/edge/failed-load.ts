/** Limits the harm of a new cluster that lacks the restored rows, and finds out whether an undo would lose a write. */
import { observe } from "@ovnha/cluster";
import { databasesIn } from "../../plan/scope.ts";
import { type Action, type Check, step } from "../../plan/step.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { findNewWrites } from "../new-writes.ts";
import type { MissingRowsError } from "../step-errors.ts";
import { performAll, sideBySide } from "./actions.ts";
import { stopCommandsOf, stopEmptyServers } from "./empty-servers.ts";
import { beside } from "./forward.ts";
import type { Run } from "./run.ts";

const STAY_STOPPED =
  "The servers without rows stay stopped. Do not start them, because they would serve an empty database. " +
  "To continue without losing the new writes, run `ovnha recover`.";

/**
 * Stops the servers that have no rows, and returns whether the plan should be undone now.
 *
 * An undo discards the new clusters, so it is automatic only if none has accepted a write. A client can write just after the files
 * were read. They are therefore read again after all servers have stopped, and a late write makes the servers with rows start again.
 * For example, if Southbound cannot be loaded and Neutron has already added a port to the new Northbound, only Southbound stops.
 */
export async function containFailedLoad({ empty }: MissingRowsError, run: Run, mayUndo: boolean): Promise<boolean> {
  const { plan, notes } = run;
  const [start, stop] = ["start", "stop"].map((id) => plan.steps.find((one) => one.id === id));
  if (start === undefined || stop === undefined) return false;
  try {
    const stopped = await stopEmptyServers(empty, run);
    const isSafe =
      mayUndo &&
      (await isUnwritten(run)) &&
      (await stopIfUnwritten(
        run,
        stop.after,
        start.do.filter(({ lane = "" }) => !stopped.includes(lane)),
      ));
    if (!isSafe && stopped.length > 0) notes.push(STAY_STOPPED);
    return isSafe;
  } catch (error) {
    if (run.context.signal?.aborted !== true) notes.push(`the operation was not undone: ${(error as Error).message}`);
    return false;
  }
}

/** Stops all new servers, and returns true if they are unused. In any other case, also after Ctrl-C, it runs the `starts`. */
async function stopIfUnwritten(run: Run, areStopped: readonly Check[], starts: readonly Action[]): Promise<boolean> {
  const { plan, options, context } = run;
  const title = "Stop the new servers, which no client has written to";
  let isSafe = false;
  try {
    await beside(step({ id: "stop", phase: "stop", title, do: stopCommandsOf(plan), after: areStopped }), run);
    isSafe = (await isUnwritten(run)) && context.signal?.aborted !== true;
    return isSafe;
  } finally {
    if (!isSafe && starts.length > 0) {
      options.onProgress?.({ type: "note", text: "Start the new servers that have their rows again" });
      const uninterrupted = { ...context, ...placesOf(options.site, options.runners, undefined), signal: undefined };
      await sideBySide(starts, (actions) => performAll(actions, uninterrupted));
    }
  }
}

/** Reads the members' files. If they do not show that the new clusters are unused, it leaves a note with the reason. */
async function isUnwritten({ plan, options, notes }: Run): Promise<boolean> {
  const { site, signal } = options;
  const observation = await (options.observe?.() ??
    observe(site, { databases: databasesIn(plan), extras: ["disk"], signal }));
  const reason = findNewWrites(plan, observation);
  if (reason !== undefined) notes.push(`the operation was not undone, because ${reason}`);
  return reason === undefined;
}
