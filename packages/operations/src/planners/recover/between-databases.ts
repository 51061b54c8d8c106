/** The fourth stage of a recovery: the rules by which the state of one database delays the repair of the other. */
import type { DatabaseKey, Site } from "@ovnha/cluster/internal/core";
import { podsRejected, selfManaged } from "../../plan/obstacles.ts";
import type { PlanFinding } from "../../plan/plan.ts";
import { isAwaited } from "../../plan/record.ts";
import {
  changesOf,
  connectedAfter,
  type Decision,
  discardOf,
  endsWorking,
  hasQuestion,
  isInDoubt,
  isRebuilt,
  NO_REPORT,
  type Outcome,
  startedBy,
  startsEmpty,
} from "../../steps/decision.ts";
import type { Evidence } from "../../survey/survey.ts";
import { AWAITED, type StageOptions } from "../northbound-first.ts";

/** Southbound is lost too, so the second stage needs the operator's consent again. */
const AWAITED_EMPTY: PlanFinding = { ...AWAITED, flags: ["--resynchronized", "--accept", "empty-database"] };

/** Returns the decisions for the databases that the plan covers. `only`: the databases that the operator has selected. */
export function orderDatabases(
  decisions: readonly Decision[],
  { hosts, resynchronized, northboundFirst, accept = [] }: Evidence & StageOptions,
  only: readonly DatabaseKey[] | undefined,
): Decision[] {
  const north = decisions.find(({ key }) => key === "nb");
  const isSecondStage = isAwaited(hosts?.records);
  // The second stage of --northbound-first needs both databases, because it resumes ovn-northd.
  const isSelected = (key: DatabaseKey): boolean => isSecondStage || only?.includes(key) !== false;
  const rebuildsNorth = isSelected("nb") && north?.outcome.kind === "rebuild";
  const protectsSouth = north !== undefined && startsEmpty(north) && !accept.includes("SOUTHBOUND_ERASED");
  // A confirmation is about the Northbound that the operator has seen, and not about one that this plan creates or starts.
  const needsResync = isSecondStage
    ? resynchronized !== true || rebuildsNorth || north?.works === false
    : (northboundFirst === true || protectsSouth) && rebuildsNorth;

  function outcomeOf(decision: Decision): Outcome {
    if (decision.key === "nb")
      return !isSelected("sb") && needsBothRepaired(decisions) ? REFUSED_WITHOUT_SOUTHBOUND : decision.outcome;
    if (north !== undefined && mayReachWrongNorthbound(north, decision, isSelected("nb")))
      return waitForNorthbound(decision, isSelected("nb"));
    if (startsEmpty(decision) && north?.works === false && !(isSelected("nb") && endsWorking(north)))
      return refuseWithoutNorthbound(isSelected("nb"));
    // The plan records the bootstrapped Southbound, because the next one no longer sees the Northbound that exposed it.
    if (needsResync)
      return {
        kind: "wait-for-resync",
        bootstrapped: discardOf(decision).bootstrapped,
        questions: [startsEmpty(decision) ? AWAITED_EMPTY : AWAITED],
      };
    return decision.outcome;
  }

  return decisions
    .filter(({ key }) => isSelected(key) || (key === "sb" && needsResync))
    .map((decision) => ({ ...decision, outcome: outcomeOf(decision) }));
}

/** Returns whether ovn-northd could read another Northbound than the site's after the plan. It would erase a repaired Southbound. */
function mayReachWrongNorthbound(north: Decision, south: Decision, isNorthSelected: boolean): boolean {
  if (isInDoubt(north)) return true;
  const discarded = discardOf(north).servers;
  if (!isNorthSelected) return discarded.length > 0;
  // A refused rejoin leaves the other Northbound in its pod. Starting that pod for Southbound would start both.
  return (
    hasQuestion(north, "LEADER_CHECKER") &&
    discarded.some(({ name }) => !connectedAfter(north).includes(name) && connectedAfter(south).includes(name))
  );
}

function waitForNorthbound({ outcome: { questions }, report }: Decision, isNorthSelected: boolean): Outcome {
  if (report.problems.length === 0) return { kind: "wait-for-northbound", questions };
  const question: PlanFinding = {
    code: "SECOND_CLUSTER",
    text: "the repair must wait, because ovn-northd could connect to the wrong Northbound cluster and erase Southbound",
    remedy: northboundRemedy(isNorthSelected),
  };
  // These do not depend on Northbound. They warn against a manual start or stop, or let one recovery repair both databases.
  const kept = questions.filter(
    ({ code, subject, flags }) =>
      code === "NO_TOLERANCE" || (code === "NEWER_FILE" && subject !== undefined) || flags?.[0] === "--stopped",
  );
  return { kind: "wait-for-northbound", questions: [...kept, question] };
}

/**
 * Returns whether both databases have a second cluster that serves clients, while the real Southbound works. Each Southbound then has
 * an active ovn-northd. With only one Northbound left, the two would overwrite each other's `up` column of every port without end.
 */
function needsBothRepaired(decisions: readonly Decision[]): boolean {
  return (
    decisions.some(({ key, works }) => key === "sb" && works) &&
    decisions.every((decision) => discardOf(decision).servers.some(({ view }) => view.row?.connected === true))
  );
}

function refuseWithoutNorthbound(isNorthSelected: boolean): Outcome {
  const question: PlanFinding = {
    code: "EMPTY_DATABASE",
    text: "Northbound is down too, so ovn-northd could not refill an empty Southbound, and the chassis would delete their flows",
    remedy: northboundRemedy(isNorthSelected),
  };
  return { kind: "undecided", questions: [question] };
}

function northboundRemedy(isNorthSelected: boolean): string {
  return isNorthSelected ? "resolve the Northbound problem first" : "run the command without --db";
}

const REFUSED_WITHOUT_SOUTHBOUND: Outcome = {
  kind: "undecided",
  questions: [
    {
      code: "SECOND_CLUSTER",
      text: "Southbound also has a second cluster. If only Northbound were repaired, ovn-northd would keep marking every port as down",
      remedy: "run the command without --db",
    },
  ],
};

/**
 * Makes the API server's answer the only question if it rejects the pods that the recovery needs. Any other conclusion was drawn
 * without all disks, and could tell the operator to discard the wrong cluster.
 */
export function unlessPodsRejected(site: Site, decisions: Decision[]): Decision[] {
  const rejected = podsRejected(site);
  if (rejected === undefined || !decisions.some(needsPods)) return decisions;
  const problems = ["a repair is needed, but the Kubernetes API server rejects ovnha's helper pods"];
  const outcome: Outcome = { kind: "undecided", questions: [rejected] };
  return decisions.map((decision) => ({ ...decision, unverified: [], outcome, report: { ...NO_REPORT, problems } }));
}

/** Keeps the diagnosis of a Kube-OVN that manages its own membership, and replaces every repair with the refusal. */
export function unlessSelfManaged(site: Site, decisions: Decision[]): Decision[] {
  const refusal = selfManaged(site);
  if (refusal === undefined) return decisions;
  const outcome: Outcome = { kind: "undecided", questions: [refusal] };
  return decisions.map((decision) =>
    needsPods(decision) || decision.report.problems.length > 0 ? { ...decision, unverified: [], outcome } : decision,
  );
}

/** Stale server IDs are removed through the running servers, so that repair alone needs no pod. */
function needsPods(decision: Decision): boolean {
  const changesServers = startedBy(decision).length + changesOf(decision).rejoins.length > 0;
  return changesServers || decision.outcome.questions.length > 0 || isRebuilt(decision);
}
