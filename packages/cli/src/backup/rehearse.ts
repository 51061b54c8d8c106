/** `ovnha backup rehearse`: restores backups on a scratch server, and says whether and how fast that works. */
import { rehearse, type Rehearsal, type RehearsalStep } from "@ovnha/backup";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, duration, print, table } from "../terminal/text.ts";
import { chosenBackups } from "./folder.ts";
import { Inputs } from "./input.ts";
import { exitOfReports, printReport } from "./report.ts";

type Flags = { readonly site?: string; readonly json?: boolean };

const HELP = `
Verifies each backup, restores it to a temporary ovsdb-server, and compares
every row. Your running servers are not affected. If ovsdb-server is not
installed, the backup is only verified. The test refuses to run without enough
free memory. To try anyway, set OVNHA_ACCEPT_LOW_MEMORY=1.`;

const STEPS: { readonly [name in RehearsalStep["name"]]: string } = {
  copy: "copy the database into place",
  convert: "create a one-member cluster",
  serve: "start a temporary ovsdb-server",
  compare: "read and compare every row",
};

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument(
      "[backups...]",
      "backup files, or a directory, archive, s3:// address or - (tests the newest complete set)",
    )
    .option("--site <file>", "the site file, for the default backup directory")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (paths: readonly string[], flags: Flags) =>
      end(await Inputs.use(terminal, (inputs) => run(paths, flags, inputs))),
    );
}

async function run(paths: readonly string[], { json, site }: Flags, inputs: Inputs): Promise<number> {
  const { terminal } = inputs;
  const rehearsals: Rehearsal[] = [];
  const places = await inputs.fetch(paths);
  const choice = await chosenBackups(places, "newest", terminal, site === undefined ? {} : { site });
  const passedOver = [...choice.passedOver, ...inputs.problems.map(({ message }) => message)];
  for (const path of choice.paths) {
    terminal.progress.show(`${path}: verify the backup`);
    const rehearsal = await rehearse(path, {
      record: true,
      acceptLowMemory: terminal.environment["OVNHA_ACCEPT_LOW_MEMORY"] === "1",
      signal: terminal.signal,
      onStep: (step) => terminal.progress.show(`${path}: ${STEPS[step]}`),
    });
    terminal.progress.clear();
    rehearsals.push(rehearsal);
    if (json !== true) printRehearsal(terminal, rehearsal);
  }
  const ok = passedOver.length === 0 && rehearsals.every((rehearsal) => rehearsal.ok);
  const isRestored = rehearsals.every(({ server }) => server !== undefined);
  const failure = passedOver.length > 0 ? EXIT.warning : exitOfReports(rehearsals.map(({ report }) => report));
  if (json === true) printJson(terminal, { ok, rehearsals, passedOver });
  return ok ? (isRestored ? EXIT.good : EXIT.unknown) : failure;
}

/** Each backup gets its own conclusion, which is printed as soon as its test ends. */
function conclusionOf({ ok, server }: Rehearsal): string {
  if (!ok) return "Restore test FAILED:";
  return server === undefined
    ? "Restore test skipped: ovsdb-server is not installed here, so the backup was only verified, not restored."
    : "Restore test passed:";
}

function printRehearsal(terminal: Terminal, rehearsal: Rehearsal): void {
  const { report, server, steps, restoreMs, difference } = rehearsal;
  print(terminal, `${conclusionOf(rehearsal)}\n`);
  printReport(terminal, report);
  if (!report.ok && steps.length === 0) return;
  if (server === undefined) return;
  const rows = steps.map(({ name, durationMs }) => [STEPS[name], duration(durationMs)]);
  if (rows.length > 0) terminal.out(table(terminal, ["step", "took"], rows, { indent: "  " }));
  if (restoreMs !== undefined && difference !== undefined)
    print(
      terminal,
      `  Restored ${count(difference.rows, "row")} to a temporary ovsdb-server ${server} in ${duration(restoreMs)}.\n`,
    );
}
