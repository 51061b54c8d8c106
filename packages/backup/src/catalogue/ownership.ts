/** Answers which backups and policies are the site's to count and delete. */
import type { StoredPolicy } from "../store/retention-policy.ts";
import { hasSameData, type Subject } from "./clusters.ts";
import { type CatalogueEntry, type ContinuousEntry, isVerified } from "./entry.ts";
import type { ClusterIdentity } from "./identity.ts";

export type RetentionScope = {
  /** The cluster that the writer has identified. Files of other sites are neither counted nor deleted. */
  readonly site: ClusterIdentity;
  /** The file that is being written. It counts as the newest, even if the clock was set back. */
  readonly currentPath?: string | undefined;
};

/** Returns the continuous files of a site, the most recently started first. */
export function siteEntries(
  entries: readonly ContinuousEntry[],
  { site, currentPath }: RetentionScope,
): ContinuousEntry[] {
  // A cluster's first file can be older than its global row.
  const clusterIds = new Set(entries.filter((file) => belongsToSite(file, site)).map((file) => file.clusterId));
  return entries
    .filter((file) => (file.clusterId === undefined ? belongsToSite(file, site) : clusterIds.has(file.clusterId)))
    .sort((a, b) => Number(b.path === currentPath) - Number(a.path === currentPath) || b.startMs - a.startMs);
}

/** Returns the backups in a bucket for which the local directory has a verified backup of the same site and database. */
export function vouchedBackups(stored: readonly CatalogueEntry[], local: readonly CatalogueEntry[]): CatalogueEntry[] {
  const verified = local.filter(isVerified);
  return stored.filter((entry) => verified.some((own) => own.database === entry.database && belongsToSite(entry, own)));
}

/** Returns a stored policy, unless another site has written it. `entries` are the files in the same store. */
export function sitePolicy(
  stored: StoredPolicy | undefined,
  site: ClusterIdentity,
  entries: readonly ContinuousEntry[],
): StoredPolicy | undefined {
  if (stored === undefined || belongsToSite({ clusterId: undefined, ...stored }, site)) return stored;
  const isOfCluster = ({ clusterId }: ContinuousEntry): boolean =>
    clusterId !== undefined && clusterId === stored.clusterId;
  return siteEntries(entries, { site }).some(isOfCluster) ? stored : undefined;
}

/** Standalone databases without a global row cannot be told apart. */
function belongsToSite(data: Subject, site: Subject): boolean {
  return (
    hasSameData(data, site) || [data, site].every(({ clusterId, globalRow }) => (clusterId ?? globalRow) === undefined)
  );
}
