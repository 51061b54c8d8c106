/** The file of a server: a header with the snapshot, then records. Names are those of ovsdb(5) and raft-private.c. */
import type { Json, LogEntry, Servers, Uuid } from "../node/values.ts";

/** The file of a member: its identity and the snapshot of all entries through `prev_index`. */
export type MemberHeader = {
  readonly server_id: Uuid;
  readonly cluster_id: Uuid;
  readonly local_address: string;
  readonly name: string;
  readonly remote_addresses: undefined;
  readonly prev_servers: Servers;
  readonly prev_index: number;
  readonly prev_term: number;
  readonly prev_data: Json | undefined;
  readonly prev_eid: Uuid;
  /** Milliseconds; 0 when absent. */
  readonly prev_election_timer: number;
};

/** The header of a server that has not joined yet. */
export type JoiningHeader = {
  readonly server_id: Uuid;
  /** Absent unless `join-cluster --cid` gave it. */
  readonly cluster_id: Uuid | undefined;
  readonly local_address: string;
  readonly name: string;
  readonly remote_addresses: readonly string[];
};

export type Header = MemberHeader | JoiningHeader;

export type EntryRecord = LogEntry & {
  readonly type: "entry";
  readonly index: number;
  readonly comment: string | undefined;
};
export type TermRecord = { readonly type: "term"; readonly term: number; readonly comment: string | undefined };
export type VoteRecord = {
  readonly type: "vote";
  readonly term: number;
  readonly vote: Uuid;
  readonly comment: string | undefined;
};
export type NoteRecord = { readonly type: "note"; readonly note: string; readonly comment: string | undefined };
export type CommitIndexRecord = {
  readonly type: "commit_index";
  readonly commit_index: number;
  readonly comment: string | undefined;
};
export type LeaderRecord = {
  readonly type: "leader";
  readonly term: number;
  readonly leader: Uuid;
  readonly comment: string | undefined;
};

/** A record of the log. On disk, the members of a record show its type. */
export type LogRecord = EntryRecord | TermRecord | VoteRecord | NoteRecord | CommitIndexRecord | LeaderRecord;

/** The content of a server's file. */
export type DiskImage = { readonly header: Header; readonly records: readonly LogRecord[] };

/** Returns the record of a log entry. */
export function entryRecord(index: number, entry: LogEntry): EntryRecord {
  return {
    type: "entry",
    term: entry.term,
    data: entry.data,
    eid: entry.eid,
    servers: entry.servers,
    election_timer: entry.election_timer,
    index,
    comment: undefined,
  };
}

/** Returns the file of the first member of a new cluster, as `ovsdb-tool create-cluster` writes it. */
export function createClusterImage(options: {
  readonly cid: Uuid;
  readonly sid: Uuid;
  readonly eid: Uuid;
  readonly name: string;
  readonly address: string;
  readonly data: Json;
  /** Milliseconds; the default of 1000 is not written. */
  readonly electionTimerMs?: number;
  /** The addresses of all members by server id, for a cluster that starts with all of them. Default: this member alone. */
  readonly servers?: Readonly<Record<Uuid, string>> | undefined;
  /** The index of the snapshot. Default: 1. */
  readonly index?: number | undefined;
}): DiskImage {
  const { servers, index = 1, electionTimerMs } = options;
  const header: MemberHeader = {
    server_id: options.sid,
    cluster_id: options.cid,
    local_address: options.address,
    name: options.name,
    remote_addresses: undefined,
    prev_servers: servers ?? { [options.sid]: options.address },
    prev_index: index,
    prev_term: 1,
    prev_data: options.data,
    prev_eid: options.eid,
    prev_election_timer: 0,
  };
  if (servers !== undefined)
    return {
      // An entry counts only after an election. Several members need the timer for that election already.
      header: { ...header, prev_election_timer: electionTimerMs ?? 0 },
      // `ovsdb-tool check-cluster` fails for a file without a record, and Kube-OVN's start script then replaces that file.
      records: [{ type: "term", term: header.prev_term, comment: undefined }],
    };
  if (electionTimerMs === undefined) return { header, records: [] };
  const entry = {
    term: 1,
    data: undefined,
    eid: "00000000-0000-0000-0000-000000000000",
    servers: undefined,
    election_timer: electionTimerMs,
  };
  return { header, records: [entryRecord(index + 1, entry)] };
}

/** Returns the file of a joining server, as `ovsdb-tool join-cluster` writes it. */
export function joinClusterImage(options: {
  readonly sid: Uuid;
  readonly cid?: Uuid | undefined;
  readonly name: string;
  readonly address: string;
  readonly remotes: readonly string[];
}): DiskImage {
  const header: JoiningHeader = {
    server_id: options.sid,
    cluster_id: options.cid,
    local_address: options.address,
    name: options.name,
    remote_addresses: options.remotes.filter((remote) => remote !== options.address),
  };
  return { header, records: [] };
}
