import { type OvsdbCluster, startCluster, startProxy } from "@ovnha/testkit";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { type Database, openDatabase, OutcomeUnknownError } from "../../src/index.ts";
import { DuplicateUuidError } from "../../src/error/index.ts";
import { expectNoStrayRejections, QUICK, Work } from "./cluster-work.ts";

describe("a reply that never comes", () => {
  let cluster: OvsdbCluster;
  beforeAll(async () => {
    cluster = await startCluster({ schema: Work.literal });
  });
  afterAll(() => cluster?.[Symbol.asyncDispose]());
  afterEach(expectNoStrayRejections);

  async function throughProxy<T>(
    run: (db: Database<typeof Work>, proxy: Awaited<ReturnType<typeof startProxy>>) => Promise<T>,
  ): Promise<T> {
    await using proxy = await startProxy(cluster.member(await cluster.waitForLeader()).remote);
    await using db = await openDatabase(Work, { remote: proxy.remote, ...QUICK });
    return await run(db, proxy);
  }
  const unknownOf = async (write: Promise<unknown>): Promise<OutcomeUnknownError> => {
    const error = await write.catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(OutcomeUnknownError);
    return error as OutcomeUnknownError;
  };

  test("though the insert was committed: resolve says so", () =>
    throughProxy(async (db, proxy) => {
      proxy.dropBeforeReply('"uuid"');
      const error = await unknownOf(db.transact((tx) => tx.insert("Item", { name: "replyless" })));
      expect(await error.resolve?.()).toEqual({ committed: true });
      expect(await db.select("Item", { where: { name: "replyless" } })).toHaveLength(1);
    }));

  test("after a request that was passed on as the link broke: resolve says what the server holds", () =>
    throughProxy(async (db, proxy) => {
      proxy.dropAfterRequest("passed-on");
      const error = await unknownOf(db.transact((tx) => tx.insert("Item", { name: "passed-on" }), { once: true }));
      const told = await error.resolve?.();
      expect(told?.committed).toBeTypeOf("boolean");
      expect(await db.select("Item", { where: { name: "passed-on" } })).toHaveLength(told?.committed === true ? 1 : 0);
    }));

  test("for an update, a count and a delete with { once }: resolve says that each was committed", () =>
    throughProxy(async (db, proxy) => {
      await db.transact((tx) => tx.insert("Counter", { name: "c", n: 1 }), { once: true });
      const lose = async (build: Parameters<typeof db.transact<unknown>>[0]): Promise<unknown> => {
        proxy.dropBeforeReply('{"count":1}');
        return (await unknownOf(db.transact(build, { once: true }))).resolve?.();
      };
      expect(await lose((tx) => tx.where("Counter", { name: "c" }).update({ n: 2 }))).toEqual({ committed: true });
      expect(await lose((tx) => tx.where("Counter", { name: "c" }).mutate((m) => m.n.add(1)))).toEqual({
        committed: true,
      });
      expect(await db.select("Counter", { where: { name: "c" } })).toMatchObject([{ n: 3 }]);
      expect(await lose((tx) => tx.where("Counter", { name: "c" }).delete())).toEqual({ committed: true });
      expect(await db.select("Counter", { where: { name: "c" } })).toEqual([]);
    }));

  test("of a counter that two programs raise at once with { once }: all counts arrive", () =>
    throughProxy(async (db) => {
      await using other = await openDatabase(Work, { remote: cluster.remote, ...QUICK });
      await db.transact((tx) => tx.insert("Counter", { name: "two", n: 0 }));
      const raise = (one: Database<typeof Work>) =>
        one.transact((tx) => tx.where("Counter", { name: "two" }).mutate((m) => m.n.add(1)), { once: true });
      await Promise.all(Array.from({ length: 20 }, (_none, index) => raise(index % 2 === 0 ? db : other)));
      expect(await db.select("Counter", { where: { name: "two" } })).toMatchObject([{ n: 20 }]);
    }));

  test("a uuid that the caller chose, and that is taken, is a refusal and not an earlier success", () =>
    throughProxy(async (db) => {
      const uuid = "5e7d3c1a-0000-4000-8000-000000000001";
      await db.transact((tx) => tx.insert("Item", { name: "first" }, { uuid }), { once: true });
      await expect(
        db.transact((tx) => tx.insert("Item", { name: "second" }, { uuid }), { once: true }),
      ).rejects.toThrow(DuplicateUuidError);
      expect(await db.select("Item", { where: { name: "second" } })).toEqual([]);
    }));

  test("with { once: false } there is no guard, and nothing is claimed", () =>
    throughProxy(async (db, proxy) => {
      proxy.dropBeforeReply('"uuid"');
      const error = await unknownOf(db.transact((tx) => tx.insert("Item", { name: "unguarded" }), { once: false }));
      expect(await error.resolve?.()).toMatchObject({ committed: "unknown", canAskAgain: false });
    }));
});
