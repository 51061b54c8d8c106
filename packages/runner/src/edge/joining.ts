/** Sends the questions that are asked of one place at the same moment as one command. */
import { checkArguments, type CommandLine } from "../command-line.ts";
import { RunnerError } from "../error.ts";
import { signalOf } from "../failure.ts";
import { CANNOT_JOIN, type Frame, frameReader, joinScript } from "../join-script.ts";
import { reasonOf } from "../marks.ts";
import type { Runner, RunOptions, RunResult } from "../types.ts";
import { canceled, OUTPUT_BYTES_MAX, TIMEOUT_MS, timedOut, tooMuchOutput } from "./execute.ts";

/** How long the first question waits for others, in ms. */
const GATHER_MS = 5;
/** With more questions, another command is sent. Each needs a few processes on the host. */
const QUESTIONS_MAX = 32;
/** Exit codes that show that the script can never run there. */
const UNABLE = [CANNOT_JOIN, 126, 127];

/**
 * Returns a runner that sends commands with the option `readsOnly` together, if they are started within a few ms. They run side by
 * side, and each resolves as soon as it has ended. Where `sh`, `head` or `base64` is missing, each is sent alone.
 */
export function joiningRunner(runner: Runner): Runner {
  let waiting: Question[] = [];
  let canJoin = true;
  const send = async (questions: readonly Question[]): Promise<void> => {
    if (questions.length > 1) {
      const { isReady, result } = await askTogether(runner, questions);
      if (!isReady && UNABLE.includes(result?.exitCode ?? 0)) canJoin = false;
    }
    for (const question of questions) question.askAlone(runner);
  };
  const flush = (): void => {
    const open = waiting.filter(({ isOpen }) => isOpen);
    waiting = [];
    while (open.length > 0) void send(open.splice(0, QUESTIONS_MAX));
  };
  return {
    name: runner.name,
    async run(command, args, options) {
      if (!canJoin || options?.readsOnly !== true || options.input !== undefined)
        return runner.run(command, args, options);
      checkArguments(command, args);
      const question = new Question([command, ...args], options);
      if (waiting.push(question) === 1) setTimeout(flush, GATHER_MS);
      return question.answer;
    },
  };
}

/** Leaves the questions open only if the place was reached and the script did not begin. */
async function askTogether(
  runner: Runner,
  questions: readonly Question[],
): Promise<{ readonly isReady: boolean; readonly result?: RunResult }> {
  let isReady = false;
  const onStdout = frameReader((frame) => {
    if (frame.kind === "ready") isReady = true;
    else questions[frame.number]?.take(frame);
  });
  // If the script still runs only for questions that were given up, it is ended.
  const end = new AbortController();
  void Promise.allSettled(questions.map(({ answer }) => answer)).then((answers) => {
    if (answers.some(({ status }) => status === "rejected")) end.abort();
  });
  try {
    const timeoutMs = Math.max(...questions.map((question) => question.timeoutMs));
    const result = await runner.run("sh", ["-s"], {
      input: joinScript(questions),
      timeoutMs,
      signal: end.signal,
      onStdout,
    });
    if (!isReady) return { isReady, result };
    throw new RunnerError("UNREACHABLE", `${runner.name}: the reply is incomplete: ${reasonOf(result)}`);
  } catch (error) {
    for (const question of questions) question.fail(error);
    return { isReady };
  }
}

/** One command, with the limits that it would have alone. */
class Question {
  readonly line: CommandLine;
  readonly bytesMax: number;
  readonly timeoutMs: number;
  readonly answer: Promise<RunResult>;
  isOpen = true;
  readonly #options: RunOptions;
  readonly #startMs = performance.now();
  readonly #chunks = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
  readonly #bytes = { stdout: 0, stderr: 0 };
  #exitCode: number | undefined;
  #settle: (outcome: Promise<RunResult>) => void = () => {};

  constructor(line: CommandLine, options: RunOptions) {
    const { timeoutMs = TIMEOUT_MS, outputBytesMax = OUTPUT_BYTES_MAX, signal, onStdout } = options;
    this.line = line;
    this.bytesMax = onStdout === undefined ? outputBytesMax : Number.POSITIVE_INFINITY;
    this.timeoutMs = timeoutMs;
    this.#options = options;
    const onAbort = (): void => this.fail(canceled(line[0], signal));
    // Timers run before input is read. If this process was paused, the answer may be in the pipe.
    const timer = setTimeout(() => setImmediate(() => this.fail(timedOut(line[0], timeoutMs))), timeoutMs);
    this.answer = new Promise((resolve) => {
      this.#settle = (outcome) => {
        this.isOpen = false;
        clearTimeout(timer);
        signal?.removeEventListener("abort", onAbort);
        resolve(outcome);
      };
    });
    signal?.addEventListener("abort", onAbort);
    if (signal?.aborted === true) onAbort();
  }

  fail(error: unknown): void {
    if (this.isOpen) this.#settle(Promise.reject(error));
  }

  askAlone(runner: Runner): void {
    const [command, ...args] = this.line;
    if (this.isOpen) this.#settle((async () => runner.run(command, args, this.#options))());
  }

  take({ kind, value }: Frame): void {
    if (!this.isOpen) return;
    if (kind === "status") this.#exitCode = Number(value);
    else if (kind === "stdout" || kind === "stderr") this.#keep(kind, Buffer.from(value, "base64"));
    else if (this.#exitCode !== undefined) this.#settle(Promise.resolve(this.#result(this.#exitCode)));
  }

  #keep(output: "stdout" | "stderr", chunk: Buffer): void {
    const { onStdout, outputBytesMax = OUTPUT_BYTES_MAX } = this.#options;
    try {
      if (output === "stdout" && onStdout !== undefined) return void onStdout(chunk);
      this.#bytes[output] += chunk.length;
      if (this.#bytes[output] > outputBytesMax) throw tooMuchOutput(this.line[0], outputBytesMax, output);
      this.#chunks[output].push(chunk);
    } catch (error) {
      this.fail(error);
    }
  }

  #result(exitCode: number): RunResult {
    return {
      exitCode,
      signal: signalOf({ exitCode, signal: undefined }),
      stdout: Buffer.concat(this.#chunks.stdout).toString("utf8"),
      stderr: Buffer.concat(this.#chunks.stderr).toString("utf8"),
      durationMs: performance.now() - this.#startMs,
    };
  }
}
