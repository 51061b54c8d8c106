/** Runs one command line. */
import { Command, CommanderError } from "commander";
import type { CommandContext, CommandEntry } from "./command.ts";
import { COMMANDS } from "./commands.ts";
import { addKubernetesOptions, withoutKubernetesValues } from "./site/kubernetes.ts";
import type { SiteFlags } from "./site/options.ts";
import { explainError, UsageError } from "./terminal/errors.ts";
import { EXIT, EXIT_CODES_HELP } from "./terminal/exit.ts";
import { printJson } from "./terminal/json.ts";
import type { Terminal } from "./terminal/terminal.ts";
import { wrap, wrapHelp } from "./terminal/wrap.ts";
import { VERSION } from "./version.ts";

const HELP = `
Examples:
  ovnha init --ssh root@10.0.0.1   discover the cluster, write the site file
  ovnha restart --dry-run          preview a rolling restart
  ovnha recover --dry-run          show what is broken and the repair plan

The site file lists the cluster's members. It is read from --site FILE,
$OVNHA_SITE, ~/.config/ovnha/site.yaml or /etc/ovnha/site.yaml. Without a site
file, ovnha uses your kubeconfig to find Kube-OVN.
${EXIT_CODES_HELP}`;

/** The width of help that is not shown on a terminal. */
const HELP_COLUMNS = 80;

/**
 * Returns the program with the command that `words` begin with. The other commands have a name and a summary only, so that
 * their libraries are not loaded. Without `words`, all commands are complete.
 */
export async function createProgram(
  { terminal, end = () => {}, rest }: Partial<CommandContext> & Pick<CommandContext, "terminal">,
  words?: readonly string[],
): Promise<Command> {
  const context = { terminal, end, rest, definition: () => createProgram({ terminal }) };
  const columns = terminal.isTerminal ? terminal.columns : HELP_COLUMNS;
  const program = new Command("ovnha")
    .description("Monitor, maintain, back up and recover OVN's clustered databases.")
    .version(VERSION)
    .addHelpText("after", HELP)
    .exitOverride()
    .showHelpAfterError("(Put options after the command name. Add --help to list them.)")
    .configureHelp({ helpWidth: columns })
    .configureOutput({
      writeOut: (text) => terminal.out(wrapHelp(terminal, text)),
      writeErr: terminal.err,
      getOutHelpWidth: () => columns,
      getErrHelpWidth: () => columns,
    });
  addKubernetesOptions(program);
  program.commandsGroup("Get help:").helpCommand("help [command]", "show the options of a command");
  await addCommands(program, COMMANDS, context, words);
  return program;
}

async function addCommands(
  parent: Command,
  entries: readonly CommandEntry[],
  context: CommandContext,
  words: readonly string[] | undefined,
): Promise<void> {
  for (const entry of entries) {
    const command = parent.command(entry.name).description(entry.summary);
    if (entry.task !== undefined) command.helpGroup(`${entry.task}:`);
    if (words !== undefined && words[0] !== entry.name) continue;
    if (entry.work !== undefined) command.hook("preAction", () => context.terminal.progress.setWork?.(entry.work));
    if ("commands" in entry) await addCommands(command, entry.commands, context, words?.slice(1));
    else (await entry.load()).define(command, context);
  }
}

/** Runs a command and returns its exit code. Every expected error is reported in one line. */
export async function runOvnha(args: readonly string[], terminal: Terminal): Promise<number> {
  let code: number | undefined;
  const end = (status: number): void => {
    code = status;
  };
  const dashes = args.indexOf("--");
  const own = dashes === -1 ? args : args.slice(0, dashes);
  const rest = dashes === -1 ? undefined : args.slice(dashes + 1);
  const words = withoutKubernetesValues(own).filter((arg) => !arg.startsWith("-"));
  const path = words[0] === "help" ? words.slice(1) : words;
  // As env and timeout do: what never started has a code of its own.
  const isGuarded = path[0] === "gate" && rest !== undefined;
  let flags: SiteFlags = {};
  let program: Command | undefined;
  try {
    program = await createProgram({ terminal, end, rest }, path);
    program.hook("preAction", (_program, command) => {
      flags = command.opts<SiteFlags>();
      if (path[0] === "file") refuseBucket(command.args);
    });
    await program.parseAsync(args, { from: "user" });
    return code ?? (terminal.signal.aborted ? EXIT.interrupted : EXIT.good);
  } catch (error) {
    if (error instanceof CommanderError) {
      if (error.exitCode === 0) return EXIT.good;
      if (error.code === "commander.unknownCommand") suggest(path, terminal);
      if (error.code === "commander.excessArguments" && program !== undefined) suggestOption(program, terminal);
      return isGuarded ? EXIT.notStarted : EXIT.usage;
    }
    const status = await report(error, own.includes("--json"), flags, terminal);
    return isGuarded ? EXIT.notStarted : status;
  } finally {
    terminal.progress.clear();
    terminal.progress.setWork?.(undefined);
  }
}

function refuseBucket(args: readonly string[]): void {
  if (args.some((arg) => arg.startsWith("s3://")))
    throw new UsageError(
      "this command reads only local files. Download the backup first: https://github.com/ovnha/ovnha/blob/main/docs/operate/backup.md#download-a-backup",
    );
}

async function report(error: unknown, isJson: boolean, flags: SiteFlags, terminal: Terminal): Promise<number> {
  const { aborted } = terminal.signal;
  const explained = explainError(error);
  if (explained === undefined) {
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
    terminal.err(`ovnha: this is a bug in ovnha; please report it with these lines:\n${what}\n`);
    return EXIT.unknown;
  }
  const { code, exit } = explained;
  // After a usage error, the site options themselves may be what is wrong.
  const hasAdvice = exit !== EXIT.usage && explained.message.includes("ovnha ");
  const message = hasAdvice
    ? (await import("./report/advice.ts")).completeCommands(explained.message, flags)
    : explained.message;
  if (isJson) printJson(terminal, { error: { code, message } });
  terminal.err(
    wrap(terminal, `ovnha: ${aborted && exit !== EXIT.interrupted ? `interrupted: ${message}` : message}\n`),
  );
  return aborted ? EXIT.interrupted : exit;
}

/** Names the group of a command that was given without it or in another one, such as `inspect` or `backup restore`. */
function suggest([first = "", second = ""]: readonly string[], terminal: Terminal): void {
  const word = COMMANDS.some(({ name }) => name === first) ? second : first;
  const groups = COMMANDS.flatMap((entry) => ("commands" in entry ? [entry] : []));
  const found = groups.filter(({ commands }) => commands.some(({ name }) => name === word));
  const meant = found.map(({ name }) => `ovnha ${name} ${word}`);
  if (COMMANDS.some(({ name }) => name === word)) meant.unshift(`ovnha ${word}`);
  if (meant.length > 0) terminal.err(`(Did you mean ${meant.join(" or ")}?)\n`);
}

/** Names an option that was typed without its dashes, as in `protect check`. */
function suggestOption({ args, commands, options }: Command, terminal: Terminal): void {
  const subcommand = commands.find((command) => command.name() === args[0]);
  const meant = options.find(({ long }) => args.some((arg) => long === `--${arg}`));
  if (subcommand !== undefined) suggestOption(subcommand, terminal);
  else if (meant !== undefined) terminal.err(`(Did you mean ${meant.long}?)\n`);
}
