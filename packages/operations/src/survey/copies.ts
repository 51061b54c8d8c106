/** Describes the data of one cluster for the permission. */
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { CLOCK_MARGIN_MS, type Cluster, combine, type DatabaseEvidence, isSameLine } from "@ovnha/cluster/internal";
import { type PlanRecord, type Succession, unfinishedRecords } from "../plan/record.ts";
import { clustersOf, hasLeader } from "./clusters.ts";
import { isAbandonedRestore, wasWrittenSince } from "./commit-point.ts";
import { hostFacts } from "./facts.ts";
import type { Acceptance } from "./identity-records.ts";
import { savedFiles } from "./file-evidence.ts";
import type { Lineage } from "./lineage.ts";
import { ownRowsOf } from "./own-rows.ts";
import { lastIndexOf, type Server } from "./server.ts";
import type { ClusterBackups, Evidence } from "./survey.ts";

type Database = {
  readonly key: DatabaseKey;
  readonly options: Evidence;
  readonly servers: readonly Server[];
  readonly lineage: Lineage;
  readonly evidence: DatabaseEvidence;
  readonly abandoned: readonly PlanRecord[];
  readonly acceptance?: Acceptance | undefined;
};

/** How long a plan's record stands for the operator's consent, in ms. */
export const CONSENT_MS = 86_400_000;

/** The data of one cluster, in the members' files or in its backups. Times are in ms since 1970. What is undefined is not known. */
export type Copy = {
  readonly clusterId: string;
  /** The members that have it. Empty for backups. */
  readonly servers: readonly Server[];
  /** Its newest backup. */
  readonly path: string | undefined;
  /** It has the same global row as the source, or a plan has made one of the two from the other. */
  readonly isOnSourceLine: boolean;
  /** The evidence leaves open whether it or the source has the site's data. */
  readonly isDisputed: boolean;
  /** It is one backup that has data which its own cluster has lost. */
  readonly isAheadOfCluster?: boolean | undefined;
  /** It is a file that an abandoned plan has made. */
  readonly isPrepared?: boolean | undefined;
  readonly beganWithRows: boolean;
  /**
   * It is no wipe bootstrap, whatever the clocks say. Its files list a member of the source, but not the other way round, or a plan
   * has replaced it without taking it for one.
   */
  readonly wasDisplaced?: boolean | undefined;
  /** A member's log goes back to the cluster's first entry. Backups and compacted logs only show that it began no later. */
  readonly isBeginningKnown: boolean;
  /** For backups, these are the times of the first and the last one, unless a plan has seen the cluster earlier. */
  readonly firstWriteMs: number | undefined;
  readonly lastWriteMs: number | undefined;
  /** The date of the oldest lock file on its members. */
  readonly firstUsedMs?: number | undefined;
  readonly clientRows: number | undefined;
  /** Northbound's client rows, or all rows of Southbound. */
  readonly size: number | undefined;
  /** How many of its rows the source lacks, if they were compared. */
  readonly ownRows: number | undefined;
  /** By a flag, or by the record of a plan that is being continued. */
  readonly isLossAccepted: boolean;
};

export type Copies = {
  readonly source: Pick<Copy, "clusterId" | "lastWriteMs" | "size"> & {
    /** How many members have it. */
    readonly members: number;
    /** The earliest sign of its cluster. */
    readonly firstMs: number | undefined;
    /** One of its backups was read from a running server. An emergency copy can be made long after the cluster has stopped. */
    readonly wasSeenServing?: boolean | undefined;
    /** When an operator last chose it. */
    readonly decidedMs: number | undefined;
    /** When a backup last found it to continue the earlier ones. */
    readonly confirmedMs: number | undefined;
  };
  readonly sourceHasLeader: boolean;
  /** Set for Southbound: the Northbound copies that are left behind too. */
  readonly northbound: readonly Copy[] | undefined;
  /** Each other cluster whose files the plan takes out of service, and each one that has backups or set-aside files. */
  readonly leftBehind: readonly Copy[];
};

