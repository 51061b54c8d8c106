/**
 * Decides whether a cluster continues the site's data. Every command and service gets its answer from here. Row counts play no
 * part, because controllers refill an empty database within seconds.
 */
import type { IdentityLabel } from "../store/label.ts";
import { isFromBucket } from "../store/names.ts";
import type { StreamState } from "../store/stream-state.ts";
import type { BackedUpCluster, Subject } from "./clusters.ts";

export type ClusterIdentity = Pick<StreamState, "clusterId" | "globalRow">;

/** What is known besides the backups. Each list has cluster IDs. */
export type SiteRecords = {
  /** The site's cluster and those that records connect to it, the oldest first. Without them, the backups decide. */
  readonly own?: readonly (string | undefined)[] | undefined;
  /** The site file names them, or an operator or a plan has chosen them. */
  readonly accepted?: readonly (string | undefined)[] | undefined;
  /** They were seen to appear in place of the site's cluster. */
  readonly disowned?: readonly (string | undefined)[] | undefined;
  /** The site file beside their backups shares no address with the present members. */
  readonly elsewhere?: readonly (string | undefined)[] | undefined;
  /** Why a store could not be read. */
  readonly unread?: string | undefined;
};

/** Each kind of evidence, with the answer that follows from it. */
const ANSWERS = {
  accepted: "yes",
  recorded: "yes",
  /** It has the same global row as the site's cluster. */
  "same-data": "yes",
  rebuilt: "yes",
  /** It has verified backups, and no other data has a better claim. */
  "backed-up": "yes",
  /** No store has other data of this site. */
  first: "yes",
  disowned: "no",
  /** It began without the site's data, or the site has since begun again without its data. */
  "other-data": "no",
  "other-site": "no",
  unread: "unknown",
  /** The only other data is so old that it may be from an earlier installation. */
  "old-data": "unknown",
  /** Its backups were verified without the earlier data. That happens after a reinstallation, and also after a wipe. */
  unconfirmed: "unknown",
  /** The bucket has only recent data of other members: of another site, or of this one before all hosts were replaced. */
  "used-prefix": "unknown",
  /** It has the site's data, but ran beside the site's cluster, or replaced it without a record. */
  copy: "unknown",
  /** A global row is missing, so the data cannot be compared. */
  "no-evidence": "unknown",
} as const;

export type Identity = {
  readonly answer: "yes" | "no" | "unknown";
  readonly evidence: keyof typeof ANSWERS;
  /** The cluster whose data it does not continue. */
  readonly original?: BackedUpCluster | undefined;
  /** Why a store could not be read. */
  readonly unread?: string | undefined;
};

/** A cluster that ovnha has rebuilt begins above this log index. A bootstrapped cluster begins at 1. */
export const REBUILT_INDEX_MIN = 1e9;

/** A cluster that has been the only working one for longer than this is in use, whatever came before it. In ms. */
export const YOUNG_MS: number = 7 * 86_400_000;

/** Returns the table with a database's single configuration row, such as `NB_Global`. */
export function globalTableOf(tables: Iterable<string>): string | undefined {
  return [...tables].find((name) => name.endsWith("_Global"));
}

/** Returns whether a cluster continues the site's data. `clusters` are those in all stores, the most recent last. */
export function identify(
  cluster: BackedUpCluster,
  clusters: readonly BackedUpCluster[],
  records: SiteRecords,
): Identity {
  const { own = [], accepted = [] } = records;
  if (accepted.includes(cluster.clusterId)) return because("accepted");
  if (own.includes(cluster.clusterId)) return because("recorded");
  if (own.length === 0) return compareWithStores(cluster, clusters, records);
  return compareWithOwn(
    cluster,
    clusters.filter(({ clusterId }) => own.includes(clusterId)),
    records,
  );
}

/** Returns the last cluster that had the site's data, judging by the backups. */
export function lastSiteCluster(
  clusters: readonly BackedUpCluster[],
  records: SiteRecords,
): BackedUpCluster | undefined {
  const { accepted = [], disowned = [], elsewhere = [] } = records;
  const here = clusters.filter(({ clusterId }) => !elsewhere.includes(clusterId) && !disowned.includes(clusterId));
  let last =
    here.find(({ hasVerified, label }) => hasVerified && label !== "rejected") ??
    here.find(({ label }) => label !== "rejected");
  for (const next of here.slice(last === undefined ? 0 : here.indexOf(last) + 1))
    if (accepted.includes(next.clusterId) || (last !== undefined && succession(next, last) !== undefined)) last = next;
  return last;
}

