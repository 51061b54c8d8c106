/** The client of this project with an embedded cluster, through each fault. The test controls the time. */
import { defineSchema, type OpenOptions, openDatabase, openSession, type OutcomeUnknownError } from "@ovnha/client";
import { ZERO_UUID } from "@ovnha/client/core";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { type ClusterMember, ManualClock, startCluster, type StartClusterOptions } from "../../src/index.ts";

const columns = { name: { type: "string" }, n: { type: "integer", ephemeral: true } } as const;
const map = { type: { key: "string", value: "string", min: 0, max: "unlimited" } } as const;
/** `Global` is the place of the write keys. */
const tables = {
  Item: { isRoot: true, columns },
  Global: { isRoot: true, maxRows: 1, columns: { external_ids: map } },
} as const;
const LAB = defineSchema({ name: "Lab", version: "2.0.0", tables } as const);

async function start(options: StartClusterOptions = {}) {
  const clock = new ManualClock();
  const cluster = await startCluster({ schema: LAB, listen: false, clock, ...options });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const { remote, transport } = cluster;
  const open = async (more: Partial<OpenOptions> = {}) => {
    const db = await clock.until(openDatabase(LAB, { remote, transport, clock, ...more }));
    onTestFinished(() => db[Symbol.asyncDispose]());
    return db;
  };
  const db = await open();
  const add = (name: string) => clock.until(db.transact((tx) => tx.insert("Item", { name })));
  /** A request to one member, whatever its role is. */
  const ask = async (member: ClusterMember, method: string, ...params: unknown[]) => {
    await using session = openSession(member.remote, { transport, clock });
    return await clock.until(session.call(method, params as never));
  };
  const namesAt = async (member: ClusterMember) => {
    const [result] = (await ask(member, "transact", "Lab", { op: "select", table: "Item", where: [] })) as never[];
    return (result as unknown as { rows: { name: string }[] }).rows.map(({ name }) => name).sort();
  };
  /** Lets every redial and election happen, and returns the names that all members then have. */
  const settledNames = async () => {
    await clock.advance(10_000);
    const names = await namesAt(await clock.until(cluster.untilSettled()));
    for (const member of cluster.members) expect(await namesAt(member)).toEqual(names);
    return names;
  };
  const [first, second, third] = cluster.members as [ClusterMember, ClusterMember, ClusterMember];
  return { clock, cluster, db, open, add, ask, namesAt, settledNames, first, second, third };
}

describe("the loss of the leader", () => {
  test("after a kill takes an election timeout, and loses no write", async () => {
    const { clock, cluster, add, settledNames, first } = await start();
    await add("a");
    const killedMs = clock.nowMs();
    await first.kill();
    await clock.until(cluster.untilLed());
    expect(clock.nowMs() - killedMs).toBeGreaterThanOrEqual(1_000);
    await add("b");
    await first.start();
    expect(await settledNames()).toEqual(["a", "b"]);
  });

  test("after a stop or a transfer takes no time", async () => {
    const { cluster, first } = await start();
    const next = await cluster.transferLeadership();
    expect(next).not.toBe(first);
    await next.stop();
    expect(await cluster.untilLed()).not.toBe(next);
  });

  test("after a pause ends with the old leader as a follower", async () => {
    const { clock, cluster, add, settledNames, first } = await start();
    first.pause();
    await expect(first.appctl("version")).rejects.toThrow("member0 is paused");
    await clock.until(cluster.untilLed());
    await clock.advance(30_000);
    await add("a");
    expect(first.isLeader).toBe(true);
    first.resume();
    expect(await settledNames()).toEqual(["a"]);
    expect(first.isLeader).toBe(false);
  });

  test.each([false, true])(
    "after a cut (one way: %s) leaves it with old rows until the cut heals",
    async (isOneWay) => {
      const { clock, cluster, add, namesAt, settledNames, first } = await start();
      cluster.cut(0, [1, 2], isOneWay);
      await clock.until(cluster.untilLed({ not: first }));
      await clock.advance(30_000);
      await add("a");
      expect([first.isConnected, await namesAt(first)]).toEqual([false, []]);
      cluster.heal();
      expect(await settledNames()).toEqual(["a"]);
    },
  );

  test("does not make a write with once fail that is sent before the client notices", async () => {
    const { clock, db, add, first } = await start();
    await add("a");
    void first.stop();
    await clock.until(db.transact((tx) => tx.where("Item", { name: "a" }).update({ name: "b" }), { once: true }));
    expect(await db.select("Item")).toMatchObject([{ name: "b" }]);
  });
});

