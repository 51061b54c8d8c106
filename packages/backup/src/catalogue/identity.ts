/** Says whether a cluster continues the site's data, judging by the backups, and why. `chooseSiteData` has the rules. */
import { type ClusterEvidence, chooseSiteData, YOUNG_MS } from "@ovnha/cluster/internal";
import type { IdentityLabel } from "../store/label.ts";
import { isFromBucket } from "../store/names.ts";
import { type BackedUpCluster, hasSameData, type Subject } from "./clusters.ts";
import { backupEvidence, isRebuilt, NO_CLUSTER } from "./evidence.ts";

export type ClusterIdentity = Pick<Subject, "clusterId" | "globalRow">;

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
  /** The running cluster has every row of their last good backups. */
  readonly contained?: readonly string[] | undefined;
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
  /** It has another global row, but every row of the site's last backup, as after `ovsdb-client restore`. */
  "same-rows": "yes",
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
  /** It has no good backup yet, and a member has another cluster. */
  contested: "unknown",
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

/** Returns the table with a database's single configuration row, such as `NB_Global`. */
export function globalTableOf(tables: Iterable<string>): string | undefined {
  return [...tables].find((name) => name.endsWith("_Global"));
}

/** Returns whether a running cluster continues the site's data. `clusters` are those in all stores, the most recent last. */
export function identifyRunning(
  cluster: BackedUpCluster,
  clusters: readonly BackedUpCluster[],
  records: SiteRecords,
  nowMs: number,
): Identity {
  const { accepted = [], disowned = [], unread } = records;
  if (accepted.includes(cluster.clusterId) || cluster.label === "accepted") return because("accepted");
  // A standalone file from before the site was clustered says nothing about a wipe.
  const others = clusters.filter(({ clusterId }) => clusterId !== undefined && clusterId !== cluster.clusterId);
  const { chosen, alternatives, bootstraps } = chooseAmong(others, records, nowMs, cluster);
  const original = chosen === cluster ? alternatives.findLast((other) => !hasSameData(other, cluster)) : chosen;

  if (disowned.includes(cluster.clusterId))
    return because(original !== undefined && hasSameData(cluster, original) ? "copy" : "disowned", original);
  if (original !== undefined && !hasSameData(cluster, original)) {
    if (cluster.label !== "rejected" && cluster.hasVerified) return because("unconfirmed", original);
    const isReplacement = cluster.label === "rejected" || bootstraps.includes(cluster);
    return because(isReplacement ? "other-data" : "old-data", original);
  }
  const earlier = others.filter(({ clusterId }) => !records.elsewhere?.includes(clusterId));
  if (earlier.some((other) => hasSameData(cluster, other) && other.label !== "rejected")) return because("same-data");
  if (records.contained?.length) return because("same-rows");
  if (cluster.label === "rejected") return because("disowned");
  if (isRebuilt(cluster)) return because("rebuilt");
  if (cluster.hasVerified && cluster.lastSnapshotMs > 0) return because("backed-up");
  return unread === undefined ? compareWithStrangers(cluster, others) : { ...because("unread"), unread };
}

/** Returns whether the backups of a cluster have the data of the site's clusters, which `records.own` names. */
export function identifyBackup(
  cluster: BackedUpCluster,
  clusters: readonly BackedUpCluster[],
  records: SiteRecords,
): Identity {
  const { own = [] } = records;
  if (own.includes(cluster.clusterId)) return because("recorded");
  return compareWithOwn(
    cluster,
    clusters.filter(({ clusterId }) => own.includes(clusterId)),
    records,
  );
}

export type BackupChoice = {
  readonly chosen: BackedUpCluster | undefined;
  readonly alternatives: readonly BackedUpCluster[];
  readonly bootstraps: readonly BackedUpCluster[];
};

/** Returns the choice among the backed-up clusters of this site, and the one that is `running`. */
export function chooseAmong(
  clusters: readonly BackedUpCluster[],
  { accepted = [], disowned = [], elsewhere = [], contained = [] }: SiteRecords,
  nowMs: number,
  running?: BackedUpCluster,
): BackupChoice {
  const all = [...clusters.filter(({ clusterId }) => !elsewhere.includes(clusterId)), ...(running ? [running] : [])];
  const evidence = all.map((cluster): ClusterEvidence => {
    const stored = { ...backupEvidence(cluster, all), places: [SITE] };
    return {
      ...stored,
      ...(cluster === running && { members: [SITE], listed: [SITE], lastMs: nowMs }),
      ...(cluster === running && contained.length > 0 && { contains: contained, hasLeader: true }),
      ...(accepted.includes(cluster.clusterId) && { confirmedMs: nowMs, isOnlyFirst: false }),
      ...(disowned.includes(cluster.clusterId) && { isRejected: true, confirmedMs: undefined }),
    };
  });
  // The rule for Southbound needs both databases, so a single one is judged like Northbound.
  const { clusterId, alternatives, bootstraps } = chooseSiteData({ nb: { clusters: evidence } }, nowMs).nb;
  const among = (ids: readonly (string | undefined)[]): BackedUpCluster[] =>
    all.filter((cluster) => ids.includes(cluster.clusterId ?? NO_CLUSTER));
  return { chosen: among([clusterId])[0], alternatives: among(alternatives), bootstraps: among(bootstraps) };
}

/** The backups of other addresses are left out of the choice, so one name can stand for all members. */
const SITE = "site";

/** Recent backups of other members in the site's prefix can be this site's own, from before all its hosts were replaced. */
function compareWithStrangers(cluster: BackedUpCluster, others: readonly BackedUpCluster[]): Identity {
  const stranger = others.findLast(
    ({ path = "", hasVerified, lastMs }) => isFromBucket(path) && hasVerified && cluster.firstMs - lastMs <= YOUNG_MS,
  );
  if (stranger === undefined) return because("first");
  return hasSameData(cluster, stranger) ? because("same-data") : because("used-prefix", stranger);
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

function because(evidence: Identity["evidence"], original?: BackedUpCluster): Identity {
  return { answer: ANSWERS[evidence], evidence, original };
}

/** Returns the rest of a sentence that begins with the cluster, and says why it may not be the site's. */
export function describeDoubt({ evidence, original, unread }: Identity): string {
  if (evidence === "unread") return `could not be compared with the earlier backups: ${unread}`;
  if (evidence === "other-site") return "belongs to a site with other members";
  if (evidence === "contested") return "is not the only cluster on the members, and has no good backup yet";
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
