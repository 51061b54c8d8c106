/** How a command of the control protocol (unixctl, ovs-appctl(8)) reaches a server. */
import type { Json } from "@ovnha/client";

export type ControlCallOptions = {
  /** Time limit for the whole call in ms. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
  /** Largest answer in bytes. Default: 16 MiB. */
  readonly answerBytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** An answer in JSON mode: a value, or text from commands and releases without JSON. */
export type JsonAnswer =
  { readonly type: "json"; readonly value: Json } | { readonly type: "text"; readonly text: string };

/** Sends commands to one control socket. */
export interface ControlCaller {
  /** The path of the socket and where it is, for messages. */
  readonly name: string;
  /**
   * Sends one command and returns its text without the line feed at the end.
   * @throws ClusterError `UNKNOWN_COMMAND`, `UNKNOWN_CLUSTER` or `REFUSED` if the server refuses it; `UNREACHABLE`, `TIMEOUT`,
   * `PROTOCOL`, `LIMIT`, `RUNNER` or `ABORTED` if there is no answer, or `OUTCOME_UNKNOWN` if the command changes something and
   * may have reached the server.
   */
  call(command: string, args?: readonly string[], options?: ControlCallOptions): Promise<string>;
  /** Sends one command in the JSON mode of release 3.4 and later. Earlier releases answer with text. */
  callJson(command: string, args?: readonly string[], options?: ControlCallOptions): Promise<JsonAnswer>;
}

export const CONTROL_TIMEOUT_MS = 5_000;
export const CONTROL_ANSWER_BYTES_MAX: number = 16 * 1024 * 1024;

/** Commands that change nothing. If any other command is not answered, its outcome is unknown. */
const READS: ReadonlySet<string> = new Set([
  "cluster/status",
  "cluster/cid",
  "cluster/sid",
  "coverage/show",
  "coverage/read-counter",
  "list-commands",
  "memory/show",
  "ovsdb-server/get-active-ovsdb-server",
  "ovsdb-server/get-db-storage-status",
  "ovsdb-server/get-sync-exclude-tables",
  "ovsdb-server/list-dbs",
  "ovsdb-server/list-remotes",
  "ovsdb-server/perf-counters-show",
  "ovsdb-server/sync-status",
  "ovsdb-server/tlog-list",
  "set-options",
  "status",
  "version",
  "vlog/list",
  "vlog/list-pattern",
]);

/** Returns whether a command may change something. */
export function changesSomething(command: string): boolean {
  return !READS.has(command);
}

/** The answer to `ovsdb-server/get-db-storage-status`. For a clustered database it does not include failed writes. */
export type StorageStatus = { readonly ok: boolean; readonly text: string };

/** The answer to `ovsdb-server/sync-status`. */
export type SyncState = {
  readonly isStandby: boolean;
  /** The address from which a standby copies. */
  readonly source?: string;
  /** Stays true on a standby that has lost its connection, until it connects again. */
  readonly isReplicating?: boolean;
};

/** Removes the line feed with which a server ends its text. */
export function withoutLineFeed(text: string): string {
  return text.endsWith("\n") ? text.slice(0, -1) : text;
}
