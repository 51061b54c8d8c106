import type { ClusterStatus } from "./types.ts";

/** Returns whether a member leads, or follows a leader. */
export function knowsLeader({ leader, role }: ClusterStatus): boolean {
  return role === "leader" || (role === "follower" && leader !== undefined && leader !== "unknown");
}
