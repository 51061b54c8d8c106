/** Decides what the keeper tells the backup processes that share its backup directory. */
import type { ClusterNote } from "@ovnha/backup/internal";
import type { History, Observation } from "@ovnha/cluster/core";
import { statusOf } from "@ovnha/cluster/internal/core";
import { acceptanceOf, clusterIdOf, presentClusters } from "../survey/identity-records.ts";

/** Returns a note for each cluster on the members. Only a leader's timer counts, because another member's may be outdated. */
export function clusterNotes({ databases }: Observation, history: History): ClusterNote[] {
  return databases.flatMap((seen) => {
    const { clusterId: ownId, acceptedMs } = history.databases[seen.database] ?? {};
    const acceptance = acceptanceOf(seen);
    const { rows, index } = acceptance?.acceptedMs === acceptedMs ? (acceptance ?? {}) : {};
    return presentClusters(seen).map((clusterId) => {
      const statuses = seen.members.filter((member) => clusterIdOf(member) === clusterId).map(statusOf);
      return {
        clusterId,
        electionTimerMs: statuses.find((status) => status?.role === "leader")?.electionTimer?.ms,
        isUnaccepted: ownId !== undefined && ownId !== clusterId,
        ...(ownId === clusterId && acceptedMs !== undefined && { isAccepted: true as const, acceptedMs, rows, index }),
      };
    });
  });
}
