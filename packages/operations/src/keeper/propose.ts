/** The second stage of a round: turns the recovery planner's decisions into candidate actions. */
import { restoredBackup } from "../planners/recover/continuous.ts";
import { planRecovery } from "../planners/recover/plan.ts";
import { clientOutagesOf, summarize } from "../planners/recover/summary.ts";
import { type Decision, isRebuilt } from "../steps/decision.ts";
import { ACTIONS } from "./actions.ts";
import { checkPreconditions, isWithinLimits } from "./authorize.ts";
import { proposeContainment, runningDiscarded } from "./containment.ts";
import type { KeeperContext } from "./context.ts";
import { proposeHold, proposeRelease } from "./holds.ts";
import { proposeClosingRecords, proposeResume } from "./leftovers.ts";
import { mayDo } from "./limits.ts";
import { lostEntries } from "./last-commit.ts";
import { endangersOriginal } from "./originals.ts";
import { proposeRetiredRemovals } from "./remove-retired.ts";
import { repairParts } from "./repair-parts.ts";
import { proposeHandOvers, proposeRepair } from "./repair-plans.ts";
import type { ActionName, Candidate } from "./types.ts";
import { reliesOnBucket } from "./without-state.ts";

/** Returns the actions that the site needs, the most urgent first. */
export function propose(context: KeeperContext): Candidate[] {
  const urgent = [...proposeStopOrRelease(context), ...proposeResume(context), ...proposeClosingRecords(context)];
  // Where these are not allowed, the operator hears of the complete repair instead.
  const allowed = urgent.filter(({ action }) => mayDo(context.site, ...ACTIONS[action].allowedBy));
  const repairs = context.replacement?.isOnlyFault === true ? [] : proposeRecovery(context);
  return [...allowed, ...proposeRetiredRemovals(context), ...repairs];
}

/** Returns the repairs that the site needs, without the urgent actions. */
export function proposeRecovery(context: KeeperContext): Candidate[] {
  const { site, recovery, repairs, interruptedRebuilds } = context;
  const needsRebuild = interruptedRebuilds.length > 0 || recovery.some(isRebuilt);
  const needsBackup = recovery.some((decision) => restoredBackup(decision) !== undefined);
  if (needsBackup && mayDo(site, "restore")) return [proposeRebuild(context, "restore")];
  if (needsRebuild && mayDo(site, "rebuild")) return [proposeRebuild(context, "rebuild")];
  // An interrupted restore is finished from the files that it has already sent to the members.
  if (interruptedRebuilds.length > 0 && mayDo(site, "restore")) return [proposeRebuild(context, "restore")];
  if (repairs.every(({ report }) => report.problems.length === 0)) return proposeHandOvers(context);
  return repairParts(repairs).map((part) => proposeRepair(context, part));
}

/** Returns whether the site needs this repair, and its preconditions hold. */
export function isPossible(context: KeeperContext, action: ActionName): boolean {
  return proposeRecovery(context).some(
    (candidate) => candidate.action === action && checkPreconditions(context, candidate) === undefined,
  );
}

/**
 * Proposes to stop or hold wiped members, or to release them.
 *
 * The keeper never leaves a site with less than it found. It stops a new cluster if that protects data on a member, and otherwise
 * only while its restore can follow. For example, all disks are wiped, and the continuous backup is too old for an automatic
 * restore. The new cluster then keeps running, so that the controller can refill it. A cluster that only the bucket speaks against
 * may be a reinstallation, so it too is stopped only if a restore can follow.
 */
function proposeStopOrRelease(context: KeeperContext): Candidate[] {
  const containment = proposeContainment(context);
  if (containment.length > 0) {
    const stopped = context.containment.filter((decision) => runningDiscarded(decision).length > 0);
    const isProtection =
      stopped.some((decision) => endangersOriginal(decision, context)) &&
      !context.containment.some((decision) => reliesOnBucket(decision, context));
    // The containment itself counts toward the daily limit.
    if (isProtection || canFollow(context, 1)) return containment;
  }
  const [hold, release] = [proposeHold(context), proposeRelease(context)];
  if (hold.length + release.length === 0) return [];
  return canFollow(context, containment.length) ? hold : release;
}

/** Returns whether the keeper will rebuild or restore once it has its evidence. `before`: the counted actions that come first. */
function canFollow(context: KeeperContext, before: number): boolean {
  if (context.facts.isRebuildUnsafe === true) return false;
  return proposeRecovery(context).some(
    (candidate) =>
      ACTIONS[candidate.action].replacesCluster === true &&
      checkPreconditions(context, candidate) === undefined &&
      isWithinLimits(context, candidate.action, before),
  );
}

/** Proposes the unchanged plan of `ovnha recover`. */
function proposeRebuild(context: KeeperContext, action: "rebuild" | "restore"): Candidate {
  const { site, facts, recovery, interruptedRebuilds } = context;
  // With a list of notices, the plan restarts no ovn-controller unless a notice reports stale clients.
  const survey = { ...facts, notices: facts.notices ?? [] };
  const plan = planRecovery(site, survey, { unfinished: interruptedRebuilds, resetClients: true });
  // Evidence is collected per title, and this title is the same before and after a containment.
  const title = summarize(recovery).actions.join("; ") || `finish the interrupted ${action}`;
  // Closed client ports get their own alert, and must not keep an interrupted rebuild unfinished.
  const outages = clientOutagesOf(recovery);
  const questions = plan.questions.filter(({ text }) => !outages.some((outage) => outage.text === text));
  const blockers = [...plan.blockers, ...questions];
  return {
    action,
    key: ACTIONS[action].ledgerKey,
    plan: { ...plan, title, blockers },
    decisions: recovery,
    losses: [
      ...recovery.flatMap((decision) => knownLoss(decision, context)),
      ...summarize(recovery.map(withoutSetAside)).losses,
    ],
  };
}

function knownLoss(decision: Decision, context: KeeperContext): string[] {
  const count = lostEntries(decision, context);
  if (count === 0) return [];
  return [
    `[${decision.key}] at least ${count} committed Raft log ${count === 1 ? "entry" : "entries"} that the backup lacks`,
  ];
}

/** Leaves out the losses that name a discarded cluster. The result reports its rows, counted after it was stopped. */
function withoutSetAside(decision: Decision): Decision {
  const { outcome } = decision;
  if (!("losses" in outcome)) return decision;
  const losses = outcome.losses.filter((loss) => !outcome.discard.bootstrappedLosses.includes(loss));
  return { ...decision, outcome: { ...outcome, losses } };
}
