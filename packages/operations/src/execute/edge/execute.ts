/** Executes a plan, or takes it back, with a journal from which any later process can continue. */
import { relayNotes } from "./relay-notes.ts";
import { isAbsolute } from "node:path";
import { BackupError } from "@ovnha/backup/core";
import { accidentText } from "../../plan/text.ts";
import { PlanError } from "../../plan/error.ts";
import { observe } from "@ovnha/cluster";
import { ClusterError, type Observation } from "@ovnha/cluster/core";
import { checkRights } from "@ovnha/cluster/kubernetes";
import { GATE_EXTRAS, reasonsAtHosts } from "../gate/edge/hosts.ts";
import { MemberRecords } from "./member-records.ts";
import { kubeOvnBlocker } from "./obstacles.ts";
import { restartedServers } from "../lock/edge/starts.ts";
import { hasOnlyPaused, hasOnlyStopped, isAboutToMove, isHalfDone, resumeCommand } from "../../plan/unfinished.ts";
import { protect } from "../lock/edge/protect.ts";
import type { Plan } from "../../plan/plan.ts";
import { commandsHere, databasesIn, placesIn } from "../../plan/scope.ts";
import type { Step } from "../../plan/step.ts";
import type { JournalEvent } from "../../plan/journal.ts";
import {
  applyEvent,
  type Direction,
  foldJournal,
  hasServed,
  type Move,
  nextMove,
  type PlanState,
} from "../../plan/progress.ts";
import { awaitWrites, undoneStop } from "./after-undo.ts";
import { tidyCopies } from "./unused-copies.ts";
import { ClientWatch } from "./client-watch.ts";
import type { Context } from "./context.ts";
import { WithdrawnError } from "./failed-join.ts";
import { StartWatch } from "./failed-start.ts";
import { AliveError, back, forward } from "./forward.ts";
import { Links, OUTAGE_MS } from "./links.ts";
import { leftBehind } from "../../plan/left-behind.ts";
import { openJournal } from "./journal-file.ts";
import { neutronNotes } from "./neutron-note.ts";
import { NorthdWatch } from "./northd-watch.ts";
import { checkOldFiles } from "./old-files.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { CanUndo, Result } from "./result.ts";
import type { ExecuteOptions, Run } from "./run.ts";
import { Watcher } from "./watcher.ts";
import { planHash, readJournal } from "../../plan/edge/work-folder.ts";
import { JournalWriteError, OutdatedPlanError, UnusablePlanError, withNextStep, withoutTitle } from "../step-errors.ts";

/**
 * Executes a plan from where its journal ends: the beginning, or the point at which an earlier process was interrupted.
 * Holds the operation lock while it works, checks the conditions of each step, and stops at the first one that fails.
 * It also stops, at the step `prove.clients`, if a client address that worked before no longer does.
 *
 * @throws PlanError `REFUSED` for a plan with blockers, or an undo that is not possible; `JOURNAL`, `BUSY`, `IO`; `ABORTED`
 * if the signal was raised. ClusterError `LOCKED` if another operation is under way, `UNREACHABLE` if too few members answer,
 * `PRECONDITION` if this user lacks a right on Kubernetes.
 */
