/** A client whose Northbound database is wiped, refilled or restored while it runs. */
import { execFile } from "node:child_process";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import {
  createFile,
  type OvsdbCluster,
  type OvsdbServer,
  ovsdbClient,
  ovsHas,
  realOvs,
  runCommand,
  SCHEMAS,
  startCluster,
  startProcess,
  startStandalone,
  temporaryFolder,
  waitFor,
} from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import type { Dialer } from "../../src/connection/connection.ts";
import { socketDialer } from "../../src/connection/edge/socket.ts";
import { openDatabase, type OpenOptions } from "../../src/index.ts";
import { LAB } from "../support/lab-schema.ts";

const DATABASE = "OVN_Northbound";
const NAMES = Array.from({ length: 30 }, (_none, index) => `tenant${index}`);
const BACKOFF = { minMs: 20, maxMs: 100 };

const nbctl = (remote: string, ...args: readonly string[]): Promise<string> =>
  runCommand("ovn-nbctl", ["--timeout=30", `--db=${remote}`, ...args]);
const addSwitches = (remote: string, names: readonly string[]): Promise<string> =>
  nbctl(remote, ...names.flatMap((name) => ["--", "ls-add", name]));
/** Does what ovn-northd does when it first sees a database. */
const setMac = (remote: string, digit: number): Promise<string> =>
  nbctl(remote, "set", "NB_Global", ".", `options:svc_monitor_mac="0a:00:00:00:00:0${digit}"`);

async function filledCluster(): Promise<OvsdbCluster> {
  const cluster = await startCluster({ schema: SCHEMAS.northbound, members: 1 });
  await addSwitches(cluster.remote, NAMES);
  return cluster;
}

/** Replaces the cluster with a new one, which starts from a schema or a standalone file. */
async function recreate(cluster: OvsdbCluster, source: string = SCHEMAS.northbound): Promise<void> {
  await cluster.member(0).kill();
  rmSync(cluster.file(0));
  await cluster.bootstrap(source);
}

async function wipeStandalone(server: OvsdbServer, schema: string = SCHEMAS.northbound): Promise<void> {
  const [file = ""] = server.spec.databases;
  await server.kill();
  rmSync(file);
  await createFile(file, schema);
  await server.start();
}

function newerSchema(): string {
  const file = join(temporaryFolder(), "newer.ovsschema");
  const { name, tables } = JSON.parse(readFileSync(SCHEMAS.northbound, "utf8"));
  const more = { Newer: { isRoot: true, columns: { name: { type: "string" } } } };
  writeFileSync(file, JSON.stringify({ name, version: "99.0.0", tables: { ...tables, ...more } }));
  return file;
}

async function backUp(remote: string, database: string = DATABASE): Promise<string> {
  const file = join(temporaryFolder(), "backup.db");
  writeFileSync(file, await ovsdbClient(["backup", remote, database]));
  return file;
}

async function restore(remote: string, file: string, database: string = DATABASE): Promise<void> {
  await promisify(execFile)("sh", ["-c", 'ovsdb-client restore "$0" "$1" <"$2"', remote, database, file]);
}

async function openClient(remote: string, hasReplica: boolean, options: Partial<OpenOptions> = {}) {
  const db = await openDatabase(DATABASE, { remote, backoff: BACKOFF, ...options });
  const switches = hasReplica ? (await db.replicate({ Logical_Switch: ["name"] })).table("Logical_Switch") : undefined;
  // The reply follows that of the client's own monitor.
  await db.select("NB_Global");
  const deleted: unknown[] = [];
  switches?.on("delete", (row) => deleted.push(row));
  return {
    db,
    switches,
    deleted,
    [Symbol.asyncDispose]: () => db.close(),
    /** Waits for two further connections, so that one complete check has seen the present data. */
    async expectNoWrite(evidence: RegExp): Promise<void> {
      const { attempts } = db.status;
      const isRefused = (): boolean =>
        db.status.attempts > attempts + 1 && db.status.reasons[0]?.reason === "wrong-cluster";
      await waitFor(isRefused, { what: "a refusal" });
      const write = db.transact((tx) => void tx.insert("Logical_Switch", { name: "new" }), { timeoutMs: 100 });
      await expect(write).rejects.toMatchObject({ code: "UNAVAILABLE", message: expect.stringMatching(evidence) });
    },
    async expectRefusal(evidence: RegExp): Promise<void> {
      await this.expectNoWrite(evidence);
      expect(deleted).toEqual([]);
    },
    async expectToFollow(): Promise<void> {
      await waitFor(() => db.status.state === "ready", { what: "a connection" });
      await db.transact((tx) => void tx.insert("Logical_Switch", { name: "new" }));
    },
  };
}

