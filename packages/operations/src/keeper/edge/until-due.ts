/** The end of the evidence time, for a repair whose files are already prepared. */
import { setTimeout as pause } from "node:timers/promises";
import { observe } from "@ovnha/cluster";
import type { Observation } from "@ovnha/cluster/core";
import { databasesOf, diskOf, serverRowOf, type Site } from "@ovnha/cluster/internal/core";

const POLL_MS = 2_000;

/**
 * Watches the members until `dueMs`, in ms since 1970, and looks once more then. Returns false as soon as they differ from the
 * observation that the plan was made from, for example because a volume has been mounted.
 */
export async function lastsUntilDue(
  site: Site,
  planned: Observation,
  dueMs: number,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  // The wall clock may be set meanwhile.
  const endMs = performance.now() + dueMs - Date.now();
  for (;;) {
    const isDue = performance.now() >= endMs;
    const now = await observe(site, { databases: databasesOf(site), extras: ["disk"], signal });
    if (faultOf(now) !== faultOf(planned)) return false;
    if (isDue) return true;
    await pause(Math.max(0, Math.min(POLL_MS, endMs - performance.now())), undefined, { signal });
  }
}

/** Returns what shows the fault: which disks can be read, their files and file systems, and which servers have a quorum. */
function faultOf({ databases }: Observation): string {
  const members = databases.flatMap((observed) => observed.members);
  return JSON.stringify(
    members.map((seen) => {
      const disk = diskOf(seen);
      const { file, volume } = disk ?? {};
      const isConnected = serverRowOf(seen)?.connected === true;
      const identity = [file?.format, file?.clusterId, file?.serverId];
      return [disk !== undefined, identity, volume?.type, volume?.isRoot, isConnected];
    }),
  );
}
