/** Members of ours and ovsdb-server processes in one cluster. */
import { randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { parseClusterStatus } from "@ovnha/cluster/core";
import { createCluster, joinCluster } from "@ovnha/dbfile";
import { filesTls } from "@ovnha/client/transport";
import {
  freePort,
  OvsdbServer,
  ovsVersion,
  rawCall,
  type RawJson,
  removeFolder,
  runCommand,
  serverRow,
  startCluster as startRealCluster,
  temporaryFolder,
  waitFor,
} from "@ovnha/testkit";
import { makePki } from "@ovnha/testkit/pki";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type ClusterMember, startCluster, startMember } from "../../src/index.ts";
import { LAB_JSON as schema } from "../support/lab.ts";

const version = ovsVersion();
/** No timer expires by chance on a busy machine, so each election is one that the test has caused. */
const electionTimerMs = 12_000;

let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
});
afterEach(() => removeFolder(folder));

const transact = (remote: string, operation: RawJson) => rawCall(remote, "transact", ["Lab", operation], 60_000);

/** Reads through a monitor, because a follower delays even a `select` while it has an entry that it has not applied. */
async function namesAt(remote: string): Promise<string> {
  const reply = await rawCall(remote, "monitor", ["Lab", 1, { Switch: { columns: ["name"] } }]);
  const rows = Object.values((reply as { Switch?: Record<string, { new: { name: string } }> }).Switch ?? {});
  return JSON.stringify(rows.map((row) => row.new.name).sort());
}

/** Inserts a row through one member, and waits until the others have it. */
async function add(name: string, through: string, others: readonly string[]): Promise<void> {
  const insert = { op: "insert", table: "Switch", row: { name } };
  expect(await transact(through, insert)).toMatchObject([{ uuid: expect.anything() }]);
  await waitFor(async () => (await namesAt(through)).includes(name), { what: `the row "${name}"` });
  await untilEqual(through, others);
}

/** A member that returns is noticed with the next heartbeat or commit. Heartbeats are rare here, so this commits. */
async function untilEqual(source: string, others: readonly string[]): Promise<void> {
  const indexAt = async (remote: string): Promise<number> => (await serverRow(remote, "Lab"))?.index ?? 0;
  const index = await indexAt(source);
  const hasArrived = async (): Promise<boolean> => {
    if (Math.min(...(await Promise.all(others.map(indexAt)))) >= index) return true;
    await transact(source, { op: "update", table: "Switch", where: [], row: { ids: ["map", [["n", randomUUID()]]] } });
    return false;
  };
  await waitFor(hasArrived, { what: `entry ${index} at ${others.join(", ")}` });
  // An election that follows must not depend on the last of these commits.
  const isLevel = async (): Promise<boolean> => new Set(await Promise.all([source, ...others].map(indexAt))).size === 1;
  await waitFor(isLevel, { what: "equal indexes" });
  for (const remote of others) expect(await namesAt(remote)).toBe(await namesAt(source));
}

const until = (remote: string, column: "leader" | "connected") =>
  waitFor(async () => (await serverRow(remote, "Lab"))?.[column], { what: `${column} at ${remote}` });

/** Waits until a member has open connections with exactly so many other members. */
function untilPeers(member: ClusterMember, count: number): Promise<unknown> {
  const peers = async (): Promise<number> => {
    const { connections = [] } = parseClusterStatus(await member.appctl("cluster/status", "Lab"));
    return new Set(connections.filter(({ isConnected }) => isConnected).map(({ nickname }) => nickname)).size;
  };
  return waitFor(async () => (await peers()) === count, { what: `connections with ${count} members` });
}

/** Members have the same start of the log only if one has sent its snapshot to the other. */
const logStartOf = (status: string) => parseClusterStatus(status).log?.start;

/** Creates the file of a server that joins through `through`. */
async function joinFile(name: string, through: string): Promise<string> {
  mkdirSync(join(folder, name));
  const file = join(folder, name, "db.db");
  await runCommand("ovsdb-tool", ["join-cluster", file, "Lab", `tcp:127.0.0.1:${await freePort()}`, through]);
  return file;
}

