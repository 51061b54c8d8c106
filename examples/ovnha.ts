/** Runs the program `ovnha` of this repository beside an example. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const PROGRAM = fileURLToPath(new URL("../packages/cli/src/ovnha.ts", import.meta.url));
const FROM_SOURCES = ["--import=tsx", "--conditions=ovnha-source"];
/** Runs in the command, and ends it if the example was killed. */
const FOLLOW_EXAMPLE = `data:text/javascript,${encodeURIComponent(`
  const end = () => process.kill(process.pid);
  if (process.connected === false) end();
  process.once("disconnect", end).channel?.unref();`)}`;

export type Ovnha = AsyncDisposable & {
  /** Its standard output, if that is a pipe. */
  readonly lines: AsyncIterable<string> | Iterable<string>;
  readonly exitCode: Promise<number | null>;
};

const running = new Set<Ovnha>();

/** Starts a command. It is ended gracefully when the result is disposed, or when the example ends. */
export function ovnha(args: readonly string[], output: "pipe" | "inherit", environment: NodeJS.ProcessEnv = {}): Ovnha {
  const child = spawn(process.execPath, [...FROM_SOURCES, `--import=${FOLLOW_EXAMPLE}`, PROGRAM, ...args], {
    cwd: import.meta.dirname,
    stdio: ["ignore", output, "inherit", "ipc"],
    env: { ...process.env, ...environment },
  });
  // A second signal would end it before it has cleaned up.
  const end = (): void => void (child.killed || child.kill());
  process.once("exit", end);
  const command: Ovnha = {
    lines: child.stdout === null ? [] : createInterface({ input: child.stdout }),
    exitCode: once(child, "exit").then(([code]) => code as number | null),
    async [Symbol.asyncDispose]() {
      end();
      await command.exitCode;
      process.off("exit", end);
      running.delete(command);
    },
  };
  running.add(command);
  return command;
}

/** Ends all commands, and waits until they have printed their last lines. */
export async function endCommands(): Promise<void> {
  await Promise.all([...running].map((command) => command[Symbol.asyncDispose]()));
}
