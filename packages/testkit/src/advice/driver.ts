/** An operator who knows nothing about the fault: runs `ovnha doctor`, and then does only what ovnha says. */
import type { Reply } from "./reply.ts";

/** Something that no command of ovnha can do, such as freeing a disk. */
export type ManualTask = {
  readonly name: string;
  /** Matches instructions that ask for this task. */
  readonly askedBy: RegExp;
  readonly perform: () => unknown;
};

/** A broken site, as a lab offers it to the driver. */
export type Situation = {
  readonly run: (args: readonly string[]) => Promise<Reply>;
  /** The tasks that really need an operator here. A request for any other task is a dead end. */
  readonly tasks: readonly ManualTask[];
  /** The options whose conditions are true here, such as "--stopped m3". */
  readonly confirms?: readonly string[] | undefined;
  /** Describes the servers and their files. A change must never lead to a description that was seen before. */
  readonly describe?: (() => string) | undefined;
  /** Gives the servers time to react to a change, and returns whether the site is healthy. It must not ask ovnha. */
  readonly becomesHealthy: (remaining: readonly ManualTask[]) => Promise<boolean>;
};

export type Failure = {
  readonly kind: "refused" | "did nothing" | "loop" | "dead end" | "too many commands" | "unnoticed";
  readonly detail: string;
};

export type Course = {
  /** The commands that changed something. */
  readonly changes: string[];
  /** The manual tasks and confirmations at which the driver stopped. */
  readonly stops: string[];
  readonly failures: Failure[];
};

const DOCTOR: readonly string[] = ["doctor"];
const CHANGES_MAX = 3;
const COMMANDS_MAX = 16;

/**
 * Follows the advice until the site is healthy, or the advice leads nowhere. It continues after a refusal, to show whether that
 * was the only failure. The caller checks for lost data.
 */
export async function followAdvice(situation: Situation): Promise<Course> {
  const driver = new Driver(situation);
  await driver.drive();
  return driver.course;
}

/** Returns one line for each failure. */
export function failureLines({ failures }: Course): string[] {
  return failures.map(({ kind, detail }) => `${kind}: ${detail.replace(/\s+/g, " ").trim()}`);
}

/** `mustAct`: ovnha recommended the command for the present state, and not for the state after a manual task. */
type Move = { readonly args: readonly string[]; readonly mustAct?: true };

class Driver {
  readonly course: Course = { changes: [], stops: [], failures: [] };
  readonly #situation: Situation;
  /** The commands that have changed nothing in the present state. */
  readonly #tried = new Set<string>();
  readonly #states = new Set<string>();
  #remaining: readonly ManualTask[];

  constructor(situation: Situation) {
    this.#situation = situation;
    this.#remaining = situation.tasks;
  }

  async drive(): Promise<void> {
    let move: Move | undefined = { args: DOCTOR };
    for (let count = 0; move !== undefined && count < COMMANDS_MAX; count++)
      move = await (move.args === DOCTOR ? this.#diagnose() : this.#repair(move));
    if (move !== undefined) this.#fail("loop", `no end after ${COMMANDS_MAX} commands`);
  }

  async #diagnose(): Promise<Move | undefined> {
    const reply = await this.#situation.run(DOCTOR);
    if (!reply.isSuccess) return this.#follow(reply, false);
    const isHealthy = await this.#situation.becomesHealthy([]);
    return isHealthy ? undefined : this.#fail("unnoticed", "doctor exits with 0, but the site is not healthy");
  }

  async #repair({ args, mustAct }: Move): Promise<Move | undefined> {
    const { changes } = this.course;
    const line = args.join(" ");
    if (this.#tried.has(line)) return this.#fail("loop", `${line} is recommended again, although nothing has changed`);
    if (changes.length === CHANGES_MAX) return this.#fail("too many commands", [...changes, line].join("; "));
    const state = this.#situation.describe?.();
    const reply = await this.#situation.run([...args, "--yes"]);
    if (reply.hasActed && this.#isRepeated(state))
      return this.#fail("loop", `${line} meets an earlier state: ${state}`);
    if (reply.hasActed) {
      changes.push(line);
      if (await this.#isHealthyAfterChange()) return undefined;
    } else {
      this.#tried.add(line);
      if (mustAct) this.#fail(reply.isSuccess ? "did nothing" : "refused", line);
      else if (reply.isSuccess && (await this.#situation.becomesHealthy(this.#remaining))) return undefined;
    }
    if (reply.isSuccess) return { args: DOCTOR };
    return this.#follow(reply, reply.hasActed || reply.text.includes("ovnha doctor"));
  }

  async #follow({ text, command, afterwards, conditional }: Reply, mayDiagnose: boolean): Promise<Move | undefined> {
    const asked = this.#remaining.filter(({ askedBy }) => askedBy.test(text));
    if (asked.length > 0) {
      for (const task of asked) await task.perform();
      this.course.stops.push(...asked.map(({ name }) => name));
      this.#remaining = this.#remaining.filter((task) => !asked.includes(task));
      this.#tried.clear();
      if (afterwards !== undefined) return { args: afterwards };
      return (await this.#isHealthyAfterChange()) ? undefined : { args: DOCTOR };
    }
    const args = [command, conditional].find((each) => each !== undefined && this.#canConfirm(each));
    if (args === undefined) return mayDiagnose ? { args: DOCTOR } : this.#fail("dead end", text);
    this.course.stops.push(...conditionsOf(args).map((option) => `confirm ${option}`));
    return { args, mustAct: true };
  }

  #isRepeated(state: string | undefined): boolean {
    if (state === undefined) return false;
    const isKnown = this.#states.has(state);
    this.#states.add(state);
    return isKnown;
  }

  #canConfirm(args: readonly string[]): boolean {
    return conditionsOf(args).every((option) => this.#situation.confirms?.includes(option));
  }

  #isHealthyAfterChange(): Promise<boolean> {
    this.#tried.clear();
    return this.#situation.becomesHealthy(this.#remaining);
  }

  #fail(kind: Failure["kind"], detail: string): undefined {
    this.course.failures.push({ kind, detail });
  }
}

function conditionsOf(args: readonly string[]): string[] {
  return args.join(" ").match(/--(?:accept|stopped) \S+/g) ?? [];
}
