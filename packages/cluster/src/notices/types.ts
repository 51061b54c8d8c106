/** A notice is a finding about what the databases serve or need: ovn-northd, the chassis, backups, certificates. */
import type { Advice } from "../advice/advice.ts";
import type { FindingCode } from "../findings/index.ts";
import type { Severity } from "../findings/types.ts";
import type {
  ClientLog,
  ContestedPort,
  ServiceReading,
  SiteLimits,
  SiteSamples,
} from "../observe/surroundings/types.ts";
import type { RecentChanges } from "../observe/recent/types.ts";
import type { RewrittenRow } from "../observe/surroundings/rewrites.ts";
import type { RowCounts } from "../observe/tables.ts";
import type { Observation } from "../observe/types.ts";
import type { RepairObstacles } from "../site/site.ts";
import type { Verdict } from "../verdict/types.ts";

/** Stable; used in JSON and in the metric `ovn_notice`. */
type NoticeCode =
  | "plan-unfinished"
  | "data-replaced"
  | "data-missing"
  | "identity-unknown"
  | "pods-rejected"
  | "leader-checker-unsafe"
  | "self-managed"
  | "webhook-fail-closed"
  | "master-replacement"
  | "client-addresses-stale"
  | "southbound-erased"
  | "northd-down"
  | "northd-elsewhere"
  | "northd-crashes"
  | "northd-hung"
  | "northd-stale"
  | "northd-cut-off"
  | "northd-standby"
  | "northd-commit-fails"
  | "northd-loses-lock"
  | "northd-behind"
  | "northd-reconnects"
  | "northd-overloaded"
  | "northd-cannot-take-over"
  | "northd-memory-high"
  | "no-listener"
  | "controller-blocked"
  | "chassis-stale"
  | "port-contested"
  | "certificate-expires"
  | "schema-mismatch"
  | "descriptors-low"
  | "pool-nearly-full"
  | "storage-volatile"
  | "directory-unfit"
  | "restart-unsafe"
  | "table-dominates"
  | "row-rewritten"
  | "mass-deletion"
  | "chassis-deleted"
  | "settings-changed"
  | "write-failed"
  | "write-slow"
  | "content-differs"
  | "backup-stale"
  | "backup-failed"
  | "backup-blocked"
  | "backup-shrank"
  | "backup-lagging"
  | "offsite-lagging"
  | "drill-failed"
  | "drill-overdue"
  | "keeper-needs-person"
  | "keeper-proposes"
  | "keeper-set-aside"
  | "keeper-silent"
  | "source-unreadable";

/** One notice: what it is called, what it means, what to do about it, and how it is recognized. */
export interface NoticeDefinition {
  readonly code: NoticeCode;
  readonly severity: Severity;
  readonly title: string;
  readonly explanation: string;
  readonly remedy: string;
  /** The parts of `remedy`, with their commands. */
  readonly advice?: readonly Advice[] | undefined;
  /** The next command. The caller adds the options of the site to one that begins with `ovnha`. */
  readonly command: readonly string[];
  /** A recovery repairs it, unless the occurrence has a command of its own. */
  readonly isRecoverable?: boolean | undefined;
  /** Findings that show the same fault. Their remedies give way to this one. */
  readonly explains?: readonly FindingCode[] | undefined;
  /** Faults that look alike, and that the evidence rules out. No plan tries to repair them. */
  readonly excludes?: readonly NoticeCode[] | undefined;
  /** The alert rules of its own, each with the parts of its text that have a limit of this notice. */
  readonly alerts?: Readonly<Record<string, readonly string[]>>;
  /** Finds it in a log alone, as a paste has it. `who` names the program. Every notice that reads a log needs it. */
  readonly inLog?: (who: string, log: ClientLog) => Occurrence | undefined;
  readonly check: (facts: NoticeFacts) => Occurrence | undefined;
}

/** What was seen, in whole sentences. The other members override those of the definition. */
export type Occurrence = { readonly text: string } & Partial<Guidance> & Relations;

export type FoundNotice = { readonly code: NoticeCode; readonly text: string } & Guidance & Relations;

type Guidance = Pick<NoticeDefinition, "severity" | "remedy" | "advice" | "command">;
type Relations = Pick<NoticeDefinition, "isRecoverable" | "explains" | "excludes"> & {
  /** Limits `explains` to the findings of this database. */
  readonly database?: string | undefined;
  /** The reported findings and notices that follow from this one. Its command comes before their remedies. */
  readonly leadsTo?: readonly (FindingCode | NoticeCode)[] | undefined;
};

