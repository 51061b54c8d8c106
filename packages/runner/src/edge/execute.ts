import { type ChildProcess, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { checkArguments, type CommandLine } from "../command-line.ts";
import { RunnerError } from "../error.ts";
import { checkRunOptions } from "../safety.ts";
import type { Preface } from "./preface.ts";
import type { RunOptions, RunResult } from "../types.ts";
import { Limits } from "./limits.ts";
import { Slots } from "./slots.ts";

export const TIMEOUT_MS = 30_000;
export const OUTPUT_BYTES_MAX: number = 16 * 1024 * 1024;
/** However small the limit on output is, the marks and the reason of a transport fit. */
const ERROR_BYTES_MIN = 4_096;
/** How many programs of this process run at a time. */
export const PROGRAMS_MAX = 64;
const slots = new Slots(PROGRAMS_MAX);
const NO_SLOT: Disposable = { [Symbol.dispose]: () => {} };
/** How long a program has to exit after SIGTERM, in ms. */
const GRACE_MS = 2_000;
/** How long the outputs of a program that has exited are still read, in ms. */
const DRAIN_MS = 500;

/** Where a local program starts. */
export interface Surroundings {
  readonly cwd?: string | undefined;
  /** Added to the environment of this process. */
  readonly env?: Readonly<Record<string, string>> | undefined;
}

/** Runs a command line on this machine. `graceMs`: how long it has to exit after SIGTERM. `preface` is no part of the output. */
export async function execute(
  [command, ...args]: CommandLine,
  options: RunOptions & { readonly preface?: Preface } = {},
  { cwd, env }: Surroundings = {},
  graceMs: number = GRACE_MS,
): Promise<RunResult> {
  checkArguments(command, args);
  checkRunOptions(options);
  const { input, timeoutMs = TIMEOUT_MS, outputBytesMax = OUTPUT_BYTES_MAX, signal, ownGroup = false } = options;
  const isAborted = (): boolean => signal?.aborted === true;
  if (isAborted()) throw canceled(command, signal);
  const { inBackground = false, preface } = options;
  using slot = inBackground ? NO_SLOT : await slots.take(timeoutMs, signal);
  if (isAborted()) throw canceled(command, signal);
  if (slot === undefined)
    throw new RunnerError(
      "TIMED_OUT",
      `${command} was not started within ${durationText(timeoutMs)}, because ${PROGRAMS_MAX} other commands are still running; start fewer at a time`,
    );
  const startMs = performance.now();
  const child = await start(command, args, {
    ...(cwd === undefined ? {} : { cwd }),
    env: { ...process.env, ...env },
    detached: ownGroup,
    stdio: [input === undefined ? "ignore" : "pipe", "pipe", "pipe"],
  });
  using limits = new Limits({ pid: child.pid as number, isGroup: ownGroup }, { timeoutMs, signal, graceMs });
  if (inBackground)
    for (const part of [child, ...(child.stdio as unknown as readonly (Socket | null)[])]) part?.unref();
  const outcome = new Promise<{ readonly code: number | null; readonly name: string | null }>((resolve) => {
    child.once("exit", (code, name) => resolve({ code, name }));
  });
  const closed = new Promise<void>((resolve) => void child.once("close", resolve));
  let failure: { readonly error: unknown } | undefined;
  const fail = (error: unknown): void => {
    failure ??= { error };
    limits.kill();
  };
  const tooMuch = (output: "stdout" | "stderr"): void => fail(tooMuchOutput(command, outputBytesMax, output));
  const stdout = collect(child.stdout, outputBytesMax, () => tooMuch("stdout"), options.onStdout, fail, preface);
  child.stdout?.on("data", () => hold(child.stdout, options.holdStdout?.()));
  const stderr = collect(child.stderr, Math.max(outputBytesMax, ERROR_BYTES_MIN), () => tooMuch("stderr"));
  feed(child, input, fail);

  const { code, name } = await outcome;
  await limits.finish();
  // A daemon that the program has started can keep its outputs open for ever.
  const cut = (): void => {
    child.stdout?.destroy();
    child.stderr?.destroy();
  };
  // Timers run before input is read. If this process was paused, the end of the output may still be in the pipes.
  const drained = setTimeout(() => setImmediate(cut), DRAIN_MS);
  child.stdin?.destroy();
  await closed;
  clearTimeout(drained);
  if (failure !== undefined) throw failure.error;
  if (limits.ended === "canceled") throw canceled(command, signal);
  if (limits.ended === "timed out") throw timedOut(command, timeoutMs, reported(stderr()));
  const durationMs = performance.now() - startMs;
  return { exitCode: code ?? undefined, signal: name ?? undefined, stdout: stdout(), stderr: stderr(), durationMs };
}

/** Resolves when the program runs. */
async function start(command: string, args: readonly string[], options: object): Promise<ChildProcess> {
  try {
    const child: ChildProcess = spawn(command, args, options);
    await new Promise<void>((resolve, reject) => {
      child.once("spawn", resolve);
      child.once("error", reject);
    });
    // A signal that cannot be sent is reported here too; the exit follows.
    child.on("error", () => {});
    return child;
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === "ENOENT")
      throw new RunnerError("NOT_FOUND", `${command} was not found on this machine; install it, or give its path`, {
        cause,
      });
    throw new RunnerError("NOT_STARTED", `${command} could not be started: ${message}`, { cause });
  }
}

