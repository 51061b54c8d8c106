/** What `checkCluster` can find in the files of a cluster, how serious it is, and what to do. */

/**
 * `error`: the file breaks a rule of Raft or of the format, or ovsdb-server refuses it. `warning`: follow the remedy before
 * you use the file. `notice`: no action is needed.
 */
export type Severity = "error" | "warning" | "notice";

/** What `ovsdb-tool check-cluster` does: it exits with 1, prints a line and exits with 0, or reports nothing. */
export type ToolVerdict = "error" | "notice" | "silent";

export type FileFindingCode =
  | "NOT_A_DATABASE"
  | "NOT_CLUSTERED"
  | "DAMAGED_HEADER"
  | "TORN_TAIL"
  | "DAMAGED_RECORD"
  | "BAD_HEADER"
  | "BAD_RECORD"
  | "BAD_DATA"
  | "INDEX_GAP"
  | "TRUNCATES_COMMITTED"
  | "REPLACES_COMMITTED"
  | "TRUNCATED_LOG"
  | "LEADER_TRUNCATED"
  | "TERM_REGRESSION"
  | "STALE_VOTE"
  | "DOUBLE_VOTE"
  | "COMMIT_REGRESSION"
  | "COMMIT_BEYOND_LOG"
  | "LEFT"
  | "NOT_A_MEMBER"
  | "NEVER_A_MEMBER"
  | "ADDRESS_CHANGED"
  | "ADDRESS_SHARED"
  | "BAD_ELECTION_TIMER"
  | "DUPLICATE_SERVER"
  | "CLUSTER_ID_MISMATCH"
  | "NAME_MISMATCH"
  | "TWO_LEADERS"
  | "INCOMPLETE_LEADER"
  | "LOG_MISMATCH"
  | "COMMITTED_MISMATCH"
  | "SNAPSHOT_MISMATCH"
  | "COMMITTED_LOST"
  | "REMOVED"
  | "SERVER_ADDRESS_SHARED"
  | "JOINING"
  | "JOIN_WRONG_CLUSTER"
  | "JOIN_ADDRESS_TAKEN"
  | "JOIN_NO_MEMBER"
  | "NO_RECORDS";

type Kind = { readonly severity: Severity; readonly ovsdbTool: ToolVerdict; readonly remedy: string };

const kind = (severity: Severity, ovsdbTool: ToolVerdict, remedy: string): Kind => ({ severity, ovsdbTool, remedy });

const REJOIN =
  "keep a copy of the file, and move the file out of the database directory. Then remove this server ID from the cluster, and rejoin the member as a new server";
const NOT_TO_START = `do not start a server with this file. Instead, ${REJOIN}`;
const UNSAFE =
  "stop all members, and keep copies of all database files. Then compare the files with ovnha file rank, and rebuild the cluster from the best one";