const realServer = (file: string) =>
  new OvsdbServer({ dir: join(file, ".."), databases: [file], listen: [], extraArgs: [], tls: undefined });

describe.skipIf(version === undefined)("with real servers", () => {
  test("a member of ours joins, follows, votes, takes and sends snapshots, leads, hands over and leaves", async () => {
    await using real = await startRealCluster({ members: 2, schema, electionTimerMs });
    const [first, second] = [real.member(0), real.member(1)];
    const file = await joinFile("own", (await runCommand("ovsdb-tool", ["db-local-address", real.file(0)])).trim());
    await using own = await startMember({ file, version });
    const all = [first.remote, second.remote, own.remote];
    await until(own.remote, "connected");
    await add("through the real leader", first.remote, all);
    await add("through our follower", own.remote, all);

    // Ours misses an entry that the leader then compacts.
    await own.kill();
    await add("while ours is away", first.remote, [second.remote]);
    await first.appctl("ovsdb-server/compact", "Lab");
    await own.start();
    await untilEqual(first.remote, all);
    expect(logStartOf(await own.appctl("cluster/status", "Lab"))).toEqual(logStartOf(await real.status(0)));

    // Without the first server, each election and each commit needs both others.
    await untilPeers(own, 2);
    await first.kill("SIGKILL");
    await own.elect();
    await until(own.remote, "leader");
    await add("through our leader", own.remote, [second.remote]);
    await add("through a real follower", second.remote, [own.remote]);
    await own.appctl("ovsdb-server/compact", "Lab");
    await first.start();
    await untilEqual(own.remote, all);
    expect(logStartOf(await real.status(0))).toEqual(logStartOf(await own.appctl("cluster/status", "Lab")));

    await first.kill("SIGKILL");
    await untilPeers(own, 1);
    await own.appctl("cluster/failure-test", "transfer-leadership");
    await until(second.remote, "leader");
    await add("with our vote", second.remote, [own.remote]);
    await first.start();
    await untilEqual(own.remote, all);

    expect(await runCommand("ovsdb-tool", ["check-cluster", file, real.file(0), real.file(1)])).toBe("");
    await own.appctl("cluster/leave", "Lab");
    await waitFor(async () => (await serverRow(own.remote, "Lab")) === undefined, { what: "our member to have left" });
    expect(await real.status(1)).not.toContain(own.address);
    await own.stop();
    await expect(realServer(file).start()).rejects.toThrow("has left the cluster");
  });

  test("a real server joins ours, leads them, and takes over the file of one", async () => {
    await using cluster = await startCluster({ schema, members: 2, folder, version, electionTimerMs });
    const [leader, follower] = [cluster.member(0), cluster.member(1)];
    await add("before the join", leader.remote, [follower.remote]);
    const file = await joinFile("real", follower.address);
    await using joiner = realServer(file);
    await joiner.start();
    await until(joiner.unix, "connected");
    await add("through the new server", joiner.unix, [leader.remote, follower.remote]);

    await using successor = realServer(follower.paths?.file ?? "");
    await expect(successor.start()).rejects.toThrow(/lock/);
    await expect(startMember({ file })).rejects.toThrow("is locked");
    await follower.kill();
    await untilPeers(leader, 1);
    await leader.appctl("cluster/failure-test", "transfer-leadership");
    await until(joiner.unix, "leader");
    await successor.start();
    await add("under a real leader", leader.remote, [joiner.unix, successor.unix]);
    const files = [file, ...cluster.members.map(({ paths }) => paths?.file ?? "")];
    expect(await runCommand("ovsdb-tool", ["check-cluster", ...files])).toBe("");
  });

  test("a member of ours joins over TLS", async () => {
    const { server: tls } = await makePki(folder);
    const [realFile, file] = [join(folder, "real.db"), join(folder, "own.db")];
    const [realAddress, address] = [`ssl:127.0.0.1:${await freePort()}`, `ssl:127.0.0.1:${await freePort()}`];
    await createCluster({ path: realFile, schema, localAddress: realAddress, electionTimerMs });
    await joinCluster({ path: file, name: "Lab", localAddress: address, remotes: [realAddress] });
    await using real = new OvsdbServer({ dir: folder, databases: [realFile], listen: [], extraArgs: [], tls });
    await real.start();
    await using own = await startMember({ file, version, tls: filesTls(tls) });
    await until(own.remote, "connected");
    await add("over TLS", real.unix, [own.remote]);
    const links = async () => parseClusterStatus(await own.appctl("cluster/status", "Lab")).connections ?? [];
    await waitFor(async () => (await links()).filter(({ isConnected }) => isConnected).length === 2, {
      what: "both links",
    });
  });

  test("ovs-appctl and clients get the same answers from both, while they join and when they lead", async () => {
    const commands = [
      ...["version", "nothing", "cluster/status", "cluster/status Lab x", "cluster/status Other", "cluster/status Lab"],
      ...["cluster/cid Lab", "cluster/sid Lab", "cluster/failure-test x", "cluster/failure-test clear"],
      ...["x", "50", "1000", "3000"].map((ms) => `cluster/change-election-timer Lab ${ms}`),
      ...["x 1", "1 1", "500 1000000"].map((limits) => `cluster/set-backlog-threshold Lab ${limits}`),
      ...["Other", "_Server"].map((name) => `ovsdb-server/compact ${name}`),
      ...["Lab", "Other"].map((name) => `ovsdb-server/get-db-storage-status ${name}`),
      ...["list-dbs", "sync-status", "reconnect", "remove-remote x"].map((name) => `ovsdb-server/${name}`),
    ];
    const answers = async (control: string, remote: string, more: readonly string[]): Promise<string[]> => {
      const texts = [
        JSON.stringify(await rawCall(remote, "list_dbs", []).then((names) => [...(names as string[])].sort())),
      ];
      texts.push(
        await rawCall(remote, "transact", ["Lab"]).then(JSON.stringify, ({ message }: Error) =>
          String(message.match(/"(details|error)":"[^"]*"/g)?.sort()),
        ),
      );
      for (const command of [...commands, ...more]) {
        const script = `ovs-appctl -T 30 -t "$0" ${command} 2>&1; echo "${command}: $?"`;
        texts.push(await runCommand("sh", ["-c", script, control]));
      }
      return texts.map((text) =>
        text
          .replaceAll(control, "CONTROL")
          .replace(/\d+ ms ago|:\d{5}|\b[0-9a-f]{8}-[-0-9a-f]{27}|\b[0-9a-f]{4}\b/g, (found) =>
            found === "1000" ? found : "*",
          ),
      );
    };
    const created = async (name: string): Promise<string> => {
      await using cluster = await startCluster({ schema, members: 1, folder: join(folder, name), version });
      return cluster.member(0).paths?.file ?? "";
    };
    const states = [
      [(name: string) => joinFile(`joining-${name}`, "tcp:127.0.0.1:1"), ["cluster/leave Lab", "cluster/kick Lab x"]],
      [created, ["ovsdb-server/compact", "ovsdb-server/compact Lab", "cluster/status Lab"]],
    ] as const;
    for (const [fileOf, more] of states) {
      await using real = realServer(await fileOf("real"));
      await real.start();
      const control = join(folder, "own.ctl");
      await using own = await startMember({ file: await fileOf("own"), control, version });
      // The entry of the new term is written first.
      if (fileOf === created)
        for (const remote of [real.unix, own.remote])
          await waitFor(async () => (await serverRow(remote, "Lab"))?.index === 3, { what: "the first entry" });
      expect(await answers(control, own.remote, more)).toEqual(await answers(join(real.dir, "ctl"), real.unix, more));
    }
  });
});
