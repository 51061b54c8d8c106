/** Decides which identity records are written to the members. `survey/recorded-evidence.ts` interprets them. */
import type { DatabaseObservation, KnownCluster } from "@ovnha/cluster/core";
import { type AcceptedData, RECORD_BYTES_MAX } from "@ovnha/cluster/internal";
import { diskOf } from "@ovnha/cluster/internal/core";
import {
  type Acceptance,
  acceptanceOf,
  clusterIdOf,
  presentClusters,
  type SiteRecord,
  type StandaloneAcceptance,
} from "../survey/identity-records.ts";
import { raftMembersOf } from "../survey/raft-members.ts";

export interface MemberUpdate {
  readonly member: string;
  readonly database: string;
  readonly kind: "site" | "accepted";
  /** Undefined removes the record. */
  readonly record: SiteRecord | Acceptance | StandaloneAcceptance | undefined;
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

/** Returns the record by which an operator accepts the `running` cluster in place of the `saved` one, and gives up `discards`. */
export function newAcceptance(
  seen: DatabaseObservation,
  running: KnownCluster & { readonly clusterId: string },
  saved: KnownCluster | undefined,
  nowMs: number,
  discards: readonly string[] = [],
): Acceptance {
  const { clusterId, content, committed } = running;
  const previous = acceptanceOf(seen);
  const former = [
    ...presentClusters(seen),
    ...seen.members.map((member) => diskOf(member)?.identity?.site?.clusterId),
    saved?.clusterId,
    previous?.clusterId,
    ...(previous?.replaces ?? []),
  ];
  const replaces = [...new Set(former)].flatMap((id) => (id === undefined || id === clusterId ? [] : [id]));
  const acceptedMs = Math.max(nowMs, (previous?.acceptedMs ?? 0) + 1);
  return {
    version: 1,
    clusterId,
    acceptedMs,
    replaces: replaces.slice(0, REPLACED_MAX),
    discards: discards.slice(0, REPLACED_MAX),
    content,
    committed,
  };
}

/** Adds the accepted data to a record. A longer record than `RECORD_BYTES_MAX` cannot be read, so it goes without the row counts. */
export function withAcceptedData<Stored extends Acceptance | StandaloneAcceptance>(
  record: Stored,
  { rows, ...position }: AcceptedData,
): Stored {
  const filled = rows && Object.fromEntries(Object.entries(rows).filter(([, count]) => count > 0));
  const whole = { ...record, ...position, rows: filled };
  return JSON.stringify(whole).length <= RECORD_BYTES_MAX ? whole : { ...record, ...position };
}