const KINDS: Readonly<Record<FileFindingCode, Kind>> = {
  // The container.
  NOT_A_DATABASE: kind("error", "error", "this is not a database file; find the right file, or a copy of it"),
  NOT_CLUSTERED: kind(
    "error",
    "error",
    "this is a standalone database, not a member's file; leave it out of this check",
  ),
  DAMAGED_HEADER: kind("error", "error", NOT_TO_START),
  TORN_TAIL: kind(
    "warning",
    "error",
    "if this file is a copy, compare its size with the original, because a truncated copy can lack committed writes. Otherwise check for a crash or a full disk. The server removes the incomplete record when it starts",
  ),
  DAMAGED_RECORD: kind(
    "error",
    "error",
    `ovsdb-server would start without the records after the damage. To repair the member, ${REJOIN}`,
  ),
  // One file.
  BAD_HEADER: kind("error", "error", NOT_TO_START),
  BAD_RECORD: kind("error", "error", NOT_TO_START),
  BAD_DATA: kind(
    "error",
    "silent",
    `ovsdb-server starts with this file, but its transactions never finish. If every member's file has this error, restore the database from a backup. Otherwise, to repair the member, ${REJOIN}`,
  ),
  INDEX_GAP: kind("error", "error", NOT_TO_START),
  TRUNCATES_COMMITTED: kind("error", "error", UNSAFE),
  REPLACES_COMMITTED: kind("error", "notice", UNSAFE),
  TRUNCATED_LOG: kind(
    "notice",
    "notice",
    "a new leader replaced entries that this server had not committed. No action is needed if a check of all members' files together finds no error",
  ),
  LEADER_TRUNCATED: kind("error", "error", UNSAFE),
  TERM_REGRESSION: kind("error", "error", NOT_TO_START),
  STALE_VOTE: kind("error", "error", NOT_TO_START),
  DOUBLE_VOTE: kind("error", "error", UNSAFE),
  COMMIT_REGRESSION: kind("error", "error", NOT_TO_START),
  COMMIT_BEYOND_LOG: kind(
    "error",
    "error",
    `free up disk space first, because a full disk causes this error. Next, ${REJOIN}`,
  ),
  LEFT: kind(
    "warning",
    "notice",
    "a server that has left cannot rejoin with its old file. Move the file out of the database directory, and rejoin the member as a new server",
  ),
  NOT_A_MEMBER: kind("error", "silent", NOT_TO_START),
  NEVER_A_MEMBER: kind("error", "error", NOT_TO_START),
  ADDRESS_CHANGED: kind("warning", "silent", "remove this server from the cluster, and rejoin it with its new address"),
  ADDRESS_SHARED: kind(
    "warning",
    "silent",
    "one of these server IDs is stale, but still counts toward the quorum. Use ovnha kick to remove the ID that is not responding",
  ),
  BAD_ELECTION_TIMER: kind(
    "warning",
    "silent",
    "set a valid election timer on the leader with cluster/change-election-timer",
  ),
  // Several files.
  DUPLICATE_SERVER: kind(
    "error",
    "error",
    "never start servers with both files. Check only the newer file, and keep the older one as a copy",
  ),
  CLUSTER_ID_MISMATCH: kind(
    "error",
    "error",
    "these files belong to two different clusters. Find out which cluster has the data that you need, and stop the other one",
  ),
  NAME_MISMATCH: kind("error", "error", "check the files of one database at a time"),
  TWO_LEADERS: kind("error", "error", UNSAFE),
  INCOMPLETE_LEADER: kind("error", "error", UNSAFE),
  LOG_MISMATCH: kind("error", "error", UNSAFE),
  COMMITTED_MISMATCH: kind("error", "silent", UNSAFE),
  SNAPSHOT_MISMATCH: kind("error", "silent", UNSAFE),
  COMMITTED_LOST: kind(
    "warning",
    "silent",
    "if you copied the files from running servers, copy them again. Otherwise an old file was restored or writes were lost, so first start the members that have the entry",
  ),
  REMOVED: kind(
    "warning",
    "silent",
    "the cluster removed this server while it was down. Move the file out of the database directory, and rejoin the member as a new server",
  ),
  SERVER_ADDRESS_SHARED: kind("warning", "silent", "start only the server that is a member of the cluster"),
  JOINING: kind("notice", "notice", "the server has not joined yet, and has no data"),
  JOIN_WRONG_CLUSTER: kind(
    "warning",
    "silent",
    "this server cannot join. Recreate its database file with the correct cluster ID",
  ),
  JOIN_ADDRESS_TAKEN: kind(
    "warning",
    "silent",
    "before you start the new server, use ovnha kick to remove the old server ID at this address",
  ),
  JOIN_NO_MEMBER: kind(
    "warning",
    "silent",
    "this server cannot join. Recreate its database file with the addresses of current members",
  ),
  NO_RECORDS: kind(
    "notice",
    "error",
    "no action is needed for a new cluster. If these members have run before, their files were recreated: check that they contain your data before you start the servers",
  ),
};

export type FileFinding = Kind & {
  readonly code: FileFindingCode;
  /** The path of the file, or of the first of two files. */
  readonly file: string;
  /** The path of the second file, if two do not match. */
  readonly otherFile?: string | undefined;
  /** The number of the record in `file`. The header is record 0. */
  readonly record?: number | undefined;
  /** The position of that record in `file`, in bytes. */
  readonly offset?: number | undefined;
  /** The index of a log entry. */
  readonly index?: number | undefined;
  readonly term?: number | undefined;
  /** One sentence that describes the problem. */
  readonly message: string;
};

export type FindingPlace = Pick<FileFinding, "otherFile" | "record" | "offset" | "index" | "term">;

/** Returns a finding with its severity and remedy. */
export function finding(code: FileFindingCode, file: string, message: string, place: FindingPlace = {}): FileFinding {
  return { code, ...KINDS[code], file, ...place, message };
}

export const FINDING_CODES: readonly FileFindingCode[] = Object.keys(KINDS) as FileFindingCode[];

const SEVERITIES: readonly Severity[] = ["error", "warning", "notice"];

/** Sorts errors first, and keeps the order otherwise. */
export function sortFindings(findings: readonly FileFinding[]): FileFinding[] {
  return findings.toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}
