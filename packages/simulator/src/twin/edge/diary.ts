/** The progress of a run on real servers, for messages while it runs and after an interruption. */
import { formatDuration } from "../../scenario/duration.ts";
import type { Scenario, Step } from "../../scenario/scenario.ts";

export type Interruption = {
  readonly during: "forming" | "schedule" | "settling";
  /** Since the schedule began, in milliseconds. */
  readonly atMs: number;
  readonly stepsDone: number;
  readonly steps: number;
  /** The last step that was begun, such as "stop m1". */
  readonly last: string | undefined;
};

export class Diary {
  readonly #scenario: Scenario;
  readonly #tell: (text: string) => void;
  #during: Interruption["during"] = "forming";
  #now = (): number => 0;
  #done = 0;
  #last: string | undefined;

  constructor(scenario: Scenario, tell: (text: string) => void = () => {}) {
    this.#scenario = scenario;
    this.#tell = tell;
    tell("creating the cluster");
  }

  get nowMs(): number {
    return this.#now();
  }

  /** `now`: milliseconds since the schedule began. */
  begin(now: () => number): void {
    this.#now = now;
    this.#during = "schedule";
  }

  note({ action }: Step): void {
    const target = "target" in action ? ` ${action.target}` : "";
    this.#last = `${action.do}${target}`;
    this.#done++;
    this.#tell(`${(this.#now() / 1000).toFixed(1)} s ${this.#last}`);
  }

  settle(): void {
    this.#during = "settling";
    this.#tell("waiting for writes to succeed");
  }

  interruption(): Interruption {
    return {
      during: this.#during,
      atMs: Math.round(this.#now()),
      stepsDone: this.#done,
      steps: this.#scenario.steps.length,
      last: this.#last,
    };
  }
}

/** Returns in a sentence how far an interrupted run came. */
export function tellInterruption({ during, atMs, stepsDone, steps, last }: Interruption): string {
  if (during === "forming") return "interrupted while the cluster was being created; there is nothing to compare";
  const where = `interrupted ${formatDuration(atMs)} into the schedule, ${stepsDone === 0 ? "before the first step" : `at step ${stepsDone} of ${steps}`}`;
  if (during === "settling") return `${where}, while waiting for writes to succeed`;
  return last === undefined ? where : `${where} ("${last}")`;
}
