/** Limits the disk use of one database's continuous backup. */
import type { StreamState } from "../store/stream-state.ts";

type Stored = { readonly state: Pick<StreamState, "clusterId" | "index" | "snapshotBytes" | "syncedBytes"> };

const FILES_MAX = 200;
/** The share of the available space that the files of one database may fill. */
const SPACE_SHARE = 0.25;
const RESERVE_BYTES = 32 * 2 ** 20;

/**
 * Returns the files to delete, given all files with the newest first. These are always kept: the newest; the one with the highest
 * log index, in case the clock was wrong; and the last file of the previous cluster, which has the rows from before a restore.
 * The second newest is kept unless the next snapshot needs its space.
 */
export function expiredFiles<File extends Stored>(
  files: readonly File[],
  keepBytes: number,
  freeBytes: number,
): File[] {
  const usedBytes = files.reduce((sum, { state }) => sum + state.syncedBytes, 0);
  const limitBytes = Math.min(keepBytes, (usedBytes + freeBytes) * SPACE_SHARE);
  const [newest, second] = files;
  const own = files.filter(({ state }) => state.clusterId === newest?.state.clusterId);
  const hasRoom = snapshotBytesMax(freeBytes) > (newest?.state.snapshotBytes ?? 0);
  const kept = [
    newest,
    own.toSorted((a, b) => b.state.index - a.state.index)[0],
    files.find((file) => !own.includes(file)),
    hasRoom ? second : undefined,
  ];
  let totalBytes = 0;
  return files.filter((file, age) => {
    totalBytes += file.state.syncedBytes;
    return !kept.includes(file) && (totalBytes > limitBytes || age >= FILES_MAX);
  });
}

/** Returns the space that must stay free. A member may share the disk, and needs room for its log and for a compaction. */
export function reserveBytes(snapshotBytes: number): number {
  return RESERVE_BYTES + 2 * snapshotBytes;
}

/** Returns the size of the largest snapshot that leaves its own reserve free. */
export function snapshotBytesMax(freeBytes: number): number {
  return Math.floor((freeBytes - RESERVE_BYTES) / 3);
}
