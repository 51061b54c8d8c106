/** Commands for a control socket of this machine work without `ovs-appctl`, as observations do. */
import { ClusterError, unixctl } from "@ovnha/cluster";
import { type Runner, RunnerError, type RunOptions, type RunResult } from "@ovnha/runner";

/** Returns a runner that sends `ovs-appctl -t SOCKET COMMAND…` to the socket itself, if this machine lacks the program. */
export function withAppctl(runner: Runner): Runner {
  if (runner.name !== "local") return runner;
  return {
    name: runner.name,
    async run(program, args, options) {
      try {
        return await runner.run(program, args, options);
      } catch (error) {
        const isMissing = program === "ovs-appctl" && error instanceof RunnerError && error.code === "NOT_FOUND";
        const [flag, socket, command, ...rest] = args[0]?.startsWith("--timeout=") ? args.slice(1) : args;
        if (!isMissing || flag !== "-t" || !socket?.startsWith("/") || command === undefined) throw error;
        return send(socket, command, rest, options);
      }
    },
  };
}

/** The exit codes are those of ovs-appctl(8). Rejects if the command may have reached the server and has no answer. */
async function send(
  socket: string,
  command: string,
  args: readonly string[],
  { timeoutMs, signal }: RunOptions = {},
): Promise<RunResult> {
  const startedMs = performance.now();
  const ended = (exitCode: number, stdout: string, stderr: string): RunResult => ({
    ...{ exitCode, stdout, stderr },
    signal: undefined,
    durationMs: performance.now() - startedMs,
  });
  try {
    return ended(0, await unixctl(socket, { timeoutMs, signal }).call(command, args), "");
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    if (error.text !== undefined) return ended(2, "", error.text);
    if (error.code === "UNREACHABLE") return ended(1, "", error.message);
    throw error;
  }
}
