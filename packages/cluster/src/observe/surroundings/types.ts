/** What is read beside the database servers: ovn-northd, the chassis, limits, certificates and backups. Plain data. */
import type { ResolvedNames } from "../look-ups/host-names.ts";
import type { RowLookUp } from "../look-ups/rows.ts";
import type { SetAsideWrites } from "./set-aside.ts";

/** Lines of a program's log, and the time on its host when they were read (Unix time, ms). */
export type ClientLog = { readonly path: string; readonly text: string; readonly hostMs: number };

/** The clients of the databases on one member. */
export type MemberClients = {
  readonly member: string;
  /** Of ovn-northd. `silent`: it runs and does not answer. */
  readonly state: "active" | "standby" | "paused" | "stopped" | "silent" | "unknown";
  /** The databases that ovn-northd reports no connection to. */
  readonly cutOff: readonly ("Northbound" | "Southbound")[];
  /** The folder with its pid file and control socket. */
  readonly folder?: string | undefined;
  /** `state` is the letter of proc(5), and `ticks` the processor time so far. */
  readonly process?: { readonly pid: number; readonly state: string; readonly ticks: number } | undefined;
  /** The resident set size of ovn-northd. */
  readonly residentBytes?: number | undefined;
  /** No ovn-northd has run there since this time (Unix time, ms). Absent if that is not known. */
  readonly absentSinceMs?: number | undefined;
  readonly northdLog?: ClientLog | undefined;
  readonly controllerLog?: ClientLog | undefined;
  /** The host names that ovn-northd complains about, as its host resolves them. Read only while it is cut off. */
  readonly resolvedNames?: ResolvedNames | undefined;
};

/** The way of a change from Northbound to Southbound, at one moment. */
export type ServiceReading = {
  readonly atMs: number;
  /** Empty if ovn-northd does not run on the members. */
  readonly members: readonly MemberClients[];
  /** From NB_Global. The times are those at which ovn-northd saw `nbCfg` and committed `sbCfg`. */
  readonly north?:
    | {
        readonly nbCfg: number;
        readonly sbCfg: number;
        readonly nbCfgMs: number;
        readonly sbCfgMs: number;
        /** ovn-northd has worked on this Northbound. */
        readonly hadNorthd: boolean;
      }
    | undefined;
  /** `nb_cfg` of SB_Global. Northbound's `sb_cfg` can be ahead of it after a transaction has failed. */
  readonly southCfg?: number | undefined;
  /** ovn-northd last wrote Southbound from another Northbound than this one. */
  readonly isFromOtherNorthbound: boolean;
  /** Counted only if there is a sign that a database has lost its rows. */
  readonly datapaths?: DatapathCounts | undefined;
  /** Looked up only while a transaction of ovn-northd or ovn-controller keeps failing. */
  readonly namedRows?: readonly RowLookUp[] | undefined;
};

/** Northbound's switches and enabled routers, and Southbound's datapaths. They are equal once ovn-northd has caught up. */
export type DatapathCounts = { readonly north: number; readonly south: number };

/** What changes slowly, and stops OVN when it runs out or does not fit. */
export type SiteLimits = {
  readonly servers: readonly {
    readonly member: string;
    readonly database: string;
    readonly schema?: { readonly served: string; readonly installed: string; readonly path: string } | undefined;
    /** The release of Open vSwitch that is installed. The server may still run an older one. */
    readonly release?: string | undefined;
    /** The options of its service tell ovn-ctl not to convert the schema. */
    readonly keepsSchema?: boolean | undefined;
    readonly socket?: string | undefined;
    readonly descriptors?: { readonly pid: number; readonly open: number; readonly limit: number } | undefined;
    /** The values of `--remote`. */
    readonly remotes?: readonly string[] | undefined;
  }[];
  /** The targets in Southbound's table Connection. */
  readonly connections?: readonly string[] | undefined;
  readonly pools: readonly { readonly name: string; readonly used: number; readonly size: number }[];
};

export type BackupSample = {
  readonly database: string;
  readonly ageMaxMs: number;
  /** The time of the last good backup, with the size of the last undamaged one. Undefined if none is good. */
  readonly last: (BackupRows & { readonly bytes: number }) | undefined;
  /** The good backups before it. */
  readonly earlier: readonly BackupRows[];
  /** Present if the newest periodic backup has failed verification. It has a sentence for each loss, and none if it is damaged. */
  readonly failed?: { readonly path: string; readonly losses: readonly string[] } | undefined;
  /** Present if a continuous backup is expected. `lagMs` is undefined if it has no file of this database. */
  readonly continuous?: { readonly lagMs: number | undefined } | undefined;
  /** Present if the site has an off-site copy. It has one element for each kind of backup in the backup directory. */
  readonly offsite?: readonly UploadSample[] | undefined;
};

type UploadSample = {
  readonly kind: "periodic" | "continuous";
  /** The age of the oldest data that the bucket lacks, or 0. */
  readonly lagMs: number;
  /** Why the last upload failed. */
  readonly error?: string | undefined;
};

type BackupRows = {
  readonly atMs: number;
  readonly rows: number;
  /** The rows without learned caches such as MAC_Binding. */
  readonly durableRows: number;
};

export type NorthdSample = {
  /** By member: `active`, `standby`, `paused`, `stopped`, `silent` (it runs and does not answer) or `unknown`. */
  readonly states: Readonly<Record<string, string>>;
  /** False: it has worked on these databases, and now cannot work on any member. Undefined: that is unknown. */
  readonly isUp: boolean | undefined;
  /** From NB_Global. Undefined: it could not be read, or has no row. */
  readonly progress:
    | { readonly nbCfg: number; readonly sbCfg: number; readonly translationMs: number | undefined }
    | undefined;
};

export type ChassisSample = {
  readonly rows: number;
  readonly stale: Readonly<Record<"behind" | "duplicate" | "orphan", number>>;
  /** The names of the chassis that are behind, and have had time to follow. */
  readonly late: readonly string[];
  /** The names of the chassis that miss the last change, but are not late yet. */
  readonly awaited: readonly string[];
  /** Every chassis has confirmed a change at this time or later. */
  readonly allFollowedMs?: number | undefined;
};

/** A port that has changed its chassis again and again within seconds, with the names of those chassis. */
export type ContestedPort = { readonly port: string; readonly chassis: readonly string[] };

/** `certificate`: the path of a file, or the remote of a server. */
export type CertificateSample = { readonly certificate: string; readonly expiresMs: number };

/** Times are in ms since 1970. */
export type SiteSamples = {
  readonly backups?: readonly BackupSample[] | undefined;
  readonly northd?: NorthdSample | undefined;
  readonly chassis?: ChassisSample | undefined;
  readonly certificates?: readonly CertificateSample[] | undefined;
  readonly drill?:
    | { readonly atMs: number; readonly outcome: string; readonly pausesMs: Readonly<Record<string, number>> }
    | undefined;
  readonly keeper?:
    | {
        readonly atMs: number;
        readonly state: string;
        /** The reason for the state. */
        readonly text?: string | undefined;
        readonly hasExited?: boolean | undefined;
        readonly actionsToday: number;
        readonly actionsPerDay: number;
        readonly setAside?: readonly SetAsideWrites[] | undefined;
      }
    | undefined;
  /** The test writes. */
  readonly probes?:
    | readonly { readonly database: string; readonly isCommitted: boolean; readonly latencyMs?: number }[]
    | undefined;
  /** Whether each source could be read. */
  readonly sources?: Readonly<Record<string, boolean>> | undefined;
};