/** Identifies a cluster if no record says which one is the site's. */
function compareWithStores(
  cluster: BackedUpCluster,
  clusters: readonly BackedUpCluster[],
  records: SiteRecords,
): Identity {
  const { disowned = [], unread } = records;
  // A standalone file from before the site was clustered says nothing about a wipe.
  const others = clusters.filter(({ clusterId }) => clusterId !== undefined && clusterId !== cluster.clusterId);
  const original = lastSiteCluster(others, records);
  if (cluster.label === "accepted") return because("accepted");
  if (disowned.includes(cluster.clusterId))
    return because(original !== undefined && hasSameData(cluster, original) ? "copy" : "disowned", original);

  const evidence = original && succession(cluster, original);
  if (evidence !== undefined) return because(evidence);
  // A later cluster may be the real one, and must not be passed over.
  const latest = unconfirmedAfter(original, others, records) ?? original;
  if (cluster.label === "rejected") return because(latest === undefined ? "disowned" : "other-data", latest);
  const hasRival = original !== undefined && others.some((other) => other.hasVerified && hasSameData(other, original));
  if (cluster.hasVerified && cluster.lastSnapshotMs > 0)
    return hasRival ? because("unconfirmed", original) : because("backed-up");
  if (latest !== undefined) return because(endedLongBefore(latest, cluster) ? "old-data" : "other-data", latest);

  if (isRebuilt(cluster)) return because("rebuilt");
  if (unread !== undefined) return { ...because("unread"), unread };
  const stranger = others.findLast(
    (other) => isFromBucket(other.path ?? "") && other.hasVerified && !endedLongBefore(other, cluster),
  );
  if (stranger === undefined) return because("first");
  return hasSameData(cluster, stranger) ? because("same-data") : because("used-prefix", stranger);
}

/** Returns the last cluster after the site's own whose backups were verified without a comparison with that one. */
export function unconfirmedAfter(
  own: BackedUpCluster | undefined,
  clusters: readonly BackedUpCluster[],
  { elsewhere = [] }: SiteRecords,
): BackedUpCluster | undefined {
  const later = own === undefined ? [] : clusters.slice(clusters.indexOf(own) + 1);
  return later.findLast(
    ({ clusterId, hasVerified, label }) => hasVerified && label !== "rejected" && !elsewhere.includes(clusterId),
  );
}

function endedLongBefore(earlier: BackedUpCluster, cluster: BackedUpCluster): boolean {
  return cluster.firstMs - earlier.lastMs > YOUNG_MS;
}

/** Returns the evidence that a cluster has rightly followed an earlier one, if there is any. */
function succession(cluster: BackedUpCluster, earlier: BackedUpCluster): Identity["evidence"] | undefined {
  if (cluster.label === "accepted") return "accepted";
  if (hasSameData(cluster, earlier)) return "same-data";
  if (cluster.label === "rejected") return undefined;
  if (isRebuilt(cluster)) return "rebuilt";
  // A writer with an empty directory and no bucket verifies whichever cluster it finds, so a mark alone is not enough.
  const wasCompared = cluster.hasVerifiedLocally && earlier.hasVerifiedLocally;
  const isInUse = cluster.firstMs < earlier.lastSnapshotMs || cluster.lastMs - earlier.lastMs > YOUNG_MS;
  return cluster.hasVerified && (wasCompared || isInUse) ? "backed-up" : undefined;
}

/** Identifies another cluster than the site's. `own` has those of the site's clusters that have backups. */
function compareWithOwn(
  cluster: BackedUpCluster,
  own: readonly BackedUpCluster[],
  { elsewhere = [] }: SiteRecords,
): Identity {
  const isCopy = own.some((each) => hasSameData(cluster, each));
  // The members' addresses can have changed since a predecessor ran.
  if (isCopy && own.every(({ firstMs }) => cluster.lastMs <= firstMs)) return because("same-data");
  if (elsewhere.includes(cluster.clusterId)) return because("other-site");
  const overlaps = own.some(({ firstMs, lastMs }) => firstMs < cluster.lastMs && cluster.firstMs < lastMs);
  if (isCopy) return because(overlaps ? "copy" : "same-data");

  const isComparable = cluster.globalRow !== undefined && own.some(({ globalRow }) => globalRow !== undefined);
  if (isComparable) return because("other-data", own.at(-1));
  return because(cluster.label === "rejected" ? "disowned" : "no-evidence");
}

/** Returns whether two clusters are the same, or one was made from a copy of the other's data. */
export function hasSameData(a: Subject, b: Subject): boolean {
  if (a.clusterId !== undefined && a.clusterId === b.clusterId) return true;
  return a.globalRow !== undefined && a.globalRow === b.globalRow;
}

function isRebuilt({ index = 0 }: BackedUpCluster): boolean {
  return index >= REBUILT_INDEX_MIN;
}

function because(evidence: Identity["evidence"], original?: BackedUpCluster): Identity {
  return { answer: ANSWERS[evidence], evidence, original };
}

/** Returns the rest of a sentence that begins with the cluster, and says why it may not be the site's. */
export function describeDoubt({ evidence, original, unread }: Identity): string {
  if (evidence === "unread") return `could not be compared with the earlier backups: ${unread}`;
  if (evidence === "other-site") return "belongs to a site with other members";
  if (evidence === "copy") return "has a copy of the site's data, but no operator or recovery has accepted it";
  if (original?.path === undefined) return "was recorded as not being your original cluster";
  const origin = evidence === "used-prefix" ? ", a backup of other members in the same prefix" : "";
  return `does not continue the data in ${original.path}${origin}`;
}

/** Returns what a backup of this cluster stores about its identity. */
export function labelFor(clusterId: string, identity: Identity): IdentityLabel {
  if (identity.answer === "yes")
    return { doubt: undefined, identity: identity.evidence === "accepted" ? "accepted" : undefined };
  return {
    doubt: `this backup may be empty. It comes from cluster ${clusterId}, which ${describeDoubt(identity)}`,
    identity: identity.answer === "unknown" ? "unknown" : undefined,
  };
}
