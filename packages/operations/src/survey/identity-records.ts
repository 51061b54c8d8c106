/** Reads the keeper's record and the operator's acceptance from the members' disks, and which clusters the members have. */
import type {
  DatabaseObservation,
  IdentityRecords,
  KnownCluster,
  MemberObservation,
  Observation,
} from "@ovnha/cluster/core";
import { diskOf, serverRowOf, statusOf } from "@ovnha/cluster/internal/core";

export type SiteRecord = NonNullable<IdentityRecords["site"]>;
export type Acceptance = NonNullable<IdentityRecords["accepted"]>;
export type StandaloneAcceptance = NonNullable<IdentityRecords["acceptedStandalone"]>;

/** Returns the cluster of a member's server, or else that of its file. */
export function clusterIdOf(seen: MemberObservation): string | undefined {
  const reported = statusOf(seen)?.clusterId;
  return typeof reported === "object" ? reported.uuid : (serverRowOf(seen)?.cid ?? diskOf(seen)?.file?.clusterId);
}

/** Returns the clusters whose data the members have, sorted. A server that is still joining has no data. */
export function presentClusters({ members }: DatabaseObservation): string[] {
  const joined = members.filter((seen) => {
    const status = statusOf(seen);
    return status === undefined ? diskOf(seen)?.file?.hasJoined !== false : status.state !== "joining cluster";
  });
  return [...new Set(joined.flatMap((seen) => clusterIdOf(seen) ?? []))].sort();
}

/** Returns the newest acceptance on the members. An admitted bootstrap counts as one. */
export function acceptanceOf(seen: DatabaseObservation): Acceptance | undefined {
  return admittedAcceptance(seen) ?? storedAcceptance(seen);
}

/**
 * Returns the acceptance that follows from an admitted bootstrap, until somebody has stored it. The new cluster must be the only one
 * on the members: beside a survivor of the old cluster, the operator has to choose.
 */
export function admittedAcceptance(seen: DatabaseObservation): Acceptance | undefined {
  const starts = seen.members.flatMap((member) => {
    const start = diskOf(member)?.admittedStart;
    return start === undefined ? [] : { ...start, clusterId: clusterIdOf(member) };
  });
  if (starts.length === 0) return undefined;
  const [clusterId, second] = presentClusters(seen);
  const [first] = starts.filter((start) => start.clusterId === clusterId).sort((a, b) => a.atMs - b.atMs);
  if (clusterId === undefined || second !== undefined || first === undefined) return undefined;
  // A member can also use its admission to join the old cluster again.
  if (first.replaces.includes(clusterId)) return undefined;
  const stored = storedAcceptance(seen);
  const isOutdated =
    stored !== undefined && stored.acceptedMs > first.atMs && !first.replaces.includes(stored.clusterId);
  if (stored?.clusterId === clusterId || isOutdated) return undefined;
  return { version: 1, clusterId, acceptedMs: first.atMs, replaces: first.replaces };
}

function storedAcceptance({ members }: DatabaseObservation): Acceptance | undefined {
  const all = members.flatMap((seen) => diskOf(seen)?.identity?.accepted ?? []);
  return all.sort((a, b) => b.acceptedMs - a.acceptedMs)[0];
}

/** Returns whether a member's server, or else its file, is a standalone database. */
export function isStandalone(seen: MemberObservation): boolean {
  return (serverRowOf(seen)?.model ?? diskOf(seen)?.file?.format) === "standalone";
}

/**
 * Returns when an operator accepted the standalone database, for as long as the members have one and no cluster. An admitted bootstrap
 * counts as an acceptance.
 */
export function standaloneAcceptedMs(seen: DatabaseObservation): number | undefined {
  return admittedStandaloneMs(seen) ?? storedStandaloneMs(seen);
}

/**
 * Returns when a site's only server used an admission to create a standalone database, until somebody has stored that acceptance.
 * The server must run, because a start script may still convert the file to a cluster.
 */
export function admittedStandaloneMs(seen: DatabaseObservation): number | undefined {
  const [only, second] = seen.members;
  if (only === undefined || second !== undefined || serverRowOf(only)?.model !== "standalone") return undefined;
  const atMs = diskOf(only)?.admittedStart?.atMs;
  return atMs !== undefined && atMs > (storedStandaloneMs(seen) ?? 0) ? atMs : undefined;
}

function storedStandaloneMs(seen: DatabaseObservation): number | undefined {
  const times = seen.members.flatMap((member) => diskOf(member)?.identity?.acceptedStandalone?.acceptedMs ?? []);
  const isInForce = times.length > 0 && seen.members.some(isStandalone) && presentClusters(seen).length === 0;
  return isInForce ? Math.max(...times) : undefined;
}

/** Returns whether an operator has accepted a standalone database since a known cluster last worked. */
export function isReplacedByStandalone(known: KnownCluster, seen: DatabaseObservation): boolean {
  return (standaloneAcceptedMs(seen) ?? 0) > (workedAtMs(known) ?? 0);
}

/** Returns the clusters that an operator has accepted on any machine, unless a keeper has seen another one replace them since. */
export function acceptedClusters({ databases }: Observation): string[] {
  return databases.flatMap((seen) => {
    const id = acceptanceOf(seen)?.clusterId;
    return id === undefined || siteRecordOf(seen)?.others.includes(id) ? [] : [id];
  });
}

/** Returns the keeper's record. It expires when a cluster appears that it does not list, or when an operator accepts another. */
export function siteRecordOf(seen: DatabaseObservation): SiteRecord | undefined {
  const present = presentClusters(seen);
  const acceptance = acceptanceOf(seen);
  return seen.members
    .flatMap((member) => diskOf(member)?.identity?.site ?? [])
    .filter(({ clusterId, others }) => present.every((id) => id === clusterId || others.includes(id)))
    .filter((record) => acceptance === undefined || !isWithdrawn(record, acceptance, present))
    .filter((record) => !isReplacedByStandalone(record, seen))
    .sort((a, b) => (workedAtMs(b) ?? 0) - (workedAtMs(a) ?? 0))[0];
}

/** Returns the latest recorded time at which a cluster was the working one. */
export function workedAtMs({ content, committed }: KnownCluster): number | undefined {
  const times = [content?.atMs, committed?.atMs].filter((ms) => ms !== undefined);
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Returns whether an operator has accepted a cluster on the members against this record, or after it. */
function isWithdrawn(record: SiteRecord, acceptance: Acceptance, present: readonly string[]): boolean {
  const { clusterId, acceptedMs, replaces, discards = [] } = acceptance;
  if (!present.includes(clusterId)) return false;
  if (present.includes(record.clusterId)) return discards.includes(record.clusterId);
  return replaces.includes(record.clusterId) || acceptedMs > (workedAtMs(record) ?? 0);
}
