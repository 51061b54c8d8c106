/** Whether the site's own cluster can commit, for the events `no-quorum` and `quorum`. */
import { majorityOf } from "@ovnha/cluster/internal/core";
import { isStopped } from "../survey/conditions.ts";
import type { Server } from "../survey/server.ts";
import type { Situation } from "../survey/situation.ts";

/** Returns whether the cluster has a quorum, or undefined if the observation does not show it, as during an election. */
export function hasQuorum({ judged, servers, listed, leader, clusterId }: Situation): boolean | undefined {
  const { state } = judged.verdict.quorum;
  if (state === "not-applicable") return true;
  if (state === "no" || state === "own") return false;
  // The verdict counts votes from the servers' answers. If the cluster has no server left, only the hosts show that.
  const isAbsent = (server: Server): boolean =>
    server.state === "stopped" ||
    (server.state === "unknown" && isStopped(server.view).isHeld) ||
    isInOtherCluster(server, clusterId);
  const size = Math.max(listed.length, servers.length);
  if (leader === undefined && size - servers.filter(isAbsent).length < majorityOf(size)) return false;
  return state === "yes" || state === "presumed" ? true : undefined;
}

/** Returns whether any member belongs to a cluster other than the site's own, as after a disk wipe. */
export function hasOtherCluster({ servers, clusterId }: Situation): boolean {
  return servers.some((server) => isInOtherCluster(server, clusterId));
}

function isInOtherCluster(server: Server, ownId: string | undefined): boolean {
  return ownId !== undefined && (server.clusterId ?? ownId) !== ownId;
}
