import type { AnySchema } from "../../schema/define.ts";
import { ClosedError, type OvsdbError, TimeoutError, type UnavailableError, ValueError } from "../../error/index.ts";
import type { OperationEncoder } from "../../operation/encoder.ts";
import { type OrAnyOfWithRows, resolveAnyOf } from "../any-of.ts";
import { Replica } from "../replica.ts";
import { sampleRows } from "../sample.ts";
import { planSelection, type SelectionPlan, type TableWish } from "../selection.ts";
import { faceOf, type ReplicaOf, type SelectionOf } from "../typed-replica.ts";
import type { TableName, WhereOf } from "../../schema/row-types.ts";
import type { DatabaseSchema } from "../../schema/schema.ts";
import type { Conditions, Input, LifecycleEvent, MonitoredTables } from "../../session/index.ts";
import type { Clock } from "../../runtime/edge/clock.ts";
import { publishWarning } from "../../runtime/edge/diagnostics.ts";
import { MonitorHost } from "./monitor-host.ts";
import type { Limits } from "../../database/edge/options.ts";
import { patientTimer, type WaitOptions, within } from "../../runtime/edge/wait.ts";
import { rejectSelection, wishesOf } from "../wishes.ts";

/** The methods of a replica that need its connection. */
export interface ReplicaOwnMembers<S extends AnySchema = AnySchema, Sel = unknown> extends AsyncDisposable {
  /**
   * Resolves when the replica shows everything that the server had committed before this call. Default limit:
   * `limits.transactMs`.
   *
   * @throws the reason if the replica has ended; UnavailableError if no server can serve within the limit.
   */
  synced(options?: WaitOptions): Promise<void>;
  /**
   * Replicates other rows, with conditions as in `replicate`. Resolves when exactly these conditions are in force and
   * their rows are in the replica. After a `TimeoutError` (default limit: `limits.maxMs`) they can still take effect.
   */
  setConditions(
    conditions: { readonly [T in keyof Sel & TableName<S>]?: OrAnyOfWithRows<WhereOf<S, T>> },
    options?: WaitOptions,
  ): Promise<void>;
  /**
   * Selected tables and columns that the server does not have: `Table` or `Table.column`. Such a table is empty. Such a
   * column has its default value if the program's schema knows it.
   */
  readonly missing: readonly string[];
  /** Ends the monitor. The rows stay readable. */
  close(): Promise<void>;
}

/** A replica, as `db.replicate` returns it. */
export type LiveReplica<S extends AnySchema, Sel> = ReplicaOf<S, Sel, ReplicaOwnMembers<S, Sel>>;

export type ReplicateOptions = WaitOptions & {
  /** Tables, or columns as `Table.column`, that the server must have. By default what it lacks is left out. */
  readonly require?: readonly string[] | undefined;
};

export interface ReplicasHost {
  readonly clientName: string;
  readonly clock: Clock;
  readonly limits: Required<Limits>;
  readonly schema: AnySchema;
  encoder(): OperationEncoder;
  feed(input: Input): void;
  event(event: LifecycleEvent): void;
  /** The uuid of a row that replicas of this table leave out. */
  hiddenRow(table: string): string | undefined;
  barrier(options: WaitOptions): Promise<void>;
  unavailable(): UnavailableError | undefined;
}

/** Returns what to replicate. It is called again after a conversion, and ends the replica then if it throws. */
type Wishing = (server: DatabaseSchema, program: DatabaseSchema) => ReadonlyMap<string, TableWish>;

type Held = {
  readonly wishing: Wishing;
  readonly host: MonitorHost;
  wishes: ReadonlyMap<string, TableWish>;
  missing: readonly string[];
  seqno: number;
  readonly ackWaiters: {
    readonly seqno: number;
    readonly resolve: () => void;
    readonly reject: (error: unknown) => void;
  }[];
};

/** The replicas of one client. Each has a monitor and a resume point of its own. */
export class Replicas {
  readonly #host: ReplicasHost;
  readonly #held = new Map<number, Held>();
  #nextId = 1;
  #closed: OvsdbError | undefined;

  constructor(host: ReplicasHost) {
    this.#host = host;
  }

  get(id: number): MonitorHost | undefined {
    return this.#held.get(id)?.host;
  }