/** The source of a recovery. `index` is the last log index that the plan keeps. */
export type KeptSource = Copies["source"] & { readonly index: number };

/** Describes the cluster `id` in comparison with the cluster `source`. Without `servers`, it describes the backups. */
export function copyOf(
  situation: Database,
  source: string,
  id: string,
  servers: readonly Server[],
  nowMs: number,
): Copy {
  const { key, options } = situation;
  const backups = backupsOf(situation, id);
  const facts = options.clusters?.[key]?.[id];
  const [kept, cluster] = [clusterOf(situation, source, nowMs), clusterOf(situation, id, nowMs)];
  const plans = plansAgainst(situation, id);
  const isInFiles = servers.length > 0;
  const isBeginningKnown = isInFiles && facts?.began !== "unknown";
  const inFilesMs = facts?.lastWriteMs ?? lastWriteOn(servers) ?? (isBeginningKnown ? facts?.bornMs : undefined);
  const lastWriteMs = isInFiles ? inFilesMs : backups?.lastMs;
  const isCounted = options.rows?.[key]?.[id] !== undefined || backups?.hasUncountedWrites !== true;
  return {
    clusterId: id,
    servers,
    path: backups?.path,
    isOnSourceLine: isOnLineOf(situation, kept, cluster),
    isDisputed: false,
    beganWithRows: cluster.beganWithRows === true,
    wasDisplaced:
      (lists(cluster, kept) && !lists(kept, cluster)) ||
      plans.some(({ stage, accidental = [] }) => ["placed", "done"].includes(stage) && !accidental.includes(id)),
    isBeginningKnown,
    firstWriteMs: isInFiles ? facts?.bornMs : backups && Math.min(backups.firstMs, ...plans.map(({ atMs }) => atMs)),
    lastWriteMs,
    firstUsedMs: servers
      .flatMap(({ name }) => hostFacts(options.hosts, name, key)?.firstUsedMs ?? [])
      .sort((a, b) => a - b)[0],
    clientRows: isCounted ? (options.rows?.[key]?.[id] ?? backups?.clientRows) : undefined,
    // The continuous backup ends the file of a cluster that it has found to replace the site's, and stores no row counts.
    size: (isCounted ? sizeOf(situation, id) : undefined) ?? (!isInFiles && backups?.isRejected ? 0 : undefined),
    ownRows: ownRowsOf(key, options, id, source),
    isLossAccepted: hasRecordedConsent(situation, source, id, servers, nowMs),
  };
}

/** Describes the data of the cluster `id` as the source of a plan: its members' files, or else its saved ones. */
export function sourceOf(database: Database, id: string, nowMs: number): Copies["source"] {
  const { key, options, servers, lineage } = database;
  const family = lineage.upTo(id);
  const saved = savedFiles(key, options).filter(({ cid = "" }) => family.includes(cid));
  const savedMs = latest(saved.map(({ takenMs }) => takenMs));
  const own = clustersOf(servers).get(id);
  const lastWriteMs = own && (lastWriteOn(own) ?? options.clusters?.[key]?.[id]?.lastWriteMs);
  return {
    clusterId: id,
    lastWriteMs: lastWriteMs ?? savedMs,
    size: sizeOfData(database, id),
    members: own?.length ?? 0,
    firstMs: backupsOf(database, id)?.firstMs ?? clusterOf(database, id, nowMs).firstMs,
    wasSeenServing: (backupsOf(database, id)?.recent?.length ?? 0) > 0,
    decidedMs: lastDecisionMs(database, family),
    confirmedMs: lastConfirmationMs(database, family, nowMs),
  };
}

/** Returns when an operator last chose one of these clusters. */
export function lastDecisionMs({ key, evidence, options }: Database, family: readonly string[]): number | undefined {
  const decisions = (evidence.decisions ?? []).filter(({ clusterId }) => family.includes(clusterId));
  const saved = options.history?.databases[DATABASE_NAMES[key]];
  const acceptedMs = family.includes(saved?.clusterId ?? "") ? saved?.acceptedMs : undefined;
  return latest([...decisions.map(({ atMs }) => atMs), acceptedMs]);
}

