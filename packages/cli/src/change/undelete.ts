/** `ovnha undelete`: brings a deleted row of Northbound back, on the running cluster. */
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { planUndelete, undelete, type UndeletePlan } from "@ovnha/operations";
import type { Command } from "commander";
import { chosenBackups } from "../backup/folder.ts";
import { Inputs } from "../backup/input.ts";
import type { CommandContext } from "../command.ts";
import { dateText } from "../file/text.ts";
import { completeCommands } from "../report/advice.ts";
import { memoryOf } from "../site/memory.ts";
import type { SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import { moment } from "../terminal/arguments.ts";
import { addConfirmOptions, confirm, type ConfirmFlags, REFUSED_HEADLINE } from "../terminal/confirm.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { visibleLine } from "../terminal/output.ts";
import { addRiskOption, type RiskFlags, riskName } from "../terminal/risk.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, print } from "../terminal/text.ts";
import { withBucket } from "./site-bucket.ts";

type Flags = SiteFlags & ConfirmFlags & RiskFlags & { readonly from?: readonly string[]; readonly at?: number };

const RISKS = ["MISSING_TARGET", "ADDRESS_TAKEN", "CONFLICT", "SOURCE_CLUSTER"] as const;
const NAMES_MAX = 8;

const HELP = `
Restores the row, its child rows and the references to them in one transaction,
with their original UUIDs. Changes made since the deletion are kept.
To list deleted rows, run: ovnha file diff BACKUP live
Example: ovnha undelete Logical_Router edge`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addRiskOption(addConfirmOptions(command), RISKS.map(riskName).join(", "), RISKS.map(riskName))
    .argument("<table>", "Northbound table, such as Logical_Router")
    .argument("<row>", "row name, or the first 8 characters of its UUID")
    .option("--site <file>", "the site file, which describes the cluster")
    .option("--from <files...>", "search only these files or s3:// addresses")
    .option("--at <time>", 'restore the row as of this time, such as "10m ago"', moment)
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (table: string, row: string, flags: Flags) =>
      end(await Inputs.use(terminal, (inputs) => run(table, row, flags, inputs))),
    );
}

async function run(table: string, row: string, flags: Flags, inputs: Inputs): Promise<number> {
  const { terminal } = inputs;
  const { signal, progress } = terminal;
  if (flags.from?.includes("-") === true)
    throw new UsageError("--from does not read standard input. Save the archive to a file, and pass its path.");
  const site = await resolveSite(flags, terminal);
  const places = flags.from && (await inputs.fetch(flags.from, { wanted: "all", database: DATABASE_NAMES.nb }));
  const from = places && (await chosenBackups(places, "all", terminal, flags)).paths;
  const accept = RISKS.filter((risk) => flags.accept?.includes(riskName(risk)));
  const known = await memoryOf(site, terminal).recall();
  const search = (searched: Site): Promise<UndeletePlan> =>
    planUndelete(searched, { ...known, table, row, from, atMs: flags.at, accept, signal }).finally(progress.clear);
  const local = await search(site);
  const isMissing = from === undefined && local.blockers.some(({ code }) => code === "NOT_FOUND");
  const extended = isMissing ? await withBucket(site, inputs, { wanted: "all" }) : site;
  const plan = extended === site ? local : await search(extended);
  const show = (to: Terminal): void => print(to, completeCommands(planText(plan), flags));
  if (flags.json !== true) show(terminal);
  const declined =
    plan.blockers.length > 0 ? EXIT.warning : await confirm(terminal, flags, "Restore the deleted data?", show);
  if (declined === undefined) await undelete(site, plan, { signal });
  if (flags.json === true)
    printJson(terminal, { plan, result: declined === undefined ? { outcome: "done" } : undefined });
  else if (declined === undefined) {
    print(terminal, `Done: ${count(plan.rows.length, "row")} restored and verified.\n`);
    if (plan.next !== undefined) print(terminal, `Next step: ${plan.next.remedy}.\n`);
  }
  return declined ?? EXIT.good;
}

function planText({ found, rows, references, blockers, warnings, next }: UndeletePlan): string {
  const [first] = rows;
  const lines: string[] = [];
  if (found !== undefined && first !== undefined) {
    const { place, deleted, stateMs, isContinuous } = found;
    const unknownClient = isContinuous
      ? "an unknown client (the continuous backup does not record clients)"
      : "an unknown client (the transaction has no comment)";
    lines.push(`${first.table} ${first.name ?? first.description ?? ""} (${first.uuid})`.replace("  ", " "));
    if (deleted === undefined) lines.push(`  was deleted after ${dateText(stateMs)} (exact time and client unknown)`);
    else lines.push(`  was deleted at ${dateText(deleted.dateMs)}`, `  by ${deleted.comment ?? unknownClient}`);
    lines.push(
      `  Found a copy from ${dateText(stateMs)} in ${place}.`,
      "Rows to restore:",
      ...grouped(rows, ({ table }) => table),
    );
    if (references.length > 0)
      lines.push(
        "Existing rows whose references will be restored:",
        ...grouped(references, ({ table, column }) => `${table} (${column})`),
      );
  }
  // The error of an unreadable file can have indented lines, such as the command that unpacks it.
  lines.push(...warnings.flatMap((text) => `warning: ${text}`.split(/\n(?= {2})/)));
  if (next !== undefined) lines.push(`warning: ${next.text}`);
  for (const { code, text, remedy } of blockers) lines.push(`REFUSED ${code}: ${text}`, `  remedy: ${remedy}`);
  if (blockers.length > 0) lines.unshift(REFUSED_HEADLINE);
  return lines.map((line) => `${visibleLine(line)}\n`).join("");
}

function rowText({ uuid, name, description }: UndeletePlan["rows"][number]): string {
  return name ?? uuid.slice(0, 8) + (description === undefined ? "" : ` (${description})`);
}

/** Returns a line for each kind of rows, with their first names. */
function grouped<Row extends UndeletePlan["rows"][number]>(
  rows: readonly Row[],
  kindOf: (row: Row) => string,
): string[] {
  return [...new Set(rows.map(kindOf))].map((kind) => {
    const own = new Map(rows.filter((row) => kindOf(row) === kind).map((row) => [row.uuid, rowText(row)]));
    const more = own.size > NAMES_MAX ? `, and ${own.size - NAMES_MAX} more` : "";
    return `  ${kind}: ${[...own.values()].slice(0, NAMES_MAX).join(", ")}${more}`;
  });
}
