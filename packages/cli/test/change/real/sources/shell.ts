/** Runs an operator's commands in bash. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { atExit } from "@ovnha/testkit";

export type Running = {
  /** Resolves when the shell has ended. `code` is undefined if a signal has ended it. */
  readonly ended: Promise<{ readonly code: number | undefined; readonly output: string }>;
  readonly hasEnded: () => boolean;
  /** Sends a signal to the shell and its commands, unless the shell has ended. */
  readonly signal: (name: NodeJS.Signals) => void;
};

/** Starts a script, which stops at the first command that fails. */
export function startShell(script: string, cwd: string, env: NodeJS.ProcessEnv): Running {
  const child = spawn("bash", ["-euo", "pipefail", "-c", script], {
    cwd,
    env,
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const texts: string[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (text) => texts.push(text));
  const hasEnded = (): boolean => child.exitCode !== null || child.signalCode !== null;
  const signal = (name: NodeJS.Signals): void => {
    if (child.pid !== undefined && !hasEnded()) process.kill(-child.pid, name);
  };
  // The shell has its own process group, so an interrupted test run would leave it behind.
  atExit(() => signal("SIGKILL"));
  const ended = once(child, "close").then(() => ({ code: child.exitCode ?? undefined, output: texts.join("") }));
  return { ended, hasEnded, signal };
}
