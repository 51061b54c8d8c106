/** Failures of a step that the result of a plan reports with more than a message. */
import { PlanError } from "../plan/error.ts";
import type { ServerRef, Step } from "../plan/step.ts";

/** Resuming would fail in the same way, so the remedy says what to do instead. */
export class UnusablePlanError extends PlanError {}

/** A member's data has changed since the plan was made. Nothing needs a repair, but a new plan is required. */
export class OutdatedPlanError extends UnusablePlanError {
  constructor(code: PlanError["code"], message: string, options: { readonly path?: string } = {}) {
    super(code, message, { ...options, remedy: "start a new operation instead of resuming this one" });
  }
}

/** A new cluster has started without the rows of its source. */
export class MissingRowsError extends UnusablePlanError {
  /** The servers that have no rows at all. */
  readonly empty: readonly ServerRef[];

  constructor(message: string, empty: readonly ServerRef[]) {
    super("INCONSISTENT", message, {
      remedy:
        "check the server's log, and whether its start command changes the database file. " +
        "If the server rejects the data itself, you need another source",
    });
    this.empty = empty;
  }
}

/** The journal cannot be written. Its remedy includes the advice to resume, because it is also thrown between steps. */
export class JournalWriteError extends PlanError {
  /** The remedy without that advice. */
  readonly repair: string;

  constructor(path: string, cause: Error) {
    const repair = "repair the disk, or free space on it";
    super("IO", `cannot write ${path}: ${cause.message}`, {
      path,
      remedy: `${repair}, then resume or undo the operation`,
      cause,
    });
    this.repair = repair;
  }
}

/** Appends the next step to a remedy. It gets its own line, because the remedy may end with a command. */
export function withNextStep(remedy: string | undefined, next: string): string {
  return remedy === undefined ? `fix the cause, then ${next}` : `${remedy}\nWhen the problem is fixed, ${next}`;
}

/** Puts the title of a step before the reason for its failure. */
export function withTitle({ title }: Step, reason: string): string {
  return `${title}: ${reason}`;
}

/** Reverses {@link withTitle}. Any other reason is returned unchanged. */
export function withoutTitle(step: Step, reason: string): string {
  return reason.replace(withTitle(step, ""), "");
}
