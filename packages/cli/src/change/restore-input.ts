/** A restore keeps its downloads and an archive from standard input in its work directory, because `--resume` may read them again. */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { BUCKET_COPIES, removedAtExit, type Scratch } from "@ovnha/backup/internal";
import { readOperation } from "@ovnha/operations";
import { INPUT_FILE } from "../backup/input.ts";
import { UsageError } from "../terminal/errors.ts";

function inputsIn(work: string): string[] {
  return [INPUT_FILE, BUCKET_COPIES].map((name) => join(work, name)).filter((path) => existsSync(path));
}

function remove(paths: readonly string[]): void {
  for (const path of paths) rmSync(path, { recursive: true, force: true });
}

/** Makes the work folder. What was put there is removed again, unless a plan has begun. */
export function inputFolder(given: string = `ovnha-${randomBytes(4).toString("hex")}`): Scratch {
  const work = resolve(given);
  const hasPlan = (): boolean => existsSync(join(work, "plan.json"));
  if (hasPlan() || inputsIn(work).length > 0)
    throw new UsageError(
      `work directory ${work} belongs to another restore. Continue that restore with --resume, or choose another directory with --work.`,
    );
  const isNew = mkdirSync(work, { recursive: true, mode: 0o700 }) !== undefined;
  return removedAtExit(work, () => hasPlan() || remove(isNew ? [work] : inputsIn(work)));
}

/** Removes the inputs of a restore that is over, unless the command that is left for the operator names them. */
export async function releaseInput(work: string | undefined): Promise<void> {
  if (work === undefined || !existsSync(join(work, "plan.json")) || inputsIn(work).length === 0) return;
  const { plan, state } = await readOperation(work);
  const isNamed = "next" in plan && plan.next !== undefined;
  if (state.closed === "undone" || (state.closed === "done" && !isNamed)) remove(inputsIn(work));
}
