/** Stops the servers of a new cluster that have started without rows. */
import { DATABASE_KEYS, DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import type { Facts } from "../../plan/journal.ts";
import { REJECTED_BY } from "../../plan/places.ts";
import type { Plan } from "../../plan/plan.ts";
import { alsoDown } from "../../plan/site.ts";
import type { Action, ServerRef } from "../../plan/step.ts";
import { serverText } from "../../plan/text.ts";
import { performAll, sideBySide } from "./actions.ts";
import type { Run } from "./run.ts";

/** Returns the commands that stop all servers of the plan's new clusters. */
export function stopCommandsOf({ steps }: Plan): Action[] {
  const undo = steps.find(({ id }) => id === "start")?.undo;
  return undo?.kind === "actions" ? undo.actions.filter(({ kind }) => kind === "run") : [];
}

/**
 * Stops these servers, and returns the lanes of their commands. A server stays up if the other database would stop with it, as on
 * Kube-OVN.
 *
 * An empty server is worse than a stopped one: ovn-northd erases Southbound if it reads an empty Northbound, and a chassis deletes
 * its flows if it reads an empty Southbound.
 */
export async function stopEmptyServers(empty: readonly ServerRef[], run: Run): Promise<string[]> {
  const { plan, options, context } = run;
  const commands = stopCommandsOf(plan);
  const servers = empty
    .filter(({ member, databaseName }) => alsoDown(options.site, "stop", member, databaseName).length === 0)
    .filter((server) => commands.some(({ lane }) => lane === laneOf(server)));
  if (servers.length === 0) return [];
  const lanes = servers.map(laneOf);
  options.onProgress?.({ type: "note", text: `Stop the servers without rows: ${servers.map(serverText).join(", ")}` });
  const stops = commands.filter(({ lane = "" }) => lanes.includes(lane));
  await sideBySide(stops, (actions) => performAll(actions, context));
  return lanes;
}

/** Returns the fact that keeps a resume and a later recovery from starting these servers again. */
export function rejectionFacts({ steps }: Plan, empty: readonly ServerRef[]): Facts {
  const ids = steps
    .flatMap((step) => step.do)
    .filter((action) => action.kind === "create-cluster")
    .filter(({ database, member }) => empty.some((server) => laneOf(server) === `${database} ${member}`))
    .map(({ sid }) => sid);
  return ids.length === 0 ? {} : { [REJECTED_BY.fact]: ids.join(" ") };
}

/** Plans give the commands for each server a lane of their own. */
function laneOf({ member, databaseName }: ServerRef): string {
  return `${DATABASE_KEYS.find((key) => DATABASE_NAMES[key] === databaseName)} ${member}`;
}
