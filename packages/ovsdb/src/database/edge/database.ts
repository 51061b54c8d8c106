import { checkTransactionOptions, checkUpsertOptions } from "../../safety.ts";
import { type AnySchema, anySchema } from "../../schema/define.ts";
import { UnavailableError } from "../../error/index.ts";
import type { EventQueue } from "../../runtime/event-queue.ts";
import type { Json, JsonObject } from "../../wire/json.ts";
import { queryOf } from "../../operation/dropped-condition.ts";
import type { CheckedSelection } from "../../replica/selection-slips.ts";
import type { SelectionOf } from "../../replica/typed-replica.ts";
import type { ColumnName, InsertOf, RowOf, TableName } from "../../schema/row-types.ts";
import type { DatabaseSchema } from "../../schema/schema.ts";
import type { LifecycleEvent, SessionStatus } from "../../session/index.ts";
import type { Answered } from "../../transaction/symbols.ts";
import type { Edit, Transaction } from "../../transaction/typed.ts";
import { type CallOptions, Calls } from "../../session/edge/calls.ts";
import { type Clock, systemClock } from "../../runtime/edge/clock.ts";
import { SessionDriver } from "../../session/edge/driver.ts";
import { edit, type EditedReplica, type EditOptions } from "../../transaction/edge/edit.ts";
import { deliver, type Receivers } from "./effects.ts";
import { ConnectionReports } from "../../session/edge/events.ts";
import { type Lock, Locks } from "../../session/edge/locks.ts";
import { Call } from "../../transaction/edge/call.ts";
import { upsert } from "../../transaction/edge/upsert.ts";
import { closedError, finishWrites } from "../../transaction/edge/finish.ts";
import { checkNamedPlace, ownRowIn, type WriteKeys } from "../../transaction/sequence/place.ts";
import type { OrRows, Uuid } from "../../value/uuid.ts";
import { dialerOf, endpointsOf, limitsOf, sessionOptions } from "./options.ts";
import type { Limits, OpenOptions, SelectByRows, SelectOptions, UpsertOptions } from "./options.ts";
import { type LiveReplica, Replicas, type ReplicateOptions } from "../../replica/edge/replicas.ts";
import { CurrentSchema } from "../current-schema.ts";
import { newTransactHost } from "./transact-host.ts";
import type { ServerSchema } from "../server-schema.ts";
import { traced } from "../../transaction/edge/trace.ts";
import { callRaw, transactRaw } from "../../transaction/edge/raw.ts";
import { transact } from "../../transaction/edge/transact.ts";
import type { OnSent, TransactHost, TransactOptions } from "../../transaction/edge/host.ts";
import { type WaitOptions, within } from "../../runtime/edge/wait.ts";
import { openView, type ViewOptions } from "../../view/edge/open-view.ts";
import type { LiveView, OnlyKnown, ShapeOf } from "../../view/typed-view.ts";
import { followAbort, unfollowAbort } from "../../util/abort.ts";

/**
 * A database of an OVSDB server or cluster. It stays connected to a server that can be used, also when the leader
 * changes, the cluster is rebuilt or the schema is converted. {@link openDatabase} creates it.
 */
export class Database<S extends AnySchema = AnySchema> implements AsyncDisposable {
  readonly name: string;
  readonly #driver: SessionDriver;
  readonly #calls: Calls;
  readonly #locks: Locks;
  readonly #replicas: Replicas;
  readonly #writeKeys: WriteKeys | undefined;
  readonly #host: TransactHost;
  readonly #clock: Clock;
  readonly #limits: Required<Limits>;
  readonly #typed: S | undefined;
  readonly #reports: ConnectionReports;
  #schema: CurrentSchema | undefined;
  #opened: PromiseWithResolvers<void> | undefined;
  #finishing: Promise<void> | undefined;
  readonly #closing = new AbortController();

