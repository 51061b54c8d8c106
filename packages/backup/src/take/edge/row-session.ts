/** One connection to one server. Whole tables are read from it row by row, in memory that does not grow with them. */
import { ClusterError, type ServerRow } from "@ovnha/cluster";
import { selectServer } from "@ovnha/cluster/internal/core";
import { formatDuration } from "@ovnha/client/util/quantities";
import { isUuid, type JsonObject, type RowSink } from "@ovnha/client/core";
import { type Json, openSession, OvsdbError, type RawSession, type TlsSource } from "@ovnha/client";
import { type Dialer, socketDialer } from "@ovnha/client/transport";
import { ZERO_UUID } from "@ovnha/client/core";
import { BackupError } from "../../error.ts";
import { initialRow, initialText, isObject, textOf } from "../rows.ts";

export type RowSessionOptions = {
  readonly tls?: TlsSource | undefined;
  /** Opens the connection, in place of a socket and `tls`. */
  readonly transport?: Dialer | undefined;
  /** Limit for the connection and for each small request, in ms. Default: 5,000. */
  readonly connectMs?: number | undefined;
  /** Time without a byte from the server after which it counts as lost, in ms. Default: 120,000. */
  readonly silenceMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Like `onMessage`, but for the whole life of the connection. */
  readonly observer?: Parameters<Dialer>[1]["message"] | undefined;
};

/** Called with each row. An error that it throws ends the reading. */
export type OnRow = (table: string, uuid: string, row: JsonObject) => void;
/** Called with each row as the JSON text that the server sent. Copying the text costs half as much as parsing it. */
export type OnRowText = (table: string, uuid: string, json: string) => void;

export type SnapshotResult = {
  /** The id of the last transaction that the rows include. Only `monitor_cond_since` of a clustered database reports it. */
  readonly lastTransaction: string | undefined;
};

export const CONNECT_MS = 5_000;
const SILENCE_MS = 120_000;

