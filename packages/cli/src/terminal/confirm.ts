/** The one question before a command changes something. */
import type { Command } from "commander";
import { EXIT } from "./exit.ts";
import type { Terminal } from "./terminal.ts";

export type ConfirmFlags = { readonly yes?: boolean; readonly dryRun?: boolean; readonly json?: boolean };

/** The first line of a plan that cannot run. */
export const REFUSED_HEADLINE = "Refused for the reasons below. Nothing was changed.";

export function addConfirmOptions(command: Command): Command {
  return command
    .option("--yes", "skip confirmation (required without a terminal)")
    .option("--dry-run", "print the plan, and change nothing");
}

/**
 * Asks whether the plan that was printed is carried out. `show` prints it where the question is seen, if the output goes
 * elsewhere. Returns undefined for yes, else the exit code of the command.
 * Without a terminal and without `--yes`, the answer is no.
 */
export async function confirm(
  terminal: Terminal,
  { yes, dryRun, json }: ConfirmFlags,
  question: string,
  show: (to: Terminal) => void,
): Promise<number | undefined> {
  if (dryRun === true) {
    if (json !== true) terminal.out("\nTo run this plan, repeat the command without --dry-run.\n");
    return EXIT.good;
  }
  if (yes === true) return undefined;
  if (terminal.ask === undefined) {
    terminal.err(
      "ovnha: cannot ask for confirmation without a terminal, so nothing was changed. Add --yes to proceed.\n",
    );
    return EXIT.warning;
  }
  if (json === true || !terminal.isTerminal) show({ ...terminal, out: terminal.err });
  if (await terminal.ask(question, terminal.signal)) return undefined;
  terminal.err("Nothing was changed.\n");
  return terminal.signal.aborted ? EXIT.interrupted : EXIT.warning;
}