describe("the network", () => {
  test("a partition of five members has a leader on the larger side only", async () => {
    const { clock, cluster } = await start({ members: 5 });
    cluster.cut([0, 1], [2, 3, 4]);
    await clock.advance(10_000);
    expect(cluster.members.map(({ isConnected }) => isConnected)).toEqual([false, false, true, true, true]);
  });

  test("a delay makes a write take one round trip", async () => {
    const { clock, cluster, add } = await start();
    cluster.delay(40);
    const startMs = clock.nowMs();
    await add("a");
    expect(clock.nowMs() - startMs).toBe(80);
  });

  test.each([
    ["dropRequest", 0, []],
    ["dropReplyBeforeCommit", 0, ["a"]],
    ["dropReplyAfterCommit", 1, ["a"]],
  ] as const)("after %s the client finds out the outcome", async (fault, committedBefore, names) => {
    const { clock, cluster, db, settledNames, first } = await start();
    // The first write with a key takes a commit of its own to prepare the keys' place.
    await clock.until(db.transact((tx) => tx.where("Item", true).delete(), { once: true }));
    const { index } = first;
    cluster.delay(20);
    cluster[fault]();
    const error = (await clock
      .until(db.transact((tx) => tx.insert("Item", { name: "a" }), { once: true }))
      .catch((thrown: unknown) => thrown)) as OutcomeUnknownError;
    expect([error.code, first.index - index]).toEqual(["OUTCOME_UNKNOWN", committedBefore]);
    expect(await settledNames()).toEqual(names);
    expect(await clock.until(Promise.resolve(error.resolve?.()))).toMatchObject({ committed: names.length > 0 });
  });

  test("dropReplyBeforeCommit commits also behind another write", async () => {
    const { clock, cluster, add, settledNames, first } = await start();
    await using other = openSession(first.remote, { transport: cluster.transport, clock });
    await clock.until(other.call("echo", []));
    cluster.delay(20);
    const earlier = other.call("transact", ["Lab", { op: "insert", table: "Item", row: { name: "a" } }]);
    await clock.until(other.call("echo", []));
    cluster.dropReplyBeforeCommit();
    await expect(add("b")).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
    await clock.until(earlier);
    expect(await settledNames()).toEqual(["a", "b"]);
  });

  test("replies arrive one byte at a time", async () => {
    const { cluster, open } = await start({ rows: { Item: [{ name: "é" }] } });
    const sizes = new Set<number>();
    const db = await open({
      transport: (endpoint, events) => cluster.transport(endpoint, { ...events, bytes: (count) => sizes.add(count) }),
    });
    sizes.clear();
    cluster.sendInChunks(1);
    expect([await db.select("Item"), [...sizes]]).toMatchObject([[{ name: "é" }], [1]]);
  });
});

