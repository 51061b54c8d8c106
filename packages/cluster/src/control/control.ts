/** The control commands of ovsdb-server with types. */
import { checkSafetyOptions } from "@ovnha/client/util/safety-options";
import { ELECTION_TIMER_MAX_MS, ELECTION_TIMER_MIN_MS } from "@ovnha/raft/internal";
import { ClusterError } from "../error.ts";
import { readStatusAnswer } from "../status/exact.ts";
import type { StatusAnswer } from "../status/types.ts";
import {
  type CoverageCounter,
  readCommands,
  readCoverage,
  readLines,
  readMemory,
  readStorageStatus,
  readSyncStatus,
} from "./answers.ts";
import {
  type ControlCaller,
  type ControlCallOptions,
  changesSomething,
  type JsonAnswer,
  type StorageStatus,
} from "./types.ts";

type Options = ControlCallOptions;

/**
 * The control socket of one server. Each method sends one command and throws the errors of `ControlCaller.call`. A method
 * that changes something throws `OUTCOME_UNKNOWN` if the command may have reached the server and there was no answer.
 */
export class Control {
  readonly #caller: ControlCaller;

  constructor(caller: ControlCaller) {
    this.#caller = caller;
  }

  /** The socket and where it is, for messages. */
  get name(): string {
    return this.#caller.name;
  }

  /** Sends any command, like `ovs-appctl`. */
  async call(command: string, args: readonly string[] = [], options: Options = {}): Promise<string> {
    refuseDryRun(command, options);
    return this.#caller.call(command, args, options);
  }

  /** Sends any command in JSON mode. Releases before 3.4 answer with text. */
  async callJson(command: string, args: readonly string[] = [], options: Options = {}): Promise<JsonAnswer> {
    refuseDryRun(command, options);
    return this.#caller.callJson(command, args, options);
  }

  /** Returns the answer to `cluster/status`. It is a value, not an error, if the server has no such cluster. */
  async status(database: string, options: Options = {}): Promise<StatusAnswer> {
    try {
      return readStatusAnswer(await this.call("cluster/status", [database], options));
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      if (error.code === "UNKNOWN_CLUSTER") return { type: "unknown-cluster" };
      if (error.code === "UNKNOWN_COMMAND") return { type: "unknown-command" };
      throw error;
    }
  }

  /** Returns the id of the cluster; undefined while the server is joining and does not know it. */
  async clusterId(database: string, options: Options = {}): Promise<string | undefined> {
    try {
      return (await this.call("cluster/cid", [database], options)).trim();
    } catch (error) {
      if (error instanceof ClusterError && error.text === "cluster id not yet known") return undefined;
      throw error;
    }
  }

  /** Returns the id of this server in the cluster. */
  async serverId(database: string, options: Options = {}): Promise<string> {
    return (await this.call("cluster/sid", [database], options)).trim();
  }

  /**
   * Removes a server from the cluster. `server`: its whole id or its whole address. An abbreviated id is accepted too, but it
   * can belong to another member.
   * @returns whether this server is the leader and has started the removal, or has sent the request to the leader. In both
   * cases the removal is not committed yet.
   */
  async kick(database: string, server: string, options: Options = {}): Promise<"started" | "sent-to-leader"> {
    const words = await this.call("cluster/kick", [database, server], options);
    return words.includes("sent removal request") ? "sent-to-leader" : "started";
  }

  /** Makes this server leave the cluster. Without a quorum the server accepts the command and never leaves. */
  async leave(database: string, options: Options = {}): Promise<void> {
    await this.call("cluster/leave", [database], options);
  }

  /**
   * Starts to change the election timer. Only the leader accepts it, and at most a factor of 2. Returns its answer.
   * @throws ClusterError `INVALID_VALUE` outside 100 to 600,000 ms.
   */
  async changeElectionTimer(database: string, milliseconds: number, options: Options = {}): Promise<string> {
    inRange("the election timer", milliseconds, ELECTION_TIMER_MIN_MS, ELECTION_TIMER_MAX_MS);
    return this.call("cluster/change-election-timer", [database, String(milliseconds)], options);
  }

  /** Sets how many messages (at least 50) and bytes may wait for one peer before its connection is closed and made again. */
  async setBacklogThreshold(database: string, messages: number, bytes: number, options: Options = {}): Promise<void> {
    inRange("the number of messages", messages, 50, Number.MAX_SAFE_INTEGER);
    inRange("the number of bytes", bytes, 0, Number.MAX_SAFE_INTEGER);
    await this.call("cluster/set-backlog-threshold", [database, String(messages), String(bytes)], options);
  }

  /** Makes the server fail on purpose, for example "crash-before-sending-append-request". For tests. */
  failureTest(scenario: string, options: Options = {}): Promise<string> {
    return this.call("cluster/failure-test", [scenario], options);
  }

  /**
   * Compacts one database, or all. Returns false if there was nothing new to compact. With a small clustered database, the
   * server may reply before it writes the file. An error then appears only in its log.
   */
  async compact(database?: string, options: Options = {}): Promise<boolean> {
    try {
      await this.call("ovsdb-server/compact", database === undefined ? [] : [database], options);
      return true;
    } catch (error) {
      if (error instanceof ClusterError && error.text?.includes("not storing a duplicate snapshot")) return false;
      throw error;
    }
  }

