/** How far an execution has come, according to its journal, and what comes next. A pure function of the plan and the events. */
import { PlanError } from "./error.ts";
import { REJECTED_BY } from "./places.ts";
import type { Plan } from "./plan.ts";
import type { Step } from "./step.ts";
import type { SiteStepId } from "./step-id.ts";
import type { Facts, JournalEvent } from "./journal.ts";

export type StepState = "waiting" | "begun" | "done" | "undo begun" | "undone";

export interface PlanState {
  readonly steps: ReadonlyMap<string, StepState>;
  /** How often each step was begun, including undo. */
  readonly attempts: ReadonlyMap<string, number>;
  readonly facts: ReadonlyMap<string, string>;
  /** An undo is under way or finished. The plan can no longer go forward. */
  readonly undoing: boolean;
  readonly closed: "done" | "undone" | undefined;
  readonly lastFailure: { readonly step: string; readonly reason: string } | undefined;
}

export type Direction = "forward" | "undo";

export type Move =
  | { readonly kind: "step"; readonly step: Step; readonly attempt: number }
  | { readonly kind: "undo"; readonly step: Step; readonly attempt: number }
  /** Every step is done, or every step that was begun is undone. */
  | { readonly kind: "close"; readonly outcome: "done" | "undone" }
  | { readonly kind: "closed"; readonly outcome: "done" | "undone" }
  | { readonly kind: "refused"; readonly reason: string; readonly remedy: string };

export function initialState(plan: Plan): PlanState {
  return {
    steps: new Map(plan.steps.map(({ id }) => [id, "waiting"])),
    attempts: new Map(),
    facts: new Map(),
    undoing: false,
    closed: undefined,
    lastFailure: undefined,
  };
}

/**
 * Returns the state after all events.
 * @throws PlanError `JOURNAL` if an event cannot have happened: an unknown step, one out of order, another plan.
 */
export function foldJournal(plan: Plan, planSha256: string, events: readonly JournalEvent[]): PlanState {
  let state = initialState(plan);
  for (const event of events) state = applyEvent(plan, planSha256, state, event);
  return state;
}

export function applyEvent(plan: Plan, planSha256: string, state: PlanState, event: JournalEvent): PlanState {
  if (event.type === "opened") {
    if (event.planId !== plan.id || event.planSha256 !== planSha256)
      throw journalError(
        `was written for plan ${event.planId}, and does not match the current content of plan ${plan.id}`,
        "use the original plan, which must not be edited once the operation has started",
      );
    return state;
  }
  if (event.type === "closed")
    return { ...state, closed: event.outcome, undoing: state.undoing || event.outcome === "undone" };
  const now = state.steps.get(event.step);
  if (now === undefined)
    throw journalError(
      `refers to step ${JSON.stringify(event.step)}, which is not in the plan`,
      "use the plan that the operation was started with",
    );
  const to = nextState(event, now);
  if (to === undefined)
    throw journalError(
      `is inconsistent: it records "${event.type}" for step ${event.step}, whose state was "${now}"`,
      "check manually on the hosts which steps were completed",
    );
  if (event.type === "begun") checkOrder(plan, state, event.step);
  return {
    ...state,
    steps: to === now ? state.steps : new Map(state.steps).set(event.step, to),
    attempts:
      event.type === "begun" || event.type === "undo-begun"
        ? new Map(state.attempts).set(event.step, event.attempt)
        : state.attempts,
    facts: "facts" in event ? withFacts(state.facts, event.facts ?? {}) : state.facts,
    undoing: state.undoing || event.type === "undo-begun" || event.type === "undone",
    closed: event.type === "undo-begun" ? undefined : state.closed,
    lastFailure: event.type === "failed" ? { step: event.step, reason: event.reason } : undefined,
  };
}

function withFacts(known: ReadonlyMap<string, string>, more: Facts): ReadonlyMap<string, string> {
  return new Map([...known, ...Object.entries(more)]);
}

/** Undefined: it cannot be. A step may begin again after a crash or a failure. */
function nextState(event: Exclude<JournalEvent, { type: "opened" | "closed" }>, now: StepState): StepState | undefined {
  switch (event.type) {
    case "begun":
      return now === "waiting" || now === "begun" ? "begun" : undefined;
    case "done":
      return now === "begun" ? "done" : undefined;
    case "failed":
      return now === "waiting" || now === "begun" || now === "undo begun" ? now : undefined;
    case "undo-begun":
      return now === "begun" || now === "done" || now === "undo begun" ? "undo begun" : undefined;
    case "undone":
      return now === "undo begun" ? "undone" : undefined;
    default:
      return event satisfies never;
  }
}