describe.skipIf(realOvs() === "skip").concurrent("a new cluster", () => {
  test.for([true, false])("is refused if it was wiped, until it is restored (replica: %s)", async (hasReplica) => {
    await using cluster = await filledCluster();
    await using client = await openClient(cluster.remote, hasReplica);
    const backup = await backUp(cluster.remote);
    const { index = 0 } = client.db.status;
    await recreate(cluster);
    await client.expectRefusal(/looks wiped: .*ovnha recover.*reopen the client/);
    // The refill overtakes the old log index, and brings back most of the names.
    for (const name of NAMES.slice(0, 20)) await addSwitches(cluster.remote, [name]);
    expect((await cluster.rows())[0]?.index).toBeGreaterThan(index);
    await client.expectRefusal(hasReplica ? /only 20 of 30 rows/ : /lacks the previous NB_Global row/);
    await recreate(cluster, backup);
    await client.expectToFollow();
    expect(client.switches?.size).toBe(hasReplica ? 31 : undefined);
  });

  test("is followed after ovsdb-client restore of an older backup, which changes the UUIDs", async () => {
    await using cluster = await filledCluster();
    const backup = await backUp(cluster.remote);
    await addSwitches(cluster.remote, ["later1", "later2"]);
    await using client = await openClient(cluster.remote, true);
    const [before] = client.switches ?? [];
    await recreate(cluster);
    await client.expectRefusal(/only 0 of 32 rows/);
    await restore(cluster.remote, backup);
    await client.expectToFollow();
    expect(client.switches?.size).toBe(31);
    expect([...(client.switches ?? [])].map(({ _uuid }) => _uuid)).not.toContain(before?._uuid);
  });

  test("is recognized without a replica by the address that ovn-northd has drawn", async () => {
    await using cluster = await filledCluster();
    await using client = await openClient(cluster.remote, false);
    await setMac(cluster.remote, 1);
    await client.db.select("NB_Global");
    const backup = await backUp(cluster.remote);
    await recreate(cluster);
    await setMac(cluster.remote, 2);
    await client.expectRefusal(/NB_Global/);
    await restore(cluster.remote, backup);
    await client.expectToFollow();
  });

  test.for([20, 30])("is refused if one transaction has refilled %i of 30 rows", async (count) => {
    await using cluster = await filledCluster();
    await setMac(cluster.remote, 1);
    await using client = await openClient(cluster.remote, true);
    const backup = await backUp(cluster.remote);
    await recreate(cluster);
    await addSwitches(cluster.remote, NAMES.slice(0, count));
    await client.expectRefusal(/lacks the previous NB_Global row/);
    await setMac(cluster.remote, 2);
    await client.expectRefusal(/lacks the previous NB_Global row/);
    await restore(cluster.remote, backup);
    await client.expectToFollow();
  });

  test("of Southbound is refused after ovn-northd has refilled it, until it is restored", async () => {
    await using north = await startStandalone({ schemas: [SCHEMAS.northbound] });
    await using south = await startCluster({ schema: SCHEMAS.southbound, members: 1 });
    const args = [`--ovnnb-db=${north.remote}`, `--ovnsb-db=${south.remote}`];
    const refill = async (names: readonly string[]): Promise<void> => {
      using _northd = startProcess(
        "ovn-northd",
        [...args, `--unixctl=${north.dir}/northd.ctl`],
        join(north.dir, "northd"),
      );
      for (const name of names) await nbctl(north.remote, "--wait=sb", "ls-add", name);
      await nbctl(north.remote, "--wait=sb", "sync");
    };
    await refill(NAMES);
    await using db = await openDatabase("OVN_Southbound", { remote: south.remote, backoff: BACKOFF });
    const datapaths = (await db.replicate({ Datapath_Binding: true })).table("Datapath_Binding");
    const uuids = (): string[] => [...datapaths].map(({ _uuid }) => _uuid);
    const before = uuids();
    const backup = await backUp(south.remote, "OVN_Southbound");
    await recreate(south, SCHEMAS.southbound);
    await refill([]);
    const { attempts } = db.status;
    await waitFor(() => db.status.attempts > attempts + 1 || db.status.state === "ready", { what: "a check" });
    expect(uuids()).toEqual(before);
    expect(db.status.reasons[0]?.detail).toMatch(/only \d+ of 30 rows/);
    await restore(south.remote, backup, "OVN_Southbound");
    expect(await db.select("Datapath_Binding")).toHaveLength(NAMES.length);
  });

  test("is not used before a running check has ended, even if the program names its ID meanwhile", async () => {
    await using cluster = await filledCluster();
    let onCheck = (): void => {};
    const transport: Dialer = (endpoint, events, sink) => {
      const link = socketDialer()(endpoint, events, sink);
      const send = link.send.bind(link);
      link.send = (message, ...rest) => {
        if (/NB_Global.*compare with the known data/.test(JSON.stringify(message))) queueMicrotask(onCheck);
        return send(message, ...rest);
      };
      return link;
    };
    await using client = await openClient(cluster.remote, true, { transport });
    await recreate(cluster);
    await client.expectRefusal(/looks wiped/);
    const remote = `${cluster.remote},cid:${await cluster.cid()}`;
    onCheck = () => client.db.setRemotes(remote);
    await client.db.transact((tx) => void tx.insert("Logical_Switch", { name: "new" }));
    expect(client.switches?.size).toBe(1);
  });

  test("is accepted empty if the program names its ID", async () => {
    await using cluster = await filledCluster();
    await using client = await openClient(cluster.remote, true);
    await recreate(cluster);
    await client.expectRefusal(/looks wiped/);
    client.db.setRemotes(`${cluster.remote},cid:${await cluster.cid()}`);
    await client.expectToFollow();
    expect(client.switches?.size).toBe(1);
  });

  test.for([true, false])(
    "of a schema without a global row is refused while empty (replica: %s)",
    async (hasReplica) => {
      await using cluster = await startCluster({ schema: LAB, members: 1 });
      await using db = await openDatabase("Lab", { remote: cluster.remote, backoff: BACKOFF });
      if (hasReplica) await db.replicate({ Host: ["load"] });
      await db.transact((tx) => void tx.insert("Host", { name: "h1" }));
      const [backup, schema] = [join(temporaryFolder(), "lab.db"), join(temporaryFolder(), "lab.ovsschema")];
      writeFileSync(backup, await ovsdbClient(["backup", cluster.remote, "Lab"]));
      writeFileSync(schema, JSON.stringify(LAB));
      await recreate(cluster, schema);
      await waitFor(() => db.status.reasons[0]?.reason === "wrong-cluster", { what: "a refusal" });
      await recreate(cluster, backup);
      expect(await db.select("Host")).toHaveLength(1);
    },
  );

  test("is refused if its rows share only the value of an enumeration with the known ones", async () => {
    await using cluster = await startCluster({ schema: LAB, members: 1 });
    await using db = await openDatabase("Lab", { remote: cluster.remote, backoff: BACKOFF });
    await db.replicate({ Host: ["level", "labels"] });
    await db.transact((tx) => void tx.insert("Host", { level: "low", labels: new Map([["rack", "1"]]) }));
    const schema = join(temporaryFolder(), "lab.ovsschema");
    writeFileSync(schema, JSON.stringify(LAB));
    await recreate(cluster, schema);
    const insert = { op: "insert", table: "Host", row: { level: "low" } };
    await ovsdbClient(["transact", cluster.remote, JSON.stringify(["Lab", insert])]);
    const { attempts } = db.status;
    await waitFor(() => db.status.attempts > attempts + 1 || db.status.state === "ready", { what: "a check" });
    expect(db.status.reasons[0]?.detail).toMatch(/only 0 of 1 rows/);
  });
});

