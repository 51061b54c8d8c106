/** `ovnha runbook`: every step of a repair, with the real ids and paths, to be followed by hand; or one page to print. */
import {
  planRecovery,
  rehearseInSurvey,
  renderRunbook,
  runbook,
  surveyRecovery,
  withOffsiteBackups,
} from "@ovnha/operations";
import { type Command, Option } from "commander";
import type { AdvisedCommand } from "@ovnha/cluster/core";
import { addRecoveryOptions, knownOf, type RecoveryFlags } from "../change/recover-facts.ts";
import { reachBackups } from "../change/chart-backups.ts";
import { reachFiles } from "../change/workloads.ts";
import type { CommandContext } from "../command.ts";
import { onePage } from "../page/one-page.ts";
import { completeCommands, renderCommand } from "../report/advice.ts";
import { memoryOf } from "../site/memory.ts";
import { resolveSite } from "../site/site.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT, exitOfHealth } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { wrap } from "../terminal/wrap.ts";

type Runbook = ReturnType<typeof runbook>;
type Flags = RecoveryFlags & { readonly markdown?: boolean; readonly onePage?: boolean; readonly json?: boolean };

const HELP = `
To prepare for an outage, create the one-page runbook and print it from a
browser. This needs only the site file, and does not contact the cluster:
  ovnha runbook --one-page > runbook.html`;

/** Any detail line of a step, unless its label marks it as prose. */
const COMMAND_LINE = /^ {7}(?!(?:needs|note|until|undo) {2})/;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addRecoveryOptions(command)
    .option("--markdown", "print Markdown")
    .addOption(
      new Option("--one-page", "print a general one-page outage guide as HTML").conflicts([
        "markdown",
        "json",
        "stopped",
        "db",
      ]),
    )
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      const written = await resolveSite(flags, terminal);
      if (flags.onePage === true) {
        if (written.path === undefined) throw new UsageError("--one-page needs a site file; write one with ovnha init");
        terminal.out(onePage(written, written.path, Date.now()));
        return end(EXIT.good);
      }
      const site = await reachFiles(written, terminal);
      const known = await knownOf(site, flags, terminal);
      const withBackups = await withOffsiteBackups(await reachBackups(site, terminal), {
        stateFolder: memoryOf(site, terminal).folder,
        env: terminal.environment,
        signal: terminal.signal,
        onNote: (text) => terminal.err(`${text}\n`),
      });
      terminal.progress.show("querying the members and reading their files …");
      const survey = await surveyRecovery(withBackups, known).finally(terminal.progress.clear);
      const { stopped } = flags;
      const { signal, variationsMax } = terminal;
      const plan = planRecovery(site, survey, { stopped });
      const { blockers } = await rehearseInSurvey(plan, site, survey, { stopped, signal, variationsMax });
      const commandLine = (command: AdvisedCommand): string => renderCommand(command, flags);
      const book = completeAdvice(runbook(site, survey, { stopped, refusals: blockers, commandLine }), flags);
      if (flags.json === true) printJson(terminal, { runbook: book });
      else if (flags.markdown === true) terminal.out(renderRunbook(book, "markdown"));
      else terminal.out(wrapRunbook(terminal, book));
      end(exitOfHealth(book.health));
    });
}

/** Returns the runbook as text with its prose wrapped. Shell commands stay on one line, so that they can be pasted. */
export function wrapRunbook(terminal: Pick<Terminal, "isTerminal" | "columns">, book: Runbook): string {
  return renderRunbook(book, "text")
    .split("\n")
    .map((line) => (COMMAND_LINE.test(line) ? line : wrap(terminal, line)))
    .join("\n");
}

/** Adds the user's site options to the summary and the notes. Steps contain shell commands, which must stay unchanged. */
function completeAdvice(book: Runbook, flags: Flags): Runbook {
  const complete = (text: string): string => completeCommands(text, flags);
  const sections = book.sections.map((section) => ({ ...section, notes: section.notes.map(complete) }));
  return { ...book, summary: book.summary.map(complete), sections };
}
