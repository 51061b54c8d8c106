/** A client on a server in memory and on a clock of its own, and what becomes of its promises. */
import { expect } from "vitest";
import { type Database, openDatabase, type OpenOptions, type OutcomeUnknownError } from "../../src/index.ts";
import { Lab, LAB } from "./lab-schema.ts";
import { idle, ManualClock } from "./manual-clock.ts";
import { MemoryServer } from "./memory-server.ts";

/** What became of a promise: the error's code, "resolved", "done" for a stream that ended, or "pending". */
async function outcome(promise: Promise<unknown>): Promise<string> {
  const told = promise.then(
    (value) => ((value as { done?: boolean } | undefined)?.done === true ? "done" : "resolved"),
    (error: { code?: unknown; name?: string }) => (typeof error.code === "string" ? error.code : String(error.name)),
  );
  return Promise.race([
    told,
    idle()
      .then(idle)
      .then(() => "pending"),
  ]);
}

export async function outcomes(waits: Record<string, Promise<unknown>>): Promise<Record<string, string>> {
  const told = Object.entries(waits).map(async ([name, promise]) => [name, await outcome(promise)]);
  return Object.fromEntries(await Promise.all(told)) as Record<string, string>;
}

/** Calls `change` with a row that is there. */
function withRow<R>(row: R | undefined, change: (row: R) => unknown): void {
  if (row === undefined) throw new Error("the row is gone");
  change(row);
}

export class Stage {
  readonly server = new MemoryServer(LAB);
  readonly clock = new ManualClock();
  readonly signal = new AbortController();

  open(options: Partial<OpenOptions> = {}): Promise<Database<typeof Lab>> {
    return openDatabase(Lab, {
      remote: "tcp:10.0.0.1:6641",
      transport: this.server.dialer,
      clock: this.clock,
      ...options,
    });
  }

  /** One wait of each kind, begun on a server that answers none of them. */
  async waits(timeoutMs?: number) {
    const { server, clock } = this;
    const host = server.insert("Host", { name: "h1" });
    // `close` would wait 5 s for the unanswered writes.
    const [db, other] = [await this.open({ limits: { closeMs: 1 } }), await this.open()];
    await other.lock("taken");
    const replica = await db.replicate({ Host: ["name", "count"] });
    const streamed = { initial: false, signal: this.signal.signal };
    for (const method of ["transact", "monitor_cond_change", "monitor_cond_since"]) server.muted.add(method);
    const guarded = db.transact((tx) => tx.insert("Host", { name: "h2" }), { timeoutMs: 10 });
    guarded.catch(() => {});
    await clock.advance(10);
    const { resolve } = (await guarded.catch((error: unknown) => error)) as OutcomeUnknownError;
    server.muted.add("lock");
    const wait = { signal: this.signal.signal, timeoutMs };
    const waits = {
      transact: db.transact((tx) => tx.insert("Host", { name: "h3" }), wait),
      edit: db.edit(
        replica,
        (tx) => withRow(tx.read(replica.Host, host), (row) => tx.update(row, { name: "h4" })),
        wait,
      ),
      select: db.select("Host", { signal: wait.signal, ...(timeoutMs === undefined ? {} : { timeoutMs }) }),
      resolve: resolve?.(wait) ?? Promise.resolve(),
      replicate: db.replicate({ Port: true }, wait),
      synced: replica.synced(wait),
      setConditions: replica.setConditions({ Host: { name: "h1" } }, wait),
      until: replica.until(() => false, wait),
      "table.until": replica.Host.until(() => false, wait),
      changes: replica.Host.changes(streamed).next(),
      batches: replica.batches(streamed).next(),
      lock: db.lock("taken", wait),
      tryLock: db.tryLock("free", wait),
    };
    for (const promise of Object.values(waits)) promise.catch(() => {});
    expect(new Set(Object.values(await outcomes(waits)))).toEqual(new Set(["pending"]));
    return { db, other, replica, waits, guarded };
  }
}
