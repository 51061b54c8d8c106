/** What is known about one database before anything is decided. */
import type { DatabaseObservation, Observation, Voter } from "@ovnha/cluster/core";
import {
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  databasesOf,
  majorityOf,
  type Site,
  viewDatabase,
  weightOf,
} from "@ovnha/cluster/internal/core";
import type { DatabaseEvidence } from "@ovnha/cluster/internal";
import { clustersOf, hasLeader } from "./clusters.ts";
import { expectedBy, expectedTimerMs, judge, type Judged } from "./conditions.ts";
import { type PlanRecord, unfinishedRecords } from "../plan/record.ts";
import { abandonedPlans, isAbandonedRestore, isPreparedBy, wasWrittenSince } from "./commit-point.ts";
import { memberOf } from "../plan/site.ts";
import { evidenceOf } from "./evidence.ts";
import type { SourceFacts } from "./facts.ts";
import { Lineage } from "./lineage.ts";
import { type Identity, identify, type SurveyedDatabase } from "./own-cluster.ts";
import { listedByAuthority, withProtocolInUse } from "./protocol.ts";
import { findRelays, markRelays } from "./relays.ts";
import {
  isLeaving,
  isListedAs,
  isSameAddress,
  isWhole,
  type Listed,
  lastIndexOf,
  newestFirst,
  ownerOf,
  type Server,
  serverOf,
} from "./server.ts";
import { type Acceptance, acceptanceOf, acceptedClusters, type SiteRecord, siteRecordOf } from "./identity-records.ts";
import type { Evidence } from "./survey.ts";

export interface Situation extends Identity {
  readonly key: DatabaseKey;
  readonly database: string;
  readonly options: Evidence;
  readonly judged: Judged;
  readonly servers: readonly Server[];
  readonly lineage: Lineage;
  readonly evidence: DatabaseEvidence;
  /** The plans whose new clusters have no claim to be the site's. */
  readonly abandoned: readonly PlanRecord[];
  /** The files that those plans have made, of both databases. They are not in `options.setAside`. */
  readonly prepared: readonly SourceFacts[];
  /** What a keeper has recorded on members that lack the cluster that it knows. */
  readonly siteRecord: SiteRecord | undefined;
  /** The newest acceptance on the members. */
  readonly acceptance?: Acceptance | undefined;
  /** The leader, if it has a quorum. One that is leaving does not count: it tells clients that it is disconnected, and soon resigns. */
  readonly leader: Server | undefined;
  /** The valid list of members: that of the leader, or else that of the newest log. */
  readonly listed: readonly Listed[];
  readonly timerMs: number;
  /** Every database of the site has a quorum, and no critical finding. */
  readonly isSiteServing?: boolean | undefined;
}

/** Returns the situation of each of OVN's databases that was observed, Northbound first. */
export function situationsOf(site: Site, observation: Observation, evidence: Evidence): Situation[] {
  const accepted = [...(evidence.accepted ?? []), ...acceptedClusters(observation)];
  const abandoned = abandonedPlans(evidence, observation);
  const setAside = evidence.setAside?.filter((file) => !isPreparedBy(abandoned, file));
  const prepared =
    evidence.setAside?.filter((file) => isPreparedBy(abandoned, file) && !isEmpty(abandoned, file)) ?? [];
  const options = expectedBy(site, { ...evidence, accepted, setAside });
  const marked = markRelays(observation, findRelays(site, observation, evidence));
  const databases = DATABASE_KEYS.flatMap((key): SurveyedDatabase[] => {
    const seen = marked.databases.find(({ database }) => database === DATABASE_NAMES[key]);
    if (seen === undefined) return [];
    const past = options.history?.databases[seen.database];
    const lineage = new Lineage(options.hosts?.records, key, past?.ancestors === undefined ? siteRecordOf(seen) : past);
    const found = { key, seen, servers: serversOf(site, key, seen, options), lineage, options, abandoned };
    return [{ ...found, evidence: evidenceOf(found), acceptance: acceptanceOf(seen) }];
  });
  const situations = identify(databases, observation.endedMs).flatMap(
    (database) => situationOf(marked, database, prepared) ?? [],
  );
  const isSiteServing = databasesOf(site).every((key) => situations.some((one) => one.key === key && isServing(one)));
  return situations.map((situation) => ({ ...situation, isSiteServing }));
}

/** An abandoned plan has made this file from a schema, so it is nobody's last copy of any data. */
function isEmpty(abandoned: readonly PlanRecord[], { cid }: SourceFacts): boolean {
  return abandoned.some(({ successions }) => successions.some(({ to, source }) => to === cid && source?.isEmpty));
}

