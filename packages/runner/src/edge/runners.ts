import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type KubectlOptions, kubectlLine, sharesConnection, type SshOptions, sshLine } from "../command-line.ts";
import { RunnerError } from "../error.ts";
import type { Runner, RunResult } from "../types.ts";
import { execute, type Surroundings } from "./execute.ts";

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
  // Runners with different keys or options must not share a connection.
  const folder = sharesConnection(options) ? `${++socketFolders}` : undefined;
  return {
    name,
    async run(command, args, runOptions) {
      const sockets = folder === undefined ? undefined : socketFolder(folder);
      const result = await execute(sshLine(options, command, args, sockets), runOptions);
      if (result.exitCode === 255) throw unreachable(name, command, result);
      return result;
    },
  };
}

let socketFolders = 0;
let socketsOf: string | undefined;

/** Makes the folder of a runner. All folders are removed when this process exits; ssh exits some time after its last command. */
function socketFolder(name: string): string | undefined {
  try {
    if (socketsOf === undefined) {
      const made = mkdtempSync(join(tmpdir(), "ovnha-ssh-"));
      process.once("exit", () => rmSync(made, { recursive: true, force: true }));
      socketsOf = made;
    }
    const folder = join(socketsOf, name);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    // `%C` has 40 characters, and ssh appends 17 while it connects.
    return Buffer.byteLength(folder) + 58 < SOCKET_PATH_BYTES_MAX ? folder : undefined;
  } catch {
    // Without a folder for sockets, each command opens its own connection.
    return undefined;
  }
}

/** The smallest size of `sun_path` on any system (unix(7)). */
const SOCKET_PATH_BYTES_MAX = 104;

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
