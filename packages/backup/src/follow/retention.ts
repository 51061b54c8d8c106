/** Limits the disk use of one database's continuous backup. */
import type { StreamState } from "./state.ts";

type Stored = { readonly state: Pick<StreamState, "clusterId" | "syncedBytes"> };

const FILES_MAX = 200;
/** The share of the available space that the files of one database may fill. */
const SPACE_SHARE = 0.25;
const RESERVE_BYTES = 32 * 2 ** 20;

/**
 * Returns the files to delete, given all files with the newest first. The two newest files are always kept, and so is the last
 * file of the previous cluster, which has the rows from before a restore.
 */
export function expiredFiles<File extends Stored>(
  files: readonly File[],
  keepBytes: number,
  freeBytes: number,
): File[] {
  const usedBytes = files.reduce((sum, { state }) => sum + state.syncedBytes, 0);
  const limitBytes = Math.min(keepBytes, (usedBytes + freeBytes) * SPACE_SHARE);
  const ofPreviousCluster = files.find(({ state }) => state.clusterId !== files[0]?.state.clusterId);
  let totalBytes = 0;
  return files.filter((file, age) => {
    totalBytes += file.state.syncedBytes;
    return age >= 2 && file !== ofPreviousCluster && (totalBytes > limitBytes || age >= FILES_MAX);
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
