/** Finds out what `recover` is to do now: a new plan from what is there, the rest of the last one, or an undo. */
import { setTimeout as pause } from "node:timers/promises";
import { assess, ClusterError } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { formatDuration } from "@ovnha/client/util/quantities";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { canCommit } from "@ovnha/cluster/internal";
import { withChartBackups } from "../../memory/edge/chart-backups.ts";
import { withOffsiteBackups } from "../../memory/edge/offsite.ts";
import { withRescuedBackups } from "../../memory/edge/rescued.ts";
import { SiteMemory } from "../../memory/edge/site-memory.ts";
import { PlanError } from "../../plan/error.ts";
import { hasFinished, type PlanState } from "../../plan/progress.ts";
import { follows, type PlanRecord, recordOf } from "../../plan/record.ts";
import { isHalfDone } from "../../plan/unfinished.ts";
import { surveyRecovery } from "../../planners/recover/edge/survey-recovery.ts";
import { planRecovery, type RecoveryOptions, type RecoveryPlan } from "../../planners/recover/plan.ts";
import { planTakeBack } from "../../planners/recover/take-back.ts";
import type { RehearsePlanOptions } from "../../rehearse/edge/rehearse-plan.ts";
import { checkOptions } from "../../safety.ts";
import { CONSENT_MS } from "../../survey/copies.ts";
import type { OffsiteOptions } from "../../survey/edge/offsite-backups.ts";
import type { SiteSurveyOptions } from "../../survey/edge/survey-site.ts";
import type { Survey } from "../../survey/survey.ts";
import { LIFE_MS, RENEW_MS } from "../../execute/lock/claim.ts";
import { operationsUnderWay, type UnderWay } from "../../execute/lock/edge/under-way.ts";
import { type LastRecovery, lastRecovery, newWorkFolder } from "../../execute/edge/recovery-journals.ts";
import { rehearseInSurvey } from "../../execute/edge/rehearse-survey.ts";
import type { Examination } from "./examination.ts";
import { Examiner } from "./examine.ts";

export type RecoveryRequest = Pick<SiteSurveyOptions, "databases" | "history" | "accepted" | "signal"> &
  Pick<RecoveryOptions, "stopped" | "accept" | "northboundFirst" | "resynchronized"> &
  Pick<OffsiteOptions, "env"> &
  Pick<RehearsePlanOptions, "variationsMax"> & {
    /** An absolute folder on this machine for the journals and the memory of this site. `stateFolder(site)` is that of `ovnha`. */
    readonly stateFolder: string;
    /** Continues the last plan of this machine where that is safe. Default: a new plan, which also finishes an interrupted one. */
    readonly resume?: boolean | undefined;
    /** Takes back the last recovery, also one that another machine has begun. See `ExecuteOptions.undo`. */
    readonly undo?: boolean | "lose writes" | undefined;
    /** Called with what takes time, such as the wait for the claim of a machine that has died. */
    readonly onNote?: ((text: string) => void) | undefined;
  };

/** Pass `plan`, `site` and `undo` to `execute`. */
export interface PreparedRecovery {
  /** It is rehearsed. */
  readonly plan: RecoveryPlan;
  readonly site: Site;
  readonly undo: boolean | "lose writes";
  /** How far the plan has come, if it was begun before. */
  readonly state?: PlanState;
  readonly survey: Survey;
  /** The causes and the notices that the plan was made from. */
  readonly examination: Examination;
}

/**
 * Surveys the site, and returns the plan to execute. It changes nothing on the site.
 * @throws ClusterError `LOCKED` if another operation is under way; PlanError `NOT_FOUND` if there is nothing to undo.
 */
