/** The queue of a client's writes: their order, their time limits, and `close`. */
import { ManualClock } from "../../src/index.ts";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { increment, stage } from "./keyed-stage.ts";

const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "committed",
    (error) => error.code,
  );

test("writes of every kind commit in the order of their calls, and a failure affects no other write", async () => {
  const { open, other, server } = await stage();
  const db = await open();
  const replica = await db.replicate({ Host: true });
  const where = { name: "web" };
  // Each write appends its digit to the counter.
  const append = (digit: number, options = {}) =>
    db.transact((tx) => tx.where("Host", where).mutate((row) => row.n.multiply(10).n.add(digit)), options);
  const kinds = {
    transact: append,
    once: (digit: number) => append(digit, { once: true }),
    edit: (digit: number) =>
      db.edit(replica, (tx) =>
        tx.readWhere(replica.Host, where).map((row) => tx.update(row, { n: row.n * 10 + digit })),
      ),
    failing: () => db.transact((tx) => tx.where("Host", { name: "none" }).delete().expect({ min: 1 })),
  };
  const calls = fc.array(fc.constantFrom("transact", "once", "edit", "failing"), { maxLength: 9 });
  const faults = fc.constantFrom(undefined, "lose request", "lose reply");
  await fc.assert(
    fc.property(calls, faults, async (names, fault) => {
      await db.transact((tx) => tx.where("Host", where).update({ n: 0 }));
      if (fault !== undefined && names.length > 0) server.breakNext(fault);
      const outcomes = await Promise.all(names.map((name, index) => outcomeOf(kinds[name](index + 1))));
      expect(outcomes).toEqual(names.map((name) => (name === "failing" ? "EXPECTATION" : "committed")));
      const digits = names.flatMap((name, index) => (name === "failing" ? [] : index + 1));
      expect(await other.select("Host", { where })).toMatchObject([{ n: Number(digits.join("")) }]);
    }),
  );
});

test.each(["lose request", "lose reply"] as const)(
  'writes with whileDown "reject" keep their order after the fault %s',
  async (fault) => {
    const { open, counter, server } = await stage();
    const db = await open();
    await increment(db);
    server.breakNext(fault);
    const append = (digit: number) =>
      db.transact((tx) => tx.where("Host", true).mutate((row) => row.n.multiply(10).n.add(digit)), {
        whileDown: "reject",
      });
    await Promise.all([2, 3, 4, 5].map(append));
    expect(await counter()).toBe(12345);
  },
);

test("a plain or raw write does not overtake earlier writes with a key", async () => {
  const { open, counter, server } = await stage();
  const db = await open();
  const double = { op: "mutate", table: "Host", where: [], mutations: [["n", "*=", 2]] };
  server.breakNext("lose request");
  await Promise.all([
    increment(db),
    db.transactRaw([double]),
    increment(db),
    db.transact((tx) => tx.where("Host", true).mutate((row) => row.n.multiply(10)), { retryWrites: false }),
  ]);
  expect(await counter()).toBe(30);
});

test("a transaction can wait for a later write of its own client", async () => {
  const { open, other, keys } = await stage();
  const db = await open();
  const waiting = db.transact((tx) => {
    tx.waitUntil("Host", { where: { name: "web" }, columns: ["n"], until: "==", rows: [{ n: 1 }], timeout: 10_000 });
    return tx.where("Host", { name: "web" }).update({ name: "claimed" });
  });
  expect(await Promise.all([waiting, increment(db)])).toEqual([1, 1]);
  expect(await other.select("Host")).toMatchObject([{ name: "claimed", n: 1 }]);
  expect(await keys()).toHaveLength(1);
});

test("a lock is released after the writes that were called before", async () => {
  const { open, other } = await stage();
  const db = await open();
  const lock = await db.lock("writer");
  const writes = [1, 2, 3].map(() => increment(db, { lock }));
  await lock.release();
  expect(await Promise.all(writes)).toEqual([1, 1, 1]);
  expect((await other.lock("writer")).held).toBe(true);
});

test("a release that waits for earlier writes ends the lock for later calls at once", async () => {
  const db = await (await stage()).open();
  const lock = await db.lock("writer");
  const earlier = increment(db, { lock });
  void lock.release();
  expect(lock.held).toBe(false);
  const [later, again] = [increment(db, { lock }), db.lock("writer")];
  expect(await Promise.all([earlier, later].map(outcomeOf))).toEqual(["committed", "NOT_OWNER"]);
  expect((await again).held).toBe(true);
});

