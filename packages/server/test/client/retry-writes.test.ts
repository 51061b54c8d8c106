/** The option `retryWrites`, on the test server. Its faults lose one request or reply. */
import { startServer } from "../../src/index.ts";
import { describe, expect, onTestFinished, test } from "vitest";
import { socketDialer } from "@ovnha/client/transport";
import type { Dialer } from "@ovnha/client/transport";
import {
  type Database,
  defineSchema,
  type Edit,
  openDatabase,
  OutcomeUnknownError,
  TransportError,
} from "@ovnha/client";

const strings = { type: { key: "string", min: 0, max: "unlimited" } } as const;
const Site = defineSchema({
  name: "Site",
  version: "1.0.0",
  tables: {
    Host: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        n: { type: "integer" },
        tags: strings,
        ids: { type: { key: "string", value: "string", min: 0, max: "unlimited" } },
      },
    },
  },
} as const);

type Fault = "lose request" | "lose reply";
type Meanwhile = (other: Database<typeof Site>) => Promise<unknown>;

/** `faults` hit the client's writes in turn, and not the reads of their guards. `meanwhile` runs before the client reconnects. */
async function stage(faults: readonly Fault[], meanwhile?: Meanwhile) {
  const server = await startServer({ schema: Site, rows: { Host: [{ name: "web", n: 0, tags: ["a"] }] } });
  const other = await openDatabase(Site, { remote: server.remote });
  const left = [...faults];
  let writes = 0;
  let gate: Promise<unknown> = Promise.resolve();
  const transport: Dialer = (endpoint, events, sink) => {
    let isBroken = false;
    const connection = socketDialer()(
      endpoint,
      {
        ...events,
        opened: (info) => void gate.then(() => events.opened(info)),
        closed(error) {
          if (isBroken && meanwhile !== undefined) gate = meanwhile(other);
          events.closed(error);
        },
      },
      sink,
    );
    const send = connection.send.bind(connection);
    connection.send = (message) => {
      const text = JSON.stringify(message);
      if (/"op":"(insert|update|mutate|delete)"/.test(text) && !text.includes('"abort"')) {
        writes++;
        const fault = left.shift();
        isBroken = fault !== undefined;
        if (fault !== undefined) server.breakNext(fault);
      }
      return send(message);
    };
    return connection;
  };
  const db = await openDatabase(Site, {
    remote: server.remote,
    transport,
    retryWrites: true,
    backoff: { minMs: 5, maxMs: 20 },
  });
  onTestFinished(async () => {
    await Promise.all([db.close(), other.close()]);
    await server[Symbol.asyncDispose]();
  });
  const replica = await db.replicate({ Host: true });
  const web = async () => (await other.select("Host", { where: { name: "web" } }))[0]!;
  type Row = Awaited<ReturnType<typeof web>>;
  const edit = <T>(change: (tx: Edit<typeof Site>, row: Row) => T) =>
    db.edit(replica, (tx) => change(tx, tx.readWhere(replica.Host, { name: "web" })[0]!));
  return { server, db, other, replica, web, edit, writes: () => writes };
}

const tag =
  (name: string): Meanwhile =>
  (db) =>
    db.transact((tx) => tx.where("Host", { name: "web" }).mutate((row) => row.tags.insert(name)));
const setN =
  (n: number): Meanwhile =>
  (db) =>
    db.transact((tx) => tx.where("Host", { name: "web" }).update({ n }));
const FINAL = { code: "OUTCOME_UNKNOWN", canAskAgain: false };

describe.each<[Fault, number]>([
  ["lose request", 2],
  ["lose reply", 1],
])("%s", (fault, sends) => {
  test("an insert happens once, returns its uuid, and shows in the replica", async () => {
    const { db, other, replica, writes } = await stage([fault]);
    const uuid = await db.transact((tx) => tx.insert("Host", { name: "new" }));
    expect(replica.Host.get(uuid)?.name).toBe("new");
    expect(await other.select("Host", { where: { name: "new" } })).toMatchObject([{ _uuid: uuid }]);
    expect(writes()).toBe(sends);
  });

  test("an element is added once, although another writer adds its own", async () => {
    const { db, web, writes } = await stage([fault], tag("theirs"));
    await tag("mine")(db);
    expect([(await web()).tags, writes()]).toEqual([new Set(["a", "mine", "theirs"]), sends]);
  });

  test("a map key is replaced once, although another writer adds its own", async () => {
    const put =
      (key: string, value: string): Meanwhile =>
      (db) =>
        db.transact((tx) =>
          tx.where("Host", true).mutate((row) => [row.ids.delete([key]), row.ids.insert({ [key]: value })]),
        );
    const { db, other, web, writes } = await stage([fault], put("theirs", "x"));
    await put("mine", "old")(other);
    await put("mine", "new")(db);
    expect([Object.fromEntries((await web()).ids), writes()]).toEqual([{ mine: "new", theirs: "x" }, sends]);
  });

  test("a delete spares a row of the same name that is created afterwards", async () => {
    const insert: Meanwhile = (db) => db.transact((tx) => tx.insert("Host", { name: "web" }));
    const { db, other } = await stage([fault], fault === "lose reply" ? insert : undefined);
    await db.transact((tx) => tx.where("Host", { name: "web" }).delete());
    expect(await other.select("Host")).toHaveLength(fault === "lose reply" ? 1 : 0);
  });

  test("an update that changes nothing succeeds", async () => {
    await setN(0)((await stage([fault])).db);
  });

  test.each([undefined, tag("theirs")])("an edit that sets a desired state succeeds (%#)", async (meanwhile) => {
    const { edit, web } = await stage([fault], meanwhile);
    await edit((tx, row) => tx.update(row, { tags: new Set(row.tags).add("mine") }));
    expect((await web()).tags).toEqual(new Set(["a", "mine", ...(meanwhile ? ["theirs"] : [])]));
  });

  test("an update does not overwrite the value that another writer has set since", async () => {
    const { db, web } = await stage([fault], setN(9));
    await expect(setN(1)(db)).rejects.toMatchObject(FINAL);
    expect((await web()).n).toBe(9);
  });

  test("a counter with a limit is not taken for a desired state", async () => {
    const { edit, web } = await stage([fault], setN(2));
    await expect(edit((tx, row) => void tx.update(row, { n: Math.min(3, row.n + 1) }))).rejects.toMatchObject(FINAL);
    expect((await web()).n).toBe(2);
  });
});

