/** `ovnha file show`: the tables of a database file, or its rows. */
import { checkMoment } from "@ovnha/backup/internal";
import { countRows, type ListedRow, listRows } from "@ovnha/dbfile";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { moment } from "../terminal/arguments.ts";
import { printEach } from "../terminal/each.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson, printJsonRows } from "../terminal/json.ts";
import { visibleLine } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print, table as tableText } from "../terminal/text.ts";
import { chooseRow, missingText, type OpenFile, withFile } from "./find.ts";
import { dateText, listText, plainColumns } from "./text.ts";

type Flags = { readonly at?: number; readonly json?: boolean };

const HELP = `
If you name a deleted row, its last values are shown.
Example: ovnha file show ovnnb_db.db Logical_Router edge --at "10m ago"`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("<file>", "a database file or a backup")
    .argument("[table]", "a table name, such as Logical_Router (default: count the rows in each table)")
    .argument("[row]", "a row name or UUID prefix (default: all rows)")
    .option("--at <time>", 'show the data at this time, such as "2026-12-27 09:00 UTC"', moment)
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action((path: string, table: string | undefined, row: string | undefined, flags: Flags) =>
      withFile(path, table, terminal, async (open) => {
        if (flags.at !== undefined) await warnAboutMoment(open, flags.at, terminal);
        return table === undefined ? showTables(open, flags, terminal) : showRows(open, table, row, flags, terminal);
      }).then(end),
    );
}

/** Throws if the file does not cover the moment. */
async function warnAboutMoment({ file, stream }: OpenFile, atMs: number, { err, signal }: Terminal): Promise<void> {
  if (atMs > Date.now()) err(`warning: ${dateText(atMs)} is in the future. Check the time zone\n`);
  for (const warning of await checkMoment(file, stream, atMs, signal)) err(`warning: ${warning}\n`);
}

async function showTables({ file, beginsMs }: OpenFile, { at, json }: Flags, terminal: Terminal): Promise<number> {
  const { rows: tables, index, dateMs } = await countRows(file, { dateMs: at, signal: terminal.signal });
  if (json === true) printJson(terminal, { path: file.path, tables, index, dateMs, beginsMs });
  else {
    const lines = Object.entries(tables).map(([name, rows]) => [name, String(rows)]);
    terminal.out(lines.length === 0 ? "All tables are empty.\n" : tableText(terminal, ["table", "rows"], lines.sort()));
    if (dateMs !== undefined) print(terminal, `As of ${dateText(dateMs)}. The log begins at ${dateText(beginsMs)}.\n`);
  }
  return EXIT.good;
}

async function showRows(
  open: OpenFile,
  table: string,
  row: string | undefined,
  { at, json }: Flags,
  terminal: Terminal,
): Promise<number> {
  const { file, beginsMs } = open;
  const options = { dateMs: at, signal: terminal.signal };
  const found = row === undefined ? undefined : await chooseRow(terminal, file, { table, row }, options);
  const deleted = found?.deleted;
  const about = { path: file.path, table, deleted, beginsMs };
  if (row !== undefined && found === undefined) {
    if (json === true) printJson(terminal, { rows: [], ...about });
    else print(terminal, missingText(open, table, row));
    return EXIT.warning;
  }
  const when = deleted === undefined ? options : { index: deleted.index - 1, signal: terminal.signal };
  const rows = listRows(file, { table, uuid: found?.uuid }, when);
  if (deleted !== undefined && json !== true) {
    const by = deleted.comment === undefined ? "" : `, by:\n  ${visibleLine(deleted.comment)}`;
    terminal.out(`Deleted at ${dateText(deleted.dateMs)} in entry ${deleted.index}${by}\n\n`);
  }
  const plain = ({ uuid, name, columns }: ListedRow): object => ({ uuid, name, columns: plainColumns(columns) });
  if (json === true) await printJsonRows(terminal, rows, plain, about);
  else if ((await printEach(terminal, rows, (listed, at) => (at === 0 ? "" : "\n") + listedText(listed))) === 0)
    terminal.err(`note: ${table} has no rows. To see a deleted row, pass its name or add --at TIME\n`);
  return EXIT.good;
}

function listedText({ uuid, columns, names }: ListedRow): string {
  let text = `${"_uuid".padEnd(20)}: ${uuid}\n`;
  for (const name of Object.keys(columns).sort()) text += `${name.padEnd(20)}: ${listText(columns[name], names)}\n`;
  return text;
}
