/** The result of `checkProtection`. */
import type { Unprotected } from "../types.ts";

export type PartName = "keeper" | "backups" | "continuous-backup" | "offsite" | "disk-guards" | "exporter" | "gate";

/** One service that protects the site. If it runs on several hosts, this describes the worst instance. */
export type ProtectionPart = {
  readonly name: PartName;
  /** `unknown`: it is set up, but could not be read. `not-found`: it may be set up in a place that could not be read. */
  readonly state: "working" | "failing" | "unknown" | "not-found" | "not-set-up";
  /** The evidence, or what is wrong and what to do. */
  readonly text: string;
};

/** What the backups of the running clusters can restore. Each figure is that of the worse database, in ms before now. */
export type BackupSummary = {
  /** The host or node that stores the backups. */
  readonly host: string;
  /** That host is a member, so a wipe of all its disks would destroy the backups too. */
  readonly isOnMember: boolean;
  /** The writes of this period would be lost if every member lost its database files now. */
  readonly lossMs: number;
  /** The age of the oldest state that can be restored. */
  readonly historyMs: number;
  /** Every moment of this period can be restored. Undefined without a current continuous backup. */
  readonly pointInTimeMs?: number | undefined;
};

/** What the keeper would do if every member lost its database files now. */
export type RepairOutlook = {
  /** Undefined if that is not known. */
  readonly wouldRestore?: boolean | undefined;
  /** A disk guard is missing or does not work, so a controller can refill an empty cluster first. The keeper then alerts instead of restoring. */
  readonly isUnguarded?: boolean | undefined;
  /** Why it would not, or what could not be read. */
  readonly reasons: readonly string[];
  /** `keeper.may` allows a rebuild or a restore, but the keeper could not run it now. */
  readonly isBlocked: boolean;
  /** Set if it is blocked only because a rebuild or restore has failed in the last 24 hours: the time until that ends. */
  readonly blockedForMs?: number | undefined;
};

export type ProtectionCheck = {
  /**
   * `protected`: everything that was set up is known to work, and the site would heal a wipe of all members by itself. `partial`:
   * every database has a backup, and everything works, but that wipe would need an operator; `repair` says why.
   */
  readonly state: "protected" | "partial" | "unprotected" | "unknown";
  readonly parts: readonly ProtectionPart[];
  /** `none`: a database has no backup of its running cluster. */
  readonly backups: BackupSummary | "none" | "unknown";
  /**
   * Set if `backups` is `none` or `unknown`: the site's verified backups in each backup directory, such as those of a cluster that
   * a wipe has replaced. They reach from `historyMs` to `ageMs` before now.
   */
  readonly storedBackups?:
    | readonly {
        readonly host: string;
        readonly database: string;
        readonly historyMs: number;
        readonly ageMs: number;
      }[]
    | undefined;
  readonly repair: RepairOutlook;
  /** Weaknesses. Only `alerts-undelivered` changes the state. The codes are stable. */
  readonly warnings?:
    | readonly {
        readonly code: "backups-on-member" | "no-alerts" | "alerts-undelivered" | "older-version";
        readonly text: string;
      }[]
    | undefined;
  /** The result of `findUnprotected`, which also suggests protection that was never set up. */
  readonly unprotected: readonly Unprotected[];
};