  /** Returns whether a table belongs to one of these replicas, and that replica follows the server now. */
  isLive(table: { readonly name: string }): boolean {
    const replicas = this.#held.values().map(({ host }) => host.replica);
    return replicas.some((replica) => replica.tables.get(table.name) === table && replica.freshness === "live");
  }

  /** Returns the request of each monitor for the present schema of the server. */
  requests(changed: boolean): Map<number, MonitoredTables> {
    const requests = new Map<number, MonitoredTables>();
    for (const [id, held] of [...this.#held]) {
      try {
        if (changed) held.wishing(this.#host.encoder().schema, this.#host.schema.parsed);
        const { specs, tables, missing } = this.#plan(held.wishes);
        held.missing = missing;
        if (changed) held.host.useSpecs(specs);
        requests.set(id, tables);
      } catch (error) {
        // Its condition does not fit the new schema. Without the condition, the server would send other rows too.
        this.failed(id, error as OvsdbError);
      }
    }
    return requests;
  }

  async replicate<S extends AnySchema, Sel extends SelectionOf<S>>(
    selection: Sel,
    options: ReplicateOptions,
  ): Promise<LiveReplica<S, Sel>> {
    const wishes = wishesOf(selection, options, this.#host.encoder().schema, this.#host.schema.parsed);
    for (const [table, wish] of wishes) wishes.set(table, this.#withCondition(table, wish, wish.where));
    const { replica, members } = await this.open<S, Sel>(() => wishes, options);
    return faceOf<S, Sel, ReplicaOwnMembers<S, Sel>>(replica, members);
  }

  /** Starts a replica, for {@link replicate} or for a view. Resolves when its first content is complete. */
  async open<S extends AnySchema, Sel>(
    wishing: Wishing,
    options: ReplicateOptions,
  ): Promise<{ readonly replica: Replica; readonly members: ReplicaOwnMembers<S, Sel> }> {
    options.signal?.throwIfAborted();
    if (this.#closed !== undefined) throw this.#closed;
    const wishes = wishing(this.#host.encoder().schema, this.#host.schema.parsed);
    if (wishes.size === 0)
      throw new ValueError(
        undefined,
        undefined,
        "name at least one table to replicate, as in { Logical_Switch: true }",
      );
    const { specs, tables, missing } = this.#plan(wishes);
    for (const needed of options.require ?? []) {
      if (!missing.includes(needed)) continue;
      const { name, version = "" } = this.#host.encoder().schema;
      throw new ValueError(
        needed,
        undefined,
        `is required, and the server's ${name} ${version} does not have it; upgrade the database schema`,
      );
    }
    if (missing.length > 0)
      publishWarning(
        `the server does not have ${missing.join(", ")} in its schema; replicating the rest of the selection`,
        undefined,
        this.#host.clientName,
      );
    const id = this.#nextId++;
    const replica = new Replica(specs, {
      breathe: () => new Promise((resolve) => setImmediate(resolve)),
      after: (waitMs, run) => patientTimer(this.#host.clock, waitMs, run),
    });
    const host: MonitorHost = new MonitorHost(
      id,
      replica,
      (reason) => {
        host.onLost(this.#host.clock.wallMs());
        this.#host.feed({ type: "inconsistent", monitor: id, reason });
      },
      (error) => this.failed(id, error),
    );
    const held: Held = { wishing, host, wishes, missing, seqno: 0, ackWaiters: [] };
    this.#held.set(id, held);
    this.#host.feed({ type: "monitor", monitor: id, tables });
    try {
      await this.#within(host.live(), options, "replicate: the initial sync did not finish");
    } catch (error) {
      this.#end(id, new ClosedError("replicate stopped before the initial sync finished", { cause: error }));
      throw error;
    }
    return { replica, members: this.#members<S, Sel>(id, held) };
  }

  acked(id: number, seqno: number): void {
    const held = this.#held.get(id);
    if (held === undefined) return;
    for (const waiter of held.ackWaiters.splice(0)) {
      if (waiter.seqno <= seqno) waiter.resolve();
      else held.ackWaiters.push(waiter);
    }
  }

  /** Gives the session a sample of the rows, which it compares with the server on this link. */
  sample(link: number): void {
    const replicas = this.#held.values().map(({ host }) => host.replica);
    const stores = replicas.flatMap((replica) => replica.tables.keys().map((table) => replica.store(table)));
    this.#host.feed({ type: "sample", link, rows: stores.flatMap(sampleRows).toArray() });
  }

  linkLost(): void {
    for (const { host } of this.#held.values()) host.onLost(this.#host.clock.wallMs());
  }

  /** Ends a replica whose content cannot be read, or whose monitor the server refuses. */
  failed(id: number, error: OvsdbError): void {
    const tables = [...(this.#held.get(id)?.wishes.keys() ?? [])];
    if (this.#end(id, error)) this.#host.event({ type: "replica-failed", monitor: id, tables, error });
  }

  close(error: OvsdbError): void {
    this.#closed = error;
    for (const id of [...this.#held.keys()]) this.#end(id, error);
  }

  #members<S extends AnySchema, Sel>(id: number, held: Held): ReplicaOwnMembers<S, Sel> {
    const close = async (): Promise<void> => void this.#end(id, new ClosedError("the replica was closed"));
    const mustLive = (): void => {
      const { freshness } = held.host.replica;
      if (freshness !== "live" && freshness.ended !== undefined) throw freshness.ended;
    };
    return {
      synced: async (options = {}) => {
        mustLive();
        const { clock, limits } = this.#host;
        const timeoutMs = options.timeoutMs ?? limits.transactMs;
        const deadlineMs = clock.nowMs() + timeoutMs;
        await this.#host.barrier({ signal: options.signal, timeoutMs });
        // Content that is requested again now will include everything before the barrier.
        const left = { signal: options.signal, timeoutMs: Math.max(1, Math.ceil(deadlineMs - clock.nowMs())) };
        await this.#within(held.host.live(), left, "synced: the replica did not finish resynchronizing");
      },
      setConditions: async (conditions, options = {}) => {
        options.signal?.throwIfAborted();
        mustLive();
        const wishes = new Map(held.wishes);
        for (const [table, where] of Object.entries(conditions)) {
          const wish = wishes.get(table);
          if (wish === undefined)
            throw new ValueError(table, undefined, "is not part of this replica; name it in replicate(…) first");
          rejectSelection(table, where, this.#host.encoder().schema);
          wishes.set(table, this.#withCondition(table, wish, where));
        }
        const { tables, missing } = this.#plan(wishes);
        held.wishes = wishes;
        held.missing = missing;
        const wire: Record<string, Conditions[string]> = {};
        for (const table of Object.keys(conditions))
          if (tables[table] !== undefined) wire[table] = tables[table].where ?? [];
        const seqno = ++held.seqno;
        const acked = new Promise<void>((resolve, reject) => held.ackWaiters.push({ seqno, resolve, reject }));
        this.#host.feed({ type: "conditions", monitor: id, conditions: wire });
        try {
          await this.#within(acked, options, "setConditions: no server applied the new conditions");
        } finally {
          const waiters = held.ackWaiters.filter((waiter) => waiter.seqno !== seqno);
          held.ackWaiters.splice(0, held.ackWaiters.length, ...waiters);
        }
      },
      get missing() {
        return held.missing;
      },
      close,
      [Symbol.asyncDispose]: close,
    };
  }

  #withCondition(table: string, wish: TableWish, where: unknown): TableWish {
    return { ...wish, where: resolveAnyOf(this.#host.encoder().schema, table, where) };
  }

  #plan(wishes: ReadonlyMap<string, TableWish>): SelectionPlan {
    const plan = planSelection(wishes, this.#host.schema, this.#host.encoder());
    return { ...plan, specs: plan.specs.map((spec) => ({ ...spec, hiddenRow: this.#host.hiddenRow(spec.name) })) };
  }

  #within<T>(promise: Promise<T>, { signal, timeoutMs }: WaitOptions, what: string): Promise<T> {
    const { clock, limits } = this.#host;
    const late = (limitMs: number): OvsdbError =>
      this.#host.unavailable() ?? new TimeoutError(`${what} within ${limitMs} ms; raise timeoutMs`);
    return within(clock, promise, { signal, timeoutMs: timeoutMs ?? limits.maxMs }, late);
  }

  /** @returns whether the replica was still there. */
  #end(id: number, reason: OvsdbError): boolean {
    const held = this.#held.get(id);
    if (held === undefined) return false;
    this.#held.delete(id);
    this.#host.feed({ type: "unmonitor", monitor: id });
    held.host.end(reason, this.#host.clock.wallMs());
    for (const { reject } of held.ackWaiters.splice(0)) reject(reason);
    return true;
  }
}
