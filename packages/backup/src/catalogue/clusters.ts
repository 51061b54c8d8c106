/** Summarizes the backups of each cluster, for the identity function. */
import { isFromBucket } from "../store/names.ts";
import { type CatalogueEntry, countedRowsOf, isVerified, labelOf } from "./entry.ts";
import { byCluster, isFromFuture, mostRecentFirst } from "./order.ts";
import type { CountedRows } from "./row-loss.ts";

/** A running cluster, or the cluster of a backup. A standalone database has no cluster ID. */
export type Subject = {
  readonly clusterId: string | undefined;
  /** The UUID of the row in `NB_Global` or `SB_Global`. It survives a rebuild, but not a bootstrap. */
  readonly globalRow?: string | undefined;
  readonly index?: number | undefined;
};

/** All times are in ms since 1970. For a cluster without backups, they are the present. */
export type BackedUpCluster = Subject & {
  /** Its most recent backup. */
  readonly path: string | undefined;
  /** The rows in that backup. */
  readonly counted?: CountedRows | undefined;
  readonly firstMs: number;
  readonly lastMs: number;
  /** When a snapshot was last read from a running server, or 0. An emergency copy or a growing file can outlast the quorum. */
  readonly lastSnapshotMs: number;
  /** The last time at which it was serving clients. An emergency copy counts only if there is no other backup. */
  readonly lastServedMs: number;
  /** The end of its last verified backup from a running server. */
  readonly lastVerifiedMs: number | undefined;
  readonly hasVerified: boolean;
  /** A verified backup is in a backup directory, where it was compared with the earlier ones. */
  readonly hasVerifiedLocally: boolean;
  readonly hasDoubt: boolean;
  /** What its backups say: an operator or a plan has chosen it, or it was found not to be the site's. */
  readonly label: "accepted" | "rejected" | undefined;
};

/** Returns whether two clusters are the same, or one was made from a copy of the other's data. */
export function hasSameData(a: Subject, b: Subject): boolean {
  if (a.clusterId !== undefined && a.clusterId === b.clusterId) return true;
  return a.globalRow !== undefined && a.globalRow === b.globalRow;
}

/** Returns a summary of each cluster among the backups of one database, the most recent last. */
export function clustersIn(entries: readonly CatalogueEntry[], nowMs: number): BackedUpCluster[] {
  return byCluster(mostRecentFirst(entries, nowMs))
    .map((own) => summarize(own[0]?.clusterId, own, nowMs))
    .reverse();
}

/** Summarizes a cluster. `entries` are its backups, the most recent first. */
export function summarize(
  clusterId: string | undefined,
  entries: readonly CatalogueEntry[],
  nowMs: number,
): BackedUpCluster {
  const dated = entries.filter(({ endMs }) => !isFromFuture({ createdMs: endMs }, nowMs));
  const snapshots = dated.filter(({ kind }) => kind !== "emergency");
  const firstMs = dated.reduce((first, { startMs }) => Math.min(first, startMs), nowMs);
  const hasDoubt = entries.some((entry) => labelOf(entry).doubt !== undefined);
  // The copy of a member's file is made without identifying its cluster, so it cannot settle a doubt.
  const identified = hasDoubt ? entries.filter(({ kind }) => kind !== "emergency") : entries;
  const verified = identified.filter(isVerified);
  const best = verified[0] ?? entries[0];
  return {
    clusterId,
    globalRow: entries.find(({ globalRow }) => globalRow !== undefined)?.globalRow,
    index: entries[0]?.index,
    path: best?.path,
    counted: best && countedRowsOf(best),
    firstMs,
    lastMs: dated.reduce((last, { endMs }) => Math.max(last, endMs), firstMs),
    lastSnapshotMs: snapshots.reduce((last, { startMs }) => Math.max(last, startMs), 0),
    lastServedMs: lastEndOf(snapshots) ?? firstMs,
    lastVerifiedMs: lastEndOf(snapshots.filter(isVerified)),
    hasVerified: verified.length > 0,
    hasVerifiedLocally: verified.some(({ path }) => !isFromBucket(path)),
    hasDoubt,
    label: labelOfCluster(identified),
  };
}

function lastEndOf(entries: readonly CatalogueEntry[]): number | undefined {
  return entries.length === 0 ? undefined : entries.reduce((last, { endMs }) => Math.max(last, endMs), -Infinity);
}

/** The most recent backup with a definite answer counts. */
function labelOfCluster(entries: readonly CatalogueEntry[]): BackedUpCluster["label"] {
  if (entries.some(isAccepted)) return "accepted";
  const decisive = entries.find((entry) => isVerified(entry) || isRejected(entry));
  return decisive !== undefined && isRejected(decisive) ? "rejected" : undefined;
}

/** Only an operator can get the first backup of a rejected cluster verified. */
function isAccepted(entry: CatalogueEntry): boolean {
  return labelOf(entry).identity === "accepted" || (isRejected(entry) && isVerified(entry));
}

function isRejected(entry: CatalogueEntry): boolean {
  const { doubt, identity } = labelOf(entry);
  return doubt !== undefined && identity !== "unknown";
}
