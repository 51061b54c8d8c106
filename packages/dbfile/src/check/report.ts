/** Describes one file of a cluster in a few numbers. */
import { ZERO_UUID } from "@ovnha/client/core";
import type { Servers } from "@ovnha/raft";
import type { Damage } from "../record/record.ts";
import type { MemberLog } from "./member-log.ts";

export type CheckedFile = {
  readonly path: string;
  readonly sizeBytes: number;
  /** `unreadable` if the header could not be read; most other members are then undefined or empty. */
  readonly kind: "member" | "joining" | "unreadable";
  readonly serverId: string | undefined;
  readonly clusterId: string | undefined;
  readonly name: string | undefined;
  readonly localAddress: string | undefined;
  /** The newest list of members, committed or not. */
  readonly servers: Servers;
  /** The newest term of this server, and its vote in that term. */
  readonly term: number;
  readonly vote: string | undefined;
  /** The index of the last entry in the snapshot. */
  readonly snapshotIndex: number;
  /** The index and term of the last entry, or of the snapshot if no entry follows it. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The last commit index in the file. Later entries may be committed too. */
  readonly commitIndex: number;
  readonly electionTimerMs: number;
  /** The number of readable records behind the header. */
  readonly records: number;
  /** True if the server has left the cluster. */
  readonly left: boolean;
  readonly damage: Damage | undefined;
};

/** Returns the report of one examined file. */
export function describeFile(log: MemberLog): CheckedFile {
  const { header, member } = log;
  return {
    path: log.path,
    sizeBytes: log.sizeBytes,
    kind: header === undefined ? "unreadable" : member === undefined ? "joining" : "member",
    serverId: header?.server_id,
    clusterId: header?.cluster_id,
    name: header?.name,
    localAddress: header?.local_address,
    servers: log.servers,
    term: log.term,
    vote: log.vote === ZERO_UUID ? undefined : log.vote,
    snapshotIndex: member?.prev_index ?? 0,
    lastIndex: log.lastIndex,
    lastTerm: log.lastTerm,
    commitIndex: log.commitIndex,
    electionTimerMs: log.electionTimerMs,
    records: log.records,
    left: log.left,
    damage: log.damage,
  };
}
