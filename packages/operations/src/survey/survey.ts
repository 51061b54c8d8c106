/** One picture of the whole site. `surveySite` takes it, and every planner that moves files works from it. */
import type { CatalogueEntry } from "@ovnha/backup";
import type { Continuity, ServedData } from "@ovnha/backup/internal";
import type { FoundNotice, History, Observation, Verdict } from "@ovnha/cluster/core";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import type { PlanCode } from "../plan/plan.ts";
import type { JudgeOptions } from "./conditions.ts";
import type { RestoreFacts, SourceFacts } from "./facts.ts";

/** By database, and then by cluster id. */
export type ByCluster<T> = Readonly<Partial<Record<DatabaseKey, Readonly<Record<string, T>>>>>;

/** What the newest file of a cluster, or its backup, shows about it. */
export interface ClusterFacts {
  /** The rows of all tables. */
  readonly totalRows: number;
  /** Of Southbound: its datapaths. Of Northbound: the switches and routers, each of which needs one. */
  readonly datapaths?: number | undefined;
  /** When it was created, in ms since 1970. After a compaction it is the lock file's date, which can be later or earlier. */
  readonly bornMs: number | undefined;
  /** How it began. `unknown`: its log was compacted. */
  readonly began: "empty" | "with rows" | "unknown";
  readonly lastWriteMs: number | undefined;
  /** Some rows that clients have stored, such as `Logical_Switch sw0`. */
  readonly written: readonly string[];
  /** No file of the cluster was read, so these are the facts of a backup. */
  readonly isOfBackup?: boolean | undefined;
  /** The UUID of the row in `NB_Global` or `SB_Global`. */
  readonly globalRow?: string | undefined;
}

/** What the backups of one cluster show, without being read. Times are in ms since 1970. */
export type ClusterBackups = {
  readonly clusterId: string;
  readonly globalRow: string | undefined;
  /** The most recent one. */
  readonly path: string;
  readonly firstMs: number;
  readonly lastMs: number;
  /** When it was last backed up from a running server. The copy of a stopped server's file can be much later. */
  readonly servedMs?: number | undefined;
  /** When a backup last found it to be the site's cluster. */
  readonly confirmedMs?: number | undefined;
  /** It was confirmed only because no other cluster had been backed up before. */
  readonly isOnlyFirst?: boolean | undefined;
  /** Its backups record that it has appeared in place of the site's cluster. */
  readonly isRejected?: boolean | undefined;
  readonly beganWithRows?: boolean | undefined;
  /** The backups for the continuity check of the cluster's files. */
  readonly recent?: readonly CatalogueEntry[] | undefined;
  /** The continuous backup has log entries that the row counts do not cover. */
  readonly hasUncountedWrites?: boolean | undefined;
  /** Of the most recent full backup. Undefined if there is only a continuous backup. */
  readonly clientRows: number | undefined;
  readonly totalRows: number | undefined;
};

/** A file that the plan `plan` has left on the member `at`. For a backup or a bucket, `plan` is empty. */
export type UnreadFile = {
  readonly database: DatabaseKey;
  readonly at: string;
  readonly path: string;
  readonly plan: string;
  /** For the off-site copy: the error, with its remedy. */
  readonly reason?: string | undefined;
  /** Why the data is missed, if reading it has not failed. `reason` is then only the remedy. */
  readonly summary?: string | undefined;
  /** Recent data is available without it, so a plan only names it among the possible losses. */
  readonly isDispensable?: boolean | undefined;
};

/** What the Raft log with which a cluster would continue shows of a rollback. `index` and `history` are for the continuity check. */
export type LogComparison = Pick<ServedData, "history"> & {
  readonly clusterId: string;
  readonly index: number;
  /** The members whose files have a committed transaction that this log lacks. */
  readonly diverged: readonly string[];
  /** The members whose last committed transaction it has. */
  readonly continued: readonly string[];
};

/** A number of rows, and the first of them, such as `Logical_Switch sw0`. */
export type RowSample = { readonly count: number; readonly examples: readonly string[] };

/** By the IDs of two sides of a question: the Northbound rows that the first has, and the second lacks. */
export type UniqueRows = Readonly<Record<string, Readonly<Record<string, RowSample>>>>;

/** The operator's answer to the question of which data is the site's. */
export type KeptData = {
  readonly clusterId: string;
  /** The backup that has this data, if no member has. */
  readonly backup?: string | undefined;
  /** The backup's path or a member's name, if that one file replaces the other files of its own cluster. */
  readonly source?: string | undefined;
  /** The clusters on the members that belong to this site, even if they share no member with the kept one. */
  readonly related?: readonly string[] | undefined;
  /** The IDs of the rivals that the question could not show, such as a damaged file. The answer does not cover their loss. */
  readonly unshown?: readonly string[] | undefined;
};

