/** Decides whether a cluster is the site's own, or one that wiped members have bootstrapped. */
import type { StreamState } from "../store/stream-state.ts";
import type { CatalogueEntry } from "./entry.ts";
import { byCluster } from "./order.ts";

export type ClusterIdentity = Pick<StreamState, "clusterId" | "globalRow">;

/** A cluster that ovnha has rebuilt begins above this log index. A bootstrapped cluster begins at 1. */
export const REBUILT_INDEX_MIN = 1e9;

/** Returns the table with a database's single configuration row, such as `NB_Global`. */
export function globalTableOf(tables: Iterable<string>): string | undefined {
  return [...tables].find((name) => name.endsWith("_Global"));
}

/**
 * Returns whether a cluster is the known one, or was made from a copy of the site's data. Row counts cannot show this, because
 * controllers refill an empty database within seconds.
 */
export function continuesSite(cluster: ClusterIdentity, known: ClusterIdentity | undefined): boolean {
  if (cluster.clusterId === known?.clusterId) return true;
  return cluster.globalRow !== undefined && cluster.globalRow === known?.globalRow;
}

/**
 * Returns the IDs of a site's clusters, together with those of the clusters that held the same data before them. A cluster that
 * ran at the same time is not included, because it can be a staging site that was restored from this site's backup.
 */
export function withPredecessors(
  clusterIds: ReadonlySet<string | undefined>,
  entries: readonly CatalogueEntry[],
): Set<string | undefined> {
  const own = entries.filter(({ clusterId }) => clusterIds.has(clusterId));
  const globalRows = new Set(own.flatMap(({ globalRow }) => globalRow ?? []));
  const firstMs = own.reduce((first, { startMs }) => Math.min(first, startMs), Number.POSITIVE_INFINITY);
  const earlier = byCluster(entries).filter(
    (cluster) =>
      cluster.some(({ globalRow = "" }) => globalRows.has(globalRow)) && cluster.every(({ endMs }) => endMs <= firstMs),
  );
  return new Set([...clusterIds, ...earlier.flat().map(({ clusterId }) => clusterId)]);
}

/** Returns, for each chosen backup, the first of `entries` that has the same database but another site's data. */
export function unrelatedBackups(chosenPaths: readonly string[], entries: readonly CatalogueEntry[]): string[] {
  const identified = entries.filter(({ globalRow }) => globalRow !== undefined);
  return identified
    .filter(({ path }) => chosenPaths.includes(path))
    .flatMap(({ database, globalRow }) => {
      const other = identified.find((entry) => entry.database === database && entry.globalRow !== globalRow);
      return other?.path ?? [];
    });
}
