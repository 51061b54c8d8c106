/** Looks up the result of the row comparison for a whole cluster. */
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { Evidence } from "./survey.ts";

/**
 * Returns how many rows of the cluster `id` the cluster `other` lacks. Undefined if they were not compared. After a rollback, a
 * cluster's backups have two branches, and the one with more such rows counts.
 */
export function ownRowsOf(key: DatabaseKey, evidence: Evidence, id: string, other: string): number | undefined {
  const { uniqueRows = {}, clusterBackups } = evidence;
  const count = uniqueRows[id]?.[other]?.count;
  const { recent = [] } = clusterBackups?.[key]?.find(({ clusterId }) => clusterId === id) ?? {};
  const inBackups = recent.flatMap(({ path }) => uniqueRows[path]?.[other]?.count ?? []);
  return count === undefined ? undefined : Math.max(count, ...inBackups);
}
