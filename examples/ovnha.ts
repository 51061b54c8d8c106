/** Runs the program `ovnha` of this repository beside an example. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const PROGRAM = fileURLToPath(new URL("../packages/cli/src/ovnha.ts", import.meta.url));
const FROM_SOURCES = ["--import=tsx", "--conditions=ovnha-source"];

export type Ovnha = AsyncDisposable & {
  /** Its standard output, if that is a pipe. */
  readonly lines: AsyncIterable<string> | Iterable<string>;
  readonly exitCode: Promise<number | null>;
};

/** Starts a command. It is ended gracefully when the result is disposed, or when the example ends. */
export function ovnha(args: readonly string[], output: "pipe" | "inherit", environment: NodeJS.ProcessEnv = {}): Ovnha {
  const child: ChildProcess = spawn(process.execPath, [...FROM_SOURCES, PROGRAM, ...args], {
    cwd: import.meta.dirname,
    stdio: ["ignore", output, "inherit"],
    env: { ...process.env, ...environment },
  });
  const end = (): void => void child.kill();
  process.once("exit", end);
  const exitCode = once(child, "close").then(([code]) => code as number | null);
  return {
    lines: child.stdout === null ? [] : createInterface({ input: child.stdout }),
    exitCode,
    async [Symbol.asyncDispose]() {
      process.off("exit", end);
      end();
      await exitCode;
    },
  };
}