test("a write whose time runs out in the queue is never sent", async () => {
  const { open, counter, server } = await stage();
  const clock = new ManualClock();
  const db = await open({ clock, transport: server.transport, probeMs: 0 });
  server.pause();
  const outcomes = [60_000, 1_000, 2_100].map((timeoutMs) => outcomeOf(increment(db, { timeoutMs })));
  await clock.advance(2_000);
  server.resume();
  // The third has less than a tenth of its time left.
  expect(await clock.until(Promise.all(outcomes))).toEqual(["committed", "TIMEOUT", "TIMEOUT"]);
  expect(await counter()).toBe(1);
});

test("an edit that can never commit does not use up the time of a later write", async () => {
  const { open, other, server } = await stage();
  await other.transact((tx) => tx.insert("Host", { name: "unseen" }));
  const clock = new ManualClock();
  const db = await open({ clock, transport: server.transport, probeMs: 0 });
  const partial = await db.replicate({ Host: { where: { name: "web" } } });
  const edit = db.edit(partial, (tx) => tx.readWhere(partial.Host, true).map((row) => tx.delete(row)));
  const outcomes = Promise.all([edit, increment(db, { timeoutMs: 3_000 })].map(outcomeOf));
  expect(await clock.until(outcomes)).toEqual(["CONFLICT", "committed"]);
});

test.each([true, false])(
  "with retryWrites %s, close finishes earlier writes and refuses later ones",
  async (retryWrites) => {
    const { open, counter, keys } = await stage();
    const db = await open({ retryWrites });
    const earlier = [increment(db), increment(db), increment(db)];
    const closed = db.close();
    const outcomes = await Promise.all([...earlier, increment(db)].map(outcomeOf));
    await closed;
    expect(outcomes).toEqual(["committed", "committed", "committed", "CLOSED"]);
    expect([await counter(), await keys()]).toEqual([3, []]);
  },
);

test("close gives up after its limit, and each write reports what is known", async () => {
  const { open, server } = await stage();
  const clock = new ManualClock();
  const db = await open({ clock, transport: server.transport, probeMs: 0 });
  await increment(db);
  server.pause();
  const outcomes = Promise.all(Array.from({ length: 18 }, () => outcomeOf(increment(db))));
  await clock.until(db.close());
  // Up to 16 requests are sent without waiting for a reply.
  expect(await outcomes).toEqual([...Array(16).fill("OUTCOME_UNKNOWN"), "CLOSED", "CLOSED"]);
});

test("a long backlog keeps its order through failures and a lost message", async () => {
  const { open, other, server } = await stage();
  const db = await open();
  const where = { name: "web" };
  // The counter is a checksum of the committed writes, in their order.
  const next = (sum: number, index: number) => (sum * 31 + index) % 1_000_003;
  const write = (index: number, fails: boolean) =>
    db.transact((tx) => {
      tx.where("Host", where).mutate((row) => row.n.multiply(31).n.add(index).n.modulo(1_000_003));
      if (fails) tx.where("Host", { name: "none" }).delete().expect({ min: 1 });
    });
  const rarely = fc.nat(15).map((number) => number === 0);
  const calls = fc.array(rarely, { minLength: 17, maxLength: 60, size: "max" });
  await fc.assert(
    fc.property(calls, fc.nat(15), fc.constantFrom("lose request", "lose reply"), async (failing, position, fault) => {
      await db.transact((tx) => tx.where("Host", where).update({ n: 0 }));
      const outcomes = failing.map((fails, index) => outcomeOf(write(index, fails)));
      await outcomes[position];
      server.breakNext(fault);
      const last = outcomeOf(write(failing.length, false));
      expect(await Promise.all(outcomes)).toEqual(failing.map((fails) => (fails ? "EXPECTATION" : "committed")));
      expect(await last).toBe("committed");
      const committed = [...failing, false].flatMap((fails, index) => (fails ? [] : index));
      expect(await other.select("Host", { where })).toMatchObject([{ n: committed.reduce(next, 0) }]);
    }),
  );
});

test.each([true, false])("with retryWrites %s, an edit that writes nothing is verified", async (retryWrites) => {
  const { open, other, counter, server } = await stage();
  const clock = new ManualClock();
  const db = await open({ retryWrites, clock, transport: server.transport });
  const replica = await db.replicate({ Host: true });
  // The client cannot reconnect while its clock stands still.
  db.setRemotes("unix:/nowhere");
  server.disconnect();
  await other.select("Host");
  await increment(other);
  expect(replica.Host.rows()).toMatchObject([{ n: 0 }]);
  const edit = db.edit(replica, (tx) => tx.readWhere(replica.Host, true).map((row) => tx.update(row, { n: 0 })));
  db.setRemotes(server.remote);
  await clock.until(edit);
  expect(await counter()).toBe(0);
});
