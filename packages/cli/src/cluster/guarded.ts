/** Runs a command that takes a member down, while no other operation can begin. */
import { spawn } from "node:child_process";
import { constants } from "node:os";
import type { Passage } from "@ovnha/operations";
import type { SiteFlags } from "../site/options.ts";
import { explainError, UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { duration } from "../terminal/text.ts";
import { printHold } from "./hold.ts";

/**
 * The hold is on the hosts before the command starts, so it lasts even if the command reboots this machine. Returns the exit
 * code of the command, or 125 if it never started.
 */
export async function runGuarded(
  command: readonly string[],
  pass: () => Promise<Passage>,
  flags: SiteFlags & { readonly hold?: boolean; readonly limit: number },
  terminal: Terminal,
): Promise<number> {
  const explain = (error: unknown): undefined => {
    const explained = explainError(error);
    if (explained === undefined) throw error;
    terminal.err(`ovnha: ${command[0]} was not started: ${explained.message}\n`);
  };
  const passage = await pass().catch(explain);
  if (passage?.hold === undefined) return EXIT.notStarted;
  await using hold = passage.hold;
  // A command that hangs must not keep a recovery out for ever. It is not killed, because it may be an upgrade.
  let expired: Promise<void> | undefined;
  const limit = setTimeout(() => {
    terminal.err(
      `ovnha: ${command[0]} is still running, but --limit (${duration(flags.limit)}) has expired. Other ovnha operations are no longer blocked. ovnha keeps waiting for the command to finish.\n`,
    );
    expired = Promise.resolve(hold.release().finally(() => hold[Symbol.asyncDispose]())).catch(() => {});
  }, flags.limit);
  const running = terminal.signal.aborted ? Promise.resolve(undefined) : runCommand(command, terminal);
  const code = await running.finally(() => clearTimeout(limit)).catch(explain);
  if (expired !== undefined) return expired.then(() => code ?? EXIT.notStarted);
  if (code === undefined) {
    await hold.release();
    return EXIT.notStarted;
  }
  // The signal may come from the shutdown of this machine.
  const leftMs = flags.hold === true || terminal.signal.aborted ? flags.limit : await hold.finish();
  if (leftMs > 0) printHold(terminal, passage.member, leftMs, flags);
  return code;
}

/** Runs the command in this terminal, and returns its exit code as a shell would. */
async function runCommand([program = "", ...args]: readonly string[], terminal: Terminal): Promise<number> {
  const child = spawn(program, args, { stdio: "inherit" });
  const stop = (): void => void child.kill("SIGTERM");
  terminal.signal.addEventListener("abort", stop, { once: true });
  try {
    return await new Promise<number>((resolve, reject) => {
      child.once("error", (error: NodeJS.ErrnoException) =>
        reject(
          error.code === "ENOENT" ? new UsageError("command not found. Check the name, or use the full path.") : error,
        ),
      );
      child.once("exit", (code, signal) => resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])));
    });
  } finally {
    terminal.signal.removeEventListener("abort", stop);
  }
}