export async function prepareRecovery(site: Site, request: RecoveryRequest): Promise<PreparedRecovery> {
  checkOptions("prepareRecovery", request);
  const { stateFolder, undo = false } = request;
  const databases = request.resynchronized === true ? undefined : request.databases;
  const last = await lastRecovery(stateFolder);
  const own = last && recordOf(last.plan, last.site, last.state);
  const workFolder = await newWorkFolder(stateFolder);
  const memory = new SiteMemory(site, stateFolder);
  const known = await memory.recall();
  const remembered = {
    history: request.history ?? known.history,
    accepted: [...(request.accepted ?? []), ...known.accepted],
  };
  // Only the survey gets these directories, so that no new backup is written there.
  const withRemote = undo === false ? await withOffsiteBackups(await withChartBackups(site, request), request) : site;
  const searched = await withRescuedBackups(withRemote, stateFolder);
  const look = (): Promise<[Survey, UnderWay[]]> =>
    Promise.all([
      surveyRecovery(searched, { ...request, ...remembered, databases, workFolder, records: own && [own] }),
      operationsUnderWay(site),
    ]);
  let [survey, others] = await look();
  if (await outlive(site, others, request)) [survey, others] = await look();
  const examination = await examineSurvey(site, survey, memory, request);
  survey = { ...survey, notices: examination.notices };
  const records = survey.hosts.records ?? [];
  const isLatest = last !== undefined && !records.some((other) => isLater(other, last, own));
  const goesOn =
    isLatest && (undo === false ? request.resume === true && canResume(last) : last.plan.undoes === undefined);
  if (goesOn) {
    // The operator may have corrected the access to a host.
    const hasMembers = last.site.members.every(({ name }) => site.members.some((member) => member.name === name));
    const begun = { site: hasMembers ? site : last.site, undo, state: last.state, survey, examination };
    // The journal is tied to the plan as it was stored, so the result of the rehearsal is not added to it.
    const [harm] = (await rehearseInSurvey(last.plan, begun.site, survey, { ...request, state: last.state })).blockers;
    if (harm !== undefined)
      throw new PlanError("REFUSED", harm.text, {
        remedy: "to plan a new repair from the current state, run `ovnha recover`",
      });
    return { ...begun, plan: last.plan };
  }
  const plan =
    undo === false ? newPlan(site, survey, others, isLatest ? last : undefined, request) : takeBack(site, survey, undo);
  // What looks broken may be the work of that operation.
  const other = others.find(
    ({ state, plan: id = "" }) => state !== "unfinished" || plan.supersedes?.includes(id) !== true,
  );
  if (other !== undefined && !plan.isDone) throw new ClusterError("LOCKED", withRemedy(other));
  const rehearsed = await rehearseInSurvey(plan, site, survey, { ...request, undo: false });
  return { plan: rehearsed, site, undo: false, survey, examination };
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

const POLL_MS = 2_000;
const PATIENT_MS = 10_000;

async function runningOn(site: Site, timeoutMs?: number): Promise<UnderWay | undefined> {
  return (await operationsUnderWay(site, timeoutMs)).find(({ state }) => state === "running");
}

/** Whether another plan has come after the last one of this machine. */
function isLater(other: PlanRecord, { plan }: LastRecovery, own: PlanRecord | undefined): boolean {
  if (other.plan === plan.id || other.stage === "undone" || (own !== undefined && follows(own, other))) return false;
  return (own !== undefined && follows(other, own)) || other.atMs > plan.createdMs;
}

/** A rebuild that has not moved a file is planned again, because its copy of the best file may be out of date. */
function canResume({ plan, state }: LastRecovery): boolean {
  if (state.closed !== undefined || state.undoing) return false;
  if (plan.accidental !== undefined && Date.now() - plan.createdMs > CONSENT_MS) return false;
  return plan.rebuilt.length === 0 || isHalfDone(plan, state) || hasFinished(state, "move");
}

function newPlan(
  site: Site,
  survey: Survey,
  others: readonly UnderWay[],
  last: LastRecovery | undefined,
  { stopped, accept, northboundFirst, resynchronized }: RecoveryRequest,
): RecoveryPlan {
  const unfinished = others.flatMap(({ state, plan }) => (state === "unfinished" && plan !== undefined ? [plan] : []));
  const hasStaleClients = last !== undefined && owesReset(last);
  const answers = { stopped, accept, northboundFirst, resynchronized };
  return planRecovery(site, survey, { ...answers, resetClients: true, unfinished, hasStaleClients });
}

/** Whether a cluster with a low log index was put in place, and its clients were not reset. */
function owesReset({ plan, state }: LastRecovery): boolean {
  const isPlaced = plan.rebuilt.length === 0 || hasFinished(state, "place");
  const isOwed = plan.steps.some(
    ({ id, phase }) => phase === "prove" && /^(reset|clients)(\.2)?$/.test(id) && state.steps.get(id) === "waiting",
  );
  return isPlaced && !state.undoing && isOwed;
}

function takeBack(site: Site, survey: Survey, undo: true | "lose writes"): RecoveryPlan {
  const [newest] = (survey.hosts.records ?? []).filter(({ undoes }) => undoes === undefined);
  if (newest === undefined || newest.stage === "undone")
    throw new PlanError(
      "NOT_FOUND",
      "there is no recovery to undo: none is recorded on this machine or on the members",
      {
        remedy: "to repair the site, run `ovnha recover`",
      },
    );
  return planTakeBack(site, survey, newest, undo === "lose writes");
}
