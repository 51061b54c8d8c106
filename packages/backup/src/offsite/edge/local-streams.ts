/** Watches the local continuous files of one database. */
import { statSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { readStreamState } from "../../catalogue/edge/streams.ts";
import type { ListedStream } from "../../catalogue/entry.ts";
import { streamStateName } from "../../store/names.ts";
import { STREAM_DIRECTORY, type StreamState } from "../../store/stream-state.ts";
import { parseBackupName } from "../layout.ts";

export type LocalStream = ListedStream & {
  readonly name: string;
  /** How many polls in a row have found the same state. */
  readonly quietPolls: number;
  readonly modifiedMs: number | undefined;
};

/** The writer appends to at most two files: the current one, and its predecessor while they overlap. */
export const ACTIVE_FILES: number = 2;

/**
 * Returns the files, the most recently changed first, whatever the clock says. A directory can have hundreds, so the state of
 * an inactive file is taken from the `previous` poll unless it was modified.
 */
export async function pollLocalStreams(
  backups: string,
  database: string,
  previous: readonly LocalStream[],
): Promise<LocalStream[]> {
  const directory = join(backups, STREAM_DIRECTORY);
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  const known = new Map(previous.map((stream) => [stream.name, stream]));
  const active = previous.slice(0, ACTIVE_FILES);
  const streams: LocalStream[] = [];
  for (const name of names) {
    if (!name.endsWith(".db") || parseBackupName(name)?.database !== database) continue;
    const path = join(directory, name);
    const before = known.get(name);
    const modifiedMs = statSync(streamStateName(path), { throwIfNoEntry: false })?.mtimeMs;
    const isSettled = before !== undefined && before.modifiedMs === modifiedMs && !active.includes(before);
    const state = isSettled ? before.state : await readUntruncatedState(path);
    const quietPolls = before !== undefined && isDeepStrictEqual(state, before.state) ? before.quietPolls + 1 : 0;
    if (state !== undefined) streams.push({ name, path, state, quietPolls, modifiedMs });
  }
  return streams.sort((a, b) => a.quietPolls - b.quietPolls || b.state.startMs - a.state.startMs);
}

/** A truncated file is left out. The catalogue reports it, and it would otherwise count as lag forever. */
async function readUntruncatedState(path: string): Promise<StreamState | undefined> {
  const state = await readStreamState(path);
  const sizeBytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  return state !== undefined && sizeBytes >= state.syncedBytes ? state : undefined;
}
