/** Removes the database copies that a killed keeper has left. The next attempt needs their disk space. */
import { lstat, readdir, rm } from "node:fs/promises";
import { tmpdir, uptime } from "node:os";
import { join } from "node:path";
import { COPY_PREFIX } from "../../survey/edge/member-file.ts";

const WORK_PREFIX = "keeper-";
/** No survey needs its copy of a file for this long. */
const COPY_AGE_MAX_MS = 3_600_000;

/** Returns the directory in which this process prepares the files of a plan. */
export function ownWorkFolder(parent: string): string {
  return join(parent, `${WORK_PREFIX}${process.pid}`);
}

/**
 * Removes the work directories and temporary copies of processes that have exited. Call it only while no operation is running,
 * because a process in another container cannot be seen from here.
 */
export async function removeStaleCopies(workFolder: string): Promise<void> {
  await removeStale(workFolder, new RegExp(`^${WORK_PREFIX}(\\d+)$`), Number.POSITIVE_INFINITY);
  // A survey takes no operation lock, so a recent copy may be in use. Those of a killed predecessor are older than this process.
  const unusedBeforeMs = Date.now() - Math.min(1_000 * process.uptime(), COPY_AGE_MAX_MS);
  await removeStale(tmpdir(), new RegExp(`^${COPY_PREFIX}(\\d+)-\\w{6}$`), unusedBeforeMs);
}

/** The first group of `pattern` is the process ID. Only directories last changed before `beforeMs` are removed. */
async function removeStale(parent: string, pattern: RegExp, beforeMs: number): Promise<void> {
  for (const name of await readdir(parent).catch(() => [])) {
    const pid = pattern.exec(name)?.[1];
    const path = join(parent, name);
    const found = pid === undefined ? undefined : await lstat(path).catch(() => undefined);
    if (found?.isDirectory() !== true || found.uid !== process.getuid?.() || found.mtimeMs >= beforeMs) continue;
    // What cannot be removed now is tried again in the next round.
    if (hasExited(Number(pid), found.mtimeMs)) await rm(path, { recursive: true, force: true }).catch(() => {});
  }
}

/** Process IDs are reused after a reboot, and a restarted container usually gets the same one. */
function hasExited(pid: number, lastWriteMs: number): boolean {
  const runsForSeconds = pid === process.pid ? process.uptime() : uptime();
  if (lastWriteMs < Date.now() - 1_000 * runsForSeconds) return true;
  try {
    return !process.kill(pid, 0);
  } catch {
    // No such process, or it belongs to another user than the directory does.
    return true;
  }
}