export async function execute(plan: Plan, options: ExecuteOptions): Promise<Result> {
  const { site, runners, signal, freshBackup } = options;
  const workFolder = options.workFolder ?? plan.workFolder;
  if (workFolder !== undefined && !isAbsolute(workFolder))
    throw new PlanError("ARGUMENT", `the work directory must be an absolute path: ${workFolder}`);
  const direction: Direction = options.undo === undefined || options.undo === false ? "forward" : "undo";
  const sha256 = planHash(plan);
  const links = new Links(placesOf(site, runners, signal), options.outageMs ?? OUTAGE_MS, signal);
  const { places } = links;
  // Every place is looked up before anything is begun.
  for (const at of placesIn(plan)) places.host(at);
  const events = workFolder === undefined ? [] : (await readJournal(workFolder)).events;
  let state = foldJournal(plan, sha256, events);
  const first = nextMove(plan, state, direction);
  refuse(first);
  if (first.kind === "closed")
    return { outcome: first.outcome, canUndo: undoOf(plan, state, workFolder), state, notes: [] };
  using clients = new ClientWatch(options, direction, events);
  if (runners === undefined) {
    await checkRights(site, commandsHere(plan));
    const blocker = await kubeOvnBlocker(plan, site, { state, undo: options.undo, signal });
    if (blocker !== undefined) throw new PlanError("REFUSED", blocker.text, { remedy: blocker.remedy });
  }
  const members = new MemberRecords(plan, places, direction === "undo");
  // This comes before the claim, which would tell every operator that this plan is half done.
  await members.refuseOvertaken(state);
  if (direction === "undo" && hasServed(plan, state)) {
    if (!state.undoing) await checkOldFiles(plan, places);
    if (options.undo !== "lose writes") throw wouldLoseWrites(plan);
  }

  await using northd = new NorthdWatch(plan, options);
  const notes: string[] = [];
  const hasGate = plan.steps.some(({ before }) => before.some(({ kind }) => kind === "gate"));
  let previous: Observation | undefined;
  const look = async (withDisks = false): Promise<Observation> => {
    const extras = hasGate ? GATE_EXTRAS : withDisks ? (["storage", "disk"] as const) : undefined;
    previous = await observe(site, { databases: databasesIn(plan), extras, previous, signal });
    links.learn(previous);
    return previous;
  };
  const watcher = new Watcher({
    observe: options.observe ?? look,
    atHosts: options.observe === undefined ? (seen, member) => reasonsAtHosts(site, places, seen, member) : undefined,
    // A service keeps files in memory when it restarts. A pod may not.
    keepsMemory: site.profile.pods === undefined,
    expected: { ...(options.expected ?? site.expected), ...(plan.clusterIds && { clusterIds: plan.clusterIds }) },
    history: options.history,
    settleMs: options.settleMs,
    pollMs: options.pollMs,
    signal,
  });
  const onNote = (text: string): void => options.onProgress?.({ type: "note", text });
  const purpose = {
    kind: plan.kind,
    plan: plan.id,
    supersedes: plan.supersedes,
    workFolder,
    isHalfDone: isHalfDone(plan, state),
  };
  // The old file of a member that was being replaced may be what brings the majority back.
  const isRescue = ["recovery", "restore"].includes(plan.kind) || (plan.kind === "replace" && direction === "undo");
  await using own =
    options.lock === undefined
      ? await protect(site, purpose, {
          runners,
          signal,
          isRescue,
          voters: isRescue ? {} : await watcher.voters(),
          onNote,
        })
      : undefined;
  for (const member of own?.reached ?? []) links.reached(member);
  const isLocked = async (): Promise<boolean> => {
    const isHeld = await own?.isHeld();
    if (isHeld === false) links.suspect();
    return isHeld ?? options.lock?.signal.aborted !== true;
  };

  // Another plan may have ended while this one waited for the claim.
  await members.refuseOvertaken(state);
  await using journal = await openJournal(plan, site, workFolder);
  if (workFolder !== undefined) state = foldJournal(plan, sha256, journal.events);
  const record = async (event: JournalEvent): Promise<void> => {
    await journal.append(clients.annotate(event), Date.now());
    state = applyEvent(plan, sha256, state, event);
    if (workFolder === undefined) return;
    const isUnfinished = isHalfDone(plan, state) || isAboutToMove(plan, state);
    await Promise.all([own?.change({ isHalfDone: isUnfinished }), members.update(state)]);
  };
  await record({ type: "opened", planId: plan.id, planSha256: sha256, by: `process ${process.pid}` });
  const context: Context = {
    ...places,
    signal,
    freshBackup,
    suspectLinks: () => links.suspect(),
    findFailedStart: (servers) => run.starts.findFailure([{ kind: "together", servers, cid: undefined }]),
    isUploaded: (path) => plan.steps.some((step) => step.do.some((one) => one.kind === "put" && one.from === path)),
    planName: `${plan.kind} ${plan.id}`,
    fact: ({ fact }) => {
      const value = state.facts.get(fact);
      if (value !== undefined) return value;
      throw new PlanError("JOURNAL", `the operation's journal is missing the value "${fact}"`, {
        remedy: "start a new operation instead of resuming this one",
      });
    },
  };
  const run: Run = {
    plan,
    options,
    context,
    watcher,
    northd,
    starts: new StartWatch(site, context, onNote),
    record,
    state: () => state,
    startsOf: options.observe === undefined ? (step) => restartedServers(places, step) : undefined,
    isLocked,
    checkLinks: async ({ acts }) => {
      if (await links.mayHaveMissed(acts))
        throw new PlanError(
          "TOOL_FAILED",
          "the connection to a member or to the Kubernetes API was lost during this step",
        );
    },
    notes,
    earlierActivations: plan.steps.filter(
      ({ id }) => ["resume", "start-northd"].includes(id) && state.steps.get(id) === "done",
    ),
    confirmed: [],
    placed: new Set(),
    failedStarts: [],
  };
  const afterOutage = async (): Promise<void> => {
    while ((await own?.regain()) === false && (await links.pause()));
    members.includeAll();
    // Another operator may have finished or taken back the plan meanwhile.
    await members.refuseOvertaken(state);
  };
  try {
    const result = await moveOn(run, { direction, workFolder, links, clients, afterOutage });
    const shortfalls = await northd.shortfalls(state);
    return shortfalls.length === 0 ? result : { ...result, shortfalls };
  } catch (error) {
    for (const text of leftBehind(plan, site, state)) onNote(text);
    throw error;
  }
}

