/** Whether a member will come back after a restart, and whether the others will stay up meanwhile. */
import { crashLoopOf, type MemberObservation } from "@ovnha/cluster/core";

/** Returns why a server would not start again with its data. Undefined also if its disk was not examined. */
export function whyNotBack({ member, disk }: MemberObservation, keepsMemory: boolean): string | undefined {
  if (disk === undefined) return undefined;
  if (!disk.ok) return `the file of ${member} cannot be examined: ${disk.error.message}`;
  const { file, isOpenFile, isVolatile } = disk.value;
  if (file === undefined) return `${member} has no database file: ${disk.via}`;
  if (isOpenFile === false) return `${file.path} is not the file that the server of ${member} has open`;
  if (file.damage !== undefined && file.isTorn !== true) return `the file of ${member} is damaged: ${file.damage}`;
  if (isVolatile === true && !keepsMemory)
    return `${file.path} of ${member} is in memory or on an overlay, and a reboot deletes it; move its folder to a disk`;
  return undefined;
}

/** Returns why a server may crash again soon. */
export function whyCrashing({ member, logText = "" }: MemberObservation, nowMs: number): string | undefined {
  const loop = crashLoopOf(logText, nowMs);
  return loop === undefined ? undefined : `${member} ${loop.text}; see its log`;
}
