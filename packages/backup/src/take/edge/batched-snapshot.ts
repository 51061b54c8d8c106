/**
 * Reads a consistent snapshot with many small requests.
 *
 * ovsdb-server handles Raft and its clients in one thread. While it builds one reply with 100,000 rows, it can miss heartbeats
 * for longer than the default election timer. Here the rows are selected by UUID in batches. A monitor reports the previous
 * values of the rows that change meanwhile; the server sends those updates before any later reply (ovsdb-server(7), "Monitor").
 */
import { OvsdbError } from "@ovnha/client";
import { type DatabaseSchema, type Json, type JsonObject, stringifyJson, ZERO_UUID } from "@ovnha/client/core";
import { rowCount } from "../../counts.ts";
import { BackupError } from "../../error.ts";
import { ChangedRows } from "../changed-rows.ts";
import { isObject, withoutDefaults } from "../rows.ts";
import type { OnRow, RowSession, SnapshotResult } from "./row-session.ts";
import { UuidList } from "./uuid-list.ts";

type Columns = ReadonlyMap<string, readonly string[]>;

const CHANGES_MONITOR = "snapshot changes";
const TRANSACTION_MONITOR = "snapshot transaction";
/** Rows can be very large, so batches start small, and grow until they reach one of the two limits. */
const FIRST_BATCH_ROWS = 50;
const BATCH_ROWS_MAX = 250;
const BATCH_BYTES = 128 * 1024;
const CHANGES_BYTES_MAX = 256 * 1024 * 1024;

/** A snapshot on one server. Call its methods one at a time, and use the session for nothing else until `finish`. */
export class BatchedSnapshot {
  readonly #session: RowSession;
  readonly #schema: DatabaseSchema;
  readonly #columns: Columns;
  /** The changes up to the last reply. Later ones wait in `#pending`, so that each reply is corrected for its own moment. */
  #changed: ChangedRows = new ChangedRows();
  #pending: JsonObject[] = [];
  #pendingBytes: number = 0;
  #replyBytes: number = 0;
  #hasOverflowed: boolean = false;
  #transaction: string | undefined;

  /**
   * Starts a snapshot of these columns. Returns undefined if the server can only be read with a single request: it is older
   * than Open vSwitch 2.12, or it holds back all transactions because it cannot apply its log.
   */
  static async start(
    session: RowSession,
    schema: DatabaseSchema,
    columns: Columns,
  ): Promise<BatchedSnapshot | undefined> {
    const snapshot = new BatchedSnapshot(session, schema, columns);
    try {
      if (!Array.isArray(await session.session.call("transact", [schema.name]))) return undefined;
      await snapshot.advance();
    } catch (error) {
      if (error instanceof OvsdbError && session.session.failure === undefined) return undefined;
      throw error;
    }
    await snapshot.#watchChanges();
    await snapshot.advance();
    return snapshot;
  }

  private constructor(session: RowSession, schema: DatabaseSchema, columns: Columns) {
    this.#session = session;
    this.#schema = schema;
    this.#columns = columns;
  }

  /** The ID of the last transaction that the snapshot includes, if the server knows it. */
  get transaction(): string | undefined {
    return this.#transaction;
  }

  /** Moves the snapshot to the server's latest transaction. It reads no rows. */
  async advance(): Promise<void> {
    const reply = await this.#call("monitor_cond_since", [this.#schema.name, TRANSACTION_MONITOR, {}, ZERO_UUID]);
    this.#changed = new ChangedRows();
    const [, last] = Array.isArray(reply) ? reply : [];
    this.#transaction = typeof last === "string" && last !== ZERO_UUID ? last : undefined;
    await this.#call("monitor_cancel", [TRANSACTION_MONITOR]);
  }

