/** `ovnha file diff`: the rows that differ between files, backups or the running cluster. */
import { takeBackup } from "@ovnha/backup";
import { scratchFolder } from "@ovnha/backup/internal";
import { type ChangedRow, changedRows } from "@ovnha/dbfile";
import type { Command } from "commander";
import { findSources } from "../backup/sources.ts";
import type { CommandContext } from "../command.ts";
import { printEach } from "../terminal/each.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJsonRows } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count } from "../terminal/text.ts";
import { LIVE, type OpenFile, withFile } from "./find.ts";
import { elementTexts, plainColumns, rowText } from "./text.ts";

type Flags = { readonly site?: string; readonly json?: boolean };

const SIGNS = { removed: "-", added: "+", changed: "~" } as const;
/** The rows are streamed, so their number is known only at the end. */
const HEADING = "The databases differ (- removed, + added, ~ changed):\n";

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("<before>", `a database file, a backup, or "${LIVE}" for the cluster`)
    .argument("<after>", `the file, backup or "${LIVE}" to compare with`)
    .option("--site <file>", `the site file, for "${LIVE}"`)
    .option("--json", "print JSON")
    .addHelpText("after", "\nExits with 0 if all rows are equal, and with 1 if any row differs.")
    .action(async (before: string, after: string, flags: Flags) => {
      if (before === LIVE && after === LIVE)
        throw new UsageError(`both arguments are "${LIVE}". At least one must be a database file or a backup`);
      // The file comes first, because it says which database of the cluster is meant.
      const [file, other] = before === LIVE ? [after, before] : [before, after];
      const rows = await withFile(file, undefined, terminal, (first) => {
        const compare = (path: string): Promise<number> =>
          withFile(path, undefined, terminal, (second) =>
            printChanges(before === LIVE ? [second, first] : [first, second], flags, terminal),
          );
        return other === LIVE ? withBackup(first.schema.name, flags, terminal, compare) : compare(other);
      });
      if (flags.json !== true)
        terminal.out(rows === 0 ? "No differences.\n" : `Found differences in ${count(rows, "row")}.\n`);
      end(rows === 0 ? EXIT.good : EXIT.warning);
    });
}

/** Calls `use` with a temporary backup of one database of the site. */
async function withBackup<T>(
  name: string,
  flags: Flags,
  terminal: Terminal,
  use: (path: string) => Promise<T>,
): Promise<T> {
  using folder = scratchFolder();
  const sources = await findSources({ ...flags, db: [name], into: folder.path }, terminal);
  const [backup] = (await takeBackup({ ...sources, signal: terminal.signal })).backups;
  if (backup === undefined) throw new UsageError(`the site has no database ${name}`);
  return await use(backup.path);
}

/** Returns the number of rows that differ. */
function printChanges([old, now]: [OpenFile, OpenFile], { json }: Flags, terminal: Terminal): Promise<number> {
  const [a, b] = [old.schema, now.schema];
  if (a.name !== b.name)
    throw new UsageError(`cannot compare ${a.name} with ${b.name}. Pass two files of the same database`);
  if (a.version !== b.version)
    terminal.err(
      `note: the schema versions differ (${a.version} and ${b.version}), so only the columns they share are compared\n`,
    );
  const rows = changedRows(old.file, now.file, { signal: terminal.signal });
  return json === true
    ? printJsonRows(terminal, rows, toJson, { database: a.name })
    : printEach(terminal, rows, (row, at) => `${at === 0 ? HEADING : ""}${toText(row)}`);
}

function toJson({ names, ...row }: ChangedRow): object {
  return { ...row, removed: plainColumns(row.removed), added: plainColumns(row.added) };
}

function toText({ table, uuid, name, kind, removed, added, names }: ChangedRow): string {
  let text = `${SIGNS[kind]} ${table} ${rowText(uuid, name)}\n`;
  for (const column of Object.keys({ ...removed, ...added }).sort()) {
    for (const element of elementTexts(removed[column], names)) text += `    - ${column}: ${element}\n`;
    for (const element of elementTexts(added[column], names)) text += `    + ${column}: ${element}\n`;
  }
  return text;
}
