/** The file, table and row that a command line names. */
import {
  type ContinuousEntry,
  isFolder,
  type LogStart,
  readLogStart,
  readContinuousEntry,
  syncedDamage,
} from "@ovnha/backup/internal";
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { type DbFile, DbFileError, findRows, type FoundRow, openDbFile } from "@ovnha/dbfile";
import { refuseLostSnapshot, schemaOf } from "@ovnha/dbfile/internal";
import { type DatabaseSchema, parseSchema } from "@ovnha/client/core";
import { onFile } from "../backup/on-file.ts";
import { UsageError } from "../terminal/errors.ts";
import { visibleLine } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { databaseFiles } from "./paths.ts";
import { dateText } from "./text.ts";

/** The word for the running cluster. */
export const LIVE = "live";

const CANDIDATES_MAX = 20;
const FILES_MAX = 3;
const NO_LIVE = `"${LIVE}" works only with ovnha file diff.
Pass a copy of a member's database file instead.
To search the running cluster for a deleted row, run:
  ovnha undelete TABLE ROW --dry-run`;

export type OpenFile = LogStart & {
  readonly file: DbFile;
  readonly schema: DatabaseSchema;
  /** Set for a file of the continuous backup. */
  readonly stream: ContinuousEntry | undefined;
};

/** Opens a file for `work`, and warns of what is not read. The error about a misspelt `table` gets a suggestion. */
export function withFile<T>(
  path: string,
  table: string | undefined,
  terminal: Terminal,
  work: (open: OpenFile) => Promise<T>,
): Promise<T> {
  const { signal, err } = terminal;
  return onFile(path, async () => {
    const stream = await readContinuousEntry(path);
    using file = await openDbFile(path, { signal }).catch((error: unknown) => explain(error, path, terminal));
    const survey = await file.survey({ signal });
    const schema = parseSchema(await schemaOf(file));
    refuseLostSnapshot(path, survey);
    const damage =
      stream === undefined
        ? survey.damage?.message
        : syncedDamage({ ...survey, sizeBytes: file.sizeBytes }, stream.state);
    if (damage !== undefined) err(`warning: ignoring the unreadable end of ${path}: ${damage}\n`);
    else if (stream?.problem !== undefined) err(`warning: ${path}: ${stream.problem}\n`);
    if (survey.format === "clustered" && survey.commitIndex < survey.logEnd - 1)
      err(`warning: the last entries of ${path} may not be committed. Only ovnha file history shows these entries\n`);
    const start = await readLogStart(file, signal);
    return await work({ file, schema, stream, ...start }).catch((error: unknown) => {
      const meant = table === undefined ? undefined : nearestWord(table, [...schema.tables.keys()]);
      if (meant === undefined || meant === table || !(error instanceof DbFileError)) throw error;
      throw new DbFileError("NOT_FOUND", `${path} has no table ${JSON.stringify(table)}; did you mean ${meant}?`);
    });
  });
}

/** Throws `error`, or a better one for the two wrong guesses that other commands suggest: a folder, and the cluster. */
async function explain(error: unknown, path: string, terminal: Terminal): Promise<never> {
  if (!(error instanceof DbFileError)) throw error;
  if (error.code === "NOT_FOUND" && path === LIVE) throw new DbFileError(error.code, NO_LIVE);
  if (error.code !== "IO" || !(await isFolder(path, terminal.signal))) throw error;
  const files = await databaseFiles([path], terminal);
  // The names of backups sort by time, so the last ones of each database are the newest.
  const lines = [...new Set(files.map(({ database }) => database))].flatMap((name) => {
    const own = files.filter(({ database }) => database === name);
    const more = own.length > FILES_MAX ? [`and ${own.length - FILES_MAX} more`] : [];
    return [
      ...own
        .slice(-FILES_MAX)
        .map((file) => visibleLine(file.path))
        .reverse(),
      ...more,
    ];
  });
  throw new DbFileError(error.code, `${path} is a directory. Pass one of its files:\n  ${lines.join("\n  ")}`);
}

/** Returns the row that a name or a short uuid means: the one that exists, or else the deleted one. @throws UsageError */
export async function chooseRow(
  terminal: Terminal,
  ...[file, wanted, options]: Parameters<typeof findRows>
): Promise<FoundRow | undefined> {
  const found = await findRows(file, wanted, options);
  const existing = found.filter(({ deleted }) => deleted === undefined);
  const [chosen, second] = existing.length > 0 ? existing : found;
  const row = JSON.stringify(wanted.row);
  if (second !== undefined)
    throw new UsageError(`${row} matches several ${wanted.table} rows. Pass one of these UUIDs:${listed(found)}`);
  const others = found.filter((other) => other !== chosen);
  if (others.length > 0)
    terminal.err(
      `note: ${row} also matches deleted rows. Using the existing row. To select a deleted row, pass its UUID:${listed(others)}\n`,
    );
  return chosen;
}

function listed(rows: readonly FoundRow[]): string {
  const lines = rows.slice(0, CANDIDATES_MAX).map(({ uuid, name = "", deleted }) => {
    return `\n  ${uuid}  ${visibleLine(name)}${deleted === undefined ? "" : `  deleted ${dateText(deleted.dateMs)}`}`;
  });
  return lines.join("") + (rows.length > lines.length ? "\n  and more" : "");
}

/** Says that a row is not in a file, and how far back the file knows. */
export function missingText({ file, schema, beginsMs }: OpenFile, table: string, row: string): string {
  if (schema.tables.get(table)?.columns.has("name") === false && !/^[0-9a-f-]{4,36}$/i.test(row))
    return `${table} has no "name" column. Pass the row's UUID or a UUID prefix.\n`;
  const since =
    beginsMs === undefined
      ? ""
      : `The file's history begins at ${dateText(beginsMs)}. For a row deleted before then, use a backup.\n`;
  return `${file.path} has no ${table} ${JSON.stringify(row)}.\n${since}`;
}