export interface Survey {
  /** What the servers answer, and the files that they use. */
  readonly observation: Observation;
  /** What earlier observations have shown, above all the ids of the clusters. */
  readonly history?: History | undefined;
  /** The hosts, with ovn-northd and what they remember of earlier plans. Its `databases` are those that a plan may change. */
  readonly hosts: RestoreFacts;
  /** Rows that clients have stored. A cluster that is missing here counts as one with rows. */
  readonly rows?: ByCluster<number> | undefined;
  /** Only of databases of which more than one cluster was found. */
  readonly clusters?: ByCluster<ClusterFacts> | undefined;
  /** The clusters that have backups, apart from those of other sites. */
  readonly clusterBackups?: { readonly [Key in DatabaseKey]?: readonly ClusterBackups[] } | undefined;
  /** Whether each working database continues its backups. */
  readonly continuity?: { readonly [Key in DatabaseKey]?: Continuity } | undefined;
  /** Only of a database that has a stopped member, no leader, or backups of Northbound. */
  readonly logs?: { readonly [Key in DatabaseKey]?: LogComparison | undefined } | undefined;
  /** Only if the other facts leave open which data is the site's. */
  readonly uniqueRows?: UniqueRows | undefined;
  /** The rows that clients have stored in each side that was compared. */
  readonly comparedRows?: Readonly<Record<string, number>> | undefined;
  /** Only if the operator has answered that question. */
  readonly kept?: { readonly [Key in DatabaseKey]?: KeptData } | undefined;
  /** The site's databases besides Northbound and Southbound. A recovery reports their faults, but does not repair them. */
  readonly otherDatabases?: { readonly observation: Observation; readonly verdict: Verdict } | undefined;
  /** The best backups of the databases that may need one. Files of the continuous backup come first. */
  readonly backups?: readonly SourceFacts[] | undefined;
  /** The backups without a manifest, of the databases of which no member has a usable file. The last modified is first. */
  readonly handMade?: readonly HandMadeFile[] | undefined;
  /** The usable files that earlier plans have set aside or prepared, of the databases that may need one. */
  readonly setAside?: readonly SourceFacts[] | undefined;
  /** Those that could not be copied to this machine. */
  readonly unread?: readonly UnreadFile[] | undefined;
  /** Why the site's backups could not be searched, if a database needs one. */
  readonly backupFailure?: string | undefined;
  /** Clusters of which the operator has said that they are meant to be as they are. */
  readonly accepted?: readonly string[] | undefined;
  /** The election timers that a keeper has noted in the backup directory, in ms, by cluster ID. */
  readonly notedTimers?: Readonly<Record<string, number>> | undefined;
  /** Whether ovn-northd has ever written to this Northbound database. Undefined if that was not asked, or is not known. */
  readonly hadNorthd?: boolean | undefined;
  /** Those of an examination of this observation. A plan repairs nothing that they exclude. */
  readonly notices?: readonly FoundNotice[] | undefined;
}

/** A backup without a manifest. `modifiedMs` is in ms since 1970. */
export type HandMadeFile = { readonly database: DatabaseKey; readonly path: string; readonly modifiedMs: number };

/** What is known beside the observation. Any part can be missing; the decision is then more careful. */
export type Evidence = JudgeOptions &
  Pick<
    Survey,
    | "rows"
    | "clusters"
    | "clusterBackups"
    | "continuity"
    | "logs"
    | "uniqueRows"
    | "comparedRows"
    | "kept"
    | "backups"
    | "handMade"
    | "setAside"
    | "unread"
    | "backupFailure"
    | "accepted"
    | "notedTimers"
    | "notices"
  > & {
    readonly hosts?:
      | (Pick<RestoreFacts, "members" | "records" | "machine"> & Partial<Pick<RestoreFacts, "sources" | "atMs">>)
      | undefined;
    /** Members that are meant to join, and so are never taken for stopped relays. */
    readonly joining?: readonly string[] | undefined;
    /** Members, Raft addresses or IP addresses whose servers cannot be reached, and which the operator knows to stay stopped. */
    readonly stopped?: readonly string[] | undefined;
    /** Losses that the operator accepts: `SECOND_CLUSTER`, `NEWER_FILE`, `EMPTY_DATABASE`, `SOUTHBOUND_ERASED`. */
    readonly accept?: readonly PlanCode[] | undefined;
  };
