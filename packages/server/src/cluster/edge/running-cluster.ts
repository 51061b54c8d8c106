/** A cluster as a test uses it: members, waits and faults. */
import { withoutEphemeral } from "@ovnha/dbfile/internal/core";
import { parseEndpoint } from "@ovnha/client/core";
import type { Dialer } from "@ovnha/client/transport";
import { type InitialContent, readSchema } from "../../file/edge/load.ts";
import { Database } from "../../table/database.ts";
import type { ClusterEngine, ClusterMember } from "../types.ts";
import { call } from "./call.ts";

/** Limit of every wait, in ms of real time. */
const WAIT_MS = 30_000;

/** A running cluster. Dispose it to kill all members. */
export class RunningCluster implements AsyncDisposable {
  readonly members: readonly ClusterMember[];
  /** For `openDatabase`: reaches the members, without sockets if they are embedded. */
  readonly transport: Dialer;
  readonly #engine: ClusterEngine;
  /** Members that lead, in the order in which they were first seen to. */
  readonly #leaders = new Set<ClusterMember>();

  /** @internal Use `startCluster`. */
  constructor(engine: ClusterEngine) {
    this.#engine = engine;
    this.members = engine.members;
    this.transport = engine.transport;
    engine.onChange(() => this.#noteLeaders());
  }

  #noteLeaders(): void {
    for (const member of this.members) {
      if (member.isLeader) this.#leaders.add(member);
      else this.#leaders.delete(member);
    }
  }

  /** The addresses of all members, for `openDatabase` and other clients. */
  get remote(): string {
    return this.members.map(({ remote }) => remote).join(",");
  }

  /** Returns a member by its number, which starts at 0. */
  member(at: number): ClusterMember {
    const member = this.members[at];
    if (member !== undefined) return member;
    throw new RangeError(`there is no member ${at}; use a number from 0 to ${this.members.length - 1}`);
  }

  /** The member that leads and is not paused. If a former leader has not noticed its loss yet, the newer leader is returned. */
  get leader(): ClusterMember | undefined {
    this.#noteLeaders();
    return [...this.#leaders].filter(({ isPaused, isConnected }) => isConnected && !isPaused).at(-1);
  }

  /**
   * Waits until `check` returns a value other than undefined or false, and returns it. `check` runs after each change of a member.
   * @throws Error after 30 s. `what` completes its message, such as "member 2 to catch up".
   */
  until<T>(check: () => T | undefined | false, what = "the condition"): Promise<T> {
    return this.#engine.refresh?.().then(() => this.#until(check, what)) ?? this.#until(check, what);
  }

  #until<T>(check: () => T | undefined | false, what: string): Promise<T> {
    return new Promise((resolve, reject) => {
      const end = (settle: () => void): void => {
        clearTimeout(timer);
        listening[Symbol.dispose]();
        settle();
      };
      const sample = (): void => {
        try {
          const value = check();
          if (value !== undefined && value !== false) end(() => resolve(value));
        } catch (error) {
          end(() => reject(error));
        }
      };
      const timer = setTimeout(() => {
        const states = this.members.map((member) => `${member.name} ${stateOf(member)}`).join(", ");
        const remedy = "check that more than half of the members are running and can reach each other";
        end(() => reject(new Error(`timed out after ${WAIT_MS / 1000} s waiting for ${what} (${states}); ${remedy}`)));
      }, WAIT_MS);
      const listening = this.#engine.onChange(sample);
      sample();
    });
  }

  /** Waits until a member leads, and returns it. `not` names a member that does not count. @throws Error after 30 s. */
  untilLed({ not }: { readonly not?: ClusterMember | undefined } = {}): Promise<ClusterMember> {
    return this.until(() => this.leader !== not && this.leader, not ? `a leader other than ${not.name}` : "a leader");
  }

  /** Waits until all members that run are connected and have applied the same entries. Returns the leader. @throws Error after 30 s. */
  untilSettled(): Promise<ClusterMember> {
    return this.until(() => {
      const { leader } = this;
      const running = this.members.filter(({ isRunning, isPaused }) => isRunning && !isPaused);
      const isInStep = (member: ClusterMember): boolean =>
        member.isConnected && member.index === leader?.index && member.isLeader === (member === leader);
      return running.every(isInStep) && leader;
    }, "all members to catch up with the leader");
  }

  /** Makes the leader hand over to another member, and returns the new leader. @throws Error after 30 s. */
  async transferLeadership(): Promise<ClusterMember> {
    const old = await this.untilLed();
    await old.appctl("cluster/failure-test", "transfer-leadership");
    return this.untilLed({ not: old });
  }

  /** Separates members from others until {@link heal}. Clients are not affected. `isOneWay`: the first still hear the others. */
  cut(members: number | readonly number[], others: readonly number[], isOneWay = false): void {
    for (const member of [members].flat().map((at) => this.member(at)))
      for (const other of others.map((at) => this.member(at))) {
        this.#engine.cut(member, other);
        if (!isOneWay) this.#engine.cut(other, member);
      }
  }

  /** Ends all cuts. */
  heal(): void {
    this.#engine.heal();
  }

  /** Delays each message between the members by `ms`; 0 ends the delay. */
  delay(ms: number): void {
    if (!(ms >= 0 && ms < 2 ** 31)) throw new RangeError(`cannot delay messages by ${ms} ms; use 0 or more`);
    this.#engine.delay(ms);
  }

  /** Ends the connection of the next transaction before a member receives the request. Nothing is committed. */
  dropRequest(): void {
    this.#engine.lose("request");
  }

  /**
   * Ends the connection of the next transaction while the members still work on it. It is committed afterwards. A concurrent write
   * can prevent that commit if the transaction went to a follower, or with the `ovsdb-server` engine.
   */
  dropReplyBeforeCommit(): void {
    this.#engine.lose("reply before commit");
  }

  /** Commits the next transaction, and then ends its connection instead of sending the reply. */
  dropReplyAfterCommit(): void {
    this.#engine.lose("reply after commit");
  }

  /** Makes all members forget their last transactions, so that a client that reconnects must load all rows. */
  forgetHistory(): void {
    this.#engine.forgetHistory();
  }

  /** Makes all members send to their clients in chunks of so many bytes. Undefined ends that. */
  sendInChunks(bytes: number | undefined): void {
    if (bytes !== undefined && !(bytes >= 1)) throw new RangeError(`a chunk must have 1 byte or more, not ${bytes}`);
    this.#engine.sendInChunks(bytes);
  }

  /**
   * Gives the database another schema, such as an older one, as `ovsdb-client convert` does. Tables and columns that the schema
   * lacks are lost. @throws SchemaError, Error if the rows do not fit.
   */
  async convert(schema: NonNullable<InitialContent["schema"]>): Promise<void> {
    const { name, schemaJson } = new Database(withoutEphemeral(readSchema(schema)));
    await call(this.transport, parseEndpoint((await this.untilLed()).remote), "convert", [name, schemaJson], WAIT_MS);
  }

  /** Ends all members, as `await using` does. */
  async close(): Promise<void> {
    await this.#engine[Symbol.asyncDispose]();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function stateOf({ isRunning, isPaused, isLeader, isConnected, index }: ClusterMember): string {
  if (!isRunning) return "is stopped";
  if (isPaused) return "is paused";
  return `${isLeader ? "is the leader" : isConnected ? "is a follower" : "is disconnected"} at index ${index}`;
}
