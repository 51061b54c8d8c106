/**
 * One observation of all members of all databases: plain data, safe to store as JSON. A member that did not answer is included
 * with the error.
 */
import type { IdentityRecords } from "./identity-types.ts";
import type { ResolvedNames } from "./look-ups/host-names.ts";
import type { StorageStatus, SyncState } from "../control/types.ts";
import type { ClusterErrorCode, NoAnswerReason } from "../error.ts";
import type { ClusterStatus, StatusAnswer } from "../status/types.ts";

/** The answer to one question, or why there is none. `atMs`: when it arrived (Unix time, ms). `tookMs`: how long it took. */
export type Answer<T> =
  | { readonly ok: true; readonly value: T; readonly via: string; readonly atMs: number; readonly tookMs: number }
  | {
      readonly ok: false;
      readonly error: AnswerError;
      readonly via: string;
      readonly atMs: number;
      readonly tookMs: number;
    };

export type AnswerError = {
  /** A code of {@link ClusterError}. Errors of `@ovnha/ovsdb` become UNREACHABLE, TIMEOUT, PROTOCOL, REFUSED or LIMIT. */
  readonly code: ClusterErrorCode;
  readonly message: string;
  /** Absent if it is not known, and in observations that earlier releases stored. */
  readonly reason?: NoAnswerReason;
  /** The system's error code, such as `ECONNREFUSED`, or the reason of a `TlsError`, such as `expired`. */
  readonly connectError?: string;
  /** ssh, sudo or Kubernetes has refused this user. That shows nothing about the server. */
  readonly isDenied?: true;
  /** A program such as ssh or kubectl is not installed on this machine. That shows nothing about the server. */
  readonly isToolMissing?: true;
};

/** The row of one database in `_Server` (ovsdb-server(7), `_Server(5)`). */
export type ServerRow = {
  readonly name: string;
  readonly model: "standalone" | "clustered" | "relay" | (string & {});
  /** Stays true on a follower that has lost its leader, even without a quorum. */
  readonly connected: boolean;
  /** Stays true for up to two election timers on a leader that was disconnected. */
  readonly leader: boolean;
  /** Whether the server has the schema. False until it has joined. */
  readonly hasSchema: boolean;
  /** The id of the cluster. Absent if the database is not clustered, or while the id is unknown. */
  readonly cid?: string;
  /** The id of this server. */
  readonly sid?: string;
  /** The last applied entry. Absent before the first. */
  readonly index?: number;
};

/** The facts about the file of a clustered database. Indexes and terms are those of Raft. */
export type FileFacts = {
  readonly path: string;
  /** Absent if the first record is damaged, or if the file is larger than `fileBytesMax` and was not read. */
  readonly format?: "clustered" | "joining" | "standalone";
  /** The name of its schema. */
  readonly database?: string;
  readonly sizeBytes?: number;
  /** When it was last written (Unix time, ms), by the clock of its host. */
  readonly modifiedMs?: number;
  readonly electionTimerMs?: number;
  readonly serverId?: string;
  readonly clusterId?: string;
  /** Its own Raft address. */
  readonly address?: string;
  /** The newest term that it knows. A candidate without votes raises it without adding an entry. */
  readonly term?: number;
  /** The term of the last entry. Together with `lastIndex`, it shows which of two logs is newer (Raft thesis, §3.6.1). */
  readonly lastTerm?: number;
  readonly lastIndex?: number;
  readonly commitIndex?: number;
  /** The number of log entries since its last compaction. */
  readonly logEntries?: number;
  /** The time of the last transaction, in ms since 1970. */
  readonly lastWriteMs?: number;
  /** The newest list of members in the file: whole server ids and their addresses. */
  readonly servers?: Readonly<Record<string, string>>;
  readonly hasLeft?: boolean;
  readonly hasJoined?: boolean;
  /** Why a server refuses the file, or ignores the rest of it. */
  readonly damage?: string;
  /** The damage is an incomplete last record, which a server drops with a warning. */
  readonly isTorn?: boolean;
  /** The damage is an entry that replaces a committed one. Absent in observations that earlier releases stored. */
  readonly overwritesCommitted?: boolean;
};

/** What a member's host shows about one database, whether or not its server answers. */
export type DiskFacts = {
  /** Absent if there is no database file. */
  readonly file?: FileFacts;
  /** Whether a server process of this database exists. A frozen one counts as `running`. */
  readonly process: "running" | "stopped" | "unknown";
  /** False if the running server has another file open: its own was deleted or replaced. Absent if that is not known. */
  readonly isOpenFile?: boolean;
  /** The server is stopped, and its pid file names another process that runs. */
  readonly stalePid?: { readonly path: string; readonly pid: number };
  /** The newest copy that a start script has left beside the file, as Kube-OVN does before it cuts a damaged log. */
  readonly copy?: { readonly path: string; readonly madeMs: number };
  /** Which cluster is the site's own, according to keepers and operators. */
  readonly identity?: IdentityRecords;
  /** The space that the server's user can still write to. Absent if the database directory does not exist. */
  readonly freeBytes?: number;
  /** The file system is in memory or is an overlay, so a reboot empties it. */
  readonly isVolatile?: boolean;
  /** What tells that file system from the one below its mount point. Formatting the disk again changes none of it. */
  readonly volume?: { readonly type: string; readonly sizeBytes: number; readonly isRoot: boolean };
  /** What the disk guard has last decided about this database, in the host's current boot. */
  readonly guard?: GuardVerdict;
  /** An operator has admitted one start of this server without its data, and the guard of this host has not used that yet. */
  readonly hasOpenAdmission?: true;
  /** The guard has used an admission within the last day. `replaces` has the IDs of the clusters that were given up, if known. */
  readonly admittedStart?: { readonly atMs: number; readonly replaces: readonly string[] };
  /** By how much the host's clock is at least ahead of this machine's; negative if it is behind. Absent below 1 s. */
  readonly clockOffsetMs?: number;
};

