/** A shell that stays at a place, and takes one group of questions after the other. */
import { PassThrough } from "node:stream";
import { RunnerError } from "../error.ts";
import { type Frame, frameReader } from "./frames.ts";
import { moreCommands, SHELL_START } from "../join-script.ts";
import { reasonOf } from "../marks.ts";
import type { Runner, RunResult } from "../types.ts";
import { ownClock } from "./own-clock.ts";
import type { Question } from "./question.ts";

/** A shell without questions is ended after this time, in ms, before a proxy on the way forgets its connection. */
const IDLE_MS = 10_000;
/** A shell that does not acknowledge questions within this time, in ms, has lost its connection. */
const SILENCE_MS = 3_000;
/** A shell remembers every job that it has started, so it is replaced after this many questions. */
const QUESTIONS_MAX = 20_000;
/** The limit of the shell itself, in ms. It takes no new questions in the second half. */
const LIFE_MS = 24 * 3_600_000;

/** What became of some questions. `result`: of a shell that has ended. Without `isReady`, it never began to work. */
export type Sent = { readonly isReady: boolean; readonly result?: RunResult | undefined };

type Ending = Sent & { readonly error: unknown };

/** Returns a function that asks questions. It leaves them open only if the place was reached and the shell did not begin. */
export function keptShell(runner: Runner): (questions: readonly Question[]) => Promise<Sent> {
  let shell: Shell | undefined;
  const ask = (questions: readonly Question[]): Promise<Ending | undefined> => {
    if (shell?.takesMore !== true) shell = new Shell(runner);
    return shell.ask(questions);
  };
  return async (questions) => {
    let ending = await ask(questions);
    if (ending?.isReady === true) {
      // The questions may be repeated. A second shell answers them, or shows why the first one has ended.
      for (const question of questions) if (question.isOpen && !question.startOver()) question.fail(ending.error);
      const open = questions.filter(({ isOpen }) => isOpen);
      ending = open.length === 0 ? undefined : await ask(open);
    }
    if (ending === undefined) return { isReady: true };
    if (ending.isReady || ending.result === undefined) for (const question of questions) question.fail(ending.error);
    return ending;
  };
}

class Shell {
  readonly #name: string;
  readonly #input = new PassThrough();
  readonly #stop = new AbortController();
  readonly #open = new Map<number, Question>();
  readonly #waiting = new Set<(ending: Ending) => void>();
  readonly #startMs = performance.now();
  #count = 0;
  #frames = 0;
  #isReady = false;
  #isRetired = false;
  #idle: NodeJS.Timeout | undefined;

  constructor(runner: Runner) {
    this.#name = runner.name;
    this.#input.write(SHELL_START);
    const onStdout = frameReader((frame) => this.#take(frame));
    const options = { input: this.#input, timeoutMs: LIFE_MS, signal: this.#stop.signal, onStdout, inBackground: true };
    (async () => runner.run("sh", ["-s"], options))().then(
      (result) => this.#end(this.#incomplete(reasonOf(result)), result),
      (error: unknown) => this.#end(error),
    );
  }

  get takesMore(): boolean {
    return !this.#isRetired && this.#count < QUESTIONS_MAX && performance.now() - this.#startMs < LIFE_MS / 2;
  }

  /** Resolves with undefined when all questions have their outcome, or earlier with the end of the shell. */
  ask(questions: readonly Question[]): Promise<Ending | undefined> {
    clearTimeout(this.#idle);
    this.#input.write(moreCommands(questions, this.#count));
    if (this.#isReady) this.#expectFrame();
    const answers = questions.map(async (question) => {
      const number = this.#count++;
      this.#open.set(number, question);
      // The command of a question that was given up may still run and write. It ends with the shell.
      await question.answer.catch(() => (this.#isRetired = true));
      this.#open.delete(number);
      if (this.#open.size > 0) return;
      if (this.takesMore) this.#idle = setTimeout(() => this.#end(undefined), IDLE_MS).unref();
      else this.#end(undefined);
    });
    return new Promise((resolve) => {
      this.#waiting.add(resolve);
      void Promise.all(answers).then(() => {
        this.#waiting.delete(resolve);
        resolve(undefined);
      });
    });
  }

  #expectFrame(): void {
    const before = this.#frames;
    const check = (): void => {
      if (this.#frames === before) this.#end(this.#incomplete(`no data was received for ${SILENCE_MS / 1_000} s`));
    };
    ownClock.after(SILENCE_MS, check, true);
  }

  #take(frame: Frame): void {
    this.#frames++;
    if (frame.kind === "ready") this.#isReady = true;
    else this.#open.get(frame.number)?.take(frame);
  }

  #incomplete(reason: string): RunnerError {
    return new RunnerError("UNREACHABLE", `${this.#name}: the reply is incomplete: ${reason}`);
  }

  #end(error: unknown, result?: RunResult): void {
    this.#isRetired = true;
    clearTimeout(this.#idle);
    this.#open.clear();
    this.#input.end();
    this.#stop.abort();
    for (const resolve of this.#waiting) resolve({ isReady: this.#isReady, result, error });
    this.#waiting.clear();
  }
}
