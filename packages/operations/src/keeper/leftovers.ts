/** Builds the plans that clean up after the keeper's own actions: a paused ovn-northd, and records of plans that did not finish. */
import { openRecords, type PlanRecord, unfinishedRecords } from "../plan/record.ts";
import { NO_NORTHD_NEEDS, northdNeeds } from "../planners/recover/northd.ts";
import { pictureOf } from "../planners/recover/picture.ts";
import { resumeSteps } from "../steps/northd.ts";
import { namesOf } from "../survey/server.ts";
import { DAY_MS, KEYS } from "./attempts.ts";
import { runningDiscarded } from "./containment.ts";
import type { KeeperContext } from "./context.ts";
import { northboundWorks } from "./northd.ts";
import { replacedCluster } from "./past-actions.ts";
import { keeperPlan } from "./repair-plans.ts";
import type { Candidate, PastAction } from "./types.ts";

/** Proposes to end the keeper's pause of ovn-northd. The real cluster can return without a rebuild, as when a slow member boots. */
export function proposeResume(context: KeeperContext): Candidate[] {
  const { site, facts, recovery, containment } = context;
  if (!ownsPause(context) || !northboundWorks(context) || containment.flatMap(runningDiscarded).length > 0) return [];
  const { paused } = northdNeeds(site, facts, recovery);
  if (paused.length === 0) return [];
  const steps = resumeSteps(pictureOf(site, facts.hosts, recovery, { northd: NO_NORTHD_NEEDS }).context, paused);
  const plan = keeperPlan(context, recovery, `resume ovn-northd on ${namesOf(paused)}`, steps);
  const supersedes = unfinishedKeeperPlans(context).flatMap((record) => (record.isPaused ? record.plan : []));
  return [{ action: "resume", key: KEYS.resume, plan: { ...plan, supersedes }, decisions: [] }];
}

/** Proposes to close the records of failed or interrupted actions once the databases are healthy. `ovnha doctor` reports open ones. */
export function proposeClosingRecords(context: KeeperContext): Candidate[] {
  const supersedes = unfinishedKeeperPlans(context).map(({ plan }) => plan);
  const isHealthy = context.recovery.every(({ works, problems }) => works && problems.length === 0);
  if (supersedes.length === 0 || !isHealthy) return [];
  const plan = keeperPlan(context, context.recovery, "mark the keeper's earlier repair attempts as finished", []);
  return [{ action: "close-records", key: KEYS.closeRecords, plan: { ...plan, supersedes }, decisions: [] }];
}

/** Rebuilds are not among these. Their plans have the kind `recovery`, and only another rebuild finishes them. */
function unfinishedKeeperPlans({ facts }: KeeperContext): PlanRecord[] {
  return unfinishedRecords(facts.hosts.records ?? []).filter(({ kind }) => kind === "keeper");
}

/** Returns whether a paused ovn-northd is the result of a keeper's action, and not of an operator's command. */
function ownsPause(context: KeeperContext): boolean {
  const { actions, hosts, cleanedUp } = context.facts;
  const isOperators = ({ kind, plan }: PlanRecord): boolean =>
    kind !== "keeper" && !actions.some(({ id }) => id === plan);
  if (openRecords(hosts.records ?? []).some(isOperators)) return false;
  if (unfinishedKeeperPlans(context).some(({ isPaused }) => isPaused)) return true;
  const newestMs = (some: readonly PastAction[]): number => Math.min(...some.map(({ ageMs }) => ageMs));
  const unchecked = actions.filter(({ id = "" }) => cleanedUp?.includes(id) !== true);
  const containedMs = newestMs(unchecked.filter(({ key }) => key.startsWith(KEYS.contain)));
  // A plan succeeds even if an instance could not be resumed yet, so only a survey shows that the pause has ended.
  if (cleanedUp !== undefined && containedMs < DAY_MS) return true;
  const resumedMs = newestMs(
    actions.filter((past) => (past.key === KEYS.resume || replacedCluster(past)) && past.outcome === "done"),
  );
  return containedMs < Math.min(resumedMs, 7 * DAY_MS);
}
