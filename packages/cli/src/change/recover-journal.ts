/** The journals of a site's recoveries on this machine, so that `--resume` and `--undo` need no folder. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { BackupError } from "@ovnha/backup";
import type { Site } from "@ovnha/cluster";
import { DATABASE_NAMES } from "@ovnha/cluster/core";
import {
  type Operation,
  operationsUnderWay,
  type PlanFinding,
  type RecoveryPlan,
  readOperation,
} from "@ovnha/operations";
import { isHalfDone } from "@ovnha/operations/core";
import { recall, recordClusterId, stateFolder } from "../cluster/memory.ts";
import type { Terminal } from "../terminal/terminal.ts";

export type LastRecovery = Operation & { readonly plan: RecoveryPlan };

/** Work folders are numbered, because clocks are often wrong after a power cut. Returns the highest number first. */
async function numbersIn(folder: string): Promise<number[]> {
  const names = await readdir(folder).catch(() => []);
  return names.flatMap((name) => /^recovery-(\d{1,9})$/.exec(name)?.slice(1).map(Number) ?? []).sort((a, b) => b - a);
}

export async function newWorkFolder(site: Site, { environment }: Terminal): Promise<string> {
  const folder = stateFolder(site, environment);
  const [last = 0] = await numbersIn(folder);
  return join(folder, `recovery-${last + 1}`);
}

/** @throws BackupError if the last journal cannot be trusted or read. */
export async function lastRecovery(site: Site, { environment }: Terminal): Promise<LastRecovery | undefined> {
  const folder = stateFolder(site, environment);
  for (const number of await numbersIn(folder)) {
    const path = join(folder, `recovery-${number}`);
    try {
      return (await readOperation(path)) as LastRecovery;
    } catch (error) {
      if (!(error instanceof BackupError)) throw error;
      // The process ended before it had stored its plan.
      if (error.code === "NOT_FOUND") continue;
      throw new BackupError(error.code, error.reason, {
        remedy: `to make a new plan, move ${path} away`,
        cause: error,
      });
    }
  }
  return undefined;
}

/**
 * A rebuild that has moved files must be finished. One that has not is planned again, because its copy of the best file may be
 * out of date. Any other recovery is resumed only on request: a new plan knows what has happened since.
 */
export async function mustResume({ plan, state }: LastRecovery, site: Site, isAsked: boolean): Promise<boolean> {
  if (state.closed !== undefined || state.undoing) return false;
  // An operator who has released the claims has taken another way, and the cluster may be another one by now.
  if (isHalfDone(plan, state))
    return isAsked || (await operationsUnderWay(site, 30_000)).some((other) => other.plan === plan.id);
  if (plan.rebuilt.length === 0) return isAsked;
  return state.steps.get("move") === "done" && (isAsked || state.lastFailure === undefined);
}

/** A new rebuild would not see the files that a half-done one has moved, and they may be the newest. */
export function movedFiles({ plan, state }: LastRecovery): PlanFinding[] {
  if (!isHalfDone(plan, state)) return [];
  const text = `an unfinished rebuild has moved files to ovnha-restore-${plan.id}/old beside the databases`;
  const remedy = `add ${state.undoing ? "" : "--resume or "}--undo; if the cluster has worked since, move ${plan.workFolder} away`;
  return [{ code: "NEWER_FILE", text, remedy }];
}

/** Whether a new cluster was put in place, and its clients were not reset. */
export function hasStaleClients({ plan, state: { steps, undoing } }: LastRecovery): boolean {
  const isPlaced = plan.rebuilt.length === 0 || steps.get("place") === "done";
  return isPlaced && !undoing && ["reset", "clients"].some((id) => steps.get(id) === "waiting");
}

/** Returns the databases that a rebuild of another one has stopped, if it has not moved a file yet. */
export function stoppedInVain({ steps, rebuilt }: RecoveryPlan, state: Operation["state"]): string[] {
  if (!["begun", "done"].includes(state.steps.get("stop") ?? "") || state.steps.get("move") !== "waiting") return [];
  const stopped = steps.find(({ id }) => id === "stop")?.effects?.map(({ database }) => database);
  return [...new Set(stopped)].filter((database) => !rebuilt.includes(database));
}

/** Whether the controllers were stopped for a rebuild and not started again. */
export function isFrozen({ state: { steps } }: LastRecovery): boolean {
  return (
    !["waiting", "undone"].includes(steps.get("freeze") ?? "") && steps.has("thaw") && steps.get("thaw") !== "done"
  );
}

/** The id of a cluster that a start script creates is not known here. It is learned when all members report it. */
export async function recordIds(
  plan: RecoveryPlan,
  site: Site,
  { environment }: Terminal,
  which: "new" | "old",
): Promise<void> {
  const { databases } = await recall(site, environment, plan.rebuilt);
  for (const database of plan.rebuilt) {
    const newId = newIdOf(plan, database);
    if (which === "new") await recordClusterId(site, environment, database, newId);
    // After a repeated undo, a later operation may have recorded another cluster.
    else if (databases[database]?.clusterId === newId)
      await recordClusterId(site, environment, database, plan.clusterIds?.[database]);
  }
}

function newIdOf({ steps }: RecoveryPlan, database: string): string | undefined {
  return steps
    .flatMap((step) => step.do)
    .flatMap((action) =>
      action.kind === "create-cluster" && DATABASE_NAMES[action.database] === database ? action.cid : [],
    )[0];
}
