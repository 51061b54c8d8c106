/**
 * Builds the plans that end a split brain. A wiped member can bootstrap an empty cluster that accepts writes, and from which
 * ovn-northd erases the real Southbound database.
 */
import { unfinishedRecords } from "../plan/record.ts";
import { NO_NORTHD_NEEDS, northdNeeds } from "../planners/recover/northd.ts";
import { pictureOf } from "../planners/recover/picture.ts";
import { stepsOf } from "../planners/recover/plan.ts";
import type { Decision } from "../steps/decision.ts";
import { resumeSteps } from "../steps/northd.ts";
import { namesOf, type Server } from "../survey/server.ts";
import { DAY_MS, KEYS } from "./attempts.ts";
import type { KeeperContext } from "./context.ts";
import { isAccidental } from "./repair-parts.ts";
import { keeperPlan } from "./repair-plans.ts";
import type { Candidate, PastAction } from "./types.ts";

/** Returns the running servers of the clusters that a recovery would discard. */
export function runningDiscarded({ givenUp = [] }: Decision): Server[] {
  return givenUp.filter(({ state }) => state !== "stopped");
}

/** Proposes to pause ovn-northd and to stop the servers of newly bootstrapped clusters. No file is moved. */
export function proposeContainment(context: KeeperContext): Candidate[] {
  const { site, facts, recovery } = context;
  if (recovery.flatMap(runningDiscarded).length === 0) return [];
  const decisions = recovery.map((decision): Decision => {
    const { repair: _repair, rebuild: _rebuild, proved: _proved, ...rest } = decision;
    // The files stay in place, so rows that clients write meanwhile are no reason to cancel the plan.
    const empty = (rest.empty ?? []).filter(({ clusterId = "" }) => !rest.accidental?.includes(clusterId));
    return { ...rest, empty, givenUp: runningDiscarded(decision).filter((server) => isAccidental(decision, server)) };
  });
  const picture = pictureOf(site, { ...facts.hosts, records: [] }, decisions, { northd: NO_NORTHD_NEEDS });
  if (picture.accidental.length === 0) return [];
  const steps = stepsOf(picture).filter(({ id }) => id !== "resume" || northboundWorks(context));
  const names = namesOf([...new Set(picture.accidental.map(({ member }) => member))]);
  const title = `${picture.pause.length > 0 ? "pause ovn-northd; " : ""}stop the accidental cluster on ${names}`;
  const plan = keeperPlan(context, decisions, title, steps);
  return [{ action: "contain", key: `${KEYS.contain} ${names}`, plan, decisions }];
}

/** Proposes to end the keeper's pause of ovn-northd. The real cluster can return without a rebuild, as when a slow member boots. */
export function proposeResume(context: KeeperContext): Candidate[] {
  const { site, facts, recovery } = context;
  if (!ownsPause(context) || !northboundWorks(context) || recovery.flatMap(runningDiscarded).length > 0) return [];
  const { paused } = northdNeeds(site, facts, recovery);
  if (paused.length === 0) return [];
  const steps = resumeSteps(pictureOf(site, facts.hosts, recovery, { northd: NO_NORTHD_NEEDS }).context, paused);
  const plan = keeperPlan(context, recovery, `resume ovn-northd on ${namesOf(paused)}`, steps);
  return [{ action: "resume", key: KEYS.resume, plan, decisions: [] }];
}

function northboundWorks({ recovery }: KeeperContext): boolean {
  return recovery.some(({ key, works }) => key === "nb" && works);
}

/** Returns whether a paused ovn-northd is the result of a containment, and not of an operator's command. */
function ownsPause({ facts: { actions, hosts } }: KeeperContext): boolean {
  const newestMs = (some: readonly PastAction[]): number => Math.min(...some.map(({ ageMs }) => ageMs));
  const containedMs = newestMs(actions.filter(({ key }) => key.startsWith(KEYS.contain)));
  const resumedMs = newestMs(
    actions.filter(({ key, outcome }) => (key === KEYS.resume || key === KEYS.rebuild) && outcome === "done"),
  );
  const isOthers = unfinishedRecords(hosts.records ?? []).some(({ plan }) => !actions.some(({ id }) => id === plan));
  return containedMs < Math.min(resumedMs, 7 * DAY_MS) && !isOthers;
}
