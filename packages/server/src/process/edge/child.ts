/** Child processes that end with this process. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { closeSync, openSync } from "node:fs";

/** Sets PR_SET_PDEATHSIG (prctl(2)) and becomes the command, so the kernel kills the child even if this process is killed. */
const WITH_PARENT = ["setpriv", "--pdeathsig", "KILL"] as const;

const children = new Set<ChildProcess>();
let hasSetpriv: boolean | undefined;

function killChildren(): void {
  for (const child of children) child.kill("SIGKILL");
}

/**
 * Starts a command that appends its output to a file. Without `setpriv` of util-linux, it outlives a SIGKILL of this process.
 *
 * @internal
 */
export function startChild(command: readonly string[], outputFile: string, env?: NodeJS.ProcessEnv): ChildProcess {
  hasSetpriv ??= spawnSync(WITH_PARENT[0], [...WITH_PARENT.slice(1), "true"]).status === 0;
  const [program = "", ...args] = hasSetpriv ? [...WITH_PARENT, ...command] : command;
  const output = openSync(outputFile, "a");
  // A terminal sends Ctrl-C to the whole process group, but this process may want to stop its children in order.
  const child = spawn(program, args, { stdio: ["ignore", output, output], detached: hasSetpriv, env });
  closeSync(output);
  // Children must be gone before other listeners delete their folders.
  if (children.size === 0) process.prependListener("exit", killChildren);
  children.add(child);
  const forget = (): void => {
    if (children.delete(child) && children.size === 0) process.off("exit", killChildren);
  };
  return child.once("exit", forget).once("error", forget);
}
