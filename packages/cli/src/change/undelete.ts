/** `ovnha undelete`: brings deleted rows of Northbound back, on the running cluster. */
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { planUndelete, undelete, type UndeletePlan, type UndeleteRequest } from "@ovnha/operations";
import type { Command } from "commander";
import { chosenBackups } from "../backup/folder.ts";
import { Inputs } from "../backup/input.ts";
import type { CommandContext } from "../command.ts";
import { memoryOf } from "../site/memory.ts";
import type { SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import { integer, list, moment } from "../terminal/arguments.ts";
import { addConfirmOptions, confirm, type ConfirmFlags } from "../terminal/confirm.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { withProgress } from "../terminal/progress.ts";
import { addRiskOption, type RiskFlags, riskName } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, print } from "../terminal/text.ts";
import { withBucket } from "./site-bucket.ts";
import { planText } from "./undelete-text.ts";

type Flags = SiteFlags &
  ConfirmFlags &
  RiskFlags & {
    readonly from?: readonly string[];
    readonly at?: number;
    readonly transaction?: number;
    readonly since?: number;
    readonly until?: number;
    readonly tables?: readonly string[];
    readonly client?: string;
    readonly skipConflicts?: boolean;
  };

const RISKS = ["MISSING_TARGET", "ADDRESS_TAKEN", "CONFLICT", "SOURCE_CLUSTER"] as const;

const HELP = `
A row is a name, or 8 characters of a UUID. Children and references return too,
and later changes are kept. To list deleted rows: ovnha file diff BACKUP live
Example: ovnha undelete Logical_Router edge
Example: ovnha undelete --since "10m ago" --tables Port_Group,ACL`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addRiskOption(addConfirmOptions(command), RISKS.map(riskName).join(", "), RISKS.map(riskName))
    .argument("[table]", "Northbound table, such as Logical_Router")
    .argument("[row]", "row name, or the first 8 characters of its UUID")
    .option("--site <file>", "the site file, which describes the cluster")
    .option("--from <files...>", "search only these files or s3:// addresses")
    .option("--at <time>", 'restore the row as of this time, such as "10m ago"', moment)
    .option(
      "--transaction <index>",
      "restore all rows that this log entry deleted",
      integer(1, Number.MAX_SAFE_INTEGER),
    )
    .option("--since <time>", "restore all rows deleted since this time", moment)
    .option("--until <time>", "with --since, the end of the period", moment)
    .option("--tables <tables>", "only rows of these tables, with their children", list(String))
    .option("--client <names>", 'only these clients, "none" or "unknown"')
    .option("--skip-conflicts", "leave out rows that newer rows have replaced")
    .option("--json", "print JSON")
    // The examples explain the arguments, so that the help fits a screen.
    .configureHelp({ ...command.configureHelp(), visibleArguments: () => [] })
    .addHelpText("after", HELP)
    .action(async (table: string | undefined, row: string | undefined, flags: Flags) =>
      end(await Inputs.use(terminal, (inputs) => run(selectionOf(table, row, flags), flags, inputs))),
    );
}

function selectionOf(table: string | undefined, row: string | undefined, flags: Flags): UndeleteRequest {
  const { at: atMs, transaction, since: sinceMs, until: untilMs, tables, client, skipConflicts } = flags;
  if (row === undefined && (table !== undefined || (transaction ?? sinceMs) === undefined))
    throw new UsageError(
      "name a table and a row, or select many rows with --since or --transaction. To limit those to a table, add --tables.",
    );
  const options = { atMs, transaction, sinceMs, untilMs, tables, client, skipConflicts };
  return table === undefined || row === undefined ? options : { ...options, table, row };
}

async function run(selection: UndeleteRequest, flags: Flags, inputs: Inputs): Promise<number> {
  const { terminal } = inputs;
  const { signal, progress } = terminal;
  if (flags.from?.includes("-") === true)
    throw new UsageError("--from does not read standard input. Save the archive to a file, and pass its path.");
  const site = await resolveSite(flags, terminal);
  const places = flags.from && (await inputs.fetch(flags.from, { wanted: "all", database: DATABASE_NAMES.nb }));
  const from = places && (await chosenBackups(places, "all", terminal, flags)).paths;
  const accept = RISKS.filter((risk) => flags.accept?.includes(riskName(risk)));
  const memory = memoryOf(site, terminal);
  const known = { ...(await memory.recall()), stateFolder: memory.folder };
  const search = (searched: Site): Promise<UndeletePlan> =>
    planUndelete(searched, { ...known, ...selection, from, accept, signal }).finally(progress.clear);
  const local = await search(site);
  const isMissing = from === undefined && local.blockers.some(({ code }) => code === "NOT_FOUND");
  const extended = isMissing ? await withBucket(site, inputs, { wanted: "all" }) : site;
  const plan = extended === site ? local : await search(extended);
  const show = (to: Terminal): void => print(to, planText(plan, flags));
  if (flags.json !== true) show(terminal);
  const declined =
    plan.blockers.length > 0 ? EXIT.warning : await confirm(terminal, flags, "Restore the deleted data?", show);
  if (declined === undefined)
    await withProgress(terminal, (onProgress) => undelete(site, plan, { signal, onProgress }));
  if (flags.json === true)
    printJson(terminal, { plan, result: declined === undefined ? { outcome: "done" } : undefined });
  else if (declined === undefined) {
    print(terminal, `Done: ${count(plan.rows.length, "row")} restored and verified.\n`);
    if (plan.next !== undefined) print(terminal, `Next step: ${plan.next.remedy}.\n`);
  }
  return declined ?? EXIT.good;
}
