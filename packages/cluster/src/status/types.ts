/**
 * `cluster/status` as data: one field for each line, absent if the line is absent. The text is that of ovsdb-server 2.9 to 3.7
 * (`raft_unixctl_status`). Captures may be cut, so most fields are optional. An integer outside ±(2^53 - 1) is an error.
 */

/** An open union also accepts the values of later releases. */
type Or<T extends string> = T | (string & {});

export type MemberState = Or<
  | "joining cluster"
  | "leaving cluster"
  | "left cluster"
  | "failed"
  | "disconnected from the cluster (election timeout)"
  | "cluster member"
>;

export type Role = Or<"leader" | "follower" | "candidate">;

export type MembershipPhase = Or<
  "stable" | "adding: catchup" | "adding: caught up" | "adding: committing" | "removing"
>;

/**
 * `"self"`, `"unknown"`, or a nickname: 4 hex digits, or the name of the file of a `unix:` address up to its first dot. Two
 * members can have the same nickname, so compare ids and addresses instead.
 */
export type Who = Or<"self" | "unknown">;

/** An id as the server prints it: `f32e (f32e5d2d-…)`. */
export type PrintedId = {
  /** The first 4 hex digits. */
  readonly short: string;
  /** The whole UUID, or a part of it if the text was abbreviated. */
  readonly uuid: string;
};

/** A server as the lines `Servers`, `Adding server` and `Removing server` name it: `a1 (b48d at unix:/run/a1.raft)`. */
export type PrintedServer = {
  readonly nickname: string;
  /** The first 4 hex digits of its server id. */
  readonly short: string;
  /** Its Raft address, as configured: `tcp:`, `ssl:` or `unix:`. */
  readonly address: string;
};

export type MembershipChange = PrintedServer & { readonly phase: MembershipPhase };

/** One line below `Servers:`. Each listed server counts for the quorum, dead or alive. */
export type ServerLine = PrintedServer & {
  readonly isSelf: boolean;
  /** Absent for a stable member. */
  readonly phase?: MembershipPhase;
  /** On a candidate: the nickname of the server that this one voted for. In release 3.3 and later it may be a pre-vote. */
  readonly votedFor?: string;
  /** On a leader. Its own value is not maintained. */
  readonly nextIndex?: number;
  /** On a leader: the last entry that the server has acknowledged. 0 until it answers in this term. */
  readonly matchIndex?: number;
  /** Time since its last message in ms. Release 2.15 and later; absent until the first message. It grows between followers. */
  readonly lastMessageMs?: number;
  /** The rest of the line, if it is not known. */
  readonly rest?: string;
};

/** A link to or from another server. An outgoing link is listed as long as the server is, an incoming one while it is up. */
export type PeerConnection = {
  readonly direction: "out" | "in";
  /** `"0000"` if the id of the other server was unknown when the link was made. */
  readonly nickname: string;
  readonly isConnected: boolean;
};

export type UnknownLine = {
  /** The number of the line in the text, from 1. */
  readonly line: number;
  readonly text: string;
};

/** The names of the lines. `"blank"` is the empty line in the middle. */
export type LineName =
  | "nickname"
  | "name"
  | "clusterId"
  | "serverId"
  | "address"
  | "state"
  | "remotesForJoining"
  | "adding"
  | "removing"
  | "role"
  | "term"
  | "leader"
  | "vote"
  | "blank"
  | "electionStarted"
  | "electionWon"
  | "electionTimer"
  | "log"
  | "uncommitted"
  | "unapplied"
  | "connections"
  | "disconnections"
  | "servers"
  | "server";

export type ClusterStatus = {
  /** The first line: the nickname of this server. */
  readonly nickname?: string;
  /** The database, such as "OVN_Northbound". */
  readonly name?: string;
  readonly clusterId?: PrintedId | "not yet known";
  readonly serverId?: PrintedId;
  /** The Raft address of this server. */
  readonly address?: string;
  /** `Status:`. A server that is a "cluster member" may still be disconnected. */
  readonly state?: MemberState;
  /** While joining: the addresses that it asks. */
  readonly remotesForJoining?: readonly string[];
  /** On a leader: the servers that are being added. They have no vote yet. */
  readonly adding: readonly MembershipChange[];
  /** On a leader: the server that is being removed. */
  readonly removing?: MembershipChange;
  readonly role?: Role;
  readonly term?: number;
  readonly leader?: Who;
  /** The vote of this server in the current term. */
  readonly vote?: Who;
  /** The last election that this server started. It may have lost it. Release 2.15 and later. */
  readonly electionStarted?: {
    readonly agoMs: number;
    readonly reason: Or<"timeout" | "leadership_transfer">;
  };
  /** The last election that this server won. It may no longer lead. Release 2.15 and later. */
  readonly electionWon?: { readonly agoMs: number };
  /** Release 2.12 and later. `changingToMs`: on a leader, a change that is not committed yet. */
  readonly electionTimer?: { readonly ms: number; readonly changingToMs?: number };
  /** The entries in the log, from `start` to `end - 1`. */
  readonly log?: { readonly start: number; readonly end: number };
  /** How many entries are not known to be committed. */
  readonly uncommitted?: number;
  readonly unapplied?: number;
  readonly connections?: readonly PeerConnection[];
  /** How many links were closed. New connections to members do not count. Release 2.15 and later. */
  readonly disconnections?: number;
  /** Absent if the list is missing or may be incomplete, and empty while joining. In no particular order. */
  readonly servers?: readonly ServerLine[];
  /** Lines that are not part of the status, or cannot be read. */
  readonly unknownLines: readonly UnknownLine[];
  /** The order of the lines, if it is not that of release 2.15 and later. */
  readonly layout?: readonly LineName[];
};

/** The answers to `cluster/status`. */
export type StatusAnswer =
  | { readonly type: "status"; readonly status: ClusterStatus }
  /** "unknown cluster": the server left the cluster, its storage failed, the database is standalone, or the name is wrong. */
  | { readonly type: "unknown-cluster" }
  /** "not a valid command": this process has never opened a clustered database. */
  | { readonly type: "unknown-command" };
