/** Why `ovs-appctl`, `ovn-appctl` or `ovsdb-client` got no answer where a runner runs. */
import { failureOf, RunnerError, type RunResult } from "@ovnha/runner";
import { signalOf } from "@ovnha/runner/internal";
import type { NoAnswerReason } from "../error.ts";

/** A pod could not be reached, and the list of pods shows why. */
export class PodError extends RunnerError {
  readonly reason: "NO_POD" | "CONTAINER_DOWN";
  constructor(reason: PodError["reason"], message: string, cause?: unknown) {
    super("UNREACHABLE", message, { cause });
    this.reason = reason;
  }
}

/** The tools exit with 1 for every failed connection, so only their own words show the error number. */
const NOT_LISTENING =
  /(cannot connect to|failed to connect to|cannot read pidfile) .*\((Connection refused|No such file or directory|No such process)\)/;
/** Open vSwitch reports EAGAIN of a Unix socket as EPROTO. */
export const QUEUE_IS_FULL: RegExp = /connect to .*\((Protocol error|Resource temporarily unavailable)\)/;
/** The words of Docker and Podman, if one of them is the `toolPrefix`. */
const CONTAINER_DOWN = /[Nn]o such container|container .*not running|container state improper/;

/** Returns the reason for a result of one of these tools that is not a success, or for the error of its runner. */
export function noAnswerReason(outcome: RunResult | RunnerError): NoAnswerReason {
  if (outcome instanceof PodError) return outcome.reason;
  const failure = failureOf(outcome) ?? "COMMAND_FAILED";
  if (outcome instanceof RunnerError) return failure;
  const { stderr } = outcome;
  // --timeout ends a tool with SIGALRM. A runner of a user may not name the signal.
  const signal = failure === "ENDED_BY_SIGNAL" ? (signalOf(outcome) ?? "SIGALRM") : undefined;
  if (signal === "SIGALRM" || /terminating with signal 14/.test(stderr) || QUEUE_IS_FULL.test(stderr))
    return "NOT_RESPONDING";
  if (signal !== undefined) return failure;
  if (NOT_LISTENING.test(stderr)) return "NOT_LISTENING";
  return CONTAINER_DOWN.test(stderr) ? "CONTAINER_DOWN" : failure;
}

/** The remedy for a user without rights on a member. */
export const USE_SUDO = 'log in as root, or set "sudo: true" in the site file';

/** Returns the last line of a tool's error output, with the remedy if the tool lacks a right. */
export function lastWords(stderr: string): string {
  const line = (stderr.trimEnd().split("\n").at(-1) ?? "").slice(-500);
  return line.includes("(Permission denied)") ? `${line}; ${USE_SUDO}` : line;
}

/** Returns how a command ended, for a message. */
export function endingOf(result: RunResult): string {
  const signal = signalOf(result);
  return signal === undefined ? `exited with code ${result.exitCode}` : `was killed by ${signal}`;
}
