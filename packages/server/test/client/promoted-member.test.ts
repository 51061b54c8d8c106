import { defineSchema, openDatabase } from "@ovnha/client";
import { expect, test } from "vitest";
import { ManualClock, startCluster } from "../../src/index.ts";

const map = { type: { key: "string", value: "string", min: 0, max: "unlimited" } } as const;
const Lab = defineSchema({
  name: "Lab",
  version: "1.0.0",
  tables: {
    Global: { isRoot: true, maxRows: 1, columns: { external_ids: map } },
    Item: { isRoot: true, columns: { name: { type: "string" } } },
  },
} as const);

test.each(["the first", "a later"])(
  "%s write commits although its follower has forwarded it to a dead leader, and is now a busy leader itself",
  async (which) => {
    const clock = new ManualClock();
    await using cluster = await startCluster({ schema: Lab, listen: false, clock });
    const [leader, follower] = [cluster.member(0), cluster.member(1)];
    const options = { remote: follower.remote, server: "any", transport: cluster.transport, clock } as const;
    await using db = await clock.until(openDatabase(Lab, { ...options, retryWrites: true }));
    await using other = await clock.until(openDatabase(Lab, options));
    if (which === "a later") await clock.until(db.transact((tx) => tx.insert("Item", { name: "earlier" })));

    leader.pause();
    const write = db.transact((tx) => tx.insert("Item", { name: "forwarded" }), { timeoutMs: 10_000 });
    const outcome = Promise.allSettled([write]);
    await clock.advance(10);
    await leader.kill();
    // The third member refuses to vote while it still trusts the old leader, but not after a restart.
    await cluster.member(2).kill();
    await cluster.member(2).start();
    await clock.advance(500);
    await follower.elect();
    expect(await clock.until(cluster.untilLed())).toBe(follower);
    for (let count = 0; count < 100; count++) {
      await clock.until(other.transact((tx) => tx.insert("Item", { name: "busy" })));
      await clock.advance(100);
    }

    expect(await outcome).toMatchObject([{ status: "fulfilled" }]);
    expect(await db.select("Item", { where: { name: "forwarded" } })).toHaveLength(1);
  },
);