/** What plans have left, while no operation runs. */
export type Leftovers = {
  /** The plans that are not finished. `name` is the kind and the id, and `atMs` counts from 1970. */
  readonly plans: readonly {
    readonly name: string;
    readonly by?: string | undefined;
    readonly atMs?: number | undefined;
    /** The plan has paused or stopped ovn-northd, or has stopped the controllers. */
    readonly isPaused?: boolean | undefined;
    readonly isFrozen?: boolean | undefined;
    /** It has restored Northbound first, and waits for the operator. */
    readonly awaitsResync?: boolean | undefined;
  }[];
  readonly pods: readonly { readonly name: string; readonly keepsAway: "databases" | "controllers" }[];
  /** The members remember a plan, finished or not. */
  readonly hasRecords: boolean;
};

/** A working cluster that the comparison with the backups has not confirmed. */
export type ClusterDoubt = {
  readonly database: string;
  /** Undefined for a standalone database. */
  readonly clusterId: string | undefined;
  readonly answer: "no" | "unknown";
  /** It is the site's cluster, but lacks data that the backup at this path has. */
  readonly backupPath?: string | undefined;
  /** How many rows are missing, if they were deleted, and not lost in a rollback or a replacement. */
  readonly deletedRows?: number | undefined;
  /** The rest of a sentence that begins with the cluster. */
  readonly reason: string;
  /** The cluster that the backups show to be the site's. */
  readonly originalId?: string | undefined;
  /** The site has an off-site copy. */
  readonly hasBucket?: boolean | undefined;
  /** The bucket could not be read. */
  readonly isUnread: boolean;
  /** This machine has no keys for the bucket. */
  readonly lacksKeys?: boolean | undefined;
};

/** One of a member's directories, or its identity file. */
type MemberDirectory = {
  readonly member: string;
  readonly path: string;
  /** The type of its file system, if a reboot or a new container would erase a database file in it. */
  readonly volatileType?: string | undefined;
  /** It has a database file, and its file system is read-only for every process. */
  readonly blocksWrites?: boolean | undefined;
  /** It could not be checked. An unread database directory shows in the observation instead. */
  readonly isUnread?: boolean | undefined;
  /** The other findings of the directory check. */
  readonly warnings: readonly { readonly code: string; readonly message: string; readonly remedy: string }[];
};

/** What the checks are given. What is absent is not checked. */
export type NoticeFacts = Omit<SiteSamples, "northd"> & {
  readonly observation: Observation;
  readonly verdict: Verdict;
  /** The oldest first. */
  readonly readings?: readonly ServiceReading[] | undefined;
  readonly limits?: SiteLimits | undefined;
  readonly contested?: readonly ContestedPort[] | undefined;
  /** The rows of each table, by database. */
  readonly tableSizes?: Readonly<Record<string, RowCounts>> | undefined;
  readonly rewritten?: readonly RewrittenRow[] | undefined;
  /** Pass its `settings` only if there is a fault that they could explain. */
  readonly changes?: Partial<RecentChanges> | undefined;
  readonly kubernetes?: RepairObstacles | undefined;
  readonly doubts?: readonly ClusterDoubt[] | undefined;
  readonly leftovers?: Leftovers | undefined;
  readonly directories?: readonly MemberDirectory[] | undefined;
  /** The gate's reasons that no finding shows. `losesData`: the member would come back without its file. */
  readonly restartObstacles?: readonly { readonly text: string; readonly losesData: boolean }[] | undefined;
  /** The databases whose members have different content. */
  readonly differing?: readonly string[] | undefined;
  /** The servers run in pods, whose start script also starts ovn-northd. */
  readonly isInPods?: boolean | undefined;
  /** The reader has just run `doctor`, so a notice that would name it again has an empty command, unless it asks to wait. */
  readonly isForDoctor?: boolean | undefined;
  readonly backupFolder?: string | undefined;
  /** The file system of that folder, or why the path is no folder. */
  readonly backupDisk?:
    | { readonly freeBytes: number; readonly isReadOnly: boolean; readonly pathFault?: "missing" | "not-a-directory" }
    | undefined;
  /** Why each of the `sources` could not be read. One that is merely late has no entry. */
  readonly sourceErrors?: Readonly<Record<string, string>> | undefined;
  /** Formats a number of ms. */
  readonly duration: (ms: number) => string;
};
