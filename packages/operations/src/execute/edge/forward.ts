/** One step of a plan, done or taken back. */
import { PlanError } from "../../plan/error.ts";
import { type Action, type Check, isObserved, PATIENCE_MS, type Step } from "../../plan/step.ts";
import type { Facts } from "../../plan/journal.ts";
import { notActivated, STOPPED_AT } from "../../plan/places.ts";
import { attemptOf, openSteps } from "../../plan/progress.ts";
import { moveLines, type Outcome, performAll, sideBySide } from "./actions.ts";
import { activateNorthd, activatesNorthd } from "./activate-northd.ts";
import { firstFailure, requireAll } from "./checks.ts";
import type { Context } from "./context.ts";
import { stopEmptyServers } from "./empty-servers.ts";
import { JoinWatch } from "./failed-join.ts";
import { electWhile, firstElections } from "./first-election.ts";
import type { Run } from "./run.ts";
import { firstMissing, isHostCheck, waitUntil } from "./wait.ts";
import { OutdatedPlanError, withTitle } from "../step-errors.ts";

/** How long the purpose of a command may take to be fulfilled although the command failed, in ms. */
const ALREADY_MS = 5_000;

/** Thrown if a cluster that was lost works again. A resume must not replace it. */
export class AliveError extends PlanError {}

/** Does the next step. Returns the step, and whether the operator declined it. `onStep` is told which step it is. */
export async function forward(
  run: Run,
  onStep: (step: Step) => void,
): Promise<{ readonly step: Step; readonly isDeclined: boolean }> {
  const { plan, options, record } = run;
  const [first, ...others] = openSteps(plan, run.state());
  if (first === undefined) throw new Error("unreachable: every step is done");
  const isChosen = plan.order !== undefined;
  const step = isChosen ? await ready([first, ...others], run) : first;
  onStep(step);
  if (step.acts && options.confirm !== undefined) {
    if (!(await options.confirm(step))) return { step, isDeclined: true };
    // While the operator was asked, anything may have changed.
    run.confirmed.length = 0;
  }
  const attempt = attemptOf(run.state(), step);
  const of = plan.steps.length;
  const number = isChosen ? of - openCount(run) + 1 : plan.steps.indexOf(step) + 1;
  options.onProgress?.({ type: "step", step, number, of, attempt });
  if (await isDone(step, attempt, run)) {
    // The process before may have ended between the start commands of two members.
    if (step.id === "start" && attempt > 1) await startAgain(run);
    await record({ type: "begun", step: step.id, attempt });
    await record({ type: "done", step: step.id, how: "found", facts: {} });
    options.onProgress?.({ type: "done", step, how: "found", notes: [] });
    return { step, isDeclined: false };
  }
  await run.northd.beforeStep(step);
  await checkBefore(step, run);
  // A server that could not be asked looks like one that is down.
  await run.checkLinks(step);
  if (step.before.some(isObserved) && (!isChosen || options.confirm !== undefined)) {
    const now = await ready(isChosen ? [first, ...others] : [step], run);
    if (now !== step) throw refused(`${step.member} has become a leader, so ${now.member} must go first`);
  }
  const byHand = step.do.find(({ kind }) => kind === "by hand");
  if (byHand?.kind === "by hand") throw refused(`this step needs manual action: ${byHand.text}`);
  await checkLock(step, run);
  // A step that is refused was not begun, so an undo has nothing to take back.
  await record({ type: "begun", step: step.id, attempt });
  if (step.phase === "verify" && attempt > 1) await startAgain(run);
  const facts = step.id === "prove.northd" ? await activateAgain(run) : {};
  const withFacts: Run["record"] = (event) =>
    record(event.type === "done" ? { ...event, facts: { ...facts, ...event.facts } } : event);
  const joins = new JoinWatch(step, run);
  await act(step, attempt, { ...run, record: withFacts }, () => joins.look()).catch(async (error: Error) => {
    throw await joins.explain(error, (extra) => beside(extra, run));
  });
  run.northd.afterStep(step);
  return { step, isDeclined: false };
}

/** Gives the instances of ovn-northd another chance that an earlier process could not resume or start. Returns the new facts. */
async function activateAgain(run: Run): Promise<Facts> {
  const facts = {};
  for (const step of run.earlierActivations)
    await beside(step, run, async (event) => void Object.assign(facts, event.type === "done" ? event.facts : {}));
  return facts;
}

/** Does a step that the journal cannot record, because the plan does not have it at this point. */
export async function beside(step: Step, run: Run, record: Run["record"] = async () => {}): Promise<void> {
  run.options.onProgress?.({ type: "note", text: step.title });
  if (step.before.some(isObserved)) await ready([step], run);
  await checkBefore(step, { ...run, confirmed: [] });
  await checkLock(step, run);
  await act(step, 1, { ...run, record });
}

