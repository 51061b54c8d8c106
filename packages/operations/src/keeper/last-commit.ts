/** The last commit that the keeper has observed, against which it measures files and backups. */
import type { KnownCluster } from "@ovnha/cluster/core";
import { restoredBackup } from "../planners/recover/continuous.ts";
import type { Decision } from "../steps/decision.ts";
import type { KeeperContext } from "./context.ts";

/** Returns the saved cluster and its last commit. The client ports show later commits than the history has, but not their term. */
export function knownOf({ database }: Decision, { facts }: KeeperContext): KnownCluster {
  const known: KnownCluster = facts.history?.databases[database] ?? {};
  const polled = facts.observed?.[known.clusterId ?? ""]?.commit;
  if (polled === undefined || polled.index <= (known.committed?.index ?? 0)) return known;
  return { ...known, committed: { term: 0, ...known.committed, ...polled } };
}

/** Returns how many of the entries that the keeper saw committed are missing from the backup that a recovery would restore. */
export function lostEntries(decision: Decision, context: KeeperContext): number {
  const backup = restoredBackup(decision);
  const { clusterId, committed } = knownOf(decision, context);
  return backup === undefined || committed === undefined || clusterId !== decision.clusterId
    ? 0
    : Math.max(0, committed.index - (backup.index ?? 0));
}
