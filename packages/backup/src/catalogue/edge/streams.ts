/** Lists the files of a continuous backup. It reads only their state files. */
import { join } from "node:path";
import { BackupError } from "../../error.ts";
import { readSmallFile } from "../../store/edge/read-small.ts";
import { namesIn } from "../../store/edge/stored.ts";
import { isBackupName, streamStateName } from "../../store/names.ts";
import { parseStreamState, STREAM_DIRECTORY, type StreamState } from "../../store/stream-state.ts";
import type { ListedStream } from "../entry.ts";

export type { ListedStream };

/**
 * Lists the continuous backup in a backup directory, the most recently started file first.
 * @throws BackupError `IO`. A missing directory is not an error.
 */
export function listStreams(backups: string): Promise<ListedStream[]> {
  return listStreamsIn(join(backups, STREAM_DIRECTORY));
}

/** Like {@link listStreams}, for the directory that holds the files themselves. */
export async function listStreamsIn(directory: string): Promise<ListedStream[]> {
  const names = await namesIn(directory).catch((error: unknown) => {
    if (error instanceof BackupError && error.code === "NOT_FOUND") return [];
    throw error;
  });
  const streams: ListedStream[] = [];
  for (const name of names.filter(isBackupName)) {
    const path = join(directory, name);
    const state = await readStreamState(path);
    if (state !== undefined) streams.push({ path, state });
  }
  return streams.sort((a, b) => b.state.startMs - a.state.startMs);
}

/** Returns the state of a continuous backup's file, or undefined for any other file. Read it before the file, which can grow. */
export async function readStreamState(path: string): Promise<StreamState | undefined> {
  return parseStreamState(await readSmallFile(streamStateName(path)).catch(() => ""));
}