/** The start of a new cluster is done once a majority works. A resume gives the other servers another chance. */
async function startAgain(run: Run): Promise<void> {
  const { plan, context, failedStarts } = run;
  const start = plan.steps.find(({ id }) => id === "start");
  if (start === undefined || (await firstFailure(start.before.filter(isHostCheck), context)) !== undefined) return;
  await checkLock(start, run);
  run.starts.beforeStep(start);
  failedStarts.push(...(await sideBySide(start.do, (actions) => performLane(start, actions, run))).notes);
}

/** Performs the actions of one lane, and reports a failed start command immediately. */
async function performLane(step: Step, actions: readonly Action[], { context, starts }: Run): Promise<Outcome> {
  try {
    const outcome = await performAll(actions, context);
    // A command that may fail returns its error as a note.
    for (const note of outcome.notes) starts.commandFailed(step, actions, note);
    return outcome;
  } catch (error) {
    if (context.signal?.aborted !== true) starts.commandFailed(step, actions, (error as Error).message);
    throw error;
  }
}

async function checkLock({ acts }: Step, { isLocked }: Run): Promise<void> {
  if (acts && !(await isLocked()))
    throw refused("the operation lock was lost, so another ovnha operation may be running");
}

function openCount({ plan, state }: Run): number {
  return plan.steps.filter(({ id }) => state().steps.get(id) !== "done").length;
}

function refused(reason: string): PlanError {
  return new PlanError("REFUSED", reason);
}

/** Waits until one of the steps can begin. @throws PlanError `REFUSED` if none can in time. */
async function ready(steps: readonly [Step, ...Step[]], { watcher, options }: Run): Promise<Step> {
  let told: string | undefined;
  const patienceMs = steps[0].patienceMs ?? PATIENCE_MS;
  const found = await watcher.ready(steps, patienceMs, (step, reason) => {
    if (reason !== told) options.onProgress?.({ type: "waiting", step, reason });
    told = reason;
  });
  if (found.why === undefined) return found.step;
  throw found.isOutdated === true ? new OutdatedPlanError("REFUSED", found.why) : refused(found.why);
}

/** Whether the step needs nothing more, because it leads to what is the case already. */
async function isDone(step: Step, attempt: number, run: Run): Promise<boolean> {
  const maySkip = step.ifDone === "skip" || (attempt > 1 && step.ifDone !== "act");
  return maySkip && step.after.length > 0 && step.do.length > 0 && (await firstMissing(step.after, run)) === undefined;
}

/** Conditions at hosts and servers must hold at once. */
async function checkBefore(step: Step, { context, confirmed, placed }: Run): Promise<void> {
  // What the step before has waited for is not checked again: every command counts while the servers are stopped.
  const isSilent = confirmed.some(({ kind }) => kind === "silent");
  const known = new Set(confirmed.splice(0).map((check) => JSON.stringify(check)));
  const isKnown = (check: Check): boolean =>
    known.has(JSON.stringify(check)) ||
    (check.kind === "placed" && placed.has(`${check.at} ${check.path}`)) ||
    (check.kind === "lost" && isSilent);
  const checks = step.before.filter(isHostCheck).filter((check) => !isKnown(check));
  const alive = await firstFailure(
    checks.filter(({ kind }) => kind === "lost"),
    context,
  );
  if (alive !== undefined) throw new AliveError("REFUSED", alive);
  await requireAll(
    checks.filter(({ kind }) => kind !== "lost"),
    context,
  );
}

