/** What the members' logs and the continuous backup show about recent changes. All times are in ms since 1970. */

export type RecentChanges = {
  /** The mass deletions in Northbound whose rows are still missing, the most recent first. */
  readonly deletions: readonly MassDeletion[];
  /** The same for Southbound's chassis, from the members' logs only. `planUndelete` does not restore them, because ovn-controller owns them. */
  readonly chassisDeletions: readonly MassDeletion[];
  /** The changes of listeners and global options, the most recent first. */
  readonly settings: readonly SettingChange[];
  /** What was read. It is empty if neither a member's log nor a continuous backup could be read. */
  readonly searched: readonly SearchedLog[];
};

export type MassDeletion = {
  /** The tables that have lost rows, the largest loss first. `before` is the earlier size, if the rows could be counted. */
  readonly tables: readonly {
    readonly table: string;
    readonly deleted: number;
    readonly before: number | undefined;
  }[];
  readonly transactions: number;
  /** The shortened comment of the first transaction. The continuous backup records no comments. */
  readonly comment: string | undefined;
  /** Selects these rows for `planUndelete`. */
  readonly selection: {
    /** The times of the first and the last transaction. */
    readonly sinceMs: number;
    readonly untilMs: number;
    /** Undefined if the client has deleted no other rows in that period. */
    readonly tables: readonly string[] | undefined;
    /** Names separated by commas. `none` means no comment, and `unknown` the part that is only in the continuous backup. */
    readonly client: string | undefined;
    /** The files of the continuous backup, if the deletion was found only there. */
    readonly from: readonly string[] | undefined;
  };
};

export type SettingChange = {
  readonly database: string;
  readonly atMs: number;
  /** One entry for each row, such as `NB_Global options:use_logical_dp_groups`. */
  readonly changes: readonly string[];
  readonly comment: string | undefined;
};

export type SearchedLog = {
  readonly database: string;
  /** A member's name, or the path of a file of the continuous backup. */
  readonly place: string;
  /** The time of the first transaction that was read. */
  readonly sinceMs: number | undefined;
  /** A member's log is too long, so its older transactions of the last 24 hours were not read. */
  readonly isCut: boolean;
  /** A compaction has removed the earlier transactions from a member's Raft log, and they may be from the last 24 hours. */
  readonly isCompacted: boolean;
};

/** A row that a transaction has created or deleted. */
export type RowEvent = {
  readonly table: string;
  readonly uuid: string;
  /** The name or the match of a new row. Undefined for a deletion. */
  readonly key: string | undefined;
};

/** A transaction that has created or deleted rows, or has changed settings. */
export type LoggedTransaction = {
  readonly atMs: number;
  readonly comment: string | undefined;
  readonly rows: readonly RowEvent[];
  readonly settings: readonly string[];
  /** The file of the continuous backup. Undefined for a member's log. */
  readonly path: string | undefined;
};
