/** Reads what a new plan, a resume and an undo all start from: the site, its backups, and the operations so far. */
import { setTimeout as pause } from "node:timers/promises";
import { assess } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { formatDuration } from "@ovnha/client/util/quantities";
import { canCommit } from "@ovnha/cluster/internal";
import { type LastRecovery, lastRecovery, newWorkFolder } from "../../execute/edge/recovery-journals.ts";
import { LIFE_MS, RENEW_MS } from "../../execute/lock/claim.ts";
import { operationsUnderWay, type UnderWay } from "../../execute/lock/edge/under-way.ts";
import { withAllBackups } from "../../memory/edge/all-backups.ts";
import { SiteMemory } from "../../memory/edge/site-memory.ts";
import { follows, type PlanRecord, recordOf } from "../../plan/record.ts";
import { surveyRecovery } from "../../planners/recover/edge/survey-recovery.ts";
import type { Survey } from "../../survey/survey.ts";
import type { Examination } from "./examination.ts";
import { Examiner } from "./examine.ts";
import type { RecoveryRequest } from "./recovery-request.ts";

const POLL_MS = 2_000;
const PATIENT_MS = 10_000;

export type RecoveryState = {
  readonly survey: Survey;
  readonly examination: Examination;
  /** The operations that are running or unfinished. */
  readonly others: readonly UnderWay[];
  /** The last recovery of this machine, unless another plan has come after it. */
  readonly last: LastRecovery | undefined;
};

export async function readRecoveryState(site: Site, request: RecoveryRequest): Promise<RecoveryState> {
  const { stateFolder, undo = false } = request;
  const last = await lastRecovery(stateFolder);
  const own = last && recordOf(last.plan, last.site, last.state);
  const memory = new SiteMemory(site, stateFolder);
  const known = await memory.recall();
  const options = {
    ...request,
    history: request.history ?? known.history,
    accepted: [...(request.accepted ?? []), ...known.accepted],
    databases: request.resynchronized === true ? undefined : request.databases,
    workFolder: await newWorkFolder(stateFolder),
    records: own && [own],
  };
  // Only the survey gets these directories, so that no new backup is written there.
  const searched = await withAllBackups(site, { ...request, isLocalOnly: undo !== false });
  const look = (): Promise<[Survey, UnderWay[]]> =>
    Promise.all([surveyRecovery(searched, options), operationsUnderWay(site)]);
  let [survey, others] = await look();
  if (await outlive(site, others, request)) [survey, others] = await look();

  const examination = await examineSurvey(site, survey, memory, request);
  const isLatest = last !== undefined && !(survey.hosts.records ?? []).some((other) => isLater(other, last, own));
  return {
    survey: { ...survey, notices: examination.notices },
    examination,
    others,
    last: isLatest ? last : undefined,
  };
}

/** While a database is down, nothing around it is judged, so the recovery does not wait for that. */
async function examineSurvey(
  site: Site,
  { observation, history }: Survey,
  memory: SiteMemory,
  { databases, signal }: RecoveryRequest,
): Promise<Examination> {
  const works = canCommit({ observation, verdict: assess(observation, { history }) });
  using examiner = new Examiner(site, { depth: works ? "glance" : "databases", memory, databases, history, signal });
  return await examiner.judge(observation);
}

/**
 * Waits until the claim of a process that no longer renews it has expired, as after the death of a colleague's machine. Returns
 * whether it has. A claim that is renewed meanwhile is left to the caller.
 */
async function outlive(site: Site, found: readonly UnderWay[], { signal, onNote }: RecoveryRequest): Promise<boolean> {
  let running = found.find(({ state }) => state === "running");
  if (running === undefined) return false;
  onNote?.(`${running.text}. Waiting up to ${formatDuration(LIFE_MS)} to see whether that process is still running`);
  for (const endMs = performance.now() + LIFE_MS + RENEW_MS; performance.now() < endMs;) {
    const ageMs = running.ageMs ?? 0;
    await pause(POLL_MS, undefined, { signal });
    // A host that answers late shows no claim, so one that seems to be gone is looked for again with more patience.
    running = (await runningOn(site)) ?? (await runningOn(site, PATIENT_MS));
    if (running === undefined) return true;
    if ((running.ageMs ?? 0) < ageMs) return false;
  }
  return false;
}

async function runningOn(site: Site, timeoutMs?: number): Promise<UnderWay | undefined> {
  return (await operationsUnderWay(site, timeoutMs)).find(({ state }) => state === "running");
}

/** Whether another plan has come after the last one of this machine. */
function isLater(other: PlanRecord, { plan }: LastRecovery, own: PlanRecord | undefined): boolean {
  if (other.plan === plan.id || other.stage === "undone" || (own !== undefined && follows(own, other))) return false;
  return (own !== undefined && follows(other, own)) || other.atMs > plan.createdMs;
}