  /** Lists the UUIDs of a table. OVSDB cannot page through a table, so this is the one reply that grows with it. */
  async uuids(table: string): Promise<UuidList> {
    const current = new UuidList();
    await this.#session.snapshot(this.#schema.name, new Map([[table, []]]), (_table, uuid) => current.push(uuid));
    return new UuidList(this.#changed.originalUuids(table, current));
  }

  /** Counts the rows of a table without listing them. Returns undefined if the connection is read-only. */
  async count(table: string): Promise<number | undefined> {
    // OVSDB has no count operation. An update of no columns counts the matching rows, and the abort prevents a commit.
    const [result] = await this.#transact([{ op: "update", table, where: [], row: {} }, { op: "abort" }]);
    const count = isObject(result) && result["error"] === undefined ? result["count"] : undefined;
    return typeof count === "number" ? this.#changed.originalCount(table, count) : undefined;
  }

  /** Reads the rows with these UUIDs, without default values, and returns how many of them the snapshot has. */
  async readRows(table: string, uuids: UuidList, onRow: OnRow): Promise<number> {
    const columns = this.#columns.get(table) ?? [];
    let found = 0;
    let size = FIRST_BATCH_ROWS;
    for (let start = 0; start < uuids.length;) {
      const batch = uuids.slice(start, start + size);
      const results = await this.#transact(
        batch.map((uuid) => ({ op: "select", table, where: [["_uuid", "==", ["uuid", uuid]]], columns })),
      );
      for (const [index, uuid] of batch.entries()) {
        const row = this.#changed.originalRow(table, uuid, selectedRow(table, results[index]));
        if (row === undefined) continue;
        found++;
        onRow(table, uuid, withoutDefaults(this.#schema, table, row));
      }
      start += batch.length;
      size = Math.min(BATCH_ROWS_MAX, size * 4, Math.ceil((size * BATCH_BYTES) / this.#replyBytes));
    }
    return found;
  }

  /** Reads all rows, table after table, and finishes the snapshot. */
  async readAll(onRow: OnRow): Promise<SnapshotResult> {
    for (const table of this.#columns.keys()) {
      const uuids = await this.uuids(table);
      const found = await this.readRows(table, uuids, onRow);
      if (found !== uuids.length)
        throw new BackupError(
          "NO_SOURCE",
          `the server listed ${rowCount(uuids.length)} of ${table}, but returned ${found}`,
        );
    }
    return this.finish();
  }

  /** Ends the snapshot. The rows that were read are consistent only if this succeeds. */
  async finish(): Promise<SnapshotResult> {
    // A server that installs a Raft snapshot drops its monitors without a notification. This call fails in that case.
    await this.#call("monitor_cancel", [CHANGES_MONITOR]);
    this.#session.onMessage = undefined;
    return { lastTransaction: this.#transaction };
  }

  async #watchChanges(): Promise<void> {
    this.#session.onMessage = (message, bytes) => {
      if (!("method" in message)) return this.#onReply(bytes);
      const [monitor, tables] = Array.isArray(message.params) ? message.params : [];
      if (message.method === "update" && monitor === CHANGES_MONITOR && isObject(tables)) this.#onUpdate(tables, bytes);
    };
    // Only the original monitor method reports previous values.
    const requests = [...this.#columns].map(([table, columns]) => [table, { columns, select: { initial: false } }]);
    await this.#call("monitor", [this.#schema.name, CHANGES_MONITOR, Object.fromEntries(requests)]);
  }

  #onUpdate(tables: JsonObject, bytes: number): void {
    this.#pendingBytes += bytes;
    this.#hasOverflowed ||= this.#pendingBytes + this.#changed.bytes > CHANGES_BYTES_MAX;
    if (!this.#hasOverflowed) this.#pending.push(tables);
  }

  #onReply(bytes: number): void {
    for (const tables of this.#pending) this.#changed.add(tables);
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#replyBytes = bytes;
  }

  async #transact(operations: readonly Json[]): Promise<readonly Json[]> {
    const results = await this.#call("transact", [this.#schema.name, ...operations]);
    return Array.isArray(results) ? results : [];
  }

  async #call(method: string, params: readonly Json[]): Promise<Json> {
    const reply = await this.#session.session.call(method, params, { timeoutMs: this.#session.silenceMs });
    if (!this.#hasOverflowed) return reply;
    throw new BackupError("NO_SOURCE", `more than ${CHANGES_BYTES_MAX / 2 ** 20} MiB of rows changed during the read`, {
      remedy: "try again when the database is less busy",
    });
  }
}

function selectedRow(table: string, result: Json | undefined): JsonObject | undefined {
  const rows = isObject(result) ? result["rows"] : undefined;
  if (Array.isArray(rows)) return isObject(rows[0]) ? rows[0] : undefined;
  const reply = stringifyJson(result ?? null).slice(0, 200);
  throw new BackupError("NO_SOURCE", `the server did not return the rows of ${table}: ${reply}`);
}
