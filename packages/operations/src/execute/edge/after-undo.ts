/** Shows that the old cluster works again after the undo of a restore. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { setTimeout as pause } from "node:timers/promises";
import type { Plan } from "../../plan/plan.ts";
import type { PlanState } from "../../plan/progress.ts";
import type { Step } from "../../plan/step.ts";
import { proveWrite } from "../proof/edge/databases.ts";
import type { Run } from "./run.ts";
import { pauseAfter } from "./wait.ts";

/** The step that stopped the old servers of a restore, if it has been undone. */
export function undoneStop({ kind, steps }: Plan, state: PlanState): Step | undefined {
  return steps.find(({ id }) => kind === "restore" && id === "stop" && state.steps.get(id) === "undone");
}

/** Waits for a write in each restored database that worked before the restore. Returns the reason if one commits none in time. */
export async function awaitWrites(stop: Step, { plan, context, options, notes }: Run): Promise<string | undefined> {
  const { signal } = context;
  const restored = stop.before.filter((check) => check.kind === "lost");
  const startMs = performance.now();
  for (const action of plan.steps.flatMap((step) => step.do)) {
    if (action.kind !== "prove" || action.proof.type !== "write") continue;
    const { servers } = action.proof;
    const database = servers[0]?.databaseName;
    const before = restored.find((check) => check.servers[0]?.databaseName === database);
    if (before === undefined) continue;
    if (before.acceptedUntilMs === undefined) {
      notes.push(
        `${database} was already unavailable before the restore that was undone. To repair it, run \`ovnha recover\``,
      );
      continue;
    }
    options.onProgress?.({ type: "waiting", step: stop, reason: `${database} has not committed a write yet` });
    // The old cluster may have lacked a member, so each is tried in turn, and one is enough.
    for (let tries = 0; ; tries++) {
      const one = servers.slice(tries % servers.length).slice(0, 1);
      const outcome = await proveWrite(one, context).catch((error: Error) => error);
      if (!(outcome instanceof Error)) break;
      const waitedMs = performance.now() - startMs;
      if (waitedMs > action.waitMs)
        return `the old database files are back in place, but ${database} has not committed a write after ${formatDuration(waitedMs)}: ${outcome.message}`;
      await pause(pauseAfter(waitedMs), undefined, { signal });
    }
    notes.push(`${database} is working again`);
  }
  return undefined;
}
