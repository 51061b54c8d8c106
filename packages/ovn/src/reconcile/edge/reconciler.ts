/** Keeps the inventory of one database up to date, and sends plans to it. */
import {
  ConflictError,
  type Database,
  type LiveReplica,
  type OpenOptions,
  OvsdbError,
  type AnySchema,
  TimeoutError,
  ValueError,
  type WaitOptions,
} from "@ovnha/client";
import { argumentError, checkTransactionOptions } from "@ovnha/client/internal";
import { followAbort, unfollowAbort } from "@ovnha/client/util/abort";
import { checkSafetyOptions } from "@ovnha/client/util/safety-options";
import type { Lists } from "../describe.ts";
import { type ExportFilter, exportState } from "../export.ts";
import { Inventory, type RowUpdate } from "../inventory.ts";
import { checkOwner } from "../match.ts";
import {
  formatPlan,
  type NorthboundPlan,
  type OtherParties,
  type PlannedChange,
  type Reconciliation,
} from "../plan.ts";
import { type ReconcileOptions, StalePlanError } from "../plan.ts";
import { makePlan, type Planned } from "../planner.ts";
import { replicatedColumns } from "../shape.ts";
import { copyOf } from "../snapshot.ts";
import { GLOBAL } from "../tables.ts";
import { Turns } from "./turns.ts";

type Replica = LiveReplica<AnySchema, Record<string, string[]>>;
type Report = Reconciliation & OtherParties;
type Clock = Pick<NonNullable<OpenOptions["clock"]>, "nowMs" | "after" | "seed" | "randomUuid">;

const SYSTEM_CLOCK: Clock = {
  nowMs: () => performance.now(),
  after(waitMs, run) {
    const timer = setTimeout(run, waitMs);
    return () => clearTimeout(timer);
  },
  seed: () => Math.random() * 2 ** 32,
  randomUuid: () => crypto.randomUUID(),
};

const ATTEMPTS = 30;
const PAUSE_MS_MAX = 500;
const WAIT_MS = 60_000;
/** The server refuses a transaction with these codes if another writer was faster. */
const BEATEN: readonly string[] = ["TIMED_OUT", "CONSTRAINT", "REFERENTIAL", "CONFLICT"];

type Task = {
  readonly desired: unknown;
  readonly isPartial: boolean;
  /** Commits only if the plan has these changes, and no other effects. */
  readonly approved?: Omit<Lists, "strangers">;
  /** Is called with the plan of each attempt, before the inventory changes again. */
  readonly onPlan?: (planned: Planned) => void;
};

export class Reconciler {
  readonly database: Database;
  readonly clock: Clock;
  readonly #turns: Turns;
  #replica: Replica | undefined;
  #opening: Promise<Replica> | undefined;
  #inventory: Inventory | undefined;
  /** `replica.missing` when the inventory was made. It is a new array after each change of the server's schema. */
  #missing: readonly string[] | undefined;

  constructor(database: Database, clock: Clock = SYSTEM_CLOCK) {
    this.database = database;
    this.clock = clock;
    this.#turns = new Turns(clock);
  }

