import { dumpRows, type OvsdbCluster, realOvs, serverRow, startCluster, waitFor } from "@ovnha/testkit";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type Database, type EditOptions, openDatabase, OutcomeUnknownError } from "../../src/index.ts";
import type { Dialer } from "../../src/connection/connection.ts";
import { socketDialer } from "../../src/connection/edge/socket.ts";
import { expectNoStrayRejections, QUICK, Work } from "./cluster-work.ts";

const skip = realOvs() === "skip";
const PATIENT = { timeoutMs: 60_000 };
const COUNTED = "counted";

/** A link on which `_Server` never changes, so that the client stays with a server that has lost its lead. */
const deafToServer: Dialer = (endpoint, events, sink) =>
  socketDialer()(
    endpoint,
    {
      ...events,
      message: (message, bytes) => {
        const { method, params } = message as { method?: string; params?: unknown[] };
        if (method !== "update2" || !JSON.stringify(params?.[0]).includes("_Server")) events.message(message, bytes);
      },
    },
    sink,
  );

async function editCounter(db: Database<typeof Work>, options: EditOptions): Promise<unknown> {
  const replica = await db.replicate({ Counter: true });
  return db.edit(
    replica,
    (tx) => {
      const [known] = [...replica.Counter];
      const row = tx.read(replica.Counter, known?._uuid ?? "");
      if (row !== undefined) tx.update(row, { n: row.n + 1 });
    },
    { ...PATIENT, ...options },
  );
}

