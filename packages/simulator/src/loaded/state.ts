/** The state of the members of one database, as plain data from which a world is loaded. */

/** Where a log ends. Indexes may be of any size. */
export type LoadedLog = {
  /** The newest term that the server knows. */
  readonly term: number;
  readonly lastTerm: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** Whole server ids and their addresses. */
  readonly servers: Readonly<Record<string, string>>;
  readonly electionTimerMs: number;
};

export type LoadedFile = {
  readonly serverId: string;
  readonly clusterId: string | undefined;
  /** Undefined: the server has not joined yet. */
  readonly log: LoadedLog | undefined;
  /** The addresses through which it joins. Default: those of all members. */
  readonly remotes?: readonly string[] | undefined;
  /** No server starts with this file. A new cluster can still be created from its log. */
  readonly isRefused?: boolean;
};

export type LoadedMember = {
  readonly name: string;
  readonly address: string;
  /** The release of Open vSwitch. The default release stands in for one that is not known. */
  readonly version?: string | undefined;
  readonly process: "stopped" | "running" | "frozen";
  /** The file that its server has open, or would open. */
  readonly file: LoadedFile | undefined;
  /** What the disk holds once the server has ended, if its file was deleted, replaced or damaged under it. */
  readonly afterStop?: { readonly file: LoadedFile | undefined } | undefined;
  /** What was moved aside before, and can be put back. */
  readonly aside?: { readonly file: LoadedFile | undefined } | undefined;
  readonly leads?: boolean;
  readonly isLeaving?: boolean;
  readonly isDiskFull?: boolean;
  /** Names of members to which it has no link. */
  readonly cutFrom?: readonly string[];
};
