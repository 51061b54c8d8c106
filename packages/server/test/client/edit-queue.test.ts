/** One client's concurrent edits. */
import { startServer } from "../../src/index.ts";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { defineSchema, openDatabase } from "@ovnha/client";
import { channel } from "node:diagnostics_channel";

const Site = defineSchema({
  name: "Site",
  version: "1.0.0",
  tables: { Host: { isRoot: true, columns: { name: { type: "string" }, n: { type: "integer" } } } },
} as const);
const transactionChannel = channel("ovnha:ovsdb:transaction");
const range = (length: number) => Array.from({ length }, (_, index) => index);

async function stage(rows: number) {
  const server = await startServer({ schema: Site, rows: { Host: range(rows).map((at) => ({ name: `h${at}` })) } });
  const db = await openDatabase(Site, { remote: server.remote, clientName: server.remote });
  let sent = 0;
  const count = (event: unknown) => {
    if ((event as { client: string }).client === server.remote) sent++;
  };
  transactionChannel.subscribe(count);
  onTestFinished(async () => {
    transactionChannel.unsubscribe(count);
    await db.close();
    await server[Symbol.asyncDispose]();
  });
  const replica = await db.replicate({ Host: true });
  const counter = (at: number) => replica.Host.rows().find(({ name }) => name === `h${at}`)!.n;
  let runs = 0;
  const addOne = (hosts: readonly number[], options = {}) =>
    db.edit(
      replica,
      (tx) => {
        runs++;
        return hosts.map((at) => {
          const row = tx.readWhere(replica.Host, { name: `h${at}` })[0]!;
          tx.update(row, { n: row.n + 1 });
          return row.n;
        });
      },
      options,
    );
  return { db, replica, counter, addOne, sent: () => sent, runs: () => runs };
}

test("100 edits of one row commit in the order of their calls, and each is sent once", async () => {
  const { addOne, sent, runs } = await stage(1);
  expect((await Promise.all(range(100).map(() => addOne([0])))).flat()).toEqual(range(100));
  expect([sent(), runs()]).toEqual([100, 199]);
});

test("edits of different rows do not wait for each other", async () => {
  const { addOne, runs } = await stage(20);
  await Promise.all(range(20).map((at) => addOne([at])));
  expect(runs()).toBe(20);
});

test("edits that number a new row by a search take turns", async () => {
  const { db, replica, sent } = await stage(0);
  const append = () => db.edit(replica, (tx) => tx.insert("Host", { n: tx.readWhere(replica.Host, true).length }));
  await Promise.all(range(30).map(append));
  expect([new Set(replica.Host.rows().map(({ n }) => n)).size, sent()]).toEqual([30, 30]);
});

test("an edit that only reads what the others write does not run out of attempts", async () => {
  const { db, replica, addOne, counter } = await stage(2);
  // Each run of the edit is sent after a write that its replica does not show yet.
  let writers = addOne([0]);
  let runs = 0;
  await db.edit(replica, (tx) => {
    const [source, target] = [0, 1].map((at) => tx.readWhere(replica.Host, { name: `h${at}` })[0]!);
    tx.update(target!, { n: source!.n + 1 });
    if (++runs > 1 && runs <= 20) writers = addOne([0]);
  });
  await writers;
  expect([counter(0), counter(1)]).toEqual([20, 21]);
});

test("an edit of two rows is not overtaken while it waits for one of them", async () => {
  const { addOne } = await stage(2);
  const [, , both] = await Promise.all([addOne([0]), addOne([0]), addOne([0, 1]), addOne([1]), addOne([1])]);
  expect(both).toEqual([2, 0]);
});

test("edits of other rows give an edit no further attempts", async () => {
  const { db, replica } = await stage(0);
  const [mine, other] = await db.transact((tx) =>
    ["a", "b"].map((digit) => tx.insert("Host", { _uuid: `${digit.repeat(8)}-0000-4000-8000-000000000000` })),
  );
  const rivals: Promise<unknown>[] = [];
  const startRivals = (): void => {
    rivals.push(db.edit(replica, (tx) => tx.row("Host", other!).mutate(({ n }) => n.add(1))));
    rivals.push(db.transact((tx) => tx.row("Host", mine!).mutate(({ n }) => n.add(10))));
  };
  startRivals();
  let runs = 0;
  const change = db.edit(
    replica,
    (tx) => {
      const row = tx.read(replica.Host, mine!)!;
      tx.update(row, { n: row.n + 1 });
      if (++runs > 1) startRivals();
    },
    { attempts: 2 },
  );
  await expect(change).rejects.toMatchObject({ code: "CONFLICT", attempts: 2 });
  await Promise.all(rivals);
});

test("an edit that gives up its place, or fails in its turn, lets the next one run", async () => {
  const { db, replica, addOne, counter } = await stage(1);
  const stop = new AbortController();
  const failing = () =>
    db.edit(replica, (tx) => {
      const row = tx.readWhere(replica.Host, true)[0]!;
      if (row.n > 0) throw new Error("too late");
      tx.update(row, { n: 7 });
    });
  const edits = [
    addOne([0]),
    addOne([0], { signal: stop.signal }),
    failing(),
    addOne([0]),
    addOne([0], { attempts: 1 }),
  ];
  stop.abort();
  const results = (await Promise.allSettled(edits)).map(({ status }) => status === "fulfilled");
  expect([results, counter(0)]).toEqual([[true, false, false, true, false], 2]);
});

test("any mix of overlapping edits commits, each with one transaction", async () => {
  const { addOne, counter, sent } = await stage(4);
  const hosts = fc.uniqueArray(fc.nat(3), { minLength: 1 });
  const property = fc.property(fc.array(hosts, { maxLength: 30, size: "max" }), async (edits) => {
    const expected = range(4).map((at) => counter(at) + edits.filter((each) => each.includes(at)).length);
    const before = sent();
    await Promise.all(edits.map((each) => addOne(each)));
    expect([range(4).map(counter), sent() - before]).toEqual([expected, edits.length]);
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});
