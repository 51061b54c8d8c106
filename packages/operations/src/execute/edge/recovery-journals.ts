/** The journals of a site's recoveries on this machine, so that a resume or an undo needs no folder. */
import { readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { BackupError } from "@ovnha/backup";
import { type Operation, readOperation } from "../../plan/edge/work-folder.ts";
import { PlanError } from "../../plan/error.ts";
import type { RecoveryPlan } from "../../planners/recover/plan.ts";

export type LastRecovery = Operation & { readonly plan: RecoveryPlan };

/** Work folders are numbered, because clocks are often wrong after a power cut. Returns the highest number first. */
async function numbersIn(folder: string): Promise<number[]> {
  const names = await readdir(folder).catch(() => []);
  return names.flatMap((name) => /^recovery-(\d{1,9})$/.exec(name)?.slice(1).map(Number) ?? []).sort((a, b) => b - a);
}

export async function newWorkFolder(stateFolder: string): Promise<string> {
  const [last = 0] = await numbersIn(stateFolder);
  return join(stateFolder, `recovery-${last + 1}`);
}

/** Returns the work folders of the recoveries before this one. */
export async function earlierFolders(workFolder: string): Promise<string[]> {
  const all = (await numbersIn(dirname(workFolder))).map((number) => join(dirname(workFolder), `recovery-${number}`));
  return all.includes(workFolder) ? all.slice(all.indexOf(workFolder) + 1) : [];
}

/** @throws PlanError if the last journal cannot be trusted or read. */
export async function lastRecovery(stateFolder: string): Promise<LastRecovery | undefined> {
  for (const number of await numbersIn(stateFolder)) {
    const path = join(stateFolder, `recovery-${number}`);
    try {
      return (await readOperation(path)) as LastRecovery;
    } catch (error) {
      if (!(error instanceof BackupError)) throw error;
      // The process ended before it had stored its plan.
      if (error.code === "NOT_FOUND") continue;
      throw new PlanError(error.code, error.reason, {
        remedy: `to start a new recovery, first move ${path} to another directory`,
        cause: error,
      });
    }
  }
  return undefined;
}
