/** A command that is sent together with others. */
import type { CommandLine } from "../command-line.ts";
import { signalOf } from "../failure.ts";
import type { Frame } from "./frames.ts";
import type { Runner, RunOptions, RunResult } from "../types.ts";
import { canceled, OUTPUT_BYTES_MAX, TIMEOUT_MS, timedOut, tooMuchOutput } from "./execute.ts";
import { ownClock } from "./own-clock.ts";
import { followAbort, unfollowAbort } from "@ovnha/client/util/abort";

/** One command, with the limits that it would have alone. */
export class Question {
  readonly line: CommandLine;
  readonly bytesMax: number;
  readonly printsText: boolean;
  readonly timeoutMs: number;
  readonly answer: Promise<RunResult>;
  isOpen = true;
  readonly #options: RunOptions;
  readonly #startMs = performance.now();
  readonly #chunks = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
  readonly #bytes = { stdout: 0, stderr: 0 };
  #exitCode: number | undefined;
  #hasPassedOn = false;
  #settle: (outcome: Promise<RunResult>) => void = () => {};

  constructor(line: CommandLine, options: RunOptions) {
    const { timeoutMs = TIMEOUT_MS, outputBytesMax = OUTPUT_BYTES_MAX, signal, onStdout } = options;
    this.line = line;
    this.bytesMax = onStdout === undefined ? outputBytesMax : Number.POSITIVE_INFINITY;
    this.printsText = options.printsText === true;
    this.timeoutMs = timeoutMs;
    this.#options = options;
    const onAbort = (): void => this.fail(canceled(line[0], signal));
    const cancel = ownClock.after(timeoutMs, () => this.fail(timedOut(line[0], timeoutMs)));
    this.answer = new Promise((resolve) => {
      this.#settle = (outcome) => {
        this.isOpen = false;
        cancel();
        unfollowAbort(signal, onAbort);
        resolve(outcome);
      };
    });
    followAbort(signal, onAbort);
    if (signal?.aborted === true) onAbort();
  }

  fail(error: unknown): void {
    if (this.isOpen) this.#settle(Promise.reject(error));
  }

  /** Forgets what has arrived, so that the command can be sent again. Returns false if the caller has seen a part of it. */
  startOver(): boolean {
    for (const output of ["stdout", "stderr"] as const) {
      this.#chunks[output] = [];
      this.#bytes[output] = 0;
    }
    this.#exitCode = undefined;
    return !this.#hasPassedOn;
  }

  askAlone(runner: Runner): void {
    const [command, ...args] = this.line;
    if (this.isOpen) this.#settle((async () => runner.run(command, args, this.#options))());
  }

  take({ kind, value }: Frame): void {
    if (!this.isOpen) return;
    if (kind === "status") this.#exitCode = Number(value.toString());
    else if (kind === "stdout" || kind === "stderr") this.#keep(kind, value);
    else if (this.#exitCode !== undefined) this.#settle(Promise.resolve(this.#result(this.#exitCode)));
  }

  #keep(output: "stdout" | "stderr", chunk: Buffer): void {
    const { onStdout, outputBytesMax = OUTPUT_BYTES_MAX } = this.#options;
    try {
      if (output === "stdout" && onStdout !== undefined) {
        this.#hasPassedOn = true;
        return void onStdout(chunk);
      }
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
