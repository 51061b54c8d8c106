/** One connection on which a member sends every change of a database. */
import { type Json, type JsonObject, parseSchema, stringifyJson, ZERO_UUID } from "@ovnha/client/core";
import { BackupError } from "../../error.ts";
import { RowSession, type RowSessionOptions } from "../../take/edge/row-session.ts";
import { isObject, persistentColumns } from "../../take/rows.ts";
import { globalTableOf } from "../../catalogue/identity.ts";
import { serves } from "../progress.ts";
import { ReadPacer } from "./read-pacer.ts";

/** The reply to `monitor_cond_since`. If the requested transaction was found, `tables` has the changes since then. */
export type MonitorReply = { readonly isFound: boolean; readonly transaction: string; readonly tables: JsonObject };

type Message = Parameters<NonNullable<RowSessionOptions["observer"]>>[0];

const MONITOR = "continuous backup";

/** The callbacks run synchronously, in the order in which the server has sent the messages. If one throws, the feed closes. */
export class Feed {
  readonly session: RowSession;
  onChange: ((tables: JsonObject, transaction: string) => void) | undefined;
  /** Sees the reply to every `monitor_cond_since` on this connection. The server sends all earlier changes before a reply. */
  onMonitorReply: ((reply: MonitorReply) => void) | undefined;
  /** The schema as JSON text. Set by `open`. */
  schemaText: string = "";
  /** What a callback has thrown. */
  failure: unknown;
  readonly #database: string;
  #columns: ReadonlyMap<string, readonly string[]> = new Map();
  #isClosed: boolean = false;
  #pacer: ReadPacer | undefined;

  constructor(remote: string, database: string, options: RowSessionOptions) {
    this.#database = database;
    this.session = new RowSession(remote, { ...options, observer: (message, bytes) => this.#receive(message, bytes) });
    void this.session.session.closed.then(() => this.close());
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Reads the schema, and returns the server's log index. @throws BackupError `NO_SOURCE` if it is in another cluster */
  async open(clusterId: string | undefined): Promise<number> {
    // Otherwise a server that installs a Raft snapshot drops its monitors without a notification.
    await this.#call("set_db_change_aware", [true]);
    const schema = await this.#call("get_schema", [this.#database]);
    this.schemaText = stringifyJson(schema);
    this.#columns = persistentColumns(parseSchema(schema));
    return await this.readIndex(clusterId);
  }

  /** Returns a log index up to which a running monitor has delivered all changes. */
  async readIndex(clusterId: string | undefined): Promise<number> {
    const row = await this.session.serverRow(this.#database, this.session.silenceMs);
    if (serves(row, clusterId) && !this.#isClosed) return row.index ?? 0;
    const expected = clusterId === undefined ? "a standalone database" : `cluster ${clusterId}`;
    throw new BackupError("NO_SOURCE", `${this.session.remote} no longer serves ${expected}`);
  }

  /** Returns the UUID of the row in `NB_Global` or `SB_Global`. */
  async readGlobalRow(): Promise<string | undefined> {
    const table = globalTableOf(this.#columns.keys());
    const uuids: string[] = [];
    if (table !== undefined)
      await this.session.snapshot(this.#database, new Map([[table, []]]), (_table, uuid) => uuids.push(uuid));
    return uuids[0];
  }

  /**
   * Starts the monitor. It never requests the existing rows: a server that cannot resume would send them all in one reply, and a
   * leader could lose its leadership meanwhile.
   */
  async monitor(since: string = ZERO_UUID): Promise<void> {
    const requests = [...this.#columns].map(([table, columns]) => [table, [{ columns, select: { initial: false } }]]);
    await this.#call("monitor_cond_since", [this.#database, MONITOR, Object.fromEntries(requests), since]);
  }

  /** Reads the changes in groups from now on. This delays replies too, so call it after the snapshot. */
  pace(): void {
    this.#pacer = new ReadPacer((isHeld) => this.session.hold(isHeld));
  }

  /** No callback runs after this. */
  close(): void {
    this.#isClosed = true;
    void this.session.session.close();
  }

  #call(method: string, params: readonly Json[]): Promise<Json> {
    return this.session.session.call(method, params);
  }

  #receive(message: Message, bytes: number): void {
    if (this.#isClosed) return;
    if ("method" in message) this.#pacer?.received(bytes);
    try {
      if ("method" in message) this.#onNotification(message.method, message.params);
      else if ("result" in message) this.#onReply(message.result);
    } catch (error) {
      this.failure = error;
      this.close();
    }
  }

  #onNotification(method: string, params: unknown): void {
    const [monitor, transaction, tables] = Array.isArray(params) ? params : [];
    if (monitor !== MONITOR) return;
    if (method === "update3" && typeof transaction === "string" && isObject(tables))
      this.onChange?.(tables, transaction);
    // The only other notification is `monitor_canceled`.
    else this.close();
  }

  #onReply(result: unknown): void {
    const [isFound, transaction, tables] = Array.isArray(result) ? result : [];
    if (typeof isFound === "boolean" && typeof transaction === "string" && isObject(tables))
      this.onMonitorReply?.({ isFound, transaction, tables });
  }
}
