/** `ovnha runbook`: every step of a repair, with the real ids and paths, to be followed by hand. */
import { renderRunbook, runbook } from "@ovnha/operations";
import type { Command } from "commander";
import { addRecoveryOptions, type RecoveryFlags, recoveryFacts } from "../change/recover-facts.ts";
import type { CommandContext } from "../command.ts";
import { resolveSite } from "../site/site.ts";
import { exitOfHealth } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";

type Flags = RecoveryFlags & { readonly markdown?: boolean; readonly json?: boolean };

export function define(command: Command, { terminal, end }: CommandContext): void {
  addRecoveryOptions(command)
    .option("--markdown", "print Markdown")
    .option("--json", "print JSON")
    .action(async (flags: Flags) => {
      const site = await resolveSite(flags, terminal);
      const book = runbook(site, await recoveryFacts(site, flags, terminal), { stopped: flags.stopped });
      if (flags.json === true) printJson(terminal, { runbook: book });
      else terminal.out(renderRunbook(book, flags.markdown === true ? "markdown" : "text"));
      end(exitOfHealth(book.health));
    });
}
