/** Decides when to make an emergency copy. Whatever wiped one member may wipe the others before the keeper can repair anything. */
import type { FileFacts } from "@ovnha/cluster/core";
import { clustersOf } from "../survey/clusters.ts";
import type { Server } from "../survey/server.ts";
import type { Situation } from "../survey/situation.ts";
import { hasOtherCluster, hasQuorum } from "./quorum.ts";

/** The newest surviving file of one database. */
export interface RescueSource {
  readonly database: string;
  readonly clusterId: string;
  readonly member: string;
  readonly file: FileFacts;
  /** The index of its last committed entry. */
  readonly index: number;
}

export interface RescueNeed {
  readonly sources: readonly RescueSource[];
  /** Names each wiped member, lost quorum and surviving file. A name that is new in this outage causes a new copy. */
  readonly triggers: readonly string[];
}

/** Returns what to copy if any database has a wiped member or no quorum. A restore needs both databases, so both are copied. */
export function rescueNeed(situations: readonly Situation[]): RescueNeed | undefined {
  const dangers = situations.flatMap((situation) => [
    ...(hasQuorum(situation) === false ? [`${situation.key} quorum`] : []),
    ...situation.servers.filter((server) => isWiped(situation, server)).map(({ name }) => `${situation.key} ${name}`),
  ]);
  if (dangers.length === 0) return undefined;
  // After a power cut, the member with the newest file may be the last to boot.
  const survivors = situations.flatMap((one) => survivorsOf(one).map(({ name }) => `${one.clusterId} on ${name}`));
  return { sources: situations.flatMap(newestFile), triggers: [...dangers, ...survivors] };
}

/** Returns the wiped members behind a lost quorum or a split brain. At other times, a member without data may simply be new. */
export function wipedMembers(situation: Situation): string[] {
  if (!situation.isKnown || (hasQuorum(situation) !== false && !hasOtherCluster(situation))) return [];
  return situation.servers.filter((server) => isWiped(situation, server)).map(({ name }) => name);
}

function survivorsOf({ servers, clusterId }: Situation): Server[] {
  return servers.filter(
    ({ file, flaw }) => flaw === undefined && file?.format === "clustered" && file.clusterId === clusterId,
  );
}

function isWiped({ clusterId, judged }: Situation, server: Server): boolean {
  // A start script may have joined the wiped member again already, which leaves its old server ID behind.
  const hasStaleId = judged.verdict.quorum.voters.some(({ isGhost, address }) => isGhost && address === server.address);
  const hasNoFile = server.disk !== undefined && server.file === undefined;
  return hasStaleId || hasNoFile || server.isJoining || (server.clusterId ?? clusterId) !== clusterId;
}

function newestFile(situation: Situation): RescueSource[] {
  const { database, clusterId, isKnown, servers, leader } = situation;
  // A backup of a newly bootstrapped cluster would mislead a restore. Such a cluster has a leader, or runs beside the real one.
  const isCertain = isKnown || (leader === undefined && clustersOf(servers).size === 1);
  const [newest] = survivorsOf(situation).sort((a, b) => (b.file?.commitIndex ?? 0) - (a.file?.commitIndex ?? 0));
  if (!isCertain || clusterId === undefined || newest?.file === undefined) return [];
  return [{ database, clusterId, member: newest.name, file: newest.file, index: newest.file.commitIndex ?? 0 }];
}
