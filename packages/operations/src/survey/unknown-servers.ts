/** Finds Raft servers that belong to the site's cluster, although neither the site file nor the surviving members list them. */
import type { ClusterStatus, MemberObservation } from "@ovnha/cluster/core";
import { diskOf, statusOf } from "@ovnha/cluster/internal/core";

/** `cluster/status` prints this for a connection whose peer has not sent its ID, such as a port check. */
const ANONYMOUS = "0000";

/** Returns the short IDs of the servers on these members, as `cluster/status` names their connections. */
export function memberServerIds(members: readonly MemberObservation[]): string[] {
  return members.flatMap((seen) => {
    const [status, fileId] = [statusOf(seen), diskOf(seen)?.file?.serverId];
    return [status?.nickname, status?.serverId?.short, fileId?.slice(0, 4)].filter((id) => id !== undefined);
  });
}

/** Returns the status of each server that has joined this cluster. */
export function statusesOfCluster(
  members: readonly MemberObservation[],
  clusterId: string | undefined,
): ClusterStatus[] {
  return members
    .flatMap((seen) => statusOf(seen) ?? [])
    .filter(
      ({ clusterId: id, state }) => typeof id === "object" && id.uuid === clusterId && state !== "joining cluster",
    );
}

/** Returns the short IDs of servers on other hosts that are connected to a member that does not list them. */
export function unknownServerIds(members: readonly MemberObservation[], clusterId: string | undefined): string[] {
  const known = [ANONYMOUS, ...memberServerIds(members)];
  const unlisted = statusesOfCluster(members, clusterId).flatMap(({ connections = [], servers = [] }) =>
    connections
      .filter(({ direction }) => direction === "in")
      .map(({ nickname }) => nickname)
      .filter((nickname) => !servers.some((server) => server.nickname === nickname)),
  );
  return [...new Set(unlisted)].filter((id) => !known.includes(id));
}