  /** @internal */
  constructor(schema: S | string, options: OpenOptions) {
    this.name = typeof schema === "string" ? schema : schema.name;
    this.#typed = typeof schema === "string" ? undefined : schema;
    this.#clock = options.clock ?? systemClock;
    this.#limits = limitsOf(options.limits);
    const clientName = options.clientName ?? this.name;
    this.#reports = new ConnectionReports({ client: clientName, database: this.name }, this.#limits.eventsMax);
    const dial = dialerOf(options, this.#limits);
    this.#driver = new SessionDriver(
      sessionOptions(this.name, options, this.#limits, this.#clock),
      {
        clientName,
        onEffect: (effect) => deliver(effect, receivers),
        rowTaker: (monitor) => this.#replicas.get(monitor),
      },
      dial,
      this.#clock,
    );
    const driver = (): SessionDriver => this.#driver;
    const carrier = this.#driver.carrier(() => this.#unavailable());
    this.#calls = new Calls(carrier, this.#clock, this.#limits.pendingCallsMax);
    this.#writeKeys = options.writeKeys;
    this.#host = newTransactHost({
      database: this.name,
      options,
      limits: this.#limits,
      clock: this.#clock,
      driver: this.#driver,
      calls: this.#calls,
      closing: this.#closing.signal,
      isLive: (table) => this.#replicas.isLive(table),
      schema: () => this.#schemaNow(),
      unavailable: () => this.#unavailable(),
      open: async (others) => (await openDatabase(this.name, others)).#host,
    });
    const { clock, transactMs, unavailable, writes } = this.#host;
    this.#locks = new Locks({ clock, transactMs, driver, unavailable, writes });
    this.#replicas = new Replicas({
      clientName,
      clock: this.#clock,
      limits: this.#limits,
      schema: this.#typed ?? anySchema({ name: this.name, tables: new Map() }, { integers: "auto" }),
      encoder: () => this.#host.encoder(),
      feed: (input) => this.#driver.feed(input),
      event: (event) => this.#onLifecycle(event),
      hiddenRow: (table) => ownRowIn(this.#host.keyPlace(), table),
      barrier: (wait) => this.#barrier(wait),
      unavailable,
    });
    const receivers: Receivers = {
      calls: this.#calls,
      locks: this.#locks,
      replicas: this.#replicas,
      reports: this.#reports,
      onStatus: (status) => this.#onStatus(status),
      onLifecycle: (event) => this.#onLifecycle(event),
      onSchema: (schema, changed) => this.#onSchema(schema, changed),
    };
  }

  /** @internal Connects. Resolves when a server can be used. */
  async open(signal: AbortSignal | undefined): Promise<void> {
    const opened = Promise.withResolvers<void>();
    this.#opened = opened;
    this.#driver.feed({ type: "start" });
    try {
      const late = (openMs: number): UnavailableError => this.#unavailable(`within ${openMs} ms`);
      await within(this.#clock, opened.promise, { signal, timeoutMs: this.#limits.openMs }, late);
      signal?.throwIfAborted();
      checkNamedPlace(this.#writeKeys, this.#host.keyPlace());
    } catch (error) {
      await this.close();
      throw error;
    } finally {
      this.#opened = undefined;
    }
    // The signal may outlive the database, so `close` takes the listener away.
    const onAbort = (): void => void (this.#host.writes.isIdle ? this.close() : this.#end());
    followAbort(signal, onAbort);
    this.#closing.signal.addEventListener("abort", () => unfollowAbort(signal, onAbort));
  }

  /** The state of the connection, with a reason for every endpoint that is not used. */
  get status(): SessionStatus {
    return this.#driver.state.status;
  }

  /** The schema of the server, and its differences from the program's schema. */
  get server(): ServerSchema {
    return this.#schemaNow().compared;
  }

  /** Reports every change of {@link status} except the log index. Ends with a `LimitError` when `limits.eventsMax` wait unread. */
  statusChanges(): EventQueue<SessionStatus> {
    return this.#reports.statusChanges();
  }

  /** Reports connections, resumed and reloaded replicas, and cluster and schema changes. Ends as {@link statusChanges} does. */
  lifecycle(): EventQueue<LifecycleEvent> {
    return this.#reports.lifecycle();
  }

  /** Reads rows from the server, without a replica (RFC 7047 §5.2.2). */
  async select<T extends TableName<S>, C extends ColumnName<S, T> | "_uuid" = ColumnName<S, T>>(
    table: T,
    options: SelectOptions<S, T, C> | SelectByRows<S, T, C> = {},
  ): Promise<readonly RowOf<S, T, C>[]> {
    const { signal, timeoutMs } = options;
    // biome-ignore lint/complexity/noArguments: a call without type checks can have an argument too many.
    const extra: unknown = arguments[2];
    const ask = (tx: Transaction<S>): unknown =>
      tx.select(table, queryOf(this.#host.encoder(), table, options, extra) as never);
    const run = (onSent: OnSent): Promise<unknown> =>
      transact(new Call(this.#host, { signal, timeoutMs }, onSent), ask as never);
    return (await traced(this.#host, "select", run)) as readonly RowOf<S, T, C>[];
  }

  /**
   * Commits the operations that `build` adds, all or none. Resolves with the return value of `build`, in which each
   * inserted row is replaced by its uuid, and each operation by its number of rows.
   *
   * After it resolves, a replica of this database shows the change: the server sends the update before the reply.
   * If the replica is being loaded again, the call waits for that. When its limit, its signal or `close` ends this wait,
   * it still resolves, because the change is committed.
   *
   * @throws an `OvsdbError` of the class that fits the server's answer; `UnavailableError` if nothing was sent in time;
   * `OutcomeUnknownError` if it was sent and the reply is lost.
   */
  async transact<T>(build: (tx: Transaction<S>) => T, options: TransactOptions = {}): Promise<Answered<T>> {
    // biome-ignore lint/complexity/noArguments: a call without type checks can have an argument too many.
    checkTransactionOptions("transact", options, arguments[2]);
    const run = (onSent: OnSent): Promise<unknown> => transact(new Call(this.#host, options, onSent), build as never);
    // With `await`, the result needs fewer turns of the microtask queue.
    return (await traced(this.#host, "transact", run)) as Answered<T>;
  }

  /**
   * Runs `change` on the rows of a replica and commits the result on the condition that everything it read through `tx`
   * still holds. If another writer was faster, `change` runs again on the new rows, up to `attempts` times (default:
   * 8). This client's own edits of the same column take turns.
   * If `change` writes nothing, the server still verifies what it has read.
   *
   * @throws ConflictError if another writer was faster in every attempt; the reason if the replica has ended.
   */
  async edit<T>(replica: EditedReplica, change: (tx: Edit<S>) => T, options: EditOptions = {}): Promise<Answered<T>> {
    // biome-ignore lint/complexity/noArguments: a call without type checks can have an argument too many.
    checkTransactionOptions("edit", options, arguments[3]);
    return traced(this.#host, "edit", (onSent) =>
      edit<T>(new Call(this.#host, options, onSent), replica, change as never),
    );
  }

  /**
   * Inserts the row, or gives its other columns to the row that has its key. Resolves with the row's uuid. Concurrent calls
   * never insert two rows with one key, even if the table has no unique index.
   *
   * @throws ValueError if there is no key, or if several rows already have it; what {@link transact} throws.
   */
  async upsert<T extends TableName<S>>(
    table: T,
    row: OrRows<InsertOf<S, T>>,
    options: UpsertOptions<S, T> = {},
  ): Promise<Uuid<T>> {
    checkUpsertOptions(options, this.#host.encoder().table(table).columns);
    const run = (onSent: OnSent): Promise<unknown> => upsert(new Call(this.#host, options, onSent), table, row);
    return (await traced(this.#host, "upsert", run)) as Uuid<T>;
  }

  /**
   * Sends operations in the JSON of RFC 7047 §5.2, and resolves with the results, which can be errors. Nothing is
   * checked or added.
   */
  async transactRaw(operations: readonly JsonObject[], options: CallOptions = {}): Promise<readonly Json[]> {
    const send = (onSent: OnSent): Promise<Json> => transactRaw(this.#host, operations, options, onSent);
    return (await traced(this.#host, "transactRaw", send)) as readonly Json[];
  }

  /** Calls a method of the server. Like every other call, it waits until a server can be used. */
  async call(method: string, params: readonly Json[] = [], options: CallOptions = {}): Promise<Json> {
    return await callRaw(this.#host, method, params, options);
  }

  /** Sends a notification to the present server. It is dropped if there is none. */
  notify(method: string, params: readonly Json[] = []): void {
    this.#driver.feed({ type: "notify", method, params });
  }

  /**
   * Keeps a copy of the chosen tables. Resolves when its first content is complete.
   *
   * @throws UnavailableError or TimeoutError if that takes longer than `timeoutMs` (default: `limits.maxMs`).
   */
  replicate<const Sel extends SelectionOf<S>>(
    this: CheckedSelection<S, Sel>,
    selection: Sel,
    options: ReplicateOptions = {},
  ): Promise<LiveReplica<S, Sel>> {
    return (this as Database<S>).#replicas.replicate<S, Sel>(selection, options);
  }

  /**
   * Keeps a copy of a table with rows in place of its references, as in `{ name: true, chassis: { hostname: true } }`.
   * A change behind a reference is a change of the rows in front of it. It resolves and throws as {@link replicate} does.
   */
  view<T extends TableName<S>, const Shape extends ShapeOf<S, T>>(
    table: T,
    shape: Shape & OnlyKnown<Shape, ShapeOf<S, T>>,
    options: ViewOptions<S, T> = {},
  ): Promise<LiveView<S, T, Shape>> {
    return openView<S, T, Shape>(this.#replicas, table, shape, options);
  }

  /**
   * Resolves when the server grants the lock (RFC 7047 §4.1.8). Without `timeoutMs` it waits for as long as another
   * client holds the lock, as a standby does.
   */
  lock(name: string, options: WaitOptions = {}): Promise<Lock> {
    return this.#locks.lock(name, options);
  }

  /** Resolves with the lock, or with `undefined` if another client holds it. */
  tryLock(name: string, options: WaitOptions = {}): Promise<Lock | undefined> {
    return this.#locks.tryLock(name, options);
  }

  /** Takes the lock from the client that holds it (RFC 7047 §4.1.9). */
  steal(name: string, options: WaitOptions = {}): Promise<Lock> {
    return this.#locks.steal(name, options);
  }

  /** Returns the names of the databases on the present server (RFC 7047 §4.1.1). */
  async listDatabases(options: CallOptions = {}): Promise<readonly string[]> {
    return (await this.call("list_dbs", [], options)) as readonly string[];
  }

  /** Returns a uuid that the present server chose when its process started (ovsdb-server(7) §4.1.16). */
  async serverId(options: CallOptions = {}): Promise<string> {
    return (await this.call("get_server_id", [], options)) as string;
  }

  /** Converts the database to another schema while it is in use (ovsdb-server(7) §4.1.18). Replicas follow. */
  async convert(schema: Json, options: CallOptions = {}): Promise<void> {
    await this.call("convert", [this.name, schema], { changes: true, ...options });
    // The client requests the new schema after the conversion. This request comes after both.
    await this.#barrier(options).catch(() => {});
  }

  /** Replaces the remotes. The connection is kept if its endpoint is among them. */
  setRemotes(remote: string | readonly string[]): void {
    const { endpoints, cid } = endpointsOf(remote);
    this.#driver.setEndpoints(endpoints, cid);
  }

  setServer(server: "leader" | "any" | "relay-ok"): void {
    this.#driver.feed({ type: "setServer", server });
  }

  /** Disconnects from the present server and chooses one again, without a pause if the connection was healthy. */
  reconnect(reason = "the application requested a reconnect"): void {
    this.#driver.feed({ type: "reconnect", reason });
  }

  /**
   * Closes the database. Writes that were already called may finish within `limits.closeMs`. Other calls that wait reject, and
   * streams end.
   */
  async close(): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#finishing ??= finishWrites(this.#host, this.#limits.closeMs);
    if (this.#finishing !== undefined) await this.#finishing;
    this.#end();
  }

  #end(): void {
    if (this.#closing.signal.aborted) return;
    const error = closedError(this.#host);
    this.#closing.abort(error);
    this.#locks.close(error);
    this.#driver.feed({ type: "close" });
    this.#calls.close("the database was closed", error);
    this.#replicas.close(error);
    this.#reports.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** The reply to a transaction comes after every update of what was committed before it. */
  async #barrier({ signal, timeoutMs = this.#limits.transactMs }: WaitOptions): Promise<void> {
    await this.#calls.start("transact", [this.name], timeoutMs, { signal });
  }

  #schemaNow(): CurrentSchema {
    if (this.#schema === undefined) throw this.#unavailable();
    return this.#schema;
  }

  #unavailable(when = "now"): UnavailableError {
    if (this.#closing.signal.aborted) return new UnavailableError(`${this.name} was closed`, []);
    return new UnavailableError(`no server can serve ${this.name} ${when}`, this.status.reasons);
  }

  #onLifecycle(event: LifecycleEvent): void {
    if (event.type === "disconnected") this.#replicas.linkLost();
    this.#reports.onLifecycle(event);
  }

  #onStatus(status: SessionStatus): void {
    this.#reports.onStatus(status);
    if (status.state !== "ready") return;
    this.#opened?.resolve();
    this.#calls.ready();
  }

  #onSchema(schema: DatabaseSchema, changed: boolean): void {
    this.#schema = new CurrentSchema(schema, this.#typed, this.#writeKeys);
    this.#driver.feed({ type: "schemaTaken", monitors: this.#replicas.requests(changed) });
  }
}

/**
 * Opens a database on a server that can be used.
 *
 * @param schema a schema from `defineSchema`, which gives types to everything, or just the database's name.
 *
 * @throws UnavailableError with a reason for each endpoint if none is found within `limits.openMs`; the signal's
 * reason.
 */
export async function openDatabase<const S extends AnySchema>(
  schema: S | string,
  options: OpenOptions,
): Promise<Database<S>> {
  options.signal?.throwIfAborted();
  const database = new Database<S>(schema, options);
  await database.open(options.signal);
  return database;
}
