/** How many transactions a member remembers for `monitor_cond_since`. */
import { type Json, ZERO_UUID } from "@ovnha/client/core";
import { ovsVersion } from "@ovnha/testkit/environment";
import { describe, expect, test } from "vitest";
import { startCluster } from "../src/index.ts";
import { OLDER_LAB } from "./support/lab.ts";
import { RawClient } from "./support/raw.ts";

describe.each(["embedded", "ovsdb-server"] as const)("%s", (engine) => {
  /** A change counts with the row before and after it, so the history of a table with 10 rows holds 5 changes. */
  test.skipIf(engine === "ovsdb-server" && ovsVersion() === undefined).each([
    [1, 1],
    [10, 5],
    [300, 100],
  ])("with %i rows, the last %i changes of a row are kept", async (count, kept) => {
    const rows = { Switch: Array.from({ length: count }, (_, at) => ({ name: `sw${at}` })) };
    await using cluster = await startCluster({ schema: OLDER_LAB, rows, members: 1, engine });
    using client = new RawClient(cluster.remote);
    const since = async (id: Json) => {
      const reply = await client.call("monitor_cond_since", "Lab", "m", {}, id);
      // ovsdb-server also finds a transaction at which a monitor of the same columns has begun.
      await client.call("monitor_cancel", "m");
      return reply as readonly [isFound: boolean, last: string];
    };
    const ids: string[] = [];
    for (let at = 0; at < kept + 3; at++) {
      const where = [["name", "==", at === 0 ? "sw0" : `new${at - 1}`]];
      await client.call("transact", "Lab", { op: "update", table: "Switch", where, row: { name: `new${at}` } });
      ids.push((await since(ZERO_UUID))[1]);
    }
    // ovsdb-server shortens its history in the turn after a commit.
    await client.call("echo");
    const found: boolean[] = [];
    for (const id of ids.slice(0, 4)) found.push((await since(id))[0]);
    expect(found).toEqual([false, false, false, true]);
  });
});
