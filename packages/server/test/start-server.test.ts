/** The options and faults of a standalone server. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { openDatabase, openSession } from "@ovnha/client";
import { parseEndpoint } from "@ovnha/client/core";
import { filesTls, request, socketDialer } from "@ovnha/client/transport";
import { makePki } from "@ovnha/testkit/pki";
import { temporaryFolder } from "@ovnha/testkit/processes";
import { describe, expect, test } from "vitest";
import { startServer } from "../src/index.ts";
import { GATHER_CLIENTS } from "../src/session/edge/clients.ts";
import { LAB, LAB_JSON, OLDER_LAB, switchNames } from "./support/lab.ts";
import { RawClient } from "./support/raw.ts";

const rows = { Switch: [{ name: "sw0", ids: new Map([["é", "€"]]) }] };
const insert = (name: string) => ({ op: "insert", table: "Switch", row: { name } });

test("one server has several databases, and one of them is read-only", async () => {
  await using server = await startServer({
    databases: [{ schema: LAB }, { schema: { ...LAB_JSON, name: "Fixed" }, rows, isReadOnly: true }],
  });
  using client = new RawClient(server.remote);
  expect(await client.call("list_dbs")).toEqual(["_Server", "Lab", "Fixed"]);
  expect(await client.call("transact", "Lab", insert("sw0"))).toMatchObject([{ uuid: {} }]);
  expect(await client.call("transact", "Fixed", insert("sw1"))).toMatchObject([{ error: "not allowed" }]);
  expect(await client.call("convert", "Fixed", { ...OLDER_LAB, name: "Fixed" })).toMatchObject({
    error: "not allowed",
  });
  await expect(startServer({ schema: LAB, databases: [{ schema: LAB }] })).rejects.toThrow(/two databases .* Lab/);
  await expect(startServer({})).rejects.toThrow(/give `schema`/);
});

test("clients of a read-only address read what others write", async () => {
  const unix = `punix:${join(temporaryFolder(), "db.sock")}`;
  await using server = await startServer({ schema: LAB, listen: [unix, { address: "ptcp:0", isReadOnly: true }] });
  const [writable = "", readOnly = ""] = server.remotes;
  using writer = new RawClient(writable);
  using reader = new RawClient(readOnly);
  await writer.call("transact", "Lab", insert("sw0"));
  expect(await reader.call("transact", "Lab", insert("sw1"))).toMatchObject([{ error: "not allowed" }]);
  expect(await reader.call("lock", "L")).toMatch(/read only/);
  expect(await switchNames({ remote: readOnly })).toEqual(["sw0"]);
});

test("the server dials a client that listens later, and again after the connection has ended", async () => {
  const path = join(temporaryFolder(), "client.sock");
  await using server = await startServer({ schema: LAB, rows, listen: [], dial: [`unix:${path}`] });
  expect(await switchNames({ remote: `punix:${path}` })).toEqual(["sw0"]);
  expect(await switchNames({ remote: `punix:${path}` })).toEqual(["sw0"]);
  expect(server.remotes).toEqual([]);
  await expect(startServer({ schema: LAB, dial: ["ptcp:6640"] })).rejects.toThrow("ptcp:6640 is not an address");
});

test.skipIf(spawnSync("openssl", ["version"]).status !== 0)(
  "TLS serves clients of its authority and no others",
  async () => {
    const pki = await makePki(temporaryFolder());
    await using server = await startServer({ schema: LAB, rows, listen: "pssl:0", tls: filesTls(pki.server) });
    const { remote } = server;
    expect(await switchNames({ remote, tls: filesTls(pki.client) })).toEqual(["sw0"]);
    const isAnswered = await new Promise((resolve) => {
      const events = { opened() {}, bytes() {}, message: () => resolve(true), closed: () => resolve(false) };
      const dial = socketDialer({ tls: filesTls({ ...pki.stranger, ca: pki.client.ca }) });
      dial(parseEndpoint(remote), events).send(request(1, "list_dbs", []));
    });
    expect(isAnswered).toBe(false);
  },
);

test("a silent client gets an echo and is then dropped", async () => {
  await using server = await startServer({ schema: LAB, probeMs: 20 });
  using silent = new RawClient(server.remote);
  expect(await silent.next()).toEqual({ id: "echo", method: "echo", params: [] });
  expect(await silent.next()).toBeUndefined();
  expect(server.clients).toBe(0);
});

test("a client that does not read cannot ask for more, and gets merged updates when it reads again", async () => {
  const large = { Switch: [{ name: "large", ids: new Map([["text", "x".repeat(1 << 20)]]) }] };
  await using server = await startServer({ schema: LAB, rows: large, listen: `punix:${temporaryFolder()}/db.sock` });
  using slow = new RawClient(server.remote);
  using other = new RawClient(server.remote);
  await slow.call("monitor_cond", "Lab", "names", { Switch: { columns: ["name"] } });
  slow.send("transact", "Lab", insert("first"), { op: "select", table: "Switch", where: [] });
  const hasFirst = { op: "wait", table: "Switch", where: [["name", "==", "first"]], until: "!=", rows: [] };
  await other.call("transact", "Lab", hasFirst);
  const last = slow.send("transact", "Lab", insert("last"));
  for (let count = 0; count < 20; count++) await other.call("transact", "Lab", insert(`sw${count}`));
  expect(await switchNames({ remote: server.remote })).not.toContain("last");
  const kinds: unknown[] = [];
  for (let message = await slow.next(); message?.["id"] !== last; message = await slow.next())
    kinds.push(message?.["method"] ?? "reply");
  expect(kinds).toEqual(["update2", "reply", "update2", "update2"]);
});

test("each of many monitors gets each update in order, also those that wait for one write", async () => {
  await using server = await startServer({ schema: LAB });
  const monitors = Array.from({ length: GATHER_CLIENTS + 2 }, () => new RawClient(server.remote));
  const names = ["a", "b", "c", "d"];
  for (const [at, client] of monitors.entries())
    await client.call("monitor_cond", "Lab", at, {
      Switch: { columns: ["name"], where: [["name", "!=", at === 0 ? "b" : ""]] },
    });
  using writer = new RawClient(server.remote);
  for (const name of names) await writer.call("transact", "Lab", insert(name));
  for (const [at, client] of monitors.entries())
    for (const name of names.filter((each) => at > 0 || each !== "b"))
      expect(JSON.stringify(await client.next())).toMatch(
        new RegExp(`\\[${at},{"Switch":{"[^"]+":{"insert":{"name":"${name}"}}}}]`),
      );
});

describe.each(["a socket", "memory"])("through %s", (way) => {
  const start = async () => {
    const server = await startServer({ schema: LAB, rows, ...(way === "memory" ? { listen: [] } : {}) });
    return { server, options: { remote: server.remote, ...(way === "memory" ? { transport: server.transport } : {}) } };
  };

  test("a client reads replies that arrive byte by byte", async () => {
    const { server, options } = await start();
    await using _server = server;
    await using db = await openDatabase(LAB, options);
    server.sendInChunks(1);
    const replica = await db.replicate({ Switch: true });
    expect([...replica.Switch].map(({ ids }) => ids.get("é"))).toEqual(["€"]);
  });

  test("a paused server executes a request when it resumes", async () => {
    const { server, options } = await start();
    await using _server = server;
    await using db = await openDatabase(LAB, options);
    server.pause();
    const inserted = db.transact((tx) => tx.insert("Switch", { name: "sw1" }));
    setImmediate(() => server.resume());
    await inserted;
    expect(await switchNames(options)).toEqual(["sw0", "sw1"]);
  });
});

test("each chunk has one byte", async () => {
  await using server = await startServer({ schema: LAB });
  server.sendInChunks(1);
  const sizes = new Set<number>();
  await new Promise((message) => {
    const events = { opened() {}, closed() {}, bytes: (count: number) => void sizes.add(count), message };
    server.transport(parseEndpoint("unix:memory"), events).send(request(1, "list_dbs", []));
  });
  expect([...sizes]).toEqual([1]);
});

test("an older schema ends the monitors, and keeps the rows as far as it has their columns", async () => {
  await using server = await startServer({ schema: LAB, rows });
  using aware = new RawClient(server.remote);
  using unaware = new RawClient(server.remote);
  await unaware.call("echo");
  await aware.call("set_db_change_aware", true);
  await aware.call("monitor", "Lab", "all", { Switch: {} });
  server.convert(OLDER_LAB);
  expect(await aware.next()).toMatchObject({ method: "monitor_canceled", params: ["all"] });
  expect(await aware.call("get_schema", "Lab")).toMatchObject({ version: "1.0.0" });
  expect(await unaware.next()).toBeUndefined();
  expect(await switchNames({ remote: server.remote })).toEqual(["sw0"]);
});

test("close stops the server and releases its file, also if it is disposed afterwards", async () => {
  const file = join(temporaryFolder(), "lab.db");
  await using server = await startServer({ schema: LAB, rows, file });
  const { remote } = server;
  await server.close();
  await expect(openSession(remote).ready()).rejects.toThrow(/refused|no server is listening/);
  await using next = await startServer({ file });
  await using db = await openDatabase(LAB, { remote: next.remote });
  expect(await db.select("Switch", { columns: ["name"] })).toMatchObject([{ name: "sw0" }]);
});