export class RowSession implements AsyncDisposable {
  readonly remote: string;
  readonly session: RawSession;
  readonly silenceMs: number;
  /** Sees each message in the order of arrival, before the call that it answers resolves. */
  onMessage: Parameters<Dialer>[1]["message"] | undefined;
  readonly #connectMs: number;
  #connection: ReturnType<Dialer> | undefined;
  #sink: RowSink | undefined;
  /** One object for the whole connection; its fields change with what is being read. */
  readonly #offer: RowSink & { takesText: boolean } = Object.assign(
    (...offered: Parameters<RowSink>) => this.#sink?.(...offered) ?? false,
    // Rows leave the reply as they arrive, so they do not count as memory.
    { takesText: false, passesOn: true },
  );
  #heardMs = 0;
  #bytes = 0;
  #onBytes: ((bytes: number) => void) | undefined;

  constructor(remote: string, options: RowSessionOptions = {}) {
    this.remote = remote;
    this.silenceMs = options.silenceMs ?? SILENCE_MS;
    const { connectMs = CONNECT_MS, tls, signal } = options;
    this.#connectMs = connectMs;
    const dial = options.transport ?? socketDialer({ tls });
    this.session = openSession(this.remote, {
      connectMs,
      timeoutMs: connectMs,
      signal,
      transport: (to, events) => {
        this.#connection = dial(
          to,
          {
            ...events,
            opened: (info) => events.opened(info),
            message: (message, bytes) => {
              options.observer?.(message, bytes);
              this.onMessage?.(message, bytes);
              events.message(message, bytes);
            },
            closed: (error) => events.closed(error),
            bytes: (count) => {
              this.#heardMs = performance.now();
              this.#bytes += count;
              this.#onBytes?.(this.#bytes);
              events.bytes(count);
            },
          },
          this.#offer,
        );
        return this.#connection;
      },
    });
  }

  /** Stops or resumes reading, if the transport supports that. */
  hold(isHeld: boolean): void {
    this.#connection?.hold?.(isHeld);
  }

  /** Returns what the server reports about a database now. @throws BackupError `NO_SOURCE` if it does not serve it */
  async serverRow(database: string, timeoutMs: number = this.#connectMs): Promise<ServerRow> {
    const row = await selectServer(this.session, database, timeoutMs).catch((cause: unknown) => {
      if (!(cause instanceof ClusterError)) throw cause;
      throw new BackupError("NO_SOURCE", `${this.remote}: ${cause.message}`, { cause });
    });
    if (row !== undefined) return row;
    throw new BackupError("NO_SOURCE", `${this.remote} does not serve ${database}`);
  }

  /**
   * Reads these columns of all rows as they are at one moment, table after table.
   *
   * It uses a monitor, not a transaction of selects: the reply of a monitor can be read while it arrives, it leaves out default
   * values, and servers that have lost their leader still answer it. The server may do nothing else while it builds the reply,
   * so use `BatchedSnapshot` for a server that its cluster depends on.
   */
  snapshot(
    database: string,
    columns: ReadonlyMap<string, readonly string[]>,
    onRow: OnRow,
    onBytes?: (bytes: number) => void,
  ): Promise<SnapshotResult> {
    const take = (table: string, uuid: string, update: Json): void => {
      const row = initialRow(update);
      if (row === undefined) throw this.#noRow(table, uuid);
      onRow(table, uuid, row);
    };
    return this.#snapshot(database, columns, take, onBytes);
  }

  /** Like {@link snapshot}, with the JSON text of each row. */
  async snapshotTexts(
    database: string,
    columns: ReadonlyMap<string, readonly string[]>,
    onRow: OnRowText,
  ): Promise<SnapshotResult> {
    const take = (table: string, uuid: string, update: Json): void => {
      const json = typeof update === "string" ? initialText(update) : textOf(initialRow(update));
      if (json === undefined) throw this.#noRow(table, uuid);
      onRow(table, uuid, json);
    };
    this.#offer.takesText = true;
    try {
      return await this.#snapshot(database, columns, take);
    } finally {
      this.#offer.takesText = false;
    }
  }

  #noRow(table: string, uuid: string): BackupError {
    return new BackupError(
      "INCONSISTENT",
      `${this.remote}: the initial monitor reply has an invalid row (${table} ${uuid})`,
    );
  }

  async #snapshot(
    database: string,
    columns: ReadonlyMap<string, readonly string[]>,
    onUpdate: (table: string, uuid: string, update: Json) => void,
    onBytes?: (bytes: number) => void,
  ): Promise<SnapshotResult> {
    const requests = Object.fromEntries([...columns].map(([table, names]) => [table, [{ columns: names }]]));
    const monitor = `backup ${database}`;
    let failure: { readonly error: unknown } | undefined;
    let replyId: Json | undefined;
    const take = (table: string, uuid: string, update: Json): void => {
      if (failure !== undefined) return;
      try {
        if (!isUuid(uuid) || !columns.has(table)) throw this.#noRow(table, uuid);
        onUpdate(table, uuid, update);
      } catch (error) {
        failure = { error };
        void this.session.close();
      }
    };
    this.#sink = (context, table, uuid, update) => {
      if (context.method !== undefined || context.id === undefined || context.id === null) return false;
      replyId ??= context.id;
      if (context.id !== replyId) return false;
      take(table, uuid, update);
      return true;
    };
    this.#onBytes = onBytes;
    this.#bytes = 0;
    try {
      const [tables, lastTransaction] = await this.#monitor(database, monitor, requests);
      this.#sink = undefined;
      // A small reply arrives in one piece, and its rows were not passed to the sink.
      for (const [table, rows] of Object.entries(tables))
        for (const [uuid, update] of Object.entries(isObject(rows) ? rows : {})) take(table, uuid, update);
      if (failure !== undefined) throw failure.error;
      void this.session.call("monitor_cancel", [monitor]).catch(() => {});
      return { lastTransaction: lastTransaction === ZERO_UUID ? undefined : lastTransaction };
    } catch (error) {
      throw failure === undefined ? error : failure.error;
    } finally {
      this.#sink = undefined;
      this.#onBytes = undefined;
    }
  }

  async #monitor(
    database: string,
    monitor: string,
    requests: JsonObject,
  ): Promise<[tables: JsonObject, lastTransaction: string | undefined]> {
    try {
      const result = await this.#long("monitor_cond_since", [database, monitor, requests, ZERO_UUID]);
      const [, last, tables] = Array.isArray(result) ? result : [];
      if (!isObject(tables)) throw new BackupError("INCONSISTENT", `${this.remote}: the monitor reply has no tables`);
      return [tables, typeof last === "string" ? last : undefined];
    } catch (error) {
      if (!(error instanceof OvsdbError) || error.code !== "UNKNOWN_METHOD") throw error;
    }
    // Servers before 2.12 and before 2.6.
    for (const method of ["monitor_cond", "monitor"]) {
      const plain = method === "monitor";
      const asked = plain
        ? Object.fromEntries(Object.entries(requests).map(([table, list]) => [table, (list as Json[])[0] ?? {}]))
        : requests;
      try {
        const tables = await this.#long(method, [database, monitor, asked]);
        if (isObject(tables)) return [tables, undefined];
      } catch (error) {
        if (plain || !(error instanceof OvsdbError) || error.code !== "UNKNOWN_METHOD") throw error;
      }
    }
    throw new BackupError("UNSUPPORTED", `${this.remote}: the server does not support monitors`);
  }

  /** Makes a call that has no limit as long as bytes arrive. */
  async #long(method: string, params: readonly Json[]): Promise<Json> {
    const silence = new AbortController();
    this.#heardMs = performance.now();
    const check = (): void => {
      if (performance.now() - this.#heardMs < this.silenceMs) return;
      const what = `${this.remote} sent nothing for ${formatDuration(this.silenceMs)} during ${method}`;
      silence.abort(
        new BackupError("NO_SOURCE", what, {
          remedy: "check whether the server is hung, or raise silenceMs",
        }),
      );
    };
    const timer = setInterval(check, Math.min(1_000, this.silenceMs));
    try {
      return await this.session.call(method, params, { timeoutMs: Number.POSITIVE_INFINITY, signal: silence.signal });
    } finally {
      clearInterval(timer);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.session.close();
  }
}