type Course = {
  readonly direction: Direction;
  readonly workFolder: string | undefined;
  readonly links: Links;
  readonly clients: ClientWatch;
  readonly afterOutage: () => Promise<void>;
};

/** Makes one move after the other, until the plan is closed or a step fails. */
async function moveOn(run: Run, { direction, workFolder, links, clients, afterOutage }: Course): Promise<Result> {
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
    const unproved = move.kind === "close" && failure === undefined ? await proveUndo(run, workFolder) : undefined;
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
    const end = await tryMove(move, run, workFolder);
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
async function proveUndo(run: Run, workFolder: string | undefined): Promise<End | undefined> {
  const stop = undoneStop(run.plan, run.state());
  if (stop === undefined) return undefined;
  const { signal } = run.options;
  const reason = await awaitWrites(stop, run).catch((error: unknown) => {
    throw signal?.aborted === true ? interrupted(signal, run, workFolder) : error;
  });
  if (reason === undefined) return undefined;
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

function undoOf(plan: Plan, state: PlanState, workFolder: string | undefined): CanUndo {
  if (workFolder === undefined || nextMove(plan, state, "undo").kind !== "undo") return false;
  return hasServed(plan, state) ? "lose writes" : true;
}

function refuse(move: Move): void {
  if (move.kind === "refused") throw new PlanError("REFUSED", move.reason, { remedy: move.remedy });
}

function wouldLoseWrites({ accidental }: Plan): PlanError {
  return new PlanError(
    "REFUSED",
    `the new servers have already started, so an undo would lose everything that clients have written to them${accidentText(accidental)}`,
    {
      remedy: "to undo anyway, take a backup first, then add --accept lose-writes",
    },
  );
}

function interrupted(signal: AbortSignal, { plan, state }: Run, workFolder: string | undefined): PlanError {
  const begun = plan.steps.filter(({ id }) => state().steps.get(id) !== "waiting");
  const stops = begun.some(({ effects = [] }) => effects.some(({ type }) => type === "stop"));
  return new PlanError(
    "ABORTED",
    `the operation was interrupted${stops ? ", and some database servers may still be stopped" : ""}`,
    {
      cause: signal.reason,
      remedy:
        workFolder === undefined
          ? "check the cluster with `ovnha doctor`, then run the command again"
          : `to continue, run \`${resumeCommand(plan.kind, workFolder, state().undoing ? "--undo" : "--resume")}\``,
    },
  );
}

type End =
  | { readonly outcome: "declined"; readonly step: string }
  | Omit<Extract<Result, { readonly outcome: "stopped" }>, "state" | "notes">;
type StepMove = Extract<Move, { readonly kind: "step" | "undo" }>;

/** One step, forward or back. A failure is recorded and returned. Thrown are an interruption and a journal that fails. */
async function tryMove(move: StepMove, run: Run, workFolder: string | undefined): Promise<End | undefined> {
  let { step } = move;
  const onStep = (begun: Step): void => {
    step = begun;
  };
  try {
    if (move.kind === "undo") await back(step, move.attempt, run);
    else {
      const { step: last, isDeclined } = await forward(run, onStep);
      if (isDeclined) return { outcome: "declined", step: last.id };
    }
    return undefined;
  } catch (error) {
    const { signal } = run.options;
    if (signal?.aborted === true) throw interrupted(signal, run, workFolder);
    if (error instanceof BackupError && ["JOURNAL", "LIMIT"].includes(error.code)) throw error;
    if (error instanceof ClusterError && error.code === "INVALID_CONFIG") throw error;
    const reason = error instanceof BackupError ? error.reason : (error as Error).message;
    // If the disk of the journal is full, there is no room for this line either.
    await run.record({ type: "failed", step: step.id, reason }).catch(() => {});
    const own = error instanceof BackupError ? error.remedy : undefined;
    const failure = { reason, detail: withoutTitle(step, reason), isOutdated: error instanceof OutdatedPlanError };
    return { outcome: "stopped", step: step.id, ...failure, ...waysOn(move, run, workFolder, error, own) };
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
  const canResume = workFolder !== undefined;
  if (error instanceof UnusablePlanError && own !== undefined) return { remedy: own, repair, canResume, canUndo };
  const next = canResume ? `resume ${canUndo !== false ? "or undo " : ""}the operation` : "run the command again";
  return { remedy: withNextStep(repair, next), repair, canResume, canUndo };
}
