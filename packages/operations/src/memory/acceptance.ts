/** Finds out which cluster an operator means to accept. */
import type { DatabaseObservation, MemberObservation, Observation } from "@ovnha/cluster/core";
import { diskOf, serverRowOf, type Site, statusOf } from "@ovnha/cluster/internal/core";
import { advised, isSameAddress, ovnha, type Sentences } from "@ovnha/cluster/internal";
import type { PlanCode, PlanFinding } from "../plan/plan.ts";
import { keyOfDatabase, memberOf } from "../plan/site.ts";
import { clusterIdOf, isStandalone, presentClusters } from "../survey/identity-records.ts";
import { raftMembersOf } from "../survey/raft-members.ts";

/** A cluster on the members. The standalone databases together count as one, without an ID. */
export type PresentCluster = { readonly clusterId: string | undefined; readonly members: readonly string[] };

/** What is accepted for one database. */
export type Selection = {
  readonly database: string;
  readonly kept: PresentCluster;
  readonly others: readonly PresentCluster[];
  /** The members whose cluster is unknown. */
  readonly unread: readonly string[];
  /** The clusters that a recovery may discard afterwards. It is empty unless the operator has been shown them. */
  readonly discards: readonly string[];
};

export type Selections = { readonly selected: readonly Selection[]; readonly refusals: readonly PlanFinding[] };

/**
 * Returns the clusters whose IDs begin with `prefixes`. Without prefixes, it returns each database's only cluster, and refuses a
 * database that has several or may have.
 */
export function selectClusters(site: Site, { databases }: Observation, prefixes: readonly string[]): Selections {
  const results =
    prefixes.length === 0
      ? databases.map((seen) => selectOnly(site, seen))
      : prefixes.map((prefix) => selectNamed(databases, prefix));
  const selected = results.filter((result) => "kept" in result);
  const refusals = results.filter((result) => "code" in result);
  const twice = selected.find((one) => selected.some((other) => other !== one && other.database === one.database));
  if (twice === undefined) return { selected, refusals };
  const text = `${twice.database}: only one cluster can be accepted`;
  return { selected: [], refusals: [refusal("SECOND_CLUSTER", text, "name one cluster for each database")] };
}

/** Returns the selection of a bootstrap, which keeps none of the members' data. */
export function selectNothing(seen: DatabaseObservation): Selection {
  const kept = { clusterId: undefined, members: [] };
  return { database: seen.database, kept, others: clustersIn(seen), unread: unreadIn(seen), discards: [] };
}

function selectOnly(site: Site, seen: DatabaseObservation): Selection | PlanFinding {
  const { database } = seen;
  const clusters = clustersIn(seen);
  const [only, second] = clusters;
  if (only === undefined)
    return refusal("NOT_HEALTHY", `${database}: no member that responds has any data to accept`, {
      text: "to find a backup or an earlier database file, run {command}",
      command: ovnha("recover"),
    });
  if (second !== undefined)
    return refusal("SECOND_CLUSTER", `${database}: the members have different clusters`, clusters.map(adviceToName));
  // A member that this cluster lists has joined it, and so has no other.
  const unlisted = unreadIn(seen).filter((name) => !isListed(site, seen, name));
  if (unlisted.length === 0 || only.clusterId === undefined) return selectionOf(seen, only.clusterId);
  const text = `${database}: ${unlisted.join(", ")} cannot be read, and may have another cluster with your data`;
  return refusal("SECOND_CLUSTER", text, ["check that first, if you can.", adviceToName(only)]);
}

function selectNamed(databases: readonly DatabaseObservation[], prefix: string): Selection | PlanFinding {
  const all = databases.flatMap((seen) => presentClusters(seen).map((clusterId) => ({ seen, clusterId })));
  const [match, second] = all.filter(({ clusterId }) => prefix !== "" && clusterId.startsWith(prefix.toLowerCase()));
  if (match !== undefined && second === undefined) return selectionOf(match.seen, match.clusterId);
  if (match !== undefined)
    return refusal("SECOND_CLUSTER", `several cluster IDs begin with ${prefix}`, "give more digits of the ID");
  const found = all.map(({ seen, clusterId }) => `${clusterId.slice(0, 8)} (${seen.database})`).join(", ") || "none";
  return refusal("NOT_THE_MEMBER", `no member has a cluster whose ID begins with "${prefix}". Found: ${found}`, {
    text: "to return to a cluster that is only in the backups, run {command}",
    command: ovnha("restore", "BACKUP"),
  });
}

function selectionOf(seen: DatabaseObservation, clusterId: string | undefined): Selection {
  const clusters = clustersIn(seen);
  const kept = clusters.find((cluster) => cluster.clusterId === clusterId) ?? { clusterId, members: [] };
  const others = clusters.filter((cluster) => cluster !== kept);
  return { database: seen.database, kept, others, unread: unreadIn(seen), discards: [] };
}

function clustersIn(seen: DatabaseObservation): PresentCluster[] {
  const namesOf = (belongs: (member: MemberObservation) => boolean): string[] =>
    raftMembersOf(seen).flatMap((member) => (belongs(member) ? member.member : []));
  const clusters = presentClusters(seen).map((clusterId) => ({
    clusterId,
    members: namesOf((member) => !isStandalone(member) && clusterIdOf(member) === clusterId),
  }));
  return [...clusters, { clusterId: undefined, members: namesOf(isStandalone) }].filter(
    ({ members }) => members.length > 0,
  );
}

function unreadIn(seen: DatabaseObservation): string[] {
  const isUnread = (member: MemberObservation): boolean => {
    const disk = diskOf(member);
    const isKnown = clusterIdOf(member) !== undefined || serverRowOf(member) !== undefined;
    return !isKnown && (disk === undefined || (disk.file !== undefined && disk.file.format === undefined));
  };
  return raftMembersOf(seen).flatMap((member) => (isUnread(member) ? member.member : []));
}

/** Returns whether the Raft configuration of the database's only cluster has a member's address. */
function isListed(site: Site, { database, members }: DatabaseObservation, name: string): boolean {
  const key = keyOfDatabase(database);
  const address = key && memberOf(site, name)?.addresses[key];
  const listed = members.flatMap(
    (seen) => statusOf(seen)?.servers?.map((line) => line.address) ?? Object.values(diskOf(seen)?.file?.servers ?? {}),
  );
  return address !== undefined && listed.some((other) => isSameAddress(other, address));
}

function adviceToName({ clusterId, members }: PresentCluster): Sentences {
  const place = members.join(", ");
  return clusterId === undefined
    ? {
        text: `To keep the standalone database on ${place}, copy its file here and run {command}.`,
        command: ovnha("restore", "FILE"),
      }
    : { text: `To keep the cluster on ${place}, run {command}.`, command: ovnha("accept", clusterId.slice(0, 8)) };
}

function refusal(code: PlanCode, text: string, remedy: Sentences): PlanFinding {
  return { code, text, ...advised(remedy) };
}
