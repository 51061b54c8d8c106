/** Reads the rows of an earlier moment, after checking that the file covers it. */
import { type DbFile, type ListedRow, listRows, openDbFile } from "@ovnha/dbfile";
import { refuseLostSnapshot } from "@ovnha/dbfile/internal";
import { BackupError } from "../../error.ts";
import { isBucketAddress } from "../../store/names.ts";
import { fromDbFile } from "../../store/edge/file-error.ts";
import { isFolder } from "../../store/edge/stored.ts";
import { coverageHints, covers, entriesCovering } from "../coverage.ts";
import type { CatalogueEntry, ContinuousEntry } from "../entry.ts";
import { syncedDamage } from "../truncated.ts";
import { readLogStart } from "./log-start.ts";
import { backupDirectoryOf, readableEntries } from "./read.ts";
import { readCatalogue } from "./search.ts";
import { readContinuousEntry, unknownCoverage } from "./streams.ts";

export type RowsAtOptions = {
  /** The moment, in ms since 1970. */
  readonly atMs: number;
  readonly table: string;
  /** Reads only the row with this UUID. */
  readonly uuid?: string | undefined;
  /** Selects the database in a directory or an archive. Default: `OVN_Northbound`. */
  readonly database?: string | undefined;
  /** Receives each reason why the rows may not be exact. Without this callback, such a read is refused. */
  readonly onWarning?: ((text: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Yields the rows that a table had at a moment. `place` is a backup directory, an archive or a database file. Unlike `listRows`,
 * this makes the checks of `ovnha file show --at`.
 *
 * @throws BackupError `NOT_FOUND`, with the nearest covered times, if nothing covers the moment; `REFUSED` if that is unknown
 */
export async function* listRowsAt(place: string, options: RowsAtOptions): AsyncGenerator<ListedRow, void> {
  const { atMs, table, uuid, onWarning = refuse, signal } = options;
  if (typeof atMs !== "number" || Number.isNaN(new Date(atMs).getTime()))
    throw new BackupError("ARGUMENT", `atMs is ${atMs}`, { remedy: "pass a time in ms since 1970" });
  const isSearched = isBucketAddress(place) || (await isFolder(place, signal));
  const path = isSearched ? await coveringFile(place, options) : place;
  try {
    const stream = await readContinuousEntry(path);
    using file = await openDbFile(path, { signal });
    refuseLostSnapshot(path, await file.survey({ signal }));
    for (const warning of await checkMoment(file, stream, atMs, signal)) onWarning(warning);
    yield* listRows(file, { table, uuid }, { dateMs: atMs, signal });
  } catch (error) {
    throw fromDbFile(error, path);
  }
}

function refuse(warning: string): never {
  throw new BackupError("REFUSED", warning, { remedy: "pass onWarning to read the rows anyway" });
}

async function coveringFile(
  place: string,
  { atMs, database = "OVN_Northbound", signal }: RowsAtOptions,
): Promise<string> {
  const entries = (await readCatalogue(place, { signal })).entries.filter((entry) => entry.database === database);
  const [first, ...others] = entriesCovering(entries, atMs);
  if (first === undefined)
    throw uncovered(
      place,
      atMs,
      coverageHints(entries, atMs).join("; ") || `it has no continuous backup of ${database}`,
    );
  if (others.some(({ clusterId }) => clusterId !== first.clusterId))
    throw new BackupError("ARGUMENT", `${place} has backups of several clusters for that time`, {
      remedy: `pass one file, such as ${first.path}`,
    });
  return first.path;
}

/**
 * Returns the reasons why a file may not have the exact rows of a moment. `stream` is its entry if it is a continuous file.
 * @throws BackupError `NOT_FOUND` if it certainly does not cover the moment
 */
export async function checkMoment(
  file: DbFile,
  stream: ContinuousEntry | undefined,
  atMs: number,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const { path } = file;
  if (stream !== undefined && !covers(stream, atMs)) {
    const hints = coverageHints(await withSiblings(stream), atMs);
    throw uncovered(path, atMs, [stream.problem ?? [], hints].flat().join("; "));
  }
  const { isRebuilt, beginsMs } = await readLogStart(file, signal);
  if (isRebuilt && (beginsMs === undefined || atMs < beginsMs)) {
    const since = beginsMs === undefined ? "has had no writes since then" : `begins at ${dateText(beginsMs)}`;
    throw uncovered(
      path,
      atMs,
      `the cluster was rebuilt, and the new Raft log ${since}. Use the continuous backup, or the previous cluster's file in ovnha-restore-ID/old on a member`,
    );
  }
  const survey = await file.survey({ signal });
  if (stream !== undefined && syncedDamage({ ...survey, sizeBytes: file.sizeBytes }, stream.state) === undefined)
    return [];
  const lastMs = survey.format === "joining" ? undefined : survey.lastDateMs;
  const warnings = stream === undefined ? [await unknownCoverage(path)] : [];
  if (lastMs !== undefined && lastMs < atMs)
    warnings.push(`the rows are those of the file's last write, ${dateText(lastMs)}. The cluster may have newer data`);
  return warnings.filter((warning) => warning !== undefined);
}

/** Returns a continuous file, which may have been renamed, and the backups of its database in the same backup directory. */
export async function withSiblings(stream: ContinuousEntry): Promise<CatalogueEntry[]> {
  return [stream, ...(await readableEntries([backupDirectoryOf(stream.path)], stream.database))];
}

function uncovered(path: string, atMs: number, hint: string): BackupError {
  return new BackupError("NOT_FOUND", `${path} does not cover ${dateText(atMs)}: ${hint}`, { path });
}

function dateText(ms: number): string {
  return new Date(ms).toJSON() ?? "an unknown time";
}
