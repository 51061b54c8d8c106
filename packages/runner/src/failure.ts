/** Why a command did not succeed, as a code. */
import { RunnerError } from "./error.ts";
import type { RunResult } from "./types.ts";

export type RunFailure =
  /** ssh, kubectl or sudo failed, or the program could not be started. This shows nothing about the command's subject. */
  | "TRANSPORT_FAILED"
  /** The command ran and exited with a code other than 0, or wrote too much. */
  | "COMMAND_FAILED"
  /** The command ran and was ended by a signal. */
  | "ENDED_BY_SIGNAL"
  /** This process stopped waiting, because of the time limit or an abort. The command may still run. */
  | "TIMED_OUT_HERE";

/** Returns the code for a result or an error of any runner; undefined if the command succeeded. */
export function failureOf(outcome: RunResult | RunnerError): RunFailure | undefined {
  if (outcome instanceof RunnerError) {
    if (outcome.code === "TIMED_OUT" || outcome.code === "CANCELED") return "TIMED_OUT_HERE";
    return outcome.code === "TOO_MUCH_OUTPUT" ? "COMMAND_FAILED" : "TRANSPORT_FAILED";
  }
  if (outcome.exitCode === 0) return undefined;
  return outcome.exitCode === undefined || signalOf(outcome) !== undefined ? "ENDED_BY_SIGNAL" : "COMMAND_FAILED";
}

/** The signals 1 to 15 of Linux, which is what members run (signal(7)). */
const SIGNALS = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM".split(" ");

/** Returns the signal that ended a command, such as `SIGALRM`. Shells and container runtimes report it as exit code 128 + n. */
export function signalOf({ exitCode = 0, signal }: Pick<RunResult, "exitCode" | "signal">): string | undefined {
  const name = SIGNALS[exitCode - 129];
  return signal ?? (name === undefined ? undefined : `SIG${name}`);
}
