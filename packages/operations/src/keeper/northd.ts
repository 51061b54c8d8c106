/** Which instances of ovn-northd are the keeper's responsibility. `northd/plan.ts` decides whether it is safe to touch them. */
import { pausedBy, recoveryNeeds } from "../northd/needs.ts";
import { type Instance, instancesOf, mayRun, type NorthdSituation } from "../northd/state.ts";
import { isAwaited, openRecords, type PlanRecord, unfinishedRecords } from "../plan/record.ts";
import { connectedAfter, type Decision } from "../steps/decision.ts";
import { namesOf } from "../survey/server.ts";
import type { KeeperContext } from "./context.ts";
import { mayDo } from "./limits.ts";

/** Returns the stopped instances that are started together with a repair. `part` is what that repair does. */
export function northdToStart(
  { site, facts, repairs }: KeeperContext,
  situation: NorthdSituation,
  part: readonly Decision[],
): Instance[] {
  if (!mayDo(site, "start")) return [];
  const wasStopped = (name: string): boolean =>
    repairs.some(({ servers }) => servers.some((server) => server.name === name && server.state === "stopped"));
  // The unit of ovn-northd can start both databases of its host, so both must be running by then.
  return (recoveryNeeds(situation, facts, part).start ?? []).filter(
    ({ name }) => wasStopped(name) && part.every((decision) => connectedAfter(decision).includes(name)),
  );
}

/** Returns the instances that a keeper's plan has paused. Once a survey has seen them running, a new pause is an operator's. */
export function northdToResume({ facts }: KeeperContext, situation: NorthdSituation): Instance[] {
  const { actions, cleanedUp = [] } = facts;
  const { records = [] } = facts.hosts;
  const isInLedger = ({ plan }: PlanRecord): boolean => actions.some(({ id }) => id === plan);
  const unfinished = unfinishedRecords(records);
  if (unfinished.some((record) => record.kind !== "keeper" && !isInLedger(record))) return [];
  return pausedBy(situation, [
    ...unfinished,
    ...records.filter((record) => isInLedger(record) && !cleanedUp.includes(record.plan)),
  ]);
}

/** Describes a pause that has outlasted its plan. The wait after `--northbound-first` is intended. */
export function describeLeftPause({
  site,
  recovery,
  facts: { hosts, notices = [] },
}: KeeperContext): string | undefined {
  const { records = [] } = hosts;
  if (isAwaited(records)) return undefined;
  const open = openRecords(records);
  const instances = instancesOf(site, hosts);
  const paused = instances.filter(({ state }) => state === "paused");
  const isLeft = paused.some((one) => one.pausedBy !== undefined && open.includes(one.pausedBy));
  // The record may be on an unreachable member, and the examination skips ovn-northd while a database has a fault.
  const isUnreported =
    paused.length > 0 && !instances.some(mayRun) && recovery.some(({ report }) => report.problems.length > 0);
  if (isLeft || isUnreported) return `ovn-northd is still paused on ${namesOf(paused)}`;
  // A keeper that does not survey the hosts has only the notices.
  const [unfinished, down] = ["plan-unfinished", "northd-down"].map((code) => notices.find((one) => one.code === code));
  return down && unfinished?.text;
}
