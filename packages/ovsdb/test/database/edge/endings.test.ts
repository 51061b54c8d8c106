/** Every wait of the client, ended in every way: each promise settles, and says why. All in memory, on a clock of its own. */
import { getEventListeners } from "node:events";
import { describe, expect, test } from "vitest";
import type { Lock, OutcomeUnknownError } from "../../../src/index.ts";
import { idle } from "../../support/manual-clock.ts";
import { outcomes, Stage } from "../../support/stage.ts";

const HOUR = 3_600_000;

describe("whatever waits", () => {
  test("ends with close(), and what is begun afterwards ends at once", async () => {
    const stage = new Stage();
    const { db, replica, waits } = await stage.waits();
    const events = { lifecycle: db.lifecycle().next(), statusChanges: db.statusChanges().next() };
    await db.close();
    const closed = {
      edit: "OUTCOME_UNKNOWN",
      select: "CLOSED",
      resolve: "CLOSED",
      replicate: "CLOSED",
      synced: "CLOSED",
      setConditions: "CLOSED",
      until: "CLOSED",
      "table.until": "CLOSED",
      changes: "done",
      batches: "done",
      lock: "CLOSED",
      tryLock: "CLOSED",
    };
    expect(await outcomes(waits)).toEqual({ ...closed, transact: "OUTCOME_UNKNOWN" });
    expect(await outcomes(events)).toMatchObject({ lifecycle: "resolved" });
    const after = {
      transact: db.transact((tx) => tx.insert("Host", { name: "h3" })),
      edit: db.edit(replica, (tx) => tx.insert("Host", { name: "h4" })),
      select: db.select("Host"),
      replicate: db.replicate({ Port: true }),
      synced: replica.synced(),
      setConditions: replica.setConditions({ Host: { name: "h1" } }),
      until: replica.until(() => false),
      "table.until": replica.Host.until(() => false),
      changes: replica.Host.changes({ initial: false }).next(),
      batches: replica.batches({ initial: false }).next(),
      lock: db.lock("taken"),
      tryLock: db.tryLock("free"),
      lifecycle: db.lifecycle().next(),
      statusChanges: db.statusChanges().next(),
    };
    const { resolve: _resolve, ...rest } = closed;
    const ended = { transact: "CLOSED", edit: "CLOSED", lifecycle: "done", statusChanges: "done" };
    expect(await outcomes(after)).toEqual({ ...rest, ...ended });
    expect(replica.freshness).toMatchObject({ ended: { code: "CLOSED" } });
    expect(replica.Host.size).toBe(1);
  });

  test("ends when its signal aborts, with the signal's reason unless something may have been committed", async () => {
    const stage = new Stage();
    const { db, waits } = await stage.waits();
    stage.signal.abort(Object.assign(new Error("enough"), { code: "ENOUGH" }));
    expect(await outcomes(waits)).toEqual({
      transact: "OUTCOME_UNKNOWN",
      edit: "OUTCOME_UNKNOWN",
      select: "ENOUGH",
      resolve: "ENOUGH",
      replicate: "ENOUGH",
      synced: "ENOUGH",
      setConditions: "ENOUGH",
      until: "ENOUGH",
      "table.until": "ENOUGH",
      changes: "done",
      batches: "done",
      lock: "ENOUGH",
      tryLock: "ENOUGH",
    });
    await db.close();
  });

  test("ends at its timeoutMs, where it has one", async () => {
    const stage = new Stage();
    const { db, waits } = await stage.waits(500);
    const { changes: _changes, batches: _batches, ...limited } = waits;
    await stage.clock.advance(500);
    expect(await outcomes(limited)).toEqual({
      transact: "OUTCOME_UNKNOWN",
      edit: "OUTCOME_UNKNOWN",
      select: "TIMEOUT",
      resolve: "resolved",
      replicate: "TIMEOUT",
      synced: "TIMEOUT",
      setConditions: "TIMEOUT",
      until: "TIMEOUT",
      "table.until": "TIMEOUT",
      lock: "TIMEOUT",
      tryLock: "TIMEOUT",
    });
    await db.close();
  });

  test("leaves nothing behind after an outcome was asked for in vain", async () => {
    const stage = new Stage();
    const { db, other, guarded } = await stage.waits();
    const { resolve } = (await guarded.catch((error: unknown) => error)) as OutcomeUnknownError;
    await Promise.all([db.close(), other.close()]);
    stage.server.end();
    const told = resolve?.({ timeoutMs: 100 });
    await stage.clock.advance(100);
    expect(await told).toMatchObject({ committed: "unknown" });
    await idle();
    expect(stage.clock.timers).toBe(0);
  });

  test("ends by itself when the server is gone for good, unless it waits for what others do", async () => {
    const stage = new Stage();
    const { db, replica, waits } = await stage.waits();
    const lifecycle = db.lifecycle();
    stage.server.end();
    await stage.clock.advance(HOUR);
    const others = { until: "pending", "table.until": "pending", changes: "pending", batches: "pending" };
    expect(await outcomes(waits)).toEqual({
      ...others,
      lock: "pending",
      transact: "OUTCOME_UNKNOWN",
      edit: "OUTCOME_UNKNOWN",
      select: "UNAVAILABLE",
      resolve: "resolved",
      replicate: "UNAVAILABLE",
      synced: "UNAVAILABLE",
      setConditions: "UNAVAILABLE",
      tryLock: "UNAVAILABLE",
    });
    const events = [await lifecycle.next(), await lifecycle.next()].map(({ value }) => value?.type);
    expect(events).toContain("disconnected");
    expect(db.status.state).toBe("waiting");
    expect(replica.freshness).toEqual({ staleSinceMs: expect.any(Number) });
    await db.close();
    expect(new Set(Object.values(await outcomes(waits)))).not.toContain("pending");
  });

  test("goes on when the server comes back", async () => {
    const stage = new Stage();
    const { db, waits } = await stage.waits();
    stage.server.end();
    stage.server.muted.clear();
    await stage.clock.advance(3_000);
    stage.server.resume();
    await stage.clock.advance(9_000);
    const others = { until: "pending", "table.until": "pending", changes: "pending", batches: "pending" };
    const { resolve: _resolve, ...rest } = await outcomes(waits);
    expect(rest).toEqual({
      ...others,
      transact: "OUTCOME_UNKNOWN",
      edit: "OUTCOME_UNKNOWN",
      select: "resolved",
      replicate: "resolved",
      synced: "resolved",
      setConditions: "resolved",
      lock: "resolved",
      tryLock: "resolved",
    });
    await db.close();
  });

  test("settles after the process itself was stopped for an hour", async () => {
    const stage = new Stage();
    const { db, waits } = await stage.waits();
    stage.server.muted.clear();
    await stage.clock.jump(HOUR);
    await stage.clock.advance(30_000);
    const { until, "table.until": tableUntil, changes, batches, lock, ...limited } = await outcomes(waits);
    expect([until, tableUntil, changes, batches, lock]).toEqual(Array(5).fill("pending"));
    expect(new Set(Object.values(limited))).not.toContain("pending");
    await db.transact((tx) => tx.insert("Host", { name: "awake" }));
    await db.close();
  });
});

