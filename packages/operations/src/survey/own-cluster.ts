/** Which of the clusters in the members' files and in the backups is the site's own, and which were born by accident. */
import { YOUNG_MS } from "@ovnha/backup/internal";
import { DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/core";
import { REBUILT_INDEX_MIN } from "@ovnha/cluster/internal";
import { type PlanRecord, unfinishedRecords } from "../plan/record.ts";
import { clustersOf, isOneWorkload, likeliestCluster } from "./clusters.ts";
import { isAbandonedRestore } from "./commit-point.ts";
import type { SourceFacts } from "./facts.ts";
import type { Lineage } from "./lineage.ts";
import { isSameAddress, type Server } from "./server.ts";
import { type SiteRecord, workedAtMs } from "./shared-identity.ts";
import type { Evidence } from "./survey.ts";

/** An accidental cluster has at most this part of the rows of the real one. */
const SMALL_PART = 1 / 3;
const DAY_MS = 86_400_000;

export interface Identity {
  /** Undefined if the members have no cluster, or several of which none is likelier. */
  readonly clusterId: string | undefined;
  /** The site file or an earlier observation names the cluster, or one that it has come from. */
  readonly isKnown: boolean;
  /** Clusters that wiped members have created beside the site's own. */
  readonly accidental: readonly string[];
}

export interface Candidates {
  readonly key: DatabaseKey;
  readonly servers: readonly Server[];
  readonly lineage: Lineage;
  readonly evidence: Evidence;
  readonly nowMs: number;
  /** Only for Southbound. Whatever ovn-northd has written to a new Southbound beside an accidental Northbound is worth nothing. */
  readonly northbound: Identity | undefined;
  readonly abandoned: readonly PlanRecord[];
  /** What a keeper has recorded on the members. */
  readonly siteRecord: SiteRecord | undefined;
}

export function identify(candidates: Candidates): Identity {
  const { key, servers, lineage, evidence } = candidates;
  const database = DATABASE_NAMES[key];
  const present = new Set(clustersOf(servers).keys());
  const pinned = evidence.expected?.clusterIds?.[database];
  const known = pinned ?? evidence.history?.databases[database]?.clusterId;
  const first =
    known ?? (present.size > 0 ? likeliestCluster(servers, evidence.rows?.[key] ?? {}) : movedCluster(candidates));
  const assumed = first === undefined ? undefined : lineage.follow(first, present);
  // A machine that sees the site for the first time learns the id of whichever cluster runs, so what it remembers can be wrong.
  const suspects = assumed === undefined ? [...present] : [assumed];
  const originals = new Set(pinned === undefined ? suspects.map((id) => replacedCluster(id, present, candidates)) : []);
  const [real] = originals.size === 1 ? originals : [];
  const clusterId = real ?? assumed;
  const accidental = [...present].filter((id) => clusterId !== undefined && isAccident(id, clusterId, candidates));
  return { clusterId, isKnown: known !== undefined || real !== undefined, accidental };
}

/**
 * Returns the site's cluster if that is not `id`, usually because `id` was bootstrapped in its place.
 * A backup or set-aside file can be of a cluster that a plan has since
 * rebuilt, discarded or undone, so that cluster's successor is tried first.
 */
function replacedCluster(id: string, present: ReadonlySet<string>, candidates: Candidates): string | undefined {
  const { key, lineage, evidence } = candidates;
  const ofFiles = sparesOf(key, evidence).flatMap(({ cid }) => cid ?? []);
  const successors = ofFiles.map((cid) => lineage.follow(cid, present));
  const wasReplaced = (other: string): boolean => isAccident(id, other, candidates);
  return (
    recordedOwnCluster(id, candidates) ??
    successorInBackups(id, present, candidates) ??
    [...present, ...successors].find(wasReplaced) ??
    backedUpCluster(id, candidates) ??
    ofFiles.find(wasReplaced)
  );
}

/**
 * Returns the site's own cluster according to a plan that found `id` to be bootstrapped by accident, if no member has it any more.
 * That record keeps `id` from being started. Discarding `id` still needs the evidence of `isAccident`.
 */
export function recordedOwnCluster(
  id: string,
  { key, servers, lineage, evidence }: Pick<Candidates, "key" | "servers" | "lineage" | "evidence">,
): string | undefined {
  if (lineage.wasChosen(id) || evidence.accepted?.includes(id) === true) return undefined;
  const succession = (evidence.hosts?.records ?? [])
    .filter(({ accidental }) => accidental?.includes(id))
    .flatMap(({ successions }) => successions)
    .find(({ database, from }) => database === key && from.includes(id));
  if (succession === undefined) return undefined;
  const present = new Set(clustersOf(servers).keys());
  const own = lineage.follow(succession.source?.clusterId ?? succession.to, present);
  return present.has(own) ? undefined : own;
}

/** Returns the cluster that was rebuilt from the lost cluster `id` after this machine last saw it. A wipe erases that record. */
function successorInBackups(
  id: string,
  present: ReadonlySet<string>,
  { key, lineage, evidence }: Candidates,
): string | undefined {
  const { clusterId: last = id, generations = [] } = evidence.backedUp?.[key] ?? {};
  const isRecorded = lineage.generations(id).includes(last) || lineage.originOf(last) !== undefined;
  if (present.has(id) || present.has(last) || isRecorded || !generations.includes(id)) return undefined;
  const workedMs = workedAtMs(evidence.history?.databases[DATABASE_NAMES[key]] ?? {}) ?? 0;
  return sparesOf(key, evidence).find(({ cid, takenMs }) => cid === last && takenMs > workedMs)?.cid;
}

/**
 * Returns the cluster that was backed up until `id` was bootstrapped in its place. Controllers can refill an empty cluster, so its
 * size does not count here. Discarding `id` still needs the evidence of `isAccident`, or a flag.
 */
function backedUpCluster(id: string, candidates: Candidates): string | undefined {
  const { key, servers, evidence } = candidates;
  // An operator may let ovn-northd fill a new Southbound, so only a Northbound that needs its backup shows a wipe.
  if (displacedBackups("nb", evidence).length === 0) return undefined;
  return displacedBackups(key, evidence).find(
    ({ cid = "" }) =>
      !clustersOf(servers).has(cid) && wasBootstrappedOver(id, cid, candidates) && !isOlder(id, cid, candidates),
  )?.cid;
}

/** Returns the backups whose data a present cluster does not continue. Evidence without a catalogue has only continuous files. */
function displacedBackups(key: DatabaseKey, evidence: Evidence): SourceFacts[] {
  const backedUp = evidence.backedUp?.[key];
  if (backedUp === undefined) return sparesOf(key, evidence).filter(({ isContinuous }) => isContinuous);
  const isContinued = Object.values(backedUp.answers).includes("yes");
  return isContinued ? [] : sparesOf(key, evidence).filter(({ cid }) => cid === backedUp.clusterId);
}

/** The cluster whose files an unfinished plan has moved away. Without a record, the one that lists most members. */
function movedCluster({ key, evidence: { hosts, setAside = [] }, abandoned }: Candidates): string | undefined {
  const [recorded] = unfinishedRecords(hosts?.records ?? [])
    .filter((record) => !isAbandonedRestore(record, abandoned))
    .flatMap(({ successions }) => successions.filter(({ database }) => database === key));
  if (recorded !== undefined) return recorded.source?.clusterId ?? recorded.to;
  const size = ({ addresses = [] }: SourceFacts): number => addresses.length;
  const files = setAside.filter(({ database }) => database === key);
  return files.sort((a, b) => size(b) - size(a) || b.takenMs - a.takenMs)[0]?.cid;
}

/** Returns the files of a database that no server uses: those that plans have set aside, and backups. */
export function sparesOf(key: DatabaseKey, { setAside = [], backups = [] }: Evidence): SourceFacts[] {
  return [...setAside, ...backups].filter(({ database }) => database === key);
}

/** Whether the cluster `id` was recently bootstrapped at the addresses of the cluster `real`, and nobody has chosen it. */
function wasBootstrappedOver(id: string, real: string, candidates: Candidates): boolean {
  const { key, servers, lineage, evidence, nowMs } = candidates;
  const facts = evidence.clusters?.[key]?.[id];
  if (id === real || facts?.bornMs === undefined || facts.began === "with rows") return false;
  if (lineage.wasChosen(id) || evidence.accepted?.includes(id) === true) return false;
  // A rebuild from the runbook leaves no record, but its log index shows it.
  if (servers.some(({ clusterId, log }) => clusterId === id && log.index >= REBUILT_INDEX_MIN)) return false;
  const isYoung = Math.abs(nowMs - facts.bornMs) < YOUNG_MS || (hasLeader(real, servers) && facts.began === "empty");
  if (!isYoung || !hasTakenPlaces(id, real, candidates)) return false;
  // An old backup may be of an earlier installation on the same hosts.
  return clustersOf(servers).has(real) || facts.bornMs - lastSeenMs(real, candidates) <= YOUNG_MS;
}

function hasLeader(id: string, servers: readonly Server[]): boolean {
  return servers.some(({ clusterId, view }) => clusterId === id && view.row?.leader === true);
}

/** Whether the cluster `id` was born on wiped disks of the cluster `real`, and has a small part of its rows. */
function isAccident(id: string, real: string, candidates: Candidates): boolean {
  const { key, evidence } = candidates;
  if (!wasBootstrappedOver(id, real, candidates)) return false;
  if (isBeingGivenUp(id, real, candidates)) return true;
  if (isOlder(id, real, candidates)) return false;
  if (key === "sb" && wasRefilled(real, candidates)) return true;
  const size = (of: string): number | undefined =>
    key === "nb" ? evidence.rows?.nb?.[of] : familyRows(of, candidates);
  const [own, others] = [size(id), size(real) ?? familyRows(real, candidates)];
  return own !== undefined && others !== undefined && others > 0 && own <= others * SMALL_PART;
}

/** Whether a new Southbound has its rows from the chassis and ovn-northd, which fill it. Its size then says little. */
function wasRefilled(real: string, { servers, northbound }: Candidates): boolean {
  return hasLeader(real, servers) || (northbound?.accidental.length ?? 0) > 0;
}

/** A young site can be smaller than an accident that clients have filled. Only a rebuild makes the real cluster the newer one. */
function isOlder(id: string, real: string, { key, servers, lineage, evidence, siteRecord }: Candidates): boolean {
  const [own, other] = [evidence.clusters?.[key]?.[id], evidence.clusters?.[key]?.[real]];
  const rows = key === "nb" ? evidence.rows?.nb?.[id] : own?.totalRows;
  if (rows === 0 || other?.began === "with rows" || lineage.wasChosen(real)) return false;
  // A cluster that has all the members cannot have replaced one that was backed up after its birth.
  // The exception is a cluster that a keeper saw appear, because that is when the keeper takes its emergency backup.
  const wasSeenAppearing = siteRecord?.clusterId === real && siteRecord.others.includes(id);
  const backups = clustersOf(servers).has(real) || wasSeenAppearing ? [] : (evidence.backups ?? []);
  // The continuous backup keeps growing while members are wiped one by one, so the start of its file counts.
  const takenMs = backups.flatMap(({ database, cid, takenMs, startMs = takenMs }) =>
    database === key && cid === real ? startMs : [],
  );
  const bornMs = own?.bornMs ?? Number.NaN;
  return bornMs < (other?.bornMs ?? Number.NaN) || (own?.began === "empty" && takenMs.some((ms) => bornMs < ms));
}

/** Whether a plan of the last day had begun to give the cluster up. Clients have gone on writing to it since. */
function isBeingGivenUp(id: string, real: string, { evidence, nowMs, abandoned }: Candidates): boolean {
  const records = evidence.hosts?.records ?? [];
  // The first stage of a restore has left this Southbound running, however long the resynchronization takes.
  if (unfinishedRecords(records).some(({ awaitsResync, accidental }) => awaitsResync && accidental?.includes(id)))
    return true;
  const begun = unfinishedRecords(records).filter((record) => !isAbandonedRestore(record, abandoned));
  return [...begun, ...records.filter(({ accidental }) => accidental?.includes(id))].some(
    ({ atMs, successions }) =>
      Math.abs(nowMs - atMs) < DAY_MS &&
      successions.some(({ from, to, source }) => from.includes(id) && (source?.clusterId ?? to) === real),
  );
}

/** The time of the newest backup or set-aside file of a cluster, or of one before it. */
function lastSeenMs(id: string, { key, lineage, evidence }: Candidates): number {
  const family = lineage.generations(id);
  return Math.max(...sparesOf(key, evidence).flatMap(({ cid = "", takenMs }) => (family.includes(cid) ? takenMs : [])));
}

/** The rows of a cluster, or of the newest one before it whose rows are known. */
function familyRows(id: string, { key, lineage, evidence }: Candidates): number | undefined {
  const counts = lineage
    .generations(id)
    .map((each) => (key === "nb" ? evidence.rows?.nb?.[each] : evidence.clusters?.sb?.[each]?.totalRows));
  return counts.findLast((count) => count !== undefined);
}

/** Whether every server of the cluster `id` is at an address that the cluster `real` had, or in the same workload as one. */
function hasTakenPlaces(id: string, real: string, { key, servers, lineage, evidence }: Candidates): boolean {
  const database = DATABASE_NAMES[key];
  const family = lineage.generations(real);
  const remembered = evidence.expected?.clusterIds?.[database] ?? evidence.history?.databases[database]?.clusterId;
  const places = [
    ...servers.flatMap(({ clusterId, listed }) => (clusterId === real ? listed.map(({ address }) => address) : [])),
    ...sparesOf(key, evidence).flatMap(({ cid = "", addresses = [] }) => (family.includes(cid) ? addresses : [])),
  ];
  // A backup without a copy of the site file belongs to this site only if this machine has seen its cluster here.
  if (places.length === 0) return remembered !== undefined && family.includes(remembered);
  const isInPlace = ({ address }: Server): boolean => places.some((place) => isSameAddress(place, address));
  if (isOneWorkload(servers)) return servers.some(isInPlace);
  return servers.filter(({ clusterId }) => clusterId === id).every(isInPlace);
}