describe("the disk", () => {
  test("a member that was away gets a snapshot", async () => {
    const { add, settledNames, first, third } = await start();
    await third.kill();
    await add("a");
    await first.appctl("ovsdb-server/compact");
    await add("b");
    await third.start();
    expect(await settledNames()).toEqual(["a", "b"]);
    expect(await third.appctl("cluster/status", "Lab")).toContain("Log: [4, 5]");
  });

  test("a long log is compacted, on the leader too", async () => {
    const { db, first } = await start({ members: 1, rows: { Item: [{ name: "a" }] } });
    for (let n = 1; n <= 1_001; n++) await db.transact((tx) => tx.where("Item", { name: "a" }).update({ n }));
    expect(await first.appctl("memory/show")).toContain("raft-log:1 ");
  });

  test("a wiped member returns as a fourth voter", async () => {
    const { add, settledNames, first, third } = await start();
    await add("a");
    await third.wipe();
    await third.start();
    expect(await settledNames()).toEqual(["a"]);
    expect((await first.appctl("cluster/status", "Lab")).split(` at ${third.address})`)).toHaveLength(3);
  });

  test("a majority that is rolled back loses acknowledged writes", async () => {
    const { cluster, add, settledNames, first } = await start();
    await expect(first.rollBack()).rejects.toThrow("call saveFile() first");
    await add("a");
    for (const member of cluster.members) await member.saveFile();
    await add("b");
    for (const member of cluster.members) await member.rollBack();
    for (const member of cluster.members) await member.start();
    expect(await settledNames()).toEqual(["a"]);
  });

  test("a leader with a full disk fails, and works again after a restart with free space", async () => {
    const { clock, cluster, add, settledNames, first } = await start();
    await first.fillDisk();
    await add("a").catch(() => {});
    await clock.until(cluster.untilLed({ not: first }));
    expect(await first.appctl("cluster/status", "Lab")).toContain("Status: failed");
    await first.kill();
    await first.freeDisk();
    await first.start();
    await add("b");
    expect(await settledNames()).toContain("b");
  });
});

describe("the database", () => {
  test("a monitor continues from its last transaction, unless the history is forgotten", async () => {
    const { cluster, ask, first } = await start();
    const since = async (id: unknown) =>
      (await ask(first, "monitor_cond_since", "Lab", 1, { Item: [{}] }, id)) as unknown[];
    const [, id] = await since(ZERO_UUID);
    expect(await since(id)).toEqual([true, id, {}]);
    cluster.forgetHistory();
    expect((await since(id))[0]).toBe(false);
  });

  test("an older schema reaches all members", async () => {
    const { cluster, ask, settledNames, third } = await start({ rows: { Item: [{ name: "a" }] } });
    const older = { name: "Lab", version: "1.0.0", tables: { Item: { columns: { name: columns.name } } } };
    await expect(cluster.convert({ ...older, name: "Other" })).rejects.toThrow("unknown database");
    await cluster.convert(older);
    expect(await settledNames()).toEqual(["a"]);
    expect(await ask(third, "get_schema", "Lab")).toMatchObject({ version: "1.0.0" });
  });

  test("ephemeral columns are stored", async () => {
    const { db } = await start();
    await db.transact((tx) => tx.insert("Item", { name: "a", n: 7 }));
    expect(await db.select("Item")).toMatchObject([{ n: 7 }]);
  });

  test("a write at a member without a leader waits for one", async () => {
    const { clock, ask, settledNames, first, second } = await start();
    await first.kill();
    await clock.advance(1);
    await ask(second, "transact", "Lab", { op: "insert", table: "Item", row: { name: "a" } });
    await first.start();
    expect(await settledNames()).toEqual(["a"]);
  });
});

test("a wait ends at its limit, and reports the state of each member", async () => {
  const { cluster, first } = await start({ members: 1 });
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const waiting = cluster.untilLed({ not: first });
  vi.runAllTimers();
  await expect(waiting).rejects.toThrow(
    "30 s waiting for a leader other than member0 (member0 is the leader at index 2)",
  );
});

test.each([
  [{ members: 0 }, "members is 0; use a whole number from 1 to 15"],
  [{ electionTimerMs: 5 }, "electionTimerMs is 5"],
  [{ listen: ["ptcp:0"] }, "expected 3, got 1"],
  [{ folder: "x", clock: new ManualClock() }, "clock and folder"],
])("the options %j are refused", async (options, message) => {
  await expect(startCluster({ schema: LAB, ...options })).rejects.toThrow(message);
});
