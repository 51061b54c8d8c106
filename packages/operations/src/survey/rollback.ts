/** Recognizes a rollback from the backups, on a machine that has not seen the cluster before it. */

/**
 * Returns whether a backup has log entries that its cluster has lost. Raft never loses a committed entry, so the members have returned
 * from disk snapshots. For example, two members come back as of three weeks ago and elect a leader at log index 60, while last
 * night's backup ends at 90. An operator's acceptance after the backup covers that loss. `acceptedMs` is in ms since 1970.
 */
export function isAheadOfLog(
  backup: { readonly index: number | undefined; readonly endMs: number },
  logIndex: number,
  acceptedMs: number = Number.NEGATIVE_INFINITY,
): boolean {
  return (backup.index ?? 0) > logIndex && backup.endMs > acceptedMs;
}
