/** Continues the last recovery of this machine from its journal, forward or backward. */
import type { Site } from "@ovnha/cluster/internal/core";
import type { LastRecovery } from "../../execute/edge/recovery-journals.ts";
import { rehearseInSurvey } from "../../execute/edge/rehearse-survey.ts";
import { PlanError } from "../../plan/error.ts";
import { hasFinished } from "../../plan/progress.ts";
import { isHalfDone } from "../../plan/unfinished.ts";
import { CONSENT_MS } from "../../survey/copies.ts";
import type { PreparedRecovery, RecoveryRequest } from "./recovery-request.ts";
import type { RecoveryState } from "./recovery-state.ts";

/** @throws PlanError `REFUSED` if the rest of the plan would do harm in the present state. */
export async function resumeRecovery(
  given: Site,
  { plan, state, site: stored }: LastRecovery,
  { survey, examination }: RecoveryState,
  request: RecoveryRequest,
): Promise<PreparedRecovery> {
  // The operator may have corrected the access to a host.
  const hasMembers = stored.members.every(({ name }) => given.members.some((member) => member.name === name));
  const site = hasMembers ? given : stored;
  // The journal is tied to the plan as it was stored, so the result of the rehearsal is not added to it.
  const [harm] = (await rehearseInSurvey(plan, site, survey, { ...request, state })).blockers;
  if (harm !== undefined)
    throw new PlanError("REFUSED", harm.text, {
      remedy: "to plan a new repair from the current state, run `ovnha recover`",
    });
  return { plan, site, undo: request.undo ?? false, clustersToAccept: [], state, survey, examination };
}

/** A rebuild that has not moved a file is planned again, because its copy of the best file may be out of date. */
export function canResume({ plan, state }: LastRecovery): boolean {
  if (state.closed !== undefined || state.undoing) return false;
  if (plan.accidental !== undefined && Date.now() - plan.createdMs > CONSENT_MS) return false;
  return plan.rebuilt.length === 0 || isHalfDone(plan, state) || hasFinished(state, "move");
}
