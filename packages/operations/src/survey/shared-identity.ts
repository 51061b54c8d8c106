/** Combines a machine's saved state with the records on the members, so that all machines agree on the site's own cluster. */
import {
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseObservation,
  diskOf,
  EMPTY_DATABASE,
  type History,
  type IdentityRecords,
  type KnownCluster,
  type MemberObservation,
  type Observation,
  serverRowOf,
  statusOf,
} from "@ovnha/cluster/core";
import type { PlanRecord } from "../plan/record.ts";
import { Lineage } from "./lineage.ts";
import { raftMembersOf } from "./raft-members.ts";

export type SiteRecord = NonNullable<IdentityRecords["site"]>;
export type Acceptance = NonNullable<IdentityRecords["accepted"]>;

const ANCESTORS_MAX = 10;

/**
 * Returns the history updated with the keeper's record, the operator's acceptance and the rebuilds in `plans`.
 * `accepted`: the clusters that an operator has accepted on this machine. A keeper's record does not override those.
 */
export function withSharedIdentity(
  history: History,
  observation: Observation,
  plans: readonly PlanRecord[] = [],
  accepted: readonly string[] = [],
): History {
  const databases = { ...history.databases };
  for (const key of DATABASE_KEYS) {
    const seen = observation.databases.find(({ database }) => database === DATABASE_NAMES[key]);
    if (seen === undefined) continue;
    const saved = databases[seen.database] ?? EMPTY_DATABASE;
    const recorded = afterSiteRecord(saved, seen, accepted);
    const followed = afterRebuilds(recorded, seen, new Lineage(plans, key, recorded), plans);
    // An outdated record can lead back to the saved cluster, whose last commit must not be forgotten.
    const known = afterAcceptance(followed.clusterId === saved.clusterId ? saved : followed, seen);
    if (known === saved) continue;
    databases[seen.database] = { ...(known.clusterId === saved.clusterId ? saved : EMPTY_DATABASE), ...known };
  }
  return { ...history, databases };
}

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

/** Returns the newest acceptance on the members. */
export function acceptanceOf({ members }: DatabaseObservation): Acceptance | undefined {
  const all = members.flatMap((seen) => diskOf(seen)?.identity?.accepted ?? []);
  return all.sort((a, b) => b.acceptedMs - a.acceptedMs)[0];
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
    .filter((record) => acceptance === undefined || !supersedes(acceptance, record, seen))
    .sort((a, b) => (workedAtMs(b) ?? 0) - (workedAtMs(a) ?? 0))[0];
}

/** Returns the latest recorded time at which a cluster was the working one. */
export function workedAtMs({ content, committed }: KnownCluster): number | undefined {
  const times = [content?.atMs, committed?.atMs].filter((ms) => ms !== undefined);
  return times.length === 0 ? undefined : Math.max(...times);
}

function afterSiteRecord(saved: KnownCluster, seen: DatabaseObservation, accepted: readonly string[]): KnownCluster {
  const record = siteRecordOf(seen);
  if (record === undefined || !overrides(record, saved, presentClusters(seen), accepted)) return saved;
  const { clusterId, ancestors, content } = record;
  return { clusterId, ancestors, content };
}

function overrides(
  record: SiteRecord,
  saved: KnownCluster,
  present: readonly string[],
  accepted: readonly string[],
): boolean {
  const { clusterId } = saved;
  if (clusterId === undefined) return true;
  if (clusterId === record.clusterId || saved.ancestors?.includes(record.clusterId)) return false;
  // This machine first saw the site after the wipe. If the members have both clusters, their files decide.
  if (present.includes(clusterId)) return !present.includes(record.clusterId) && !accepted.includes(clusterId);
  if (record.ancestors?.includes(clusterId) || record.others.includes(clusterId)) return true;
  return (workedAtMs(record) ?? 0) > (workedAtMs(saved) ?? 0);
}

function afterRebuilds(
  known: KnownCluster,
  seen: DatabaseObservation,
  lineage: Lineage,
  plans: readonly PlanRecord[],
): KnownCluster {
  const present = presentClusters(seen);
  if (known.clusterId === undefined || present.every((id) => id === known.clusterId)) return known;
  const followed = lineage.follow(known.clusterId, new Set(present));
  const clusterId = present.includes(followed) ? followed : (createdLater(known, present, plans) ?? followed);
  if (clusterId === known.clusterId) return known;
  const family = lineage.generations(clusterId);
  const ancestors = family.slice(0, family.indexOf(clusterId)).slice(-ANCESTORS_MAX);
  return { clusterId, ...(ancestors.length > 0 && { ancestors }) };
}

/**
 * Returns the members' only cluster, if a plan created it after the known one last worked. The record of a restore on
 * wiped members names the cluster of its backup, which may be older than the known one.
 */
function createdLater(
  known: KnownCluster,
  present: readonly string[],
  plans: readonly PlanRecord[],
): string | undefined {
  const [id, ...others] = present;
  const workedMs = workedAtMs(known);
  if (id === undefined || others.length > 0 || workedMs === undefined || known.ancestors?.includes(id))
    return undefined;
  const isCreated = plans
    .filter(({ stage, atMs }) => (stage === "placed" || stage === "done") && atMs > workedMs)
    .flatMap(({ successions }) => successions)
    .some(({ to, source }) => to === id && source !== undefined);
  return isCreated ? id : undefined;
}

/** Each acceptance is applied once, so that it never hides a later loss. */
function afterAcceptance(known: KnownCluster, seen: DatabaseObservation): KnownCluster {
  const acceptance = acceptanceOf(seen);
  if (acceptance === undefined) return known;
  const { clusterId, acceptedMs, content, committed } = acceptance;
  if (clusterId !== known.clusterId)
    return supersedes(acceptance, known, seen) ? { clusterId, acceptedMs, committed } : known;
  if (acceptedMs <= (known.acceptedMs ?? 0)) return known;
  const hasShrunk =
    (content?.cells ?? 0) < (known.content?.cells ?? 0) ||
    (content?.networkRows ?? 0) < (known.content?.networkRows ?? 0);
  return { ...known, acceptedMs, committed, content: hasShrunk ? content : known.content };
}

/** Whether the accepted cluster replaces the known one. A member that returns with an old disk also has an old acceptance. */
function supersedes(acceptance: Acceptance, known: KnownCluster, seen: DatabaseObservation): boolean {
  const { clusterId, acceptedMs, replaces } = acceptance;
  const present = presentClusters(seen);
  if (!present.includes(clusterId) || known.ancestors?.includes(clusterId)) return false;
  if (known.clusterId === undefined) return present.length === 1;
  if (present.includes(known.clusterId) || acceptedMs <= (known.acceptedMs ?? 0)) return false;
  if (replaces.includes(known.clusterId)) return true;
  const workedMs = workedAtMs(known);
  if (workedMs !== undefined) return acceptedMs > workedMs;
  return raftMembersOf(seen).every((member) => clusterIdOf(member) === clusterId);
}