async function act(step: Step, attempt: number, run: Run, watch?: () => Promise<void>): Promise<void> {
  const { context, options, record } = run;
  const { onProgress } = options;
  const onWaiting = (reason: string): void => onProgress?.({ type: "waiting", step, reason });
  const perform = async (actions: readonly Action[]): Promise<Outcome> => {
    for (const action of actions) onProgress?.({ type: "action", step, action });
    return performLane(step, actions, run).catch(async (error: unknown) => {
      // A service that an earlier process has started may report that with an exit code.
      const isTelling =
        actions.every(({ kind }) => kind === "run") && step.after.length > 0 && !step.after.some(isObserved);
      const soon = { ...step, waitMs: Math.min(step.waitMs, ALREADY_MS) };
      const isMet = isTelling && (await waitUntil(step.after, soon, run, onWaiting)) === undefined;
      const cause = isMet ? undefined : await firstMissing(step.during, run);
      if (cause !== undefined) throw new PlanError("TOOL_FAILED", `${(error as Error).message}; ${cause}`);
      if (!isMet) throw error;
      return {
        facts: {},
        notes: [`${(error as Error).message}. The step reached its expected result anyway, so the plan continues`],
      };
    });
  };
  const actions = attempt > 1 ? await withoutMade(step.do, context) : step.do;
  const before = await run.startsOf?.(step);
  run.starts.beforeStep(step);
  const elect = firstElections(run.plan, step, context);
  const outcome = activatesNorthd(step, "forward")
    ? await activateNorthd(step, actions, run, perform)
    : await electWhile(sideBySide(actions, perform), elect, (empty) => stopEmptyServers(empty, run));
  const { warnings = [] } = outcome;
  const notes = [...moveLines(outcome), ...outcome.notes];
  // Without a proof or a condition after it, nothing else shows that a command which may fail was lost on its way.
  if (step.after.length === 0 && !step.do.some(({ kind }) => kind === "prove")) await run.checkLinks(step);
  run.notes.push(...warnings);
  onProgress?.({ type: "acted", step });
  if (step.id === "start") run.failedStarts.push(...notes);
  // A server whose start command has failed is not worth a long wait.
  const isInVain = step.id === "start" ? notes.length >= actions.length : step.phase === "verify";
  const failed = isInVain ? run.failedStarts : [];
  const waitMs = failed.length > 0 ? Math.min(step.waitMs, ALREADY_MS) : step.waitMs;
  const { repeatMs = waitMs } = step;
  const wait = (): Promise<string | undefined> =>
    waitUntil(step.after, { ...step, waitMs: repeatMs }, run, onWaiting, () => Promise.all([elect(), watch?.()]));
  let still = await wait();
  for (let waitedMs = repeatMs; still !== undefined && waitedMs < waitMs; waitedMs += repeatMs) {
    if ((await firstMissing(step.before, run)) === undefined) await sideBySide(actions, perform);
    still = await wait();
  }
  if (still !== undefined) throw new PlanError("TOOL_FAILED", [withTitle(step, still), ...failed].join("; "));
  // A service manager may take a restart for done although it has not ended the server.
  const same = (await run.startsOf?.(step))?.find((start) => before?.includes(start));
  if (same !== undefined)
    throw new PlanError(
      "TOOL_FAILED",
      withTitle(step, "the restart command finished, but the old server process is still running"),
      {
        remedy: "correct the restart command in the site file. The server may belong to a different unit",
      },
    );
  for (const action of step.do) if (action.kind === "move") run.placed.add(`${action.at} ${action.to}`);
  run.confirmed.push(...step.after.filter(isHostCheck));
  const facts = { ...outcome.facts, ...(step.id === "stop" && { [STOPPED_AT.fact]: String(Date.now()) }) };
  await record({ type: "done", step: step.id, how: "acted", facts, ...(notes.length === 0 ? {} : { notes }) });
  const isInResult = ["after", "verify", "prove"].includes(step.phase);
  if (isInResult) run.notes.push(...notes);
  const unreported = notes.filter((note) => !run.starts.wasReported(note));
  onProgress?.({ type: "done", step, how: "acted", notes: unreported, isInResult });
}

/** Leaves out commands whose file exists already. */
async function withoutMade(actions: readonly Action[], context: Context): Promise<readonly Action[]> {
  const isMade = await Promise.all(
    actions.map(
      async (action) =>
        action.kind === "run" &&
        action.makes !== undefined &&
        (await context.host(action.at).find(action.makes)) !== undefined,
    ),
  );
  return actions.filter((_action, index) => isMade[index] !== true);
}

/** Takes a step back. */
export async function back(step: Step, attempt: number, run: Run): Promise<void> {
  const { context, options, record } = run;
  const { onProgress } = options;
  await checkLock(step, run);
  await record({ type: "undo-begun", step: step.id, attempt });
  onProgress?.({ type: "undo", step, attempt });
  let notes: readonly string[] = [];
  if (step.undo.kind === "actions") {
    const onWaiting = (reason: string): void => onProgress?.({ type: "waiting", step, reason });
    const unmet = await waitUntil(step.undo.before, step, run, onWaiting);
    if (unmet !== undefined) throw refused(unmet);
    const own = step.undo.actions.filter(({ kind }) => kind !== "by hand");
    const perform = (actions: readonly Action[]): Promise<Outcome> => performAll(actions, context);
    const resumes = activatesNorthd(step, "undo");
    // Two fences would keep stealing the lock from each other.
    if (resumes) await run.northd.releaseFence();
    const outcome = await (resumes ? activateNorthd(step, own, run, perform) : sideBySide(own, perform));
    await run.checkLinks(step);
    // Only the members' record shows that a service is still stopped, so the undo stays open.
    if (own.some((action) => action.kind === "run" && outcome.facts[notActivated(action.at).fact]))
      throw new PlanError("REFUSED", outcome.notes.join("; "), {
        remedy: "to repair the site instead, run `ovnha recover`",
      });
    const news = [...outcome.notes, ...(outcome.warnings ?? [])];
    notes = [...moveLines(outcome), ...news];
    run.notes.push(...news);
    for (const action of step.undo.actions)
      if (action.kind === "by hand") run.notes.push(`needs manual action: ${action.text}`);
  }
  await record({ type: "undone", step: step.id, ...(notes.length === 0 ? {} : { notes }) });
  onProgress?.({ type: "undone", step, notes });
}
