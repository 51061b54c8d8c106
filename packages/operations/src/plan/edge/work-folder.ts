/** The work folder of a plan: the plan with its site, and the journal. Enough to resume or undo it on this machine. */
import { createHash } from "node:crypto";
import { stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { replaceFile } from "@ovnha/client/util/edge/files";
import type { Site } from "@ovnha/cluster";
import { parseStoredSite, repairStoredCopy } from "@ovnha/cluster/internal";
import { PlanError } from "../error.ts";
import { DESCRIPTION_FILE, isFirstFormat, translatePlan } from "../first-format.ts";
import { type Plan, PLAN_VERSION } from "../plan.ts";
import { checkPlan } from "../schema.ts";
import { type JournalLine, type ParsedJournal, parseJournal } from "../journal.ts";
import { foldJournal, type PlanState } from "../progress.ts";
import { readOwn } from "./own-files.ts";

const PLAN_FILE = "plan.json";
const JOURNAL_FILE = "journal.jsonl";
export const LOCK_FILE = "executor.lock";
/** Far more than any plan or journal needs. */
export const WORK_BYTES_MAX: number = 64 * 1024 * 1024;

export function journalPath(workFolder: string): string {
  return join(workFolder, JOURNAL_FILE);
}

export function planHash(plan: Plan): string {
  return plan.storedSha256 ?? hashOfJson(plan);
}

function hashOfJson(plan: unknown): string {
  return createHash("sha256")
    .update(`${JSON.stringify(plan, undefined, 1)}\n`)
    .digest("hex");
}

export interface Operation {
  readonly plan: Plan;
  /** The site that the plan was begun with. */
  readonly site: Site;
  readonly state: PlanState;
  readonly events: readonly JournalLine[];
}

/**
 * Reads a plan that was begun, and how far it has come. To resume it, pass the plan and the site to `execute`.
 *
 * @throws PlanError `NOT_FOUND`; `REFUSED` if another user could have written a file; `JOURNAL` if a file is not valid.
 */
export async function readOperation(workFolder: string): Promise<Operation> {
  const folder = resolve(workFolder);
  const { plan, site } = await readPlanFile(folder);
  const { events } = await readJournal(folder);
  return { plan, site, state: foldJournal(plan, planHash(plan), events), events };
}

async function readPlanFile(workFolder: string): Promise<Pick<Operation, "plan" | "site">> {
  const path = join(workFolder, PLAN_FILE);
  const text = await readOwn(path, WORK_BYTES_MAX);
  if (text === undefined) throw await noPlan(workFolder, path);
  let stored: { readonly plan?: unknown; readonly site?: unknown } | null;
  try {
    stored = JSON.parse(text) as typeof stored;
  } catch (cause) {
    throw new PlanError("JOURNAL", `${path} is not valid JSON: ${(cause as Error).message}`, { path, cause });
  }
  if (isFirstFormat(stored)) return readFirstFormat(workFolder, stored);
  const plan = checkPlan(stored?.plan);
  const site = stored?.site as Site | undefined;
  if (typeof plan !== "string" && Array.isArray(site?.members))
    return { plan, site: typeof site.text === "string" ? { ...site, text: repairStoredCopy(site.text) } : site };
  const why = typeof plan === "string" ? plan : "the site description is missing";
  throw new PlanError("JOURNAL", `${path} is not a plan of format version ${PLAN_VERSION}: ${why}`, {
    path,
    remedy: "use the ovnha version that created this file",
  });
}

async function readFirstFormat(workFolder: string, stored: unknown): Promise<Pick<Operation, "plan" | "site">> {
  const path = join(workFolder, DESCRIPTION_FILE);
  const text = await readOwn(path, WORK_BYTES_MAX);
  if (text === undefined)
    throw new PlanError(
      "NOT_FOUND",
      `${path} does not exist, but is required to read a plan from an older ovnha version (format 1)`,
      {
        path,
        remedy: "copy the site file, or the old cluster description, to that path",
      },
    );
  const site = { ...parseStoredSite(text, path), path };
  const { events } = await readJournal(workFolder);
  const plan = translatePlan(stored, { site, events, sha256: hashOfJson(stored) });
  if (typeof plan !== "string") return { plan, site };
  throw new PlanError(
    "JOURNAL",
    `cannot convert ${join(workFolder, PLAN_FILE)} from an older ovnha version's format (${plan})`,
    {
      remedy: "use the ovnha version that created this file to resume or undo the operation",
    },
  );
}

async function noPlan(workFolder: string, path: string): Promise<PlanError> {
  const isFolder = await stat(workFolder).then(
    (found) => found.isDirectory(),
    () => false,
  );
  const why = isFolder
    ? `contains no ${PLAN_FILE}. No operation was started from this directory, and nothing was changed`
    : "does not exist";
  return new PlanError("NOT_FOUND", `${workFolder} ${why}`, {
    path,
    remedy: "specify the work directory of the operation that you want to resume or undo",
  });
}

/** Reads a journal without opening it for writing. Empty if nothing was begun. @throws PlanError `REFUSED`, `JOURNAL` */
export async function readJournal(workFolder: string): Promise<ParsedJournal> {
  const path = journalPath(workFolder);
  return parseJournal((await readOwn(path, WORK_BYTES_MAX)) ?? "", path);
}

/** Writes the plan and its site, or checks that the folder has the same plan. @throws PlanError `JOURNAL` */
export async function keepPlan(plan: Plan, site: Site, workFolder: string): Promise<void> {
  const path = join(workFolder, PLAN_FILE);
  if ((await readOwn(path, WORK_BYTES_MAX)) !== undefined) {
    const found = await readPlanFile(workFolder);
    if (planHash(found.plan) === planHash(plan)) return;
    throw new PlanError("JOURNAL", `${path} belongs to a different operation`, {
      path,
      remedy: "resume that operation, or choose another work directory",
    });
  }
  await replaceFile(path, `${JSON.stringify({ plan, site }, undefined, 1)}\n`, { mode: 0o600 });
}