  /** Sets whether the server returns memory to the system after each compaction. Default since 3.0: on. */
  async trimMemoryOnCompaction(on: boolean, options: Options = {}): Promise<void> {
    await this.call("ovsdb-server/memory-trim-on-compaction", [on ? "on" : "off"], options);
  }

  /** Returns the storage status. For a clustered database it includes inconsistent data, but not failed writes. */
  async storageStatus(database: string, options: Options = {}): Promise<StorageStatus> {
    return readStorageStatus(await this.call("ovsdb-server/get-db-storage-status", [database], options));
  }

  async listDatabases(options: Options = {}): Promise<string[]> {
    return readLines(await this.call("ovsdb-server/list-dbs", [], options));
  }

  async addDatabase(file: string, options: Options = {}): Promise<void> {
    await this.call("ovsdb-server/add-db", [file], options);
  }

  async removeDatabase(database: string, options: Options = {}): Promise<void> {
    await this.call("ovsdb-server/remove-db", [database], options);
  }

  async listRemotes(options: Options = {}): Promise<string[]> {
    return readLines(await this.call("ovsdb-server/list-remotes", [], options));
  }

  async addRemote(remote: string, options: Options = {}): Promise<void> {
    await this.call("ovsdb-server/add-remote", [remote], options);
  }

  async removeRemote(remote: string, options: Options = {}): Promise<void> {
    await this.call("ovsdb-server/remove-remote", [remote], options);
  }

  /** Closes the connections of all clients. They connect again. */
  async reconnectClients(options: Options = {}): Promise<void> {
    await this.call("ovsdb-server/reconnect", [], options);
  }

  /** Reads the file of `--config-file` again. Release 3.3 and later. */
  async reload(options: Options = {}): Promise<void> {
    await this.call("ovsdb-server/reload", [], options);
  }

  /** Returns the state of the active-backup mode. */
  async syncStatus(options: Options = {}): Promise<Record<string, string>> {
    return readSyncStatus(await this.call("ovsdb-server/sync-status", [], options));
  }

  /** Sets the time between the probes of a relay to its sources, in ms. Release 3.2 and later. */
  async setRelayProbeInterval(milliseconds: number, options: Options = {}): Promise<void> {
    inRange("the probe interval", milliseconds, 0, Number.MAX_SAFE_INTEGER);
    await this.call("ovsdb-server/set-relay-source-probe-interval", [String(milliseconds)], options);
  }

  /** Switches the log of the transactions of a table on or off. Release 3.0 and later. */
  async setTransactionLog(database: string, table: string, on: boolean, options: Options = {}): Promise<void> {
    await this.call("ovsdb-server/tlog-set", [`${database}:${table}`, on ? "on" : "off"], options);
  }

  /** Returns counters of objects in memory, such as "raft-log", "raft-connections", "cells", "sessions". */
  async memory(options: Options = {}): Promise<Record<string, number>> {
    return readMemory(await this.call("memory/show", [], options));
  }

  async coverage(options: Options = {}): Promise<Record<string, CoverageCounter>> {
    return readCoverage(await this.call("coverage/show", [], options));
  }

  /** Returns how often an event of `coverage/show` happened. @throws ClusterError `REFUSED` if there is no such event. */
  async coverageCounter(event: string, options: Options = {}): Promise<number> {
    return Number((await this.call("coverage/read-counter", [event], options)).trim());
  }

  async listCommands(options: Options = {}): Promise<{ readonly name: string; readonly usage: string }[]> {
    return readCommands(await this.call("list-commands", [], options));
  }

  /** Returns the release, such as `ovsdb-server (Open vSwitch) 3.1.0`. */
  version(options: Options = {}): Promise<string> {
    return this.call("version", [], options);
  }

  /** Sets what is logged, for example `raft:file:dbg` (ovs-appctl(8), vlog/set). */
  async setLogLevel(specification: string, options: Options = {}): Promise<void> {
    await this.call("vlog/set", [specification], options);
  }

  /** Opens the log file again after it was moved. */
  async reopenLog(options: Options = {}): Promise<void> {
    await this.call("vlog/reopen", [], options);
  }

  /** Stops the server. A leader transfers its leadership first. The server may close the connection without an answer. */
  async exit(options: Options = {}): Promise<void> {
    try {
      await this.call("exit", [], options);
    } catch (error) {
      const cause = error instanceof ClusterError && error.code === "OUTCOME_UNKNOWN" ? error.cause : undefined;
      if (!(cause instanceof ClusterError && cause.code === "PROTOCOL")) throw error;
    }
  }
}

function inRange(what: string, value: number, min: number, max: number): void {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return;
  const range = max === Number.MAX_SAFE_INTEGER ? `a whole number of at least ${min}` : `from ${min} to ${max}`;
  throw new ClusterError("INVALID_VALUE", `${what} must be ${range}, not ${value}`);
}

function refuseDryRun(command: string, options: Options): void {
  const rules = { writes: changesSomething(command) };
  checkSafetyOptions(command, options, rules, (message) => new ClusterError("INVALID_VALUE", message));
}
