/** Runs the steps of an open plan, forward or back, and decides what follows a failure. */
import { relayNotes } from "./relay-notes.ts";
import { BackupError } from "@ovnha/backup";
import { PlanError } from "../../plan/error.ts";
import { ClusterError } from "@ovnha/cluster/core";
import { hasOnlyPaused, hasOnlyStopped, resumeCommand } from "../../plan/unfinished.ts";
import { REJECTED_BY } from "../../plan/places.ts";
import type { Plan } from "../../plan/plan.ts";
import type { Step } from "../../plan/step.ts";
import { type Direction, hasPlacedFiles, hasServed, type Move, nextMove, type PlanState } from "../../plan/progress.ts";
import { awaitWrites, undoneStop } from "./after-undo.ts";
import { tidyCopies } from "./unused-copies.ts";
import type { ClientWatch } from "./client-watch.ts";
import { rejectionFacts } from "./empty-servers.ts";
import { WithdrawnError } from "./failed-join.ts";
import { containFailedLoad } from "./failed-load.ts";
import { AliveError, back, forward } from "./forward.ts";
import type { Links } from "./links.ts";
import { leftBehind } from "../../plan/left-behind.ts";
import { neutronNotes } from "./neutron-note.ts";
import type { CanUndo, Result } from "./result.ts";
import type { Run } from "./run.ts";
import {
  JournalWriteError,
  MissingRowsError,
  OutdatedPlanError,
  UnusablePlanError,
  withNextStep,
  withoutTitle,
} from "../step-errors.ts";

type Course = {
  readonly direction: Direction;
  readonly workFolder: string | undefined;
  readonly links: Links;
  readonly clients: ClientWatch;
  readonly afterOutage: () => Promise<void>;
};

/** Makes one move after the other, until the plan is closed or a step fails. */
export async function moveOn(
  run: Run,
  { direction, workFolder, links, clients, afterOutage }: Course,
): Promise<Result> {
  const { plan, options, notes, state } = run;
  const { signal, site } = options;
  const isAborted = (): boolean => signal?.aborted === true;
  const onNote = (text: string): void => options.onProgress?.({ type: "note", text });
  let failure: End | undefined;
  let isRepeated = false;
  for (;;) {
    if (signal?.aborted === true) throw interrupted(signal, run, workFolder);
    const move = nextMove(plan, state(), direction);
    refuse(move);
    const provesUndo = move.kind === "close" && (failure === undefined || hasPlacedFiles(state()));
    const unproved = provesUndo ? await proveUndo(run, workFolder, failure) : undefined;
    if (unproved !== undefined) return { ...unproved, state: state(), notes };
    const closed = failure === undefined ? await proveClients(move, run, clients, workFolder) : undefined;
    if (closed !== undefined) return { ...closed, state: state(), notes };
    if (move.kind === "close") await run.record({ type: "closed", outcome: move.outcome });
    if (move.kind === "close" && move.outcome === "done" && workFolder !== undefined)
      notes.push(
        ...(await relayNotes(plan, run.options)),
        ...(await neutronNotes(plan, site, signal)),
        ...(await tidyCopies(plan, workFolder, run.context)),
      );
    if (move.kind === "close" && failure?.outcome === "stopped") {
      const { repair } = failure;
      const remedy = failure.remedy === repair ? repair : withNextStep(repair, "run the command again");
      return { ...failure, remedy, canResume: false, canUndo: false, isTakenBack: true, state: state(), notes };
    }
    if (move.kind === "close" || move.kind === "closed")
      return { outcome: move.outcome, canUndo: undoOf(plan, state(), workFolder), state: state(), notes };
    if (move.kind === "refused") continue;
    const { end, error } = await tryMove(move, run, workFolder);
    if (error instanceof MissingRowsError && end?.outcome === "stopped") {
      const isUndone = await containFailedLoad(error, run, options.takesBack === true && end.canUndo !== false);
      if (!isUndone && isAborted()) continue;
      if (!isUndone) return { ...end, state: state(), notes: [...notes, ...leftBehind(plan, site, state())] };
      [failure, direction] = [end, "undo"];
      continue;
    }
    const isStopped = end?.outcome === "stopped";
    const isInVain = isStopped && end.canUndo === true && (hasOnlyStopped(state()) || hasOnlyPaused(plan, state()));
    // While other hosts answer, an undo brings the service back sooner than a wait for a host that may be dead.
    const takesBack = options.takesBack === true && isInVain && !(await links.mayHaveMissed(move.step.acts));
    // Another attempt would start a server whose id was removed.
    const mayRepeat = isStopped && end.withdrawn === undefined;
    isRepeated = mayRepeat && (!takesBack || isRepeated) && (await links.outlast(move.step.acts, onNote));
    if (isRepeated) {
      // The next attempt is like a resume: it relies on nothing that was found before the outage.
      await afterOutage();
      run.confirmed.length = 0;
      run.failedStarts.length = 0;
      run.placed.clear();
      continue;
    }
    links.nextStep();
    if (end === undefined || isAborted()) continue;
    if (!takesBack) return { ...end, state: state(), notes: [...notes, ...leftBehind(plan, site, state())] };
    [failure, direction] = [end, "undo"];
  }
}

/** The plan stays open if the old cluster does not come back, so that the same command can wait again. */
async function proveUndo(run: Run, workFolder: string | undefined, failure: End | undefined): Promise<End | undefined> {
  const stop = undoneStop(run.plan, run.state());
  if (stop === undefined) return undefined;
  const { signal } = run.options;
  const noWrites = await awaitWrites(stop, run).catch((error: unknown) => {
    throw signal?.aborted === true ? interrupted(signal, run, workFolder) : error;
  });
  if (noWrites === undefined) return undefined;
  const reason = failure?.outcome === "stopped" ? `${failure.reason}; ${noWrites}` : noWrites;
  const remedy = "find the cause with `ovnha doctor`";
  return { outcome: "stopped", step: stop.id, reason, remedy, repair: remedy, canResume: false, canUndo: false };
}

