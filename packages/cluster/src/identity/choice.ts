/**
 * Chooses the cluster that has the site's data. Every command and service gets its answer from here.
 *
 * Size plays no part, because controllers refill an empty database within seconds. The choice never permits a loss: a separate check
 * decides what a plan may leave behind. An unknown time is NaN here, so that every comparison with it fails.
 */
import { type Cluster, combine, type DatabaseEvidence, isSameLine, type OperatorDecision } from "./evidence.ts";

export type ClusterChoice = {
  /** With a question, this is the cluster that ovnha presumes until it has an answer. Undefined if it cannot even do that. */
  readonly clusterId: string | undefined;
  readonly rule: "site-file" | "decision" | "newest" | "before-wipe" | "question";
  /** With a question: the other clusters that may have the site's data. */
  readonly alternatives: readonly string[];
  /** The other clusters that start scripts have created on wiped disks. */
  readonly bootstraps: readonly string[];
};

export type SiteEvidence = { readonly nb?: DatabaseEvidence | undefined; readonly sb?: DatabaseEvidence | undefined };
export type SiteChoice = { readonly nb: ClusterChoice; readonly sb: ClusterChoice };

/** A cluster that has been in use for longer than this has stopped being new, whatever came before it. In ms. */
export const YOUNG_MS: number = 7 * 86_400_000;
/** Two databases that were lost within this time were lost in the same wipe. In ms. */
const SAME_WIPE_MS = 86_400_000;
/** A decision and a write get their times on different hosts, whose clocks may differ by this much. In ms. */
export const CLOCK_MARGIN_MS = 600_000;
const NO_EVIDENCE: DatabaseEvidence = { clusters: [] };

/**
 * Returns the choice for both databases. If the caller knows nothing about Northbound, Southbound is judged by the same rules.
 *
 * Operators replace Southbound on purpose, because ovn-northd fills it again. So a new Southbound that has replaced every old file
 * counts as a wipe only if Northbound was lost no more than a day later, or if saved state or a decision names the old one. For example,
 * Southbound was renewed five days ago, and today two members lose Northbound. Southbound does not go back to its old backup.
 */
export function chooseSiteData({ nb, sb }: SiteEvidence, nowMs: number): SiteChoice {
  const north = choose(nb ?? NO_EVIDENCE, nowMs);
  const northbounds = combine(nb?.clusters ?? [], nowMs);
  const lostMs = nb === undefined ? Number.NEGATIVE_INFINITY : timeOfLoss(northbounds, north);
  const recordedIds = [sb?.rememberedId, ...(sb?.decisions ?? []).map(({ clusterId }) => clusterId)];
  const chosen = northbounds.find(({ clusterId }) => clusterId === north.clusterId && north.rule !== "question");
  const south = choose(following(chosen, sb ?? NO_EVIDENCE, nowMs), nowMs, (cluster, others) => {
    const isAlone = isPresent(cluster) && !others.some((one) => isPresent(one) || recordedIds.includes(one.clusterId));
    return isAlone && (cluster.firstMs ?? nowMs) < lostMs - SAME_WIPE_MS;
  });
  return { nb: north, sb: south };
}

/**
 * Southbound's rows are not compared, because the chassis refill any Southbound. Instead, if Northbound carries earlier data on, so
 * does the only Southbound on the same members, or else the only one whose last backup was taken together with Northbound's.
 */
function following(northbound: Cluster | undefined, sb: DatabaseEvidence, nowMs: number): DatabaseEvidence {
  if (northbound === undefined || northbound.contains.length === 0) return sb;
  const clusters = combine(sb.clusters, nowMs);
  const [partner, second] = clusters.filter(({ members, lastMs = Number.NaN }) =>
    isPresent(northbound)
      ? members.some((member) => northbound.members.includes(member))
      : members.length === 0 && Math.abs(lastMs - (northbound.lastMs ?? Number.NaN)) < CLOCK_MARGIN_MS,
  );
  if (partner === undefined || second !== undefined) return sb;
  const contains = idsOf(clusters.filter((other) => other !== partner && !other.hasLeader));
  return { ...sb, clusters: [...sb.clusters, { clusterId: partner.clusterId, contains }] };
}

/**
 * Applies the rules in their order. Each one rules clusters out, and more than one survivor is a question for the operator.
 * `mayBeIntended` is set for Southbound, where a cluster that has served for a week also outranks all earlier backups.
 */
