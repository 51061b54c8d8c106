/** Reads one database from a member's file into a file that has a temporary name. */
import { countRows, type CountRowsOptions, type DbFile, type Inspection, openDbFile } from "@ovnha/dbfile";
import { refuseLostSnapshot } from "@ovnha/dbfile/internal";
import { entryCount } from "../../counts.ts";
import { BackupError } from "../../error.ts";
import { readStreamState } from "../../catalogue/edge/streams.ts";
import type { StreamState } from "../../store/stream-state.ts";
import { type ChosenFile, chooseFile, warningsAbout, inspectSource } from "./choose-file.ts";
import { fromDbFile } from "../../store/edge/file-error.ts";
import type { Taken } from "./from-server.ts";
import { RowCopy } from "./row-copy.ts";

export type FileSource = {
  readonly database: string;
  /** Files of members. Their servers may be running. */
  readonly files: readonly string[];
  /** Why the backup is read from a file. */
  readonly warning?: string | undefined;
};

export type FromFileOptions = {
  /** `any` also reads the file of a removed member, and the readable part of a damaged file. */
  readonly accept: "current" | "any";
  readonly includeUncommitted: boolean;
  readonly gzipLevel?: number | undefined;
  readonly bytesMax: number;
  readonly signal?: AbortSignal | undefined;
  readonly onRows?: ((rows: number, bytes: number) => void) | undefined;
};

/** Skipped entries that get a warning of their own. */
const SKIPPED_MAX = 5;

type Sink = Pick<CountRowsOptions, "onSchema" | "onRow">;

type Content = {
  readonly about: Exclude<Inspection, { format: "joining" }>;
  /** The number of rows in each table that has any. */
  readonly rows: Readonly<Record<string, number>>;
  readonly index: number;
  readonly warnings: readonly string[];
};

/** @throws BackupError `NO_SOURCE` if no file can be read, `DAMAGED`, `NOT_FOUND`, `IO`, `LIMIT` */
export async function takeFromFile(source: FileSource, partial: string, options: FromFileOptions): Promise<Taken> {
  const createdAt = new Date();
  const chosen = await translated(source.files.join(", "), () =>
    chooseFile(source.files, options.accept, options.signal),
  );
  const stream = await readStreamState(chosen.path);
  using file = await translated(chosen.path, () => openDbFile(chosen.path));
  let copy: RowCopy | undefined;
  const sink: Sink = {
    onSchema: (schema, json) => {
      copy?.discard();
      copy = new RowCopy(partial, schema, json, options);
    },
    onRow: (table, uuid, row) => copy?.add(table, uuid, row),
  };
  try {
    const { about, rows, index, warnings } = await translated(chosen.path, () =>
      readContent(file, { ...chosen, stream }, source.database, options, sink),
    );
    copy?.report();
    const { writer, schema, nbCfg, globalRow, keyRows, garbledRow } = copy as RowCopy;
    const changes = garbledRow === undefined ? [] : [acceptGarbled(garbledRow, chosen.path, options)];
    const counts = new Map(Object.entries(rows));
    const written = await writer.finish(createdAt.getTime(), `backup of ${source.database} by ovnha`);
    return {
      ...written,
      createdAt,
      database: source.database,
      schema: { version: schema.version, cksum: schema.cksum },
      ...(about.format === "clustered"
        ? {
            cluster: {
              cid: about.clusterId,
              sid: about.serverId,
              index,
              indexMax: index,
              term: about.term,
              electionTimerMs: about.electionTimerMs,
            },
          }
        : {}),
      rows: Object.fromEntries([...schema.tables.keys()].map((name) => [name, counts.get(name) ?? 0])),
      keyRows,
      source: {
        kind: "file",
        place: chosen.path,
        model: about.format,
        asked: chosen.given,
        answered: chosen.usable,
        warnings: [
          ...(source.warning === undefined ? [] : [source.warning]),
          ...chosen.warnings,
          ...warnings,
          ...changes,
        ],
      },
      nbCfg,
      globalRow,
    };
  } finally {
    copy?.writer.close();
  }
}

