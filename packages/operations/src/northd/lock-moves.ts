/** Keeps a plan's database steps from passing Southbound's lock to an instance that is reading another Northbound. */
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import type { StepEffect } from "../plan/effect.ts";
import type { Plan } from "../plan/plan.ts";
import { alsoDown } from "../plan/site.ts";
import { NOTHING, type Step } from "../plan/step.ts";
import { type PlanContext, serving } from "../steps/context.ts";
import { stopStep } from "../steps/servers.ts";
import { canSouthboundServe, mayRun, type NorthdSituation, names } from "./state.ts";

function affected(
  { effects = [] }: Pick<Step, "effects">,
  key: DatabaseKey,
  ...types: readonly StepEffect["type"][]
): string[] {
  return effects.flatMap(({ type, database, member }) =>
    database === DATABASE_NAMES[key] && types.includes(type) ? member : [],
  );
}

/** Returns whether a step can give the lock of the site's Southbound to a different instance. */
export function movesLock({ site, sb, instances }: NorthdSituation, step: Step): boolean {
  const starts = affected(step, "sb", "start", "restart").length > 0;
  if (!sb.works) return starts;
  // A stopped server may have been the leader. If it was in another cluster, its clients come to the site's own.
  const stopped = affected(step, "sb", "stop", "restart");
  if (stopped.some((name) => sb.running.includes(name))) return true;
  if (site.profile.control !== "together") return false;
  // In a pod, the instance ends with the servers.
  if (instances.some((one) => mayRun(one) && stopped.includes(one.name))) return true;
  // A new pod starts an instance, which takes the lock if it is free.
  const hasHolder = instances.some(({ state, cache }) => state === "active" && cache !== "other");
  return starts && (!hasHolder || sb.other.length > 0);
}

/** Returns the members that still serve another Northbound after these steps. */
export function stillServing({ nb }: NorthdSituation, steps: readonly Step[]): string[] {
  return nb.other.filter((name) => !steps.some((step) => affected(step, "nb", "stop").includes(name)));
}

/** Returns how many steps it takes to stop those servers of other Northbounds that the plan stops at all. */
export function stepsUntilStopped({ nb }: NorthdSituation, steps: readonly Step[]): number {
  const stops = nb.other.map((name) => steps.findIndex((step) => affected(step, "nb", "stop").includes(name)));
  return Math.max(-1, ...stops) + 1;
}

export interface OrderedSteps {
  readonly steps: readonly Step[];
  /** The lock can change hands while another Northbound is served, and only the fence makes that safe. */
  readonly needsFence: boolean;
}

/**
 * Stops the other Northbound before the first step that moves the lock. A running instance that has lost its Northbound writes nothing
 * until it has read another one, so the lock may then go to any instance. Where that order is impossible, the steps are fenced.
 */
export function stopNorthboundFirst(
  context: PlanContext,
  situation: NorthdSituation,
  steps: readonly Step[],
): OrderedSteps {
  const { site, sb } = situation;
  const first = steps.findIndex((step) => movesLock(situation, step));
  const end = stepsUntilStopped(situation, steps);
  const step = steps[first];
  if (step === undefined || end <= first) return { steps, needsFence: false };

  const pending = stillServing(situation, steps.slice(0, first));
  const stopsAlone = (name: string): boolean =>
    site.profile.control === "each" && alsoDown(site, "stop", name, DATABASE_NAMES.nb).length === 0;
  if (end > first + 1 || !pending.every(stopsAlone)) {
    const fence = names(serving(site, "sb")).filter((name) =>
      context.members.some((host) => host.name === name && host.reachable),
    );
    return { steps: steps.map((one, at) => (at >= first && at < end ? { ...one, fence } : one)), needsFence: true };
  }

  const members = site.members.filter(
    ({ name }) => pending.includes(name) && affected(step, "nb", "stop").includes(name),
  );
  const targets = members.map((member) => ({ member, key: "nb" as const }));
  // An instance that is active on the other Southbound would find the real Northbound meanwhile, and mark every port there as down.
  const fence = affected(step, "sb", "stop").filter((name) => sb.other.includes(name));
  const early: Step = {
    ...step,
    ...stopStep(context, "stop-northbound", targets, step.before),
    title: `Stop the conflicting cluster's Northbound first, on ${names(members).join(", ")}`,
    fence,
  };
  return { steps: steps.toSpliced(first, 1, early, { ...step, fence }), needsFence: false };
}

/** Keeps an undo from starting the other Northbound again, if an instance could then erase the site's Southbound with its rows. */
export function withSafeUndo(situation: NorthdSituation, steps: readonly Step[]): Step[] {
  const { nb, sb } = situation;
  const keepsHolder = steps.every(
    (step) => !movesLock(situation, step) && !step.effects?.some(({ type }) => type.endsWith(" northd")),
  );
  return steps.map((step) => {
    const restarted = step.undo.kind === "actions" ? affected(step.undo, "nb", "start") : [];
    if (!restarted.some((name) => nb.other.includes(name))) return step;
    if (step.id === "stop-accidental") return sb.own.length > 0 ? { ...step, undo: NOTHING } : step;
    if (keepsHolder || !canSouthboundServe(situation)) return step;
    return { ...step, undo: { kind: "impossible", reason: UNSAFE_UNDO } };
  });
}

export const UNSAFE_UNDO =
  "it would start the discarded Northbound again, from which ovn-northd could erase Southbound";

/** Returns whether a step of a maintenance plan can end Southbound's leadership, although that plan has not looked at Northbound. */
export function movesLockBlindly({ kind, databases }: Plan, step: Step): boolean {
  if (!["restart", "drill", "leave"].includes(kind) || databases.includes(DATABASE_NAMES.nb)) return false;
  return affected(step, "sb", "stop", "restart", "leave", "hand over").length > 0;
}