function choose(
  { clusters: evidence, pinnedId, rememberedId, decisions = [] }: DatabaseEvidence,
  nowMs: number,
  mayBeIntended?: (cluster: Cluster, others: readonly Cluster[]) => boolean,
): ClusterChoice {
  const isRefillable = mayBeIntended !== undefined;
  const [decision] = decisions.toSorted((a, b) => b.atMs - a.atMs);
  const decided = decision && { clusterId: decision.clusterId, lastMs: decision.atMs, confirmedMs: decision.atMs };
  const remembered = rememberedId === undefined ? undefined : { clusterId: rememberedId };
  // An earlier decision is the last sign of a cluster that has left neither a file nor a backup.
  const undated = idsOf(combine(evidence, nowMs).filter(({ lastMs }) => lastMs === undefined));
  const earlier = decisions.flatMap(({ clusterId, atMs }) =>
    undated.includes(clusterId) ? { clusterId, lastMs: atMs } : [],
  );
  const all = combine([...evidence, ...earlier, ...[decided, remembered].filter((one) => one !== undefined)], nowMs);
  // A cluster that was rejected for its new global row has not replaced the data that it carries on.
  const clusters = all.map((one) => (all.some((other) => carriesOn(one, other)) ? { ...one, isRejected: false } : one));
  const undecided = clusters.filter((cluster) => !isRuledOutBy(decision, cluster, clusters, nowMs));
  const open = undecided.filter((cluster) => !undecided.some((other) => carriesOn(other, cluster)));
  const carriesOnSuccessor = (cluster: Cluster, original: Cluster): boolean =>
    clusters.some((other) => carriesOn(cluster, other) && succeeds(other, original, nowMs));
  const bootstraps = clusters.filter((cluster) =>
    open.some((one) => isWipeBootstrap(cluster, one, clusters, nowMs) && !carriesOnSuccessor(cluster, one)),
  );
  const result = (
    clusterId: string | undefined,
    rule: ClusterChoice["rule"],
    alternatives: readonly Cluster[] = [],
  ): ClusterChoice => ({
    clusterId,
    rule,
    alternatives: idsOf(alternatives).filter((id) => id !== clusterId),
    bootstraps: idsOf(bootstraps).filter((id) => id !== clusterId),
  });
  if (pinnedId !== undefined) return result(pinnedId, "site-file");
  const isRenewal = (cluster: Cluster, earlier: Cluster): boolean =>
    isRefillable && isPresent(cluster) && !isPresent(earlier) && isEstablished(cluster, nowMs);

  const candidates = open.filter((cluster) => {
    const others = open.filter((other) => other !== cluster);
    const isIntruder = bootstraps.includes(cluster) || (staysRejected(cluster) && !isEstablished(cluster, nowMs));
    return !isIntruder || mayBeIntended?.(cluster, others) === true;
  });
  // A cluster that was carried on has still taken the place of its own predecessors.
  const successors = [...candidates, ...undecided.filter((cluster) => !open.includes(cluster))];
  const isSucceeded = (cluster: Cluster): boolean =>
    successors.some(
      (other) => !carriesOn(cluster, other) && (succeeds(other, cluster, nowMs) || isRenewal(other, cluster)),
    );
  const survivors = candidates.filter((cluster) => !isSucceeded(cluster));

  // If a decision has replaced the cluster that this machine remembers, the machine expects the decided one instead.
  const expectedId = remembered && (idsOf(open).includes(remembered.clusterId) ? rememberedId : decision?.clusterId);
  const expected = candidates.find(({ clusterId }) => clusterId === expectedId);
  // Finding another cluster in service is a loss that only an operator can accept. A successor that is only in backups is none.
  const findsOther = survivors.some((cluster) => cluster !== expected && isPresent(cluster));
  if (expected !== undefined && (findsOther || (survivors.includes(expected) && survivors.length > 1)))
    return result(expectedId, "question", survivors);

  const [survivor, second] = survivors;
  // If every cluster was ruled out, as when the only one was rejected, the members still need one to be repaired with.
  if (survivor === undefined) return result(presume(candidates.length > 0 ? candidates : open), "question");
  if (second !== undefined) return result(presume(survivors), "question", survivors);
  if (survivor.clusterId === decision?.clusterId) return result(survivor.clusterId, "decision");
  return result(survivor.clusterId, candidates.length < open.length ? "before-wipe" : "newest");
}

