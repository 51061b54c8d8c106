/**
 * Adds everything about ovn-northd to a plan. The invariant: no step and no undo passes Southbound's lock to an instance that could
 * write the rows of another Northbound. docs/safety.md#protecting-southbound explains the rules and their limits.
 */
import { DATABASE_KEYS, type Site } from "@ovnha/cluster/internal/core";
import type { Plan, PlanFinding } from "../plan/plan.ts";
import type { PlanRecord } from "../plan/record.ts";
import type { Action, Step } from "../plan/step.ts";
import type { PlanContext } from "../steps/context.ts";
import { namesOf } from "../survey/server.ts";
import {
  movesLock,
  stepsUntilStopped,
  stillServing,
  stopNorthboundFirst,
  UNSAFE_UNDO,
  withSafeUndo,
} from "./lock-moves.ts";
import { aboutNorthbound, describeWithheld, NEEDS_FENCE, NORTHD_ELSEWHERE, notProbed } from "./findings.ts";
import { northdResets, type Reset, resetSteps } from "./resets.ts";
import { type Instance, mayRun, type NorthdSituation, names } from "./state.ts";
import { pauseStep, resumeStep, startStandbyStep, startStep } from "./steps.ts";

/** What a plan wants for ovn-northd. It gets the part that is safe. */
export interface NorthdIntent {
  /** The instances to keep paused until Northbound is resynchronized. */
  readonly hold?: readonly Instance[];
  readonly resume?: readonly Instance[];
  readonly start?: readonly Instance[];
  /** Those of `start` that wait until another instance has translated a change. */
  readonly deferred?: readonly Instance[];
  readonly reset?: Reset | undefined;
  /** An undo brings back the site's own cluster, with a lower log index than the instances have seen by then. */
  readonly resetsOnUndo?: boolean;
}

export interface NorthdPlan extends Pick<Plan, "steps" | "blockers" | "warnings"> {
  /** The steps that follow the proof that ovn-northd works. */
  readonly afterProof: readonly Step[];
  /** Why instances stay paused or stopped. The other steps can run all the same. */
  readonly questions: readonly PlanFinding[];
  /** For the plan. */
  readonly fields: Pick<Plan, "leftPaused">;
  /** For the summary: what happens to ovn-northd before and after the databases are repaired. */
  readonly summary: { readonly before: readonly string[]; readonly after: readonly string[] };
  /** The plan leaves every instance paused or stopped, although one is needed. */
  readonly staysDown: boolean;
}

/** Returns the steps of a database change in a safe order, together with the steps for ovn-northd. */
export function planNorthd(
  context: PlanContext,
  situation: NorthdSituation,
  change: readonly Step[],
  intent: NorthdIntent = {},
): NorthdPlan {
  const { site, instances, nb } = situation;
  const { hold, deferred = [] } = intent;
  const ordered = stopNorthboundFirst(context, situation, change);
  const serving = stillServing(situation, change);
  const doubtful = [...serving, ...nb.unverified];
  const stopsOther = nb.otherWorks && doubtful.length === 0;
  const isLockMoved = change.some((step) => movesLock(situation, step));

  const misled = stopsOther ? [] : misledInstances(situation, isLockMoved);
  const pause = hold ?? misled;
  // An instance with the site's rows rejects an empty Northbound as stale. A new instance accepts any.
  const isSafe = ({ cache }: Instance): boolean => cache === "own" || doubtful.length === 0;
  const wanted: NorthdIntent = hold === undefined ? { ...intent, resume: [...misled, ...(intent.resume ?? [])] } : {};
  const [resume, leftPaused] = partition(wanted.resume, isSafe);
  const [start, leftStopped] = partition(wanted.start, isSafe);
  const [lateStart, earlyStart] = partition(start, (one) => deferred.includes(one));
  const withheld = [...leftPaused, ...leftStopped.filter(({ state }) => state === "stopped")];
  const reset = doubtful.length === 0 ? wanted.reset : undefined;
  const resets = reset === undefined ? [] : resetSteps(site, reset, "ovn-northd");
  // A chassis that is reset before ovn-northd has filled Southbound deletes its flows.
  const lateResets = reset === undefined || reset.isOnlyNorthd ? [] : resetSteps(site, reset, "others");

  const undoResets = intent.resetsOnUndo === true ? northdResets(site, instances.filter(mayRun)) : [];
  const steps = withResetOnUndo(ordered.steps, undoResets);
  const stopped = stepsUntilStopped(situation, steps);
  const pauseSteps = ifAny(pause, (some) => pauseStep(context, some, misled.length === 0));
  const resumeSteps = [...resets, ...ifAny(resume, (some) => resumeStep(context, some))];
  // A hold also pauses the good lock holder, so it waits until the other Northbound has stopped.
  const pauseAt = Math.max(hold === undefined ? 0 : stopped, steps.findIndex(isChange));
  steps.splice(Math.max(pauseAt, stopped, steps.findLastIndex(restoresService) + 1), 0, ...resumeSteps);
  steps.splice(pauseAt, 0, ...pauseSteps);
  steps.push(...ifAny(earlyStart, startStep));

  // A plan that resumes instances takes over the records of their pause.
  const stillPaused = [...names(leftPaused), ...(intent.resume === undefined ? [] : situation.pausedOutOfReach)];
  const obstacles = hold?.length ? doubtful : isLockMoved && !situation.isErased ? serving : [];
  return {
    steps: withSafeUndo(situation, steps),
    afterProof: [...ifAny(lateStart, startStandbyStep), ...lateResets],
    blockers: obstacles.map((name) =>
      aboutNorthbound(context, situation, name, "this plan could let ovn-northd erase Southbound"),
    ),
    warnings: [
      ...(ordered.needsFence ? [NEEDS_FENCE] : []),
      ...(hold?.length ? [NORTHD_ELSEWHERE] : []),
      ...(isLockMoved ? nb.unverified.map(notProbed) : []),
    ],
    questions: describeWithheld(withheld, wanted.reset !== undefined).flatMap((text) =>
      doubtful.map((name) => aboutNorthbound(context, situation, name, text)),
    ),
    fields: stillPaused.length === 0 ? {} : { leftPaused: stillPaused },
    summary: {
      before: ifAny(pause, (some) =>
        hold === undefined
          ? `pause ovn-northd on ${namesOf(some)}, which has read the wrong Northbound`
          : "pause ovn-northd",
      ),
      after: [
        ...ifAny([...resets, ...lateResets], () =>
          reset?.runs ? "reset the clients that reject the cluster as stale" : "print how to reset the clients",
        ),
        ...ifAny(resume, () => "resume ovn-northd"),
        ...ifAny(start, (some) => `start ovn-northd on ${namesOf(some)}`),
      ],
    },
    staysDown:
      withheld.length > 0 &&
      resume.length + start.length === 0 &&
      instances.filter(mayRun).every((one) => pause.includes(one)),
  };
}