test("a counter is repeated only if it has not moved", async () => {
  const { edit, web } = await stage(["lose request", "lose reply"]);
  await expect(edit((tx, row) => tx.update(row, { n: row.n + 1 }))).rejects.toMatchObject(FINAL);
  expect((await web()).n).toBe(1);
});

test("an edit whose answer depends on who was first gives no answer", async () => {
  const { edit } = await stage(["lose reply"]);
  await expect(edit((tx, row) => tx.update(row, { n: 1 }) !== undefined)).rejects.toMatchObject(FINAL);
});

test("an edit that may have been committed never reports that nothing was", async () => {
  const { edit } = await stage(["lose reply"], setN(9));
  const change = edit((tx, row) => {
    if (row.n === 9) throw new Error("not mine any more");
    tx.update(row, { n: 1 });
  });
  await expect(change).rejects.toMatchObject(FINAL);
});

test("an edit that counts down to zero is not repeated on a counter that has grown since", async () => {
  const { other, replica, edit, web } = await stage(["lose reply"], setN(5));
  await setN(1)(other);
  await replica.synced();
  const countDown = edit((tx, row) => void tx.update(row, { n: Math.max(0, row.n - 1) }));
  await expect(countDown).rejects.toMatchObject(FINAL);
  expect((await web()).n).toBe(5);
});

test("an edit that deletes the first row does not take a second one", async () => {
  const insert: Meanwhile = (db) => db.transact((tx) => tx.insert("Host", { name: "next" }));
  const { db, other, replica } = await stage(["lose reply"], insert);
  const takeFirst = db.edit(replica, (tx) => {
    for (const row of tx.readWhere(replica.Host, true).slice(0, 1)) tx.delete(row);
  });
  await expect(takeFirst).rejects.toMatchObject(FINAL);
  expect(await other.select("Host")).toMatchObject([{ name: "next" }]);
});

test("a compare-and-set does not take another writer's success for its own", async () => {
  const claim: Meanwhile = (db) => db.transact((tx) => tx.where("Host", { n: 0 }).update({ n: 1 }).expect({ min: 1 }));
  const { db } = await stage(["lose request"], claim);
  await expect(claim(db)).rejects.toMatchObject(FINAL);
});

test("a lost write that seemed to change nothing never reports that nothing was committed", async () => {
  const remove = (db: Database<typeof Site>, options = {}) =>
    db.transact((tx) => tx.where("Host", { name: "job" }).delete().expect({ min: 1 }), options);
  const { db } = await stage(["lose reply", "lose reply"]);
  await expect(remove(db, { retryWrites: false, once: true })).rejects.toMatchObject(FINAL);
  await expect(remove(db)).rejects.toMatchObject(FINAL);
});

test("after the third broken connection, canAskAgain still says whether the rows can tell", async () => {
  const { db } = await stage(["lose request", "lose request", "lose reply"]);
  await expect(db.transact((tx) => tx.where("Host", true).mutate((row) => row.n.add(1)))).rejects.toMatchObject(FINAL);
});

test("a write that ends every connection is sent three times", async () => {
  const { db, writes } = await stage(Array(5).fill("lose request"));
  const insert = db.transact((tx) => tx.insert("Host", { name: "new" }));
  await expect(insert).rejects.toMatchObject({ canAskAgain: true, cause: expect.any(TransportError) });
  expect(writes()).toBe(3);
});

test("a call can turn the option off", async () => {
  const { db } = await stage(["lose reply"]);
  const insert = db.transact((tx) => tx.insert("Host", { name: "new" }), { retryWrites: false });
  await expect(insert).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN", canAskAgain: true });
});

test("the loss of a guard's read is retried, and without the option resolves to false", async () => {
  const { server, db, other, web } = await stage([]);
  server.breakNext("lose request");
  await setN(1)(db);
  server.breakNext("lose request");
  const error = await other
    .transact((tx) => tx.where("Host", true).update({ n: 2 }), { once: true })
    .catch((lost) => lost);
  expect(error).toBeInstanceOf(OutcomeUnknownError);
  expect([await error.resolve(), (await web()).n]).toEqual([{ committed: false }, 1]);
});

test("concurrent mutations of one set do not refuse each other", async () => {
  const { db, web, writes } = await stage([]);
  await Promise.all(Array.from({ length: 50 }, (_, index) => tag(`t${index}`)(db)));
  expect([(await web()).tags.size, writes()]).toEqual([51, 50]);
});