/**
 * An operator's latest decision rules out every cluster that has not been used since. The clusters that it names stay ruled out in
 * spite of later writes, for as long as the plan is unfinished or the chosen cluster has a leader. An unfinished plan has moved the
 * files away, so it also rules out whatever start scripts have created since.
 *
 * For example, after a restore, the files that it has set aside no longer count. But if the operator moves them back by hand and
 * clients write to them, they count again.
 */
function isRuledOutBy(
  decision: OperatorDecision | undefined,
  cluster: Cluster,
  clusters: readonly Cluster[],
  nowMs: number,
): boolean {
  if (decision === undefined || cluster.clusterId === decision.clusterId) return false;
  const { clusterId, atMs, replaces, isUnderWay = false } = decision;
  if (isUnderWay && !cluster.beganWithRows) return true;
  if (replaces.includes(cluster.clusterId)) {
    const isInForce = isUnderWay || clusters.some((one) => one.clusterId === clusterId && one.hasLeader);
    return isInForce || (cluster.lastMs ?? atMs) <= atMs + CLOCK_MARGIN_MS;
  }
  // A time in the future would outlast every decision.
  const isUndated = cluster.lastMs === undefined || (cluster.lastMs > nowMs + CLOCK_MARGIN_MS && !isPresent(cluster));
  if (!isUndated) return cluster.lastMs <= atMs;
  return !isPresent(cluster) && !cluster.ancestors.includes(clusterId);
}

/**
 * A cluster carries an earlier one on if it has all its named rows. A backup never takes the place of a member's file for that reason.
 * If both have the same rows, and the members have both or neither, the other rules decide.
 *
 * For example, an operator repairs a wipe with `ovsdb-client restore`. That gives every row a new UUID, but loses none.
 */
function carriesOn(cluster: Cluster, earlier: Cluster): boolean {
  if (!cluster.contains.includes(earlier.clusterId) || earlier.hasLeader) return false;
  if (isPresent(earlier) && !isPresent(cluster)) return false;
  if (isPresent(earlier) === isPresent(cluster) && earlier.contains.includes(cluster.clusterId)) return false;
  return cluster.hasLeader === true || (cluster.lastMs ?? Number.NaN) > (earlier.lastMs ?? Number.NaN);
}

/**
 * A wipe bootstrap began empty, with a new global row, on the original's members and at most a week after its last use. It stops
 * being one when it is approved, or when it is a week old and the original has no leader. The times do not matter if it is still
 * empty while a member has the original's rows.
 *
 * For example, two members boot with empty disks, and elect a leader. Their cluster has the latest writes, but the third member's
 * file has the site's data. By contrast, a cluster that began a month after the original's last use is a new installation.
 */
function isWipeBootstrap(cluster: Cluster, original: Cluster, clusters: readonly Cluster[], nowMs: number): boolean {
  if (isSameLine(cluster, original) || !isInPlaceOf(cluster, original)) return false;
  const line = lineOf(cluster, clusters);
  const [start = cluster] = line;
  if (start.beganWithRows || line.some(isApproved)) return false;
  if (cluster.isEmpty && !original.isEmpty && isPresent(original)) return true;
  if (isEstablished({ ...cluster, firstMs: start.firstMs }, nowMs) && !original.hasLeader) return false;
  if (start.isRejected) return true;

  const { firstMs = Number.NaN } = start;
  const [origin = original] = lineOf(original, clusters);
  const isOriginalOlder = (origin.firstMs ?? Number.NEGATIVE_INFINITY) < firstMs;
  return isOriginalOlder && firstMs <= inUseUntil(original, cluster, nowMs) + YOUNG_MS;
}

/** A backup lists the members of its own day. So if no member has the original any more, some may have been replaced since. */
function isInPlaceOf({ members }: Cluster, original: Cluster): boolean {
  const known = members.filter((member) => original.places.includes(member));
  return known.length === members.length || (known.length > 0 && !isPresent(original));
}

/**
 * A cluster succeeds an earlier one if it was used later, and if one of these facts shows that the site has moved on:
 *
 * - It was confirmed after the earlier one began, as by a backup that was verified beside that one's backups.
 * - It has the same line of data, and began after the earlier one's last use, as after a manual restore.
 *
 * For example, all members return from disk snapshots that predate a rebuild, and clients write to them. The old cluster is then
 * used later than the rebuilt one, but neither fact holds. Each has writes that the other lacks, so ovnha asks.
 */
