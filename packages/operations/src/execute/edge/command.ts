/** One command of a step, at its place. If it fails, the error says how much of it may have taken effect. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { RunnerError, type RunResult } from "@ovnha/runner";
import { BackupError } from "@ovnha/backup";
import { signHolds } from "@ovnha/cluster/internal";
import { whoAmI } from "../lock/edge/token.ts";
import { PlanError } from "../../plan/error.ts";
import type { Host } from "@ovnha/backup/internal";
import type { RunAction } from "../../plan/step.ts";
import { commandText } from "../../plan/text.ts";
import type { Context } from "./context.ts";

/** What a runner may take beyond the limit of a command to end it, in ms; at most that limit again. */
const GRACE_MS = 5_000;

const UNKNOWN = "The command may have taken effect, fully or partly, so check before you continue";

/** These mean that nothing was started. */
const NOT_STARTED: ReadonlySet<string> = new Set(["NOT_FOUND", "NOT_STARTED", "BAD_ARGUMENT"]);

/**
 * Runs a command to its end. Returns notes: of a command that may fail, its failure.
 * @throws PlanError `TOOL_FAILED`; if the signal was raised and the command may be interrupted, its reason.
 */
export async function runCommand(action: RunAction, context: Context): Promise<string[]> {
  const host = (action.tools === true ? context.tools : context.host)(action.at);
  const text = `${host.runner.name}: ${commandText(action.command)}`;
  const command = signHolds(action.command, context.planName ?? "", whoAmI());
  try {
    const { exitCode, signal, stdout, stderr } = await run({ ...action, command }, host);
    if (exitCode === 0) return [];
    const output = `${stderr.trim() || stdout.trim()}`.slice(0, 1000) || "no output";
    throw new PlanError(
      "TOOL_FAILED",
      exitCode === undefined
        ? `${text} was killed by ${signal ?? "a signal"}: ${output}. ${UNKNOWN}`
        : `${text} failed with exit code ${exitCode}: ${output}`,
    );
  } catch (error) {
    if (action.uncut !== true) context.signal?.throwIfAborted();
    const failure = error instanceof BackupError ? error : notRun(text, error);
    // A kick goes through several members, and all but the first find the id gone.
    const isGone = action.command.includes("cluster/kick") && failure.message.includes("unknown server");
    if (action.mayFail === true) return isGone ? [] : [failure.message];
    throw failure;
  }
}

function notRun(text: string, error: unknown): PlanError {
  const { message } = error as Error;
  const isNothing = error instanceof RunnerError && NOT_STARTED.has(error.code);
  return new PlanError("TOOL_FAILED", `${text}: ${message}. ${isNothing ? "The command was not started" : UNKNOWN}`, {
    cause: error,
  });
}

function run({ command, timeoutMs, uncut, folder }: RunAction, host: Host): Promise<RunResult> {
  if (folder !== undefined) return host.execIn(folder, command, { timeoutMs });
  if (uncut !== true) return host.exec(command, { timeoutMs });
  const [program, ...args] = command;
  // Ctrl-C reaches this process alone, and the time is limited even if the runner does not keep to its limit.
  return inTime(
    host.runner.run(program, args, { timeoutMs, ownGroup: true }),
    timeoutMs + Math.min(GRACE_MS, timeoutMs),
  );
}

async function inTime<T>(work: Promise<T>, limitMs: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => reject(new Error(`timed out after ${formatDuration(limitMs)}`)), limitMs);
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}
