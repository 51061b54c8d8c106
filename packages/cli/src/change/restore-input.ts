/** A restore keeps an archive from standard input in its work folder, because `--resume` may read it again. */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { removedAtExit, type Scratch } from "@ovnha/backup/internal";
import { readOperation } from "@ovnha/operations";
import { INPUT_FILE } from "../backup/input.ts";
import { UsageError } from "../terminal/errors.ts";

/** Makes the work folder. What was put there is removed again, unless a plan has begun. */
export function inputFolder(given: string = `ovnha-${randomBytes(4).toString("hex")}`): Scratch {
  const work = resolve(given);
  const hasPlan = (): boolean => existsSync(join(work, "plan.json"));
  if (hasPlan() || existsSync(join(work, INPUT_FILE)))
    throw new UsageError(
      `work directory ${work} belongs to another restore. Continue that restore with --resume, or choose another directory with --work.`,
    );
  const own = mkdirSync(work, { recursive: true, mode: 0o700 }) === undefined ? join(work, INPUT_FILE) : work;
  return removedAtExit(work, () => hasPlan() || rmSync(own, { recursive: true, force: true }));
}

/** Removes the archive of a restore that is over, unless the command that is left for the operator names it. */
export async function releaseInput(work: string | undefined): Promise<void> {
  if (work === undefined || !["plan.json", INPUT_FILE].every((name) => existsSync(join(work, name)))) return;
  const { plan, state } = await readOperation(work);
  const isNamed = "next" in plan && plan.next !== undefined;
  if (state.closed === "undone" || (state.closed === "done" && !isNamed)) rmSync(join(work, INPUT_FILE));
}
