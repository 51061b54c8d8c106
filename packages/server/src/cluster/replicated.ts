/** The database of a member: it follows the committed entries of the log, and has a row in `_Server`. */
import { type Json, parseSchema } from "@ovnha/client/core";
import { isConnected, type LogEntry, type RaftNode } from "@ovnha/raft";
import { ZERO_UUID } from "@ovnha/raft/internal";
import type { ClusterLog, Served } from "../session/served.ts";
import type { DatabaseServer } from "../session/server.ts";
import type { ServerDatabase } from "../session/server-database.ts";
import { Database } from "../table/database.ts";
import { convert } from "../transaction/convert.ts";
import { contentOf, readRecord } from "../transaction/log-record.ts";

export class Replicated {
  readonly #name: string;
  readonly #server: DatabaseServer;
  readonly #log: ClusterLog;
  readonly #newUuid: () => string;
  readonly #status: ServerDatabase;
  #served: Served | undefined;
  #published: readonly unknown[] = [];
  #stuck: { readonly index: number; readonly reason: string } | undefined;

  constructor(name: string, server: DatabaseServer, status: ServerDatabase, log: ClusterLog, newUuid: () => string) {
    this.#name = name;
    this.#server = server;
    server.joining.add(name);
    this.#log = { ...log, mayPropose: () => this.#stuck === undefined && log.mayPropose() };
    this.#newUuid = newUuid;
    this.#status = status;
  }

  /** Undefined until a member that joins has received the database. */
  get database(): Database | undefined {
    return this.#served?.database;
  }

  /** Why an entry could not be applied. The member then serves the rows before that entry, as ovsdb-server does. */
  get error(): string | undefined {
    return this.#stuck?.reason;
  }

  get rows(): number {
    return [...(this.database?.tables.values() ?? [])].reduce((sum, { rows }) => sum + rows.size, 0);
  }

  indexOf(node: RaftNode): number {
    return this.#stuck === undefined ? node.lastApplied : this.#stuck.index - 1;
  }

  /** Applies an entry or a snapshot. Entries come from peers and files, so they may be wrong. */
  apply(index: number, { data, eid }: LogEntry, nowMs: number): void {
    if (this.#stuck !== undefined) return;
    try {
      if (!Array.isArray(data) || data.length !== 2) throw new Error("invalid commit format");
      const [schema, record] = data as unknown as readonly [Json, Json];
      if (schema !== null) this.#replace(schema, record, nowMs, eid);
      else if (this.#served === undefined) throw new Error("data without schema");
      else if (record !== null) {
        const transaction = readRecord(this.#served.database, record, this.#newUuid);
        this.#server.transactions.apply(this.#served, transaction, nowMs, eid);
      }
    } catch (error) {
      this.#stuck = { index, reason: `entry ${index} cannot be applied: ${(error as Error).message}` };
    }
  }

  #replace(schemaJson: Json, record: Json, nowMs: number, eid: string): void {
    const schema = parseSchema(schemaJson);
    if (schema.name !== this.#name) throw new Error(`its schema is named ${schema.name}, not ${this.#name}`);
    const old = this.database;
    // Since release 3.2 a conversion has no rows in the log: each member converts its own.
    const database = record === null && old !== undefined ? convert(old, schema, this.#newUuid) : new Database(schema);
    const transaction = readRecord(database, record ?? {}, this.#newUuid, true);
    if (this.#served === undefined) this.#served = this.#server.serve(database, this.#log);
    else this.#server.transactions.replace(this.#served, database, nowMs);
    this.#server.transactions.apply(this.#served, transaction, nowMs, eid);
  }

  /** The data of a snapshot; null without a database. */
  snapshot(dateMs: number): Json {
    const { database } = this;
    return database === undefined ? null : [database.schemaJson, contentOf(database, dateMs)];
  }

  forgetHistory(): void {
    this.#served?.history?.clear();
  }

  /** Updates the row in `_Server`. */
  publish(node: RaftNode, nowMs: number): void {
    const status = {
      model: "clustered",
      connected: isConnected(node),
      leader: node.role === "leader",
      database: this.database,
      cid: node.cid === ZERO_UUID ? undefined : node.cid,
      sid: node.sid,
      index: this.indexOf(node) || undefined,
    } as const;
    const values = Object.values(status);
    if (values.every((value, at) => value === this.#published[at])) return;
    this.#published = values;
    this.#status.update(this.#name, status, nowMs);
  }

  /** Stops serving the database, as ovsdb-server does when it has left its cluster. */
  remove(nowMs: number): void {
    if (this.#served !== undefined) this.#server.transactions.replace(this.#served, this.#served.database, nowMs);
    this.#served = undefined;
    this.#server.databases.delete(this.#name);
    this.#server.joining.delete(this.#name);
    this.#status.remove(this.#name, nowMs);
  }
}