describe.skipIf(realOvs() === "skip").concurrent("a server without a cluster ID", () => {
  test("is refused if it was wiped, until its file is back", async () => {
    await using server = await startStandalone({ schemas: [SCHEMAS.northbound] });
    await using client = await openClient(server.remote, true);
    await addSwitches(server.remote, NAMES);
    await client.db.select("NB_Global");
    const backup = await backUp(server.remote);
    await wipeStandalone(server);
    await client.expectRefusal(/the database looks wiped/);
    await server.kill();
    copyFileSync(backup, server.spec.databases[0] ?? "");
    await server.start();
    await client.expectToFollow();
  });

  test("is followed if its rows were only deleted while the client was away", async () => {
    await using server = await startStandalone({ schemas: [SCHEMAS.northbound] });
    await addSwitches(server.remote, NAMES);
    await using client = await openClient(server.remote, true);
    client.db.setRemotes(`unix:${server.dir}/nowhere`);
    await nbctl(server.remote, "--all", "destroy", "Logical_Switch");
    client.db.setRemotes(server.remote);
    await client.expectToFollow();
    expect(client.switches?.size).toBe(1);
  });

  test.skipIf(!ovsHas("2.16.0")).for(["restarts", "keeps running"])(
    "is refused as a relay of a wiped source, if the relay %s",
    async (fate) => {
      await using source = await startStandalone({ schemas: [SCHEMAS.northbound] });
      await addSwitches(source.remote, NAMES);
      await using relay = await startStandalone({ relayOf: { database: DATABASE, remotes: source.remote } });
      await using client = await openClient(relay.remote, true, { server: "relay-ok" });
      if (fate === "restarts") await relay.kill();
      await wipeStandalone(source);
      // A running relay sends the wipe as a transaction, which a replica may receive before the client leaves.
      if (fate === "keeps running") return await client.expectNoWrite(/the database looks wiped/);
      await relay.start();
      await client.expectRefusal(/the database looks wiped/);
    },
  );

  test.skipIf(!ovsHas("2.16.0")).for(["wiped", "converted"])(
    "reports no false deletion as a relay that gets a new schema from a %s source",
    async (fate) => {
      await using source = await startStandalone({ schemas: [SCHEMAS.northbound] });
      await addSwitches(source.remote, NAMES);
      await using relay = await startStandalone({ relayOf: { database: DATABASE, remotes: source.remote } });
      await using client = await openClient(relay.remote, true, { server: "relay-ok" });
      if (fate === "wiped") {
        await wipeStandalone(source, newerSchema());
        return await client.expectRefusal(/the database looks wiped/);
      }
      await ovsdbClient(["convert", source.remote, newerSchema()]);
      await addSwitches(source.remote, ["later"]);
      await waitFor(() => client.switches?.size === NAMES.length + 1, { what: "the converted rows" });
      expect(client.deleted).toEqual([]);
    },
  );
});
