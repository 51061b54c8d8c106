/** The client of this project with a server in the same process. */
import { openDatabase, type OpenOptions } from "@ovnha/client";
import { describe, expect, test } from "vitest";
import { startServer } from "../src/index.ts";
import { LAB } from "./support/lab.ts";

describe.each(["a socket", "memory"])("through %s", (way) => {
  const start = async () => {
    const server = await startServer({ schema: LAB, rows: { Switch: [{ name: "sw0", ids: new Map([["a", "1"]]) }] } });
    const options: OpenOptions = {
      remote: server.remote,
      ...(way === "memory" ? { transport: server.transport } : {}),
    };
    return { server, open: () => openDatabase(LAB, options) };
  };

  test("rows are replicated, changed and followed", async () => {
    const { server, open } = await start();
    await using _server = server;
    await using db = await open();
    await using other = await open();
    const replica = await db.replicate({ Switch: true, Port: true });
    const theirs = await other.replicate({ Switch: ["name"] });
    expect([...replica.Switch].map(({ name, ids }) => [name, ids.get("a")])).toEqual([["sw0", "1"]]);
    const { sw } = await db.transact((tx) => {
      const port = tx.insert("Port", { name: "p0", tag: 5 });
      return { sw: tx.insert("Switch", { name: "sw1", ports: new Set([port]) }) };
    });
    const row = replica.Switch.get(sw);
    expect(row?.ports.size).toBe(1);
    expect([...replica.Port].map(({ tag }) => tag)).toEqual([5]);
    await theirs.until(() => [...theirs.Switch].length === 2);
    await db.transact((tx) => tx.where("Switch", { name: "sw1" }).delete());
    expect([...replica.Port]).toEqual([]);
    await expect(db.transact((tx) => tx.insert("Switch", { name: "sw0" }))).rejects.toThrow(/identical values \(sw0\)/);
  });

  test("a lock passes on when its owner goes", async () => {
    const { server, open } = await start();
    await using _server = server;
    const db = await open();
    await using other = await open();
    const lock = await db.lock("leader");
    const waiting = other.lock("leader");
    expect(lock.held).toBe(true);
    await db.close();
    expect((await waiting).held).toBe(true);
  });

  test.each(["lose request", "lose reply"] as const)("resolve reports only what the rows prove: %s", async (fault) => {
    const { server, open } = await start();
    await using _server = server;
    await using db = await open();
    server.breakNext(fault);
    const failure = await db
      .transact((tx) => tx.insert("Switch", { name: "sw1" }))
      .then(
        () => undefined,
        (error: unknown) => error as { readonly resolve?: () => Promise<{ readonly committed: unknown }> },
      );
    const { committed } = (await failure?.resolve?.()) ?? { committed: "answered" };
    const replica = await db.replicate({ Switch: true });
    expect([committed, [...replica.Switch].length]).toEqual(fault === "lose reply" ? [true, 2] : ["unknown", 1]);
  });
});
