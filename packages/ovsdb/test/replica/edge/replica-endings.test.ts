/** Replicas that meet what they did not expect: bad values, conversions, older servers. All in memory. */
import { describe, expect, test } from "vitest";
import type { OvsdbError } from "../../../src/index.ts";
import { LAB } from "../../support/lab-schema.ts";
import { idle } from "../../support/manual-clock.ts";
import type { MemoryServer } from "../../support/memory-server.ts";
import { outcomes, Stage } from "../../support/stage.ts";

describe("a replica that cannot go on", () => {
  const broken = {
    "a value of another type": (server: MemoryServer) => void server.insert("Host", { name: "bad", count: "many" }),
    "a conversion that its condition does not survive": (server: MemoryServer) => {
      const columns = { ...LAB.tables.Host.columns, count: { type: "string" } };
      server.convert({ ...LAB, tables: { ...LAB.tables, Host: { ...LAB.tables.Host, columns } } });
    },
  };

  test.each(Object.entries(broken))("because of %s says so everywhere, and only it ends", async (_name, breakIt) => {
    const stage = new Stage();
    const { server } = stage;
    const host = server.insert("Host", { name: "h1", count: 1 });
    const db = await stage.open();
    const ports = await db.replicate({ Port: true });
    const replica = await db.replicate({ Host: { columns: ["name", "count"], where: { count: 1 } } });
    const lifecycle = db.lifecycle();
    const [changes, batches] = [replica.Host.changes(), replica.batches()];
    const waits = { until: replica.until(() => false), "table.until": replica.Host.until(() => false) };
    for (const promise of Object.values(waits)) promise.catch(() => {});
    breakIt(server);
    await idle();
    expect(replica.freshness).toMatchObject({ staleSinceMs: expect.any(Number), ended: expect.any(Error) });
    const { ended } = replica.freshness as { ended: OvsdbError };
    const begun = {
      synced: replica.synced(),
      setConditions: replica.setConditions({ Host: true }),
      edit: db.edit(replica, (tx) => tx.read(replica.Host, host)?.name),
      until: replica.until(() => false),
      changes: replica.Host.changes({ initial: false }).next(),
    };
    const told = await outcomes({ ...waits, ...begun });
    expect(new Set(Object.values(told))).toEqual(new Set([ended.code]));
    // What was there before can still be read, and then comes the reason.
    for (const stream of [changes, batches]) {
      expect(await stream.next()).toMatchObject({ done: false });
      await expect(stream.next()).rejects.toBe(ended);
      expect(await stream.next()).toEqual({ done: true, value: undefined });
    }
    const events = [];
    for await (const event of lifecycle) {
      events.push(event);
      if (event.type === "replica-failed") break;
    }
    expect(events.at(-1)).toMatchObject({ tables: ["Host"], error: ended });
    expect(replica.Host.get(host as never)?.name).toBe("h1");
    await ports.synced();
    expect(ports.freshness).toBe("live");
    await db.close();
  });

  test("is not a replica that meets one large integer", async () => {
    const stage = new Stage();
    const db = await stage.open();
    const replica = await db.replicate({ Host: ["name", "count"] });
    const big = stage.server.insert("Host", { name: "big", count: 2n ** 60n } as never);
    stage.server.insert("Host", { name: "next", count: 1 });
    await replica.synced();
    expect(replica.Host.get(big as never)?.count).toBe(2n ** 60n);
    expect(replica.Host.size).toBe(2);
    expect(replica.freshness).toBe("live");
    await db.close();
  });
});

describe("on an older server", () => {
  const { count: _count, tags: _tags, ports: _ports, ...columns } = LAB.tables.Host.columns;
  const OLD = { ...LAB, tables: { Host: { ...LAB.tables.Host, columns } } };

  test("tables are empty, columns have their defaults, and conditions are decided by these", async () => {
    const stage = new Stage();
    stage.server.schema = OLD as never;
    stage.server.insert("Host", { name: "h1" });
    const db = await stage.open();
    const replica = await db.replicate({ Host: ["name", "count", "tags"], Port: { where: { speed: 5 } } });
    expect(replica.missing).toEqual(["Host.count", "Host.tags", "Port"]);
    expect(replica.Host.rows()).toMatchObject([{ name: "h1", count: 0, tags: new Set() }]);
    expect([replica.Port.size, replica.Port.byIndex]).toEqual([0, {}]);
    await db.edit(replica, (tx) => {
      for (const row of tx.readWhere(replica.Host, true)) tx.update(row, { name: `${row.name} of ${row.count}` });
    });
    const waits = stage.server.log.findLast(({ method }) => method === "transact")?.params.slice(1) ?? [];
    expect(waits).toContainEqual(expect.objectContaining({ op: "wait", columns: ["_uuid", "name"] }));
    const asked = (): unknown =>
      stage.server.log.filter(({ method }) => method === "monitor_cond_change").at(-1)?.params[2];
    await replica.setConditions({ Host: { count: 3 }, Port: { speed: 1 } });
    expect(asked()).toEqual({ Host: [{ where: [false] }] });
    await replica.setConditions({ Host: [["count", "<", 3]] });
    expect(asked()).toEqual({ Host: [{ where: [] }] });
    await replica.setConditions({
      Host: {
        anyOf: [
          ["name", "==", "h1"],
          ["tags", "includes", "x"],
        ],
      },
    });
    expect(asked()).toEqual({ Host: [{ where: [["name", "==", "h1"]] }] });
    await expect(db.replicate({ Hots: true } as never)).rejects.toThrow(/Hots.*Host/);
    await expect(db.replicate({ Host: ["nmae"] } as never)).rejects.toThrow(/nmae/);
    await db.close();
  });

  test.each(["monitor_cond_since", "monitor_cond"])(
    "that does not know %s everything settles all the same",
    async (last) => {
      const stage = new Stage();
      stage.server.unknown.add("monitor_cond_since").add(last);
      const db = await stage.open();
      const replica = await db.replicate({ Host: { columns: ["name"], where: { name: "h1" } } });
      await replica.setConditions({ Host: { name: "h2" } });
      stage.server.insert("Host", { name: "h2" });
      await replica.synced();
      expect(replica.Host.size).toBe(1);
      await db.close();
    },
  );
});
