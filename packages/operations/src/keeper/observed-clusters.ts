/** What a keeper learns about the site's cluster in each round, to decide later whether a surviving file has the newest data. */
import type { History, MemberObservation, Observation, ServerRow } from "@ovnha/cluster/core";
import { serverRowOf } from "@ovnha/cluster/internal/core";
import { memberServerIds, statusesOfCluster, unknownServerIds } from "../survey/unknown-servers.ts";
import { raftMembersOf } from "../survey/raft-members.ts";

export interface ObservedCluster {
  /** The highest log index that a server has applied, and when the keeper first saw it, in ms since 1970. */
  readonly commit?: { readonly index: number; readonly atMs: number } | undefined;
  /** The last log index that each server had applied while it was connected, by server ID. */
  readonly applied: Readonly<Record<string, number>>;
  /** The Raft addresses in the cluster's configuration. After every member is wiped, no file shows them. */
  readonly addresses?: readonly string[] | undefined;
  /** The short IDs of the servers that have run on the site's members, the newest last. */
  readonly memberServers: readonly string[];
  /** The short IDs of servers elsewhere that had a Raft connection to a member that did not list them. */
  readonly unknownServers: readonly string[];
}

/** By cluster ID, or by {@link standaloneKey}. */
export type ObservedClusters = Readonly<Record<string, ObservedCluster>>;

const NOTHING_OBSERVED: ObservedCluster = { applied: {}, memberServers: [], unknownServers: [] };
const CLUSTERS_MAX = 8;
const SERVERS_MAX = 32;

/** Adds an observation of the clusters that the history knows as the site's own. */
export function learnClusters(before: ObservedClusters, observation: Observation, history: History): ObservedClusters {
  const updates = observation.databases.flatMap((observed): (readonly [string, ObservedCluster])[] => {
    const { database } = observed;
    const members = raftMembersOf(observed);
    const clusterId = history.databases[database]?.clusterId;
    if (clusterId === undefined) return servingStandalone(database, members, observation.endedMs);
    const past = before[clusterId] ?? NOTHING_OBSERVED;
    const commit = lastCommit(past, clusterId, members, observation.endedMs);
    return [
      [
        clusterId,
        {
          commit,
          applied: appliedIndexes(past, clusterId, members),
          addresses: listedAddresses(past, clusterId, members),
          ...serversSeen(past, clusterId, members),
        },
      ] as const,
    ];
  });
  const others = Object.entries(before).filter(([id]) => !updates.some(([updated]) => updated === id));
  return Object.fromEntries([...others, ...updates].slice(-CLUSTERS_MAX));
}

/** Returns the name under which a standalone database is observed. Its `commit` has no index, only the time at which it last served. */
export function standaloneKey(database: string): string {
  return `standalone ${database}`;
}

function servingStandalone(
  database: string,
  members: readonly MemberObservation[],
  atMs: number,
): (readonly [string, ObservedCluster])[] {
  const isServing = members.length === 1 && members.every((seen) => serverRowOf(seen)?.model === "standalone");
  const observed = { ...NOTHING_OBSERVED, commit: { index: 0, atMs }, addresses: [] };
  return isServing ? [[standaloneKey(database), observed]] : [];
}

/** Returns the record of a cluster that a rebuild has just created and verified. Its files begin at this log index. */
export function rebuiltCluster(index: number, atMs: number, addresses?: readonly string[]): ObservedCluster {
  return { ...NOTHING_OBSERVED, commit: { index, atMs }, addresses };
}

function lastCommit(
  { commit }: ObservedCluster,
  clusterId: string,
  members: readonly MemberObservation[],
  atMs: number,
): ObservedCluster["commit"] {
  const rows = connectedRows(clusterId, members);
  const hasLeader = rows.some(({ leader }) => leader);
  // A follower alone shows only a lower bound, which says nothing if the keeper has never seen the leader.
  if (commit === undefined && !hasLeader) return undefined;
  const index = Math.max(0, ...rows.map((row) => row.index ?? 0));
  // If all members work with a lower index, they were reset to older files, and the saved index is obsolete.
  const isObsolete = hasLeader && rows.length === members.length && index !== commit?.index;
  return isObsolete || index > (commit?.index ?? 0) ? { index, atMs } : commit;
}

function appliedIndexes(
  past: ObservedCluster,
  clusterId: string,
  members: readonly MemberObservation[],
): ObservedCluster["applied"] {
  const current = connectedRows(clusterId, members).map(({ sid = "", index = 0 }) => [sid, index] as const);
  return Object.fromEntries([...new Map([...Object.entries(past.applied), ...current])].slice(-SERVERS_MAX));
}

/** Only a leader's list shows that a server was removed. */
function listedAddresses(
  past: ObservedCluster,
  clusterId: string,
  members: readonly MemberObservation[],
): ObservedCluster["addresses"] {
  const statuses = statusesOfCluster(members, clusterId);
  const leaders = statuses.filter(({ role }) => role === "leader");
  const listed = (leaders.length > 0 ? leaders : statuses).flatMap(({ servers = [] }) =>
    servers.map(({ address }) => address),
  );
  if (listed.length === 0) return past.addresses;
  const earlier = leaders.length > 0 ? [] : (past.addresses ?? []);
  return [...new Set([...earlier, ...listed])].slice(-SERVERS_MAX);
}

function connectedRows(clusterId: string, members: readonly MemberObservation[]): ServerRow[] {
  return members.flatMap((seen) => serverRowOf(seen) ?? []).filter((row) => row.cid === clusterId && row.connected);
}

function serversSeen(
  past: ObservedCluster,
  clusterId: string,
  members: readonly MemberObservation[],
): Omit<ObservedCluster, "commit" | "applied"> {
  const memberServers = [...new Set([...past.memberServers, ...memberServerIds(members)])].slice(-SERVERS_MAX);
  const unlisted = unknownServerIds(members, clusterId);
  // A leader has every committed entry, so a server that was seen earlier can have nothing newer.
  const earlier = statusesOfCluster(members, clusterId).some(({ role }) => role === "leader")
    ? []
    : past.unknownServers;
  const unknownServers = [...new Set([...earlier, ...unlisted])].filter((id) => !memberServers.includes(id));
  return { memberServers, unknownServers: unknownServers.slice(-SERVERS_MAX) };
}
