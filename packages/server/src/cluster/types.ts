/** What a cluster offers to tests. An engine provides the servers. */
import type { Dialer } from "@ovnha/client/transport";

/** The paths of a member that keeps files. */
export interface MemberPaths {
  /** The database file. */
  readonly file: string;
  /** The control socket, for `ovs-appctl -t`. */
  readonly control?: string | undefined;
  /** The log, in the format of ovsdb-server. */
  readonly log?: string | undefined;
}

/** One server of a cluster. It keeps its addresses and its file while it is stopped. */
export interface ClusterMember extends AsyncDisposable {
  readonly name: string;
  /** Where clients connect, such as `tcp:127.0.0.1:16641`. */
  readonly remote: string;
  /** Where the other members connect. */
  readonly address: string;
  /** Undefined if the member keeps its file in memory. */
  readonly paths: MemberPaths | undefined;
  readonly isRunning: boolean;
  readonly isPaused: boolean;
  /** `leader` in `_Server`. A leader that is paused or cut off reports true until it learns of its loss. */
  readonly isLeader: boolean;
  /** `connected` in `_Server`. */
  readonly isConnected: boolean;
  /** `index` in `_Server`: the last log entry that the member has applied. */
  readonly index: number;
  /** Starts the member from its file. Does nothing if it runs. @throws Error if ovsdb-server would refuse the file. */
  start(): Promise<void>;
  /** Ends the member at once, as SIGKILL does. */
  kill(): Promise<void>;
  /** Ends the member as `ovs-appctl exit` does: a leader transfers the leadership first. */
  stop(): Promise<void>;
  /** Freezes the member as SIGSTOP does. Its connections stay open. */
  pause(): void;
  resume(): void;
  /**
   * Runs a command of `ovs-appctl`, such as `appctl("cluster/status", "OVN_Northbound")`, and returns its text.
   * @throws Error if the member refuses the command, is stopped or is paused.
   */
  appctl(command: string, ...args: readonly string[]): Promise<string>;
  /** Starts an election now, instead of after the election timer. */
  elect(): Promise<void>;
  /** Kills the member and discards its file. At the next start it joins as a new server, while the old one stays a voter. */
  wipe(): Promise<void>;
  /** Copies the file for {@link rollBack}, as a snapshot of a virtual machine does. */
  saveFile(): Promise<void>;
  /** Kills the member and puts the copy of {@link saveFile} in place of its file. @throws Error if there is no copy. */
  rollBack(): Promise<void>;
  /** Makes all writes to the file fail until {@link freeDisk}, after a restart too. */
  fillDisk(): Promise<void>;
  freeDisk(): Promise<void>;
}

/** Where the connection of the next transaction ends. */
export type Loss = "request" | "reply before commit" | "reply after commit";

/** The members of a cluster and the network between them. `RunningCluster` builds all its calls on these. */
export interface ClusterEngine extends AsyncDisposable {
  readonly members: readonly ClusterMember[];
  readonly transport: Dialer;
  /** Calls `listener` whenever `isRunning`, `isPaused`, `isLeader`, `isConnected` or `index` of a member may have changed. */
  onChange(listener: () => void): Disposable;
  /** Resolves when the state of the members is current. An engine needs it if it learns of changes later than clients do. */
  refresh?(): Promise<void>;
  /** Stops what one member sends to another, in this direction only. */
  cut(from: ClusterMember, to: ClusterMember): void;
  heal(): void;
  /** Delays each message between members. */
  delay(ms: number): void;
  /** Ends the connection of the next transaction that any member receives. */
  lose(loss: Loss): void;
  /** Limits the bytes that a member sends to a client at a time. */
  sendInChunks(bytes: number | undefined): void;
  /** Makes all members forget their last transactions. */
  forgetHistory(): void;
}
