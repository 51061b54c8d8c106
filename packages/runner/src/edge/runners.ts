import { checkSafetyOptions } from "@ovnha/client/util/safety-options";
import {
  checkArguments,
  type KubectlOptions,
  kubectlLine,
  sharesConnection,
  type SshOptions,
  sshLine,
} from "../command-line.ts";
import { RunnerError } from "../error.ts";
import { LOGGED_IN, loginCommand, markedArguments, reasonOf, unmark } from "../marks.ts";
import { argumentError, KUBERNETES_PLACE } from "../safety.ts";
import { Preface } from "./preface.ts";
import type { Runner, RunResult } from "../types.ts";
import { execute, type Surroundings } from "./execute.ts";
import { connectionOf } from "./ssh-connection.ts";

/** Returns a runner for this machine. */
export function localRunner(surroundings: Surroundings = {}): Runner {
  return { name: "local", run: (command, args, options) => execute([command, ...args], options, surroundings) };
}

/** What runc and crun report about an image without a shell. */
const NO_SHELL = /exec: \\*"sh\\*": executable file not found|executable file `sh` not found/;

/** Returns a runner for a pod. It uses `kubectl exec`, and rejects with `UNREACHABLE` if kubectl itself fails. */
export function kubectlRunner(options: KubectlOptions): Runner {
  checkSafetyOptions("kubectlRunner", options, KUBERNETES_PLACE, argumentError);
  const name = `pod ${options.namespace === undefined ? "" : `${options.namespace}/`}${options.pod}`;
  return {
    name,
    async run(command, args, runOptions) {
      checkArguments(command, args);
      const run = (program: string, words: readonly string[]): Promise<RunResult> =>
        execute(kubectlLine(options, program, words, runOptions?.input !== undefined), runOptions);
      const marked = await run("sh", markedArguments("kubectl", command, args));
      const { result, hasStarted, hasFailed } = unmark("kubectl", marked);
      if (hasFailed || result.exitCode === 0) return result;
      // A stream of input cannot be sent twice.
      const isRepeatable = !(Symbol.asyncIterator in Object(runOptions?.input));
      if (hasStarted || !isRepeatable || !NO_SHELL.test(result.stderr)) throw unreachable(name, result, hasStarted);
      // Without a shell, exit code 1 can be that of kubectl, so it counts as unknown.
      const plain = await run(command, args);
      if (plain.exitCode === 1 || plain.exitCode === undefined) throw unreachable(name, plain);
      return plain;
    },
  };
}

/** Returns a runner for another host. It uses `ssh`, and rejects with `UNREACHABLE` if ssh or the login fails. */
export function sshRunner(options: SshOptions): Runner {
  const name = `ssh ${options.user === undefined ? "" : `${options.user}@`}${options.host}`;
  return {
    name,
    async run(command, args, runOptions) {
      const preface = new Preface(LOGGED_IN);
      const run = (sockets?: string): Promise<RunResult> => {
        const [ssh, ...words] = sshLine(options, command, args, sockets);
        const line = loginCommand([command, ...args]);
        return execute([ssh, ...words.slice(0, -1), line], { ...runOptions, preface });
      };
      const marked = await (sharesConnection(options) ? connectionOf(options).use(run, runOptions?.signal) : run());
      const { result, hasStarted, hasFailed } = unmark("ssh", marked);
      if (!hasFailed && (result.exitCode === 255 || result.exitCode === undefined)) throw unreachable(name, result);
      if (preface.unfinished === undefined) return result;
      const words = reasonOf({ ...result, stderr: `${preface.unfinished}${result.stderr}` });
      throw new RunnerError(
        "UNREACHABLE",
        `${name}: logged in, but could not run a command (exit code ${result.exitCode}): ${words}; log in as a user whose shell may start sh, without a forced command`,
        { hasStarted, isDenied: true },
      );
    },
  };
}

/** Returns a runner that runs each command of another one as root, with `sudo -n`. It rejects with `NOT_STARTED` if sudo refuses. */
export function sudoRunner(runner: Runner): Runner {
  return {
    name: `${runner.name} with sudo`,
    async run(command, args, options) {
      checkArguments(command, args);
      // Without a terminal, sudo cannot change its mode, and does not rely on a password that expires in the middle of the work.
      const limits = runner.name === "local" ? { ...options, ownGroup: true } : options;
      const marked = await runner.run("sudo", ["-n", "--", "sh", ...markedArguments("sudo", command, args)], limits);
      const { result, hasStarted } = unmark("sudo", marked);
      if (hasStarted || result.exitCode === 0) return result;
      const remedy =
        result.exitCode === 127
          ? "install sudo on that host"
          : 'allow this user to run commands without a password and without a terminal, with the line "USER ALL=(root) NOPASSWD: ALL" in /etc/sudoers.d/ovnha';
      throw new RunnerError(
        "NOT_STARTED",
        `${runner.name}: sudo did not run ${command}: ${reasonOf(result)}; ${remedy}, or log in as root`,
        { isDenied: true },
      );
    },
  };
}

/** ssh exits with 255 for every failure, so only its own words tell a host that refuses the login from one that is off. */
const NO_LOGIN = /Permission denied \([\w,@.-]+\)\.|Host key verification failed|Too many authentication failures/;

function unreachable(name: string, result: RunResult, hasStarted?: boolean): RunnerError {
  const isDenied = NO_LOGIN.test(result.stderr) || undefined;
  return new RunnerError("UNREACHABLE", `${name}: the command could not be run: ${reasonOf(result)}`, {
    hasStarted,
    isDenied,
  });
}
