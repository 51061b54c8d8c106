/**
 * Builds the plans that end a split brain. A wiped member can bootstrap an empty cluster that accepts writes, and from which
 * ovn-northd erases the real Southbound database.
 */
import { type DatabaseKey, northdFolder, type SiteMember } from "@ovnha/cluster/core";
import { NO_NORTHD_NEEDS } from "../planners/recover/northd.ts";
import { type Picture, pictureOf } from "../planners/recover/picture.ts";
import { stepsOf } from "../planners/recover/plan.ts";
import type { Decision } from "../steps/decision.ts";
import { resumeSteps } from "../steps/northd.ts";
import { namesOf, type Server } from "../survey/server.ts";
import { KEYS } from "./attempts.ts";
import type { KeeperContext } from "./context.ts";
import { isUnresponsive, northboundWorks } from "./northd.ts";
import { isAccidental } from "./repair-parts.ts";
import { keeperPlan } from "./repair-plans.ts";
import { backoffOf } from "./retry.ts";
import type { Candidate } from "./types.ts";

/** Returns the running servers of the clusters that a recovery would discard. */
export function runningDiscarded({ givenUp = [] }: Decision): Server[] {
  return givenUp.filter(({ state }) => state !== "stopped");
}

/**
 * Proposes to pause ovn-northd and to stop the servers of newly bootstrapped clusters. No file is moved.
 *
 * If the pause is likely to fail, the first candidate stops only Northbound, where clients lose writes. It pauses fewer instances
 * after each failure, and finally none. Stopping the other Southbound cluster always needs the whole pause: it would send an
 * ovn-northd with the wrong rows to the real one.
 */
export function proposeContainment(context: KeeperContext): Candidate[] {
  if (context.containment.flatMap(runningDiscarded).length === 0) return [];
  const both = pictureFor(context, ["nb", "sb"]);
  if (both.accidental.length === 0) return [];
  const complete = candidateOf(context, both, false);

  const responsive = both.pause.filter(({ name }) => !isUnresponsive(context, name));
  const hasFailed = ({ key }: Candidate): boolean => backoffOf(key, context.attempts).failures > 0;
  const pauseMayFail = responsive.length < both.pause.length || (both.pause.length > 0 && hasFailed(complete));
  const northbound = pictureFor(context, ["nb"]);
  if (!pauseMayFail || northbound.accidental.length === 0) return [complete];
  const pause = responsive.filter(
    (member) => staysPaused(context, northbound, member) || !(hasFailed(complete) || mayHoldLock(context, member)),
  );
  const withPause = candidateOf(context, { ...northbound, pause }, true);
  return [hasFailed(withPause) ? candidateOf(context, { ...northbound, pause: [] }, true) : withPause, complete];
}

/** Returns whether pausing the instance could pass the real Southbound's lock to an unresponsive one, which may have the wrong rows. */
function mayHoldLock({ facts, recovery }: KeeperContext, { name }: SiteMember): boolean {
  return facts.hosts.northd?.[name] !== "standby" && recovery.some(({ key, works }) => key === "sb" && works);
}

/** Returns the planner's input for a recovery that only stops the newly bootstrapped clusters of these databases. */
function pictureFor({ site, facts, containment }: KeeperContext, keys: readonly DatabaseKey[]): Picture {
  const decisions = containment.map((decision): Decision => {
    const { repair: _repair, rebuild: _rebuild, proved: _proved, ...rest } = decision;
    // The files stay in place, so rows that clients write meanwhile are no reason to cancel the plan.
    const empty = (rest.empty ?? []).filter(({ clusterId = "" }) => !rest.accidental?.includes(clusterId));
    // Stopped servers stay in this list: ovn-northd may still hold their rows, and so needs the pause.
    const givenUp = (rest.givenUp ?? []).filter((server) => keys.includes(rest.key) && isAccidental(decision, server));
    return { ...rest, empty, givenUp };
  });
  return pictureOf(site, { ...facts.hosts, records: [] }, decisions, { northd: NO_NORTHD_NEEDS });
}

/**
 * Returns whether the member's ovn-northd is left to the `resume` action, which needs its control socket. If the plan leaves a newly
 * bootstrapped Southbound running on the member, the instance would find no port bound there, and keep marking every port in the
 * real Northbound as down.
 */
function staysPaused({ site, containment }: KeeperContext, { accidental }: Picture, member: SiteMember): boolean {
  const stopped = accidental.map(({ server }) => server);
  const leftRunning = containment.flatMap(runningDiscarded).filter((server) => !stopped.includes(server));
  return leftRunning.some(({ name }) => name === member.name) && northdFolder(site, member) !== undefined;
}

function candidateOf(context: KeeperContext, picture: Picture, isNorthboundOnly: boolean): Candidate {
  const { decisions, accidental, pause } = picture;
  const resumed = pause.filter((member) => northboundWorks(context) && !staysPaused(context, picture, member));
  const resume = resumeSteps(picture.context, resumed);
  const steps = stepsOf(picture).flatMap((step) => (step.id === "resume" ? resume : step));
  const members = namesOf([...new Set(accidental.map(({ member }) => member))]);
  const target = isNorthboundOnly ? `${members} (Northbound only)` : members;
  const title = `${pause.length > 0 ? "pause ovn-northd and " : ""}stop the newly bootstrapped cluster on ${target}`;
  const plan = keeperPlan(context, decisions, title, steps);
  return { action: "contain", key: `${KEYS.contain} ${target}`, plan, decisions };
}
