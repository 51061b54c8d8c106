/** `ovnha backup verify`: checks backups from end to end, and records the result beside each. */
import { verifyBackups, type VerifyReport } from "@ovnha/backup";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { completeCommand } from "../report/advice.ts";
import { resolveSite } from "../site/site.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { addRiskOption, type RiskFlags } from "../terminal/risk.ts";
import { count, print } from "../terminal/text.ts";
import { chosenBackups } from "./folder.ts";
import { Inputs } from "./input.ts";
import { exitOfReports, isDamaged, printReport } from "./report.ts";

type Flags = RiskFlags & { readonly live?: boolean; readonly site?: string; readonly json?: boolean };

const HELP = `
Checks the hash, size, compression, records, schema, values, references, indexes
and row counts. If over half of a table's rows have disappeared since the
previous backup, the new backup is not marked as verified, so that rotation
does not delete good backups in its favor.`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addRiskOption(command, "rows-lost: the rows were deleted on purpose", ["rows-lost"])
    .argument(
      "[backups...]",
      'files, directories, archives, s3:// addresses or - (default: "backups" in the site file)',
    )
    .option("--live", "also compare with the running databases")
    .option("--site <file>", "the site file, for the backup directory and --live")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (paths: readonly string[], flags: Flags) =>
      end(await Inputs.use(terminal, (inputs) => run(paths, flags, inputs))),
    );
}

async function run(paths: readonly string[], flags: Flags, inputs: Inputs): Promise<number> {
  const { terminal, problems } = inputs;
  const { signal } = terminal;
  const live = flags.live === true ? await resolveSite(flags, terminal) : undefined;
  const acceptLoss = flags.accept?.includes("rows-lost") === true;
  const reports: VerifyReport[] = [];
  const places = await inputs.fetch(paths, { wanted: "all" });
  const chosen = (await chosenBackups(places, "all", terminal, flags)).paths;
  terminal.progress.show(`verifying ${chosen[0]} …`);
  for await (const report of verifyBackups(chosen, { record: true, acceptLoss, live, signal }))
    if (reports.push(report) < chosen.length) terminal.progress.show(`verifying ${chosen[reports.length]} …`);
  terminal.progress.clear();
  const ok = problems.length === 0 && reports.every((report) => report.ok);
  const isCompared = live === undefined || reports.some((report) => report.live !== undefined);
  const failure = problems.length > 0 ? EXIT.warning : exitOfReports(reports);
  const code = ok ? (isCompared ? EXIT.good : EXIT.unknown) : failure;
  if (flags.json === true) {
    printJson(terminal, { ok, backups: reports, ...(problems.length > 0 && { problems }) });
    return code;
  }
  const incomplete = `Verification did not pass: the bucket has ${count(problems.length, "incomplete backup")}.`;
  print(terminal, `${problems.length > 0 ? incomplete : conclusionOf(reports, isCompared)}\n`);
  for (const report of reports) printReport(terminal, report);
  if (!isCompared)
    terminal.err(
      "ovnha: --live compared nothing, because the running servers have none of the databases in these backups\n",
    );
  if (reports.some(isDamaged)) {
    const take = completeCommand("ovnha backup take", flags);
    print(terminal, `\nIf the cluster is healthy, take a new backup:\n  ${take}\n`);
  }
  return code;
}

function conclusionOf(reports: readonly VerifyReport[], isCompared: boolean): string {
  const failed = reports.filter(({ ok }) => !ok).length;
  const all = count(reports.length, "backup");
  if (failed > 0) return `Verification did not pass for ${failed} of ${all}.`;
  return `Verification passed for ${all}${isCompared ? "" : ", but the live comparison was not possible"}.`;
}