/**
 * Writes the input. A program may exit before it has read all of it. Nothing waits for the end of the writing: in Node.js 26,
 * a pipeline ends only when its source has answered, and a source may be silent for ever.
 */
function feed(child: ChildProcess, input: RunOptions["input"], fail: (error: unknown) => void): void {
  const { stdin } = child;
  if (stdin === null || input === undefined) return;
  stdin.on("error", () => {});
  if (typeof input === "string" || input instanceof Uint8Array) {
    stdin.end(input);
    return;
  }
  async function* chunks(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    // If the pipe closes, its error is thrown at `yield`.
    let isReading = true;
    try {
      for await (const chunk of source) {
        isReading = false;
        yield chunk;
        isReading = true;
      }
    } catch (error) {
      // After the exit, the process id may belong to another program.
      if (isReading && stdin?.destroyed === false) fail(error);
      throw error;
    }
  }
  pipeline(Readable.from(chunks(input)), stdin).catch(() => {});
}

/** Keeps the chunks of a stream up to a limit, or passes them on. Returns a function that gives the text. */
function collect(
  stream: NodeJS.ReadableStream | null,
  bytesMax: number,
  overflow: () => void,
  take?: (chunk: Uint8Array) => void,
  fail?: (error: unknown) => void,
  preface?: Preface,
): () => string {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  stream?.on("data", (read: Buffer) => {
    const chunk = preface?.skip(read) ?? read;
    if (chunk.length === 0) return;
    if (take !== undefined) {
      try {
        take(chunk);
      } catch (error) {
        fail?.(error);
      }
      return;
    }
    bytes += chunk.length;
    if (bytes > bytesMax) overflow();
    else chunks.push(chunk);
  });
  return () => Buffer.concat(chunks).toString("utf8");
}

function hold(stream: Readable | null, until: Promise<void> | undefined): void {
  if (until === undefined) return;
  stream?.pause();
  const resume = (): unknown => stream?.resume();
  until.then(resume, resume);
}

function reported(stderr: string): Error | undefined {
  return stderr === "" ? undefined : new Error(stderr.slice(0, 4096).trim());
}

export function timedOut(command: string, timeoutMs: number, cause?: Error): RunnerError {
  const message = `${command} was killed after ${durationText(timeoutMs)}; check for a hung process, an overloaded host or a slow network`;
  return new RunnerError("TIMED_OUT", message, { cause });
}

export function tooMuchOutput(command: string, bytesMax: number, output: "stdout" | "stderr"): RunnerError {
  const what = output === "stdout" ? "output" : "error output";
  const size = bytesMax > 0 && bytesMax % 2 ** 20 === 0 ? `${bytesMax / 2 ** 20} MiB` : `${bytesMax} bytes`;
  return new RunnerError("TOO_MUCH_OUTPUT", `${command} wrote more than ${size} of ${what}`);
}

export function canceled(command: string, signal: AbortSignal | undefined): RunnerError {
  return new RunnerError("CANCELED", `${command} was canceled`, { cause: signal?.reason });
}

function durationText(ms: number): string {
  if (ms < 1_000) return `${ms} ms`;
  return ms < 120_000 ? `${Math.round(ms / 100) / 10} s` : `${Math.round(ms / 6_000) / 10} min`;
}
