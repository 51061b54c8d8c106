import { isAbsolute } from "node:path";
import { accidentText } from "../../plan/text.ts";
import { PlanError } from "../../plan/error.ts";
import { observe } from "@ovnha/cluster";
import type { Observation } from "@ovnha/cluster/core";
import { checkRights } from "@ovnha/cluster/internal";
import { checkOptions } from "../../safety.ts";
import { GATE_EXTRAS, reasonsAtHosts } from "../gate/edge/hosts.ts";
import { MemberRecords } from "./member-records.ts";
import { kubeOvnBlocker } from "./obstacles.ts";
import { restartedServers } from "../lock/edge/starts.ts";
import { isAboutToMove, isHalfDone } from "../../plan/unfinished.ts";
import { protect } from "../lock/edge/protect.ts";
import type { Plan } from "../../plan/plan.ts";
import { commandsHere, databasesIn, placesIn } from "../../plan/scope.ts";
import type { JournalEvent } from "../../plan/journal.ts";
import { applyEvent, type Direction, foldJournal, hasServed, nextMove } from "../../plan/progress.ts";
import { ClientWatch } from "./client-watch.ts";
import type { Context } from "./context.ts";
import { StartWatch } from "./failed-start.ts";
import { Links, OUTAGE_MS } from "./links.ts";
import { leftBehind } from "../../plan/left-behind.ts";
import { openJournal } from "./journal-file.ts";
import { moveOn, refuse, undoOf } from "./move-on.ts";
import { NorthdWatch } from "./northd-watch.ts";
import { checkOldFiles } from "./old-files.ts";
import { findOldSchemas, oldSchemaNote } from "./old-schemas.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { Result } from "./result.ts";
import type { ExecuteOptions, Run } from "./run.ts";
import { Watcher } from "./watcher.ts";
import { planHash, readJournal } from "../../plan/edge/work-folder.ts";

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
  checkOptions("execute", options);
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
    const ended = await moveOn(run, { direction, workFolder, links, clients, afterOutage });
    const oldSchemas = ended.outcome === "done" ? await findOldSchemas(plan, context) : [];
    const result =
      oldSchemas.length === 0
        ? ended
        : { ...ended, oldSchemas, notes: [...ended.notes, ...oldSchemas.map(oldSchemaNote)] };
    const shortfalls = await northd.shortfalls(state);
    return shortfalls.length === 0 ? result : { ...result, shortfalls };
  } catch (error) {
    for (const text of leftBehind(plan, site, state)) onNote(text);
    throw error;
  }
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
