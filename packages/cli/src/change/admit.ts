/** `ovnha admit`: lets the disk guard pass one deliberate bootstrap. */
import type { Site } from "@ovnha/cluster";
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { type AdmissionPlan, type AdmitResult, admitBootstrap, withdrawAdmission } from "@ovnha/operations";
import { type Command, Option } from "commander";
import type { CommandContext } from "../command.ts";
import { completeCommand } from "../report/advice.ts";
import { memoryOf } from "../site/memory.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import { addConfirmOptions, confirm, type ConfirmFlags } from "../terminal/confirm.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print, printNote } from "../terminal/text.ts";
import { describeData, printRefusal } from "./accept-cluster.ts";

type Flags = SiteFlags & ConfirmFlags & { readonly withdraw?: boolean };

const HELP = `
Run this to start with empty databases although the disk guard blocks that, or
before you reinstall OVN. It stops no server and deletes no file or backup.
The admission ends with that bootstrap, or after an hour. Until then, the keeper
repairs nothing. The new cluster needs no "ovnha accept".`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addConfirmOptions(addSiteOptions(command, "change"))
    .addOption(new Option("--withdraw", "end an admission that was not used yet").conflicts("dryRun"))
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      const site = await resolveSite(flags, terminal);
      end(await (flags.withdraw === true ? withdraw : admit)(site, flags, terminal));
    });
}

async function admit(site: Site, flags: Flags, terminal: Terminal): Promise<number> {
  const isJson = flags.json === true;
  let declinedCode: number | undefined;
  const result = await admitBootstrap(site, {
    databases: flags.db,
    stateFolder: memoryOf(site, terminal).folder,
    signal: terminal.signal,
    onNote: (text) => printNote(terminal, text),
    confirm: async (plan) => {
      if (!isJson) printPlan(terminal, plan);
      declinedCode = await confirm(terminal, flags, "Give up this data?", (to) => printPlan(to, plan));
      return declinedCode === undefined;
    },
  });
  const { outcome, plan, failures } = result;
  if (isJson) printJson(terminal, result);
  else if (outcome === "refused") printRefusal(terminal, plan, flags);
  else if (outcome === "admitted") printAdmitted(terminal, result, flags);
  return declinedCode ?? (outcome === "admitted" && failures.length === 0 ? EXIT.good : EXIT.warning);
}

async function withdraw(site: Site, flags: Flags, terminal: Terminal): Promise<number> {
  const failures = await withdrawAdmission(site, { databases: flags.db, signal: terminal.signal });
  if (flags.json === true) printJson(terminal, { failures });
  else if (failures.length === 0) print(terminal, "Withdrawn. The disk guard blocks a bootstrap again.\n");
  else printProblems(terminal, "Not withdrawn everywhere. The admission expires an hour after it was given.", failures);
  return failures.length === 0 ? EXIT.good : EXIT.warning;
}

function printPlan(terminal: Terminal, { databases }: AdmissionPlan): void {
  for (const { database, givenUp, unread } of databases) {
    print(terminal, `${database} may start empty, once\n`);
    for (const data of givenUp) print(terminal, `  Give up ${describeData(data)}\n`);
    if (unread.length > 0)
      print(terminal, `  Cannot read ${unread.join(", ")}. Data that survives there would cause a split brain.\n`);
    else if (givenUp.length === 0) print(terminal, "  No data was found.\n");
  }
  const givenUp = databases.flatMap((each) => each.givenUp);
  if (givenUp.some(({ members }) => members.length > 0))
    print(
      terminal,
      "The members still have their data. Delete it on all of them before any server starts again, or you get a split brain.\n",
    );
  if (givenUp.some(({ backup }) => backup !== undefined))
    print(terminal, 'The backups stay until rotation deletes them, and "ovnha restore" can bring them back.\n');
  const isNorthbound = databases.some(({ database }) => database === DATABASE_NAMES.nb);
  const effect = isNorthbound
    ? "With an empty Northbound, OVN deletes the virtual network until it is refilled."
    : "A chassis that accepts an empty Southbound deletes its flows until ovn-northd has refilled it.";
  print(terminal, `Traffic is at risk. ${effect}\n`);
}

function printAdmitted(terminal: Terminal, { plan, expiresMs = 0, failures }: AdmitResult, flags: Flags): void {
  const until = `until ${new Date(expiresMs).toISOString().slice(11, 16)} UTC`;
  if (failures.length === 0) print(terminal, `\nAdmitted ${until}. The keeper repairs nothing before the bootstrap.\n`);
  else printProblems(terminal, `\nAdmitted ${until}, but not everywhere.`, failures);
  const starts = Map.groupBy(
    plan.databases.flatMap((database) => database.starts),
    ({ at }) => at,
  );
  for (const [at, commands] of starts) {
    print(terminal, `To start the servers, run on ${at}:\n`);
    for (const command of new Set(commands.map((start) => start.command))) terminal.out(`  ${command}\n`);
  }
  print(terminal, `To withdraw the admission:\n  ${completeCommand("ovnha admit --withdraw", flags)}\n`);
}

function printProblems(terminal: Terminal, headline: string, failures: readonly string[]): void {
  print(terminal, `${headline}\n`);
  for (const failure of failures) print(terminal, `Problem: ${failure}\n`);
}
