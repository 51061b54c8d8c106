/** Limits the harm of a new cluster that lacks the restored rows, and finds out whether an undo would lose a write. */
import { observe } from "@ovnha/cluster";
import { DATABASE_KEYS, DATABASE_NAMES } from "@ovnha/cluster/core";
import { databasesIn } from "../../plan/scope.ts";
import { alsoDown } from "../../plan/site.ts";
import { type Action, type Check, type ServerRef, step } from "../../plan/step.ts";
import { serverText } from "../../plan/text.ts";
import { findNewWrites } from "../new-writes.ts";
import type { MissingRowsError } from "../step-errors.ts";
import { beside } from "./forward.ts";
import type { Run } from "./run.ts";

/**
 * Stops the servers that have no rows, and returns whether the plan should be undone now.
 *
 * An empty server is worse than a stopped one: ovn-northd erases Southbound if it reads an empty Northbound, and a chassis deletes
 * its flows if it reads an empty Southbound.
 *
 * An undo discards the new clusters, so it is automatic only if none has accepted a write. A client can write just after the files
 * were read. They are therefore read again after all servers have stopped, and a late write makes the servers with rows start again.
 * For example, if Southbound cannot be loaded and Neutron has already added a port to the new Northbound, only Southbound stops.
 */
export async function containFailedLoad({ empty }: MissingRowsError, run: Run, mayUndo: boolean): Promise<boolean> {
  const [start, stop] = ["start", "stop"].map((id) => run.plan.steps.find((one) => one.id === id));
  if (start?.undo.kind !== "actions" || stop === undefined) return false;
  const stops = start.undo.actions.filter(({ kind }) => kind === "run");
  const stoppable = empty.filter((server) => stopsAlone(server, run) && stops.some((one) => isFor(server, one)));
  const isForEmpty = (action: Action): boolean => stoppable.some((server) => isFor(server, action));
  const perform = (id: "start" | "stop", title: string, actions: readonly Action[], after: readonly Check[] = []) =>
    beside(step({ id, phase: id, title, do: actions, after }), run);
  try {
    if (stoppable.length > 0) {
      const names = stoppable.map(serverText).join(", ");
      await perform("stop", `Stop the servers without rows: ${names}`, stops.filter(isForEmpty));
    }
    if (!mayUndo || !(await isUnwritten(run))) return false;
    let isSafe = false;
    try {
      await perform("stop", "Stop the new servers, which no client has written to", stops, stop.after);
      isSafe = await isUnwritten(run);
    } finally {
      const starts = start.do.filter((action) => !isForEmpty(action));
      if (!isSafe) await perform("start", "Start the new servers again", starts);
    }
    return isSafe;
  } catch (error) {
    if (run.context.signal?.aborted !== true)
      run.notes.push(`the operation was not undone: ${(error as Error).message}`);
    return false;
  }
}

/** On Kube-OVN, one pod has the servers of both databases. */
function stopsAlone({ member, databaseName }: ServerRef, { options: { site } }: Run): boolean {
  return alsoDown(site, "stop", member, databaseName).length === 0;
}

/** Plans give the commands for each server a lane of their own. */
function isFor({ member, databaseName }: ServerRef, { lane }: Action): boolean {
  return DATABASE_KEYS.some((key) => DATABASE_NAMES[key] === databaseName && lane === `${key} ${member}`);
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
