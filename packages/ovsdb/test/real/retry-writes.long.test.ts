/** Four clients with `retryWrites` and no loop of their own write through leader changes on a real cluster. */
import { dumpRows, type OvsdbCluster, realOvs, startCluster, waitFor } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { defineSchema, openDatabase, OutcomeUnknownError } from "../../src/index.ts";
import { QUICK } from "./cluster-work.ts";

const LEADER_CHANGES = Number(process.env["OVNHA_LEADER_CHANGES"] ?? 50);
const CLIENTS = ["a", "b", "c", "d"];
const Books = defineSchema({
  name: "Books",
  version: "1.0.0",
  tables: {
    /** Nothing unique but the uuid, so a second copy would show. */
    Item: { isRoot: true, columns: { name: { type: "string" } } },
    Shared: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        n: { type: "integer" },
        tags: { type: { key: "string", min: 0, max: "unlimited" } },
      },
    },
  },
} as const);

/** What the clients were told. */
type Ledger = { items: string[]; lastTags: string[]; counted: number; unknown: number };

async function write(remote: string, client: string, ledger: Ledger, isOver: () => boolean): Promise<void> {
  await using db = await openDatabase(Books, { ...QUICK, remote, retryWrites: true, limits: { transactMs: 120_000 } });
  const replica = await db.replicate({ Shared: true });
  for (let round = 0; !isOver(); round++) {
    const name = `${client}${round}`;
    await db.transact((tx) => tx.insert("Item", { name }));
    ledger.items.push(name);

    // Each client keeps only its latest tag, so that the sets stay small.
    const previous = `${client}${round - 1}`;
    await db.edit(replica, (tx) => {
      const row = tx.readWhere(replica.Shared, { name: "edited" })[0]!;
      tx.update(row, { tags: new Set([...row.tags, name].filter((tag) => tag !== previous)) });
    });
    await db.transact((tx) =>
      tx.where("Shared", { name: "mutated" }).mutate((row) => [row.tags.delete(previous), row.tags.insert(name)]),
    );
    // A lost write would leave an earlier tag behind for good.
    ledger.lastTags[CLIENTS.indexOf(client)] = name;

    try {
      await db.edit(replica, (tx) => {
        const row = tx.readWhere(replica.Shared, { name: "counter" })[0]!;
        tx.update(row, { n: row.n + 1 });
      });
      ledger.counted++;
    } catch (error) {
      if (!(error instanceof OutcomeUnknownError) || error.canAskAgain) throw error;
      ledger.unknown++;
    }
  }
}

/** Kills, freezes or deposes the leader. The fault ends once another member leads. */
async function changeLeader(cluster: OvsdbCluster, turn: number): Promise<void> {
  const leader = await cluster.waitForLeader();
  const server = cluster.member(leader);
  const [begin, end] = [
    [() => server.kill(), () => server.start()],
    [() => server.pause(), () => server.resume()],
    [() => server.appctl("cluster/failure-test", "transfer-leadership"), () => {}],
  ][turn % 3]!;
  await begin!();
  await cluster.waitForLeader({ not: leader });
  await end!();
  await cluster.waitConnected();
}

test.skipIf(realOvs() === "skip")("no write is lost or doubled", { timeout: 1_200_000 }, async () => {
  await using cluster = await startCluster({ schema: Books.literal });
  await using db = await openDatabase(Books, { ...QUICK, remote: cluster.remote });
  await db.transact((tx) => ["edited", "mutated", "counter"].map((name) => tx.insert("Shared", { name })));
  const ledger: Ledger = { items: [], lastTags: [], counted: 0, unknown: 0 };
  let isOver = false;
  const writers = Promise.all(CLIENTS.map((client) => write(cluster.remote, client, ledger, () => isOver)));
  const faults = async (): Promise<void> => {
    for (let turn = 0; turn < LEADER_CHANGES && !isOver; turn++) {
      const goal = ledger.items.length + 20;
      await waitFor(() => isOver || ledger.items.length >= goal, { what: "more writes", deadlineMs: 120_000 });
      await changeLeader(cluster, turn);
    }
  };
  await Promise.all([faults, () => writers].map((run) => run().finally(() => (isOver = true))));

  const tables = await dumpRows(cluster.member(await cluster.waitForLeader()).unix, Books.name);
  const items = [...tables.get("Item")!.values()].map((row) => row["name"]);
  expect(items.sort()).toEqual(ledger.items.sort());
  const shared = Object.fromEntries((await db.select("Shared")).map((row) => [row.name, row]));
  expect(shared["edited"]!.tags).toEqual(new Set(ledger.lastTags));
  expect(shared["mutated"]!.tags).toEqual(new Set(ledger.lastTags));
  const { counted, unknown } = ledger;
  expect(shared["counter"]!.n).toBeGreaterThanOrEqual(counted);
  expect(shared["counter"]!.n).toBeLessThanOrEqual(counted + unknown);
  console.log(`${LEADER_CHANGES} leader changes, ${counted + unknown} increments, ${unknown} of them unknown`);
});