describe("openDatabase", () => {
  test.each(["stopped", "gone"] as const)("on a server that is %s ends at its limit or by its signal", async (how) => {
    const stage = new Stage();
    if (how === "gone") stage.server.end();
    else stage.server.stop();
    const late = stage.open({ limits: { openMs: 2_000 } });
    const aborted = stage.open({ signal: stage.signal.signal });
    const opening = { late, aborted };
    expect(await outcomes(opening)).toEqual({ late: "pending", aborted: "pending" });
    stage.signal.abort(Object.assign(new Error("enough"), { code: "ENOUGH" }));
    await stage.clock.advance(2_000);
    expect(await outcomes(opening)).toEqual({ late: "UNAVAILABLE", aborted: "ENOUGH" });
    expect(stage.clock.timers).toBe(0);
  });

  test("leaves no listener on a signal that outlives the database", async () => {
    const stage = new Stage();
    const { signal } = stage.signal;
    const db = await stage.open({ signal });
    await using replica = await db.replicate({ Host: true }, { signal });
    await (await db.tryLock("free", { signal }))?.release();
    await replica.synced({ signal });
    expect(getEventListeners(signal, "abort")).toHaveLength(1);
    await db.close();
    expect(getEventListeners(signal, "abort")).toHaveLength(0);
    const other = await stage.open({ signal });
    stage.signal.abort();
    expect(other.status.state).toBe("closed");
  });
});

describe("a lock", () => {
  test.each(["lost", "stolen"] as const)("that was %s stays so, and what it guarded is never sent", async (how) => {
    const stage = new Stage();
    const { server, clock } = stage;
    const db = await stage.open();
    const first = await db.lock("l");
    const write = (lock: Lock): Promise<unknown> => db.transact((tx) => tx.insert("Host", { name: "h" }), { lock });
    await write(first);
    if (how === "stolen") server.stealLock("l");
    else server.cut();
    await clock.advance(5_000);
    const second = await db.lock("l");
    expect([first.held, first.signal.aborted, second.held]).toEqual([false, true, true]);
    const before = server.log.length;
    await expect(write(first)).rejects.toMatchObject({ code: "NOT_OWNER", message: expect.stringContaining(how) });
    expect(server.log).toHaveLength(before);
    await write(second);
    await second.release();
    await expect(write(second)).rejects.toThrow(/was released/);
    await expect(db.lock(undefined as never)).rejects.toMatchObject({
      code: "VALUE",
      message: expect.stringContaining("undefined"),
    });
    await db.close();
  });
});