/** Returns a warning. @throws BackupError `DAMAGED` unless any copy will do */
function acceptGarbled(row: string, path: string, { accept }: FromFileOptions): string {
  const fault = `${path}: ${row} contains text that is not valid UTF-8`;
  if (accept === "any") return `${fault}. The backup replaces the invalid bytes with U+FFFD`;
  throw new BackupError("DAMAGED", fault, {
    path,
    remedy:
      "use another member's file if there is one, or pass --accept disconnected to replace the invalid bytes in the backup",
  });
}

/** Passes the rows to `sink`. */
async function readContent(
  file: DbFile,
  chosen: ChosenFile & { readonly stream: StreamState | undefined },
  database: string,
  options: FromFileOptions,
  sink: Sink,
): Promise<Content> {
  const { accept, includeUncommitted, signal } = options;
  const about = await inspectSource(chosen.path, file, database, signal);
  refuseLostSnapshot(chosen.path, about);
  const warnings = warningsAbout(about, accept, chosen.stream);
  const committed = about.format === "clustered" ? committedIn(about, chosen) : undefined;
  // Damage hides later notes about what is committed, so all of the readable part is included.
  const isAll = committed === undefined || includeUncommitted || about.damage?.isTorn === false;
  const { rows, index, stoppedBy, skipped } = await countRows(file, {
    ...sink,
    untilBad: accept === "any",
    includeUncommitted: true,
    ...(isAll ? {} : { index: committed }),
    signal,
  });
  if (Object.keys(rows).length === 0) refuseEmpty(about, accept);
  if (stoppedBy !== undefined)
    warnings.push(`the backup omits the first invalid record and everything after it: ${stoppedBy.message}`);
  for (const entry of skipped.slice(0, SKIPPED_MAX))
    warnings.push(`the backup skips invalid log entry ${entry.index}, as ovsdb-server does: ${entry.reason}`);
  if (skipped.length > SKIPPED_MAX) warnings.push("the backup skips further invalid log entries, as ovsdb-server does");
  const open = about.format === "clustered" ? about.logEnd - 1 - (committed ?? 0) : 0;
  const unproved = `${entryCount(open)} that may not be committed`;
  if (open > 0 && isAll) warnings.push(`the backup includes ${unproved}, up to index ${index}`);
  else if (open > 0)
    warnings.push(
      `the backup ends at index ${index}, and omits ${unproved}. Clients may have been told that those writes succeeded. If the whole cluster is lost, take the backup again with all members' files and --accept uncommitted`,
    );
  return { about, rows, index, warnings };
}

/** A copy that ends exactly between two records shows no damage, so a file with nothing but a schema is suspect too. */
function refuseEmpty(about: Inspection, accept: FromFileOptions["accept"]): void {
  const { path, damage } = about;
  if (damage !== undefined)
    throw new BackupError("DAMAGED", `the readable part of ${path} has no rows: ${damage.message}`, {
      path,
      remedy: `copy the file again, or use ${about.format === "clustered" ? "another member's file" : "an earlier backup"}`,
    });
  if (about.format === "standalone" && about.transactions === 0 && accept !== "any")
    throw new BackupError("NO_SOURCE", `${path} has only a schema, so it may be an incomplete copy`, {
      path,
      remedy: "copy the file again. If the database really is empty, add --accept disconnected",
    });
}

/** Returns the last index that this file or the files of other members show to be committed. */
function committedIn(about: Extract<Inspection, { format: "clustered" }>, { committedIndex }: ChosenFile): number {
  return Math.max(about.commitIndex, Math.min(committedIndex, about.logEnd - 1));
}

/** Runs `work`; errors of `@ovnha/dbfile` become errors of this package. */
export async function translated<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw fromDbFile(error, path);
  }
}