function succeeds(cluster: Cluster, earlier: Cluster, nowMs: number): boolean {
  if (cluster === earlier || !isUsedLater(cluster, earlier, nowMs)) return false;
  const { confirmedMs = Number.NaN, firstMs = Number.NaN } = cluster;
  const endMs = inUseUntil(earlier, cluster, nowMs);
  if (isApproved(cluster) && confirmedMs > (earlier.firstMs ?? Number.NEGATIVE_INFINITY)) return true;
  return isSameLine(cluster, earlier) && (endMs <= firstMs || cluster.ancestors.includes(earlier.clusterId));
}

/** If two clusters have run side by side, the one that is still on the members has outlasted the other. */
function isUsedLater(cluster: Cluster, other: Cluster, nowMs: number): boolean {
  if (cluster.lastMs === undefined || other.lastMs === undefined) return cluster.ancestors.includes(other.clusterId);
  const overlap = (cluster.firstMs ?? Number.NaN) < other.lastMs && (other.firstMs ?? Number.NaN) < cluster.lastMs;
  if (overlap && isPresent(cluster) !== isPresent(other)) return isPresent(cluster);
  return cluster.lastMs > inUseUntil(other, cluster, nowMs);
}

/**
 * Returns until when a cluster was in use, as seen from another one. A quiet site can go for weeks without a write, so a cluster is
 * in use until now if it is on a member that the other one has never listed.
 */
function inUseUntil({ members, lastMs = Number.NaN }: Cluster, other: Cluster, nowMs: number): number {
  return isPresent(other) && members.some((member) => !other.listed.includes(member)) ? nowMs : lastMs;
}

/** Returns the clusters on the line of a cluster, the earliest first. */
function lineOf(cluster: Cluster, clusters: readonly Cluster[]): Cluster[] {
  const startOf = ({ firstMs = Number.MIN_SAFE_INTEGER }: Cluster): number => firstMs;
  return clusters.filter((other) => isSameLine(other, cluster)).toSorted((a, b) => startOf(a) - startOf(b));
}

function isEstablished(cluster: Cluster, nowMs: number): boolean {
  const untilMs = isPresent(cluster) ? nowMs : (cluster.lastMs ?? Number.NaN);
  return untilMs - (cluster.firstMs ?? Number.NaN) > YOUNG_MS;
}

/** An approval withdraws a rejection. */
function staysRejected(cluster: Cluster): boolean {
  return cluster.isRejected === true && !isApproved(cluster);
}

/**
 * Returns whether a cluster was confirmed in a way that shows it to be no wipe bootstrap. A site's first backup does not, as long as
 * the cluster's own file can be judged: an operator may well take one after a wipe, before running a recovery.
 */
function isApproved(cluster: Cluster): boolean {
  return cluster.confirmedMs !== undefined && !(cluster.isOnlyFirst && isPresent(cluster));
}

function isPresent({ members }: Cluster): boolean {
  return members.length > 0;
}

/**
 * Returns the cluster with which ovnha works until a question is answered. On the members, that is the one that lists most of them,
 * then the one with most files, then one with rows before an empty one. If two are equal, there is none. Among backups alone, it is
 * the latest confirmed one, or else the latest.
 */
function presume(clusters: readonly Cluster[]): string | undefined {
  const present = clusters.filter(isPresent);
  const latestFirst = clusters.toSorted((a, b) => (b.lastMs ?? 0) - (a.lastMs ?? 0));
  if (present.length === 0) return (latestFirst.find(isApproved) ?? latestFirst[0])?.clusterId;
  const compare = (a: Cluster, b: Cluster): number =>
    b.listed.length - a.listed.length || b.members.length - a.members.length || Number(a.isEmpty) - Number(b.isEmpty);
  const [best, second] = present.toSorted(compare);
  return best !== undefined && second !== undefined && compare(best, second) === 0 ? undefined : best?.clusterId;
}

/** Returns when Northbound was wiped. For an intact Northbound, that time is infinitely far in the future. */
function timeOfLoss(clusters: readonly Cluster[], { clusterId, bootstraps }: ClusterChoice): number {
  const own = clusters.find((cluster) => cluster.clusterId === clusterId);
  const times = clusters
    .filter((cluster) => isPresent(cluster) && bootstraps.includes(cluster.clusterId))
    .flatMap(({ firstMs }) => firstMs ?? []);
  const isLost = own !== undefined && !isPresent(own);
  const endMs = isLost ? (own.lastMs ?? Number.NEGATIVE_INFINITY) : Number.POSITIVE_INFINITY;
  return Math.min(endMs, ...times);
}

function idsOf(clusters: readonly Cluster[]): string[] {
  return clusters.map(({ clusterId }) => clusterId);
}
