/** Finds out what `recover` is to do now: a new plan from what is there, the rest of the last one, or an undo. */
import { ClusterError } from "@ovnha/cluster/core";
import { DATABASE_KEYS, DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import type { LastRecovery } from "../../execute/edge/recovery-journals.ts";
import { REBUILD_VARIATIONS, rehearseInSurvey } from "../../execute/edge/rehearse-survey.ts";
import { PlanError } from "../../plan/error.ts";
import { hasFinished } from "../../plan/progress.ts";
import { planRecovery, type RecoveryPlan } from "../../planners/recover/plan.ts";
import { planTakeBack } from "../../planners/recover/take-back.ts";
import { checkOptions } from "../../safety.ts";
import type { Survey } from "../../survey/survey.ts";
import type { PreparedRecovery, RecoveryRequest } from "./recovery-request.ts";
import { type RecoveryState, readRecoveryState } from "./recovery-state.ts";
import { canResume, resumeRecovery } from "./resume-recovery.ts";

/**
 * Surveys the site, and returns the plan to execute. It changes nothing on the site.
 * @throws ClusterError `LOCKED` if another operation is under way; PlanError `NOT_FOUND` if there is nothing to undo.
 */
export async function prepareRecovery(site: Site, request: RecoveryRequest): Promise<PreparedRecovery> {
  checkOptions("prepareRecovery", request);
  const found = await readRecoveryState(site, request);
  const { last } = found;
  if (request.undo) return await prepareUndo(site, found, request);
  if (request.resume === true && last !== undefined && canResume(last))
    return await resumeRecovery(site, last, found, request);
  return await prepareNewPlan(site, found, request);
}

async function prepareNewPlan(site: Site, found: RecoveryState, request: RecoveryRequest): Promise<PreparedRecovery> {
  const { survey, others, last } = found;
  const { stopped, accept, northboundFirst, resynchronized } = request;
  const unfinished = others.flatMap(({ state, plan }) => (state === "unfinished" && plan !== undefined ? [plan] : []));
  const hasStaleClients = last !== undefined && owesReset(last);
  const answers = { stopped, accept, northboundFirst, resynchronized };
  const plan = planRecovery(site, survey, { ...answers, resetClients: true, unfinished, hasStaleClients });
  return await rehearsed(site, plan, found, request);
}

/** This machine's own recovery is undone from its journal, and any other from the members' records. */
async function prepareUndo(site: Site, found: RecoveryState, request: RecoveryRequest): Promise<PreparedRecovery> {
  const { survey, last } = found;
  if (last !== undefined && last.plan.undoes === undefined) return await resumeRecovery(site, last, found, request);
  const [newest] = (survey.hosts.records ?? []).filter(({ undoes }) => undoes === undefined);
  if (newest === undefined || newest.stage === "undone")
    throw new PlanError(
      "NOT_FOUND",
      "there is no recovery to undo: none is recorded on this machine or on the members",
      { remedy: "to repair the site, run `ovnha recover`" },
    );
  return await rehearsed(site, planTakeBack(site, survey, newest, request.undo === "lose writes"), found, request);
}

async function rehearsed(
  site: Site,
  plan: RecoveryPlan,
  { survey, examination, others }: RecoveryState,
  request: RecoveryRequest,
): Promise<PreparedRecovery> {
  // What looks broken may be the work of that operation.
  const other = others.find(
    ({ state, plan: id = "" }) => state !== "unfinished" || plan.supersedes?.includes(id) !== true,
  );
  if (other !== undefined && !plan.isDone) throw new ClusterError("LOCKED", withRemedy(other));
  const variationsMax = request.variationsMax ?? (plan.rebuilt.length > 0 ? REBUILD_VARIATIONS : undefined);
  const checked = await rehearseInSurvey(plan, site, survey, { ...request, variationsMax, undo: false });
  return { plan: checked, site, undo: false, clustersToAccept: clustersToAccept(plan, survey), survey, examination };
}

/** A plan that creates a new cluster records the operator's decision itself. */
export function clustersToAccept({ rebuilt }: RecoveryPlan, { kept = {} }: Survey): string[] {
  return DATABASE_KEYS.flatMap((key) => (rebuilt.includes(DATABASE_NAMES[key]) ? [] : (kept[key]?.clusterId ?? [])));
}

/** Whether a cluster with a low log index was put in place, and its clients were not reset. */
function owesReset({ plan, state }: LastRecovery): boolean {
  const isPlaced = plan.rebuilt.length === 0 || hasFinished(state, "place");
  const isOwed = plan.steps.some(
    ({ id, phase }) => phase === "prove" && /^(reset|clients)(\.2)?$/.test(id) && state.steps.get(id) === "waiting",
  );
  return isPlaced && !state.undoing && isOwed;
}