/** The record that a disk guard leaves beside the database file whenever it runs. */
export type GuardVerdict = {
  /** `wiped`: the server is blocked because its file has disappeared. `refused`: it is blocked for another reason. */
  readonly verdict: "admitted" | "wiped" | "refused";
  /** The guard's own words. */
  readonly message: string;
  /** From the guard in a pod, which remembers nothing: the data directory's path within its file system. A bind mount changes it. */
  readonly directory?: string;
};

/** What a standalone server shows beyond `_Server`. What it did not answer is absent. */
export type StandaloneFacts = {
  /** Whether its client address accepts writes. The question changes nothing. */
  readonly takesWrites?: boolean;
  readonly sync?: SyncState;
  /** The same for all addresses of one process. Asked only if there are several standalone servers. */
  readonly processId?: string;
  /** From the comparison of several standalone servers. */
  readonly rows?: {
    /** The uuid of the global row, which all copies of a database share. */
    readonly origin?: string;
    /** Of a standby: how it differs from the active server. Empty if it follows that server. */
    readonly behind?: readonly string[];
  };
};

/** One member's view of one database. */
export type MemberObservation = {
  /** The operator's name for it, such as the name of the node. Unique in an observation. */
  readonly member: string;
  /** The client addresses and the control socket that were asked, and the Raft address that the site gives the server. */
  readonly asked: {
    readonly remote?: string;
    readonly control?: string;
    readonly address?: string;
    /** The site file marks the server as a relay. */
    readonly isRelay?: boolean;
  };
  /** The row of `_Server`. Its `value` is undefined if the server does not serve the database. */
  readonly server?: Answer<ServerRow | undefined>;
  readonly status?: Answer<StatusAnswer>;
  readonly storage?: Answer<StorageStatus>;
  /** `memory/show`: counters by name, such as "raft-log" or "cells". */
  readonly memory?: Answer<Readonly<Record<string, number>>>;
  /**
   * Southbound leader only, with `memory`: the number of chassis, datapaths, ports, groups and logical flows, and the server's
   * size when they were counted. `count` is absent if the server refuses to count.
   */
  readonly networkRows?: { readonly count?: number; readonly atCells: number };
  /** The release, such as "ovsdb-server (Open vSwitch) 3.1.0". */
  readonly version?: Answer<string>;
  /** The server at `via` does not have this database, but another one of OVN. */
  readonly servesInstead?: { readonly database: string; readonly via: string };
  /** Its client listeners, including those from Connection rows. Read with the log, if its client address does not answer. */
  readonly listeners?: readonly string[];
  /** The host names that its log complains about, as its host resolves them. Read with the log, if it lacks a connection. */
  readonly resolvedNames?: ResolvedNames;
  /** Absent for a member of a cluster, and for a relay. */
  readonly standalone?: StandaloneFacts;
  /** In how many observations in a row a question to it has timed out. */
  readonly timeouts?: number;
  /** The end of its log file, oldest line first. */
  readonly logText?: string;
  /** Lines of other programs: what ovn-northd complains about now, or the last output of a container that is down. */
  readonly otherLogText?: string;
  /** Absent if no runner reaches its host. */
  readonly disk?: Answer<DiskFacts>;
};

export type DatabaseObservation = {
  /** The name of the schema, such as "OVN_Northbound". */
  readonly database: string;
  /** In the order of the configuration. */
  readonly members: readonly MemberObservation[];
};

export type Observation = {
  /** When the first question was sent and the last answer arrived (Unix time, ms). */
  readonly startedMs: number;
  readonly endedMs: number;
  /** The same times by the monotonic clock: ms since this machine was started. */
  readonly monotonic?: {
    readonly startedMs: number;
    readonly endedMs: number;
    /** The id of that start. Times with different ids cannot be compared. */
    readonly boot?: string;
  };
  readonly databases: readonly DatabaseObservation[];
};

/** Returns the status that a member reported, or undefined. */
export function statusOf(member: MemberObservation): ClusterStatus | undefined {
  return member.status?.ok === true && member.status.value.type === "status" ? member.status.value.status : undefined;
}

/** Returns the row of `_Server` that a member reported, or undefined. */
export function serverRowOf(member: MemberObservation): ServerRow | undefined {
  return member.server?.ok === true ? member.server.value : undefined;
}

/** Returns what a member's host showed, or undefined. */
export function diskOf(member: MemberObservation): DiskFacts | undefined {
  return member.disk?.ok === true ? member.disk.value : undefined;
}

/** Returns whether an error shows that no server runs. A server that hangs or cannot be reached may run. */
export function showsStopped({ code, reason, message }: AnswerError): boolean {
  if (reason !== undefined) return reason === "NOT_LISTENING" || reason === "CONTAINER_DOWN";
  // Part of the stored format: observations without `reason` have only the system's name of the error.
  return code === "UNREACHABLE" && /\((ECONNREFUSED|ENOENT)\)|connect (ECONNREFUSED|ENOENT)/.test(message);
}

/** Returns whether a member answered at least one question. */
export function answered(member: MemberObservation): boolean {
  return member.server?.ok === true || member.status?.ok === true || member.storage?.ok === true;
}