/** Returns why a plan must not be undone from the members' record of it. */
export function undoBlockers({ profile }: Site, record: PlanRecord): PlanFinding[] {
  const { kind, plan, successions, accidental = [], isPaused } = record;
  const [nb, sb] = DATABASE_KEYS.map((key) =>
    successions.find(({ database, source }) => database === key && source !== undefined),
  );
  // Records of earlier releases lack `isUndoUnsafe`. Only a platform that starts all servers together also starts a second cluster.
  const restarted = profile.control === "together" ? nb?.from : nb?.from.slice(0, isPaused ? 1 : 0);
  if (record.isUndoUnsafe !== true && (sb !== undefined || !restarted?.some((id) => accidental.includes(id))))
    return [];
  const text = `${kind} ${plan} cannot be undone: ${UNSAFE_UNDO}`;
  return [{ code: "POINT_OF_NO_RETURN", text, remedy: "to finish the operation, run `ovnha recover` without --undo" }];
}

function partition(items: readonly Instance[] | undefined, test: (one: Instance) => boolean): [Instance[], Instance[]] {
  return [items?.filter(test) ?? [], items?.filter((one) => !test(one)) ?? []];
}

function ifAny<T, R>(items: readonly T[], make: (items: readonly T[]) => R): R[] {
  return items.length === 0 ? [] : [make(items)];
}

/** Returns the instances to pause because they read a Northbound that the plan cannot stop, and have the lock or could get it. */
function misledInstances({ instances, isErased }: NorthdSituation, isLockMoved: boolean): Instance[] {
  if (!isErased && !isLockMoved) return [];
  // Older versions do not report their cache, but an erased Southbound shows what the lock holder has read.
  const isMisled = ({ state, cache }: Instance): boolean =>
    cache === "other" || (isErased && state === "active" && cache === undefined);
  return instances.filter(mayRun).filter(isMisled);
}

/** The steps before the first change only prepare files, and can fail without a pause. */
function isChange({ phase, effects = [] }: Step): boolean {
  return phase === "freeze" || effects.length > 0;
}

/** Instances resume after these steps, without waiting for members to rejoin. */
function restoresService({ id }: Step): boolean {
  return ["stop-accidental", "elect.nb", "elect.sb", "start", "count.nb", "count.sb", "thaw"].includes(id);
}

/** No server runs while the old files are moved back, so no instance can see the higher log index again. */
function withResetOnUndo(steps: readonly Step[], resets: readonly Action[]): Step[] {
  return steps.map((step) =>
    step.id === "move" && step.undo.kind === "actions"
      ? { ...step, undo: { ...step.undo, actions: [...step.undo.actions, ...resets] } }
      : step,
  );
}