describe.skipIf(skip)(
  "ovsdb-server runs a transaction again by itself when its followers are silent for too long",
  { timeout: 600_000 },
  () => {
    let cluster: OvsdbCluster;
    beforeAll(async () => {
      cluster = await startCluster({ schema: Work.literal });
    });
    afterAll(() => cluster?.[Symbol.asyncDispose]());
    beforeEach(async () => {
      await cluster.waitConnected();
      await using db = await openDatabase(Work, { remote: cluster.remote, ...QUICK });
      await db.transact((tx) => {
        for (const table of ["Item", "Named", "Counter"] as const) tx.where(table, true).delete();
        tx.insert("Counter", { name: COUNTED, n: 0 });
      });
    });
    afterEach(expectNoStrayRejections);

    const rows = async (table: "Item" | "Named" | "Counter") => [
      ...((await dumpRows(cluster.member(await cluster.waitForLeader()).unix, "Work")).get(table)?.values() ?? []),
    ];
    const counted = async (): Promise<number> => Number((await rows("Counter"))[0]?.["n"]);

    /**
     * The leader takes the write into its log, and its followers, frozen, do not answer for more than twice the election
     * timer. Then they wake and store the entry, and the request, still open at the old leader, is run again.
     */
    async function underSilence<T>(write: (db: Database<typeof Work>) => Promise<T>): Promise<PromiseSettledResult<T>> {
      await cluster.waitConnected();
      const leader = await cluster.waitForLeader();
      const { unix } = cluster.member(leader);
      const followers = cluster.members.filter((_member, index) => index !== leader);
      await using db = await openDatabase(Work, { remote: unix, transport: deafToServer });
      const proposed = Number((await serverRow(unix, "Work"))?.index);
      const logEnd = async (): Promise<number> =>
        Number(/^Log: \[\d+, (\d+)\]/m.exec(await cluster.status(leader))?.[1]);
      for (const follower of followers) follower.pause();
      try {
        const outcome = Promise.allSettled([write(db)]);
        await waitFor(async () => (await logEnd()) > proposed + 1, { what: "the entry in the leader's log" });
        await waitFor(async () => (await serverRow(unix, "Work"))?.connected === false, {
          what: "the leader to give up",
        });
        for (const follower of followers) follower.resume();
        const [settled] = await outcome;
        await cluster.waitConnected();
        return settled;
      } finally {
        for (const follower of followers) follower.resume();
      }
    }

    /**
     * Whether the entry survives depends on who wins the election. What must hold is checked each time; what is to be seen
     * has to show within a few rounds.
     */
    async function untilShown(round: (name: string) => Promise<boolean>): Promise<void> {
      for (let count = 1; count <= 20; count++) if (await round(`round-${count}`)) return;
      throw new Error("in 20 rounds the server never ran anything twice");
    }
    const named = async (table: "Item" | "Named", name: string) =>
      (await rows(table)).filter((row) => row["name"] === name);

    test("n += 1, sent once and answered once, counts two", () =>
      untilShown(async () => {
        const before = await counted();
        const settled = await underSilence((db) =>
          db.transact((tx) => tx.where("Counter", { name: COUNTED }).mutate((m) => m.n.add(1)), PATIENT),
        );
        expect(settled).toEqual({ status: "fulfilled", value: 1 });
        return (await counted()) === before + 2;
      }));

    test.each([{ once: true }, { retryWrites: true }])(
      "with %j, it counts one, and is told as committed",
      async (option) => {
        const settled = await underSilence((db) =>
          db.transact((tx) => void tx.where("Counter", { name: COUNTED }).mutate((m) => m.n.add(1)), {
            ...PATIENT,
            ...option,
          }),
        );
        expect(settled).toEqual({ status: "fulfilled", value: undefined });
        expect(await counted()).toBe(1);
      },
    );

    test("with { once } and a lock, it counts one, and is told as committed", async () => {
      const settled = await underSilence(async (db) => {
        await using lock = await db.lock("counting");
        return await db.transact((tx) => void tx.where("Counter", { name: COUNTED }).mutate((m) => m.n.add(1)), {
          ...PATIENT,
          once: true,
          lock,
        });
      });
      expect(settled).toEqual({ status: "fulfilled", value: undefined });
      expect(await counted()).toBe(1);
    });

    test("an edit without { once } counts two, though each run was held to what it had read", () =>
      untilShown(async () => {
        const before = await counted();
        const settled = await underSilence((db) => editCounter(db, {}));
        expect(settled.status).toBe("fulfilled");
        return (await counted()) === before + 2;
      }));

    test("an edit with { once } counts one", async () => {
      const settled = await underSilence((db) => editCounter(db, { once: true }));
      expect(settled.status).toBe("fulfilled");
      expect(await counted()).toBe(1);
    });

    test("an insert with { once: false } makes two rows", () =>
      untilShown(async (name) => {
        const settled = await underSilence((db) =>
          db.transact((tx) => tx.insert("Item", { name }), { ...PATIENT, once: false }),
        );
        expect(settled.status).toBe("fulfilled");
        return (await named("Item", name)).length === 2;
      }));

    test("an insert makes one row by default, and its uuid is answered", async () => {
      const settled = await underSilence((db) => db.transact((tx) => tx.insert("Item", { name: "once" }), PATIENT));
      const found = await named("Item", "once");
      expect(settled).toEqual({ status: "fulfilled", value: (found[0]?.["_uuid"] as string[] | undefined)?.[1] });
      expect(found).toHaveLength(1);
    });

    test("an insert of a unique name with { once: false } is refused as a violation of itself", () =>
      untilShown(async (name) => {
        const settled = await underSilence((db) =>
          db.transact((tx) => tx.insert("Named", { name }), { ...PATIENT, once: false }),
        );
        expect(await named("Named", name)).toHaveLength(1);
        if (settled.status === "fulfilled") return false;
        expect(settled.reason).toMatchObject({ code: "CONSTRAINT" });
        return true;
      }));

    test("an insert of a unique name is reported as committed", async () => {
      const settled = await underSilence((db) =>
        db.transact((tx) => void tx.insert("Named", { name: "once" }), PATIENT),
      );
      expect(settled).toEqual({ status: "fulfilled", value: undefined });
      expect(await named("Named", "once")).toHaveLength(1);
    });

    test("a client that hears its server leaves it in time: the outcome is unknown, once, and found out", async () => {
      await using db = await openDatabase(Work, { remote: cluster.remote, ...QUICK });
      const leader = await cluster.waitForLeader();
      const followers = cluster.members.filter((_member, index) => index !== leader);
      for (const follower of followers) follower.pause();
      const write = db.transact((tx) => tx.insert("Item", { name: "left" }), { ...PATIENT, once: true });
      const error = await write.catch((reason: unknown) => reason);
      for (const follower of followers) follower.resume();
      expect(error).toBeInstanceOf(OutcomeUnknownError);
      await cluster.waitConnected();
      const told = await waitFor(() => (error as OutcomeUnknownError).resolve?.(), { what: "the outcome" });
      expect(told.committed).toBeTypeOf("boolean");
      expect(await rows("Item")).toHaveLength(told.committed === true ? 1 : 0);
    });
  },
);

describe.skipIf(skip)("a leader that is frozen with a request unread in its socket", () => {
  afterEach(expectNoStrayRejections);

  test("cannot carry it out when it wakes, once resolve has said that it was not committed", async () => {
    await using cluster = await startCluster({ schema: Work.literal });
    await using db = await openDatabase(Work, { remote: cluster.remote, ...QUICK });
    const insert = (name: string) => db.transact((tx) => tx.insert("Item", { name }), { once: true });
    for (let round = 0; round < 3; round++) {
      await insert("before");
      const leader = cluster.member(await cluster.waitForLeader());
      leader.pause();
      const error = await insert("unread").catch((reason: unknown) => reason);
      expect(await (error as OutcomeUnknownError).resolve?.()).toEqual({ committed: false });
      leader.resume();
      await cluster.waitConnected();
    }
    await insert("after");
    expect(await db.select("Item", { where: { name: "unread" } })).toEqual([]);
  });
});