function plansAgainst({ options }: Database, id: string): PlanRecord[] {
  const records = options.hosts?.records ?? [];
  return records.filter(({ successions }) => successions.some(({ from }) => from.includes(id)));
}

function lastConfirmationMs(database: Database, family: readonly string[], nowMs: number): number | undefined {
  const times = family.flatMap((id) => {
    const cluster = clusterOf(database, id, nowMs);
    // The choice also takes a rebuilt cluster as confirmed since its lock file's date, which must permit nothing.
    const own = database.options.accepted?.includes(id) === true ? cluster : backupsOf(database, id);
    // Data that has every row of a verified backup, or is on its line, also continues whatever that backup was compared with.
    const onLine = (database.options.clusterBackups?.[database.key] ?? []).filter(
      ({ globalRow, isOnlyFirst }) => globalRow !== undefined && globalRow === cluster.globalRow && !isOnlyFirst,
    );
    const contained = cluster.contains.map((other) => backupsOf(database, other));
    const carriedOn = [...contained, ...onLine].map((backups) => backups?.confirmedMs);
    return [own?.isOnlyFirst === true ? undefined : own?.confirmedMs, ...carriedOn];
  });
  return latest(times);
}

function latest(times: readonly (number | undefined)[]): number | undefined {
  const known = times.filter((ms) => ms !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}

/** Returns all evidence about one cluster. */
function clusterOf({ evidence }: Database, clusterId: string, nowMs: number): Cluster {
  const parts = evidence.clusters.filter((part) => part.clusterId === clusterId);
  return combine([{ clusterId }, ...parts], nowMs)[0] as Cluster;
}

function backupsOf({ key, options }: Database, id: string): ClusterBackups | undefined {
  return options.clusterBackups?.[key]?.find(({ clusterId }) => clusterId === id);
}

/** Returns the size of a cluster, or else that of its nearest relative whose size is known. */
function sizeOfData(situation: Database, id: string): number | undefined {
  const family = [id, ...situation.lineage.generations(id).reverse()];
  return family.map((each) => sizeOf(situation, each)).find((size) => size !== undefined);
}

function sizeOf(situation: Database, id: string): number | undefined {
  const { key, options } = situation;
  const backups = backupsOf(situation, id);
  return key === "nb"
    ? (options.rows?.nb?.[id] ?? backups?.clientRows)
    : (options.clusters?.sb?.[id]?.totalRows ?? backups?.totalRows);
}

export function lastWriteOn(servers: readonly Server[]): number | undefined {
  return latest(servers.map(({ file }) => file?.lastWriteMs));
}

/** No plan has completed a prepared file's cluster, so only its origin connects it with others. */
function isOnLineOf(database: Database, kept: Cluster, other: Cluster): boolean {
  const source = kept.clusterId;
  const origin = database.lineage.originOf(source)?.source?.clusterId;
  const family = origin === undefined ? [] : database.lineage.upTo(origin);
  return isSameLine({ ...kept, ancestors: [...kept.ancestors, ...family, ...database.lineage.upTo(source)] }, other);
}

function lists({ listed }: Cluster, { members }: Cluster): boolean {
  return members.some((member) => listed.includes(member));
}

function isMadeFrom({ lineage }: Database, source: string, id: string): boolean {
  const origin = lineage.originOf(source)?.source?.clusterId ?? source;
  return [source, origin].some((each) => lineage.upTo(each).includes(id));
}

/**
 * A plan records the clusters that it leaves behind, once it has been permitted and confirmed. That consent covers what they had
 * when the plan last acted. It lasts for a day, or past the commit point until the plan is finished.
 *
 * For example, a recovery stops an empty cluster and is interrupted. The servers restart, and a controller fills that cluster.
 * Nobody has agreed to lose those rows, so the next plan is judged by their number.
 *
 * A plan that rebuilds a cluster from that cluster's own file keeps its data, so it is no consent to continue with any other
 * `source`. For example, such a rebuild is interrupted, and then a disk of an earlier installation returns.
 */
export function hasRecordedConsent(
  database: Database,
  source: string,
  id: string,
  servers: readonly Server[],
  nowMs: number,
): boolean {
  if (isDiscardedByAcceptance(database, source, id, servers)) return true;
  const { key, options, abandoned } = database;
  const records = options.hosts?.records ?? [];
  const unfinished = unfinishedRecords(records).filter((record) => !isAbandonedRestore(record, abandoned));
  return records.some((record) => {
    const { stage, atMs, successions, accidental = [], awaitsResync } = record;
    const isUnfinished = unfinished.includes(record);
    const succession = successions.find(({ database }) => database === key);
    if (succession?.source?.clusterId === id && !isMadeFrom(database, source, id)) return false;
    if (succession !== undefined && hasGoneBack(database, succession)) return false;
    // The operator has started empty because no data was found, and has not given up a file that turns up later.
    if (succession?.source?.isEmpty === true && servers.some(({ flaw }) => flaw === undefined)) return false;
    const isReplaced = succession?.from.includes(id) === true;
    if (!accidental.includes(id) && !(isUnfinished && isReplaced)) return false;
    // An acceptance withdraws the verdict of a plan that took the cluster for a wipe bootstrap.
    if (accidental.includes(id) && options.accepted?.includes(id) === true) return false;
    // So does the keeper when it lets that cluster run again.
    const isWithdrawal = ({ kind, supersedes, accidental: own = [] }: PlanRecord): boolean =>
      kind === "keeper" && supersedes.includes(record.plan) && !own.includes(id);
    if (records.some(isWithdrawal)) return false;
    // The first stage of a restore leaves such a Southbound running on purpose.
    if (isUnfinished && awaitsResync === true) return true;
    const isCommitted = isUnfinished && ["moved", "placed"].includes(stage) && !abandoned.includes(record);
    // A wipe bootstrap restarts by itself. Any other cluster was put back if it works again, or has files after all were moved.
    const hasReturned = hasLeader(servers) || (stage === "placed" && servers.length > 0);
    const isBack = isCommitted && !accidental.includes(id) && hasReturned;
    const wasBackedUp = servers.length === 0 && (backupsOf(database, id)?.servedMs ?? 0) > (record.updatedMs ?? atMs);
    if (isBack || wasBackedUp || wasWrittenSince(record, servers)) return false;
    return isCommitted || Math.abs(nowMs - atMs) < CONSENT_MS;
  });
}

/**
 * The consent was given for the kept cluster as it was then. For example, a plan discards a controller's refill, whose rows the
 * original has too. It is interrupted, and the original returns to disk snapshots. The refill now has the only copy of some rows.
 */
function hasGoneBack({ servers }: Database, { to, keptIndex = 0 }: Succession): boolean {
  return (
    clustersOf(servers)
      .get(to)
      ?.every((server) => lastIndexOf(server) < keptIndex) === true
  );
}

/**
 * An acceptance names the clusters whose loss the operator has agreed to. That consent holds only for a plan that continues with
 * the accepted cluster, and covers ten more minutes of writes, because clients keep writing until `recover` stops the cluster.
 *
 * For example, an operator accepts one side of a split brain, and runs `recover` only the next day. Nobody has agreed to lose what
 * clients wrote to the other side overnight, so `recover` asks again.
 */
function isDiscardedByAcceptance(database: Database, source: string, id: string, servers: readonly Server[]): boolean {
  const { clusterId = "", acceptedMs = 0, discards = [] } = database.acceptance ?? {};
  if (!discards.includes(id) || !database.lineage.upTo(source).includes(clusterId)) return false;
  // A compacted file has no write with a time, but is at least as recent as its last one.
  const fileMs = lastWriteOn(servers) ?? servers[0]?.file?.modifiedMs;
  const usedMs = servers.length === 0 ? backupsOf(database, id)?.lastMs : fileMs;
  return usedMs !== undefined && usedMs <= acceptedMs + CLOCK_MARGIN_MS;
}
