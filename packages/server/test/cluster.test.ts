/** The client of this project with a cluster in the same process, through faults. */
import { defineSchema, openDatabase, OutcomeUnknownError } from "@ovnha/ovsdb";
import { describe, expect, test } from "vitest";
import { type RunningCluster, startCluster } from "../src/index.ts";

const LAB = defineSchema({
  name: "Lab",
  version: "1.0.0",
  tables: {
    Item: { isRoot: true, indexes: [["name"]], columns: { name: { type: "string" }, n: { type: "integer" } } },
  },
} as const);

const open = (cluster: RunningCluster) => openDatabase(LAB, { remote: cluster.remote, transport: cluster.transport });
const start = () =>
  startCluster({ schema: LAB, listen: false, electionTimerMs: 200, rows: { Item: [{ name: "first" }] } });

describe("a cluster in this process", () => {
  test("keeps acknowledged writes while leaders are killed, paused and cut off", async () => {
    await using cluster = await start();
    await using db = await open(cluster);
    const replica = await db.replicate({ Item: true });
    const acknowledged = ["first"];
    const write = async (name: string, timeoutMs = 30_000): Promise<void> => {
      try {
        await db.transact((tx) => tx.insert("Item", { name }));
        acknowledged.push(name);
      } catch (error) {
        if (!(error instanceof OutcomeUnknownError)) throw error;
        // While the member that received it is away, the outcome can stay unknown until the limit.
        const { committed } = (await error.resolve?.({ timeoutMs })) ?? {};
        if (committed === true) acknowledged.push(name);
        // Not committed for sure: then it can be written again.
        else if (committed === false) await write(name, timeoutMs);
      }
    };
    await write("a");
    const killed = await cluster.untilLed();
    await killed.kill();
    cluster.members.find(({ isRunning }) => isRunning)?.elect();
    await write("b", 500);
    await killed.start();
    const paused = await cluster.untilLed();
    paused.pause();
    const writing = write("c");
    cluster.members.find((member) => member !== paused)?.elect();
    await cluster.untilLed();
    paused.resume();
    await writing;
    const cut = await cluster.untilLed();
    const at = cluster.members.indexOf(cut);
    cluster.cut(
      at,
      [0, 1, 2].filter((each) => each !== at),
    );
    await write("d", 500);
    cluster.heal();
    await cluster.transferLeadership();
    await write("e");
    const names = (): string[] => [...replica.Item].map(({ name }) => name);
    await replica.until(() => acknowledged.every((name) => names().includes(name)));
    expect(acknowledged).toEqual(expect.arrayContaining(["first", "a", "e"]));
  });

  test("a member that was away gets what it has missed, from a snapshot too", async () => {
    await using cluster = await start();
    await using db = await open(cluster);
    const leader = await cluster.untilLed();
    const away = cluster.members.find((member) => member !== leader);
    await away?.kill();
    for (let n = 0; n < 20; n++) await db.transact((tx) => tx.insert("Item", { name: `${n}`, n }));
    leader.compact();
    await away?.start();
    await using own = await openDatabase(LAB, {
      remote: away?.remote ?? "",
      transport: cluster.transport,
      server: "any",
    });
    const replica = await own.replicate({ Item: ["n"] });
    await replica.until(() => [...replica.Item].length === 21);
  });

  test("a schema is converted in all members", async () => {
    await using cluster = await start();
    await using db = await open(cluster);
    await db.transact((tx) => tx.insert("Item", { name: "x", n: 5 }));
    const later = {
      ...LAB.literal,
      version: "2.0.0",
      tables: {
        Item: { ...LAB.literal.tables.Item, columns: { name: { type: "string" }, more: { type: "boolean" } } },
      },
    } as const;
    await db.convert(later as never);
    await using now = await openDatabase(defineSchema(later), { remote: cluster.remote, transport: cluster.transport });
    const replica = await now.replicate({ Item: true });
    expect([...replica.Item].map(({ name, more }) => [name, more]).sort()).toEqual([
      ["first", false],
      ["x", false],
    ]);
  });
});