  async plan(desired: unknown, options: WaitOptions = {}): Promise<NorthboundPlan & OtherParties> {
    const replica = await this.synced(this.#limit(options));
    return this.#offer(desired, this.#plan(replica, { desired, isPartial: false }));
  }

  async export(
    owner: string,
    options: WaitOptions & { readonly filter?: ExportFilter | undefined } = {},
  ): Promise<unknown> {
    checkSafetyOptions("export", options, { options: { filter: "function" } }, argumentError);
    if (typeof options === "function" || (options.filter === undefined && Object(options).where instanceof Object)) {
      const usage = "export(owner, { filter: (table, name) => … })";
      throw new ValueError(undefined, undefined, `without filter, every row would be exported; write ${usage}`);
    }
    const inventory = this.#inventoryOf(await this.synced(this.#limit(options)));
    return exportState(inventory, checkOwner(owner), options.filter ?? (() => true));
  }

  /** Plans and commits, and plans again if another writer was faster. */
  async apply(task: Task, options: ReconcileOptions = {}): Promise<Report> {
    const { wait, lock, dryRun = false } = options;
    if (lock !== undefined && typeof lock?.held !== "boolean")
      throw new ValueError(
        undefined,
        undefined,
        "lock must be what `await nb.lock(name)` returns; only keep takes a name",
      );
    checkTransactionOptions("apply", options);
    const table = Object.keys(options).find((name) => this.database.server.schema.tables.has(name));
    if (table !== undefined)
      throw argumentError(`${table} is among the options; put it into the desired state, beside owner`);
    if (wait !== undefined && wait !== "sb" && wait !== "hv")
      throw new ValueError(undefined, undefined, `wait is ${JSON.stringify(wait)}; give "sb" or "hv"`);
    const left = this.#limit(options);
    const done = await this.#turns.run(Object(task.desired).owner, left(), () => this.#commit(task, options, left));
    if (wait !== undefined && !dryRun) await this.#translated(wait, left);
    return done;
  }

  async untilUp(ports: string | readonly string[], options: WaitOptions = {}): Promise<void> {
    const names = new Set(typeof ports === "string" ? [ports] : ports);
    if (names.size === 0) return;
    const left = this.#limit({ ...options, timeoutMs: options.timeoutMs ?? WAIT_MS });
    const where = { anyOf: [...names].map((name) => ["name", "==", name] as const) };
    const table = "Logical_Switch_Port";
    await using replica = await this.database.replicate({ [table]: { columns: ["name", "up"], where } }, left());
    const rows = replica.table(table);
    const byName = rows.index({ column: "name", unique: true });
    const pending = new Set(names);
    // A port can go down again, so every changed name is checked.
    const unchecked = new Set(names);
    rows.on("change", (row, { old }) => {
      for (const name of [row["name"], old?.["name"]]) if (names.has(name as string)) unchecked.add(name as string);
    });
    const areAllUp = (): boolean => {
      for (const name of unchecked) {
        const port = byName.get(name);
        if (port === undefined)
          throw new ValueError(table, "name", `no port is named ${JSON.stringify(name)}; create it first`);
        if (port["up"] === true) pending.delete(name);
        else pending.add(name);
      }
      unchecked.clear();
      return pending.size === 0;
    };
    await replica.until(areAllUp, left()).catch((cause: unknown) => {
      if (!(cause instanceof TimeoutError)) throw cause;
      const remedy = "check that ovn-northd is running, and that a chassis has an interface for each port";
      throw new TimeoutError(`these ports are not up: ${[...pending].slice(0, 10).join(", ")}; ${remedy}`, { cause });
    });
  }

  /** Returns the replica of the managed tables, when it has all that the server had at the time of the call. */
  async synced(left: () => WaitOptions): Promise<Replica> {
    const freshness = this.#replica?.freshness;
    if (freshness !== undefined && freshness !== "live" && freshness.ended !== undefined) this.#replica = undefined;
    if (this.#replica === undefined && this.#opening === undefined) {
      this.#opening = this.#open(left()).finally(() => {
        this.#opening = undefined;
      });
      return this.#opening;
    }
    // If the call that opens the replica gives up, this one opens it.
    const replica = this.#replica ?? (await this.#opening?.catch(() => undefined));
    if (replica === undefined) return this.synced(left);
    await replica.synced(left());
    return replica;
  }

  /** Waits for a random part, at least half, of a time. Ends early when the signal aborts. */
  pause(waitMs: number, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        disarm();
        unfollowAbort(signal, end);
        resolve();
      };
      const disarm = this.clock.after((waitMs / 2) * (1 + this.clock.seed() / 2 ** 32), end);
      followAbort(signal, end);
      if (signal?.aborted) end();
    });
  }

  async #open(options: WaitOptions): Promise<Replica> {
    // Tables and columns that the server lacks are selected too, so that the replica has them after an upgrade.
    const replica: Replica = await this.database.replicate(replicatedColumns(), { ...options, require: [] });
    replica.onBatch(({ changes }) =>
      this.#inventory?.update(
        Array.from(changes, ({ table, uuid, kind, row }) => ({
          table,
          uuid,
          row: kind === "delete" ? undefined : row,
        })),
      ),
    );
    this.#replica = replica;
    this.#inventory = undefined;
    return replica;
  }

  #plan(replica: Replica, { desired, isPartial }: Task): Planned {
    return makePlan(this.#inventoryOf(replica), desired, { isPartial }, () => this.clock.randomUuid());
  }

  #inventoryOf(replica: Replica): Inventory {
    if (this.#inventory === undefined || this.#missing !== replica.missing) {
      this.#missing = replica.missing;
      this.#inventory = new Inventory(this.database.server.schema);
      const rowsOf = (table: string): RowUpdate[] =>
        Array.from(replica.table(table), (row) => ({ table, uuid: row._uuid, row }));
      this.#inventory.update([...this.#inventory.shapes.keys()].flatMap(rowsOf));
    }
    return this.#inventory;
  }

  #offer(given: unknown, planned: Planned): NorthboundPlan & OtherParties {
    const approved = copyOf({ changes: planned.changes, effects: planned.effects });
    const task: Task = { desired: copyOf(given), isPartial: false, approved };
    const apply = (options?: ReconcileOptions): Promise<Report> => this.apply(task, options);
    return Object.defineProperty(reportOf(planned), "apply", { value: apply }) as NorthboundPlan & OtherParties;
  }

  async #commit(task: Task, options: ReconcileOptions, left: () => WaitOptions): Promise<Report> {
    let refused: Report | undefined;
    for (let attempt = 1; ; attempt++) {
      let report: Report | undefined;
      try {
        const planned = this.#plan(await this.synced(left), task);
        task.onPlan?.(planned);
        report = reportOf(planned);
        if (task.approved !== undefined && !isApproved(task.approved, report))
          throw new StalePlanError(this.#offer(task.desired, planned));
        if (options.dryRun !== true) await this.#send(planned, options, left);
        return report;
      } catch (error) {
        if (options.signal?.aborted) throw error;
        const code = error instanceof OvsdbError && !(error instanceof StalePlanError) ? error.code : "";
        // A constraint that fails twice for one plan is not the work of another writer.
        const isViolation = code === "CONSTRAINT" || code === "REFERENTIAL";
        const isFinal = isViolation && refused !== undefined && isSame(refused.changes, report?.changes);
        refused = isViolation ? report : undefined;
        const isBeaten = BEATEN.includes(code) && !isFinal;
        // The client resends a write as often as that is safe, so only the read is repeated after a broken connection.
        const mayRepeat = isBeaten || (code === "TRANSPORT" && report === undefined);
        if (!mayRepeat || attempt >= ATTEMPTS || left().timeoutMs === 1) {
          if (!isBeaten) throw error;
          const reason = `another writer changed the same rows on every attempt (attempts: ${attempt}); nothing was committed, so you can retry`;
          throw new ConflictError(attempt, reason, { cause: error });
        }
        if (attempt > 1) await this.pause(Math.min(PAUSE_MS_MAX, 2 ** attempt), options.signal);
      }
    }
  }

  async #send({ drafts }: Planned, { wait, lock }: ReconcileOptions, left: () => WaitOptions): Promise<void> {
    if (wait === undefined && !drafts.hasWrites) return;
    if (wait !== undefined) drafts.global();
    await this.database.transact(
      (tx) => {
        drafts.write(tx);
        if (wait !== undefined) tx.where(GLOBAL, true).mutate((row) => row["nb_cfg"]?.add(1));
      },
      { ...left(), ...(lock && { lock }), retryWrites: true },
    );
  }

  /** The counters have a replica of their own, so that their changes do not make `keep` plan again. */
  async #translated(wait: "sb" | "hv", left: () => WaitOptions): Promise<void> {
    const column = `${wait}_cfg`;
    const limit = (): WaitOptions => ({ ...left(), timeoutMs: left().timeoutMs ?? WAIT_MS });
    try {
      await using replica = await this.database.replicate({ [GLOBAL]: ["nb_cfg", column] }, limit());
      const read = (name: string): number => Number(replica.table(GLOBAL).rows()[0]?.[name]);
      const goal = read("nb_cfg");
      await replica.until(() => read(column) >= goal, limit());
    } catch (cause) {
      if (!(cause instanceof OvsdbError) || cause.code === "CLOSED") throw cause;
      const late = wait === "sb" ? "ovn-northd" : "ovn-northd or the ovn-controller of a chassis";
      const message = `the change is committed, but ${late} has not processed it in time; check that the daemon is running`;
      throw new TimeoutError(message, { cause });
    }
  }

  /** Returns a function that gives the options for the next step of a call. When the time is up, it gives 1 ms. */
  #limit({ signal, timeoutMs }: WaitOptions): () => WaitOptions {
    if (timeoutMs === undefined) return () => ({ signal });
    const endMs = this.clock.nowMs() + timeoutMs;
    return () => ({ signal, timeoutMs: Math.max(1, Math.ceil(endMs - this.clock.nowMs())) });
  }
}

function reportOf({ drafts, changes, effects, strangers }: Planned): Report {
  const lists = { changes, effects, strangers };
  const report = { ...lists, isEmpty: !drafts.hasWrites };
  return Object.defineProperty(report, "toString", { value: () => formatPlan(lists) });
}

function isApproved(approved: Omit<Lists, "strangers">, found: Lists): boolean {
  const known = new Set(approved.effects.map((effect) => JSON.stringify(effect)));
  return isSame(approved.changes, found.changes) && found.effects.every((effect) => known.has(JSON.stringify(effect)));
}

function isSame(a: readonly PlannedChange[], b: readonly PlannedChange[] | undefined): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