function isServing({ leader, judged }: Situation): boolean {
  // A blocked member is only missing, like any stopped one.
  const faults = judged.verdict.findings.filter(({ code }) => code !== "guard-blocked");
  return leader !== undefined && !faults.some((finding) => weightOf(finding) === "critical");
}

function serversOf(site: Site, key: DatabaseKey, seen: DatabaseObservation, options: Evidence): Server[] {
  const { expected, history, hosts } = options;
  const past = history?.databases[seen.database];
  const known = expected?.clusterIds?.[seen.database] ?? past?.clusterId;
  const asWritten = viewDatabase(seen, { ...past, clusterId: known }).members.flatMap((view) => {
    const member = memberOf(site, view.member);
    return member === undefined ? [] : [serverOf(member, key, view, hosts)];
  });
  const inUse = listedByAuthority(asWritten);
  return asWritten.map(({ member, view }) => serverOf(withProtocolInUse(inUse, member, key), key, view, hosts));
}

function situationOf(
  observation: Observation,
  { seen, servers: found, ...identified }: SurveyedDatabase & Identity,
  prepared: readonly SourceFacts[],
): Situation | undefined {
  const { key, options, clusterId } = identified;
  const { expected, history } = options;
  const { database } = seen;
  const past = history?.databases[database];
  const pinned = clusterId === undefined ? expected : { ...expected, clusterIds: { [database]: clusterId } };
  const judged = judge({ ...observation, databases: [seen] }, { ...options, expected: pinned }).get(database);
  if (judged === undefined) return undefined;
  const ours = found.filter((server) => clusterId !== undefined && server.clusterId === clusterId);
  const hasQuorum = ["yes", "presumed", "at-risk", "own"].includes(judged.verdict.quorum.state);
  const elected = hasQuorum ? ours.find(({ name }) => name === judged.view.leader?.member) : undefined;
  const leader = elected !== undefined && isLeaving(elected) ? undefined : elected;
  const authority = leader ?? ours.filter(({ listed }) => listed.length > 0).sort(newestFirst)[0];
  const whole = ours.flatMap(({ id = "", address = "", listed }) => [{ id, address }, ...listed]).filter(isWhole);
  const listed = (authority?.listed ?? []).map(
    ({ id, address }) =>
      whole.find((line) => line.id.startsWith(id) && line.address === address) ?? {
        id: past?.serverIds[`${id}@${address}`] ?? id,
        address,
      },
  );
  // If no file of the cluster is left, one that a start script has created shows which timer the site is set up with.
  const [timerMs = expectedTimerMs(options, database) ?? judged.view.timerMs] = [authority ?? [], found]
    .flat()
    .flatMap(({ view, file }) => view.status?.electionTimer?.ms ?? file?.electionTimerMs ?? []);
  const servers = withOwnAddresses(found, key);
  const siteRecord = siteRecordOf(seen);
  return { ...identified, database, judged, servers, prepared, siteRecord, leader, listed, timerMs };
}

/** A copy of another member's file says nothing about the address of this one. */
function withOwnAddresses(servers: readonly Server[], key: DatabaseKey): Server[] {
  return servers.map((server) =>
    ownerOf(server, servers, key) === undefined ? server : { ...server, address: server.member.addresses[key] },
  );
}

/** The listed servers at addresses that no member of the site has. */
export function strangersOf({ servers, listed }: Pick<Situation, "servers" | "listed">): Listed[] {
  return listed.filter(({ address }) => !servers.some((server) => isSameAddress(server.address, address)));
}

/** The listed ids at the address of a server, its own included. */
export function idsAt({ listed }: Situation, server: Server): Listed[] {
  return listed.filter(({ address }) => isSameAddress(address, server.address));
}

export function isListed({ listed, clusterId }: Situation, server: Server): boolean {
  return server.clusterId === clusterId && listed.some((line) => isListedAs(server, line));
}

export function voterOf({ judged }: Situation, { id, address }: Listed): Voter | undefined {
  return judged.verdict.quorum.voters.find((voter) => id.startsWith(voter.short) && voter.address === address);
}

/** Whether another member has heard this id within an election timer. */
export function isHeard(situation: Situation, line: Listed): boolean {
  const voter = voterOf(situation, line);
  return voter !== undefined && !voter.isGhost && voter.heardBy.length > 0;
}