function checkOrder(plan: Plan, state: PlanState, id: string): void {
  if (plan.order !== undefined) return;
  for (const step of plan.steps) {
    if (step.id === id) return;
    if (state.steps.get(step.id) !== "done")
      throw journalError(
        `is inconsistent: step ${id} started before step ${step.id} had finished`,
        "check manually on the hosts which steps were completed",
      );
  }
}

function journalError(what: string, remedy: string): PlanError {
  return new PlanError("JOURNAL", `the operation's journal ${what}`, { remedy });
}

/** The steps of which one comes next. Several only in a rolling restart, where `execute` chooses; one that was begun first. */
export function openSteps(plan: Plan, state: PlanState): Step[] {
  const open = plan.steps.filter(({ id }) => state.steps.get(id) !== "done");
  if (plan.order === undefined) return open.slice(0, 1);
  const begun = open.filter(({ id }) => state.steps.get(id) === "begun");
  return begun.length > 0 ? begun : open;
}

export function attemptOf(state: PlanState, { id }: Step): number {
  return (state.attempts.get(id) ?? 0) + 1;
}

/** Whether the step was begun or done, and not undone. False if the plan has no such step. */
export function hasBegun({ steps }: PlanState, id: SiteStepId): boolean {
  return !["waiting", "undone"].includes(steps.get(id) ?? "waiting");
}

export function hasFinished({ steps }: PlanState, id: SiteStepId): boolean {
  return steps.get(id) === "done";
}

/** Whether the files of a new cluster have ever been in place, even if an undo has moved them away since. */
export function hasPlacedFiles({ steps }: PlanState): boolean {
  return (steps.get("place") ?? "waiting") !== "waiting";
}

/** Whether a step was begun that changes anything outside of the work folder. */
export function hasActed(plan: Plan, state: PlanState): boolean {
  return plan.steps.some(({ id, acts }) => acts && !["waiting", "undone"].includes(state.steps.get(id) ?? "waiting"));
}

/** Whether clients may have written to a new cluster, so that an undo would lose their writes. */
export function hasServed({ kind, steps }: Plan, state: PlanState): boolean {
  // A supervisor may start the new files as soon as they are in place, also after an interrupted undo.
  if (kind === "recovery") return hasBegun(state, "place");
  const isStarted = steps.some(
    // One of several servers may serve clients before the step is done.
    ({ id, phase, undo }) =>
      phase === "start" && undo.kind === "actions" && ["begun", "done"].includes(state.steps.get(id) ?? ""),
  );
  return kind !== "replace" && isStarted && !state.undoing;
}

/** Returns what to do now. */
export function nextMove(plan: Plan, state: PlanState, direction: Direction): Move {
  return direction === "forward" ? nextForward(plan, state) : nextBack(plan, state);
}

function nextForward(plan: Plan, state: PlanState): Move {
  if (state.closed !== undefined) return { kind: "closed", outcome: state.closed };
  if (state.undoing)
    return {
      kind: "refused",
      reason: "this operation cannot be resumed, because it is being undone",
      remedy: "finish the undo, then run the original command again",
    };
  if (state.facts.has(REJECTED_BY.fact))
    return {
      kind: "refused",
      reason: "this operation cannot be resumed, because a new server has started without the restored rows",
      remedy: "undo the operation, or run `ovnha recover`",
    };
  if (plan.blockers.length > 0)
    return {
      kind: "refused",
      reason: `${plan.title}: ${plan.blockers.map(({ text }) => text).join("; ")}`,
      remedy:
        plan.blockers.flatMap(({ remedy }) => remedy ?? []).join("; ") || "fix the problem, then run the command again",
    };
  const [next] = openSteps(plan, state);
  return next === undefined
    ? { kind: "close", outcome: "done" }
    : { kind: "step", step: next, attempt: attemptOf(state, next) };
}

function nextBack(plan: Plan, state: PlanState): Move {
  if (state.closed === "undone") return { kind: "closed", outcome: "undone" };
  const begun = plan.steps.filter(({ id }) => !["waiting", "undone"].includes(state.steps.get(id) ?? "waiting"));
  const final = begun.find(({ undo }) => undo.kind === "impossible");
  if (final?.undo.kind === "impossible") {
    const remedy = plan.blockers[0]?.remedy ?? "resume the operation instead";
    return { kind: "refused", reason: `the step "${final.title}" cannot be undone: ${final.undo.reason}`, remedy };
  }
  // All that an undo could do then is to stop servers that work.
  if (state.closed === "done" && plan.members?.some(({ hadFiles }) => hadFiles) === false)
    return {
      kind: "refused",
      reason: "this restore cannot be undone, because there were no database files before it",
      remedy: "leave the servers as they are. If you need different data, restore another backup",
    };
  const last = begun.at(-1);
  return last === undefined
    ? { kind: "close", outcome: "undone" }
    : { kind: "undo", step: last, attempt: attemptOf(state, last) };
}
