/** Keeps a continuous backup from filling its disk. */
import { statfs } from "node:fs/promises";
import { BackupError } from "../../error.ts";

const RESERVE_BYTES = 32 * 2 ** 20;

/** Returns the space that an unprivileged user can still fill. */
export async function freeBytesIn(directory: string): Promise<number> {
  const { bavail, bsize } = await statfs(directory);
  return bavail * bsize;
}

/** Returns the space that must stay free. A member may share the disk, and needs room for its log and for a compaction. */
export function reserveBytes(snapshotBytes: number): number {
  return RESERVE_BYTES + 2 * snapshotBytes;
}

/** Returns the size of the largest snapshot that leaves its own reserve free. */
export function snapshotBytesMax(freeBytes: number): number {
  return Math.floor((freeBytes - RESERVE_BYTES) / 3);
}

/** Returns the free space with which the backup can start a new file, even if the database has grown by a quarter. */
export function bytesToStartFile(snapshotBytes: number): number {
  const grownBytes = Math.ceil(1.25 * snapshotBytes);
  return grownBytes + reserveBytes(grownBytes);
}

export class LowSpaceError extends BackupError {
  readonly neededBytes: number;

  constructor(directory: string, freeBytes: number, snapshotBytes: number) {
    const neededBytes = bytesToStartFile(snapshotBytes);
    const [free, needed] = [Math.floor(freeBytes / 2 ** 20), Math.ceil(neededBytes / 2 ** 20)];
    super(
      "IO",
      `the continuous backup needs more disk space: ${directory} has only ${free} MiB free, and ${needed} MiB are needed`,
      { path: directory, remedy: "free some space, or move the backups to a larger disk" },
    );
    this.neededBytes = neededBytes;
  }
}
