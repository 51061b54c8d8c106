/** What a test can rely on with either engine. */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { defineSchema, type OutcomeUnknownError, openDatabase, openSession } from "@ovnha/client";
import { ZERO_UUID } from "@ovnha/client/core";
import { rawCall, realOvs, removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { type ClusterMember, ManualClock, startCluster, type StartClusterOptions } from "../../src/index.ts";

const columns = { name: { type: "string" } } as const;
const map = { type: { key: "string", value: "string", min: 0, max: "unlimited" } } as const;
/** `Global` is the place of the write keys. */
const tables = {
  Item: { isRoot: true, columns },
  Global: { isRoot: true, maxRows: 1, columns: { external_ids: map } },
} as const;
const LAB = defineSchema({ name: "Lab", version: "2.0.0", tables } as const);

async function namesAt({ remote }: ClusterMember): Promise<string[]> {
  const [result] = (await rawCall(remote, "transact", ["Lab", { op: "select", table: "Item", where: [] }])) as never[];
  return (result as unknown as { rows: { name: string }[] }).rows.map(({ name }) => name).sort();
}

for (const engine of ["embedded", "ovsdb-server"] as const)
  describe.skipIf(engine === "ovsdb-server" && realOvs() === "skip").concurrent(`the engine ${engine}`, () => {
    /** Without an `electionTimerMs` of its own, a test sees only the elections that it asks for. */
    async function start(options: StartClusterOptions = {}) {
      const rows = { Item: [{ name: "first" }] };
      const cluster = await startCluster({ engine, schema: LAB, rows, electionTimerMs: 600_000, ...options });
      const { remote, transport } = cluster;
      const probeMs = options.electionTimerMs === undefined ? 0 : 1_000;
      const db = await openDatabase(LAB, { remote, transport, probeMs, backoff: { minMs: 20, maxMs: 100 } });
      const write = (name: string) => db.transact((tx) => tx.insert("Item", { name }));
      /** Writes until a write is acknowledged; the name is never added twice. */
      const add = (name: string) =>
        waitFor(() => db.transact((tx) => [tx.where("Item", { name }).delete(), tx.insert("Item", { name })]), {
          what: `the write of ${name}`,
        });
      const expectOnAll = async (...names: string[]) => {
        await cluster.untilSettled();
        // A member refuses to read during an election.
        for (const member of cluster.members)
          expect(await waitFor(() => namesAt(member), { what: "its rows" })).toEqual(names);
      };
      const dispose = () => db.close().then(() => cluster[Symbol.asyncDispose]());
      return { cluster, db, write, add, expectOnAll, [Symbol.asyncDispose]: dispose };
    }

    test("starts with its rows, and changes its leader on request", async () => {
      await using lab = await start();
      const { cluster } = lab;
      expect(cluster.members.map(({ isLeader }) => isLeader)).toEqual([true, false, false]);
      await lab.write("a");
      await lab.expectOnAll("a", "first");
      await cluster.member(2).elect();
      await cluster.until(() => cluster.member(2).isLeader);
      await cluster.untilSettled();
      const next = await cluster.transferLeadership();
      expect(await next.appctl("cluster/status", "Lab")).toContain("Role: leader");
      await expect(next.appctl("cluster/status", "Other")).rejects.toThrow("unknown cluster");
      await cluster.untilSettled();
      await next.stop();
      expect(await cluster.untilLed()).not.toBe(next);
    });

    test.each(["kill", "pause", "cut", "cut one way"] as const)(
      "loses its leader by %s, and no write",
      async (fault) => {
        await using lab = await start({ electionTimerMs: 500 });
        const { cluster } = lab;
        await lab.add("a");
        const old = await cluster.untilLed();
        const at = cluster.members.indexOf(old);
        if (fault === "kill") await old.kill();
        else if (fault === "pause") old.pause();
        else cluster.cut(at, [(at + 1) % 3, (at + 2) % 3], fault === "cut one way");
        expect([old.isRunning, old.isPaused]).toEqual([fault !== "kill", fault === "pause"]);
        if (fault === "kill") await expect(namesAt(old)).rejects.toThrow("ECONNREFUSED");
        await cluster.untilLed({ not: old });
        await lab.add("b");
        if (fault !== "pause") await cluster.until(() => !old.isLeader, "the old leader to step down");
        cluster.heal();
        old.resume();
        await old.start();
        await lab.expectOnAll("a", "b", "first");
      },
    );

    test.each([
      ["dropRequest", ["first"]],
      ["dropReplyBeforeCommit", ["a", "first"]],
      ["dropReplyAfterCommit", ["a", "first"]],
    ] as const)("after %s the client finds out the outcome of its first write with once", async (fault, names) => {
      await using lab = await start();
      lab.cluster[fault]();
      const write = lab.db.transact((tx) => tx.insert("Item", { name: "a" }), { once: true });
      const error = (await write.catch((thrown: unknown) => thrown)) as OutcomeUnknownError;
      expect(error.code).toBe("OUTCOME_UNKNOWN");
      expect(await error.resolve?.()).toMatchObject({ committed: names.length > 1 });
      await lab.expectOnAll(...names);
    });

    test("holds a write for the delay, and sends replies in chunks", async () => {
      await using lab = await start({ listen: false });
      const { cluster } = lab;
      const sizes: number[] = [];
      await using session = openSession(cluster.member(0).remote, {
        transport: (endpoint, events) =>
          cluster.transport(endpoint, { ...events, bytes: (count) => sizes.push(count) }),
      });
      cluster.sendInChunks(1);
      expect(await session.call("echo", ["é".repeat(100)])).toEqual(["é".repeat(100)]);
      // A socket may join some of them.
      expect(sizes.length).toBeGreaterThan(20);
      cluster.sendInChunks(undefined);
      const { index } = cluster.member(1);
      cluster.delay(3_600_000);
      const write = lab.db.transact((tx) => tx.insert("Item", { name: "a" }), { timeoutMs: 200 });
      await expect(write).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
      expect(cluster.members.map((member) => member.index)).toEqual([index, index, index]);
    });

    test("continues a monitor, unless the history is forgotten", async () => {
      await using lab = await start({ members: 1 });
      await lab.write("a");
      const since = async (id: string) =>
        (await rawCall(lab.cluster.remote, "monitor_cond_since", ["Lab", 1, { Item: [{}] }, id])) as [boolean, string];
      const [, id] = await since(ZERO_UUID);
      expect(await since(id)).toEqual([true, id, {}]);
      lab.cluster.forgetHistory();
      expect((await since(id))[0]).toBe(false);
    });

    test("takes an older schema", async () => {
      await using lab = await start();
      await lab.cluster.convert({ ...LAB.literal, version: "1.0.0" });
      await lab.add("a");
      await lab.expectOnAll("a", "first");
      expect(await rawCall(lab.cluster.member(2).remote, "get_schema", ["Lab"])).toMatchObject({ version: "1.0.0" });
    });

    test("has a fourth voter after a wipe", async () => {
      await using lab = await start();
      const third = lab.cluster.member(2);
      await third.wipe();
      await third.start();
      await lab.expectOnAll("first");
      const status = await lab.cluster.member(0).appctl("cluster/status", "Lab");
      expect(status.split(` at ${third.address})`)).toHaveLength(3);
    });

    test("loses writes that are rolled back, and takes none while its disk is full", async () => {
      await using lab = await start({ members: 1 });
      const only = lab.cluster.member(0);
      await only.saveFile();
      await lab.write("a");
      await only.rollBack();
      await only.start();
      await lab.expectOnAll("first");
      await only.fillDisk();
      const insert = { op: "insert", table: "Item", row: { name: "b" } };
      void rawCall(only.remote, "transact", ["Lab", insert]).catch(() => {});
      await lab.cluster.until(() => !only.isConnected, "the member to fail");
      await only.kill();
      await only.freeDisk();
      await only.start();
      await lab.add("c");
      await lab.expectOnAll("c", "first");
    });

    test("keeps its files and addresses, and notices a member that exits", async () => {
      const folder = temporaryFolder();
      const second = `unix:${folder}/second.sock`;
      await using lab = await start({ members: 1, folder, listen: [["ptcp:0:127.0.0.1", `p${second}`]] });
      const only = lab.cluster.member(0);
      const { remote } = only;
      await only.kill();
      await only.start();
      for (const each of [remote, second]) expect(await rawCall(each, "list_dbs", [])).toContain("Lab");
      const { file = "", control = "", log = "" } = only.paths ?? {};
      expect([file, control, log].map((path) => existsSync(path) && dirname(dirname(path)))).toEqual([
        folder,
        folder,
        folder,
      ]);
      await rawCall(`unix:${control}`, "exit", []);
      await lab.cluster.until(() => !only.isRunning, "the member to exit");
      await lab[Symbol.asyncDispose]();
      expect(existsSync(file)).toBe(true);
      removeFolder(folder);
    });
  });

test("ovsdb-server is refused with a clock, and if it is not installed", async () => {
  const options = { engine: "ovsdb-server", schema: LAB } as const;
  await expect(startCluster({ ...options, clock: new ManualClock() })).rejects.toThrow("clock and version");
  vi.stubEnv("PATH", "/bin/nowhere");
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(startCluster(options)).rejects.toThrow("apt-get install");
});
