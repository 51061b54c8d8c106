/** What a site file lets `ovnha keep` do. */

/**
 * - `heal`: every repair below that discards nothing. The standard installation allows this.
 * - `start`: starts a server that is down and has its own, sound file.
 * - `remove-ids`: removes the ids of servers whose hosts were wiped, replaced or retired.
 * - `rejoin`: lets a member without data join, after it has removed the member's old id.
 * - `hand-over`: makes a leader with a slow disk hand its leadership over.
 * - `contain`: pauses ovn-northd, and stops a cluster that wiped members have created. Its files are kept.
 * - `rebuild`: makes a new cluster from a member's whole file, if too few files are left for a majority.
 * - `restore`: makes a new cluster from the continuous backup, if no member has the data any more.
 * - `remove-retired`: removes the voter of a Kube-OVN master whose Node was deleted or unlabelled, and that has a successor.
 */
export const KEEPER_RIGHTS = [
  "heal",
  "start",
  "remove-ids",
  "rejoin",
  "hand-over",
  "contain",
  "rebuild",
  "restore",
  "remove-retired",
] as const;
export type KeeperRight = (typeof KEEPER_RIGHTS)[number];

export interface KeeperLimits {
  /** Default: nothing, so the keeper only proposes. */
  readonly may?: readonly KeeperRight[] | undefined;
  /** Hosts that are gone for good, as their Raft addresses name them, such as `10.0.0.3`. */
  readonly retired?: readonly string[] | undefined;
  /** How long every observation must have shown the same need. Default: 300. */
  readonly evidenceSeconds?: number | undefined;
  /** Default: 6. */
  readonly actionsPerDay?: number | undefined;
  /** The keeper does not restore a continuous backup that ended longer ago than this, plus `evidenceSeconds`. Default: 3600. */
  readonly restoreMaxAgeSeconds?: number | undefined;
  /** How many committed Raft log entries of each database a restore may lack, once every disk has been read. Default: 0, or 1000 with `heal`. */
  readonly restoreMaxLostEntries?: number | undefined;
  /** Receives a POST with JSON for each new decision. */
  readonly webhook?: string | undefined;
  /** The address of an Alertmanager, such as `http://10.0.0.9:9093`. It hears of a lost quorum, and of a keeper that needs a person. */
  readonly alertmanager?: string | undefined;
}
