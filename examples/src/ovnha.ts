/** Runs the `ovnha` command next to an example. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { wrapLine } from "./wrap.ts";

const THIS_FILE = fileURLToPath(import.meta.url);
/** True in a clone, and false in an installed package. */
export const IS_SOURCE: boolean = THIS_FILE.endsWith(".ts");
/** What the user types to run the command. */
export const OVNHA_COMMAND: string = IS_SOURCE ? "npm run ovnha --" : "npx ovnha";
const FROM_SOURCES = ["--conditions=ovnha-source"];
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

/** Returns the path of the command. This module lies at a different depth in each kind of installation. */
function findProgram(): string {
  const path = join("packages", "cli", IS_SOURCE ? "src/ovnha.ts" : "dist/ovnha.mjs");
  for (let directory = dirname(THIS_FILE); directory !== dirname(directory); directory = dirname(directory))
    if (existsSync(join(directory, path))) return join(directory, path);
  throw new Error(
    `cannot find ${path} above ${THIS_FILE}; install @ovnha/ovsdb, and run the example without bundling it`,
  );
}

function copyWrapped(input: Readable | null, print: (text: string) => void): void {
  if (input !== null) createInterface({ input }).on("line", (line) => print(wrapLine(line)));
}

/**
 * Starts a command. It is ended gracefully when the result is disposed, or when the example ends. The output "wrap" is like
 * "inherit", but fits 80 columns in a pipe or a file.
 */
export function ovnha(
  args: readonly string[],
  output: "pipe" | "inherit" | "wrap",
  environment: NodeJS.ProcessEnv = {},
): Ovnha {
  const modeFor = ({ isTTY }: NodeJS.WriteStream): "pipe" | "inherit" =>
    output === "wrap" && !isTTY ? "pipe" : "inherit";
  const flags = [...(IS_SOURCE ? FROM_SOURCES : []), `--import=${FOLLOW_EXAMPLE}`];
  const child = spawn(process.execPath, [...flags, findProgram(), ...args], {
    cwd: dirname(THIS_FILE),
    stdio: ["ignore", output === "pipe" ? "pipe" : modeFor(process.stdout), modeFor(process.stderr), "ipc"],
    env: { ...process.env, ...environment },
  });
  if (output === "wrap") {
    copyWrapped(child.stdout, console.log);
    copyWrapped(child.stderr, console.error);
  }
  // A second signal would end it before it has cleaned up.
  const end = (): void => void (child.killed || child.kill());
  process.once("exit", end);
  const command: Ovnha = {
    lines: child.stdout === null || output === "wrap" ? [] : createInterface({ input: child.stdout }),
    // "close" comes after the last line was copied.
    exitCode: once(child, output === "wrap" ? "close" : "exit").then(([code]) => code as number | null),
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
