/** A real server that is converted, frozen, a relay, or dials in. */
import { describe, expect, it } from "vitest";
import { freePort, ovsHas, rawCall, realOvs, startProxy, startStandalone, waitFor } from "@ovnha/testkit";
import { openDatabase, OutcomeUnknownError, UnavailableError, type Where } from "../../src/index.ts";
import { LAB, Lab, wireRows } from "../support/lab-schema.ts";

describe("a real server that changes", () => {
  it("converts its schema under a live replica, on the same connection", async () => {
    await using server = await startStandalone({ schemas: [LAB] });
    await using proxy = await startProxy(server.remote);
    await using db = await openDatabase("Lab", { remote: proxy.remote });
    await using lab = await db.replicate({ Host: true });
    await using narrow = await db.replicate({ Host: ["name", "load", "fresh"], Extra: true });
    expect(narrow.missing).toEqual(["Host.fresh", "Extra"]);
    const changes = narrow.table("Host").changes({ overflow: "error" });
    await db.transact((tx) => {
      tx.insert("Host", { name: "h1", load: 2 });
    });
    const { load: _load, ...columns } = LAB.tables.Host.columns;
    const converted = {
      ...LAB,
      version: "2.0.0",
      tables: {
        ...LAB.tables,
        Host: { ...LAB.tables.Host, columns: { ...columns, fresh: { type: "integer" } } },
        Extra: { columns: { note: { type: "string" } }, isRoot: true },
      },
    };
    await db.convert(converted as never);
    await waitFor(() => narrow.missing.length === 1 && narrow.missing[0] === "Host.load", {
      what: "the replica to be in terms of the new schema",
    });
    await db.transact((tx) => {
      tx.where("Host", { name: "h1" }).update({ fresh: 5 });
      tx.insert("Extra", { note: "new" });
    });
    expect(narrow.table("Host").byIndex["name"]?.("h1")).toMatchObject({ name: "h1", fresh: 5 });
    for await (const { kind, old, row } of changes) {
      // The column that the conversion brought is watched like the others.
      if (kind === "update" && old?.["fresh"] === 0 && row["fresh"] === 5) break;
    }
    expect(narrow.table("Extra").size).toBe(1);
    expect(lab.table("Host").size).toBe(1);
    expect(proxy.connections).toBe(1);
    expect(db.server.has("Host", "load")).toBe(false);
  });

  it("is older than the program: a condition on a column that it lacks goes by the column's default", async () => {
    const { up: _up, count: _count, ...columns } = LAB.tables.Host.columns;
    const { Port: _port, ...tables } = { ...LAB.tables, Host: { ...LAB.tables.Host, columns } };
    const old = { ...LAB, tables: { ...tables, Host: { ...tables.Host, columns: { ...columns, ports: undefined } } } };
    await using server = await startStandalone({ schemas: [JSON.parse(JSON.stringify(old))] });
    await using db = await openDatabase(Lab, { remote: server.remote });
    await db.transact((tx) => {
      tx.insert("Host", { name: "h1" });
    });
    const sizeWith = async (where: Where<typeof Lab, "Host">): Promise<number> => {
      await using lab = await db.replicate({ Host: { columns: ["name"], where }, Port: { where: { name: "p" } } });
      const { size } = lab.Host;
      await lab.setConditions({ Host: where, Port: { name: "q" } });
      expect(lab.Host.size).toBe(size);
      return size;
    };
    expect(await sizeWith({ up: undefined })).toBe(1);
    expect(await sizeWith({ up: true })).toBe(0);
    expect(await sizeWith([["count", "<", 1]])).toBe(1);
    expect(
      await sizeWith({
        anyOf: [
          ["count", "!=", 0],
          ["name", "==", "h1"],
        ],
      } as never),
    ).toBe(1);
    await using lab = await db.replicate({ Host: true, Port: true });
    await db.edit(lab, (tx) => {
      const [host] = tx.readWhere(lab.Host, { name: "h1" });
      if (host?.count === 0 && tx.readWhere(lab.Port, true).length === 0) tx.update(host, { load: 0.5 });
    });
    expect(lab.Host.byIndex.name("h1")?.load).toBe(0.5);
    await expect(db.replicate({ Hots: true } as never)).rejects.toMatchObject({
      code: "VALUE",
      table: "Hots",
      message: expect.stringMatching(/Lab.*Host/),
    });
    await expect(db.replicate({ Host: ["nmae"] } as never)).rejects.toMatchObject({
      code: "VALUE",
      table: "Host",
      column: "nmae",
    });
  });

  it("is frozen: that is noticed, and a write ends at its limit", async () => {
    await using server = await startStandalone({ schemas: [LAB] });
    await using db = await openDatabase(Lab, { remote: server.remote, probeMs: 200, limits: { transactMs: 600 } });
    const events = db.lifecycle();
    server.pause();
    await expect(
      db.transact((tx) => {
        tx.insert("Host", { name: "into the ice" });
      }),
    ).rejects.toThrow(OutcomeUnknownError);
    const { value } = await events.next();
    expect(value).toMatchObject({ type: "refused", reason: { reason: "timeout" } });
    await expect(
      db.transact(
        (tx) => {
          tx.insert("Host", { name: "never sent" });
        },
        { timeoutMs: 300 },
      ),
    ).rejects.toThrow(UnavailableError);
    server.resume();
    await db.select("Host", { timeoutMs: 20_000 });
    expect(db.status.state).toBe("ready");
  });

  it.skipIf(realOvs() === "skip" || !ovsHas("2.16.0"))(
    "is a relay: used when asked for, refused by who wants the leader",
    async () => {
      await using source = await startStandalone({ schemas: [LAB] });
      await using relay = await startStandalone({ relayOf: { database: "Lab", remotes: source.remote } });
      await using db = await openDatabase(Lab, { remote: relay.remote, server: "relay-ok" });
      await using lab = await db.replicate({ Host: ["name"] });
      await db.transact((tx) => {
        tx.insert("Host", { name: "through the relay" });
      });
      await lab.Host.until(({ name }) => name === "through the relay");
      expect(await wireRows(source, "Host")).toHaveLength(1);
      await expect(openDatabase(Lab, { remote: relay.remote, limits: { openMs: 700 } })).rejects.toMatchObject({
        reasons: [{ reason: "relay" }],
      });
    },
  );

  it("dials in to a passive remote", async () => {
    const port = await freePort();
    const opening = openDatabase(Lab, { remote: `ptcp:${port}:127.0.0.1` });
    await using server = await startStandalone({ schemas: [LAB], remotes: [`tcp:127.0.0.1:${port}`] });
    await using db = await opening;
    await db.transact((tx) => {
      tx.insert("Host", { name: "dialled in" });
    });
    expect(await wireRows(server, "Host")).toHaveLength(1);
    expect(await rawCall(server.unix, "list_dbs", [])).toContain("Lab");
  });
});
