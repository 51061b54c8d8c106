/** Whether a member will come back after a restart, and whether the others will stay up meanwhile. */
import type { MemberObservation } from "@ovnha/cluster/core";
import { crashLoopOf } from "@ovnha/cluster/internal/core";

/** Returns why a server would not start again with its data. Undefined also if its disk was not examined. */
export function whyNotBack({ member, disk }: MemberObservation, keepsMemory: boolean): string | undefined {
  if (disk === undefined) return undefined;
  if (!disk.ok) return `cannot inspect the database file on ${member}: ${disk.error.message}`;
  const { file, isOpenFile, isVolatile } = disk.value;
  if (file === undefined) return `${member} has no database file: ${disk.via}`;
  if (isOpenFile === false) return `${file.path} on ${member} is not the file that the running server has open`;
  if (file.damage !== undefined && file.isTorn !== true)
    return `the database file on ${member} is corrupt: ${file.damage}`;
  if (isVolatile === true && !keepsMemory)
    return `${file.path} on ${member} is on a memory or overlay file system, so a reboot would delete it. Move the data directory to a persistent disk`;
  return undefined;
}

/** Returns why a server may crash again soon. */
export function whyCrashing({ member, logText = "" }: MemberObservation, nowMs: number): string | undefined {
  const loop = crashLoopOf(logText, nowMs);
  return loop === undefined ? undefined : `${member} ${loop.text}. Check the server log`;
}
