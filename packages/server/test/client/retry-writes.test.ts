/** The option `retryWrites`, on the test server. Its faults lose one request or reply. */
import { startServer } from "../../src/index.ts";
import { describe, expect, onTestFinished, test } from "vitest";
import { socketDialer } from "@ovnha/client/transport";
import type { Dialer } from "@ovnha/client/transport";
import { type Database, defineSchema, type Edit, openDatabase } from "@ovnha/client";

const strings = { type: { key: "string", min: 0, max: "unlimited" } } as const;
const Site = defineSchema({
  name: "Site",
  version: "1.0.0",
  tables: {
    /** The place of the clients' write keys. */
    Global: {
      isRoot: true,
      maxRows: 1,
      columns: { external_ids: { type: { key: "string", value: "string", min: 0, max: "unlimited" } } },
    },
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

/** `faults` hit the client's writes in turn, and not the preparation of its key. `meanwhile` runs before the client reconnects. */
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
      if (/"op":"(insert|update|mutate|delete)"/.test(text) && !/"abort"|prepare a write key/.test(text)) {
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

  test("an update is repeated after another writer's only if it was not committed", async () => {
    const { db, web } = await stage([fault], setN(9));
    await setN(1)(db);
    expect((await web()).n).toBe(fault === "lose reply" ? 9 : 1);
  });

  test("an edit of a counter counts once, and returns what its committed run has returned", async () => {
    const add: Meanwhile = (db) => db.transact((tx) => tx.where("Host", true).mutate((row) => row.n.add(10)));
    const { edit, web } = await stage([fault], add);
    const seen = await edit((tx, row) => {
      tx.update(row, { n: row.n + 1 });
      return row.n;
    });
    expect([seen, (await web()).n]).toEqual([fault === "lose reply" ? 0 : 10, 11]);
  });

  test("a delete that finds no row reports its unmet expectation", async () => {
    const { db } = await stage([fault]);
    const remove = db.transact((tx) => tx.where("Host", { name: "job" }).delete().expect({ min: 1 }));
    await expect(remove).rejects.toMatchObject({ code: "EXPECTATION" });
  });
});

test("a counter counts once after a lost request and a lost reply", async () => {
  const { edit, web } = await stage(["lose request", "lose reply"]);
  await edit((tx, row) => tx.update(row, { n: row.n + 1 }));
  expect((await web()).n).toBe(1);
});

test("an edit that was committed does not run again", async () => {
  const { edit, web } = await stage(["lose reply"], setN(9));
  await edit((tx, row) => {
    if (row.n === 9) throw new Error("not mine any more");
    tx.update(row, { n: 1 });
  });
  expect((await web()).n).toBe(9);
});

test("an edit that deletes the first row does not take a second one", async () => {
  const insert: Meanwhile = (db) => db.transact((tx) => tx.insert("Host", { name: "next" }));
  const { db, other, replica } = await stage(["lose reply"], insert);
  await db.edit(replica, (tx) => {
    for (const row of tx.readWhere(replica.Host, true).slice(0, 1)) tx.delete(row);
  });
  expect(await other.select("Host")).toMatchObject([{ name: "next" }]);
});

test("a compare-and-set does not take another writer's success for its own", async () => {
  const claim: Meanwhile = (db) => db.transact((tx) => tx.where("Host", { n: 0 }).update({ n: 1 }).expect({ min: 1 }));
  const { db } = await stage(["lose request"], claim);
  await expect(claim(db)).rejects.toMatchObject({ code: "EXPECTATION" });
});

test("a write that was committed on its third broken connection succeeds", async () => {
  const { db, web } = await stage(["lose request", "lose request", "lose reply"]);
  await db.transact((tx) => tx.where("Host", true).mutate((row) => row.n.add(1)));
  expect((await web()).n).toBe(1);
});

test("a write that ends three connections is not sent again, and fails as not committed", async () => {
  const { db, other } = await stage(Array(3).fill("lose request"));
  const insert = db.transact((tx) => tx.insert("Host", { name: "new" }));
  await expect(insert).rejects.toMatchObject({
    code: "TRANSPORT",
    message: expect.stringContaining("Nothing was committed"),
  });
  expect(await other.select("Host", { where: { name: "new" } })).toEqual([]);
});

test("a call can turn the option off", async () => {
  const { db } = await stage(["lose reply"]);
  const insert = db.transact((tx) => tx.insert("Host", { name: "new" }), { retryWrites: false });
  await expect(insert).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN", canAskAgain: true });
});

/** Opens a client whose connection ends instead of sending its nth `transact`. The first two prepare the key. */
async function losing(nth: number) {
  const { server, web } = await stage([]);
  let requests = 0;
  const transport: Dialer = (endpoint, events, sink) => {
    const connection = socketDialer()(endpoint, events, sink);
    const send = connection.send.bind(connection);
    connection.send = (message) => {
      const isLost = "method" in message && message.method === "transact" && ++requests === nth;
      return isLost ? connection.close() : send(message);
    };
    return connection;
  };
  const db = await openDatabase(Site, { remote: server.remote, transport, backoff: { minMs: 5, maxMs: 20 } });
  onTestFinished(() => db.close());
  const increment = (option: object) =>
    db.transact((tx) => tx.where("Host", true).mutate((row) => row.n.add(1)), option);
  return { increment, counter: async () => (await web()).n };
}

test.each([
  [{ retryWrites: true }, "the read of the keys", 1],
  [{ once: true }, "the read of the keys", 1],
  [{ retryWrites: true }, "the start of the epoch", 2],
])("with %j, %s is repeated if it is lost", async (option, _, nth) => {
  const { increment, counter } = await losing(nth);
  await increment(option);
  expect(await counter()).toBe(1);
});

test("with once, a lost start of the epoch ends like a lost write that was not committed", async () => {
  const { increment, counter } = await losing(2);
  const lost = await increment({ once: true }).catch((error) => error);
  expect([await lost.resolve(), await counter()]).toEqual([{ committed: false }, 0]);
});

test("concurrent mutations of one set do not refuse each other", async () => {
  const { db, web, writes } = await stage([]);
  await Promise.all(Array.from({ length: 50 }, (_, index) => tag(`t${index}`)(db)));
  expect([(await web()).tags.size, writes()]).toEqual([51, 50]);
});
