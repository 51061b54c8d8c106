/** Decides whether a cluster is the site's own, or one that wiped members have bootstrapped. */
import type { StreamState } from "../store/stream-state.ts";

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
