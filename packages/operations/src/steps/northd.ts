/**
 * Steps for ovn-northd. It derives whichever Southbound it reaches from the Northbound that it saw last, and keeps those rows
 * while it is disconnected. So it is paused while Northbound changes hands.
 */
import {
  DATABASE_NAMES,
  type DatabaseKey,
  majorityOf,
  northdFolder,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/core";
import type { StepEffect } from "../plan/effect.ts";
import type { PlanRecord } from "../plan/record.ts";
import { type Action, type Step, step } from "../plan/step.ts";
import { hostFacts, type NorthdState, type RestoreFacts } from "../survey/facts.ts";
import { type PlanContext, run, serving, type Target } from "./context.ts";

/** ovn-northd receives about this many bytes of Northbound in one millisecond. */
const BYTES_PER_MS = 10_000;
/** Every other state is in group 1, because it does not show whether the instance holds the lock. */
const PAUSE_GROUPS: Partial<Record<NorthdState, number>> = { standby: 0, active: 2 };

/**
 * Returns the members whose ovn-northd runs, or may run, and can be paused, in the order in which to pause them.
 *
 * A paused instance releases the Southbound lock. A standby that has read an empty Northbound would take that lock, and erase
 * Southbound within milliseconds. Standby instances therefore come first, then those that may hold the lock, and active ones last.
 * Within each group, the members of a discarded cluster come first, because their instances are the most likely to have read it.
 */
export function pausable(context: PlanContext, { northd, members }: RestoreFacts): SiteMember[] {
  const { site } = context;
  const group = ({ name }: SiteMember): number => PAUSE_GROUPS[northd?.[name] ?? "unknown"] ?? 1;
  const rank = ({ name }: SiteMember): number =>
    discardedIn(context).some(({ member }) => member.name === name) ? 0 : 1;
  return site.members
    .filter((member) => {
      if (!members.some(({ name, reachable }) => name === member.name && reachable)) return false;
      if (northdFolder(site, member) === undefined) return member.northd !== undefined;
      const state = northd?.[member.name];
      return state !== undefined && state !== "stopped" && state !== "paused";
    })
    .sort((a, b) => group(a) - group(b) || rank(a) - rank(b));
}

function discardedIn({ discarded, staysStopped }: PlanContext): readonly Target[] {
  return discarded ?? staysStopped ?? [];
}

/** The members whose ovn-northd one of these plans has stopped. Nothing else tells, because their instances cannot be asked. */
export function stoppedBy(records: readonly PlanRecord[], site: Site, { members }: RestoreFacts): SiteMember[] {
  if (!records.some(({ isPaused }) => isPaused)) return [];
  return site.members.filter(
    (member) =>
      northdFolder(site, member) === undefined &&
      member.northd !== undefined &&
      members.some(({ name, reachable }) => name === member.name && reachable),
  );
}

function actionsFor(context: PlanContext, members: readonly SiteMember[], verb: "pause" | "resume"): Action[] {
  const sizes = context.members.map(({ name }) => hostFacts(context, name, "nb")?.file?.sizeBytes ?? 0);
  const settleMs = 1_000 + Math.ceil(Math.max(0, ...sizes) / BYTES_PER_MS);
  const actions = members.flatMap((member): Action[] => {
    const folder = northdFolder(context.site, member);
    if (folder !== undefined) return [{ kind: "northd", verb, at: member.name, folder, settleMs }];
    // An instance that is stopped and started again has forgotten its rows. One that keeps running could erase Southbound.
    return (member.northd?.[verb === "pause" ? "stop" : "start"] ?? []).map((command) =>
      run(member.name, command, verb === "resume"),
    );
  });
  return verb === "pause" ? inTurn(actions) : actions;
}

/** The actions of one lane run in order, and stop at the first failure. */
function inTurn(actions: readonly Action[]): Action[] {
  return actions.map((action) => ({ ...action, lane: "ovn-northd" }));
}

/** Returns whether the real Southbound can have a quorum beside a discarded Northbound. It then matters which instance gets its lock. */
function isLockAtRisk(context: PlanContext): boolean {
  const countDiscarded = (key: DatabaseKey): number =>
    discardedIn(context).filter((target) => target.key === key).length;
  return countDiscarded("nb") > 0 && countDiscarded("sb") < majorityOf(serving(context.site, "sb").length);
}

/**
 * Returns the undo of a pause while the other Northbound may still run. The former holder must get the lock back before any standby
 * is resumed. A stopped instance would accept that Northbound after its start, and may have been the holder, so then none is resumed.
 */
function resumeWithLock(context: PlanContext, members: readonly SiteMember[]): Action[] {
  if (members.every((member) => northdFolder(context.site, member) !== undefined))
    return actionsFor(context, members.toReversed(), "resume");
  const text = `ovn-northd stays stopped on ${namesOf(members)}, because it could erase Southbound. Run \`ovnha recover\` to start it`;
  return [{ kind: "tell", text }];
}

function effectsFor(members: readonly SiteMember[], type: `${"pause" | "resume" | "start"} northd`): StepEffect[] {
  return members.map(({ name }) => ({ type, database: DATABASE_NAMES.nb, member: name }));
}

const namesOf = (members: readonly SiteMember[]): string => members.map(({ name }) => name).join(", ");

/** `members` must be in the order of {@link pausable}. An undo runs `beforeResume` when the old servers are running again. */
export function pauseSteps(
  context: PlanContext,
  members: readonly SiteMember[],
  beforeResume: readonly Action[] = [],
): Step[] {
  if (members.length === 0) return [];
  const undo = isLockAtRisk(context)
    ? inTurn([...beforeResume, ...resumeWithLock(context, members)])
    : [...beforeResume, ...actionsFor(context, members, "resume")];
  return [
    step({
      id: "pause",
      phase: "freeze",
      title: `Pause ovn-northd on ${namesOf(members)}`,
      do: actionsFor(context, members, "pause"),
      effects: effectsFor(members, "pause northd"),
      undo: {
        kind: "actions",
        title: "Resume ovn-northd",
        before: [],
        actions: undo,
        effects: effectsFor(members, "resume northd"),
      },
    }),
  ];
}

/** Only the real Northbound may be served by now. */
export function resumeSteps(context: PlanContext, paused: readonly SiteMember[]): Step[] {
  const members = [...new Set(paused)];
  if (members.length === 0) return [];
  return [
    step({
      id: "resume",
      phase: "after",
      title: `Resume ovn-northd on ${namesOf(members)}, once it has read Northbound`,
      do: actionsFor(context, members, "resume"),
      effects: effectsFor(members, "resume northd"),
      undo: {
        kind: "actions",
        title: "Pause ovn-northd",
        before: [],
        actions: actionsFor(context, members, "pause"),
        effects: effectsFor(members, "pause northd"),
      },
    }),
  ];
}

/** A failure on one member does not keep the others from starting; the proof shows whether one translates. */
export function startNorthdStep(members: readonly SiteMember[]): Step {
  return step({
    id: "start-northd",
    phase: "after",
    title: `Start ovn-northd on ${namesOf(members)}`,
    do: members.flatMap(({ name, northd }) => (northd?.start ?? []).map((command) => run(name, command, true))),
    effects: effectsFor(members, "start northd"),
  });
}

/** Starts further instances, once the proof has shown that one translates. */
export function startStandbyStep(members: readonly SiteMember[]): Step {
  const title = `Start the standby ovn-northd on ${namesOf(members)}`;
  return { ...startNorthdStep(members), id: "start-standby", phase: "prove", title };
}
