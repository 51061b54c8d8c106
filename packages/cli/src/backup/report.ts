/** How the result of a check is printed. */
import type { LiveComparison, VerifyReport } from "@ovnha/backup";
import { quoted } from "../site/site.ts";
import { EXIT } from "../terminal/exit.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, duration, print, size, table } from "../terminal/text.ts";

/** Returns the result in a few words. */
export function verdictOf(report: VerifyReport): string {
  const { ok, problems } = report;
  if (ok) return "intact";
  if (problems.some(({ code }) => code === "UNOPENED")) return "CANNOT OPEN";
  if (problems.some(({ code }) => code === "NOT_DATABASE")) return "NOT A DATABASE";
  if (isDamaged(report)) return "DAMAGED";
  return report.manifest?.doubt === undefined ? "ROWS LOST" : "MAY BE EMPTY";
}

/** Returns whether a backup was read and found to be corrupt. Having fewer rows than the previous backup is not damage. */
export function isDamaged({ problems }: VerifyReport): boolean {
  return problems.some(
    ({ severity, code }) => severity === "error" && !["LOSS", "UNOPENED", "NOT_DATABASE"].includes(code),
  );
}

/** A backup that could not be opened is neither good nor bad. */
export function exitOfReports(reports: readonly VerifyReport[]): number {
  const isBad = ({ problems }: VerifyReport): boolean =>
    problems.some(({ severity, code }) => severity === "error" && code !== "UNOPENED") ||
    !problems.some(({ code }) => code === "UNOPENED");
  const failed = reports.filter(({ ok }) => !ok);
  if (failed.length === 0) return EXIT.good;
  return failed.some(isBad) ? EXIT.warning : EXIT.unknown;
}

export function printReport(terminal: Terminal, report: VerifyReport): void {
  const { green, red, yellow, bold } = colours(terminal);
  const say = (text: string): void => print(terminal, `${text}\n`);
  const rows = Object.values(report.rows).reduce((sum, number) => sum + number, 0);
  const word = (report.ok ? green : red)(bold(verdictOf(report)));
  say(`${word}  ${report.path}`);
  const unread = report.problems.find(({ code }) => code === "UNOPENED" || code === "NOT_DATABASE");
  if (unread !== undefined) {
    const [reason, ...command] = unread.message.split("\n");
    say(`  ${reason}`);
    // A command that is broken into lines cannot be pasted.
    if (command.length > 0) terminal.out(`  ${command.join("\n")}\n`);
    return;
  }
  say(
    `  ${report.database ?? "unknown database"} ${report.schemaVersion ?? ""}, ${count(rows, "row")}, ${size(report.bytes)}, checked in ${duration(report.durationMs)}`,
  );
  for (const { severity, message } of report.problems)
    say(`  ${severity === "error" ? red("problem") : yellow("warning")}  ${message}`);
  if (report.problemsLeftOut > 0) say(`  and ${report.problemsLeftOut} more`);
  if (report.liveSkipped !== undefined) say(`  not compared with the live database: ${report.liveSkipped}`);
  if (report.live !== undefined) printComparison(terminal, report.live);
  printLossRemedy(terminal, report);
}

/** If a backup only lost rows, the operator decides whether that was intended. */
export function printLossRemedy(terminal: Pick<Terminal, "out">, { ok, path, problems }: VerifyReport): void {
  if (ok || !problems.some(({ code }) => code === "LOSS")) return;
  terminal.out(
    `If the rows were deleted on purpose, mark the backup as verified:\n  ovnha backup verify ${quoted(path)} --accept rows-lost\n`,
  );
}

function printComparison(terminal: Terminal, live: LiveComparison): void {
  const change = live.schemaChanged ? "; the schema has changed" : "";
  print(
    terminal,
    `  The live database at ${live.remote} has ${count(live.rows, "row")} (${live.equal} unchanged since the backup)${change}\n`,
  );
  const rows = Object.entries(live.tables).map(([name, { added, removed, changed }]) => [
    name,
    `+${added}`,
    `-${removed}`,
    `~${changed}`,
  ]);
  const head = ["table", "added", "removed", "changed"];
  if (rows.length > 0) terminal.out(table(terminal, head, rows, { indent: "    " }));
}
