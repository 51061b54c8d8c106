/** Reads the files of a continuous backup as catalogue entries. */
import { readdir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { DbFileError, inspect, openDbFile } from "@ovnha/dbfile";
import { schemaOf } from "@ovnha/dbfile/internal";
import { BackupError } from "../../error.ts";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { aboutFile, namesIn } from "../../store/edge/stored.ts";
import { isBackupName, manifestName, streamStateName, uncompressedName } from "../../store/names.ts";
import { parseStreamState, STREAM_DIRECTORY, type StreamState } from "../../store/stream-state.ts";
import { type ContinuousEntry, continuousEntry, type ListedStream } from "../entry.ts";
import { mostRecentFirst } from "../order.ts";
import { truncatedEntry } from "../truncated.ts";

export type { ListedStream };

/** Like {@link continuousEntriesIn}, for the backup directory. */
export function listStreams(backups: string): Promise<ContinuousEntry[]> {
  return continuousEntriesIn(join(backups, STREAM_DIRECTORY));
}

/**
 * Lists the continuous files in a directory, in the order of `mostRecentFirst`.
 * @throws BackupError `IO`. A missing directory is not an error.
 */
export async function continuousEntriesIn(directory: string): Promise<ContinuousEntry[]> {
  const names = await namesIn(directory).catch((error: unknown) => {
    if (error instanceof BackupError && error.code === "NOT_FOUND") return [];
    throw error;
  });
  const entries: ContinuousEntry[] = [];
  const all = new Set(names);
  const hasState = (name: string): boolean =>
    all.has(streamStateName(name)) || all.has(streamStateName(uncompressedName(name)));
  for (const name of names.filter((name) => isBackupName(uncompressedName(name)) && hasState(name))) {
    const entry = await readContinuousEntry(join(directory, name));
    if (entry !== undefined) entries.push(entry);
  }
  return mostRecentFirst(entries, Date.now());
}

/**
 * Describes a continuous file, and returns undefined for any other file. The database file is opened only if it is smaller than
 * its state file says, which means that it is compressed or incomplete. Call this before reading the file, which can grow.
 */
export async function readContinuousEntry(path: string): Promise<ContinuousEntry | undefined> {
  const state = await readStreamState(path);
  if (state === undefined) return undefined;
  const entry = continuousEntry({ path, state });
  if (((await aboutFile(path))?.sizeBytes ?? state.syncedBytes) >= state.syncedBytes) return entry;
  try {
    using file = await openDbFile(path);
    return file.sizeBytes >= state.syncedBytes ? entry : truncatedEntry(entry, await inspect(file));
  } catch (error) {
    if (!(error instanceof DbFileError)) throw error;
    return { ...entry, covered: [], trust: "damaged", problem: error.message };
  }
}

/** Returns what the state file of a continuous file says, also if the database file was compressed later. */
export async function readStreamState(path: string): Promise<StreamState | undefined> {
  for (const name of new Set([path, uncompressedName(path)])) {
    const text = await readSmallFile(streamStateName(name)).catch(() => undefined);
    if (text !== undefined) return parseStreamState(text);
  }
  return undefined;
}

/** Returns a warning if a file without a valid state file seems to belong to a continuous backup, which can have gaps. */
export async function unknownCoverage(path: string): Promise<string | undefined> {
  const original = uncompressedName(path);
  const statePath = streamStateName(original);
  const consequence = "a point in time may fall into a gap of the continuous backup, and then lack some writes";
  if ((await aboutFile(statePath)) !== undefined) return `${statePath} is not a valid state file, so ${consequence}`;
  const isPeriodic = (await aboutFile(manifestName(path))) !== undefined;
  if (isPeriodic || !isBackupName(basename(original))) return undefined;
  return `${statePath} is missing. Unless this is a periodic backup, ${consequence}`;
}

/** Returns the directory or the last file of a continuous backup if that cannot be opened. Only its name dates such a file. */
export async function findUnreadableStream(backups: string, database: string): Promise<string | undefined> {
  const directory = join(backups, STREAM_DIRECTORY);
  if ((await stat(directory).catch(() => undefined))?.isDirectory() !== true) return undefined;
  const names = await readdir(directory).catch(() => undefined);
  if (names === undefined) return directory;
  const newest = names.sort().findLast((name) => name.startsWith(`${database}-`) && name.endsWith(".db"));
  if (newest === undefined) return undefined;
  const path = join(directory, newest);
  const hasSchema = (await schemaOf(path).catch(() => undefined)) !== undefined;
  return hasSchema && (await readStreamState(path)) !== undefined ? undefined : path;
}
