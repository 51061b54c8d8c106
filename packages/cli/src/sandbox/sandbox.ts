/** `ovnha sandbox`: a cluster on this machine that can be broken without harm. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { Northbound } from "@ovnha/ovn";
import { formatSchema, type Json, type JsonObject, parseEndpoint } from "@ovnha/client/core";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { CommandContext } from "../command.ts";
import { integer, option } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { printJsonLine } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, print } from "../terminal/text.ts";
import { readSchemaFile } from "../types/schema-file.ts";
import { Sandbox } from "./cluster.ts";
import { hintsText, showLines, showLive } from "./screen.ts";

type Flags = {
  readonly members: number;
  readonly schema?: string;
  readonly from?: string;
  readonly listen?: readonly string[];
  readonly foreground?: boolean;
  readonly json?: boolean;
};

/** Each member has a digit as its key. */
const MEMBERS_MAX = 9;
const INSTALLED = ["/usr/share/ovn/ovn-nb.ovsschema", "/usr/local/share/ovn/ovn-nb.ovsschema"];

const HELP = `
The members run in this process; Open vSwitch is not needed. The default schema
is the Northbound schema of the installed OVN, or else a built-in one. All
files are removed on exit. Without --listen, the members use free ports, or
with --from, Unix sockets that only you can open. Example for a script:
  ovnha sandbox --foreground --members 1 --schema my.ovsschema --listen punix:db`;

export function define(command: Command, { terminal }: CommandContext): void {
  command
    .addOption(option("--members <number>", "the number of cluster members", integer(1, MEMBERS_MAX), "3"))
    .addOption(new Option("--schema <file>", "start empty, with this .ovsschema file").conflicts("from"))
    .option("--from <backup>", "start with the rows of a backup or a database file")
    .option("--listen <remotes...>", "ptcp:PORT[:IP] or punix:PATH, one for each member", passive)
    .addOption(new Option("--foreground", 'print only "ready", and keep running').conflicts("json"))
    .option("--json", "print the addresses and the site file path as JSON, and keep running")
    .addHelpText("after", HELP)
    .action((flags: Flags) => run(flags, terminal));
}

function passive(text: string, before: readonly string[] = []): readonly string[] {
  // Other programs read the path from the site file, in other folders.
  if (/^punix:./.test(text)) return [...before, `punix:${resolve(text.slice("punix:".length))}`];
  try {
    if (parseEndpoint(text).kind === "ptcp") return [...before, text];
  } catch {
    // The message below has the remedy.
  }
  throw new InvalidArgumentError("Expected a listen address, such as ptcp:6641, ptcp:6641:0.0.0.0 or punix:db.sock.");
}

async function run(flags: Flags, terminal: Terminal): Promise<void> {
  const { members, from, listen } = flags;
  if (listen !== undefined && members > 1 && listen.length !== members)
    throw new UsageError(
      `--listen needs one address for each of the ${members} members, but got ${listen.length}; change --listen or --members`,
    );
  const file = flags.schema ?? (from === undefined ? INSTALLED.find((path) => existsSync(path)) : undefined);
  const schema: Json = file === undefined ? formatSchema(Northbound.parsed) : await readSchemaFile(file);
  await using sandbox = await Sandbox.start({
    ...(from === undefined ? { schema: schema as JsonObject } : { from }),
    members,
    listen: listen !== undefined && members === 1 ? [listen] : listen,
  });
  const signal = AbortSignal.any([terminal.signal, terminal.outputClosed]);
  if (signal.aborted) return;
  const { database, site, control, cluster } = sandbox;
  if (flags.foreground === true || flags.json === true) {
    if (flags.json !== true && listen === undefined) terminal.err(`remote: ${cluster.remote}\nsite file: ${site}\n`);
    if (flags.json === true) printJsonLine(terminal, { database, remote: cluster.remote, site, control });
    else terminal.out("ready\n");
    await once(signal, "abort");
    return;
  }
  const source = from ?? file;
  const content = source === undefined ? "with its built-in schema" : `loaded from ${source}`;
  print(
    terminal,
    `${database} is running on ${count(members, "member")}, ${content}.\nAll changes are discarded when the sandbox exits.\n\n`,
  );
  terminal.out(hintsText(sandbox, process.argv[1] ?? "ovnha", toolFor(database, terminal)));
  await (terminal.isTerminal ? showLive : showLines)(sandbox, terminal, signal);
}

/** A command of an installed client. */
function toolFor(database: string, { environment }: Terminal): string | undefined {
  const commands = [
    ...(database === DATABASE_NAMES.nb ? ["ovn-nbctl --db=REMOTE ls-add sw0 -- show"] : []),
    `ovsdb-client dump REMOTE ${database}`,
  ];
  const folders = (environment["PATH"] ?? "").split(delimiter);
  return commands.find((line) => folders.some((folder) => existsSync(join(folder, line.split(" ")[0] ?? ""))));
}
