/** The control protocol through `ovs-appctl` in a pod, over ssh, or on this machine as another user. */
import { type Runner, RunnerError, type RunResult } from "@ovnha/runner";
import { formatDuration } from "@ovnha/client/util/quantities";
import { Control } from "../control.ts";
import { NOT_RESPONDING, queueIsFull, refusalOf, unanswered } from "../errors.ts";
import { endingOf, lastWords, noAnswerReason, QUEUE_IS_FULL } from "../tool-failure.ts";
import {
  changesSomething,
  CONTROL_ANSWER_BYTES_MAX,
  CONTROL_TIMEOUT_MS,
  type ControlCaller,
  type ControlCallOptions,
  type JsonAnswer,
  withoutLineFeed,
} from "../types.ts";
import { ClusterError } from "../../error.ts";

export type ThroughRunnerOptions = {
  /** The program and its first arguments, such as `["sudo", "ovs-appctl"]`. Default: `["ovs-appctl"]`. */
  readonly appctl?: readonly string[] | undefined;
  readonly timeoutMs?: number | undefined;
  readonly answerBytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Additional time to start the command in a pod or over ssh, in ms. */
const WAY_MS = 10_000;

/**
 * Returns the control socket of a server where a runner runs. `target`: its path, such as "/run/ovn/ovnnb_db.ctl", or the name
 * of a daemon, like `ovs-appctl -t`.
 */
export function unixctlThrough(runner: Runner, target: string, options: ThroughRunnerOptions = {}): Control {
  if (target === "")
    throw new ClusterError(
      "INVALID_CONFIG",
      "the control socket path is empty; use a path such as /run/ovn/ovnnb_db.ctl",
    );
  return new Control(new RunnerCaller(runner, target, options));
}

class RunnerCaller implements ControlCaller {
  readonly name: string;
  readonly #runner: Runner;
  readonly #target: string;
  readonly #options: ThroughRunnerOptions;

  constructor(runner: Runner, target: string, options: ThroughRunnerOptions) {
    this.name = `${target} (${runner.name})`;
    this.#runner = runner;
    this.#target = target;
    this.#options = options;
  }

  async call(command: string, args: readonly string[] = [], options: ControlCallOptions = {}): Promise<string> {
    const result = await this.#run([], command, args, options);
    if (result.exitCode === 0) return withoutLineFeed(result.stdout);
    throw this.#failure(command, result, options);
  }

  async callJson(command: string, args: readonly string[] = [], options: ControlCallOptions = {}): Promise<JsonAnswer> {
    const json = await this.#run(["--format", "json"], command, args, options);
    if (json.exitCode === 0) return jsonAnswer(json.stdout);
    // Releases before 3.4 have no such mode, and have not run the command.
    const isOld = /unrecognized option|invalid option|"set-options" is not a valid command/.test(json.stderr);
    if (!isOld) throw this.#failure(command, json, options);
    return { type: "text", text: await this.call(command, args, options) };
  }

  async #run(
    flags: readonly string[],
    command: string,
    args: readonly string[],
    options: ControlCallOptions,
  ): Promise<RunResult> {
    const [program = "ovs-appctl", ...before] = this.#options.appctl ?? ["ovs-appctl"];
    const timeoutMs = options.timeoutMs ?? this.#options.timeoutMs ?? CONTROL_TIMEOUT_MS;
    const seconds = String(Math.max(1, Math.ceil(timeoutMs / 1_000)));
    const line = [...before, "-t", this.#target, `--timeout=${seconds}`, ...flags, command, ...args];
    const signals = [options.signal, this.#options.signal].filter((signal) => signal !== undefined);
    try {
      return await this.#runner.run(program, line, {
        // The limit of ovs-appctl ends the command. This one ends the connection to its host.
        timeoutMs: timeoutMs + WAY_MS,
        outputBytesMax: options.answerBytesMax ?? this.#options.answerBytesMax ?? CONTROL_ANSWER_BYTES_MAX,
        signal: signals.length > 1 ? AbortSignal.any(signals) : signals[0],
        readsOnly: !changesSomething(command),
        printsText: true,
      });
    } catch (error) {
      throw error instanceof RunnerError ? this.#notRun(command, error) : error;
    }
  }

  /** The command did not finish. */
  #notRun(command: string, error: RunnerError): ClusterError {
    const code = NOT_RUN[error.code];
    const message = `${this.name}: ${command}: ${error.message}`;
    return unanswered(code, command, code !== "RUNNER", message, error, noAnswerReason(error));
  }

  /** ovs-appctl exits with 2 if the server refuses the command, and with 1 if it cannot be reached (ovs-appctl(8)). */
  #failure(command: string, result: RunResult, options: ControlCallOptions): ClusterError {
    const { exitCode, stderr } = result;
    const where = `${this.name}: ${command}`;
    const words = stderr.split(/^\S*appctl: .*: server returned an error$/m, 1)[0] ?? "";
    if (exitCode === 2 && /server returned an error/.test(stderr)) return refusalOf(this.name, command, words);
    if (QUEUE_IS_FULL.test(stderr)) return queueIsFull(where);
    const reason = noAnswerReason(result);
    const error = (code: Parameters<typeof unanswered>[0], isSent: boolean, text: string): ClusterError =>
      unanswered(code, command, isSent, `${where}: ${text}`, undefined, reason);
    if (/cannot connect to|cannot read pidfile|could not open/.test(stderr))
      return error("UNREACHABLE", false, lastWords(stderr));
    if (/transaction error/.test(stderr))
      return error("PROTOCOL", true, `the server closed the connection without an answer: ${lastWords(stderr)}`);
    const timeoutMs = options.timeoutMs ?? this.#options.timeoutMs ?? CONTROL_TIMEOUT_MS;
    if (reason === "NOT_RESPONDING")
      return error("TIMEOUT", true, `no answer within ${formatDuration(timeoutMs)}; ${NOT_RESPONDING}`);
    if (exitCode === 126 || exitCode === 127)
      return error("RUNNER", false, `cannot run ovs-appctl: ${lastWords(stderr)}`);
    return error("RUNNER", true, `${endingOf(result)}: ${lastWords(stderr)}`);
  }
}

const NOT_RUN = {
  TIMED_OUT: "TIMEOUT",
  TOO_MUCH_OUTPUT: "LIMIT",
  CANCELED: "ABORTED",
  UNREACHABLE: "UNREACHABLE",
  NOT_FOUND: "RUNNER",
  NOT_STARTED: "RUNNER",
  BAD_ARGUMENT: "RUNNER",
} as const;

function jsonAnswer(stdout: string): JsonAnswer {
  try {
    const value = JSON.parse(stdout) as Extract<JsonAnswer, { type: "json" }>["value"];
    const { "reply-format": format, reply } = (value ?? {}) as Record<string, unknown>;
    if (format === "plain" && typeof reply === "string") return { type: "text", text: withoutLineFeed(reply) };
    return { type: "json", value };
  } catch {
    return { type: "text", text: withoutLineFeed(stdout) };
  }
}
