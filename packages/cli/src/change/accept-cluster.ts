/** `ovnha accept`: declares that a cluster has the right data. */
import type { Site } from "@ovnha/cluster";
import { type AcceptancePlan, acceptCluster } from "@ovnha/operations";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { completeCommand, renderRemedy } from "../report/advice.ts";
import { memoryOf } from "../site/memory.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import { addConfirmOptions, confirm, type ConfirmFlags, REFUSED_HEADLINE } from "../terminal/confirm.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, print, printNote } from "../terminal/text.ts";

type Flags = SiteFlags & ConfirmFlags;
type AcceptedDatabase = AcceptancePlan["databases"][number];
type ComparedData = AcceptedDatabase["kept"];

const HELP = `
Run this after you have rebuilt, reinstalled, rolled back or emptied a database
on purpose, or to choose one side of a split brain. The servers may be down.
It updates the saved state, the members' records, the backup directory and the
disk guards. It changes no database file; "ovnha recover" does any repair.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addConfirmOptions(addSiteOptions(command))
    .option("--json", "print JSON")
    .argument("[cluster...]", "cluster ID or its first digits, one per database")
    .addHelpText("after", HELP)
    .action(async (clusters: readonly string[], flags: Flags) =>
      end(await acceptShown(await resolveSite(flags, terminal), clusters, flags, terminal)),
    );
}

/** Shows what is given up, asks, and stores the acceptance. Returns the exit code. */
export async function acceptShown(
  site: Site,
  clusters: readonly string[],
  flags: Flags,
  terminal: Terminal,
): Promise<number> {
  const isJson = flags.json === true;
  let declinedCode: number | undefined;
  const result = await acceptCluster(site, {
    clusters,
    databases: flags.db,
    stateFolder: memoryOf(site, terminal).folder,
    signal: terminal.signal,
    onNote: (text) => printNote(terminal, text),
    confirm: async (plan) => {
      if (!isJson) printPlan(terminal, plan);
      declinedCode = await confirm(terminal, flags, "Accept this data?", (to) => printPlan(to, plan));
      return declinedCode === undefined;
    },
  });
  const { outcome, plan, failures } = result;
  if (isJson) printJson(terminal, result);
  else if (outcome === "refused") printRefusal(terminal, plan, flags);
  else if (outcome === "accepted") printAccepted(terminal, plan, failures, flags);
  return declinedCode ?? (outcome === "accepted" && failures.length === 0 ? EXIT.good : EXIT.warning);
}

function printPlan(terminal: Terminal, { databases }: AcceptancePlan): void {
  for (const { database, kept, givenUp, unread } of databases) {
    print(terminal, `${database}\n  Keep ${describeData(kept)}\n`);
    for (const other of givenUp) print(terminal, `  Give up ${describeData(other)}${describeMissing(other)}\n`);
    if (givenUp.length === 0) print(terminal, "  No other data was found.\n");
    if (unread.length > 0) print(terminal, `  Not checked or updated, because unreadable: ${unread.join(", ")}\n`);
  }
  const givenUp = databases.flatMap((each) => each.givenUp);
  if (givenUp.some(({ backup }) => backup !== undefined))
    print(terminal, "Backups that are given up stay until rotation deletes them.\n");
  if (givenUp.some(({ backup }) => backup === undefined))
    print(
      terminal,
      "The next recovery sets the other clusters' files aside, including what clients write to them in the next 10 minutes.\n",
    );
}

/** Names a cluster or a backup, with its size and age. */
export function describeData({ clusterId, members, backup, rows, lastWriteMs }: ComparedData): string {
  const name = clusterId === undefined ? "the standalone database" : `cluster ${clusterId.slice(0, 8)}`;
  const place = backup === undefined ? `${name} on ${members.join(", ")}` : `the backup ${backup}`;
  const time = lastWriteMs === undefined ? undefined : new Date(lastWriteMs).toJSON()?.replace(/T(.{8}).*/, " $1 UTC");
  const facts = [rows === undefined ? "rows unknown" : count(rows, "row"), time ? `as of ${time}` : []].flat();
  return `${place} (${facts.join(" ")})`;
}

function describeMissing({ missingRows }: ComparedData): string {
  if (missingRows === undefined) return "";
  const { count: total, examples } = missingRows;
  if (total === 0) return "\n    The kept data has all of its rows.";
  return `\n    Loses ${count(total, "row")}: ${examples.join(", ")}${total > examples.length ? ", …" : ""}`;
}

/** Prints the blockers of an acceptance or an admission. */
export function printRefusal(terminal: Terminal, { blockers }: Pick<AcceptancePlan, "blockers">, flags: Flags): void {
  print(terminal, `${REFUSED_HEADLINE}\n\n`);
  for (const blocker of blockers) print(terminal, `${blocker.text}\n  → ${renderRemedy(blocker, flags)}\n`);
}

function printAccepted(terminal: Terminal, plan: AcceptancePlan, failures: readonly string[], flags: Flags): void {
  print(terminal, failures.length === 0 ? "\nAccepted.\n" : "\nAccepted, but not everywhere.\n");
  for (const failure of failures) print(terminal, `Problem: ${failure}\n`);
  for (const { database, starts } of plan.databases)
    for (const { at, command } of starts) print(terminal, `To start ${database}, run on ${at}:\n  ${command}\n`);
  const [purpose, next] = plan.databases.some(({ needsRecovery }) => needsRecovery)
    ? ["To bring all members into service with this data", "ovnha recover"]
    : ["To back up this data", "ovnha backup take"];
  print(terminal, `${purpose}:\n  ${completeCommand(next, flags)}\n`);
}
