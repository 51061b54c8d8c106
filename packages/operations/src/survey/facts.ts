/** What a survey finds on the hosts of the members, and in the files from which a cluster can be made. */
import { DATABASE_KEYS, type DatabaseKey, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import type { PlanRecord } from "../plan/record.ts";
import type { HostFile, RememberedFile } from "@ovnha/backup/internal";
import type { ConfiguredServer, ServerFacts } from "../plan/server.ts";
import type { ServerSettings } from "../plan/server-settings.ts";

/** Databases whose servers stop too when those of `databases` are stopped: some platforms run both in one pod. */
export function stoppedWith(members: readonly SiteMember[], databases: readonly DatabaseKey[]): DatabaseKey[] {
  const stopText = (member: SiteMember, key: DatabaseKey): string => JSON.stringify(member.databases[key].stop);
  return DATABASE_KEYS.filter(
    (key) =>
      !databases.includes(key) &&
      members.some((member) =>
        databases.some(
          (other) => member.databases[key].stop.length > 0 && stopText(member, key) === stopText(member, other),
        ),
      ),
  );
}

/** A database file in the folder of a plan: moved away (`old`), prepared (`ready`), or moved away by an undo (`new`). */
export interface AsideFile {
  readonly plan: string;
  readonly state: "old" | "ready" | "new";
  readonly path: string;
  readonly sizeBytes: number;
  readonly modifiedMs: number;
}

/** `cut off`: it runs, but one of its connections is down. `silent`: it runs and does not answer, as during a long computation. */
export type NorthdState = "active" | "standby" | "cut off" | "paused" | "silent" | "stopped" | "unknown";

export interface MemberDatabaseFacts {
  readonly file: HostFile | undefined;
  /** Server id that the file names, where that could be found out. */
  readonly fileSid: string | undefined;
  /** The database that the file holds, where that could be found out. */
  readonly fileDatabase?: string | undefined;
  /** Cluster id that the file names. */
  readonly fileCid?: string | undefined;
  readonly lock: "free" | "held" | "unknown";
  readonly folder: "writable" | "missing" | "not writable";
  /** Why the start command would fail. Undefined if nothing is known to be missing. */
  readonly startObstacle?:
    | {
        readonly kind:
          | "no-program"
          | "no-unit"
          | "masked-unit"
          | "invalid-unit"
          | "no-container"
          | "no-label"
          | "no-replica";
        readonly name: string;
      }
    | undefined;
  /** What the disk guard has saved about the file. */
  readonly guarded?: RememberedFile | undefined;
  /** Why files in the folder must not be changed, and what to do. */
  readonly unsafe?: { readonly reason: string; readonly remedy: string } | undefined;
  readonly freeBytes: number | undefined;
  /** Folders with the same text are on the same disk. */
  readonly disk?: string | undefined;
  /** Two members with the same text have one and the same file. Undefined if the host does not show it. */
  readonly place?: string | undefined;
  /** When a server first opened a database file in this folder, in ms since 1970. A wipe of the folder sets it back. */
  readonly firstUsedMs?: number | undefined;
  /** The member's Raft address in the site file. */
  readonly address?: string | undefined;
  /** The Raft addresses that this host records as removed from the cluster, for members that have not rejoined yet. */
  readonly removedAddresses?: readonly string[] | undefined;
  /** The files that plans have left beside the database. */
  readonly aside?: readonly AsideFile[] | undefined;
  /** Undefined if the server does not answer. */
  readonly server: ServerFacts | undefined;
  readonly configured: readonly ConfiguredServer[];
  /** Of the schema that is installed there; undefined if it was not found. */
  readonly schemaVersion: string | undefined;
  /** Of the Open vSwitch that is installed there, such as `3.5.0`. Undefined if the host does not show it. */
  readonly ovsVersion?: string | undefined;
  /** Where the running server gets its certificates. Read only if the site has an `ssl:` Raft address. */
  readonly certificates?: "files" | "database" | "none" | undefined;
}

export type MemberFacts =
  | { readonly name: string; readonly where: string; readonly reachable: false; readonly reason: string }
  | {
      readonly name: string;
      readonly where: string;
      readonly reachable: true;
      /** Programs that steps need and that are missing. */
      readonly missingTools: readonly string[];
      /** The file in which the host remembers who the member is, if there is one. */
      readonly identity?: string | undefined;
      /** The IP addresses of the host. Undefined if it does not show them. */
      readonly ipAddresses?: readonly string[] | undefined;
      readonly databases: Readonly<Partial<Record<DatabaseKey, MemberDatabaseFacts>>>;
    };

/** The file that a database is restored from. */
export interface SourceFacts {
  readonly database: DatabaseKey;
  /** `here`, or the member whose file it is. */
  readonly at: string;
  readonly path: string;
  /** `schema`: the database starts without rows. */
  readonly kind: "backup" | "standalone file" | "clustered file" | "schema";
  /**
   * True for a file of the continuous backup. That is a standalone file with every change up to `index` and `takenMs`. Its
   * `sizeBytes` counts the synced part, and a plan also uses the complete records after that part.
   */
  readonly isContinuous?: boolean | undefined;
  /** Its manifest says that it was read from a standalone database. */
  readonly isFromStandalone?: boolean | undefined;
  /** For a file of the continuous backup: the time of its snapshot, in ms since 1970. */
  readonly startMs?: number | undefined;
  /** For a file of the continuous backup: the time of its last record. It is after `takenMs` if only a follower could be reached. */
  readonly lastChangeMs?: number | undefined;
  /** For a file of the continuous backup: says where it ends, if it is usable but shorter than its state file says. */
  readonly truncation?: string | undefined;
  /** True for a Northbound database that OpenStack Neutron manages. */
  readonly isNeutron?: boolean | undefined;
  /** With `isNeutron`: the number of other clients' rows that Neutron's database repair can delete, by table. Absent if unknown. */
  readonly foreignRows?: Readonly<Record<string, number>> | undefined;
  /** With `isNeutron`: the number of switch ports with a `tag` but no `tag_request`. */
  readonly unrequestedTags?: number | undefined;
  readonly databaseName: string;
  readonly schemaVersion: string | undefined;
  readonly sizeBytes: number;
  /** Of the standalone database in it; an estimate for files without a manifest. */
  readonly contentBytes: number;
  /** Of its first `sizeBytes` bytes. Undefined for a file that is fetched after its server has stopped. */
  readonly sha256: string | undefined;
  /** For the new cluster, in ms, unless the options of the restore have one. */
  readonly electionTimerMs?: number;
  /** Milliseconds since 1970. */
  readonly takenMs: number;
  /** Rows by table, except the one with the clients' write keys; tables without rows may be missing. */
  readonly rows: Readonly<Record<string, number>> | undefined;
  /** The row counts in the manifest of a backup, if they include a row with write keys. */
  readonly storedRows?: Readonly<Record<string, number>>;
  /** When it was last verified, in ms since 1970; undefined: never. */
  readonly verifiedMs: number | undefined;
  /** What is wrong with it, one sentence each. */
  readonly problems: readonly string[];
  readonly cid: string | undefined;
  readonly index: number | undefined;
  readonly term: number | undefined;
  /** Entries of a clustered file beyond its commit index. */
  readonly uncommitted: number;
  /** The file of a server that left or was kicked. */
  readonly left: boolean;
  /** The Raft addresses of its cluster: from a member's file, or from the copy of the site file beside a backup. */
  readonly addresses?: readonly string[] | undefined;
  /** The newer backups that cannot be used, each with the reason. */
  readonly passedOver?: readonly string[] | undefined;
  /** The most recent backup of the other kind, continuous or periodic. `isDeclined`: the operator has named the source's file. */
  readonly alternative?: Pick<SourceFacts, "path" | "takenMs" | "cid" | "index"> & {
    readonly isDeclined: boolean;
    /** The cluster was rolled back between the source and this backup. */
    readonly isAfterRollback?: boolean | undefined;
  };
  /** If a standby, a relay or a disconnected member gave this backup: an earlier one that may have newer data. */
  readonly lastCurrent?: Pick<SourceFacts, "path" | "takenMs"> | undefined;
  /** If the cluster was rolled back shortly before this backup: the backup with the writes that were lost then. */
  readonly beforeRollback?: Pick<SourceFacts, "path" | "takenMs"> | undefined;
  /** Added by a survey: whether the catalogue finds that it has the site's data. */
  readonly isOwn?: boolean | undefined;
  /** Added by a survey: why its cluster may be an empty one, as the rest of a sentence about that cluster. */
  readonly doubt?: string | undefined;
  /** For a point-in-time restore: the file may lack the writes from `endMs` to the requested `atMs`. */
  readonly endsEarly?: { readonly endMs: number; readonly atMs: number } | undefined;
  /** Set for a point-in-time restore, whose purpose is to lose the later writes: why earlier ones may be missing too. */
  readonly gaps?: readonly string[] | undefined;
  /** For a point-in-time restore from a given file: that file and the time. `path` may then be a temporary file. */
  readonly requested?: { readonly path: string; readonly atMs: number } | undefined;
  /** The file whose earlier state this one has. */
  readonly cutFrom?: string | undefined;
  /** Added by a survey: the settings of the running servers that this file lacks. For a file on another host: all of them. */
  readonly keptSettings?: ServerSettings | undefined;
  /** The pair that it was taken in. */
  readonly setId: string | undefined;
}

/** What else is known to hold rows of a database: what the members have now, and the newest backup beside the source. */
export interface RowReference {
  readonly database: DatabaseKey;
  /** The member that uses the file. */
  readonly member?: string | undefined;
  /** Known only for a file that a member uses. */
  readonly schemaVersion?: string | undefined;
  /** For people, such as `the server of node-1`. */
  readonly what: string;
  /** Rows by table; tables without rows may be missing. */
  readonly rows: Readonly<Record<string, number>>;
  /** Of a member's file: its cluster id, and the log index of its last entry. */
  readonly cid?: string | undefined;
  readonly index?: number | undefined;
  /** An earlier plan has moved the file away, or prepared it. */
  readonly isSetAside?: boolean | undefined;
}

/** A server of the site that is a relay. */
export interface FoundRelay {
  readonly member: string;
  readonly key: DatabaseKey;
  /** It does not answer and the site file does not mark it, but it cannot be a Raft member. */
  readonly isInferred: boolean;
}

/** The election timer on one member, with the member's cluster and its last log index. */
export interface MemberTimer {
  readonly database: DatabaseKey;
  readonly clusterId: string;
  readonly index: number;
  readonly ms: number;
}

/** A cluster on these members. `lastWriteMs` is in ms since 1970. */
export interface ContestedCluster {
  readonly database: DatabaseKey;
  readonly clusterId: string;
  readonly members: readonly string[];
  readonly lastWriteMs: number | undefined;
}

/** The number of ports that Southbound has a binding for, and how many of them Northbound lacks. */
export type PortComparison = { readonly total: number; readonly missing: number };

export interface RestoreFacts {
  /** 8 random hexadecimal digits; part of the names of all folders that the restore makes. */
  readonly id: string;
  /** Milliseconds since 1970. */
  readonly atMs: number;
  /** Random uuids for the new cluster of each database and for its servers. */
  readonly uuids: readonly string[];
  /** Absolute folder on the operator's machine, for the journal and for the files that are made. */
  readonly workFolder: string;
  /** The host name of the operator's machine. */
  readonly machine?: string | undefined;
  /** The databases that were surveyed. */
  readonly databases: readonly DatabaseKey[];
  readonly members: readonly MemberFacts[];
  readonly sources: readonly SourceFacts[];
  readonly references?: readonly RowReference[] | undefined;
  /** Of a restore: the clusters that the site is known to have had, by schema name. */
  readonly clusterIds?: Readonly<Record<string, string | undefined>> | undefined;
  /** Of a restore: the ids of other clusters on the members that a recovery would give up without a flag. */
  readonly accidental?: readonly string[] | undefined;
  /** Of a restore: the other clusters on the members that a recovery from the same sources would not discard without a flag. */
  readonly contested?: readonly ContestedCluster[] | undefined;
  /** The members that were written after a source of their own cluster, although their logs are no longer. */
  readonly diverged?: readonly { readonly database: DatabaseKey; readonly member: string }[] | undefined;
  /** Of a restore: the election timers that the members have now. */
  readonly timers?: readonly MemberTimer[] | undefined;
  /** Of a restore: the relays, which the plan leaves alone. Default: those that the site file marks. */
  readonly relays?: readonly FoundRelay[] | undefined;
  /** What the members remember of earlier plans, the newest first. */
  readonly records?: readonly PlanRecord[] | undefined;
  /** By member. Empty if ovn-northd does not run on the members. */
  readonly northd?: Readonly<Record<string, NorthdState>> | undefined;
  /**
   * Which Northbound each member's ovn-northd has cached, judged by its size. `other`: the instance is connected, but has far fewer
   * rows than the site's cluster. A member is missing if that is unknown.
   */
  readonly northdCaches?: Readonly<Record<string, "own" | "other">> | undefined;
  /**
   * What the other hosts find at the Northbound client port of each member that ovnha cannot inspect. `other`: a server that is not
   * known to be in the site's cluster. A member is missing if it could not be probed.
   */
  readonly northboundProbes?: Readonly<Record<string, "own" | "other" | "nothing">> | undefined;
  /** Only while the site waits for a second stage, and both databases have a server to ask. `unreadable`: a query has failed. */
  readonly boundPorts?: PortComparison | "unreadable" | undefined;
  /** Free bytes of the work folder's file system. */
  readonly workFreeBytes: number;
  /** As {@link MemberDatabaseFacts.disk}. */
  readonly workDisk?: string | undefined;
}

/** Whether a member has a file of one of the databases. True if the member cannot be reached. */
export function hadFiles(
  { members }: Pick<RestoreFacts, "members">,
  name: string,
  databases: readonly DatabaseKey[],
): boolean {
  const found = members.find((member) => member.name === name);
  return found?.reachable !== true || databases.some((key) => found.databases[key]?.file !== undefined);
}

/** What the host of a member shows about one database. Undefined if the host cannot be reached. */
export function hostFacts(
  hosts: Pick<RestoreFacts, "members"> | undefined,
  name: string,
  key: DatabaseKey,
): MemberDatabaseFacts | undefined {
  const found = hosts?.members.find((member) => member.name === name);
  return found?.reachable === true ? found.databases[key] : undefined;
}

/** How many uuids a plan may need: for each database one cluster id, one entry id, and one server id for each member. */
export function uuidsFor({ members }: Pick<Site, "members">): number {
  return DATABASE_KEYS.length * (members.length + 2);
}
