/** Decides which identity records are written to the members. `survey/recorded-evidence.ts` interprets them. */
import type {
  DatabaseObservation,
  History,
  IdentityRecords,
  KnownCluster,
  MemberObservation,
  Observation,
} from "@ovnha/cluster/core";
import { diskOf, EMPTY_DATABASE, serverRowOf } from "@ovnha/cluster/internal/core";
import {
  type Acceptance,
  acceptanceOf,
  clusterIdOf,
  presentClusters,
  type SiteRecord,
} from "../survey/identity-records.ts";
import { raftMembersOf } from "../survey/raft-members.ts";

export interface MemberUpdate {
  readonly member: string;
  readonly database: string;
  readonly kind: keyof IdentityRecords;
  /** Undefined removes the record. */
  readonly record: SiteRecord | Acceptance | undefined;
}

const REPLACED_MAX = 20;

/** Returns what a keeper has to write or remove. The list is empty if the records are current, as on every healthy site. */
export function siteRecordUpdates(
  seen: DatabaseObservation,
  { clusterId, ancestors, content }: KnownCluster,
  backups: SiteRecord["backups"],
): MemberUpdate[] {
  if (clusterId === undefined) return [];
  const present = presentClusters(seen);
  const others = present.filter((id) => id !== clusterId);
  const record: SiteRecord = { version: 1, clusterId, ancestors, content, others, backups };
  const isIntact = raftMembersOf(seen).every((member) => clusterIdOf(member) === clusterId) && present.length > 0;
  return seen.members.flatMap((member): MemberUpdate[] => {
    const disk = diskOf(member);
    // Without free space in the report, the directory does not exist.
    if (disk?.freeBytes === undefined) return [];
    const stored = disk.identity?.site;
    const place = { member: member.member, database: seen.database, kind: "site" } as const;
    if (isIntact) return stored === undefined ? [] : [{ ...place, record: undefined }];
    const isNeeded = others.includes(clusterIdOf(member) ?? "") || !present.includes(clusterId);
    const isCurrent = stored?.clusterId === clusterId && others.every((id) => stored.others.includes(id));
    return isNeeded && !isCurrent ? [{ ...place, record }] : [];
  });
}

/** Returns the record by which an operator accepts the `running` cluster in place of the `saved` one. */
export function newAcceptance(
  seen: DatabaseObservation,
  running: KnownCluster & { readonly clusterId: string },
  saved: KnownCluster | undefined,
  nowMs: number,
): Acceptance {
  const { clusterId, content, committed } = running;
  const previous = acceptanceOf(seen);
  const former = [
    ...seen.members.map((member) => diskOf(member)?.identity?.site?.clusterId),
    saved?.clusterId,
    previous?.clusterId,
    ...(previous?.replaces ?? []),
  ];
  const replaces = [...new Set(former)].flatMap((id) => (id === undefined || id === clusterId ? [] : [id]));
  const acceptedMs = Math.max(nowMs, (previous?.acceptedMs ?? 0) + 1);
  return { version: 1, clusterId, acceptedMs, replaces: replaces.slice(0, REPLACED_MAX), content, committed };
}

/**
 * Returns a history with each cluster that has a leader, if no member can have another one. Such a cluster can be accepted although
 * a member is down or wiped, which matters because `recover` does not repair that member until the operator has answered.
 */
export function uncontestedClusters({ databases }: Observation): History {
  const known = databases.flatMap((seen) => {
    const members = raftMembersOf(seen);
    const clusterId = members.map(serverRowOf).find((row) => row?.leader === true && row.connected)?.cid;
    const hasNoOther = (member: MemberObservation): boolean =>
      clusterIdOf(member) === clusterId || (diskOf(member) !== undefined && diskOf(member)?.file === undefined);
    return clusterId !== undefined && members.every(hasNoOther)
      ? [[seen.database, { ...EMPTY_DATABASE, clusterId }]]
      : [];
  });
  return { version: 1, databases: Object.fromEntries(known) };
}
