/** Connects to a Unix socket by any path that the tools of Open vSwitch accept. */
import { closeSync, existsSync, openSync } from "node:fs";
import type { Socket } from "node:net";
import { basename, dirname, isAbsolute, join } from "node:path";

/** `sun_path` of Linux, without its final NUL. */
const PATH_BYTES_MAX = 107;

/** Calls `connect` with a path that the system accepts for the socket. */
export function connectUnix(given: string, connect: (path: string) => Socket): Socket {
  const path = located(given);
  if (Buffer.byteLength(path) <= PATH_BYTES_MAX || process.platform !== "linux") return connect(path);
  let folder: number;
  try {
    folder = openSync(dirname(path), "r");
  } catch {
    // The socket reports the failure, as it does for a short path.
    return connect(path);
  }
  try {
    // Node.js makes the system call for a Unix socket before it returns.
    return connect(`/proc/self/fd/${folder}/${basename(path)}`);
  } finally {
    closeSync(folder);
  }
}

/** Open vSwitch looks for a relative path in its run folder. A socket in the current folder comes first here. */
function located(path: string): string {
  if (isAbsolute(path) || existsSync(path)) return path;
  const inRunFolder = join(runFolder(), path);
  return existsSync(inRunFolder) ? inRunFolder : path;
}

/** Returns the folder in which Open vSwitch has its sockets. */
export function runFolder(): string {
  return process.env["OVS_RUNDIR"] || "/var/run/openvswitch";
}
