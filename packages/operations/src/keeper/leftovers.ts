/** Builds the plans that clean up after the keeper's own actions: a paused ovn-northd, and records of plans that did not finish. */
import { planNorthd } from "../northd/plan.ts";
import { northdSituation } from "../northd/state.ts";
import { type PlanRecord, unfinishedRecords } from "../plan/record.ts";
import { repairContext } from "../planners/recover/steps.ts";
import { namesOf } from "../survey/server.ts";
import { KEYS } from "./attempts.ts";
import type { KeeperContext } from "./context.ts";
import { northdToResume } from "./northd.ts";
import { keeperPlan } from "./repair-plans.ts";
import type { Candidate } from "./types.ts";

/** Proposes to end the keeper's pause of ovn-northd. The real cluster can return without a rebuild, as when a slow member boots. */
export function proposeResume(context: KeeperContext): Candidate[] {
  const { site, facts, recovery } = context;
  const situation = northdSituation(site, facts, recovery);
  const resume = northdToResume(context, situation);
  if (resume.length === 0 || !situation.nb.works) return [];
  const northd = planNorthd(repairContext(site, facts.hosts, recovery), situation, [], { resume });
  const resumed = resume.filter(({ name }) => !northd.fields.leftPaused?.includes(name));
  const blockers = resumed.length === 0 ? northd.questions : [];
  const plan = keeperPlan(context, recovery, `resume ovn-northd on ${namesOf(resumed)}`, { ...northd, blockers });
  const unfinished = unfinishedKeeperPlans(context).filter(({ isPaused }) => isPaused);
  const supersedes = [...new Set([...unfinished, ...resume.flatMap(({ pausedBy }) => pausedBy ?? [])])].map(
    ({ plan }) => plan,
  );
  return [{ action: "resume", key: KEYS.resume, plan: { ...plan, supersedes }, decisions: [] }];
}

/** Proposes to close the records of failed or interrupted actions once the databases are healthy. `ovnha doctor` reports open ones. */
export function proposeClosingRecords(context: KeeperContext): Candidate[] {
  const supersedes = unfinishedKeeperPlans(context).map(({ plan }) => plan);
  const isHealthy = context.recovery.every(({ works, report }) => works && report.problems.length === 0);
  if (supersedes.length === 0 || !isHealthy) return [];
  const plan = keeperPlan(context, context.recovery, "mark the keeper's earlier repair attempts as finished", {
    steps: [],
  });
  return [{ action: "close-records", key: KEYS.closeRecords, plan: { ...plan, supersedes }, decisions: [] }];
}

/** Rebuilds are not among these. Their plans have the kind `recovery`, and only another rebuild finishes them. */
function unfinishedKeeperPlans({ facts }: KeeperContext): PlanRecord[] {
  return unfinishedRecords(facts.hosts.records ?? []).filter(({ kind }) => kind === "keeper");
}