/** The plan stays open, so that a resume checks again. An undo is not offered, because the databases work. */
async function proveClients(move: Move, run: Run, clients: ClientWatch, workFolder?: string): Promise<End | undefined> {
  const { signal } = run.options;
  const closed = await clients.findClosed(move, run);
  if (signal?.aborted === true) throw interrupted(signal, run, workFolder);
  if (closed === undefined) return undefined;
  const { undoing } = run.state();
  const canResume = workFolder !== undefined && !undoing;
  const next = undoing ? "continue the undo" : canResume ? "resume the operation" : "run `ovnha status`";
  const remedy = withNextStep(closed.repair, next);
  return { outcome: "stopped", step: "prove.clients", ...closed, remedy, canResume, canUndo: false };
}

/** Returns whether the plan can be undone from this state. */
export function undoOf(plan: Plan, state: PlanState, workFolder: string | undefined): CanUndo {
  if (workFolder === undefined || nextMove(plan, state, "undo").kind !== "undo") return false;
  return hasServed(plan, state) ? "lose writes" : true;
}

/** @throws PlanError `REFUSED` if the move is a refusal. */
export function refuse(move: Move): void {
  if (move.kind === "refused") throw new PlanError("REFUSED", move.reason, { remedy: move.remedy });
}

function interrupted(signal: AbortSignal, { plan, state }: Run, workFolder: string | undefined): PlanError {
  const begun = plan.steps.filter(({ id }) => state().steps.get(id) !== "waiting");
  const stops = begun.some(({ effects = [] }) => effects.some(({ type }) => type === "stop"));
  const mustUndo = state().undoing || state().facts.has(REJECTED_BY.fact);
  return new PlanError(
    "ABORTED",
    `the operation was interrupted${stops ? ", and some database servers may still be stopped" : ""}`,
    {
      cause: signal.reason,
      remedy:
        workFolder === undefined
          ? "check the cluster with `ovnha doctor`, then run the command again"
          : `to continue, run \`${resumeCommand(plan.kind, workFolder, mustUndo ? "--undo" : "--resume")}\``,
    },
  );
}

type End =
  | { readonly outcome: "declined"; readonly step: string }
  | Omit<Extract<Result, { readonly outcome: "stopped" }>, "state" | "notes">;
type Tried = { readonly end?: End; readonly error?: unknown };
type StepMove = Extract<Move, { readonly kind: "step" | "undo" }>;

/** One step, forward or back. A failure is recorded and returned. Thrown are an interruption and a journal that fails. */
async function tryMove(move: StepMove, run: Run, workFolder: string | undefined): Promise<Tried> {
  let { step } = move;
  const onStep = (begun: Step): void => {
    step = begun;
  };
  try {
    if (move.kind === "undo") await back(step, move.attempt, run);
    else {
      const { step: last, isDeclined } = await forward(run, onStep);
      if (isDeclined) return { end: { outcome: "declined", step: last.id } };
    }
    return {};
  } catch (error) {
    const { signal } = run.options;
    if (signal?.aborted === true) throw interrupted(signal, run, workFolder);
    if (error instanceof BackupError && ["JOURNAL", "LIMIT"].includes(error.code)) throw error;
    if (error instanceof ClusterError && error.code === "INVALID_CONFIG") throw error;
    const reason = error instanceof BackupError ? error.reason : (error as Error).message;
    const facts = error instanceof MissingRowsError && { facts: rejectionFacts(run.plan, error.empty) };
    // If the disk of the journal is full, there is no room for this line either.
    await run.record({ type: "failed", step: step.id, reason, ...facts }).catch(() => {});
    const own = error instanceof BackupError ? error.remedy : undefined;
    const failure = { reason, detail: withoutTitle(step, reason), isOutdated: error instanceof OutdatedPlanError };
    const ways = waysOn(move, run, workFolder, error, own);
    return { end: { outcome: "stopped", step: step.id, ...failure, ...ways }, error };
  }
}

const LEAVE_ALONE =
  "leave the servers running, and undo this operation. If you still need a restore, take a backup first, then start a new restore";

function waysOn(
  move: StepMove,
  { plan, state }: Run,
  workFolder: string | undefined,
  error: unknown,
  own: string | undefined,
): Pick<Extract<End, { readonly outcome: "stopped" }>, "remedy" | "repair" | "canResume" | "canUndo" | "withdrawn"> {
  const canUndo = move.step.phase === "prove" ? false : undoOf(plan, state(), workFolder);
  if (error instanceof AliveError) return { remedy: LEAVE_ALONE, repair: LEAVE_ALONE, canResume: false, canUndo };
  const repair = error instanceof JournalWriteError ? error.repair : own;
  if (error instanceof WithdrawnError)
    return { remedy: repair ?? "fix the cause", repair, canResume: false, canUndo, withdrawn: error.withdrawn };
  if (move.kind === "undo")
    return { remedy: withNextStep(repair, "continue the undo"), repair, canResume: false, canUndo };
  const canResume = workFolder !== undefined && !state().facts.has(REJECTED_BY.fact);
  if (error instanceof UnusablePlanError && own !== undefined) return { remedy: own, repair, canResume, canUndo };
  const next = canResume ? `resume ${canUndo !== false ? "or undo " : ""}the operation` : "run the command again";
  return { remedy: withNextStep(repair, next), repair, canResume, canUndo };
}