/** Whether a confirmed finding with one of these codes names the server. */
export function hasFinding({ judged }: Situation, { name, address }: Server, ...codes: readonly string[]): boolean {
  return judged.verdict.findings.some(
    ({ code, members, isConfirmed }) =>
      isConfirmed && codes.includes(code) && members.some((text) => text === name || text.endsWith(`(${address})`)),
  );
}

/** Whether the server has met an entry that it cannot apply. It then refuses every write until it gets another file. */
export function isInconsistent({ view: { seen } }: Server): boolean {
  return seen.storage?.ok === true && !seen.storage.value.ok && seen.storage.value.text.includes("inconsistent");
}

/**
 * Returns the highest index up to which a log can match the cluster's. An isolated leader appends entries that are never committed,
 * so a log that ends in an earlier term than a known commit lacks that commit, however long it is.
 */
export function validUntil({ database, clusterId, options }: Situation, { index, term }: Server["log"]): number {
  const { clusterId: knownId, committed } = options.history?.databases[database] ?? {};
  if (knownId !== clusterId || committed === undefined || term === undefined || term >= committed.term) return index;
  return Math.min(index, committed.index - 1);
}

/** Whether the members' own files may be too few, or too broken, to bring the cluster back. */
export function mayNeedSource(situation: Situation): boolean {
  const { servers, listed } = situation;
  const usable = servers.filter(
    (server) =>
      isListed(situation, server) &&
      server.flaw === undefined &&
      server.movedTo === undefined &&
      !isInconsistent(server),
  );
  return listed.length === 0 || usable.length < majorityOf(listed.length);
}

/** Whether an interrupted plan has begun to move the files of this database, and has not put its new ones in place. */
export function isBeingReplaced({ key, options, abandoned }: Situation): boolean {
  return unfinishedRecords(options.hosts?.records ?? []).some(
    (record) =>
      record.stage === "moved" &&
      !abandoned.includes(record) &&
      record.successions.some(({ database, source }) => database === key && source !== undefined),
  );
}

/** A cluster that began empty within the last days is below this log index. One that ovnha has made is far above it. */
const NEW_INDEX_MAX = 1_000_000;

/** Whether a cluster in place may have been created by a wiped member. */
export function mayBeNew({ servers }: Situation): boolean {
  return [...clustersOf(servers).values()].some((own) => own.every(({ log }) => log.index < NEW_INDEX_MAX));
}

/** Returns the leader whose cluster is checked against its backups: the site's, or else that of a rival which has backups. */
export function checkedLeader({ key, leader, servers, options }: Situation): Server | undefined {
  const backedUp = (options.clusterBackups?.[key] ?? []).map(({ clusterId }) => clusterId);
  return leader ?? servers.find((server) => hasLeader([server]) && backedUp.includes(server.clusterId ?? ""));
}

/** Returns the restores that were abandoned before they had replaced any data, since a plan last changed the database. The newest is first. */
export function abandonedRestores({ key, options, abandoned }: Situation): PlanRecord[] {
  const plans = (options.hosts?.records ?? [])
    .filter((record) => record.kind === "restore" || !abandoned.includes(record))
    .filter(({ successions }) => successions.some((one) => one.database === key));
  const end = plans.findIndex((record) => record.stage === "undone" || !isAbandonedRestore(record, abandoned));
  return end < 0 ? plans : plans.slice(0, end);
}

/**
 * Returns the clusters that abandoned plans have made from the site's cluster, and whose data that cluster may have lost since. Its log
 * is shorter now, or it has gone back into service although a rebuild had seemed necessary.
 *
 * For example, two disks are wiped, and the rebuild from the third is interrupted. Then the two members return from old snapshots.
 */
export function preparedAhead({ key, clusterId, servers, abandoned }: Situation): string[] {
  const own = servers.filter((server) => server.clusterId === clusterId);
  const lastIndex = Math.max(...own.map(lastIndexOf));
  return abandoned.flatMap((record) => {
    const isBack =
      record.kind !== "restore" && record.stage !== "undone" && (hasLeader(own) || wasWrittenSince(record, own));
    return record.successions
      .filter(({ database, source }) => database === key && source !== undefined && source.clusterId === clusterId)
      .filter(({ source }) => isBack || (source?.index ?? 0) > lastIndex)
      .map(({ to }) => to);
  });
}

/** Returns a server of the site's cluster that can answer a select. One with unapplied entries and no leader never does. */
export function readableServer({ leader, servers, clusterId }: Situation): Server | undefined {
  return (
    leader ??
    servers.find(
      (server) =>
        server.state === "answers" && server.clusterId === clusterId && (server.view.status?.unapplied ?? 0) === 0,
    )
  );
}
