import { type KubectlOptions, kubectlLine, sharesConnection, type SshOptions, sshLine } from "../command-line.ts";
import { RunnerError } from "../error.ts";
import type { Runner, RunResult } from "../types.ts";
import { execute, type Surroundings } from "./execute.ts";
import { connectionOf } from "./ssh-connection.ts";

/** Returns a runner for this machine. */
export function localRunner(surroundings: Surroundings = {}): Runner {
  return { name: "local", run: (command, args, options) => execute([command, ...args], options, surroundings) };
}

/** Returns a runner for a pod. It uses `kubectl exec`, and rejects with `UNREACHABLE` if the pod does not exist or run. */
export function kubectlRunner(options: KubectlOptions): Runner {
  const name = `pod ${options.namespace === undefined ? "" : `${options.namespace}/`}${options.pod}`;
  return {
    name,
    async run(command, args, runOptions) {
      const line = kubectlLine(options, command, args, runOptions?.input !== undefined);
      const result = await execute(line, runOptions);
      if (refusedByKubectl(result)) throw unreachable(name, command, result);
      return result;
    },
  };
}

/** Returns a runner for another host. It uses `ssh`, and rejects with `UNREACHABLE` if ssh itself fails (exit code 255). */
export function sshRunner(options: SshOptions): Runner {
  const name = `ssh ${options.user === undefined ? "" : `${options.user}@`}${options.host}`;
  return {
    name,
    async run(command, args, runOptions) {
      const run = (sockets?: string): Promise<RunResult> =>
        execute(sshLine(options, command, args, sockets), runOptions);
      const result = await (sharesConnection(options) ? connectionOf(options).use(run, runOptions?.signal) : run());
      if (result.exitCode === 255) throw unreachable(name, command, result);
      return result;
    },
  };
}

/** kubectl exits with 1 if it fails, as many programs do. Its error output shows which of the two failed. */
function refusedByKubectl({ exitCode, stderr }: RunResult): boolean {
  if (exitCode !== 1) return false;
  return /^(error: |Error from server|Unable to connect to the server|The connection to the server )/m.test(stderr);
}

function unreachable(name: string, command: string, { stderr }: RunResult): RunnerError {
  // kubectl logs each failed attempt before it prints the reason.
  const reason =
    stderr
      .replace(/^[EW]\d{4} .*\n(?=.)/gm, "")
      .trim()
      .slice(0, 1000) || "no error output";
  return new RunnerError("UNREACHABLE", `${name}: ${command} could not be run: ${reason}`);
}
